"""Elections after the faults have ended, and why one is won. `8-progress.md` explains them.

ionian prove proofs/chapters/progress.py:ProgressProof --liveness
"""

from ionian.spec.abstract.replicated_log import Index
from ionian.spec.language import (
    Map,
    Option,
    Protocol,
    Scope,
    Set,
    action,
    column,
    eventually,
    invariant,
    is_quorum,
    lemma,
    may_end,
    require,
    stage,
)
from ionian.spec.raft import Node


class Progress(Protocol):
    """The latest election among the live nodes. Each timeout replaces it with a new one."""

    default_scope = Scope(node=3, index=1)
    leaves_out = "messages, terms, split votes, replication"
    weakly_fair = ("timeout(n)", "answer(v)", "win")

    live: Set[Node]
    """The nodes that stay up and reach each other."""
    last: Map[Node, Index]
    """Where the node's log ends. A higher number means a more up-to-date log."""
    candidate: Option[Node]
    """The candidate of the latest term."""
    waiting: Set[Node]
    """The live nodes that have not answered this candidate yet."""
    votes: Set[Node]
    """The nodes that have voted for this candidate."""
    has_won: bool
    """Whether this candidate has become leader."""

    def init(self, live: Set[Node], last: Map[Node, Index]) -> None:
        """The faults have left any logs behind, a live quorum, and no leader."""
        require(is_quorum(live, Node))
        self.live = live
        self.last = Map({n: last[n] for n in Node})
        self.candidate = None
        self.waiting = Set()
        self.votes = Set()
        self.has_won = False

    @action("{n} starts an election")
    def timeout(self, n: Node) -> None:
        """Node n begins the next term, which ends the election before it."""
        require(n in self.live and not self.has_won)
        # No node can test this. It is what the model assumes of the timers.
        require(not self.is_under_way(), rule="no timer fires during an election")
        require(is_quorum(self.supporters(n), Node), rule="PreVote")
        self.candidate = n
        self.waiting = self.live - {n}
        self.votes = Set({n})

    @action("{v} {'votes' if v in self.votes else 'refuses'}")
    def answer(self, v: Node) -> None:
        """Node v grants or refuses its vote, and the candidate learns of that."""
        require(v in self.waiting)
        self.waiting -= {v}
        if self.candidate is not None and v in self.supporters(self.candidate):
            self.votes |= {v}

    @action("{self.candidate} WINS")
    def win(self) -> None:
        """The candidate has the votes of a quorum, and becomes leader."""
        require(not self.has_won and is_quorum(self.votes, Node))
        self.has_won = True

    def supporters(self, n: Node) -> Set[Node]:
        """The live nodes whose logs allow them to vote for n."""
        return Set({v for v in self.live if self.last[v] <= self.last[n]})

    def is_under_way(self) -> bool:
        """Whether an answer is outstanding, or the candidate has the votes to win."""
        return self.waiting != Set() or is_quorum(self.votes, Node)

    @column
    def summary(self, n: Node) -> str:
        """C 1 = candidate whose log ends at 1. F = follower, L = leader."""
        role = "F" if self.candidate != n else "L" if self.has_won else "C"
        return f"{role} {self.last[n]}" if n in self.live else "down"

    @may_end
    def has_a_leader(self) -> bool:
        """The model ends where replication would begin."""
        return self.has_won

    @invariant
    def leader_was_elected(self) -> bool:
        """A leader has the votes of a quorum."""
        return not self.has_won or is_quorum(self.votes, Node)

    @eventually
    def a_leader_is_elected(self) -> bool:
        """Every fair run gets a leader."""
        return self.has_won


class ProgressProof(Progress):
    """The stages on the way to a leader, and their lemmas."""

    order = (Index, Node)
    rests_on = ("a quorum stays live", "no timer fires during an election, so no vote splits")

    def has_the_best_log(self, n: Node) -> bool:
        """Whether n is live, and no live node has a more up-to-date log."""
        best = max((self.last[v] for v in self.live), default=Index(0))
        return n in self.live and self.last[n] == best

    def is_waiting(self, v: Node) -> bool:
        """Whether the answer of v is outstanding."""
        return v in self.waiting

    def outstanding(self) -> Set[Node]:
        """The nodes whose answers are outstanding."""
        return self.waiting

    @stage(Progress.a_leader_is_elected, by={Progress.timeout: has_the_best_log})
    def has_a_candidate(self) -> bool:
        """Some node has started an election."""
        return self.candidate is not None

    @stage(Progress.a_leader_is_elected, by={Progress.answer: is_waiting}, rank=(outstanding,))
    def has_the_votes(self) -> bool:
        """The candidate has the votes of a quorum."""
        return is_quorum(self.votes, Node)

    @stage(Progress.a_leader_is_elected, by=Progress.win)
    def is_won(self) -> bool:
        """The candidate is leader."""
        return self.has_won

    @lemma("progress")
    def a_quorum_is_live(self) -> bool:
        """The live nodes are a quorum."""
        return is_quorum(self.live, Node)

    @lemma("progress")
    def no_candidate_no_election(self) -> bool:
        """Before the first timeout, no answer is outstanding, and nobody has voted."""
        return self.candidate is not None or (self.waiting == Set() and self.votes == Set())

    @lemma("progress")
    def the_candidate_can_win(self) -> bool:
        """The candidate's supporters are a quorum."""
        return self.candidate is None or is_quorum(self.supporters(self.candidate), Node)

    @lemma("progress")
    def supporters_vote(self) -> bool:
        """Each supporter of the candidate has voted for it, unless its answer is outstanding."""
        return self.candidate is None or all(
            v in self.votes or v in self.waiting for v in self.supporters(self.candidate)
        )
