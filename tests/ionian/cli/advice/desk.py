"""A spec whose proof needs a lemma that no template of `prove --suggest` has."""

from ionian import Option, Protocol, Scope, Set, Sort, action, invariant, lemma


class Node(Sort): ...


class Desk(Protocol):
    default_scope = Scope(node=2)
    asked: Set[Node]
    last: Option[Node]
    next: Option[Node]

    def init(self) -> None:
        self.asked = Set()
        self.last = None
        self.next = None

    @action
    def ask(self, n: Node) -> None:
        self.asked |= {n}
        self.last = self.next
        self.next = n

    @invariant
    def last_has_asked(self) -> bool:
        return self.last is None or self.last in self.asked


class Guesses(Desk):
    @lemma("guess")
    def next_has_asked(self) -> bool:
        return self.next is None or self.next in self.asked
