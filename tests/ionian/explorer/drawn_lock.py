"""A lock with a lease, and a store that refuses writes with an old token.

`draw` shows how a spec adds its own picture to the explorer.
"""

import enum

from ionian import (
    Map,
    Option,
    Ordered,
    Protocol,
    Scope,
    Set,
    Sort,
    action,
    action_property,
    record,
    require,
    witness,
)


class Client(Sort):
    """A program that wants to write."""


class Token(Ordered, zero=True):
    """The number of a lease."""


class Phase(enum.Enum):
    """What a client believes."""

    IDLE = 0
    WAITING = 1
    HOLDING = 2


@record
class Write:
    """A request to the store."""

    client: Client
    token: Token


class FencedLock(Protocol):
    """Clients take turns with a lock. A lease can expire while its client is paused."""

    default_scope = Scope(client=2, token=2)

    phase: Map[Client, Phase]
    token: Map[Client, Token]
    paused: Map[Client, bool]
    has_sent: Map[Client, bool]
    owner: Option[Client]
    issued: Token
    writes: Set[Write]
    writer: Option[Client]
    fence: Token

    def init(self) -> None:
        """The lock is free, and the store is empty."""
        self.phase = Map({c: Phase.IDLE for c in Client})
        self.token = Map({c: Token(0) for c in Client})
        self.paused = Map({c: False for c in Client})
        self.has_sent = Map({c: False for c in Client})
        self.owner = None
        self.issued = Token(0)
        self.writes = Set()
        self.writer = None
        self.fence = Token(0)

    @action("{c} asks for the lock")
    def ask(self, c: Client) -> None:
        """Client c wants to write."""
        require(self.phase[c] == Phase.IDLE)
        self.phase[c] = Phase.WAITING

    @action("{c} gets the lock with token {self.issued}")
    def grant(self, c: Client) -> None:
        """The lock service gives client c a new lease."""
        require(self.phase[c] == Phase.WAITING)
        require(self.owner is None)
        self.issued = self.issued + 1
        self.owner = c
        self.token[c] = self.issued
        self.phase[c] = Phase.HOLDING

    @action("{c} {'pauses, and has no lease any more' if self.paused[c] else 'wakes up'}")
    def pause_or_wake(self, c: Client) -> None:
        """Client c stops for a long time, or goes on. It notices neither."""
        require(self.phase[c] == Phase.HOLDING)
        self.paused[c] = not self.paused[c]
        if self.owner == c:
            self.owner = None

    @action("{c} sends a write")
    def send(self, c: Client) -> None:
        """Client c believes that it holds the lock."""
        require(self.phase[c] == Phase.HOLDING and not self.paused[c] and not self.has_sent[c])
        self.has_sent[c] = True
        self.writes |= {Write(c, self.token[c])}

    @action("{m.client} -> store  write with token {m.token}")
    def store(self, m: Write) -> None:
        """The store accepts a write."""
        require(m in self.writes)
        # A later owner has written already.
        require(m.token >= self.fence, rule="refuse old tokens")
        self.fence = m.token
        self.writer = m.client

    @action_property
    def no_stale_write(self, after: FencedLock) -> bool:
        """An earlier owner never overwrites the data of a later one."""
        return self.fence <= after.fence

    @witness
    def all_believe_to_hold_the_lock(self) -> bool:
        """A lease does not exclude this."""
        return all(self.phase[c] == Phase.HOLDING for c in Client)


def draw(state: FencedLock) -> str:
    """The clients on a line of tokens, and the fence that keeps old tokens out."""
    fence = f'<rect width="{110 * int(state.fence)}" height="100%" fill="var(--bad-paper)"/>'
    clients = (
        f'<text x="{110 * int(state.token[c]) + 8}" y="{20 * row}">{c}: '
        f"token {state.token[c]}</text>"
        for row, c in enumerate(Client, 1)
    )
    return (
        f'Tokens in the red area are too old.<svg width="100%" height="{20 * len(Client) + 10}" '
        f'fill="currentColor">{fence}{"".join(clients)}</svg>'
    )
