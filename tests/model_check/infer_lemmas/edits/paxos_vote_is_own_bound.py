"""A vote does not raise the promise. Both handlers look at the last vote too."""

from ionian import action, require
from ionian.spec.paxos import Accept, Acceptor, Paxos, Prepare


class Edit(Paxos, variant=True):
    dropped_refinements = ("voting",)

    @action
    def phase_1b(self, a: Acceptor, m: Prepare) -> None:
        vote = self.max_vote[a]
        require(vote is None or vote.ballot < m.ballot)
        super().phase_1b(a, m)

    @action
    def phase_2b(self, a: Acceptor, m: Accept) -> None:
        vote = self.max_vote[a]
        promised = self.max_bal[a]
        require(vote is None or vote.ballot <= m.ballot)
        super().phase_2b(a, m)
        self.max_bal[a] = promised
