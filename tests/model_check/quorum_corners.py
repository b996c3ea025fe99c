"""Each use of a kind of quorum, beside the quorums of its sort, for the export to TLA+."""

from ionian import (
    Protocol,
    Quorum,
    Scope,
    Set,
    Sort,
    action,
    invariant,
    is_quorum,
    quorums,
    require,
)


class Node(Sort):
    """A node."""


class Small(Quorum[Node]):
    """Meets each majority, but not its own kind."""


class Kinds(Protocol):
    """Nodes join. A small quorum of them writes, and a majority reads."""

    default_scope = Scope(node=4)
    meeting_quorums = ((Node, Small),)

    joined: Set[Node]
    written: Set[Node]

    def init(self) -> None:
        self.joined = Set()
        self.written = Set()

    @action
    def join(self, n: Node) -> None:
        require(not is_quorum(self.joined, Small))
        self.joined |= {n}

    @action
    def write(self, q: Small) -> None:
        require(any(r <= self.joined for r in quorums(Small)))
        self.written = q

    @invariant
    def readers_see_it(self) -> bool:
        return not self.written or all(any(n in self.written for n in q) for q in quorums(Node))
