"""Correct: with a switch on, ballots start once each, and in increasing order.

This only removes requests. A lost request is never repeated, but a higher ballot can always start.
"""

from ionian import Option, Scope, Switch, action, require
from ionian.spec.paxos import Ballot, Paxos


class BallotCounter(Paxos, variant=True):
    counted: Switch
    last_started: Option[Ballot]

    default_scope = Scope(counted=0)
    dropped_actions = ("phase_1a",)

    def init(self) -> None:
        super().init()
        self.last_started = None

    @action
    def start_ballot(self, b: Ballot) -> None:
        if self.counted:
            require(self.below(self.last_started, b))
            self.last_started = b
        super().phase_1a(b)
