"""Paxos as users write it: with other messages, other guards, and more roles."""

from enum import Enum

from ionian import (
    Map,
    Option,
    Protocol,
    Quorum,
    Scope,
    Set,
    action,
    action_property,
    invariant,
    is_quorum,
    record,
    require,
)
from ionian.spec.abstract.consensus import Value
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.paxos import Accept, Paxos, Proposal


class Counting(Paxos, variant=True):
    """The leader counts all promises that exist, and computes the highest vote."""

    @action
    def phase_2a(self, b: Ballot, v: Value) -> None:
        require(all(m.ballot != b for m in self.accepts))
        require(2 * len({m for m in self.promises if m.ballot == b}) > len(Acceptor))
        if any(m.ballot == b and m.highest_vote is not None for m in self.promises):
            top = max(
                m.highest_vote.ballot
                for m in self.promises
                if m.ballot == b and m.highest_vote is not None
            )
            require(Accept(top, v) in self.accepts)
        self.accepts |= {Accept(b, v)}

    @action_property
    def votes_stay(self, after: Counting) -> bool:
        return self.accepteds <= after.accepteds


class Learning(Paxos, variant=True):
    """Each acceptor learns: a step reads all nodes and changes one."""

    learned: Map[Acceptor, Option[Value]]

    def init(self) -> None:
        super().init()
        self.learned = Map({a: None for a in Acceptor})

    @action
    def learn(self, a: Acceptor, b: Ballot, v: Value) -> None:
        require(self.chosen_in(b, v))
        self.learned[a] = v

    @invariant
    def learners_agree(self) -> bool:
        return len({self.learned[a] for a in Acceptor if self.learned[a] is not None}) <= 1


class Forgetful(Paxos, variant=True):
    """An acceptor loses its promise in a restart, so its local states form cycles. It is wrong."""

    @action
    def restart(self, a: Acceptor) -> None:
        self.max_bal[a] = None


class Phase(Enum):
    PREPARE = 0
    PROMISE = 1
    ACCEPT = 2
    ACCEPTED = 3


@record
class Message:
    phase: Phase
    sender: Option[Acceptor]
    ballot: Ballot
    vote: Option[Proposal]


class OneSet(Protocol):
    """All messages are in one set, as in `Paxos.tla`. It has the states and steps of Paxos."""

    default_scope = Scope(acceptor=3, ballot=2, value=2)
    promised: Map[Acceptor, Option[Ballot]]
    vote: Map[Acceptor, Option[Proposal]]
    sent: Set[Message]

    def init(self) -> None:
        self.promised = Map({a: None for a in Acceptor})
        self.vote = Map({a: None for a in Acceptor})
        self.sent = Set()

    @action
    def prepare(self, b: Ballot) -> None:
        self.sent |= {Message(Phase.PREPARE, None, b, None)}

    @action
    def answer(self, a: Acceptor, m: Message) -> None:
        require(m in self.sent)
        require(m.sender is None)
        before = self.promised[a]
        require(before is None or before <= m.ballot)
        self.promised[a] = m.ballot
        if m.phase == Phase.PREPARE:
            require(before != m.ballot)
            self.sent |= {Message(Phase.PROMISE, a, m.ballot, self.vote[a])}
        else:
            self.vote[a] = m.vote
            self.sent |= {Message(Phase.ACCEPTED, a, m.ballot, m.vote)}

    @action
    def propose(self, b: Ballot, v: Value, q: Quorum[Acceptor]) -> None:
        require(not any(m.phase == Phase.ACCEPT and m.ballot == b for m in self.sent))
        require(all(any(self.is_promise(m, a, b) for m in self.sent) for a in q))
        votes = Set({m.vote for a in q for m in self.sent if self.is_promise(m, a, b)})
        ballots = Set({c for c in Ballot for w in Value if Proposal(c, w) in votes})
        require(ballots == Set() or Proposal(max(ballots), v) in votes)
        self.sent |= {Message(Phase.ACCEPT, None, b, Proposal(b, v))}

    def is_promise(self, m: Message, a: Acceptor, b: Ballot) -> bool:
        return m.phase == Phase.PROMISE and m.sender == a and m.ballot == b

    def is_chosen(self, b: Ballot, v: Value) -> bool:
        vote = Proposal(b, v)
        return is_quorum(
            {a for a in Acceptor if Message(Phase.ACCEPTED, a, b, vote) in self.sent}, Acceptor
        )

    @invariant
    def agreement(self) -> bool:
        return len({v for v in Value for b in Ballot if self.is_chosen(b, v)}) <= 1
