"""Why DeployedRaft is safe for any cluster size, and any number of membership changes.

The lemmas are in the other modules of this folder, and `README.md` explains them.
"""

from ionian.proofs.raft.deployed.drift import margin_covers_drift
from ionian.proofs.raft.deployed.reads import DeployedReads


class DeployedRaftProof(DeployedReads):
    """DeployedRaft with history variables and lemmas."""

    side_conditions = (margin_covers_drift,)
    rests_on = (
        "a node that loses its disk gets a new name",
        "a read is confirmed by heartbeats that were sent after it arrived",
        "for leases, clocks stay within their drift, and a new leader waits lease * (1 + drift) / "
        "(1 - drift)",
    )
    theorems = (  # type: ignore[assignment]  # a longer tuple than that of RaftProof
        "own_entries_end_the_log",
        "term_logs_match_committed",
        "known_entries_are_in_term_logs",
        "later_leaders_agree",
        "leaders_commit_choosable",
        "committed_matches_choosable",
        "later_logs_match_choosable",
        "later_logs_match_holders",
        "later_entries_imply_choosable",
        "append_entries_keep_choosable",
        "append_entries_follow_on",
        "grants_keep_choosable",
        "commit_points_are_shared",
        "committed_terms_reached",
        "leader_logs_are_near",
        "logs_share",
        "logs_are_near",
        "winner_meets_near_counts",
        "counts_are_near_committed",
        "counted_entries_lie_beyond",
        "logs_meet_counts_at_their_end",
        "winner_is_not_at_a_count",
        "winner_shares_commit_points",
        "winner_has_earlier_commits",
        "winner_is_near",
        "elections_follow_commits",
        "earlier_entries_are_near",
        "elections_were_near",
        "rivals_meet",
        "winner_is_first",
        "idle_terms_inherit_their_point",
        "winner_has_committed",
        "winner_extends_the_log",
        "winner_meets_open_counts",
        "winner_has_counted",
        "leader_is_near",
        "spoilers_have_old_logs",
        "leader_meets_successors",
        "leader_meets_spoilers",
        "counted_entries_are_intact",
        "counted_entries_are_agreed",
        "later_leaders_have_committed",
        "counted_entries_match_committed",
        "append_entries_keep_committed",
        "log_matching",
        "leader_completeness",
        "unknown_commits_are_later",
        "behind_leaders_are_spoiled",
        "winners_term_is_unused",
        "confirmed_reads_are_fresh",
        "lease_reads_are_fresh",
    )
