"""Nodes own keys, and hand them over with their values. A key has one value, at one node."""

from ionian import Map, Protocol, Scope, Set, Sort, action, invariant, record, require


class Node(Sort): ...


class Key(Sort): ...


class Value(Sort): ...


@record
class Entry:
    node: Node
    key: Key
    value: Value


class ShardedStore(Protocol):
    default_scope = Scope(node=2, key=2, value=2)

    table: Map[tuple[Node, Key], Set[Value]]
    owns: Map[tuple[Node, Key], bool]
    transfers: Set[Entry]

    def init(self, start: Node) -> None:
        self.table = Map({(n, k): Set() for n in Node for k in Key})
        self.owns = Map({(n, k): n == start for n in Node for k in Key})
        self.transfers = Set()

    @action
    def reshard(self, n: Node, p: Node, k: Key, v: Value) -> None:
        require(v in self.table[n, k])
        self.table[n, k] -= {v}
        self.owns[n, k] = False
        self.transfers |= {Entry(p, k, v)}

    @action
    def receive(self, m: Entry) -> None:
        require(m in self.transfers)
        self.transfers -= {m}
        self.table[m.node, m.key] |= {m.value}
        self.owns[m.node, m.key] = True

    @action
    def put(self, n: Node, k: Key, v: Value) -> None:
        require(self.owns[n, k])
        self.table[n, k] = Set({v})

    @invariant
    def keys_are_unique(self) -> bool:
        return all(
            n == p and v == w
            for k in Key
            for n in Node
            for p in Node
            for v in self.table[n, k]
            for w in self.table[p, k]
        )
