"""Stuck: an acceptor votes only once.

One acceptor votes in ballot 0, the second promises ballot 1, and the third stops. No ballot can
get the votes of both.
"""

from ionian import action, require
from ionian.spec.paxos import Accept, Acceptor, Paxos


class VotesOnce(Paxos, variant=True):
    @action
    def phase_2b(self, a: Acceptor, m: Accept) -> None:
        require(self.max_vote[a] is None)
        super().phase_2b(a, m)
