"""Any two majorities meet. A state is one small set, and its invariant visits all pairs of sets."""

from __future__ import annotations

from ionian import Protocol, Scope, Set, Sort, action, invariant, require, subsets


class Node(Sort):
    pass


class Crashes(Protocol):
    default_scope = Scope(node=9)
    up: Set[Node]

    def init(self) -> None:
        self.up = Set(Node)

    @action
    def crash(self, n: Node) -> None:
        require(True)
        self.up -= {n}

    def meet(self) -> bool:
        return all(
            a & b != Set()
            for a in subsets(Node)
            for b in subsets(Node)
            if 2 * len(a) > len(Node) and 2 * len(b) > len(Node)
        )

    @invariant
    def two_meet(self) -> bool:
        return self.meet()
