"""Does Paxos ever choose a value?

Two proposers can preempt each other forever; a single proposer succeeds.

In Paxos, ballots grow without bound, so no state repeats, and a finite search finds no infinite
run. But proposers and acceptors only compare ballots. This spec keeps the order of the proposers'
current ballots, and for each acceptor which of them it still accepts. So it has few states, and
dueling proposers form a cycle.

Lamport, "Paxos Made Simple" (2001), section 2.4, describes the duel. Values are left out:
`paxos.py` shows that they are safe.
"""

import enum

from ionian.spec.abstract.voting import Acceptor
from ionian.spec.language import (
    Map,
    Option,
    Protocol,
    Scope,
    Sort,
    action,
    column,
    eventually,
    is_quorum,
    leads_to,
    may_end,
    require,
    witness,
)


class Proposer(Sort):
    """A process that wants a value to be chosen."""


class Answer(enum.Enum):
    """How an acceptor has responded to a proposer's current ballot."""

    OPEN = 0
    PROMISED = 1
    ACCEPTED = 2
    REFUSED = 3


class Proposers(Protocol):
    """Proposers compete with ever higher ballots, until only one of them remains."""

    default_scope = Scope(acceptor=3, proposer=2)
    weakly_fair = ("promise(a, p)", "propose(p)", "accept(a, p)", "begin(p)", "choose_leader")

    answer: Map[tuple[Acceptor, Proposer], Answer]
    """What each acceptor did for each proposer's current ballot; REFUSED if it promised higher."""
    proposed: Map[Proposer, bool]
    """Whether the proposer has sent its value in its current ballot (phase 2a)."""
    newer: Map[tuple[Proposer, Proposer], bool]
    """Whether the first proposer's ballot is higher than the second one's."""
    leader: Option[Proposer]
    """The only remaining proposer, once the others have given up."""
    chosen: bool
    """Whether a majority has accepted a value in one ballot."""

    def init(self) -> None:
        """No ballot has begun. Each proposer starts as if its ballot had been refused."""
        self.answer = Map({(a, p): Answer.REFUSED for a in Acceptor for p in Proposer})
        self.proposed = Map({p: False for p in Proposer})
        self.newer = Map({(p, q): False for p in Proposer for q in Proposer})
        self.leader = None
        self.chosen = False

    @action("{p} begins a ballot higher than all others")
    def begin(self, p: Proposer) -> None:
        """Proposer p begins a new ballot, because its last one cannot succeed (phase 1a)."""
        require(not self.chosen)
        require(self.leader is None or self.leader == p)
        require(is_quorum({a for a in Acceptor if self.answer[a, p] == Answer.REFUSED}, Acceptor))
        self.proposed[p] = False
        for a in Acceptor:
            self.answer[a, p] = Answer.OPEN
        for q in Proposer:
            self.newer[p, q] = p != q
        for q in Proposer:
            self.newer[q, p] = False

    @action("{a} promises {p}'s ballot")
    def promise(self, a: Acceptor, p: Proposer) -> None:
        """Acceptor a promises to ignore all ballots lower than p's (phase 1b)."""
        require(self.answer[a, p] == Answer.OPEN)
        self.answer[a, p] = Answer.PROMISED
        for q in Proposer:
            self.answer[a, q] = Answer.REFUSED if self.newer[p, q] else self.answer[a, q]

    @action("{p} proposes its value")
    def propose(self, p: Proposer) -> None:
        """Proposer p has promises from a majority, and sends its value (phase 2a)."""
        require(not self.proposed[p])
        require(is_quorum({a for a in Acceptor if self.answer[a, p] == Answer.PROMISED}, Acceptor))
        self.proposed[p] = True

    @action("{a} accepts {p}'s value")
    def accept(self, a: Acceptor, p: Proposer) -> None:
        """Acceptor a accepts p's value, unless it has promised a higher ballot (phase 2b)."""
        require(self.proposed[p])
        require(self.answer[a, p] in (Answer.OPEN, Answer.PROMISED))
        self.answer[a, p] = Answer.ACCEPTED
        for q in Proposer:
            self.answer[a, q] = Answer.REFUSED if self.newer[p, q] else self.answer[a, q]
        self.chosen = self.chosen or is_quorum(
            {b for b in Acceptor if self.answer[b, p] == Answer.ACCEPTED}, Acceptor
        )

    @action("only {p} continues")
    def choose_leader(self, p: Proposer) -> None:
        """The proposers agree that only p continues.

        For example, the others back off for a random time.
        """
        require(self.leader is None)
        self.leader = p

    def one_is_left(self) -> bool:
        """Only one proposer remains."""
        return self.leader is not None

    @column
    def summary(self, a: Acceptor) -> str:
        """p1 = promised to p1's ballot, p1! = accepted its value."""
        marks = {Answer.PROMISED: "", Answer.ACCEPTED: "!"}
        return " ".join(
            f"{p}{marks[self.answer[a, p]]}" for p in Proposer if self.answer[a, p] in marks
        )

    @column
    def proposer_summary(self, p: Proposer) -> str:
        """2a = the proposer has sent its value in its current ballot (phase 2a)."""
        return "2a" if self.proposed[p] else ""

    @may_end
    def done(self) -> bool:
        """A value is chosen."""
        return self.chosen

    @witness
    def a_proposer_is_stopped(self) -> bool:
        """A proposer has sent its value, and a majority has promised to ignore it."""
        return any(
            self.proposed[p]
            and is_quorum({a for a in Acceptor if self.answer[a, p] == Answer.REFUSED}, Acceptor)
            for p in Proposer
        )

    @leads_to
    def the_last_one_succeeds(self) -> tuple[bool, bool]:
        """Once only one proposer remains, a value is chosen."""
        return self.one_is_left(), self.chosen

    @eventually
    def a_value_is_chosen(self) -> bool:
        """A value is eventually chosen, given fairness of `choose_leader`.

        Without this fairness, two proposers may preempt each other forever.
        """
        return self.chosen
