"""Why Flexible Paxos is safe, for any acceptors, and any quorums that intersect across the phases.

The proof of Paxos needs a common member only once: in `proposals_are_safe`, between the quorum that
has promised and one that could choose. So its lemmas hold as they are.
"""

from ionian.proofs.paxos.proof import PaxosProof
from ionian.spec.paxos_family.flexible_paxos import FlexiblePaxos


class FlexiblePaxosProof(FlexiblePaxos, PaxosProof):
    """Flexible Paxos with the lemmas of Paxos."""

    dropped_lemmas = ("proposals_rest_on_a_quorum",)  # only the mapping to Voting needs it
