"""Each node votes once, and a quorum decides."""

from ionian import (
    Map,
    Protocol,
    Quorum,
    Scope,
    Set,
    Sort,
    action,
    invariant,
    lemma,
    may_end,
    quorums,
    require,
)


class Node(Sort):
    """A voter."""


class Value(Sort):
    """What can be decided."""


class ToyConsensus(Protocol):
    """One round of votes."""

    default_scope = Scope(node=3, value=2)

    voted: Set[Node]
    vote: Map[tuple[Node, Value], bool]
    decided: Set[Value]

    def init(self) -> None:
        self.voted = Set()
        self.vote = Map({(n, v): False for n in Node for v in Value})
        self.decided = Set()

    @action
    def cast(self, n: Node, v: Value) -> None:
        require(n not in self.voted)
        self.voted |= {n}
        self.vote[n, v] = True

    @action
    def decide(self, v: Value, q: Quorum[Node]) -> None:
        require(all(self.vote[n, v] for n in q))
        self.decided |= {v}

    @may_end
    def all_voted(self) -> bool:
        return all(n in self.voted for n in Node)

    @invariant
    def agreement(self) -> bool:
        return all(v == w for v in self.decided for w in self.decided)


class Proof(ToyConsensus):
    @lemma("votes")
    def one_vote(self) -> bool:
        return all(
            v == w and n in self.voted
            for n in Node
            for v in Value
            for w in Value
            if self.vote[n, v] and self.vote[n, w]
        )

    @lemma("votes")
    def decided_by_a_quorum(self) -> bool:
        return all(
            any(all(self.vote[n, v] for n in q) for q in quorums(Node)) for v in self.decided
        )
