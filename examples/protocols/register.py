"""A replicated register with majority reads and writes (ABD).

Source: Attiya, Bar-Noy and Dolev, "Sharing memory robustly in message-passing systems", 1995. There
is one writer, so a version identifies its value. A request and its reply are one step.
"""

from enum import Enum, auto

from ionian import History, Map, Ordered, Protocol, Scope, Sort
from ionian import action, in_force, infinitely_often, invariant, is_quorum, require


class Node(Sort):
    """A replica."""


class Client(Ordered):
    """Client 0 writes, and all others read."""


class Version(Ordered, zero=True):
    """The number of a write."""


class Phase(Enum):
    IDLE = auto()
    QUERY = auto()
    STORE = auto()


class Register(Protocol):
    """A write stores at a majority.
    A read asks a majority, and stores the newest version at a majority before it returns.
    """

    default_scope = Scope(node=3, client=2, version=2)
    weakly_fair = ("exchange(c)", "end_phase(c)")

    stored: Map[Node, Version]
    phase: Map[Client, Phase]
    version: Map[Client, Version]
    replied: Map[Client, set[Node]]
    newest_returned: History[Version]
    # `newest_returned` when the client's operation began.
    returned_before: History[Map[Client, Version]]

    def init(self) -> None:
        self.stored = {n: 0 for n in Node}
        self.phase = {c: Phase.IDLE for c in Client}
        self.version = {c: 0 for c in Client}
        self.replied = {c: set() for c in Client}
        self.newest_returned = 0
        self.returned_before = {c: 0 for c in Client}

    @action("client {c} begins to {'write' if c == 0 else 'read'}")
    def begin(self, c: Client) -> None:
        require(self.phase[c] == Phase.IDLE)
        self.returned_before[c] = self.newest_returned
        if c == 0:
            self.phase[c] = Phase.STORE
            self.version[c] += 1
        else:
            self.phase[c] = Phase.QUERY
            self.version[c] = 0

    @action("{n} answers the {self.phase[c]} of client {c}")
    def exchange(self, n: Node, c: Client) -> None:
        require(self.phase[c] != Phase.IDLE and n not in self.replied[c])
        self.replied[c].add(n)
        if self.phase[c] == Phase.QUERY:
            self.version[c] = max(self.version[c], self.stored[n])
        elif self.version[c] > self.stored[n] or not in_force("keep the newer version"):
            self.stored[n] = self.version[c]

    @action("client {c} has a majority, with version {self.version[c]}")
    def end_phase(self, c: Client) -> None:
        require(is_quorum(self.replied[c], Node))
        self.replied[c] = set()
        if self.phase[c] == Phase.QUERY and in_force("a read writes back"):
            self.phase[c] = Phase.STORE
        else:
            self.phase[c] = Phase.IDLE
            self.newest_returned = max(self.newest_returned, self.version[c])

    @invariant
    def no_stale_read(self) -> bool:
        """An operation returns no older version than any operation that ended before it began."""
        return all(
            self.version[c] >= self.returned_before[c]
            for c in Client
            if self.phase[c] == Phase.IDLE
        )

    @infinitely_often
    def every_operation_ends(self, c: Client) -> bool:
        """No client waits forever."""
        return self.phase[c] == Phase.IDLE
