"""Stuck: a leader proposes only if its whole quorum reports the same vote, or none.

One acceptor votes in ballot 0, the second promises ballot 1 without a vote, and the third stops.
The two reports differ in every later ballot, and the second acceptor cannot vote in ballot 0.
"""

from ionian import Quorum, action, require
from ionian.spec.paxos import Acceptor, Ballot, Paxos, Value


class UnanimousReports(Paxos, variant=True):
    @action
    def phase_2a(self, b: Ballot, v: Value, q: Quorum[Acceptor]) -> None:
        require(
            all(
                m.highest_vote == n.highest_vote
                for m in self.promises
                if m.ballot == b and m.acceptor in q
                for n in self.promises
                if n.ballot == b and n.acceptor in q
            )
        )
        super().phase_2a(b, v, q)
