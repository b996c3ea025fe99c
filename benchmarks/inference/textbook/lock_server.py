"""A server lends one lock to its clients."""

from ionian import Protocol, Scope, Set, Sort, action, invariant, lemma, require


class Node(Sort):
    """A client."""


class LockServer(Protocol):
    """Ask, grant, hold, give back."""

    default_scope = Scope(node=3)

    asked: Set[Node]
    granted: Set[Node]
    released: Set[Node]
    holders: Set[Node]
    free: bool

    def init(self) -> None:
        self.asked = Set()
        self.granted = Set()
        self.released = Set()
        self.holders = Set()
        self.free = True

    @action
    def ask(self, n: Node) -> None:
        self.asked |= {n}

    @action
    def grant(self, n: Node) -> None:
        require(self.free and n in self.asked)
        self.free = False
        self.asked -= {n}
        self.granted |= {n}

    @action
    def take(self, n: Node) -> None:
        require(n in self.granted)
        self.granted -= {n}
        self.holders |= {n}

    @action
    def release(self, n: Node) -> None:
        require(n in self.holders)
        self.holders -= {n}
        self.released |= {n}

    @action
    def take_back(self, n: Node) -> None:
        require(n in self.released)
        self.released -= {n}
        self.free = True

    @invariant
    def mutex(self) -> bool:
        return all(a == b for a in self.holders for b in self.holders)


class Proof(LockServer):
    @lemma("lock")
    def one_owner(self) -> bool:
        owners = self.granted | self.holders | self.released
        return all(a == b and not self.free for a in owners for b in owners)

    @lemma("lock")
    def one_place(self) -> bool:
        later = self.holders | self.released
        return self.granted & later == Set() and self.holders & self.released == Set()
