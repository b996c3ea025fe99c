"""Raft on one page: elections, replication and commitment, without messages.

This is a separate model for learning why Leader Completeness holds. No refinement connects it with
`spec/raft.py`. `proofs/chapters/3-leader-completeness.md` explains it, and what it leaves out.
"""

from ionian.spec.abstract.replicated_log import Entry, Index, Term, Value
from ionian.spec.language import (
    Map,
    Option,
    Protocol,
    Quorum,
    Scope,
    Seq,
    Sort,
    ThoroughScope,
    action,
    column,
    invariant,
    is_quorum,
    require,
    witness,
)


class Node(Sort):
    """A node of the cluster."""


class OnePageRaft(Protocol):
    """Each term has one log. Nodes copy it, and the best log of a quorum starts the next term."""

    default_scope = Scope(node=3, term=4, index=1, value=1)
    thorough_scopes = (
        ThoroughScope(Scope(index=1)),
        ThoroughScope(Scope(index=2), by_default=True),
    )
    leaves_out = "messages, crashes"

    current_term: Map[Node, Term]
    """The latest term that the node has entered."""
    log: Map[Node, Seq[Index, Entry]]
    """The node's log."""
    leader: Map[Term, Option[Node]]
    """The node that was elected in the term."""
    leader_log: Map[Term, Seq[Index, Entry]]
    """The log of the term's leader, up to the end of its leadership."""
    acked: Map[tuple[Node, Term], Index]
    """How much of the term's log the node has stored while it was in that term."""
    committed: Map[Term, Index]
    """How much of the term's log its leader has committed."""

    def init(self) -> None:
        """No term has begun, and all logs are empty."""
        self.current_term = Map({n: Term(0) for n in Node})
        self.log = Map({n: Seq.empty(Index) for n in Node})
        self.leader = Map({t: None for t in Term})
        self.leader_log = Map({t: Seq.empty(Index) for t in Term})
        self.acked = Map({(n, t): Index(0) for n in Node for t in Term})
        self.committed = Map({t: Index(0) for t in Term})

    @action("{n} WINS term {t}")
    def elect(self, n: Node, t: Term, q: Quorum[Node]) -> None:
        """The members of quorum q enter term t, and elect one of them."""
        require(n in q and all(self.current_term[v] < t for v in q))
        require(all(self.up_to_date(n, v) for v in q), rule="candidate's log must be up to date")
        for v in q:
            self.current_term[v] = t
        self.leader[t] = n
        self.leader_log[t] = self.log[n]
        self.acked[n, t] = self.log[n].last

    @action("{n} appends an entry")
    def append(self, n: Node, t: Term, v: Value) -> None:
        """The leader of term t appends a client's command."""
        require(self.leads(n, t))
        self.log[n] = self.log[n].append(Entry(t, v))
        self.leader_log[t] = self.log[n]
        self.acked[n, t] = self.log[n].last

    @action("{n} copies the log of term {t}")
    def copy(self, n: Node, t: Term) -> None:
        """Node n replaces its log with that of term t, and acknowledges it."""
        require(self.started(t))
        require(self.current_term[n] <= t, rule="ignore earlier terms")
        self.current_term[n] = t
        self.log[n] = self.leader_log[t]
        self.acked[n, t] = self.log[n].last

    @action("{n} COMMITS entry {i}")
    def commit(self, n: Node, t: Term, i: Index) -> None:
        """The leader of term t commits its log up to index i."""
        require(self.leads(n, t) and self.committed[t] < i <= self.log[n].last)
        require(self.acknowledged(t, i), rule="commit needs a majority")
        require(self.log[n][i].term == t, rule="commit only entries of the current term")
        self.committed[t] = i

    def started(self, t: Term) -> bool:
        """Whether term t has had a leader."""
        return self.leader[t] is not None

    def leads(self, n: Node, t: Term) -> bool:
        """Whether node n was elected in term t, and is still in that term."""
        return self.leader[t] == n and self.current_term[n] == t

    def acknowledged(self, t: Term, i: Index) -> bool:
        """Whether a quorum has stored term t's log up to index i, in that term."""
        return is_quorum({v for v in Node if i <= self.acked[v, t]}, Node)

    def last_term(self, n: Node) -> Term:
        """The term of the last entry of node n's log, or 0 if the log is empty."""
        return Term(0) if self.log[n].last == 0 else self.log[n][self.log[n].last].term

    def up_to_date(self, n: Node, v: Node) -> bool:
        """Whether n's log ends in a later term than v's, or in the same term and is no shorter."""
        return self.last_term(n) > self.last_term(v) or (
            self.last_term(n) == self.last_term(v) and self.log[n].last >= self.log[v].last
        )

    def agrees(self, log: Seq[Index, Entry], other: Seq[Index, Entry], last: Index) -> bool:
        """Whether the other log has all entries of a log up to an index."""
        return all(j <= other.last and log[j] == other[j] for j in log.indices() if j <= last)

    @column
    def summary(self, n: Node) -> str:
        """L3 [1 2] c1 = leader in term 3, log entries of terms 1 and 2, 1 of them committed.

        F = follower.
        """
        t = self.current_term[n]
        terms = " ".join(str(entry.term) for entry in self.log[n].entries)
        if not self.leads(n, t):
            return f"F{t} [{terms}]"
        return f"L{t} [{terms}]" + (f" c{self.committed[t]}" if self.committed[t] > 0 else "")

    @invariant
    def leader_completeness(self) -> bool:
        """What a leader has committed is in the log of every leader of a later term."""
        return all(
            self.agrees(self.leader_log[t], self.leader_log[u], self.committed[t])
            for t in Term
            for u in Term
            if t < u and self.started(u)
        )

    @witness
    def a_leader_follows_a_commit(self) -> bool:
        """An entry is committed, and a later term has a leader."""
        return any(self.committed[t] > 0 and t < u and self.started(u) for t in Term for u in Term)
