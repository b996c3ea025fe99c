"""A spare lemma for edits of Multi-Paxos."""

from ionian.proofs.paxos.multi_paxos.proof import MultiPaxosProof
from ionian.spec.abstract.consensus_log import Slot
from ionian.spec.language import lemma

RECORDERS = ()


class Spares(MultiPaxosProof):
    """Multi-Paxos with the spare lemma."""

    @lemma
    def promises_cover_all_slots(self) -> bool:
        """A promise for one slot comes with a promise for every slot."""
        return all(
            any(
                n.acceptor == m.acceptor and n.ballot == m.ballot and n.slot == s
                for n in self.promises
            )
            for m in self.promises
            for s in Slot
        )
