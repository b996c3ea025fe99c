"""A correct lock. Tests change it in one place, or add a class."""

from __future__ import annotations

from ionian import *


class Node(Sort):
    pass


# above the spec
class Lock(Protocol):
    default_scope = Scope(node=2)
    has: Map[Node, bool]

    def init(self) -> None:
        self.has = Map({n: False for n in Node})

    @action
    def acquire(self, n: Node) -> None:
        require(self.free())
        self.has[n] = True

    @action
    def release(self, n: Node) -> None:
        require(self.has[n])
        self.has[n] = False

    def free(self) -> bool:
        return not any(self.has[n] for n in Node)

    @invariant
    def exclusive(self) -> bool:
        return all(a == b for a in Node for b in Node if self.has[a] and self.has[b])
