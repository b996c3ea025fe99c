"""A lock service that serves its clients in the order of their tickets."""

from ionian import Map, Option, Ordered, Protocol, Scope, Sort, action, leads_to, require


class Client(Sort):
    """A client of the service."""


class Ticket(Ordered):
    """A place in the queue."""


class LockService(Protocol):
    """A client draws a ticket, gets the lock when its ticket is served, and releases the lock."""

    default_scope = Scope(client=2, ticket=4)
    weakly_fair = ("grant(c)", "release")

    ticket: Map[Client, Option[Ticket]]
    next_ticket: Ticket
    serving: Ticket
    holder: Option[Client]

    def init(self) -> None:
        """No ticket is drawn, and the lock is free."""
        self.ticket = Map({c: None for c in Client})
        self.next_ticket = Ticket(0)
        self.serving = Ticket(0)
        self.holder = None

    @action
    def request(self, c: Client) -> None:
        """A client draws the next ticket."""
        require(self.ticket[c] is None)
        self.ticket[c] = self.next_ticket
        self.next_ticket += 1

    @action
    def grant(self, c: Client) -> None:
        """The client whose ticket is served gets the lock."""
        require(self.holder is None and self.ticket[c] == self.serving)
        self.holder = c

    @action
    def release(self, c: Client) -> None:
        """The holder is done, and the next ticket is served."""
        require(self.holder == c)
        self.holder = None
        self.ticket[c] = None
        self.serving += 1

    @leads_to
    def every_waiter_gets_the_lock(self, waiter: Client) -> tuple[bool, bool]:
        """A client that has drawn a ticket gets the lock."""
        return self.ticket[waiter] is not None, self.holder == waiter
