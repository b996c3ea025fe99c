"""Stuck: only one acceptor, which is chosen at the start, may start a ballot.

If that acceptor stops at once, the others never get a request.
"""

from ionian import action, require
from ionian.spec.paxos import Acceptor, Ballot, Paxos


class FixedProposer(Paxos, variant=True):
    coordinator: Acceptor

    dropped_actions = ("phase_1a",)

    def init(self, coordinator: Acceptor) -> None:
        super().init()
        self.coordinator = coordinator

    @action
    def coordinate(self, a: Acceptor, b: Ballot) -> None:
        require(self.coordinator == a)
        super().phase_1a(b)
