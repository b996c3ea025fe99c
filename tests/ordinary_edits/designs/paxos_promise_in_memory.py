"""Unsafe: only votes are on disk, so a restart resets the promise to the ballot of the last vote.

An acceptor promises ballot 1, restarts, and helps ballot 0 to choose v1. Ballot 1 has heard of no
vote, and chooses v2.
"""

from ionian import Recovery, action
from ionian.spec.paxos import Acceptor, Paxos


class PromiseInMemory(Paxos, variant=True):
    recovery_check = Recovery(faults=("restart",))

    @action
    def restart(self, a: Acceptor) -> None:
        vote = self.max_vote[a]
        if vote is None:
            self.max_bal[a] = None
        else:
            self.max_bal[a] = vote.ballot
