"""What liveness needs beyond the safety proof of Raft: messages in flight, and further lemmas.

The spec keeps each message for ever. Fairness for such a message would deliver it again and again,
so a single refusal would do the whole back-off. Here a message is due once for each time it is
sent, and only a due message must arrive. No guard reads these variables.
"""

from ionian.proofs.raft.proof import RaftProof
from ionian.spec.abstract.replicated_log import Index, Term, Value
from ionian.spec.language import History, Quorum, Set, action, lemma, quorums, record
from ionian.spec.raft import AppendEntries, AppendReply, Node, RequestVote, Role
from ionian.spec.raft_family.pre_vote import RaftWithPreVote

ABOUT_VOTES = (
    "candidates_have_asked",
    "contenders_chose_themselves",
    "requests_show_the_log",
    "requests_show_a_vote",
    "append_entries_show_a_vote",
    "vote_replies_within_terms",
    "append_replies_within_terms",
)
ABOUT_ENTRIES = (
    "state_matches_role",
    "next_index_within_log",
    "matched_requests_are_stored",
    "leaders_send_alone",
    "quorums_know_leaders",
    "leader_was_elected",
    "election_safety",
    "append_replies_within_terms",
)


@record
class Sending:
    """The leader of a term has sent its entries after `prev`, up to `last`, to a peer."""

    term: Term
    peer: Node
    prev: Index
    last: Index


class RaftLemmas(RaftProof, RaftWithPreVote):
    """Raft with the history and the lemmas for its liveness proofs."""

    theorems = (  # type: ignore[assignment]  # a longer tuple than that of the base class
        *RaftProof.theorems,
        "matched_requests_are_stored",
        "leaders_send_alone",
        "quorums_know_leaders",
    )

    due_requests: History[Set[Sending]]
    """The AppendEntries that have not arrived since they were last sent."""
    due_replies: History[Set[AppendReply]]
    """The replies that have not reached the leader since they were last sent."""

    def init(self) -> None:
        """Nothing is in flight."""
        super().init()
        self.due_requests = Set()
        self.due_replies = Set()

    @action
    def append_entries(self, n: Node, peer: Node, last: Index) -> None:
        """The request is in flight."""
        super().append_entries(n, peer, last)
        prev = self.next_index[n, peer] - 1
        self.due_requests |= {Sending(self.current_term[n], peer, prev, last)}

    @action
    def handle_append_entries(self, n: Node, m: AppendEntries) -> None:
        """The request has arrived, and the reply is in flight."""
        stored = m.term >= self.current_term[n] and self.follows_on(n, m)
        super().handle_append_entries(n, m)
        self.due_requests -= {Sending(m.term, n, m.prev_log_index, m.entries.last)}
        if stored:
            self.due_replies |= {AppendReply(self.current_term[n], n, True, m.entries.last)}
        else:
            self.due_replies |= {AppendReply(self.current_term[n], n, False, Index(0))}

    @action
    def handle_append_reply(self, n: Node, m: AppendReply) -> None:
        """The reply has arrived, if the leader of its term took it."""
        super().handle_append_reply(n, m)
        if self.role[n] == Role.LEADER:
            self.due_replies -= {m}

    @action
    def open_term(self, n: Node, v: Value) -> None:
        """The log of the term grows, as it does with a client's command."""
        super().open_term(n, v)
        self.leader_log[self.current_term[n]] = self.log[n]
        self.acked[n, self.current_term[n]] = self.log[n].last

    # --- Definitions

    def leads(self, n: Node, t: Term) -> bool:
        """Whether n is leader in term t."""
        return self.role[n] == Role.LEADER and self.current_term[n] == t

    def is_highest(self, t: Term, q: Quorum[Node]) -> bool:
        """Whether no member of q is in a later term than t."""
        return all(self.current_term[p] <= t for p in q)

    def prefers_other(self, p: Node, n: Node) -> bool:
        """Whether p has voted for a node other than n."""
        return self.voted_for[p] is not None and self.voted_for[p] != n

    def is_free(self, p: Node, n: Node) -> bool:
        """Whether the term and the vote of p let it vote for n, in the term of n."""
        if self.current_term[p] == self.current_term[n]:
            return not self.prefers_other(p, n)
        return self.current_term[p] < self.current_term[n]

    def has_best_log(self, n: Node, q: Quorum[Node]) -> bool:
        """Whether the log of n is at least as up to date as all logs of q."""
        return all(self.has_log_as_recent(n, p) for p in q)

    # --- Elections

    @lemma("progress")
    def candidates_have_asked(self) -> bool:
        """A candidate has sent a RequestVote for its term and its log, and counts its own vote."""
        return all(
            RequestVote(self.current_term[n], n, self.log[n].last, self.last_term(n))
            in self.vote_requests
            and n in self.votes_granted[n]
            for n in Node
            if self.role[n] == Role.CANDIDATE
        )

    @lemma("progress")
    def contenders_chose_themselves(self) -> bool:
        """A candidate or leader has voted for itself."""
        return all(self.voted_for[n] == n for n in Node if self.role[n] != Role.FOLLOWER)

    @lemma("progress")
    def requests_show_a_vote(self) -> bool:
        """The sender of a RequestVote has voted for itself, or is in a later term."""
        return all(self.has_stood(m.candidate, m.term) for m in self.vote_requests)

    @lemma("progress", uses=("contenders_chose_themselves",))
    def append_entries_show_a_vote(self) -> bool:
        """The sender of an AppendEntries has voted for itself and won, or is in a later term."""
        return all(
            self.has_stood(m.leader, m.term)
            and (m.term < self.current_term[m.leader] or self.role[m.leader] != Role.CANDIDATE)
            for m in self.append_requests
        )

    def has_stood(self, n: Node, t: Term) -> bool:
        """Whether n has voted for itself in term t, as far as its state can tell."""
        return t < self.current_term[n] or (self.current_term[n] == t and self.voted_for[n] == n)

    @lemma("progress")
    def vote_replies_within_terms(self) -> bool:
        """A voter has reached the term of its reply."""
        return all(m.term <= self.current_term[m.voter] for m in self.vote_replies)

    @lemma("progress")
    def append_replies_within_terms(self) -> bool:
        """A follower has reached the term of its reply."""
        return all(m.term <= self.current_term[m.follower] for m in self.append_replies)

    # --- Replication

    @lemma(
        "progress",
        uses=(
            "replies_acknowledge",
            "acked_within_leader_log",
            "leader_has_its_log",
            "state_matches_role",
        ),
    )
    def next_index_within_log(self) -> bool:
        """A leader has all entries before `next_index`. So it can always send an AppendEntries."""
        return all(
            i <= self.log[n].last
            for n in Node
            if self.role[n] == Role.LEADER
            for p in Node
            for i in Index
            if i < self.next_index[n, p]
        )

    @lemma(
        "progress",
        uses=(
            "acked_in_reached_terms",
            "acked_within_leader_log",
            "winner_is_first",
            "no_leader_no_log",
            "leader_has_its_log",
            "append_entries_are_slices",
            "append_entries_follow_on",
        ),
    )
    def acknowledged_entries_stay(self) -> bool:
        """A node keeps what it has acknowledged in its current term. So the back-off ends."""
        return all(
            self.has(self.log[n], i, self.leader_log[t][i].term)
            for t in Term
            for n in Node
            if self.current_term[n] <= t
            for i in self.leader_log[t].indices()
            if i <= self.acked[n, t]
        )

    @lemma(
        "progress",
        uses=(
            "acknowledged_entries_stay",
            "matches_are_acknowledged",
            "acked_within_leader_log",
            "append_entries_show_the_entry_before",
        ),
    )
    def matched_requests_are_stored(self) -> bool:
        """A follower refuses no AppendEntries of its leader that begins within `match_index`."""
        return all(
            self.follows_on(p, m)
            for m in self.append_requests
            for n in Node
            if self.role[n] == Role.LEADER and self.current_term[n] == m.term
            for p in Node
            if self.current_term[p] <= m.term and m.prev_log_index <= self.match_index[n, p]
        )

    @lemma(
        "progress",
        uses=("append_entries_come_from_leaders", "leader_was_elected", "election_safety"),
    )
    def leaders_send_alone(self) -> bool:
        """A leader is the sender of each AppendEntries of its term."""
        return all(
            m.leader == n
            for m in self.append_requests
            for n in Node
            if self.role[n] == Role.LEADER and self.current_term[n] == m.term
        )

    @lemma(
        "progress",
        uses=("append_entries_come_from_leaders", "leaders_were_elected", "votes_within_terms"),
    )
    def quorums_know_leaders(self) -> bool:
        """Each quorum has a member that has reached the term of an AppendEntries."""
        return all(
            any(m.term <= self.current_term[p] for p in q)
            for m in self.append_requests
            for q in quorums(Node)
        )
