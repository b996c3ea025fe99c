"""Raft: leader election and log replication, Figure 2 of the Raft paper.

Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended Version)"
(2014); sections and figures below are those of this paper. Messages form grow-only sets: any of
them may be delivered any number of times, in any order, or never. A step is one event at one node,
handled to completion as Figure 2 says. `docs/reference/specs.md` lists where the paper leaves a
choice, and where this spec differs from it.

Each safety rule has a name, so that `ionian break` can remove it and show what goes wrong. A guard
names its rule with `rule=`, and other code with `in_force(name)`, which is true unless that rule
has been removed. So read `x or not in_force(...)` as `x`.
"""

from enum import Enum
from typing import ClassVar

from ionian.spec.abstract.replicated_log import Entry, Index, ReplicatedLog, Term, Value
from ionian.spec.language import (
    History,
    Map,
    Option,
    Protocol,
    Recovery,
    Scope,
    Seq,
    Set,
    Sort,
    ThoroughScope,
    Volatile,
    Window,
    action,
    action_property,
    column,
    constraint,
    first,
    in_force,
    inline,
    invariant,
    is_quorum,
    record,
    refines,
    require,
    witness,
)


class Node(Sort):
    """A node of the cluster."""


class Role(Enum):
    """A node's role in its current term (section 5.1, Figure 4)."""

    FOLLOWER = 0
    CANDIDATE = 1
    LEADER = 2


@record
class RequestVote:
    """A candidate asks all nodes for their votes (Figure 2, RequestVote RPC, arguments)."""

    term: Term
    candidate: Node
    last_log_index: Index
    last_log_term: Term


@record
class VoteReply:
    """A node answers a candidate (RequestVote RPC, results).

    The reply names both the voter and the candidate.
    """

    term: Term
    voter: Node
    candidate: Node
    vote_granted: bool


@record
class AppendEntries:
    """A leader replicates entries, or none as a heartbeat (AppendEntries RPC, arguments)."""

    term: Term
    leader: Node
    prev_log_index: Index
    prev_log_term: Term
    entries: Window[Index, Entry]
    leader_commit: Index


@record
class AppendReply:
    """A follower answers the leader (AppendEntries RPC, results).

    match_index says which request it answers. It is 0 on failure.
    """

    term: Term
    follower: Node
    success: bool
    match_index: Index


@record
class Leadership:
    """Records that a node was elected in a term."""

    term: Term
    node: Node


def _commands_in(sent: Window[Index, Entry]) -> str:
    """The entries of a request, as a counterexample shows them."""
    return ", ".join(str(entry.value) for entry in sent.entries) or "no entries"


def _entry_at(log: Seq[Index, Entry], i: Index) -> str:
    """An entry of a log, as a counterexample shows it."""
    return f"entry {i}: {log[i].value} (term {log[i].term})"


class Raft(Protocol):
    """Each term's leader replicates its log, and commits an entry only if a majority holds it."""

    current_term: Map[Node, Term]
    """Latest term that the node has seen."""
    role: Volatile[Map[Node, Role]]
    """Follower, candidate or leader."""
    voted_for: Map[Node, Option[Node]]
    """The candidate that received the node's vote in its current term."""
    log: Map[Node, Seq[Index, Entry]]
    """The node's log."""
    commit_index: Volatile[Map[Node, Index]]
    """Highest position known to be committed."""
    votes_granted: Volatile[Map[Node, Set[Node]]]
    """On candidates: the nodes that voted for it in its current term."""
    next_index: Volatile[Map[tuple[Node, Node], Index]]
    """On leaders: the next position to send to each other node (0 where the node does not lead)."""
    match_index: Volatile[Map[tuple[Node, Node], Index]]
    """On leaders: the highest position that each other node has acknowledged in this term."""
    vote_requests: Set[RequestVote]
    """All RequestVote requests ever sent."""
    vote_replies: Set[VoteReply]
    """All RequestVote replies ever sent."""
    append_requests: Set[AppendEntries]
    """All AppendEntries requests ever sent."""
    append_replies: Set[AppendReply]
    """All AppendEntries replies ever sent."""
    leaders: History[Set[Leadership]]
    """Every election ever won."""
    committed: History[Seq[Index, Entry]]
    """The entries in the order in which leaders first committed them."""
    commit_terms: History[Seq[Index, Term]]
    """For each committed entry, the term of the leader that committed it."""

    def init(self) -> None:
        """All nodes start as followers with an empty log, and no message has been sent."""
        self.current_term = Map({n: Term(0) for n in Node})
        self.role = Map({n: Role.FOLLOWER for n in Node})
        self.voted_for = Map({n: None for n in Node})
        self.log = Map({n: Seq.empty(Index) for n in Node})
        self.commit_index = Map({n: Index(0) for n in Node})
        self.votes_granted = Map({n: Set() for n in Node})
        self.next_index = Map({(n, p): Index(0) for n in Node for p in Node})
        self.match_index = Map({(n, p): Index(0) for n in Node for p in Node})
        self.vote_requests = Set()
        self.vote_replies = Set()
        self.append_requests = Set()
        self.append_replies = Set()
        self.leaders = Set()
        self.committed = Seq.empty(Index)
        self.commit_terms = Seq.empty(Index)

    # --- Leader election (section 5.2)

    @action("{n} starts an election in term {self.current_term[n]}")
    def timeout(self, n: Node) -> None:
        """Node n times out and starts an election (section 5.2; Figure 2, Candidates).

        It has not heard from a leader for too long.
        """
        # A leader has no election timeout. A candidate whose election has failed times out
        # again, and starts another one.
        require(self.role[n] != Role.LEADER)
        self.current_term[n] = self.current_term[n] + 1
        self.role[n] = Role.CANDIDATE
        self.voted_for[n] = n
        self.votes_granted[n] = Set({n})
        self.vote_requests |= {
            RequestVote(self.current_term[n], n, self.log[n].last, self.last_term(n))
        }

    @action("{m.candidate} -> {n}  RequestVote, term {m.term}")
    def handle_request_vote(self, n: Node, m: RequestVote) -> None:
        """Node n answers a candidate (Figure 2, RequestVote RPC, receiver implementation)."""
        require(m in self.vote_requests)
        # A candidate does not ask itself.
        require(n != m.candidate)
        self.observe_term(n, m.term)
        granted = self.grants_vote(n, m)
        if granted:
            self.voted_for[n] = m.candidate
        # A denial in the candidate's own term tells it no more than a lost reply does,
        # so none is recorded.
        if granted or m.term < self.current_term[n]:
            self.vote_replies |= {VoteReply(self.current_term[n], n, m.candidate, granted)}

    @action("{m.voter} -> {n}  vote {'granted' if m.vote_granted else 'denied'}, term {m.term}")
    def handle_vote_reply(self, n: Node, m: VoteReply) -> None:
        """Candidate n counts a vote, or learns of a later term (section 5.2)."""
        require(m in self.vote_replies)
        # A reply goes to the node that asked.
        require(m.candidate == n)
        # A vote cast in an earlier term is not for this election.
        require(m.term >= self.current_term[n], rule="ignore stale-term messages")
        # A later term makes any receiver step down. Otherwise a reply has an effect only if it
        # grants a vote to a candidate.
        require(
            m.term > self.current_term[n] or (self.role[n] == Role.CANDIDATE and m.vote_granted)
        )
        self.observe_term(n, m.term)
        if self.role[n] == Role.CANDIDATE:
            self.votes_granted[n] |= {m.voter}

    @action("{n} WINS the election of term {self.current_term[n]}")
    def become_leader(self, n: Node) -> None:
        """Candidate n wins the election (section 5.2; Figure 2, Leaders).

        It sets up what Figure 2 calls the volatile state on leaders.
        """
        require(self.role[n] == Role.CANDIDATE)
        # Two majorities share a node, and a node votes once per term, so a term has one leader.
        require(self.has_quorum(n, self.votes_granted[n]), rule="leader needs a majority of votes")
        self.role[n] = Role.LEADER
        self.votes_granted[n] = Set()
        for p in Node:
            if p != n:
                self.next_index[n, p] = self.log[n].last + 1
        self.leaders |= {Leadership(self.current_term[n], n)}

    # --- Log replication (section 5.3)

    @action("client -> {n}  {v} (term {self.current_term[n]})")
    def client_request(self, n: Node, v: Value) -> None:
        """Leader n appends a client's command to its log (section 5.3; Figure 2, Leaders)."""
        # Followers redirect clients to the leader.
        require(self.role[n] == Role.LEADER)
        self.log[n] = self.log[n].append(Entry(self.current_term[n], v))

    @action(
        "{n} sends AppendEntries: "
        "{_commands_in(self.log[n].window(self.next_index[n, peer] - 1, last))}"
    )
    def append_entries(self, n: Node, peer: Node, last: Index) -> None:
        """Leader n sends AppendEntries to a peer (section 5.3; Figure 2, Leaders).

        The request carries the entries from next_index up to last, or none.
        """
        require(self.role[n] == Role.LEADER)
        # A leader does not replicate to itself.
        require(peer != n)
        prev = self.next_index[n, peer] - 1
        # A request without entries is a heartbeat. No request goes past the end of the log.
        require(prev <= last)
        require(last <= self.log[n].last)
        prev_term = self.term_at(n, prev)
        self.append_requests |= {
            AppendEntries(
                self.current_term[n],
                n,
                prev,
                prev_term,
                self.log[n].window(prev, last),
                self.commit_index[n],
            )
        }

    @action("{m.leader} -> {n}  AppendEntries, term {m.term}: {_commands_in(m.entries)}")
    def handle_append_entries(self, n: Node, m: AppendEntries) -> None:
        """Node n answers a leader (Figure 2, AppendEntries RPC, receiver implementation)."""
        require(m in self.append_requests)
        # A leader does not send to itself.
        require(n != m.leader)
        self.observe_term(n, m.term)
        if m.term < self.current_term[n] and in_force("ignore stale-term messages"):
            # Receiver rule 1: a deposed leader is refused,
            # and learns the later term from the reply.
            self.append_replies |= {AppendReply(self.current_term[n], n, False, Index(0))}
        else:
            # This guard never fails: by Election Safety, no other leader has the same term.
            require(self.role[n] != Role.LEADER)
            # A candidate of the leader's term has lost (section 5.2).
            if self.role[n] == Role.CANDIDATE:
                self.step_down(n)
            if self.follows_on(n, m):
                self.store(n, m)
                self.append_replies |= {AppendReply(self.current_term[n], n, True, m.entries.last)}
            else:
                self.append_replies |= {AppendReply(self.current_term[n], n, False, Index(0))}

    @action(
        "{m.follower} -> {n}  "
        "{'has entries up to ' + str(m.match_index) if m.success else 'refuses AppendEntries'}"
    )
    def handle_append_reply(self, n: Node, m: AppendReply) -> None:
        """Leader n learns which entries a follower has stored (section 5.3; Figure 2, Leaders).

        After a refusal, it tries an earlier entry next.
        """
        require(m in self.append_replies)
        # A node does not reply to itself.
        require(n != m.follower)
        # What a follower held in an earlier term may be overwritten by now.
        require(m.term >= self.current_term[n], rule="ignore stale-term messages")
        # A later term makes any receiver step down. Otherwise only the leader of the reply's term
        # handles the reply.
        require(m.term > self.current_term[n] or self.role[n] == Role.LEADER)
        self.observe_term(n, m.term)
        if self.role[n] == Role.LEADER:
            if m.success:
                # An old reply that arrives late must not lower the indices.
                self.match_index[n, m.follower] = max(
                    self.match_index[n, m.follower], m.match_index
                )
                self.next_index[n, m.follower] = max(
                    self.next_index[n, m.follower], m.match_index + 1
                )
            else:
                # Retry one entry earlier, but never resend what the follower has acknowledged.
                self.next_index[n, m.follower] = max(
                    self.next_index[n, m.follower] - 1, self.match_index[n, m.follower] + 1
                )

    @action("{n} COMMITS {_entry_at(self.log[n], self.commit_index[n])}")
    def advance_commit(self, n: Node, i: Index) -> None:
        """Leader n commits its next entry (sections 5.3 and 5.4.2; Figure 2, Leaders).

        It may do so because a majority holds entry i, which must be of the leader's own term.
        That is this entry or a later one.
        """
        require(self.role[n] == Role.LEADER)
        # Entry i exists, and is not yet committed.
        require(self.commit_index[n] < i)
        require(i <= self.log[n].last)
        # Any later leader needs a vote from a node that holds entry i.
        require(
            self.has_quorum(n, Set({p for p in Node if p == n or i <= self.match_index[n, p]})),
            rule="commit needs a majority",
        )
        # An entry of an earlier term may still be overwritten although a majority holds it
        # (Figure 8).
        require(
            self.log[n][i].term == self.current_term[n],
            rule="commit only entries of the current term",
        )
        self.commit_next_entry(n, i)

    @inline
    def commit_next_entry(self, n: Node, i: Index) -> None:
        """Node n commits its next entry, because a majority holds entry i of the node's term.

        The history records the commit. A variant in which a node commits in another way calls
        this method, too. A node that only learns of a commit just raises its `commit_index`.
        """
        self.commit_index[n] = self.commit_index[n] + 1
        if self.committed.last < self.commit_index[n]:
            self.committed = self.committed.append(self.log[n][self.commit_index[n]])
            self.commit_terms = self.commit_terms.append(self.current_term[n])

    # --- Crashes (section 5.1, persistent and volatile state of Figure 2)

    @action("{n} restarts")
    def restart(self, n: Node) -> None:
        """Node n crashes and restarts with what it had on stable storage.

        It keeps current_term, voted_for and the log.
        """
        # Skip a restart that would change nothing.
        # A follower with commit index 0 has no volatile state to lose.
        require(
            self.role[n] != Role.FOLLOWER
            or self.commit_index[n] > 0
            or not in_force("votes and terms survive a restart")
        )
        self.step_down(n)
        self.commit_index[n] = Index(0)
        # Figure 2 puts the term and the vote on stable storage before a node answers: a forgotten
        # vote could be cast again.
        if not in_force("votes and terms survive a restart"):
            self.current_term[n] = Term(0)
            self.voted_for[n] = None

    # --- Helpers

    def observe_term(self, n: Node, t: Term) -> None:
        """A message of a later term makes n a follower (section 5.1; Figure 2, All Servers)."""
        if t > self.current_term[n]:
            self.current_term[n] = t
            self.voted_for[n] = None
            self.step_down(n)

    def step_down(self, n: Node) -> None:
        """Become a follower and forget what only candidates and leaders need."""
        self.role[n] = Role.FOLLOWER
        self.votes_granted[n] = Set()
        for p in Node:
            self.next_index[n, p] = Index(0)
            self.match_index[n, p] = Index(0)

    @inline
    def append_next_entry(self, n: Node, v: Value) -> None:
        """Leader n appends an entry of its term to its log, as in `client_request`.

        A variant in which a leader appends in another step calls this method. The proof then
        records the entry in its history.
        """
        self.log[n] = self.log[n].append(Entry(self.current_term[n], v))

    def store(self, n: Node, m: AppendEntries) -> None:
        """Store a request's entries and commit index (AppendEntries RPC, receiver rules 3 to 5)."""
        conflict = first(
            i
            for i in m.entries.indices()
            if i <= self.log[n].last and self.log[n][i].term != m.entries[i].term
        )
        if conflict is not None and in_force("truncate on conflict"):
            # Replace the conflicting entry, and all that follow it, with the leader's (rule 3).
            self.log[n] = self.log[n].splice(conflict, m.entries)
        else:
            # Append only entries that are not there yet: an old request must not remove later
            # entries (rule 4).
            self.log[n] = self.log[n].extend(m.entries)
        # Beyond the last entry that the request covers, the log may still differ from the leader's
        # (rule 5).
        covered = (
            m.entries.last if in_force("clamp the leader's commit index") else self.log[n].last
        )
        self.commit_index[n] = max(self.commit_index[n], min(m.leader_commit, covered))

    def grants_vote(self, n: Node, m: RequestVote) -> bool:
        """Whether node n votes for the candidate (RequestVote RPC, receiver rules 1 and 2).

        The node has already brought its term up to date.
        """
        # A node votes only in its current term, because voted_for remembers no earlier one.
        timely = m.term == self.current_term[n] or not in_force("ignore stale-term messages")
        # A second vote in a term could elect a second leader.
        free = (
            self.voted_for[n] is None
            or self.voted_for[n] == m.candidate
            or not in_force("vote once per term")
        )
        # If a majority stored an entry in the entry's term, any log without it loses to theirs.
        complete = self.up_to_date(n, m) or not in_force("candidate's log must be up to date")
        return timely and free and complete

    def up_to_date(self, n: Node, m: RequestVote) -> bool:
        """Whether the candidate's log is at least as up to date as node n's (section 5.4.1)."""
        return m.last_log_term > self.last_term(n) or (
            m.last_log_term == self.last_term(n) and m.last_log_index >= self.log[n].last
        )

    def follows_on(self, n: Node, m: AppendEntries) -> bool:
        """Whether node n holds the entry before those of the request.

        This is the consistency check (AppendEntries RPC, receiver rule 2).
        """
        # A log has no gaps, even if the rule below is removed.
        gapless = m.prev_log_index <= self.log[n].last
        # Equal terms at one position mean equal logs up to it
        # (section 5.3, Log Matching, by induction).
        return gapless and (
            self.term_at(n, m.prev_log_index) == m.prev_log_term
            or not in_force("AppendEntries consistency check")
        )

    def term_at(self, n: Node, i: Index) -> Term:
        """The term of the entry at a position of node n's log, 0 before the first."""
        return Term(0) if i == 0 else self.log[n][i].term

    def last_term(self, n: Node) -> Term:
        """The term of the last entry of node n's log, or 0 if the log is empty."""
        return self.term_at(n, self.log[n].last)

    # --- How counterexamples show a node

    @column
    def summary(self, n: Node) -> str:
        """L3 [1 2] c1 = leader in term 3, log entries of terms 1 and 2, 1 of them committed.

        F = follower, C = candidate.
        """
        terms = [str(entry.term) for entry in self.log[n].entries[-6:]]
        shown = " ".join(terms if len(terms) < 6 else ["..", *terms[-4:]])
        committed = f" c{self.commit_index[n]}" if self.commit_index[n] > 0 else ""
        return f"{self.role[n].name[0]}{self.current_term[n]} [{shown}]{committed}"

    # --- The five properties of Figure 3

    @invariant
    def election_safety(self) -> bool:
        """At most one leader is elected in a term (section 5.2)."""
        return all(x.node == y.node for x in self.leaders for y in self.leaders if x.term == y.term)

    @action_property
    def leader_append_only(self, after: Raft) -> bool:
        """A leader never overwrites or deletes its entries; it only appends (section 5.3)."""
        return all(
            i <= after.log[n].last and after.log[n][i] == self.log[n][i]
            for n in Node
            if self.role[n] == Role.LEADER and after.role[n] == Role.LEADER
            for i in self.log[n].indices()
        )

    @invariant
    def log_matching(self) -> bool:
        """Logs with an entry of the same index and term are identical up to it (section 5.3)."""
        return all(
            self.log[n][j] == self.log[p][j]
            for n in Node
            for p in Node
            if n != p
            for i in self.log[n].indices()
            if i <= self.log[p].last and self.log[n][i].term == self.log[p][i].term
            for j in self.log[n].indices()
            if j <= i
        )

    @invariant
    def leader_completeness(self) -> bool:
        """An entry committed in a term is in the log of every later leader (section 5.4)."""
        return all(
            i <= self.log[n].last and self.log[n][i] == self.committed[i]
            for n in Node
            if self.role[n] == Role.LEADER
            for i in self.committed.indices()
            if self.commit_terms[i] < self.current_term[n]
        )

    @invariant
    def state_machine_safety(self) -> bool:
        """Up to its commit index, a node's log equals the committed log (section 5.4.3).

        So no two nodes apply different entries.
        """
        return all(
            i <= self.committed.last and self.log[n][i] == self.committed[i]
            for n in Node
            for i in self.log[n].indices()
            if i <= self.commit_index[n]
        )

    # --- Monotonicity

    @action_property
    def terms_never_decrease(self, after: Raft) -> bool:
        """A node's term never decreases (section 5.1)."""
        return all(self.current_term[n] <= after.current_term[n] for n in Node)

    @action_property
    def commit_index_never_decreases(self, after: Raft) -> bool:
        """A node's commit index never decreases, except at a restart (Figure 2, commitIndex)."""
        return all(
            self.commit_index[n] <= after.commit_index[n]
            or (after.commit_index[n] == 0 and after.role[n] == Role.FOLLOWER)
            for n in Node
        )

    @action_property
    def committed_only_grows(self, after: Raft) -> bool:
        """An entry that a leader has committed stays committed, at the same index."""
        return all(
            i <= after.committed.last and after.committed[i] == self.committed[i]
            for i in self.committed.indices()
        )

    # --- Consistency of a node's state

    @invariant
    def commit_within_log(self) -> bool:
        """A node's commit index is never beyond the end of its log."""
        return all(self.commit_index[n] <= self.log[n].last for n in Node)

    @invariant
    def log_terms_ordered(self) -> bool:
        """The terms of a log's entries start at 1 and never decrease."""
        return all(
            self.log[n][i].term > 0
            and all(
                self.log[n][j].term <= self.log[n][i].term for j in self.log[n].indices() if j < i
            )
            for n in Node
            for i in self.log[n].indices()
        )

    @invariant
    def state_matches_role(self) -> bool:
        """Only candidates count votes, and only leaders keep match_index and a greater next_index.

        All other nodes have 0 for both indices.
        """
        return all(
            (self.votes_granted[n] == Set() or self.role[n] == Role.CANDIDATE)
            and all(
                self.match_index[n, p] < self.next_index[n, p]
                if self.role[n] == Role.LEADER and p != n
                else self.match_index[n, p] == 0 and self.next_index[n, p] == 0
                for p in Node
            )
            for n in Node
        )

    # --- Witnesses: what must be reachable

    @witness
    def a_leader_is_elected(self) -> bool:
        """Some node becomes leader."""
        return any(self.role[n] == Role.LEADER for n in Node)

    @witness
    def an_election_is_recorded(self) -> bool:
        """The history has an election. Without one, `election_safety` could not fail."""
        return self.leaders != Set()

    @witness
    def an_entry_is_committed(self) -> bool:
        """Some entry is committed."""
        return self.committed.last > 0

    @witness
    def a_follower_learns_of_the_commit(self) -> bool:
        """A follower learns that an entry is committed."""
        # A node that never led this term has committed an entry of it. The leader of a term has
        # voted for itself, and keeps its commit index when it steps down, so it does not count.
        return any(
            i <= self.commit_index[n] and self.log[n][i].term == self.current_term[n]
            for n in Node
            if self.role[n] != Role.LEADER and self.voted_for[n] != n
            for i in self.log[n].indices()
        )

    @witness
    def a_conflicting_suffix_is_truncated(self, after: Raft) -> bool:
        """A follower replaces an entry with the leader's (section 5.3, Figure 7)."""
        return any(
            i > after.log[n].last or after.log[n][i] != self.log[n][i]
            for n in Node
            for i in self.log[n].indices()
            # An entry of the leader's own term cannot conflict, so its loss has another cause.
            if self.log[n][i].term < after.current_term[n]
        )

    @witness
    def an_entry_of_an_earlier_term_is_committed(self) -> bool:
        """A leader commits an entry of an earlier term, through one of its own (section 5.4.2)."""
        return any(self.committed[i].term < self.commit_terms[i] for i in self.committed.indices())

    @witness
    def a_leader_is_deposed(self, after: Raft) -> bool:
        """A leader learns of a later term and steps down (section 5.1)."""
        return any(
            self.role[n] == Role.LEADER and after.role[n] == Role.FOLLOWER
            for n in Node
            if self.current_term[n] < after.current_term[n]
        )

    # --- Constraints that bound a search. Each may hide violations, and applies only if the command
    # line names it.

    @constraint
    def one_candidate_per_term(self) -> bool:
        """In each term at most one node starts an election, so votes are never split."""
        return all(
            x.candidate == y.candidate
            for x in self.vote_requests
            for y in self.vote_requests
            if x.term == y.term
        )

    @constraint
    def elections_are_won(self) -> bool:
        """An election starts only after someone has won every earlier election."""
        return all(
            any(w.term == x.term for w in self.leaders)
            for x in self.vote_requests
            for y in self.vote_requests
            if x.term < y.term
        )

    @constraint
    def one_vote_for_a_candidate(self) -> bool:
        """In each term only one node grants votes, which is enough in a cluster of three."""
        return all(
            x.voter == y.voter
            for x in self.vote_replies
            for y in self.vote_replies
            if x.term == y.term and x.vote_granted and y.vote_granted
        )

    @constraint
    def no_restarts(self) -> bool:
        """No candidate or leader crashes, and no candidate yields to the leader of its term.

        A follower that voted for itself has been a candidate or a leader in this term.
        """
        return all(self.role[n] != Role.FOLLOWER or self.voted_for[n] != n for n in Node)

    @constraint
    def only_earlier_entries_are_sent(self) -> bool:
        """Leaders send no entry of their own term, as if they crashed first (as in Figure 8)."""
        return all(
            m.entries[i].term < m.term for m in self.append_requests for i in m.entries.indices()
        )

    @constraint
    def no_heartbeats_of_new_leaders(self) -> bool:
        """Every AppendEntries includes an entry, or follows one."""
        return all(m.prev_log_index > 0 or m.entries.last > 0 for m in self.append_requests)

    # --- Quorums

    def has_quorum(self, n: Node, supporters: Set[Node]) -> bool:
        """Whether supporters are a quorum."""
        # In Figure 2 all nodes have the same quorums. For membership changes,
        # `spec/raft_family/members.py` replaces this method.
        return is_quorum(supporters, Node)

    # --- Refinement

    @refines(ReplicatedLog)
    def replicated_log(self) -> ReplicatedLog:
        """The agreed log consists of the entries that leaders have committed."""
        return ReplicatedLog.state_of(log=self.committed)

    # --- Recovery: what a quorum must still be able to do, once all messages are lost

    @inline
    def has_live_leader(self, live: Set[Node]) -> bool:
        """Whether a live node leads, in the highest term of the live nodes."""
        return any(
            all(self.current_term[p] <= self.current_term[n] for p in live)
            for n in live
            if self.role[n] == Role.LEADER
        )

    @inline
    def all_learn_of_a_commit(self, live: Set[Node]) -> bool:
        """Whether all live nodes have committed a leader's log, up to an entry of its term."""
        return any(
            all(self.commit_index[p] == self.log[n].last for p in live)
            for n in live
            if self.role[n] == Role.LEADER and self.last_term(n) == self.current_term[n]
        )

    recovery_check: ClassVar[Recovery | None] = Recovery(
        nodes=Node,
        goal="all_learn_of_a_commit",
        messages=("vote_requests", "vote_replies", "append_requests", "append_replies"),
        request="client_request",
        has_leader="has_live_leader",
        timers=("timeout",),
        faults=("restart",),
        addressees=("append_entries(peer)",),
        spare=Scope(term=5),
    )

    # --- Settings of the model checker

    default_scope = Scope(node=3, term=2, index=2, value=1)
    default_reductions = frozenset({"symmetry", "eager"})
    leaves_out = "membership changes, snapshots"
    thorough_scopes = (
        ThoroughScope(
            Scope(term=1, index=1),
            unreduced=True,
            shows=(
                "vote once per term",
                "leader needs a majority of votes",
                "votes and terms survive a restart",
            ),
        ),
        ThoroughScope(
            Scope(term=2, index=1),
            shows=(
                "ignore stale-term messages",
                "candidate's log must be up to date",
                "commit needs a majority",
                "AppendEntries consistency check",
                "truncate on conflict",
                "clamp the leader's commit index",
            ),
        ),
        ThoroughScope(Scope(term=2, index=2)),
        ThoroughScope(
            Scope(term=4, index=1),
            shows=("commit only entries of the current term",),
            by_default=True,
        ),
        # Each of these four shows mistakes that the others miss: a wrong comparison of terms in
        # the consistency check, a replaced command, a quorum of half the nodes, and votes that a
        # candidate keeps for its next election.
        ThoroughScope(Scope(term=3, index=2), by_default=True),
        ThoroughScope(Scope(term=2, index=2, value=2), by_default=True),
        ThoroughScope(Scope(node=4, term=2, index=2), by_default=True),
        ThoroughScope(Scope(node=5, term=2, index=1), by_default=True),
        ThoroughScope(Scope(node=5, term=2, index=2), seconds=10),
        ThoroughScope(Scope(term=3, index=3), seconds=10),
        ThoroughScope(Scope(term=4, index=2), seconds=20),
        # If the proof breaks, random walks look for a run in these. Among five nodes, nearly all
        # walks would split votes or crash, so constraints keep the elections calm.
        *(
            ThoroughScope(
                scope,
                walk=True,
                seconds=15,
                constraints=(
                    "one_candidate_per_term",
                    "elections_are_won",
                    "no_restarts",
                    "no_heartbeats_of_new_leaders",
                ),
            )
            for scope in (Scope(node=5, term=4), Scope(node=5, term=3, index=1))
        ),
        ThoroughScope(Scope(term=4, index=3), walk=True),
        ThoroughScope(Scope(node=5, term=4), walk=True),
        ThoroughScope(Scope(node=2, term=4, index=3, value=2), walk=True, seconds=1),
    )
