"""Nodes share a few tickets."""

from ionian import Constant, Map, Ordered, Protocol, Scope, Sort, action, invariant, require


class Node(Sort):
    """A node of the cluster."""


class Count(Ordered, zero=True):
    """A number of tickets: 0, 1, 2, ..."""


class Tickets(Protocol):
    """Each node takes free tickets, and gives them back."""

    default_scope = Scope(node=2, count=3, tickets=3)

    tickets: Constant
    """How many tickets there are."""
    free: Count
    """The tickets that nobody has."""
    held: Map[Node, Count]
    """The tickets that each node has."""

    def init(self) -> None:
        """All tickets are free."""
        self.free = Count(self.tickets)
        self.held = Map({n: Count(0) for n in Node})

    @action
    def take(self, n: Node, some: Count) -> None:
        """Node n takes some of the free tickets."""
        require(0 < some <= self.free)
        self.free -= some
        self.held[n] += some

    @action
    def give_back(self, n: Node) -> None:
        """Node n gives back all that it has."""
        self.free += self.held[n]
        self.held[n] = Count(0)

    @invariant
    def no_ticket_is_lost(self) -> bool:
        """The free tickets and the nodes' tickets add up to the total."""
        return int(self.free) + sum(self.held[n] for n in Node) == self.tickets
