"""Adapts a cluster to the liveness oracle. Time passes in rounds of writes and deliveries."""

from collections.abc import Collection, Sequence
from dataclasses import replace
from types import SimpleNamespace
from typing import Any

from ionian.conformance.oracles.driven_cluster import DrivenCluster
from ionian.conformance.oracles.permanent_faults import World
from ionian.conformance.oracles.views import describe_node
from ionian.impl.liveness_oracle.adapter import Leadership, Request
from ionian.impl.liveness_oracle.guarantee import Link, LivenessGuarantee, Outage, decides
from ionian.impl.raft import Members

_ROUNDS = 16
"""In one tick, messages can be written and delivered this many times."""
_BUSY_ROUNDS = 4
"""The same if each round brings a new command. More would only make the run longer."""
_BUSY_PATIENCE = 250
"""The bound under steady writes, in ticks. Each tick of a stuck run costs a hundred events."""
_SLOW = 3
"""A slow disk or link takes this many rounds, so a reply can overtake the leader's own write."""
_MISSED = 8
"""A slow clock misses one tick of this many."""


class RunAdapter:
    """A cluster with fixed members and without transfers. Protocols with more extend it."""

    def __init__(self, cluster: DrivenCluster) -> None:
        self.cluster = cluster
        self.nodes: Sequence[int] = sorted(cluster.hosts)
        self.config = cluster.hosts[self.nodes[0]].config
        self.promise = self._promise()
        self.world = World()
        self.outage = Outage()
        self._all = Members(tuple(self.nodes))
        self._ticks = self._rounds = 0
        self._written_at = 0
        """The round in which the current write of the slow disk ends."""
        self._repeated: set[int] = set()
        """The messages on the bad link that have arrived once."""

    def _promise(self) -> LivenessGuarantee:
        """What the protocol and its options promise."""
        return LivenessGuarantee(10, self.cluster.patience, bears_cuts=False)

    def has_room(self) -> bool:
        """Whether the limits of the Config leave room for a request beside steady writes."""
        return False

    @property
    def margin(self) -> int:
        """By how many ticks a heartbeat may be late."""
        return self.promise.election_ticks - int(getattr(self.config, "heartbeat_ticks", 1)) - 1

    def enter(self, world: World) -> None:
        """Apply the delays and the load of a world. The oracle imposes its outage."""
        self.world = replace(world, busy=world.busy and self.has_room())
        lateness = bool(world.slow_clock) + bool(world.slow_disk or world.bad_link)
        is_timely = not lateness and not self.world.busy and self.margin > 0
        is_punctual = lateness <= self.margin
        self.promise = replace(self._promise(), is_punctual=is_punctual, is_timely=is_timely)
        if self.world.busy:
            self.promise = replace(
                self.promise, patience=min(self.promise.patience, _BUSY_PATIENCE)
            )
        if world.in_flight_lost:
            for link in self.cluster.links:
                self.cluster.cut(*link)

    # --- The oracle's interface (`impl/liveness_oracle/adapter.py`)

    async def suffer(self, outage: Outage) -> None:
        """Inject these permanent faults, and end all others."""
        self.outage = outage
        for n in self.nodes:
            (self.cluster.crash if n in outage.down else self.cluster.restart)(n)
        self.cluster.report_losses()

    def is_quorum(self, nodes: frozenset[int]) -> bool:
        """Whether some nodes are a quorum."""
        if hasattr(self.config, "quorums"):
            return bool(self.config.is_quorum(nodes))
        return decides(self._all, nodes)

    def leadership(self) -> Leadership | None:
        """The latest term or ballot that has a leader."""
        return leadership(self.cluster)

    def commands(self, count: int) -> Request:
        """New commands."""
        commands = [self.new_request(b"command") for _ in range(count)]

        def missing(n: int) -> list[bytes]:
            applied = self.applied(n)
            return [command for command in commands if command not in applied]

        def ask(n: int) -> bool:
            accepted = [self.cluster.propose(n, command) for command in missing(n)]
            return all(accepted)

        return SimpleNamespace(ask=ask, has_ended=lambda n: not missing(n))

    def read(self) -> Request:
        """A new read."""
        contexts: list[bytes] = []

        def ask(n: int) -> bool:
            contexts.append(self.new_request(b"read"))
            return self.cluster.read(n, contexts[-1])

        def has_ended(n: int) -> bool:
            return any(context in self.cluster.hosts[n].answered for context in contexts)

        return SimpleNamespace(ask=ask, has_ended=has_ended)

    def transfer(self, leader: int, target: int) -> None:
        """The leader stays."""

    def change(self, leader: int, goal: Members) -> bool:
        """The members are fixed."""
        return False

    def members(self, n: int) -> Members:
        """All nodes."""
        return self._all

    applied_members = members

    def is_member(self, n: int) -> bool:
        """Every node is a member."""
        return True

    def refusal(self) -> str:
        """Why the last refused request was refused."""
        return str(self.cluster.refusal)

    def describe(self) -> list[str]:
        """The state of all nodes, in lines."""
        return [line for n, host in self.cluster.hosts.items() for line in describe_node(n, host)]

    def applied(self, n: int) -> list[bytes]:
        """The commands that a node has applied."""
        commands: list[bytes] = self.cluster.hosts[n].machine.commands
        return commands

    def new_request(self, kind: bytes) -> bytes:
        """A command or a context that no other request has."""
        self.cluster.requests += 1
        return b"%s %d after the run" % (kind, self.cluster.requests)

    # --- What `steady_load/` needs besides

    def may_overload(self) -> bool:
        """Whether a limit of the Config is so small that a leader may refuse steady writes."""
        return True

    def term_at(self, n: int) -> object:
        """The term or the ballot of a node."""
        return _term_of(self.cluster.hosts[n].node)

    def is_ahead(self, n: int, leader: int) -> bool:
        """Whether a node has a later term or ballot than the leader."""
        hosts = self.cluster.hosts
        return bool(_term_of(hosts[n].node) > _term_of(hosts[leader].node))

    def log_length(self, n: int) -> int:
        """The number of entries that a new member may have to fetch from a node."""
        return len(self.applied(n))

    def lease_wait(self) -> float:
        """The most ticks for which a new leader waits for old leases, after a transfer."""
        return 0

    def compact(self, n: int) -> None:
        """Logs are kept whole."""

    def missed_snapshots(self) -> int:
        """How often a storage has not had its snapshot at hand."""
        return 0

    # --- Time

    async def tick(self) -> None:
        """One tick of a correct clock. The nodes do not tick at the same moment."""
        c, world = self.cluster, self.world
        self._ticks += 1
        up = [n for n in c.hosts if n not in self.outage.down]
        stopped = world.slow_clock if self._ticks % _MISSED == 0 else None
        rounds, rested = self._rounds_in_a_tick(), -1
        for part in range(rounds):
            for n in up:
                if n % rounds == part and n != stopped:
                    c.tick(n)
            if world.busy:
                self._keep_writing()
            self._rounds += 1
            before = len(c.moves)
            if before != rested:  # an idle cluster stays idle until the next event
                self._round(up)
                rested = -1 if c.writing or any(c.links.values()) else before

    def _rounds_in_a_tick(self) -> int:
        is_slow = self.world.slow_disk or self.world.bad_link
        return _BUSY_ROUNDS if self.world.busy and not is_slow else _ROUNDS

    def _keep_writing(self) -> None:
        leads = self.leadership()
        if leads is not None and self.is_quorum(self.outage.partners(leads.node, self.nodes)):
            for _ in range(1 + self._rounds % 2):
                self.cluster.propose(leads.node, self.new_request(b"write"))

    def _round(self, up: Collection[int]) -> None:
        """Every node writes, and every message arrives or is lost."""
        for n in up:
            self._work(n)
        for link, waiting in self.cluster.links.items():
            if waiting:
                self._carry(link, waiting)

    def _work(self, n: int) -> None:
        c = self.cluster
        if n != self.world.slow_disk:
            c.work(n)
            return
        if n in c.writing and self._rounds >= self._written_at:
            c.finish(n)
        if n not in c.writing:
            c.begin(n)
            self._written_at = self._rounds + _SLOW

    def _carry(self, link: Link, waiting: list[Any]) -> None:
        """Deliver the messages of a link, or lose them."""
        c, is_bad = self.cluster, link == self.world.bad_link
        arrives = link not in self.outage.cuts and link[1] not in self.outage.down
        if is_bad and self._rounds % _SLOW:
            return
        for message in list(waiting):
            if not arrives:
                c.lose(*link)
            elif is_bad and id(message) not in self._repeated:
                self._repeated.add(id(message))
                c.deliver(*link, 0, True)
                continue
            else:
                c.deliver(*link)
                self._repeated.discard(id(message))
            c.arrived(message, arrives)


def leadership(cluster: DrivenCluster) -> Leadership | None:
    """The latest term or ballot that has a leader, and this leader."""
    leaders = [(n, host.node) for n, host in cluster.hosts.items() if cluster.role(n) == "leader"]
    return max((Leadership(_term_of(node), n) for n, node in leaders), default=None)


def _term_of(node: Any) -> Any:
    return node.current_term if hasattr(node, "current_term") else node.max_bal


def leader_of(cluster: DrivenCluster) -> int | None:
    """The current leader, if there is one."""
    found = leadership(cluster)
    return None if found is None else found.node
