"""The exercise of chapter 2: Log Matching with one entry per message. Write the missing lemma."""

from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.language import (
    Map,
    Protocol,
    Scope,
    Seq,
    Set,
    action,
    invariant,
    lemma,
    record,
    require,
)
from ionian.spec.raft import Node

Log = Seq[Index, Term]


@record
class Append:
    """The leader of `term` sends its entry at `index`, with the term of the entry before it."""

    term: Term
    index: Index
    entry_term: Term
    prev_term: Term


class SingleEntries(Protocol):
    """Each term has one log, and sends it entry by entry. An entry is only its term."""

    default_scope = Scope(node=2, term=2, index=2)
    order = (Term, Node, Index)
    theorems = ("log_matching",)

    log: Map[Node, Log]
    leader_log: Map[Term, Log]
    """The log of the term. It is empty until the term has a leader."""
    messages: Set[Append]

    def init(self) -> None:
        """All logs are empty."""
        self.log = Map({n: Seq.empty(Index) for n in Node})
        self.leader_log = Map({t: Seq.empty(Index) for t in Term})
        self.messages = Set()

    @action
    def append(self, n: Node, t: Term) -> None:
        """The log of term t gets an entry. If it was empty, it begins with the log of node n."""
        require(t > 0)
        if self.leader_log[t].last == 0:
            self.leader_log[t] = self.log[n]
        self.leader_log[t] = self.leader_log[t].append(t)

    @action
    def send(self, t: Term, i: Index) -> None:
        """The leader of term t sends its entry i."""
        log = self.leader_log[t]
        require(0 < i <= log.last)
        self.messages |= {Append(t, i, log[i], self.term_before(log, i))}

    @action
    def receive(self, n: Node, m: Append) -> None:
        """Node n makes the consistency check, and replaces the rest of its log with the entry."""
        require(m in self.messages and m.index > 0 and m.index - 1 <= self.log[n].last)
        require(self.term_before(self.log[n], m.index) == m.prev_term)
        self.log[n] = self.log[n].part(1, m.index - 1).append(m.entry_term)

    def term_before(self, log: Log, i: Index) -> Term:
        """The term of the entry before index i, or 0 if there is none."""
        return Term(0) if i <= 1 else log[i - 1]

    def agrees(self, log: Log, other: Log, last: Index) -> bool:
        """Whether the other log has all entries of a log up to an index."""
        return all(j <= other.last and log[j] == other[j] for j in log.indices() if j <= last)

    @invariant
    def log_matching(self) -> bool:
        """Two logs with the same term at an index are equal up to there."""
        return all(
            self.agrees(self.log[n], self.log[p], i)
            for n in Node
            for p in Node
            for i in self.log[n].indices()
            if i <= self.log[p].last and self.log[n][i] == self.log[p][i]
        )

    @lemma("logs")
    def logs_follow_leaders(self) -> bool:
        """Up to each of its entries, a node's log equals the log of the entry's term."""
        return all(
            self.agrees(self.log[n], self.leader_log[self.log[n][i]], i)
            for n in Node
            for i in self.log[n].indices()
        )

    @lemma("logs")
    def leader_logs_follow_leaders(self) -> bool:
        """Up to each of its entries, a term's log equals the log of the entry's term."""
        return all(
            self.agrees(self.leader_log[t], self.leader_log[self.leader_log[t][i]], i)
            for t in Term
            for i in self.leader_log[t].indices()
        )

    @lemma("exercise")
    def your_lemma(self) -> bool:
        """What each message in `messages` says about the log of its term."""
        return True  # Replace this line.
