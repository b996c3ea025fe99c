"""Reliable broadcast among n nodes of which f may lie.

Source: Bracha, "Asynchronous Byzantine agreement protocols", 1987.
The faulty nodes have no state: they may tell any node anything. The protocol needs n > 3f; try
`--nodes 2`.
"""

from ionian import Constant, Option, Protocol, Scope, Sort
from ionian import action, in_force, invariant, leads_to, may_end, require


class Node(Sort):
    """A correct node."""


class Value(Sort):
    """What is broadcast."""


class ByzantineBroadcast(Protocol):
    """Nodes echo the sender's value, become ready after enough echoes,
    and deliver after enough are ready.
    """

    default_scope = Scope(node=3, f=1, value=2)
    weakly_fair = ("echo(p)", "get_ready(p)", "deliver(p)")

    f: Constant
    """The number of faulty nodes."""

    meant: Option[Value]  # the value of a correct sender; None if the sender is faulty
    # The values for which the faulty nodes have sent ECHO and READY to a node.
    lies: dict[Node, set[Value]]
    echoed: dict[Node, Option[Value]]
    ready: dict[Node, Option[Value]]
    delivered: dict[Node, Option[Value]]

    def init(self, v: Value, correct: bool) -> None:
        self.meant = v if correct else None
        self.lies = {p: set() for p in Node}
        self.echoed = {p: None for p in Node}
        self.ready = {p: None for p in Node}
        self.delivered = {p: None for p in Node}

    def echoes(self, p: Node, v: Value) -> int:
        return sum(1 for q in Node if self.echoed[q] == v) + (self.f if v in self.lies[p] else 0)

    def readies(self, p: Node, v: Value) -> int:
        return sum(1 for q in Node if self.ready[q] == v) + (self.f if v in self.lies[p] else 0)

    @action("the faulty nodes tell {p} that they support {v}")
    def lie(self, p: Node, v: Value) -> None:
        require(v not in self.lies[p])
        self.lies[p].add(v)

    @action("{p} gets {v} from the sender, and echoes it")
    def echo(self, p: Node, v: Value) -> None:
        require(self.echoed[p] is None and self.meant in (None, v))
        self.echoed[p] = v

    @action("{p} is ready for {v}")
    def get_ready(self, p: Node, v: Value) -> None:
        n = len(Node) + self.f
        joins = self.readies(p, v) > self.f and in_force("join those who are ready")
        require(self.ready[p] is None and (self.echoes(p, v) >= n - self.f or joins))
        self.ready[p] = v

    @action("{p} delivers {v}")
    def deliver(self, p: Node, v: Value) -> None:
        require(self.delivered[p] is None and self.readies(p, v) > 2 * self.f)
        self.delivered[p] = v

    @invariant
    def agreement(self) -> bool:
        """Correct nodes deliver the same value."""
        return len({v for v in Value for p in Node if self.delivered[p] == v}) <= 1

    @leads_to
    def all_or_none(self, v: Value) -> tuple[bool, bool]:
        """If a correct sender sends a value,
        or a correct node delivers it, all correct nodes deliver it.
        """
        return self.meant == v or any(self.delivered[p] == v for p in Node), all(
            self.delivered[p] == v for p in Node
        )

    @may_end
    def all_have_echoed(self) -> bool:
        return all(self.echoed[p] is not None for p in Node)
