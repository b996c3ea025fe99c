"""What a replica knows of itself and of its cluster."""

from dataclasses import dataclass, field

from ionian.service.replica.errors import described
from ionian.service.replica.member.divergence.quarantine import is_stuck, of_peer
from ionian.service.replica.member.divergence.state_comparison import StateComparison
from ionian.service.replica.member.node.driver import Driver


@dataclass(frozen=True)
class Status:
    """One node's local view, which may be out of date."""

    id: int
    role: str
    """leader, follower, pre-candidate, candidate, learner, outsider (not a member) or stopped."""
    leader: int | None
    term: int
    members: dict[int, str]
    """The addresses of all voters and learners."""
    voters: tuple[int, ...]
    learners: tuple[int, ...]
    """The learners, including new voters that are still catching up."""
    unreachable: dict[int, str]
    """The members that do not answer, or report a disk that hangs, each with the reason."""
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
    """What has stopped the node. While it runs: a disk that hangs, a last snapshot that failed,
    results on which no majority agrees, a state that really differs from the majority's, a
    quarantine, a quarantined leader that cannot hand over, or other code without a snapshot."""
    answer_age: dict[int, float | None] = field(default_factory=dict, compare=False)
    """The seconds since each other member last answered; None if it has not since this start."""
    sync_age: float = field(default=0, compare=False)
    """The seconds since the log was last synced."""
    snapshot_age: float | None = field(default=None, compare=False)
    """The seconds since the log was compacted; None if it has not been since this start."""
    difference: StateComparison | None = None
    """The last comparison that found different states, until those nodes agree again."""
    compared_index: int | None = field(default=None, compare=False)
    """Where this node's state was last compared with another; None if not since this start."""
    not_compared: str | None = field(default=None, compare=False)
    """Why the last attempt did not compare this node's state; None if it did."""
    may_stop: bool = field(default=False, compare=False, kw_only=True)
    """Whether this node is removed, and no longer needed. An outsider may still be needed."""
    members_committed: bool = field(default=True, compare=False, kw_only=True)
    """Whether this node knows that no later leader can undo the change to `members`."""
    quarantined: bool = field(default=False, compare=False, kw_only=True)
    """Whether this node is out of service, because its state has differed from the majority's."""


def status_of(driver: Driver) -> Status:
    """The current status."""
    node = driver.node
    members = node.members.nodes
    raft = node.status()
    voters = tuple(sorted(node.voters.nodes))
    problems = {peer: driver.peer_health.problem(peer) for peer in members if peer != node.id}
    role = node.role.value
    if driver.ending is not None:
        role = "stopped"
    elif not node.is_member:
        role = "outsider"
    elif node.id not in voters and node.leader != node.id:
        role = "learner"
    now = driver.now()
    answered_at = {peer: driver.peers.answered_at(peer) for peer in problems}
    compacted_at = driver.snapshot_machine.compacted_at
    return Status(
        id=node.id,
        role=role,
        leader=node.leader if driver.ending is None else None,
        term=node.current_term,
        members={member: driver.admission.roster.announced(member) for member in members},
        voters=voters,
        learners=tuple(member for member in members if member not in voters),
        unreachable={peer: of_peer(problem) for peer, problem in problems.items() if problem},
        last_index=raft.last_index,
        commit_index=node.commit_index,
        applied_index=driver.applier.applied_index,
        snapshot_index=driver.log.snapshot_index,
        match_index={n: p.match_index for n, p in raft.followers.items()},
        pending=len(driver.commands) + len(driver.reads),
        error=_error(driver) or None,
        answer_age={peer: None if at is None else now - at for peer, at in answered_at.items()},
        sync_age=now - driver.writer.synced_at,
        snapshot_age=None if compacted_at is None else now - compacted_at,
        difference=driver.state_check.difference,
        compared_index=driver.state_check.compared_index,
        not_compared=driver.state_check.not_compared,
        may_stop=node.may_stop,
        members_committed=raft.members_index <= raft.commit_index,
        quarantined=driver.quarantine.is_active,
    )


def _error(driver: Driver) -> str:
    if driver.ending is not None:
        return "" if driver.error is None else described(driver.error)
    problems = [driver.comparison.problem]
    # Local data makes all nodes differ. It must not fail all their health checks.
    if driver.state_check.difference and driver.state_check.is_outvoted:
        problems.append(str(driver.state_check.difference))
    if trouble := driver.explained_trouble():
        problems.append(f"node {driver.id}: {trouble}")
    leader = driver.node.leader
    if leader is not None and is_stuck(of_leader := driver.peer_health.problem(leader)):
        problems.append(f"node {leader} leads, but {of_leader}")
    if (failure := driver.snapshot_machine.failure) is not None:
        problems.append(f"node {driver.id}: the last snapshot failed: {described(failure)}")
    return "; ".join(filter(None, problems))
