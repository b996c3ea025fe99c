"""History variables for the proof of DeployedRaft, and the definitions that its lemmas use."""

from ionian.proofs.raft.proof import RaftProof
from ionian.spec.abstract.replicated_log import Entry, Index, Term, Value
from ionian.spec.language import History, Map, Option, Seq, Set, action, inline, record
from ionian.spec.raft import Node, RequestVote, Role
from ionian.spec.raft_family.deployed_raft import DeployedRaft
from ionian.spec.raft_family.members import Configuration, all_nodes


@record
class Count:
    """A commit record: the leader of `term` raised its commit point above `after`.

    It did so because a quorum had entry `by`. Its log then ended at `end`, and the configuration
    there defined the quorums.
    """

    term: Term
    after: Index
    by: Index
    end: Index


class DeployedHistory(RaftProof, DeployedRaft, chapter=True):
    """DeployedRaft with the history and the lemmas of Raft, and more history."""

    # `vote_in_silence`, `share_snapshot` and changing quorums make these false.
    dropped_lemmas = (
        "remembered_vote_was_cast",
        "append_entries_come_from_leaders",
        "winner_has_choosable",
    )

    electors: History[Map[Term, Set[Node]]]
    """The nodes whose votes elected the leader of a term."""
    elected_in: History[Map[Term, Configuration]]
    """The configuration of a term's leader at its election."""
    began: History[Map[Term, Index]]
    """The length of the log of a term's leader at its election."""
    spoiler: History[Map[tuple[Term, Index], Term]]
    """The first later term whose leader lacks the entry of this term at this index, or 0."""
    shared: History[Map[Term, Index]]
    """The length of the common prefix of a term's `leader_log` and the committed log."""
    chosen: History[Map[tuple[Term, Index], Option[Configuration]]]
    """The change that a term's leader appended while nothing after this index was committed."""
    counts: History[Set[Count]]
    """The commit records: one for each time that a leader raised its commit point."""
    reason: History[Map[Index, Count]]
    """The commit record of the earliest term that committed the entry after an index."""

    def init(self) -> None:
        """There are no elections, commits or membership changes yet."""
        super().init()
        self.electors = Map({t: Set() for t in Term})
        self.elected_in = Map({t: all_nodes() for t in Term})
        self.began = Map({t: Index(0) for t in Term})
        self.spoiler = Map({(t, i): Term(0) for t in Term for i in Index})
        self.shared = Map({t: Index(0) for t in Term})
        self.chosen = Map({(t, i): None for t in Term for i in Index})
        self.counts = Set()
        self.reason = Map({i: Count(Term(0), Index(0), Index(0), Index(0)) for i in Index})

    @action
    def handle_request_vote(self, n: Node, m: RequestVote) -> None:
        """Only a granted request is a vote, whatever `voted_for` says."""
        earlier = self.votes.copy()
        super().handle_request_vote(n, m)
        if not self.grants_vote(n, m):
            self.votes = earlier

    @action
    def become_leader(self, n: Node) -> None:
        """Record the election, and the entries that the new leader lacks."""
        voters = self.votes_granted[n]
        super().become_leader(n)
        u = self.current_term[n]
        self.electors[u] = voters
        self.elected_in[u] = self.latest_configuration(n)
        self.began[u] = self.log[n].last
        self.shared[u] = min(self.shared[self.last_term(n)], self.log[n].last)
        self.spoiler = Map(
            {
                (t, i): u
                if t < u and i > 0 and self.intact(t, i, u) and not self.has(self.log[n], i, t)
                else self.spoiler[t, i]
                for t in Term
                for i in Index
            }
        )

    @action
    def change_members(self, n: Node, v: Value, voters: Set[Node], joint: bool) -> None:
        """The log of the term grows, and its leader has chosen a membership change."""
        end = self.log[n].last
        super().change_members(n, v, voters, joint)
        u = self.current_term[n]
        self.leader_log[u] = self.log[n]
        self.acked[n, u] = self.log[n].last
        choice = self.configuration[u, self.log[n].last]
        before = self.configuration_at(n, end)
        for i in Index:
            if choice != before and self.commit_index[n] <= i <= end and self.chosen[u, i] is None:
                self.chosen[u, i] = choice

    @inline(uses=("own_entries_end_the_log",))
    def commit_next_entry(self, n: Node, i: Index) -> None:
        """Add a commit record, and note which logs have the newly committed entry."""
        point = self.commit_point[self.current_term[n]].index
        length = self.committed.last
        super().commit_next_entry(n, i)
        self.add_commit_record(n, i, point, length)

    @inline
    def add_commit_record(self, n: Node, i: Index, point: Index, length: Index) -> None:
        """Record a commit of node n. The commit point and the committed log's length were these."""
        if point < self.commit_index[n]:
            self.counts |= {Count(self.current_term[n], point, i, self.log[n].last)}
            self.reason[point] = Count(self.current_term[n], point, i, self.log[n].last)
        if length < self.commit_index[n]:
            author = self.log[n][self.commit_index[n]].term
            self.shared = Map(
                {
                    w: self.commit_index[n]
                    if self.has(self.leader_log[w], self.commit_index[n], author)
                    else self.shared[w]
                    for w in Term
                }
            )

    @inline(
        uses=(
            "logs_follow_leaders",
            "own_entries_end_the_log",
            "votes_within_terms",
            "leader_was_elected",
            "election_safety",
        )
    )
    def rely_on_disk(self, n: Node, i: Index) -> None:
        """A node that relies on an entry of its term acknowledges it, if it has not done so yet.

        After `store_in_silence`, a follower has entries that no reply has acknowledged.
        """
        super().rely_on_disk(n, i)
        t = self.current_term[n]
        self.acked[n, t] = max(
            self.acked[n, t], i if i > 0 and self.has(self.log[n], i, t) else Index(0)
        )

    @action
    def lose_unwritten(self, n: Node, last: Index) -> None:
        """The leader has acknowledged only what it has written."""
        super().lose_unwritten(n, last)
        self.acked[n, self.current_term[n]] = last

    @action
    def acknowledge_committed(self, n: Node) -> None:
        """The node acknowledges the log of its term up to its commit index."""
        super().acknowledge_committed(n)
        self.pass_on(n, self.commit_index[n])
        self.acked[n, self.current_term[n]] = max(
            self.acked[n, self.current_term[n]], self.commit_index[n]
        )

    def pass_on(self, n: Node, last: Index) -> None:
        """Begin the log of a term without a leader.

        Whoever wins the term will have these committed entries.
        """
        if not self.started(self.current_term[n]):
            self.leader_log[self.current_term[n]] = self.leader_log[self.current_term[n]].extend(
                self.log[n].window(Index(0), last)
            )

    # --- Definitions

    def intact(self, t: Term, i: Index, u: Term) -> bool:
        """Whether all leaders after term t, up to term u, have an entry of term t at index i."""
        return self.spoiler[t, i] == 0 or u < self.spoiler[t, i]

    def wins(self, n: Node) -> bool:
        """Whether node n is a candidate with enough votes."""
        return self.role[n] == Role.CANDIDATE and self.has_quorum(n, self.votes_granted[n])

    def may_count(self, n: Node, i: Index) -> bool:
        """Whether node n is leader, and knows that a quorum has entry i of its own term."""
        return (
            self.role[n] == Role.LEADER
            and self.log[n][i].term == self.current_term[n]
            and self.decides(
                Set({p for p in Node if p == n or i <= self.match_index[n, p]}),
                self.latest_configuration(n),
            )
        )

    @inline
    def has_quorum_for_entry(self, n: Node, i: Index) -> bool:
        """Whether entry i of node n is of the node's term, and a quorum has it in this term.

        Then n may commit the entry, whatever its role. The quorums are those of its own log.
        """
        is_of_its_term = self.log[n][i].term == self.current_term[n]
        return is_of_its_term and self.has_quorum(n, self.holders_in_term(n, i))

    @inline
    def uses_leaders_quorums(self, n: Node) -> bool:
        """Whether node n leads, or its log ends in its term, at or after the commit point.

        The configuration of such a node is one that the term's leader has used since that point.
        """
        t = self.current_term[n]
        return self.role[n] == Role.LEADER or (
            self.log[n].last > 0
            and self.last_term(n) == t
            and self.commit_point[t].index <= self.log[n].last
        )

    @inline
    def has_stored(self, v: Node, t: Term, i: Index) -> bool:
        """Whether node v has acknowledged term t's log up to i, and no crash can undo that."""
        return i <= self.acked[v, t] and (
            self.role[v] != Role.LEADER or self.current_term[v] != t or i <= self.counted[v]
        )

    def began_by(self, u: Term, t: Term) -> bool:
        """Whether the leader of term u was elected with no entry of a later term than t."""
        return self.began[u] == 0 or self.leader_log[u][self.began[u]].term <= t

    def counted_in(self, x: Count) -> Configuration:
        """The configuration that defined the quorum of a commit record."""
        return self.configuration_from(x.term, x.end)

    def term_in(self, log: Seq[Index, Entry], i: Index) -> Term:
        """The term of an entry, 0 before the first."""
        return Term(0) if i == 0 else log[i].term

    def configuration_in(self, log: Seq[Index, Entry], i: Index) -> Configuration:
        """The latest configuration in a log up to an index."""
        return self.configuration_from(self.term_in(log, i), i)

    def point_is_older(self, t: Term) -> bool:
        """Always true.

        In a goal, it makes the prover give a name to the term of the entry at a commit point.
        """
        return (
            self.commit_point[t].index == 0 or self.committed[self.commit_point[t].index].term <= t
        )
