"""A variant that does not check how many tickets are free."""

from tickets import Count, Node, Tickets

from ionian import action, require


class Greedy(Tickets, variant=True):
    """A node takes tickets that are not free."""

    @action
    def take(self, n: Node, some: Count) -> None:
        """The free tickets do not matter."""
        require(some > 0)
        self.held[n] += some
