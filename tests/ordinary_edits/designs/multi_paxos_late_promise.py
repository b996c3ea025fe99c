"""Correct: an acceptor answers every Prepare, even a repeated or an outdated one.

It keeps its highest promise, so its report is final for all ballots below the one that has asked.
A reported vote of a higher ballot has a value that is safe there, and so in the lower ballot too.
"""

from ionian import Set, action, require
from ionian.spec.paxos_family.multi_paxos import Acceptor, MultiPaxos, Prepare, Promise, Slot


class AlwaysAnswers(MultiPaxos, variant=True):
    @action
    def phase_1b(self, a: Acceptor, m: Prepare) -> None:
        require(m in self.prepares)
        if self.below(self.max_bal[a], m.ballot):
            self.max_bal[a] = m.ballot
        self.promises |= Set({Promise(a, m.ballot, s, self.max_vote[a, s]) for s in Slot})
