"""Correct: an acceptor answers a repeated Prepare again, with its current vote, in case a reply was
lost.

It is safe: the second promise differs from the first only if the acceptor has voted in this ballot.
The leader has then made its one proposal already. A guard is relaxed, so Paxos still recovers.

The proof may be lost: a promise may now report a vote of its own ballot. A repair restores it.
"""

from ionian import action, require
from ionian.spec.abstract.voting import Acceptor
from ionian.spec.paxos import Paxos, Prepare, Promise


class RepeatedPromise(Paxos, variant=True):
    @action
    def phase_1b(self, a: Acceptor, m: Prepare) -> None:
        require(m in self.prepares)
        require(self.at_most(self.max_bal[a], m.ballot))
        self.max_bal[a] = m.ballot
        self.promises |= {Promise(a, m.ballot, self.max_vote[a])}
