"""A known misreading of "Paxos Made Simple" (Lamport, 2001): a vote does not raise the promise."""

from ionian import action
from ionian.spec.paxos import Accept, Acceptor, Paxos


class Misread(Paxos, variant=True):
    @action
    def phase_2b(self, a: Acceptor, m: Accept) -> None:
        promised = self.max_bal[a]
        super().phase_2b(a, m)
        self.max_bal[a] = promised
