"""Judges progress: does a cluster serve its clients once the faults have ended,
also where some of them stay?

The specs have no liveness properties. This test stands in for them.

**What is promised.** A cluster serves clients as long as a quorum of its nodes is up and can talk,
and messages arrive well within an election timeout. So the world after a run may keep a few faults
for good (`World`). In each world:
- One command is applied by every node that the leader can talk to, also if no other command
  follows. The same holds for several at once.
- A read is answered at each of these nodes.
- After a transfer of leadership, also one that fails, the leader accepts commands again. Without
  faults, a transfer that is asked for again and again succeeds.
- In the end, these nodes have applied the same commands.

Then everything is repaired, and all nodes must serve and catch up.

**When a client asks again.** A node may refuse a command or a read. A change of leader may lose
one. In both cases the client asks again. As long as one leader keeps its term, it does not ask
again: what this leader has accepted must happen without another push.

**One link cut in one direction.** The leader may be the node that is not heard. Then its silent
follower starts elections. With PreVote or CheckQuorum the others ignore it; without them it ends
terms until another node leads. Both ways the cluster serves clients, but only if every node can
still talk to a quorum. Otherwise a leader may stay that reaches too few (Ng, Haridi and Carbone,
"Omni-Paxos", EuroSys 2023, section 2), and Raft and Multi-Paxos promise nothing. So a link is cut
only where each node keeps a quorum.

Single-Decree Paxos has no leader. There, each node that is asked learns the chosen value.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, fields, replace
from functools import partial
from random import Random
from typing import Any

from conformance.judging.describe import node_names
from conformance.judging.driven import DrivenCluster
from conformance.judging.views import describe_node
from impl.host import Host
from impl.paxos import Phase
from impl.paxos.quorums import majority
from model_check.behaviour.wording import listed

PATIENCE = 1_000
"""A client that waits for more ticks than this waits for ever.
In a correct cluster, it waits for at most a fifth.
"""
_ROUNDS = 16
"""In one tick, messages can be written and delivered this many times."""
_SLOW = 3
"""A slow disk or link takes this many rounds.
So a follower's reply can overtake the leader's own write.
"""
_MISSED = 8
"""A slow clock misses one tick of so many."""
_AGAIN = 30
"""A node that is not the leader may pass a request to a former leader.
Its client asks again after this many ticks.
"""
_TOGETHER = 5
"""The number of commands that arrive at once."""


class Stuck(Exception):
    """Clients wait for ever, although a quorum of the nodes is up and can talk.

    Args:
        wait: who waits for what.
        nodes: the state of each node, and a leader's view of its followers, in lines.
        since: what has happened since clients were last served; empty if they were never served
            after the run.
    """

    def __init__(self, wait: str, nodes: Sequence[str] = (), since: Sequence[str] = ()) -> None:
        super().__init__(wait)
        self.nodes, self.since = nodes, since


@dataclass(frozen=True, repr=False)
class World:
    """The faults that stay after a run. By default, there are none."""

    down: tuple[int, ...] = ()
    """These nodes are down."""
    late: bool = False
    """The nodes crash only after the cluster has served a client."""
    in_flight_lost: bool = False
    """The messages that are in flight when the run ends are lost."""
    cut: tuple[int, int] | None = None
    """All messages from the first of these nodes to the second are lost."""
    bad_link: tuple[int, int] | None = None
    """Messages from the first of these nodes to the second arrive late, and twice."""
    slow_disk: int | None = None
    """This node's disk is slower than the way to another node and back."""
    slow_clock: int | None = None
    """This node's clock misses some ticks."""
    brief: bool = False
    """Clients send only one command, and the faults never end.
    This is cheap enough for the end of every run.
    """
    same_members: bool = False
    """Where members can change, no further change is asked for."""

    def __repr__(self) -> str:
        return f"World({', '.join(f'{name}={getattr(self, name)!r}' for name in self._faults())})"

    def _faults(self) -> list[str]:
        return [f.name for f in fields(self) if getattr(self, f.name) != f.default]

    def __str__(self) -> str:
        """The faults in words."""
        found = (
            [f"{node_names(self.down)} {'is' if len(self.down) == 1 else 'are'} down"]
            if self.down
            else []
        )
        found += ["the messages in flight are lost"] if self.in_flight_lost else []
        found += [f"messages from n{self.cut[0]} to n{self.cut[1]} are lost"] if self.cut else []
        found += (
            [f"messages from n{self.bad_link[0]} to n{self.bad_link[1]} arrive late and twice"]
            if self.bad_link
            else []
        )
        found += [f"n{self.slow_disk} has a slow disk"] if self.slow_disk else []
        found += [f"n{self.slow_clock} has a slow clock"] if self.slow_clock else []
        return listed(found)

    def renamed(self, names: Mapping[int, int | None]) -> World:
        """The world with other names of nodes. The name None removes a node and its faults."""

        def pair(link: tuple[int, int] | None) -> tuple[int, int] | None:
            a, b = (None, None) if link is None else (names[link[0]], names[link[1]])
            return None if a is None or b is None or a == b else (a, b)

        down = tuple(sorted({m for n in self.down if (m := names[n]) is not None}))
        slow_disk, slow_clock = (n and names[n] for n in (self.slow_disk, self.slow_clock))
        return replace(
            self,
            down=down,
            cut=pair(self.cut),
            bad_link=pair(self.bad_link),
            slow_disk=slow_disk,
            slow_clock=slow_clock,
        )

    def simpler(self) -> Iterable[World]:
        """The worlds with fewer faults, the simplest first."""
        yield World()
        yield from (replace(self, **{name: getattr(World(), name)}) for name in self._faults())


def draw_world(random: Random, cluster: DrivenCluster) -> World:
    """A random world in which the cluster must serve its clients."""
    ids, config, is_quorum = (
        list(cluster.hosts),
        next(iter(cluster.hosts.values())).config,
        _quorums(cluster),
    )
    random.shuffle(ids)
    # Leaders and crashed nodes first.
    ids.sort(
        key=lambda n: (
            (n != leader_of(cluster) and cluster.hosts[n].node is not None) or random.random() < 0.5
        )
    )
    down = tuple(sorted(ids[: random.randint(0, (len(ids) - 1) // 2)]))
    if not is_quorum(frozenset(ids) - {*down}):
        down = ()
    up = [n for n in ids if n not in down]
    world: dict[str, Any] = {
        "down": down,
        "late": bool(down) and random.random() < 0.5,
        "in_flight_lost": random.random() < 0.5,
    }
    if _survives_a_cut(cluster, down) and random.random() < 0.3:
        world["cut"] = tuple(random.sample(up, 2))
    if len(up) > 1 and random.random() < 0.3:
        world["bad_link"] = tuple(random.sample(up, 2))
    if random.random() < 0.4:
        world["slow_disk"] = random.choice(up)
    # A heartbeat that is late by a tick must still come before the shortest election timeout.
    if (
        getattr(config, "election_ticks", 10) > getattr(config, "heartbeat_ticks", 1) + 1
        and random.random() < 0.3
    ):
        world["slow_clock"] = random.choice(up)
    return World(**world)


def bare_majority(random: Random, cluster: DrivenCluster) -> World:
    """A brief world in which as many nodes as possible are down.

    Each of the others is then needed.
    """
    ids = sorted(
        cluster.hosts,
        key=lambda n: (cluster.hosts[n].node is not None, n != leader_of(cluster), random.random()),
    )
    return World(down=tuple(sorted(ids[: (len(ids) - 1) // 2])), in_flight_lost=True, brief=True)


def _quorums(cluster: DrivenCluster) -> Callable[[frozenset[int]], bool]:
    """Whether some nodes are a quorum."""
    config = next(iter(cluster.hosts.values())).config
    return config.is_quorum if hasattr(config, "quorums") else majority(tuple(cluster.hosts))


def _survives_a_cut(cluster: DrivenCluster, down: Sequence[int]) -> bool:
    """Whether each node that is up keeps a quorum, whichever link is cut."""
    up, is_quorum = frozenset(cluster.hosts) - {*down}, _quorums(cluster)
    return all(is_quorum(up - {n}) for n in up)


def demand_progress(cluster: DrivenCluster, world: World) -> None:
    """Let clients use the cluster in a world.

    Then let other nodes be down instead, the leader first, and then none. Stuck if clients wait for
    ever.
    """
    # A shortened run may have fewer nodes than the one for which the world was sampled.
    if not _quorums(cluster)(frozenset(cluster.hosts) - {*world.down}):
        world = replace(world, down=())
    if world.cut and not _survives_a_cut(cluster, world.down):
        world = replace(world, cut=None)
    clients = Clients(cluster)
    clients.use(world)
    if world.brief:
        return
    if world.down:
        others = sorted(
            (n for n in cluster.hosts if n not in world.down), key=lambda n: n != leader_of(cluster)
        )
        down = tuple(others[: len(world.down)])
        if _quorums(cluster)(frozenset(cluster.hosts) - {*down}):
            clients.use(World(down=down, in_flight_lost=True))
    if world != World():
        clients.use(World())


class Clients:
    """Clients of a cluster. They send one request after the other."""

    def __init__(self, cluster: DrivenCluster) -> None:
        self.cluster, self.world = cluster, World()
        self.down: tuple[int, ...] = ()
        self.ticks = 0
        self._served = False
        self._since: list[str] = []
        """What has happened since clients were last served."""
        self._rounds = 0
        self._written_at = 0
        """The round in which the present write of the slow disk ends."""
        self._repeated: set[int] = set()
        """The messages on the bad link that have arrived once."""

    def use(self, world: World) -> None:
        """Send requests of all kinds in a world, and wait for each."""
        c, self.world = self.cluster, world
        back = [
            n
            for n, host in c.hosts.items()
            if host.node is None and (world.late or n not in world.down)
        ]
        self.down = ()
        for n in c.hosts:
            c.restart(n)
        if world.in_flight_lost:
            for way in c.links:
                c.cut(*way)
        c.report_losses()
        self._since += (
            [f"{node_names(back)} {'restarts' if len(back) == 1 else 'restart'}"] if back else []
        )
        self._since += (
            [str(replace(world, down=()))]
            if replace(world, down=(), late=False, brief=False, same_members=False) != World()
            else []
        )
        if not world.late:
            self._crash()
        if c.has_roles:
            self._use_log()
        else:
            self._use_paxos()

    def _use_log(self) -> None:
        """Read, write and transfer leadership.

        The first read comes before any command, which could help it.
        """
        if self.world.brief:
            self._write(1)
            return
        self._read(self._connected()[-1])
        self._write(1)
        if self.world.late:
            self._crash()
        self._transfer([*self.down, *self._up()])
        self._write(1)
        self._write(_TOGETHER)
        for n in self._connected():
            self._serve_at(n)
        if self.world == World() and hasattr(self.cluster, "transfer"):
            self._hand_over(
                next((n for n in self._up() if n != leader_of(self.cluster)), self._up()[0])
            )
        else:
            self._transfer(self._up())
        self._write(1)
        self._compare()

    def _use_paxos(self) -> None:
        """Wait for the proposals of the run, and then ask each node."""
        hosts = self.cluster.hosts
        for n in self._up():
            if hosts[n].node.proposer.phase is not Phase.IDLE:
                self._wait(
                    "command",
                    n,
                    lambda _: True,
                    partial(_knows, hosts[n]),
                    lambda: "it still does not know the chosen value",
                )
        for n in self._up():
            self._write(1, n)
            self._read(n)

    # --- What clients do

    def _serve_at(self, n: int) -> None:
        """Send a node a read, and then a command."""
        self._read(n)
        # A node that does not forward names the leader, and the client asks there.
        forwards = getattr(self.cluster.hosts[n].config, "forward_proposals", True)
        if forwards:
            self._write(1, n)

    def _write(self, number: int, at: int | None = None) -> None:
        """Send commands to a node, by default the leader, and wait until they are applied."""
        commands = [self._request("command") for _ in range(number)]
        missing = dict.fromkeys(commands, "")

        def ask(n: int) -> bool:
            accepted = [self.cluster.propose(n, command) for command in missing]
            return all(accepted)

        def done() -> bool:
            nodes = [n for n in self._connected() if at in (None, n)]
            for command in list(missing):
                without = [
                    n for n in nodes if command not in self.cluster.hosts[n].machine.commands
                ]
                if without:
                    missing[command] = (
                        f"{node_names(without)} {'has' if len(without) == 1 else 'have'} still "
                        "not applied it"
                    )
                else:
                    del missing[command]
            return not missing

        self._wait("command", at, ask, done, lambda: next(iter(missing.values())))

    def _read(self, at: int) -> None:
        """Send a read to a node, and wait for the answer."""
        c, contexts = self.cluster, list[bytes]()

        def ask(n: int) -> bool:
            contexts.append(self._request("read"))
            return c.read(n, contexts[-1])

        def done() -> bool:
            return at not in self._connected() or any(
                context in c.hosts[at].answered for context in contexts
            )

        self._wait("read", at, ask, done, lambda: "has still not answered it")

    def _transfer(self, targets: Sequence[int]) -> None:
        """Ask the leader to hand over to the first other node of these,
        if the protocol knows transfers.
        """
        leader = leader_of(self.cluster)
        target = next((n for n in targets if n != leader), None)
        if leader is not None and target is not None and hasattr(self.cluster, "transfer"):
            self.cluster.transfer(leader, target)
            self._since.append(f"n{leader} is asked to hand over to n{target}")

    def _hand_over(self, target: int) -> None:
        """Ask for a transfer of leadership until it succeeds."""
        for number in range(self.cluster.patience):
            leader = leader_of(self.cluster)
            if leader == target:
                return
            if leader is not None and number % _AGAIN == 0:
                self.cluster.transfer(leader, target)  # type: ignore[attr-defined]  # the caller has looked
            self._tick()
        raise self._stuck(
            f"no leader has handed over to n{target} for {self.cluster.patience:,} ticks, "
            f"though it was asked every {_AGAIN} ticks"
        )

    def _compare(self) -> None:
        """All nodes that have applied the last command must have applied the same ones before it.

        A repetition of it may still be on its way.
        """
        first, *others = self._connected()
        commands = self.cluster.hosts[first].machine.commands
        for n in others:
            found = self.cluster.hosts[n].machine.commands
            place = next(
                (i for i, (a, b) in enumerate(zip(commands, found, strict=False)) if a != b), None
            )
            if place is not None:
                raise self._stuck(
                    f"n{first} and n{n} have applied different commands, "
                    f"from number {place + 1:,} on"
                )

    def _wait(
        self,
        what: str,
        at: int | None,
        ask: Callable[[int], bool],
        done: Callable[[], bool],
        missing: Callable[[], str],
    ) -> None:
        """Ask until a node accepts, and wait until the request is done.

        Ask again only after a change of leader.
        """
        accepted, asked = None, 0
        for number in range(self.cluster.patience):
            now = leadership(self.cluster)
            leader = now and now[1]
            target = leader if at is None else at
            late = target != leader and number - asked >= _AGAIN
            if target is not None and (accepted is None or accepted[1] != now or late):
                accepted, asked = ((target, now) if ask(target) else None), number
            self._tick()
            if done():
                self._served, self._since = True, []
                return
        ticks = f"{self.cluster.patience:,} ticks"
        if accepted is not None:
            raise self._stuck(f"n{accepted[0]} accepted a {what} {ticks} ago, but {missing()}")
        if leader_of(self.cluster) is None:
            raise self._stuck(f"there has been no leader for {ticks}")
        raise self._stuck(f"n{target} has refused every {what} for {ticks}: {self.cluster.refusal}")

    def _stuck(self, wait: str) -> Stuck:
        c = self.cluster
        nodes = [line for n, host in c.hosts.items() for line in describe_node(n, host)]
        return Stuck(wait, nodes, self._since if self._served else ())

    def _request(self, kind: str) -> bytes:
        self.cluster.requests += 1
        return b"%s %d after the run" % (kind.encode(), self.cluster.requests)

    # --- The cluster

    def _up(self) -> list[int]:
        return [n for n in self.cluster.hosts if n not in self.down]

    def _connected(self) -> list[int]:
        """The leader, and the nodes that can talk to it."""
        leader, cut = leader_of(self.cluster), self.world.cut
        return [
            n for n in self._up() if cut is None or leader not in cut or n == leader or n not in cut
        ]

    # --- Time

    def _crash(self) -> None:
        self.down = self.world.down
        self._since += (
            [f"{node_names(self.down)} {'crashes' if len(self.down) == 1 else 'crash'}"]
            if self.down
            else []
        )
        for n in self.down:
            self.cluster.crash(n)

    def _tick(self) -> None:
        """One tick of a correct clock. The nodes do not tick at the same moment."""
        c = self.cluster
        self.ticks += 1
        up, rested = self._up(), -1
        for part in range(_ROUNDS):
            for n in up:
                if n % _ROUNDS == part and not (
                    n == self.world.slow_clock and self.ticks % _MISSED == 0
                ):
                    c.tick(n)
            self._rounds += 1
            if (
                before := len(c.moves)
            ) != rested:  # a cluster at rest stays so until the next event
                self._round()
                rested = -1 if c.writing or any(c.links.values()) else before

    def _round(self) -> None:
        """Every node writes, and every message arrives."""
        for n in self._up():
            self._work(n)
        for way, waiting in self.cluster.links.items():
            if waiting:
                self._carry(way, waiting)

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

    def _carry(self, way: tuple[int, int], waiting: list[Any]) -> None:
        """Deliver the messages of a link, or lose them."""
        c, arrives = self.cluster, way != self.world.cut and way[1] not in self.down
        if way == self.world.bad_link and self._rounds % _SLOW:
            return
        for message in list(waiting):
            if not arrives:
                c.lose(*way)
            elif way == self.world.bad_link and id(message) not in self._repeated:
                self._repeated.add(id(message))
                c.deliver(*way, 0, True)
                continue
            else:
                c.deliver(*way)
                self._repeated.discard(id(message))
            c.arrived(message, arrives)


def leadership(cluster: DrivenCluster) -> tuple[Any, int] | None:
    """The latest term or ballot that has a leader, and this leader."""
    leaders = [(n, host.node) for n, host in cluster.hosts.items() if cluster.role(n) == "leader"]
    return max(
        (
            (node.current_term if hasattr(node, "current_term") else node.max_bal, n)
            for n, node in leaders
        ),
        default=None,
    )


def _knows(host: Host) -> bool:
    """Whether a node of Single-Decree Paxos knows the chosen value."""
    return host.node.chosen is not None


def leader_of(cluster: DrivenCluster) -> int | None:
    """The present leader, if there is one."""
    found = leadership(cluster)
    return None if found is None else found[1]
