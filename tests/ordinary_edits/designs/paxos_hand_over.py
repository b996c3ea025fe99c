"""Correct: a leader hands its proposal to the next ballot, whose leader then skips phase 1.

No ballot lies between the two, and the value was safe in the first. All steps of Paxos remain.
"""

from ionian import action, require
from ionian.spec.paxos import Accept, Ballot, Paxos, Value


class HandOver(Paxos, variant=True):
    dropped_refinements = ("voting",)  # Voting requires a quorum of promises

    @action
    def take_over(self, old: Ballot, new: Ballot, v: Value) -> None:
        require(Accept(old, v) in self.accepts)
        require(old < new)
        require(all(b <= old for b in Ballot if b < new))
        require(not any(m.ballot == new for m in self.accepts))
        self.accepts |= {Accept(new, v)}
