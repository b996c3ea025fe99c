"""Stuck: the first acceptor to claim the leadership keeps it, and only a leader starts ballots.

If the leader stops before a value is chosen, nobody can replace it.
"""

from ionian import Set, action, require
from ionian.spec.paxos import Acceptor, Ballot, Paxos


class LeaderForLife(Paxos, variant=True):
    leading: Set[Acceptor]

    dropped_actions = ("phase_1a",)

    def init(self) -> None:
        super().init()
        self.leading = Set()

    @action
    def claim(self, a: Acceptor) -> None:
        require(all(c not in self.leading for c in Acceptor))
        self.leading |= {a}

    @action
    def lead(self, a: Acceptor, b: Ballot) -> None:
        require(a in self.leading)
        super().phase_1a(b)
