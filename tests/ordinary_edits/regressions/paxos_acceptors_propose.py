"""Correct: any acceptor may start a ballot that is higher than its own promise.

This only removes requests, and a live acceptor can always start a ballot above all others.
"""

from ionian import action, require
from ionian.spec.paxos import Acceptor, Ballot, Paxos


class AcceptorsPropose(Paxos, variant=True):
    dropped_actions = ("phase_1a",)

    @action
    def campaign(self, a: Acceptor, b: Ballot) -> None:
        require(self.below(self.max_bal[a], b))
        super().phase_1a(b)
