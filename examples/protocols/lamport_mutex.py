"""Mutual exclusion with logical clocks, with the steps of LamportMutex in the TLA+ examples.

Source: Lamport, "Time, clocks, and the ordering of events in a distributed system", 1978.
"""

from enum import Enum, auto
from ionian import Channels, Map, Option, Ordered, Protocol, Scope
from ionian import action, invariant, leads_to, record, require


class Node(Ordered):
    """A node. Of two requests with the same time, that of the lower node goes first."""


class Time(Ordered):
    """A value of a logical clock."""


class Kind(Enum):
    REQUEST = auto()
    ACK = auto()
    RELEASE = auto()


@record
class Message:
    kind: Kind
    time: Option[Time]


class LamportMutex(Protocol):
    """A node enters when all have acknowledged its request, and it knows of no earlier one."""

    default_scope = Scope(node=2, time=6, channel_slot=3)
    weakly_fair = ("receive(n, sender)", "enter(n)", "leave(n)")

    clock: Map[Node, Time]
    requested: Map[tuple[Node, Node], Option[Time]]  # [n, p]: when p asked, as far as n knows
    acks: Map[Node, set[Node]]
    inside: set[Node]
    net: Channels[tuple[Node, Node], Message]

    def init(self) -> None:
        self.clock = {n: 0 for n in Node}
        self.requested = {(n, p): None for n in Node for p in Node}
        self.acks = {n: set() for n in Node}
        self.inside = set()

    def broadcast(self, n: Node, m: Message) -> None:
        for p in Node:
            if p != n:
                self.net.send(n, p, m)

    @action
    def request(self, n: Node) -> None:
        require(self.requested[n, n] is None)
        self.requested[n, n] = self.clock[n]
        self.acks[n] = {n}
        self.broadcast(n, Message(Kind.REQUEST, self.clock[n]))

    @action
    def receive(self, n: Node, sender: Node) -> None:
        m = self.net.receive(sender, n)
        if m.kind == Kind.REQUEST:
            self.requested[n, sender] = m.time
            self.clock[n] = max(self.clock[n], m.time) + 1
            self.net.send(n, sender, Message(Kind.ACK, None))
        elif m.kind == Kind.ACK:
            self.acks[n].add(sender)
        else:
            self.requested[n, sender] = None

    @action
    def enter(self, n: Node) -> None:
        own = self.requested[n, n]
        require(own is not None and n not in self.inside)
        require(self.acks[n] == set(Node), rule="wait for all")
        known = {p for p in Node if self.requested[n, p] is not None}
        is_earliest = all((own, n) <= (self.requested[n, p], p) for p in known)
        require(is_earliest, rule="earliest request first")
        self.inside.add(n)

    @action
    def leave(self, n: Node) -> None:
        require(n in self.inside)
        self.inside -= {n}
        self.requested[n, n] = None
        self.acks[n] = set()
        self.broadcast(n, Message(Kind.RELEASE, None))

    @invariant
    def mutual_exclusion(self) -> bool:
        """At most one node is in the critical section."""
        return len(self.inside) <= 1

    @leads_to
    def no_node_starves(self, n: Node) -> tuple[bool, bool]:
        """Every request is granted, unless a clock reaches the last time of the scope."""
        out_of_time = any(int(self.clock[p]) + 1 == len(Time) for p in Node)
        return self.requested[n, n] is not None, n in self.inside or out_of_time
