"""Why DurableRaft is safe, for any number of nodes, crashes, reads, leases and membership changes.

The lemmas of `proofs/raft/deployed/` describe a node's in-memory state. The lemmas in this folder
say that a crash keeps them true: each has a form for the last Ready and one for the disk.
Configurations need no such form, because a node's configuration follows from its log.
"""

from ionian.proofs.raft.deployed.drift import rates_bound_the_timers
from ionian.proofs.raft.deployed.proof import DeployedRaftProof
from ionian.proofs.raft.durable.code_lemmas import FactsForTheCode
from ionian.spec.raft_family.durable_raft import DurableRaft


class DurableRaftProof(FactsForTheCode):
    """DurableRaft with history variables and lemmas."""

    optional_parts = DurableRaft.optional_parts
    side_conditions = (rates_bound_the_timers,)
    rests_on = (  # type: ignore[assignment]  # a shorter tuple
        "a node that loses its disk gets a new name",
        "for leases, each clock's rate is within 1 ± drift, and a new leader waits lease * "
        "(1 + drift) / (1 - drift)",
    )
    theorems = (  # type: ignore[assignment]  # a longer tuple than that of DeployedRaftProof
        *DeployedRaftProof.theorems,
        "waits_outlast_leases",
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
