"""Why DurableRaft is safe, for any number of nodes, terms, entries, writes, crashes and reads.

The lemmas of `proofs/raft.py` still speak of the memory. One definition changes: a node can
acknowledge an entry until a later term is on its *disk*. The lemmas in `durable/` say that a crash
keeps the old ones true: each has a form for the last Ready and one for the disk.
"""

from __future__ import annotations

from proofs.durable.for_the_code import FactsForTheCode
from proofs.raft import RaftProof


class DurableRaftProof(FactsForTheCode):
    """DurableRaft with history variables and lemmas."""

    theorems = (  # type: ignore[assignment]  # a longer tuple than that of RaftProof
        *RaftProof.theorems,
        "leaders_have_a_term",
        "unknown_commits_are_later",
        "commit_terms_are_on_disks",
        "behind_leaders_are_deposed",
        "logs_end_in_reached_terms",
        "leaders_are_recorded",
        "received_requests_are_of_later_terms",
        "received_votes_follow_the_write",
        "received_acks_are_within_the_log",
        "received_entries_are_from_leaders",
        "received_entries_are_ordered",
        "received_entries_follow_committed",
        "received_entries_keep_committed",
        "received_snapshots_match",
        "received_echoes_were_sent",
    )
