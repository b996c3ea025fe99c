"""Membership changes, address changes and leadership transfers, requested at any node."""

import asyncio
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass

from ionian.impl.raft import Members
from ionian.service.replica.errors import NotApplied, OutcomeUnknown
from ionian.service.replica.member.divergence.quarantine import is_quarantined
from ionian.service.replica.member.node.driver import Driver
from ionian.service.replica.member.node.leader_requests import would_lose_quorum
from ionian.service.replica.network.frames import Change, TransferLeadership
from ionian.service.replica.roster import Roster
from ionian.service.replica.system.current import system

_GLANCE = 0.01
"""The polling interval in seconds. These calls are rare."""


@dataclass(frozen=True)
class RequestedChange:
    """The membership change that a call requests. Applying it is idempotent."""

    voter: int | None = None
    learner: int | None = None
    gone: int | None = None

    def goal(self, members: Members) -> Members:
        """The members after the change. Raises ValueError if no voter would be left."""
        named = {self.voter, self.learner, self.gone}
        voters = set(members.voters) - named
        learners = set(members.learners) - named
        if self.voter is not None:
            voters.add(self.voter)
        if self.learner is not None:
            learners.add(self.learner)
        if not voters:
            raise ValueError(f"node {members.voters[0]} is the last voter; add another one first")
        return Members(tuple(sorted(voters)), learners=tuple(sorted(learners)))

    def may_begin(self, members: Members) -> bool:
        """Whether no change is in progress, or this one cancels adding a voter that still lags."""
        catching_up = set(members.next_voters) - set(members.voters)
        return members.is_settled or self.gone in catching_up


async def until(driver: Driver, condition: Callable[[], object], deadline: float) -> None:
    """Wait for a condition. Raises NotApplied at the deadline, or if the node stops."""
    while not condition():
        driver.check_running()
        if driver.now() >= deadline:
            raise NotApplied(f"timed out: {driver.obstacle()}")
        await asyncio.sleep(_GLANCE)


async def _insist(
    driver: Driver,
    request: Callable[[], Change | TransferLeadership | None],
    is_done: Callable[[], bool],
    deadline: float,
) -> None:
    """Repeat a request to the leader until it has taken effect."""
    asked_at: float | None = None

    def ask() -> bool:
        nonlocal asked_at
        if is_done():
            return True
        leader = driver.node.leader
        frame = request()
        is_due = asked_at is None or driver.now() > asked_at + driver.settings.dialing.pause
        if is_due and frame is not None and leader is not None:
            asked_at = driver.now()
            driver.send(leader, frame)
        return False

    try:
        await until(driver, ask, deadline)
    except NotApplied as error:
        if asked_at is None:
            raise
        raise OutcomeUnknown(f"the change may still happen; {error}") from error.__cause__


async def change_members(driver: Driver, wish: RequestedChange, deadline: float) -> None:
    """Return when the requested change is committed."""
    host = driver.host
    stranded: tuple[int, ...] = ()

    def request() -> Change | None:
        nonlocal stranded
        if not wish.may_begin(host.applied_members):
            return None
        goal = wish.goal(host.applied_members)
        down = {node for node in host.applied_members.voters if driver.peer_health.problem(node)}
        quarantined = {node for node in down if is_quarantined(driver.peer_health.problem(node))}
        is_lost = would_lose_quorum(host.applied_members, goal.voters, down, quarantined)
        stranded = goal.voters if is_lost else ()
        return None if stranded else Change(host.applied_index, goal.voters, goal.learners)

    def is_done() -> bool:
        return wish.goal(host.applied_members) == host.applied_members

    try:
        await _insist(driver, request, is_done, deadline)
    except (NotApplied, OutcomeUnknown) as error:
        members = host.applied_members
        for node in set(members.next_voters) - set(members.voters):
            fix = "apparently it runs and is catching up, so repeat the call later"
            if driver.peers.problem(node):
                fix = f"start it with join=True, or call remove_member({node})"
            kind = OutcomeUnknown if node == wish.voter else type(error)
            raise kind(f"{error}; a change waits for node {node} to catch up: {fix}") from None
        if stranded:
            why = f"no majority of {stranded} is reachable, so the change would stop the cluster"
            fix = "first remove the nodes that are down, then any that are quarantined"
            raise type(error)(f"{error}; {why}: {fix}") from None
        raise


async def move_member(driver: Driver, node: int, address: str, deadline: float) -> None:
    """Return when this node has stored the address, and each member that it reaches has got it."""
    admission = driver.admission
    admission.update(admission.roster.moved(node, address, system().microseconds()))
    stamp = admission.roster.moves[node].stamp

    def has_it(roster: Roster | None) -> bool:
        return roster is not None and node in roster.moves and roster.moves[node].stamp >= stamp

    def is_known() -> bool:
        peers = [peer for peer in driver.node.members.nodes if peer != driver.id]
        reached = [peer for peer in peers if not driver.peers.problem(peer)]
        return has_it(driver.log.roster) and all(has_it(admission.met.get(p)) for p in reached)

    try:
        await until(driver, is_known, deadline)
    except NotApplied as error:
        raise OutcomeUnknown(f"the address may still spread; {error}") from error.__cause__


async def transfer_leadership(driver: Driver, target: int, deadline: float) -> None:
    """Return when the target leads."""
    node = driver.node

    def request() -> TransferLeadership | None:
        frame = TransferLeadership(node.current_term, target)
        return None if driver.peer_health.problem(target) else frame

    await _insist(driver, request, lambda: node.leader == target, deadline)


async def leave(driver: Driver) -> None:
    """Finish pending calls, then transfer leadership. Each step gets one election timeout."""
    node = driver.node
    patience = driver.settings.election_timeout

    def successors() -> list[int]:
        others = [n for n in node.members.voters if n != driver.id]
        reached = [n for n in others if not driver.peer_health.problem(n)]
        return reached if node.voters.is_quorum([driver.id, *reached]) else []

    def is_idle() -> bool:
        return not len(driver.commands) and len(driver.reads) == len(driver.reads.watching)

    def is_relieved() -> bool:
        return node.leader not in (None, driver.id) or target not in successors()

    with suppress(NotApplied):
        await until(driver, is_idle, driver.now() + patience)
    if node.leader == driver.id and successors():
        followers = node.status().followers
        target = max(successors(), key=lambda n: followers[n].match_index)
        driver.receive(driver.id, TransferLeadership(node.current_term, target))
        with suppress(NotApplied):
            await until(driver, is_relieved, driver.now() + patience)
