"""A small spec with a proof, and some edits of it."""

LOCK = """
from ionian import *

class Node(Sort): pass

class Lock(Protocol):
    default_scope = Scope(node=2)
    holder: Option[Node]
    inside: Set[Node]
    waiting: Set[Node]

    def init(self) -> None:
        self.holder = None
        self.inside = Set()
        self.waiting = Set()

    def is_free(self, n: Node) -> bool:
        return self.holder is None

    @action
    def wait(self, n: Node) -> None:
        self.waiting |= {n}

    @action
    def enter(self, n: Node) -> None:
        require(self.is_free(n))
        self.holder = n
        self.inside |= {n}

    @action
    def leave(self, n: Node) -> None:
        require(self.holder == n)
        self.holder = None
        self.inside -= {n}

    @invariant
    def exclusive(self) -> bool:
        return all(a == b for a in self.inside for b in self.inside)

    @lemma("locks")
    def inside_holds(self) -> bool:
        return all(self.holder == n for n in self.inside)
"""
INIT = "def init(self) -> None:\n        "
FREE = "return self.holder is None"
THIRD_WAITS = "n != self.holder and any(p != n and p != self.holder for p in self.waiting)"
WRONG_FOR_THREE = LOCK.replace(FREE, f"{FREE} or ({THIRD_WAITS})")
WEAK_LEMMA = LOCK.replace(
    "all(self.holder == n for n in self.inside)", "self.inside == self.inside"
)
ACCEPTS = "    requires_proof = False\n"
WALKS = "    thorough_scopes = (ThoroughScope(Scope(node=4), walk=True, seconds=0.01),)\n"
