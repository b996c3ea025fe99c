"""Correct: a learner announces the chosen value, and a later ballot proposes it without phase 1.

It is safe: every proposal above a ballot that has chosen a value must have that value anyway. No
step is removed, so Paxos still recovers.

The proof may be lost: a proposal now needs no promises. A repair restores it.
"""

from ionian import Recovery, Set, action, record, require
from ionian.spec.abstract.consensus import Value
from ionian.spec.abstract.voting import Ballot
from ionian.spec.paxos import Accept, Paxos


@record
class Decided:
    ballot: Ballot
    value: Value


class DecidedShortcut(Paxos, variant=True):
    decisions: Set[Decided]

    dropped_refinements = ("voting",)  # Voting needs promises for each ballot
    recovery_check = Recovery(messages=("decisions",))

    def init(self) -> None:
        super().init()
        self.decisions = Set()

    @action
    def announce(self, b: Ballot, v: Value) -> None:
        require(self.chosen_in(b, v))
        self.decisions |= {Decided(b, v)}

    @action
    def propose_decided(self, b: Ballot, m: Decided) -> None:
        require(m in self.decisions)
        require(m.ballot < b)
        require(all(sent.ballot != b for sent in self.accepts))
        self.accepts |= {Accept(b, m.value)}
