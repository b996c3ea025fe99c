"""History variables for the proof of Raft.

They record all votes, the log of each term's leader, acknowledgements, and commitments.

The parser of the language rejects a guard or a real variable that reads them, so the protocol is
still that of `spec/raft.py`.
"""

from ionian.spec.abstract.replicated_log import Entry, Index, Term, Value
from ionian.spec.language import History, Map, Quorum, Seq, Set, action, inline, is_quorum, record
from ionian.spec.raft import AppendEntries, Node, Raft, RequestVote, Role


@record
class Vote:
    """A vote of a node for a candidate in a term. A candidate votes for itself."""

    term: Term
    voter: Node
    candidate: Node


@record
class CommitPoint:
    """How far the log is committed, and why.

    It is committed up to `index`, because a quorum has acknowledged entry `by` of the leader of
    `term`.
    """

    term: Term
    index: Index
    by: Index


class RaftHistory(Raft):
    """Raft with the history variables of its proof, and the definitions that its lemmas use."""

    votes: History[Set[Vote]]
    """Every vote ever cast."""
    leader_log: History[Map[Term, Seq[Index, Entry]]]
    """The log of each term's leader, up to the end of its leadership."""
    acked: History[Map[tuple[Node, Term], Index]]
    """The index up to which a node has acknowledged the log of a term's leader, in that term.
    """
    commit_point: History[Map[Term, CommitPoint]]
    """The highest commit index that a leader of this or an earlier term has reached."""

    def init(self) -> None:
        """No votes, no leaders, no entries."""
        super().init()
        self.votes = Set()
        self.leader_log = Map({t: Seq.empty(Index) for t in Term})
        self.acked = Map({(n, t): Index(0) for n in Node for t in Term})
        self.commit_point = Map({t: CommitPoint(Term(0), Index(0), Index(0)) for t in Term})

    @action
    def timeout(self, n: Node) -> None:
        """A candidate votes for itself."""
        super().timeout(n)
        self.votes |= {Vote(self.current_term[n], n, n)}

    @action
    def handle_request_vote(self, n: Node, m: RequestVote) -> None:
        """A node that grants a RequestVote casts a vote."""
        super().handle_request_vote(n, m)
        if self.current_term[n] == m.term and self.voted_for[n] == m.candidate:
            self.votes |= {Vote(self.current_term[n], n, m.candidate)}

    @action
    def become_leader(self, n: Node) -> None:
        """The new leader's log becomes the log of its term."""
        super().become_leader(n)
        self.leader_log[self.current_term[n]] = self.log[n]
        self.acked[n, self.current_term[n]] = self.log[n].last

    @action
    def client_request(self, n: Node, v: Value) -> None:
        """The log of the term grows with the leader's log."""
        super().client_request(n, v)
        self.leader_log[self.current_term[n]] = self.log[n]
        self.acked[n, self.current_term[n]] = self.log[n].last

    @action
    def handle_append_entries(self, n: Node, m: AppendEntries) -> None:
        """A follower that accepts a request acknowledges the log up to the request's last entry."""
        accepts = m.term >= self.current_term[n] and self.follows_on(n, m)
        super().handle_append_entries(n, m)
        if accepts:
            self.acked[n, m.term] = max(self.acked[n, m.term], m.entries.last)

    @inline
    def append_next_entry(self, n: Node, v: Value) -> None:
        """The history of `client_request`. That action has its own, as a variant may replace it."""
        super().append_next_entry(n, v)
        self.leader_log[self.current_term[n]] = self.log[n]
        self.acked[n, self.current_term[n]] = self.log[n].last

    @inline(uses=("logs_follow_leaders", "leader_has_its_log"))
    def commit_next_entry(self, n: Node, i: Index) -> None:
        """A commitment counts for this and all later terms."""
        super().commit_next_entry(n, i)
        self.raise_commit_points(n, i)

    @inline
    def raise_commit_points(self, n: Node, i: Index) -> None:
        """Record that node n has reached its commit index because a quorum holds entry i."""
        for t in Term:
            if self.current_term[n] <= t and self.commit_point[t].index < self.commit_index[n]:
                self.commit_point[t] = CommitPoint(self.current_term[n], self.commit_index[n], i)

    # --- Definitions

    def started(self, t: Term) -> bool:
        """Whether term t has had a leader."""
        return any(x.term == t for x in self.leaders)

    def has(self, log: Seq[Index, Entry], i: Index, t: Term) -> bool:
        """Whether a log has an entry of term t at index i."""
        return i <= log.last and log[i].term == t

    def agrees(self, log: Seq[Index, Entry], other: Seq[Index, Entry], last: Index) -> bool:
        """Whether the other log has all entries of a log up to an index."""
        return all(j <= other.last and log[j] == other[j] for j in log.indices() if j <= last)

    @inline
    def holders_in_term(self, n: Node, i: Index) -> Set[Node]:
        """Node n, and the nodes that have acknowledged index i in its current term.

        The nodes that a leader has counted are among these (`matches_are_acknowledged`). They are
        named too, so that the lemmas apply to the guard of `advance_commit` without that step.
        """
        return Set(
            {
                v
                for v in Node
                if v == n
                or i <= self.acked[v, self.current_term[n]]
                or (self.role[n] == Role.LEADER and i <= self.match_index[n, v])
            }
        )

    @inline
    def has_quorum_for_entry(self, n: Node, i: Index) -> bool:
        """Whether entry i of node n is of the node's term, and a quorum has it in this term.

        Then n may commit the entry, whatever its role, and however it knows of that quorum.
        """
        is_of_its_term = self.log[n][i].term == self.current_term[n]
        return is_of_its_term and is_quorum(self.holders_in_term(n, i), Node)

    def choosable(self, t: Term, i: Index, q: Quorum[Node]) -> bool:
        """Whether quorum q has acknowledged term t's log up to i, or still can.

        A member still can while it is not in a later term. In Figure 8, a majority stores an entry
        only in a later term, so that entry is not choosable.
        """
        return all(i <= self.acked[v, t] or self.current_term[v] <= t for v in q)
