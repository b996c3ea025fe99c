"""Messages between nodes arrive in order."""

from ionian import Channels, Map, Ordered, Protocol, Scope, Sort, action, invariant, require


class Node(Sort):
    """A node of the cluster."""


class Number(Ordered, zero=True):
    """The numbers that are sent: 1, 2, ..."""


class Channel(Protocol):
    """Each node sends 1, 2, 3, ... to every other one."""

    default_scope = Scope(node=2, number=3, channel_slot=2)

    net: Channels[tuple[Node, Node], Number]
    """The messages in flight from the first node to the second."""
    sent: Map[tuple[Node, Node], Number]
    """The last number that the first node has sent to the second."""
    got: Map[tuple[Node, Node], Number]
    """The last number from the first node that the second has received."""

    def init(self) -> None:
        """Nothing was sent."""
        self.sent = Map({(n, m): Number(0) for n in Node for m in Node})
        self.got = Map({(n, m): Number(0) for n in Node for m in Node})

    @action
    def send(self, n: Node, m: Node) -> None:
        """Node n sends its next number to m."""
        require(n != m)
        self.sent[n, m] += 1
        self.net.send(n, m, self.sent[n, m])

    @action
    def receive(self, n: Node, m: Node) -> None:
        """The first message in flight from n arrives at m."""
        number = self.net.receive(n, m)
        self.got[n, m] = number

    @invariant
    def none_is_skipped(self) -> bool:
        """Every number that was sent has arrived or is in flight."""
        return all(
            int(self.got[n, m]) + len(self.net[n, m]) == self.sent[n, m] for n in Node for m in Node
        )
