"""A quorum elects one leader, which decides. A variable keeps the quorum."""

from ionian import Map, Protocol, Quorum, Scope, Set, Sort, action, invariant, record, require


class Node(Sort): ...


class Value(Sort): ...


@record
class Message:
    source: Node
    target: Node


class ConsensusKeptQuorum(Protocol):
    default_scope = Scope(node=3, value=2)

    requests: Set[Message]
    ballots: Set[Message]
    voted: Set[Node]
    votes: Map[Node, Set[Node]]
    leaders: Set[Node]
    quorum: Set[Node]
    decided: Map[Node, Set[Value]]

    def init(self, q: Quorum[Node]) -> None:
        self.requests = Set()
        self.ballots = Set()
        self.voted = Set()
        self.votes = Map({n: Set() for n in Node})
        self.leaders = Set()
        self.quorum = Set({p for p in Node if p in q})
        self.decided = Map({n: Set() for n in Node})

    @action
    def request_vote(self, n: Node, p: Node) -> None:
        self.requests |= {Message(n, p)}

    @action
    def vote(self, n: Node, candidate: Node) -> None:
        require(n not in self.voted and Message(candidate, n) in self.requests)
        self.ballots |= {Message(n, candidate)}
        self.voted |= {n}

    @action
    def count(self, m: Message) -> None:
        require(m in self.ballots)
        self.votes[m.target] |= {m.source}

    @action
    def choose_quorum(self, n: Node, q: Quorum[Node]) -> None:
        require(all(p in self.votes[n] for p in q))
        self.quorum = Set({p for p in Node if p in q})

    @action
    def become_leader(self, n: Node) -> None:
        require(self.quorum <= self.votes[n])
        self.leaders |= {n}

    @action
    def decide(self, n: Node, v: Value) -> None:
        require(n in self.leaders and self.decided[n] == Set())
        self.decided[n] |= {v}

    @invariant
    def agreement(self) -> bool:
        return all(
            v == w for n in Node for p in Node for v in self.decided[n] for w in self.decided[p]
        )
