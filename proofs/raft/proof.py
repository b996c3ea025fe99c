"""Why Raft is safe, for any number of nodes, terms, entries and messages.

The lemmas are in `election_safety.py`, `log_matching.py` and `leader_completeness.py`, each of
which builds on the one before. Together they form an inductive invariant of `spec/raft.py`.

Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended Version)"
(2014), section 5.4.3, and Ongaro, "Consensus: Bridging Theory and Practice" (2014), appendix B.
"""

from ionian.proofs.raft.leader_completeness import RaftCommits
from ionian.spec.abstract.replicated_log import Index, Term, Value
from ionian.spec.raft import Node


class RaftProof(RaftCommits):
    """Raft with history variables and lemmas that show why committed entries survive."""

    order = (Term, Node, Index, Value)
    theorems = (
        "later_leaders_agree",
        "later_entries_imply_choosable",
        "append_entries_keep_choosable",
        "append_entries_follow_on",
        "winner_is_first",
        "winner_has_choosable",
        "winner_has_committed",
        "grants_keep_choosable",
        "counted_entries_are_agreed",
        "later_leaders_have_committed",
        "counted_entries_match_committed",
        "append_entries_keep_committed",
        "election_safety",
        "log_matching",
        "leader_completeness",
    )
