"""Turns the steps of a route into the events of a cluster.

The code does more than the spec: a leader opens its term with an entry, and probes its followers.
So a step names its message only by kind, sender and term.

A cluster may have more nodes than the route. Each further node mirrors one node of the route, and
receives the same requests. Or it votes in all elections, and receives no entries.
"""

import json
from collections.abc import Mapping
from pathlib import Path
from random import Random
from typing import NamedTuple

from ionian.conformance.raft.cluster import RaftCluster
from ionian.impl.raft.messages import AppendEntries, AppendReply, RequestVote, VoteReply

FILE = Path(__file__).with_name("routes.json")
_LEASE = 20
"""Ticks. It outlasts the elections of a route."""
_PROBES = 6
"""After this many round trips, a leader has found where a follower's short log agrees."""


class RouteStep(NamedTuple):
    """A step of the spec."""

    action: str
    node: int
    peer: int = 0
    """The sender of the step's message."""
    term: int = 0
    """The term of this message."""
    last_term: int = 0
    """The term of its last entry; 0 if it has none."""
    voters: tuple[int, ...] = ()
    """The voters of a new configuration."""


class Route(NamedTuple):
    """A behaviour of the spec."""

    nodes: int
    cues: tuple[RouteStep, ...]
    members: bool = False
    leases: bool = False

    @property
    def settings(self) -> Mapping[str, object]:
        """Nodes vote, lead and accept commands as freely as in the spec."""
        return {
            "pre_vote": False,
            "check_quorum": False,
            "heartbeat_ticks": 1,
            "max_uncommitted_bytes": 1 << 28,
            **({"spares": 0} if self.members else {}),
            **({"lease_ticks": _LEASE} if self.leases else {}),
        }

    def follow(self, cluster: RaftCluster, random: Random) -> None:
        """Cause the events that the steps represent, as far as the nodes allow."""
        driver = _Driver(cluster, self.nodes, random)
        steps = [_in_terms_of(cluster, step) for step in self.cues]
        driver.slow_disks = {step.node for step in steps if step.action == "lose_unwritten"}
        for step in steps:
            driver.take(step)


def _in_terms_of(c: RaftCluster, step: RouteStep) -> RouteStep:
    """A route counts its nodes from 1 and its terms from 0. A cluster may not."""
    ids = (0, *c.ids)
    start: int = c.play().settings.get("start_term", 0)
    return step._replace(
        node=ids[step.node],
        peer=ids[step.peer],
        term=start + step.term,
        last_term=step.last_term and start + step.last_term,
        voters=tuple(ids[voter] for voter in step.voters),
    )


def stored_routes() -> dict[str, Route]:
    """The routes that the model checker has found, by their names."""
    routes = {}
    for name, (nodes, rows, *switches) in json.loads(FILE.read_text(encoding="utf-8")).items():
        cues = [RouteStep(*row) for row in rows]
        cues = [step._replace(voters=tuple(step.voters)) for step in cues]
        routes[name] = Route(nodes, tuple(cues), *switches)
    return routes


class _Driver:
    def __init__(self, cluster: RaftCluster, nodes: int, random: Random) -> None:
        self.c = cluster
        self._random = random
        self.slow_disks: set[int] = set()
        """The nodes that finish no write while they lead."""
        self._doubles = {n: [n] for n in cluster.ids[:nodes]}
        self._bystanders: list[int] = []
        for n in [*cluster.hosts][nodes:]:
            doubled = self._doubles[cluster.ids[random.randint(1, nodes) - 1]]
            random.choice([doubled, self._bystanders, self._bystanders]).append(n)

    def take(self, step: RouteStep) -> None:
        """Cause the events of a step. Nodes take the other steps by themselves, such as a win."""
        c, n = self.c, step.node
        match step.action:
            case "timeout":
                c.campaign(n)
            case "restart" | "lose_unwritten":
                c.reboot(n)
            case "change_members":
                voters = [double for voter in step.voters for double in self._doubles[voter]]
                c.change_members(n, tuple(sorted(voters)))
            case "begin_read" | "read_by_lease":
                c.read(n)
            case "confirm_read":
                term = c.hosts[n].disk.storage.hard_state().current_term
                self._carry(AppendEntries, n, step.peer, term)
                self._carry(AppendReply, step.peer, n, term)
            case "expire_lease":
                c.pause(2 * _LEASE)
            case "client_request":
                c.propose_many(n, self._random.randint(1, 3))
            case "append_entries" | "advance_commit" if c.role(n) == "leader":
                c.tick(n)
            case "handle_request_vote":
                for voter in self._doubles[n] + self._bystanders:
                    self._carry(RequestVote, step.peer, voter, step.term)
            case "handle_vote_reply":
                for voter in self._doubles[step.peer] + self._bystanders:
                    self._carry(VoteReply, voter, n, step.term)
            case "handle_append_entries":
                for follower in self._doubles[n]:
                    self._replicate(step, follower)
            case "handle_append_reply":
                for follower in self._doubles[step.peer]:
                    self._carry(AppendReply, follower, n, step.term)
        self._work(n)

    def _work(self, n: int) -> None:
        self.c.begin(n)
        if n not in self.slow_disks or self.c.role(n) != "leader":
            self.c.finish(n)

    def _replicate(self, step: RouteStep, follower: int) -> None:
        """The leader replicates until the follower has all entries up to the step's last term."""
        if not step.last_term:
            self._carry(AppendEntries, step.peer, follower, step.term)
            return
        leader = self.c.hosts[step.peer].disk.storage
        indices = range(leader.first_index(), leader.last_index() + 1)
        last = indices.start - 1 + sum(leader.term(index) <= step.last_term for index in indices)
        term = leader.term(last)
        storage = self.c.hosts[follower].disk.storage
        for _ in range(_PROBES):
            self._carry(AppendEntries, step.peer, follower, step.term)
            is_compacted = last < storage.first_index()
            if is_compacted or (storage.last_index() >= last and storage.term(last) == term):
                return
            self._carry(AppendReply, follower, step.peer, step.term)

    def _carry(self, kind: type, sender: int, receiver: int, term: int) -> None:
        """The waiting messages of a kind and a term arrive, and the receiver writes."""
        wanted = kind, sender, receiver, term
        self.c.carry(
            [*{sender, receiver}], lambda m: (type(m), m.sender, m.receiver, m.term) != wanted
        )
        self._work(receiver)
