"""The bodies that some shipped witnesses had up to 0.10.0. Never edit them.

Each was reached even without the behaviour that it is named for. They remain because a saved search
depends on them (`former_specs.py`). A body runs with the names of its spec's module, so this file
imports no spec.
"""

# ruff: noqa: F821
# mypy: disable-error-code="name-defined"

from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any


@dataclass(frozen=True)
class Correction:
    """A witness that has a new body."""

    former: Callable[..., bool]
    checksum: int
    """Of the new text. A user who has another text there has saved their searches with that."""
    earlier_checksums: tuple[int, ...] = field(default=(), kw_only=True)
    """Of released texts with the same meaning, which a user's copy of the spec may still have."""


def _raft_follower_learns(self: Any) -> bool:
    return any(self.role[n] != Role.LEADER and self.commit_index[n] > 0 for n in Node)


def _raft_suffix_is_truncated(self: Any, after: Any) -> bool:
    return any(
        i > after.log[n].last or after.log[n][i] != self.log[n][i]
        for n in Node
        for i in self.log[n].indices()
    )


def _raft_leader_is_deposed(self: Any, after: Any) -> bool:
    return any(
        self.role[n] == Role.LEADER and self.current_term[n] < after.current_term[n] for n in Node
    )


def _deployed_recalls_snapshot(self: Any, after: Any) -> bool:
    return any(
        self.commit_index[n] == 0
        and after.commit_index[n] == after.snapshot_index[n]
        and after.snapshot_index[n] > 0
        for n in Node
    )


def _deployed_leader_loses(self: Any, after: Any) -> bool:
    return any(
        self.role[n] == Role.LEADER
        and self.log[p] == self.log[n]
        and after.log[n].last < after.log[p].last
        for n in Node
        for p in Node
        if n != p
    )


def _durable_suffix_is_truncated(self: Any, after: Any) -> bool:
    return any(
        after.unchanged[n] < self.unchanged[n] and after.log[n] != after.ready_log[n] for n in Node
    )


def _durable_loses_vote(self: Any, after: Any) -> bool:
    return any(m not in after.vote_replies for m in self.ready_votes)


def _etcd_leader_is_deposed(self: Any, after: Any) -> bool:
    return any(self.role[n] == Role.LEADER and self.term[n] < after.term[n] for n in Node)


def _etcd_follower_learns(self: Any) -> bool:
    return any(self.role[n] != Role.LEADER and self.commit[n] > 0 for n in Node)


def _etcd_member_is_removed(self: Any) -> bool:
    return any(
        any(p not in c.config.incoming for p in self.founders.incoming)
        for c in self.configs
        if c.index > 0
    )


def _etcd_learner_votes(self: Any, after: Any) -> bool:
    return any(
        p in self.config[n].learners and p in after.config[n].incoming for n in Node for p in Node
    )


def _paxos_vote_is_adopted(self: Any) -> bool:
    return any(
        m.ballot < n.ballot and m.value == n.value for m in self.accepteds for n in self.accepts
    )


def _multi_paxos_vote_is_adopted(self: Any) -> bool:
    return any(
        m.ballot < n.ballot and m.slot == n.slot and m.value == n.value
        for m in self.accepteds
        for n in self.accepts
    )


CORRECTIONS = {
    "Raft.a_follower_learns_of_the_commit": Correction(_raft_follower_learns, 0x09BD36AB),
    "Raft.a_conflicting_suffix_is_truncated": Correction(_raft_suffix_is_truncated, 0x71909A94),
    "Raft.a_leader_is_deposed": Correction(_raft_leader_is_deposed, 0xEFE8DDBB),
    "AnyRaft.a_follower_learns_of_the_commit": Correction(_raft_follower_learns, 0xD4B93FCC),
    "DeployedRaft.a_server_recalls_its_snapshot": Correction(
        _deployed_recalls_snapshot, 0x62DD241B
    ),
    "DeployedRaft.a_leader_loses_what_it_had_sent": Correction(_deployed_leader_loses, 0xE7509215),
    "DurableRaft.a_conflicting_suffix_is_truncated": Correction(
        _durable_suffix_is_truncated, 0x30A87966
    ),
    "DurableRaft.a_crash_loses_a_vote": Correction(_durable_loses_vote, 0x74F4399D),
    "EtcdRaft.a_leader_is_deposed": Correction(_etcd_leader_is_deposed, 0xC20F90AF),
    "EtcdRaft.a_follower_learns_of_the_commit": Correction(_etcd_follower_learns, 0xE4BBFF33),
    "EtcdRaft.a_member_is_removed": Correction(_etcd_member_is_removed, 0xA9D2D7A8),
    "EtcdRaft.a_learner_becomes_a_voter": Correction(_etcd_learner_votes, 0xC95440A0),
    "Paxos.a_vote_is_adopted": Correction(
        _paxos_vote_is_adopted, 0x75FF9921, earlier_checksums=(0xDF6A9019,)
    ),
    "FlexiblePaxos.a_vote_is_adopted": Correction(_paxos_vote_is_adopted, 0xBBF2BB27),
    "MultiPaxos.a_vote_is_adopted": Correction(_multi_paxos_vote_is_adopted, 0x61FE5D26),
}
