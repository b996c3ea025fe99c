"""Chang and Roberts: the highest id goes round a ring, and its node leads.

The order of `Node` is the ring. A node takes an unused id before anything is sent.
"""

from ionian import Map, Option, Ordered, Protocol, Scope, Set, action, invariant, require


class Node(Ordered): ...


class Id(Ordered): ...


class RingElection(Protocol):
    default_scope = Scope(node=3, id=3)

    id: Map[Node, Option[Id]]
    pending: Map[Node, Set[Id]]
    leaders: Set[Node]

    def init(self) -> None:
        self.id = Map({n: None for n in Node})
        self.pending = Map({n: Set() for n in Node})
        self.leaders = Set()

    def between(self, x: Node, y: Node, z: Node) -> bool:
        return x < y and y < z or y < z and z < x or z < x and x < y

    def follows(self, p: Node, n: Node) -> bool:
        return n != p and all(x == n or x == p or self.between(n, p, x) for x in Node)

    @action
    def take_id(self, n: Node, i: Id) -> None:
        require(self.id[n] is None and all(self.id[p] != i for p in Node))
        self.id[n] = i

    @action
    def send(self, n: Node, p: Node, i: Id) -> None:
        require(all(self.id[x] is not None for x in Node))
        require(self.follows(p, n) and self.id[n] == i)
        self.pending[p] |= {i}

    @action
    def receive(self, n: Node, p: Node, i: Id, keep: bool) -> None:
        own = self.id[n]
        require(self.follows(p, n) and i in self.pending[n] and own is not None)
        if not keep:
            self.pending[n] -= {i}
        if own == i:
            self.leaders |= {n}
        elif own < i:
            self.pending[p] |= {i}

    @invariant
    def one_leader(self) -> bool:
        return all(n == p for n in self.leaders for p in self.leaders)
