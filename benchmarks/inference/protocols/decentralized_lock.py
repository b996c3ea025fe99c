"""Nodes pass one lock to each other in messages."""

from ionian import Protocol, Scope, Set, Sort, action, invariant, record, require


class Node(Sort): ...


@record
class Message:
    source: Node
    target: Node


class DecentralizedLock(Protocol):
    default_scope = Scope(node=3)

    messages: Set[Message]
    holders: Set[Node]

    def init(self, start: Node) -> None:
        self.messages = Set()
        self.holders = Set({start})

    @action
    def send(self, n: Node, p: Node) -> None:
        require(n in self.holders)
        self.messages |= {Message(n, p)}
        self.holders -= {n}

    @action
    def receive(self, m: Message) -> None:
        require(m in self.messages)
        self.messages -= {m}
        self.holders |= {m.target}

    @invariant
    def mutex(self) -> bool:
        return all(n == p for n in self.holders for p in self.holders)
