"""A small protocol with its own `Recovery`. Each constant that is 1 adds a way to get stuck."""

from ionian import (
    Constant,
    Map,
    Ordered,
    Protocol,
    Recovery,
    Scope,
    Set,
    Sort,
    action,
    invariant,
    is_quorum,
    may_end,
    record,
    require,
    witness,
)


class Node(Sort):
    """A replica."""


class Version(Ordered):
    """Counts the writes."""


@record
class Copy:
    sender: Node
    version: Version


@record
class Ack:
    sender: Node
    version: Version


class Primary(Protocol):
    """Any node writes a version, and copies it until a quorum has confirmed it."""

    sends_once: Constant
    acks_once: Constant
    skips_none: Constant

    version: Map[Node, Version]
    is_writing: Map[Node, bool]
    has_sent: Map[Node, bool]
    acked: Map[Node, Set[Node]]
    copies: Set[Copy]
    acks: Set[Ack]

    def init(self) -> None:
        self.version = {n: 0 for n in Node}
        self.is_writing = {n: False for n in Node}
        self.has_sent = {n: False for n in Node}
        self.acked = {n: Set() for n in Node}
        self.copies = Set()
        self.acks = Set()

    @action
    def write(self, n: Node) -> None:
        require(not self.is_writing[n])
        self.version[n] = self.version[n] + 1
        self.is_writing[n] = True
        self.acked[n] = Set({n})

    @action
    def send(self, n: Node) -> None:
        require(self.is_writing[n])
        require(not self.has_sent[n])
        self.has_sent[n] = self.sends_once == 1
        self.copies |= {Copy(n, self.version[n])}

    @action
    def store(self, n: Node, m: Copy) -> None:
        require(m in self.copies)
        require(n != m.sender)
        require(self.acks_once == 0 or self.version[n] < m.version)
        require(self.skips_none == 0 or m.version <= self.version[n] + 1)
        if not self.is_writing[n]:
            self.version[n] = max(self.version[n], m.version)
        self.acks |= {Ack(n, m.version)}

    @action
    def count(self, n: Node, m: Ack) -> None:
        require(m in self.acks)
        require(self.is_writing[n] and m.version == self.version[n])
        self.acked[n] |= {m.sender}

    @action
    def finish(self, n: Node) -> None:
        require(self.is_writing[n] and is_quorum(self.acked[n], Node))
        self.is_writing[n] = False
        self.has_sent[n] = False
        self.acked[n] = Set()

    @invariant
    def only_writers_count(self) -> bool:
        return all(self.is_writing[n] or self.acked[n] == Set() for n in Node)

    @witness
    def a_write_begins(self) -> bool:
        return any(self.is_writing[n] for n in Node)

    @may_end
    def may_wait(self) -> bool:
        return True

    def all_have_finished(self, live: Set[Node]) -> bool:
        return not any(self.is_writing[n] for n in live)

    default_scope = Scope(node=3, version=2, sends_once=0, acks_once=0, skips_none=0)
    recovery_check = Recovery(
        nodes=Node, goal="all_have_finished", messages=("copies", "acks"), request="write"
    )
