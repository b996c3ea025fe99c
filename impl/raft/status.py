"""`Status`: what a node tells its caller about itself and its followers."""

from dataclasses import dataclass

from ionian.impl.raft.members import Members
from ionian.impl.raft.progress import Progress
from ionian.impl.raft.ready import Role
from ionian.impl.raft.state import LEADER, State


@dataclass(frozen=True, slots=True, kw_only=True)
class FollowerStatus:
    """What a leader knows of a follower or a learner."""

    match_index: int
    """The follower's disk is known to have the leader's log up to here."""
    next_index: int
    """The next entry that the leader will send."""
    flow: str
    """`"probe"` while the leader searches where the logs agree, `"replicate"` or `"snapshot"`."""
    is_active: bool
    """True at first, and after each answer. The leader clears it each `election_ticks`."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Status:
    """A node at one moment. It includes what the node has yet to write."""

    role: Role
    """The node's role."""
    leader: int | None
    """The leader of `current_term`; None if it is unknown."""
    current_term: int
    """The latest term that the node has seen."""
    first_index: int
    """The first entry of the log that is not compacted."""
    stable_index: int
    """The last entry that is known to be on the disk, or in a snapshot."""
    last_index: int
    """The last entry of the log."""
    last_term: int
    """The term of that entry."""
    commit_index: int
    """The last entry that is known to be committed."""
    commit_term: int
    """The term of that entry. A new leader's `commit_index` may lag until this is its own term."""
    applied_index: int
    """The last entry that the state machine has got, or gets with a received snapshot."""
    applied_members: Members
    """The members at `applied_index`."""
    members: Members
    """The members that the node uses: the latest in its log, committed or not."""
    members_index: int
    """The entry or the snapshot that holds `members`; 0 if they have never changed."""
    term_start: int
    """On a leader: the entry that has opened its term. Otherwise 0."""
    uncommitted_bytes: int
    """On a leader: what counts towards `max_uncommitted_bytes`. Otherwise 0."""
    transfer_target: int | None
    """The next leader during a leadership transfer. Otherwise None."""
    followers: dict[int, FollowerStatus]
    """On a leader: each node to which it replicates, by its id. Otherwise empty."""


def status_of(node: State) -> Status:
    """Copy a node's variables."""
    log = node.log
    return Status(
        role=node.role,
        leader=node.leader,
        current_term=node.current_term,
        first_index=log.first_index(),
        stable_index=log.stable_index,
        last_index=log.last_index,
        last_term=log.last_term,
        commit_index=node.commit_index,
        commit_term=log.term(node.commit_index) or 0,
        applied_index=node.handed_index,
        applied_members=log.configurations.at(node.handed_index),
        members=node.members,
        members_index=log.configurations.index,
        term_start=node.term_start if node.role is LEADER else 0,
        uncommitted_bytes=node.uncommitted_bytes,
        transfer_target=node.transfer_target,
        followers={p.id: _of_follower(p) for p in node.followers},
    )


def _of_follower(p: Progress) -> FollowerStatus:
    return FollowerStatus(
        match_index=p.match_index, next_index=p.next_index, flow=p.flow.value, is_active=p.active
    )
