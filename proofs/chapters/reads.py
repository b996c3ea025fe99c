"""ReadIndex and leases on top of `one-page-raft`, with their proofs. `7-reads.md` explains them.

ionian prove proofs/chapters/reads.py:ReadIndex
ionian prove proofs/chapters/reads.py:Leases
"""

from ionian.proofs.raft.deployed.drift import margin_covers_drift
from ionian.proofs.raft.one_page.proof import OnePageRaftProof
from ionian.spec.abstract.one_page_raft import Node
from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.language import (
    History,
    Map,
    Scope,
    Set,
    action,
    invariant,
    is_quorum,
    lemma,
    quorums,
    require,
    witness,
)


class Reads(OnePageRaftProof):
    """One read at a time, and what it must see. The subclasses answer it."""

    default_scope = Scope(node=3, term=2, index=2, value=1)
    theorems = (  # type: ignore[assignment]  # a longer tuple than that of the base class
        *OnePageRaftProof.theorems,
        "later_commits_go_further",
    )

    read_term: Term
    """The term of the leader that has the read, or 0 before the first read."""
    read_index: Index
    """The read returns the state after this many entries of that leader's log."""
    answered: bool
    """Whether the client has its answer."""
    due: History[Map[Term, Index]]
    """What the leader of each term had committed when the read arrived."""

    def init(self) -> None:
        """No read has arrived."""
        super().init()
        self.read_term = Term(0)
        self.read_index = Index(0)
        self.answered = False
        self.due = Map({t: Index(0) for t in Term})

    def take_read(self, n: Node, t: Term) -> None:
        """A read arrives at the leader of term t, and replaces the previous read."""
        require(self.leads(n, t))
        require(self.committed[t] > 0, rule="read at an entry of the term")
        self.read_term = t
        self.read_index = self.committed[t]
        self.due = Map({u: self.committed[u] for u in Term})

    @invariant
    def no_stale_read(self) -> bool:
        """An answer includes all that any leader had committed when the read arrived."""
        return not self.answered or all(self.due[u] <= self.read_index for u in Term)

    @witness
    def a_read_is_answered(self) -> bool:
        """A client gets an answer."""
        return self.answered

    @lemma(
        "reads",
        uses=(
            "no_leader_no_log",
            "leader_log_terms_ordered",
            "choosable_is_in_later_leaders",
            "commits_are_choosable",
        ),
    )
    def later_commits_go_further(self) -> bool:
        """Once a leader has committed, it has committed more than any earlier leader."""
        return all(
            self.committed[u] < self.committed[t]
            for t in Term
            for u in Term
            if u < t and self.committed[t] > 0
        )


class ReadIndex(Reads):
    """A leader answers a read only after a quorum has confirmed that it still leads."""

    confirmed: Set[Node]
    """The nodes that have confirmed the leader since the read arrived."""

    def init(self) -> None:
        """Nobody has confirmed anything."""
        super().init()
        self.confirmed = Set()

    @action("a read arrives at {n}")
    def begin_read(self, n: Node, t: Term) -> None:
        """The leader notes its commit index. Only its own confirmation counts so far."""
        self.take_read(n, t)
        self.answered = False
        self.confirmed = Set({n})

    @action("{v} confirms the leader of term {self.read_term}")
    def confirm(self, v: Node) -> None:
        """Node v answers a heartbeat that was sent after the read arrived."""
        require(self.read_term > 0)
        require(self.current_term[v] <= self.read_term, rule="confirm no earlier term")
        self.confirmed |= {v}

    @action("the read is ANSWERED at index {self.read_index}")
    def answer(self) -> None:
        """The leader answers the client."""
        require(self.read_term > 0)
        require(is_quorum(self.confirmed, Node), rule="a read needs a majority")
        self.answered = True

    @lemma("reads")
    def reads_cover_earlier_terms(self) -> bool:
        """The read's index covers what was due from its own term and from all earlier ones."""
        return all(self.due[u] <= self.read_index for u in Term if u <= self.read_term)

    @lemma("reads", uses=("acknowledgements_are_real", "commits_are_choosable"))
    def later_commits_block_the_read(self) -> bool:
        """If a later leader's commit is due, each quorum has a node that will never confirm."""
        return all(
            any(self.current_term[v] > self.read_term and v not in self.confirmed for v in q)
            for u in Term
            if u > self.read_term and self.due[u] > 0
            for q in quorums(Node)
        )


class Leases(Reads, variant=True):
    """A committed entry gives its leader a lease, and later leaders wait until that has ended."""

    theorems = (  # type: ignore[assignment]  # a longer tuple than that of the base class
        *Reads.theorems,
        "a_lease_stops_later_commits",
    )
    side_conditions = (margin_covers_drift,)
    rests_on = (
        "the rate of each clock is within 1 +- drift of the true rate",
        "a new leader waits lease * (1 + drift) / (1 - drift)",
    )

    expired: Map[Term, Index]
    """On the clock of the term's leader, the leases of its entries up to this index have ended."""
    has_waited: Map[Term, bool]
    """On the clock of the term's leader, the wait for the leases of earlier leaders has ended."""

    def init(self) -> None:
        """No timer has run out."""
        super().init()
        self.expired = Map({t: Index(0) for t in Term})
        self.has_waited = Map({t: False for t in Term})

    @action("the leases of term {t} end, up to entry {i}")
    def expire(self, t: Term, i: Index) -> None:
        """The leader of term t sees on its clock that the lease of entry i has ended."""
        require(self.expired[t] < i <= self.leader_log[t].last)
        self.expired[t] = i

    @action("the leader of term {t} has waited")
    def end_wait(self, t: Term) -> None:
        """The leader of term t sees on its clock that it has waited long enough."""
        require(self.started(t))
        # No node can test this. It is what the model assumes of the clocks.
        require(self.old_leases_have_ended(t), rule="clock drift is bounded")
        self.has_waited[t] = True

    @action("{n} COMMITS entry {i}")
    def commit(self, n: Node, t: Term, i: Index) -> None:
        """The leader of term t commits its log up to index i, once it has waited."""
        require(self.has_waited[t], rule="wait for old leases")
        super().commit(n, t, i)

    @action("{n} ANSWERS a read at index {self.read_index}")
    def read_by_lease(self, n: Node, t: Term) -> None:
        """The leader answers a read at once, and asks nobody."""
        require(self.has_lease(t), rule="read only within the lease")
        self.take_read(n, t)
        self.answered = True

    def has_lease(self, t: Term) -> bool:
        """Whether the lease of the last entry that the term's leader committed still runs."""
        return self.expired[t] < self.committed[t]

    def old_leases_have_ended(self, t: Term) -> bool:
        """Whether the lease has ended for each entry of an earlier term in the log of term t."""
        log = self.leader_log[t]
        return all(i <= self.expired[log[i].term] for i in log.indices() if log[i].term < t)

    @lemma("leases")
    def waits_outlast_leases(self) -> bool:
        """A leader has committed only after its wait, which ended after the old leases."""
        return all(
            (self.committed[t] == 0 or self.has_waited[t])
            and (not self.has_waited[t] or (self.started(t) and self.old_leases_have_ended(t)))
            for t in Term
        )

    @lemma(
        "leases",
        uses=("waits_outlast_leases", "choosable_is_in_later_leaders", "commits_are_choosable"),
    )
    def a_lease_stops_later_commits(self) -> bool:
        """While a leader has a lease, no later leader has committed anything."""
        return all(
            self.committed[u] == 0 for t in Term for u in Term if t < u and self.has_lease(t)
        )
