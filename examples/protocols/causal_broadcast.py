"""Causal broadcast with vector clocks: no node sees an answer before its question.

Source: Birman, Schiper and Stephenson, "Lightweight causal and atomic group multicast", 1991.
"""

from ionian import History, Map, Ordered, Protocol, Scope, Sort
from ionian import action, invariant, leads_to, record, require


class Node(Sort):
    """A member of the group."""


class Count(Ordered, zero=True):
    """A number of messages from one node."""


@record
class Message:
    sender: Node
    clock: Map[Node, Count]


@record
class Dependency:
    """The sender of `effect` had delivered `cause` before."""

    cause: Message
    effect: Message


class CausalBroadcast(Protocol):
    """Each message carries the vector clock of its sender.
    A node holds a message back until it has all that the sender had.
    """

    default_scope = Scope(node=3, count=1)
    weakly_fair = ("deliver(n)",)

    clock: Map[tuple[Node, Node], Count]  # [n, p]: how many messages of p node n has delivered
    sent: set[Message]  # each may arrive late, or twice
    dependencies: History[set[Dependency]]

    def init(self) -> None:
        self.clock = {(n, p): 0 for n in Node for p in Node}
        self.sent = set()
        self.dependencies = set()

    def has_delivered(self, n: Node, m: Message) -> bool:
        return m.clock[m.sender] <= self.clock[n, m.sender]

    @action("{n} sends its message {self.clock[n, n]}")
    def broadcast(self, n: Node) -> None:
        self.clock[n, n] += 1
        m = Message(n, {p: self.clock[n, p] for p in Node})
        self.dependencies |= {
            Dependency(cause, m) for cause in self.sent if self.has_delivered(n, cause)
        }
        self.sent.add(m)

    @action("{n} delivers message {m.clock[m.sender]} of {m.sender}")
    def deliver(self, n: Node, m: Message) -> None:
        require(m in self.sent)
        require(m.clock[m.sender] - 1 == self.clock[n, m.sender])
        require(
            all(m.clock[p] <= self.clock[n, p] for p in Node if p != m.sender), rule="causes first"
        )
        self.clock[n, m.sender] += 1

    @invariant
    def causal_order(self) -> bool:
        """A node that has delivered a message has delivered its causes."""
        return all(
            self.has_delivered(n, d.cause)
            for d in self.dependencies
            for n in Node
            if self.has_delivered(n, d.effect)
        )

    @leads_to
    def every_message_arrives(self, sender: Node, k: Count) -> tuple[bool, bool]:
        """No message is held back forever."""
        return self.clock[sender, sender] >= k, all(self.clock[n, sender] >= k for n in Node)
