"""A lock service with leases and fencing tokens.

Source: Kleppmann, "How to do distributed locking", 2016; the sequencers of Burrows, "The Chubby
lock service", 2006. A lease may expire at any time, and its holder does not notice: it may be in a
long pause.
"""

from ionian import (
    History,
    Map,
    Option,
    Ordered,
    Protocol,
    Scope,
    Sort,
    action,
    in_force,
    invariant,
    leads_to,
    require,
    witness,
)


class Client(Sort):
    """A client that adds 1 to a counter in the storage."""


class Token(Ordered, zero=True):
    """The number of a lease: 1, 2, ..."""


class Count(Ordered, zero=True):
    """A value of the counter."""


class FencedLock(Protocol):
    """Clients take the lock, read a counter, and write it back. The storage refuses old tokens."""

    default_scope = Scope(client=2, token=4, count=4)
    weakly_fair = ("expire", "read(c)", "write(c)")

    holder: Option[Client]  # at the lock service
    issued: Token
    token: Map[Client, Option[Token]]  # at the clients
    value_read: Map[Client, Option[Count]]
    counter: Count  # at the storage
    highest: Token
    writes: History[Count]

    def init(self) -> None:
        self.holder = None
        self.issued = Token(0)
        self.token = Map({c: None for c in Client})
        self.value_read = Map({c: None for c in Client})
        self.counter = Count(0)
        self.highest = Token(0)
        self.writes = Count(0)

    @action("{c} gets the lock, with token {self.issued}")
    def acquire(self, c: Client) -> None:
        require(self.holder is None and self.token[c] is None)
        self.holder = c
        self.issued += 1
        self.token[c] = self.issued

    @action("the lease expires")
    def expire(self) -> None:
        require(self.holder is not None)
        self.holder = None

    @action("{c} reads {self.counter}")
    def read(self, c: Client) -> None:
        require(self.token[c] is not None and self.value_read[c] is None)
        self.value_read[c] = self.counter
        if in_force("a read fences, too"):
            self.highest = max(self.highest, self.token[c])

    @action("{c} tries to write; the counter is {self.counter}")
    def write(self, c: Client) -> None:
        require(self.token[c] is not None and self.value_read[c] is not None)
        if self.token[c] >= self.highest or not in_force("refuse old tokens"):
            self.highest = self.token[c]
            self.counter = self.value_read[c] + 1
            self.writes += 1
        self.token[c] = None
        self.value_read[c] = None

    @invariant
    def no_update_is_lost(self) -> bool:
        """The counter has grown by 1 for each accepted write."""
        return self.counter == self.writes

    @leads_to
    def every_client_finishes(self, c: Client) -> tuple[bool, bool]:
        """A client that gets the lock ends its work, and the lock leaves it."""
        return self.holder == c, self.holder != c and self.token[c] is None

    @witness
    def two_believe_they_hold_the_lock(self) -> bool:
        return sum(1 for c in Client if self.token[c] is not None) > 1
