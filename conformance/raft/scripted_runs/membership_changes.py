"""Scripted runs in which a membership change meets a transfer, a snapshot or a slow node.

Random runs rarely get there, because most stages of a change last one round of messages.
"""

from collections.abc import Sequence
from functools import partial

from ionian.conformance.oracles.checks import promise, safety
from ionian.conformance.oracles.liveness import World, leader_of
from ionian.conformance.oracles.steady_load.requests import Change, Command
from ionian.conformance.raft.actions.situations import lose_all, snapshot_under_way
from ionian.conformance.raft.cluster import RaftCluster
from ionian.conformance.raft.refinement.mapping import members_of
from ionian.conformance.raft.scripted_runs.stopping_nodes import removed_nodes_stop
from ionian.conformance.scenarios.contract import stabilized
from ionian.conformance.scenarios.scenario_settings import with_settings
from ionian.impl.raft import Members
from ionian.impl.raft.messages import RequestVote, TimeoutNow

_TIMEOUT = 4
_LEASE = 8
_ROUNDS = 10
"""A change that adds a voter takes about this many rounds of messages."""
_INDEX = safety("returned-index", "A leader returns the index of a change's first entry.")
_IS_MEMBER = safety("is-member", "`is_member` is true at each voter and each learner.")
_LEARNS = promise("removal-time", "A removed node that reaches a member learns of its removal.")
_KEEPS_UP = promise("catch-up", "A new voter is at most about an election timeout behind.")
_LEARNERS_WAIT = promise("only-voters-campaign", "A learner ignores a late TimeoutNow.")
_STAYS_OUT = promise("only-voters-campaign", "A node that knows of its removal starts no election.")
_changing = partial(with_settings, spares=0, election_ticks=_TIMEOUT)


def _change(
    c: RaftCluster, leader: int, voters: tuple[int, ...], learners: tuple[int, ...] = ()
) -> Members | None:
    """Ask for a change, and check the index that the leader returns. None if it refuses."""
    host = c.hosts[leader]
    if not c.change_members(leader, voters, learners) or host.node is None:
        return None
    found, wanted = host.proposed_index, host.node.log.last_index
    is_right = found is not None and found >= wanted  # a leader may append it later
    c.demand(is_right, f"n{leader} returned {found} for the change at entry {wanted}", _INDEX)
    return Members(tuple(sorted(voters)), learners=learners)


def _complete(c: RaftCluster, leader: int, goal: Members | None, group: Sequence[int]) -> None:
    """Time passes in a group, until a change is applied, or may be lost with its leader."""
    tick = partial(c.pass_time, group, 1)

    def is_done() -> bool:
        return goal in (None, c.hosts[leader].applied_members) or c.role(leader) != "leader"

    for _ in range(5 * _TIMEOUT):
        if not is_done():
            tick()
    c.demand_by_now(is_done, f"n{leader} has not completed its change", Change.bound, tick)


def _demand_members(c: RaftCluster) -> None:
    for n in c.ids:
        c.demand(c.subject().is_member(n), f"n{n} says that it is no member", _IS_MEMBER)


@_changing()
def voter_becomes_a_learner(c: RaftCluster) -> None:
    """It stays a member. This run has no transfer and no deadline, so it relies on no promise."""
    _, *others = stabilized(c)
    learner = others[-1]
    voters = tuple(c.others(learner))

    def is_done() -> bool:
        return c.hosts[learner].applied_members.learners == (learner,)

    def tick() -> None:
        leader = leader_of(c)
        if leader is not None and not members_of(c.hosts[leader]).learners:
            _change(c, leader, voters, (learner,))
        c.pass_time(c.ids, 1)

    for _ in range(5 * _TIMEOUT):
        if not is_done():
            tick()
    c.demand_by_now(is_done, f"n{learner} has not become a learner", Change.bound, tick)
    _demand_members(c)


@_changing()
def transfers_interrupt_changes(c: RaftCluster) -> None:
    """A transfer begins in each round of a change, and is given up. The change must continue."""
    leader, successor, _ = stabilized(c)
    for rounds in range(_ROUNDS // 2):
        for voters in ((leader, successor), c.ids):
            goal = _change(c, leader, voters)
            c.calm(rounds)
            c.transfer(leader, successor)
            for _ in range(_TIMEOUT):
                c.talk(c.ids, waiting=[TimeoutNow])
                c.tick(leader)
            c.work(leader)
            c.cut(leader, successor)
            _complete(c, leader, goal, c.ids)


@_changing(check_quorum=False)
def removed_leader_is_cut_off(c: RaftCluster) -> None:
    """A leader commits its removal. No successor gets its last command, but it must step down."""
    leader, *others = stabilized(c)
    _change(c, leader, tuple(others))
    for _ in range(2 * _ROUNDS):
        c.work(leader)
        if members_of(c.hosts[leader]).is_settled:
            break
        c.pass_time([leader], 1)
        c.answer(leader, *others)
    c.answer(leader, *others)
    c.propose(leader)
    c.pass_time([leader], 3 * _TIMEOUT)


@_changing()
def successor_of_a_removed_leader_crashes(c: RaftCluster) -> None:
    """Of five nodes, the leader leaves. If it keeps waiting for its successor, none is served."""
    leader, *others = stabilized(c)
    _change(c, leader, tuple(others))
    for _ in range(2 * _ROUNDS):
        c.talk(c.ids, waiting=[TimeoutNow])
        if asked := [m.receiver for m in c.sent if type(m) is TimeoutNow]:
            c.recover(World(down=(asked[-1],), brief=True, same_members=True))
            return
        c.tick(leader)


@_changing(lease_ticks=_LEASE)
def leader_leaves_while_it_reads(c: RaftCluster) -> None:
    """Before each tick of a leader that removes itself, a read asks for a new lease."""
    leader, *others = stabilized(c)
    c.pause(2 * _LEASE)
    _change(c, leader, tuple(others))
    for _ in range(2 * _ROUNDS):
        if c.role(leader) != "leader":
            return
        c.pause(_LEASE)
        c.read(leader)
        c.tick(leader)
        c.talk(c.ids, waiting=[TimeoutNow])


@_changing()
def voter_leaves_step_by_step(c: RaftCluster) -> None:
    """A successor becomes a learner before its TimeoutNow arrives. Then it misses its removal."""
    leader, voter, leaving = stabilized(c)
    c.transfer(leader, leaving)
    for tick in range(4 * _TIMEOUT):
        if tick == 2 * _TIMEOUT:
            _change(c, leader, (leader, voter), (leaving,))
        c.talk(c.ids, waiting=[TimeoutNow])
        c.tick(leader)
    if c.hosts[leaving].applied_members.learners != (leaving,):
        return
    c.receive(leader, leaving)
    c.demand(c.role(leaving) == "follower", f"the learner n{leaving} campaigns", _LEARNERS_WAIT)
    _demand_members(c)
    _complete(c, leader, _change(c, leader, (leader, voter)), (leader, voter))
    c.isolate(leaving)
    c.pass_time(c.ids, 6 * _TIMEOUT)
    is_removed = leaving not in c.hosts[leader].applied_members.nodes
    is_unaware = is_removed and c.subject().is_member(leaving)
    c.demand(not is_unaware, f"n{leaving} still says that it is a member", _LEARNS)


@_changing()
def voter_misses_its_removal(c: RaftCluster) -> None:
    """Its log still names it as a voter, so only the answer of a member can stop its elections."""
    leader, voter, leaving = stabilized(c)
    _complete(c, leader, _change(c, leader, (leader, voter)), (leader, voter))
    c.isolate(leaving)
    c.pass_time(c.ids, 5 * _TIMEOUT)
    if not c.subject().is_member(leaving):
        c.isolate(leaving)
        c.pass_time([leaving], 2 * _TIMEOUT + 1)
        campaigns = any(type(m) is RequestVote for m in c.links[leaving, voter])
        c.demand(not campaigns, f"n{leaving} says that it is no member, but campaigns", _STAYS_OUT)


@_changing(spares=2, pre_vote=False, check_quorum=False)
def next_voter_leads(c: RaftCluster) -> None:
    """Of five nodes, n4 is elected while its change waits for n5, which is down.

    Then a voter with the whole log crashes. A leader that only offers it a transfer serves nobody.
    """
    c.crash(5)
    c.elect(1)
    _change(c, 1, c.ids)
    c.pass_time(c.ids, 3)
    c.campaign(4)
    c.talk(c.ids, _ROUNDS, waiting=[TimeoutNow])
    if c.role(4) != "leader":
        return
    c.crash(1)
    command = b"after the crash"

    def is_served() -> bool:
        return command in c.hosts[4].machine.commands

    def tick() -> None:
        c.propose(4, command)
        c.pass_time(c.ids, 1)

    for _ in range(5 * _TIMEOUT):
        if not is_served():
            tick()
    c.demand_by_now(is_served, "n4 hears a quorum, but applies no command", Command.bound, tick)


@_changing(spares=1)
def new_voter_falls_behind(c: RaftCluster) -> None:
    """A learner's acknowledgement is slow. When it arrives, the others have committed much more."""
    leader, learner = c.elect_among(c.ids[:-1]), c.ids[-1]
    c.pass_time(c.ids, 2)
    _change(c, leader, c.ids)
    for _ in range(_ROUNDS):
        c.pass_time([leader], 1)
        c.answer(leader, *c.others(leader, learner))
        c.receive(leader, learner)
        if c.hosts[learner].disk.storage.last_index() >= c.hosts[leader].disk.storage.last_index():
            break
        c.deliver_all(learner, leader)
    for _ in range(3 * _TIMEOUT):
        c.propose(leader)
        c.pass_time(c.others(learner), 1)
    c.cut(leader, learner)
    c.deliver_all(learner, leader)
    c.pass_time(c.others(learner), 2)
    is_voter = learner in members_of(c.hosts[leader]).voters
    c.demand(not is_voter, f"n{learner} is three timeouts behind, but becomes a voter", _KEEPS_UP)


@_changing()
def snapshot_replaces_a_change(c: RaftCluster) -> None:
    """A deposed leader has begun a change, after entries that its successor's snapshot ends before.

    The first such snapshot is of the first voters, and the second has a configuration. Before it
    writes a third one, the node compacts its old log.
    """
    leader, *_ = stabilized(c)
    for has_configuration in (False, True):
        former, others = leader, tuple(c.others(leader))
        c.compact(former)
        c.tick(former)
        c.propose_many(former, 16)
        _change(c, former, (former,))
        c.work(former)
        c.isolate(former)
        leader = c.elect_among(others)
        c.pass_time(others, 2)
        if has_configuration:
            _complete(c, leader, _change(c, leader, others, (former,)), others)
        c.compact(leader)
        lose_all(c, leader, former)
        c.propose(leader)
        c.pass_time(c.ids, _TIMEOUT)
        c.compact(former)
        for voters in () if has_configuration else (others, c.ids):
            _complete(c, leader, _change(c, leader, voters), c.ids)
    c.replicate(leader, c.ids, 5)
    _change(c, leader, c.ids)
    snapshot_under_way(c, leader, former)
    c.deliver_all(leader, former)
    c.tick(former)
    c.compact(former)


MEMBERSHIP_CHANGES = (
    transfers_interrupt_changes,
    removed_leader_is_cut_off,
    leader_leaves_while_it_reads,
    voter_becomes_a_learner,
    voter_leaves_step_by_step,
    voter_misses_its_removal,
    new_voter_falls_behind,
    snapshot_replaces_a_change,
    removed_nodes_stop,
)
"""The runs, for three nodes."""
