"""Judges the progress of a cluster whose members change. See also `judging/progress.py`.

Once the faults have ended:

1. A change that has begun ends, although no client writes. If the last one is complete, any
   majority of its voters serves clients, also those that have not heard of it.
2. So does a change to any other members. Nodes that come or go may miss its beginning, and logs
   may be compacted at once.
3. Every member, also a learner, answers a read and applies a command.
4. Removed nodes that are still up depose no leader.
5. A bare majority of the new voters serves clients, with all other nodes down.
"""

from __future__ import annotations

from collections.abc import Mapping
from random import Random
from typing import Protocol

from conformance.judging import driven
from conformance.judging.describe import describe_members, node_names
from conformance.judging.progress import Clients, World, leader_of, leadership
from conformance.raft.mapping import members_of
from impl.host import RaftHost
from impl.raft import Members


class Changeable(driven.DrivenCluster, Protocol):
    """What the operator needs of `RaftCluster`."""

    @property
    def hosts(self) -> Mapping[int, RaftHost]:
        """The hosts, members or not."""

    def compact(self, n: int) -> None:
        """The host replaces what it has applied by a snapshot."""

    def change_members(self, n: int, voters: tuple[int, ...], learners: tuple[int, ...]) -> bool:
        """Ask a node for a change. Returns whether it accepts."""


def draw_members(random: Random, nodes: list[int], present: Members) -> Members:
    """Any members. In half of the cases, one voter comes or goes."""
    voters = {*present.voters} ^ {random.choice(nodes)}
    if not voters or random.random() < 0.5:
        voters = {*random.sample(nodes, random.randint(1, len(nodes)))}
    learners = [n for n in nodes if n not in voters and random.random() < 0.5]
    return Members(tuple(sorted(voters)), learners=tuple(learners))


class Operator(Clients):
    """Changes the members, and waits. Raises Stuck if it waits for ever."""

    cluster: Changeable

    def __init__(self, cluster: Changeable, random: Random) -> None:
        super().__init__(cluster)
        self._random = random
        self._compacts = random.random() < 0.5

    def demand_changes(self, world: World) -> None:
        """Demand all that is promised. Afterwards all nodes vote, unless the world is brief."""
        c = self.cluster
        if world.in_flight_lost:
            for link in c.links:
                c.cut(*link)
        self._serve_without(world.down)
        present = self._settle()
        if world.same_members:
            return
        goal = draw_members(self._random, [*c.hosts], present)
        self._change(present, goal)
        for n in goal.nodes:
            self._serve_at(n)
        if len(goal.nodes) < len(c.hosts):
            self._rest()
        needed = self._random.sample(goal.voters, len(goal.voters) // 2 + 1)
        self._leave_down([n for n in c.hosts if n not in needed])
        self._write(1)
        if not world.brief:
            self._change(self._settle(), Members(tuple(c.hosts)))

    def _serve_without(self, down: tuple[int, ...]) -> None:
        """Send a command while some nodes are down, if the others must be able to commit it."""
        members = self._final_members()
        if members is None or not down:
            return
        if 2 * len({*members.voters} - {*down}) > len(members.voters):
            self._leave_down([n for n in self.cluster.hosts if n in down or n not in members.nodes])
            self._write(1)

    def _final_members(self) -> Members | None:
        """The end of a change, if it is committed, and no log can hold a later one."""
        hosts = self.cluster.hosts
        if any(host.writing is not None or host.has_work() for host in hosts.values()):
            return None
        storages = {n: host.disk.storage for n, host in hosts.items()}
        ends = {n: (s.term(s.last_index()), s.last_index()) for n, s in storages.items()}
        for n, host in hosts.items():
            is_newest = host.node is not None and ends[n] == max(ends.values())
            if is_newest and host.applied_index == ends[n][1] and host.applied_members.is_settled:
                return host.applied_members
        return None

    def _settle(self) -> Members:
        self._leave_down([])
        for _ in range(self.cluster.patience):
            members = self._settled()
            if members is not None:
                self._served, self._since = True, []
                return members
            self._tick()
        ticks = f"{self.cluster.patience:,} ticks"
        raise self._stuck(f"for {ticks}, no leader has completed the last change of members")

    def _settled(self) -> Members | None:
        """The members, if a voter leads and all of them have applied the end of a change."""
        hosts, leader = self.cluster.hosts, leader_of(self.cluster)
        if leader is None:
            return None
        members = members_of(hosts[leader])
        if not members.is_settled or leader not in members.voters:
            return None
        last = hosts[leader].disk.storage.last_index()
        for n in members.nodes:
            if hosts[n].applied_members != members or hosts[n].applied_index != last:
                return None
        return members

    def _change(self, present: Members, goal: Members) -> None:
        late = {*goal.nodes} - {*present.voters}
        leaving = sorted({*present.nodes} - {*goal.nodes, leader_of(self.cluster)})
        self._leave_down(sorted([*late, *leaving[:1]]))
        start = self.ticks + self._random.choice([1, 3])
        self._since.append(f"the leader is asked for {describe_members(goal)}")
        accepted = False

        def ask(n: int) -> bool:
            nonlocal accepted
            accepted = self.cluster.change_members(n, goal.voters, goal.learners)
            return accepted

        def done() -> bool:
            if self.ticks == start:
                self._leave_down([])
            return accepted and not self.down and self._settled() == goal

        self._wait("change of members", None, ask, done, lambda: "has still not completed it")

    def _rest(self) -> None:
        """Let the longest election timeout pass. The leader must stay."""
        c = self.cluster
        self._tick()  # the last messages to removed nodes are answered
        self._settle()
        before = leadership(c)
        for _ in range(2 * next(iter(c.hosts.values())).config.election_ticks):
            self._tick()
        if leadership(c) != before:
            raise self._stuck("a leader was deposed after a change, although all members heard it")

    def _leave_down(self, nodes: list[int]) -> None:
        back = [n for n in self.down if n not in nodes]
        if back:
            self._since.append(f"{node_names(back)} {'restart' if back[1:] else 'restarts'}")
        for n in self.cluster.hosts:
            self.cluster.restart(n)
        self.cluster.report_losses()
        self.world = World(down=tuple(nodes))
        self._crash()

    def _work(self, n: int) -> None:
        super()._work(n)
        if self._compacts:
            self.cluster.compact(n)
