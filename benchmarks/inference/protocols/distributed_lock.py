"""A lock moves on with rising epochs, in messages that may be repeated."""

from ionian import Map, Ordered, Protocol, Scope, Set, Sort, action, invariant, record, require


class Node(Sort): ...


class Epoch(Ordered): ...


@record
class Message:
    epoch: Epoch
    node: Node


class DistributedLock(Protocol):
    default_scope = Scope(node=3, epoch=4)

    epoch: Map[Node, Epoch]
    holders: Set[Node]
    transfers: Set[Message]
    locked: Set[Message]

    def init(self, start: Node, e: Epoch) -> None:
        require(Epoch(0) < e)
        self.epoch = Map({n: e if n == start else Epoch(0) for n in Node})
        self.holders = Set({start})
        self.transfers = Set()
        self.locked = Set()

    @action
    def grant(self, n: Node, p: Node, e: Epoch) -> None:
        require(n in self.holders and self.epoch[n] < e)
        self.transfers |= {Message(e, p)}
        self.holders -= {n}

    @action
    def accept(self, m: Message) -> None:
        require(m in self.transfers)
        if self.epoch[m.node] < m.epoch:
            self.holders |= {m.node}
            self.epoch[m.node] = m.epoch
            self.locked |= {m}

    @invariant
    def one_holder_in_an_epoch(self) -> bool:
        return all(a.node == b.node for a in self.locked for b in self.locked if a.epoch == b.epoch)
