"""What a replica knows of itself and of its cluster."""

from __future__ import annotations

from dataclasses import dataclass

from impl.runtime.replica.driver import Driver


@dataclass(frozen=True)
class Status:
    """One node's view. It asks nobody, so the cluster may have moved on."""

    id: int
    role: str
    """leader, follower, pre-candidate, candidate, learner, outsider (not a member) or stopped."""
    leader: int | None
    term: int
    members: dict[int, str]
    """The addresses of all voters and learners."""
    voters: tuple[int, ...]
    learners: tuple[int, ...]
    """Also new voters while they catch up."""
    unreachable: dict[int, str]
    """The members to which there is no connection, each with the reason."""
    last_index: int
    """Indexes count entries of the log. One entry holds many commands."""
    commit_index: int
    applied_index: int
    snapshot_index: int
    match_index: dict[int, int]
    """At the leader: how much of the log each other member has stored."""
    pending: int
    """The commands and reads that wait here."""
    error: str | None
    """What has stopped the node. Also a difference from other nodes that no majority decides."""


def status_of(driver: Driver) -> Status:
    """The present status."""
    node = driver.node
    members = node.members.nodes
    voters = tuple(sorted(node.voters.nodes))
    problems = {peer: driver.peers.problem(peer) for peer in members if peer != node.id}
    role = node.role.value
    if driver.ending is not None:
        role = "stopped"
    elif node.id not in voters:
        role = "learner" if node.id in members else "outsider"
    error = driver.comparison.problem if driver.ending is None else ""
    if driver.error is not None:
        error = str(driver.error) or repr(driver.error)
    return Status(
        id=node.id,
        role=role,
        leader=node.leader if driver.ending is None else None,
        term=node.current_term,
        members={member: driver.peers.address(member) for member in members},
        voters=voters,
        learners=tuple(member for member in members if member not in voters),
        unreachable={peer: problem for peer, problem in problems.items() if problem},
        last_index=node.log.last_index,
        commit_index=node.commit_index,
        applied_index=driver.applier.applied_index,
        snapshot_index=driver.log.snapshot_index,
        match_index={p.id: p.match_index for p in node.followers},
        pending=len(driver.commands) + len(driver.reads),
        error=error or None,
    )
