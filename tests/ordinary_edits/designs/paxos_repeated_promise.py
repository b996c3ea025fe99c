"""Correct: an acceptor answers again if it gets the Prepare of its current ballot.

The answer differs from the first only after a vote in that ballot, whose leader has then made its
one proposal. All steps of Paxos remain.
"""

from ionian import action, require
from ionian.spec.paxos import Acceptor, Paxos, Prepare, Promise


class RepeatedPromise(Paxos, variant=True):
    @action
    def repeat_promise(self, a: Acceptor, m: Prepare) -> None:
        require(m in self.prepares)
        require(self.max_bal[a] == m.ballot)
        self.promises |= {Promise(a, m.ballot, self.max_vote[a])}
