"""One more lemma, for variants in which a follower counts its own copy of an entry.

`durable-raft` itself does not need it, so only `variant.py@durable-raft` gets this class.
"""

from ionian.proofs.raft.durable.proof import DurableRaftProof
from ionian.spec.abstract.replicated_log import Entry, Index, Term
from ionian.spec.language import Seq, inline, lemma
from ionian.spec.raft import Node
from ionian.spec.raft_family.durable_raft import DurableRaft


class DurableVariantProof(DurableRaftProof):
    """The proof of DurableRaft, with what `rely_on_disk` means for a node of any role."""

    optional_parts = DurableRaft.optional_parts

    @inline(uses=("acks_reach_the_disk_in_order",))
    def commit_next_entry(self, n: Node, i: Index) -> None:
        """What a node has stored, it has also acknowledged in memory. This adds no history."""
        super().commit_next_entry(n, i)

    @inline(
        uses=(
            "nodes_acknowledge_their_copies",
            "acks_reach_the_disk_in_order",
            "terms_reach_the_disk_in_order",
            "disk_term",
        )
    )
    def rely_on_disk(self, n: Node, i: Index) -> None:
        """The disk has acknowledged the entry already, so this adds no history."""
        super().rely_on_disk(n, i)

    @lemma("disk: acknowledgements")
    def nodes_acknowledge_their_copies(self) -> bool:
        """A node's memory, Ready and disk each acknowledge the entries of its term that they hold.

        This is `leader_holds_its_log` and `leader_holds_its_copies` for every role.
        """
        return all(
            (t < self.current_term[n] or self.ends_term_by(self.log[n], t, self.acked[n, t]))
            and (
                t < self.ready_term[n]
                or self.ends_term_by(self.ready_log[n], t, self.ready_acked[n, t])
            )
            and (
                t < self.disk_term[n]
                or self.ends_term_by(self.disk_log[n], t, self.disk_acked[n, t])
            )
            for n in Node
            for t in Term
        )

    @inline
    def ends_term_by(self, log: Seq[Index, Entry], t: Term, last: Index) -> bool:
        """Whether a log has no entry of term t after an index."""
        return all(i <= last for i in log.indices() if log[i].term == t)
