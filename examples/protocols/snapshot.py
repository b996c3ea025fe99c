"""A consistent snapshot of a running system:
nodes send each other money, and the snapshot counts all of it.

Source: Chandy and Lamport, "Distributed snapshots: determining global states of distributed
systems", 1985.
"""

from ionian import Channels, Constant, Map, Option, Ordered, Protocol, Scope, Sort
from ionian import action, in_force, invariant, leads_to, record, require


class Node(Sort):
    """A branch of a bank."""


class Amount(Ordered, zero=True):
    """An amount of money."""


@record
class Message:
    is_marker: bool
    amount: Amount


class Snapshot(Protocol):
    """A node saves its balance and sends markers.
    It then records what arrives on each channel before that channel's marker.
    """

    default_scope = Scope(node=2, each=2, amount=4, channel_slot=5)
    weakly_fair = ("receive(n, sender)",)

    each: Constant
    """The money that each node has at first."""

    balance: Map[Node, Amount]
    saved: Map[Node, Option[Amount]]
    recording: Map[Node, set[Node]]  # the senders whose markers are still to come
    net: Channels[tuple[Node, Node], Message]

    def init(self) -> None:
        self.balance = {n: Amount(self.each) for n in Node}
        self.saved = {n: None for n in Node}
        self.recording = {n: set() for n in Node}

    def save(self, n: Node) -> None:
        self.saved[n] = self.balance[n]
        self.recording[n] = set(Node) - {n}
        for p in Node:
            if p != n:
                self.net.send(n, p, Message(is_marker=True, amount=Amount(0)))

    @action("{n} sends {amount} to {receiver}")
    def pay(self, n: Node, receiver: Node, amount: Amount) -> None:
        require(receiver != n and 0 < amount <= self.balance[n])
        self.balance[n] -= amount
        self.net.send(n, receiver, Message(is_marker=False, amount=amount))

    @action("{n} starts the snapshot")
    def start(self, n: Node) -> None:
        require(self.saved[n] is None)
        self.save(n)

    @action
    def receive(self, n: Node, sender: Node) -> None:
        m = self.net.receive(sender, n)
        if m.is_marker:
            if self.saved[n] is None:
                self.save(n)
            self.recording[n] -= {sender}
        else:
            self.balance[n] += m.amount
            if sender in self.recording[n] and in_force("record the channels"):
                self.saved[n] += m.amount

    def complete(self) -> bool:
        return all(self.saved[n] is not None and self.recording[n] == set() for n in Node)

    @invariant
    def money_is_conserved(self) -> bool:
        """All money is at a node or in a channel."""
        in_transit = sum(m.amount for n in Node for p in Node for m in self.net[n, p])
        return sum(self.balance[n] for n in Node) + in_transit == self.each * len(Node)

    @invariant
    def the_snapshot_adds_up(self) -> bool:
        """A complete snapshot has all money, once."""
        return not self.complete() or sum(
            self.saved[n] for n in Node if self.saved[n] is not None
        ) == self.each * len(Node)

    @leads_to
    def the_snapshot_completes(self) -> tuple[bool, bool]:
        """A snapshot that has started becomes complete."""
        return any(self.saved[n] is not None for n in Node), self.complete()
