"""Correct: a leader remembers that it has proposed, instead of looking at its messages.

The new set holds exactly the ballots of the proposals. A lemma in a proof class says enough of that
to restore the proof.
"""

from ionian import Quorum, Set, action, lemma, require
from ionian.proofs.paxos.proof import PaxosProof
from ionian.spec.paxos import Accept, Acceptor, Ballot, Paxos, Value


class Remembers(Paxos, variant=True):
    spent: Set[Ballot]

    def init(self) -> None:
        super().init()
        self.spent = Set()

    @action
    def phase_2a(self, b: Ballot, v: Value, q: Quorum[Acceptor]) -> None:
        require(b not in self.spent)
        require(all(any(m.acceptor == a and m.ballot == b for m in self.promises) for a in q))
        require(self.safe_by_reports(b, v, q))
        self.accepts |= {Accept(b, v)}
        self.spent |= {b}


class Proof(Remembers, PaxosProof):
    @lemma("proposals")
    def proposals_spend_their_ballot(self) -> bool:
        return all(m.ballot in self.spent for m in self.accepts)
