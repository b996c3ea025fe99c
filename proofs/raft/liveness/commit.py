"""A stable leader commits its log, even if followers keep restarting and clients keep writing."""

from ionian.proofs.raft.liveness.figure_2 import RaftFigure2
from ionian.proofs.raft.liveness.lemmas import ABOUT_ENTRIES, Sending
from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.language import Quorum, liveness, rises, stage, steps_of
from ionian.spec.raft import AppendEntries, AppendReply, Node, Raft, RequestVote, Role, VoteReply
from ionian.spec.raft_family.pre_vote import RaftWithPreVote


class RaftCommit(RaftFigure2):
    """A leader opens its term, and commits all entries up to one of its term."""

    # --- What would depose the leader

    @steps_of(Raft.timeout)
    def live_timeout(self, live: Quorum[Node], n: Node) -> bool:
        """A live node starts an election."""
        return n in live

    @steps_of(Raft.handle_request_vote)
    def later_request(self, term: Term, live: Quorum[Node], n: Node, m: RequestVote) -> bool:
        """A live node hears of a later term."""
        return n in live and term < m.term

    @steps_of(Raft.handle_vote_reply)
    def later_vote(self, term: Term, live: Quorum[Node], n: Node, m: VoteReply) -> bool:
        """A live node hears of a later term."""
        return n in live and term < m.term

    @steps_of(Raft.handle_append_reply)
    def later_reply(self, term: Term, live: Quorum[Node], n: Node, m: AppendReply) -> bool:
        """A live node hears of a later term."""
        return n in live and term < m.term

    @steps_of(RaftWithPreVote.refuse_pre_vote)
    def later_refusal(self, term: Term, live: Quorum[Node], n: Node, voter: Node) -> bool:
        """A live node hears of a later term."""
        return n in live and term < self.current_term[voter]

    LATER_TERMS = (live_timeout, later_request, later_vote, later_reply, later_refusal)

    # --- The fair steps

    @steps_of(RaftWithPreVote.open_term, each=("n",))
    def opening(self, live: Quorum[Node], n: Node) -> bool:
        """A live leader opens its term with an entry."""
        return n in live

    @steps_of(Raft.append_entries, each=("n", "peer"))
    def sending(self, live: Quorum[Node], n: Node, peer: Node, last: Index) -> bool:
        """A live leader keeps sending to each live node, with an entry if one is due."""
        is_useful = self.next_index[n, peer] <= last or last == self.log[n].last
        return n in live and peer in live and is_useful

    @steps_of(Raft.handle_append_entries, each=("n", "m"))
    def storing(self, live: Quorum[Node], n: Node, m: AppendEntries) -> bool:
        """An AppendEntries arrives once after it was last sent."""
        # Entries of an earlier term may get lost, unless their refusal would depose the sender.
        matters = self.is_highest(m.term, live) or m.term < self.current_term[n]
        return n in live and m.leader in live and self.is_due(n, m) and matters

    @steps_of(Raft.handle_append_reply, each=("n", "m"))
    def learning(self, live: Quorum[Node], n: Node, m: AppendReply) -> bool:
        """An AppendEntries reply arrives once after it was last sent."""
        is_between_live = n in live and m.follower in live
        return is_between_live and self.role[n] == Role.LEADER and m in self.due_replies

    @steps_of(Raft.advance_commit, each=("n",))
    def committing(self, live: Quorum[Node], n: Node) -> bool:
        """A live leader commits what a quorum holds."""
        return n in live

    def is_due(self, n: Node, m: AppendEntries) -> bool:
        """Whether a request is in flight to node n."""
        return Sending(m.term, n, m.prev_log_index, m.entries.last) in self.due_requests

    # --- The entry that opens a term

    def is_in_charge(self, leader: Node, term: Term, live: Quorum[Node]) -> bool:
        """A live node leads the term, and no live node is in a later one."""
        return leader in live and self.leads(leader, term) and self.is_highest(term, live)

    @liveness(never=(RaftFigure2.own_crash, *LATER_TERMS), weakly_fair=opening, uses=ABOUT_ENTRIES)
    def first_entry(self, leader: Node, term: Term, live: Quorum[Node]) -> tuple[bool, bool]:
        """With `pre_vote`, the leader of the highest live term gets an entry of that term."""
        is_in_charge = self.is_in_charge(leader, term, live)
        return self.pre_vote and is_in_charge, is_in_charge and self.is_open(leader)

    def is_own(self, leader: Node, n: Node) -> bool:
        """The step is the leader's."""
        return n == leader

    @stage(first_entry, by={opening: is_own})
    def is_open(self, leader: Node) -> bool:
        """The leader's log ends with an entry of its term.

        Only such an entry can be committed by counting (section 5.4.2).
        """
        return self.has_opened_term(leader)

    # --- The commit

    def has_entry(self, leader: Node, term: Term, own: Index) -> bool:
        """The leader has an entry of its term at this position."""
        return own > 0 and self.has(self.log[leader], own, term)

    @liveness(
        never=(RaftFigure2.own_crash, *LATER_TERMS),
        weakly_fair=(sending, storing, learning, committing),
        uses=ABOUT_ENTRIES,
    )
    def commit(
        self, leader: Node, term: Term, own: Index, index: Index, live: Quorum[Node]
    ) -> tuple[bool, bool]:
        """The leader of the highest live term commits all entries up to any of its own term."""
        holds = self.is_in_charge(leader, term, live) and self.has_entry(leader, term, own)
        return holds and index <= own, holds and self.is_committed(leader, index)

    def own_entry(self, own: Index) -> Index:
        """The position of the entry of the leader's term."""
        return own

    def matched(self, leader: Node, p: Node) -> Index:
        """The leader's `match_index` for p."""
        return self.match_index[leader, p]

    def next_to_send(self, leader: Node, p: Node) -> Index:
        """The leader's `next_index` for p. It rises only together with `match_index`."""
        return self.next_index[leader, p]

    def lacks_reply(self, leader: Node, term: Term, p: Node) -> bool:
        """No useful reply is in flight."""
        return not any(self.tells_news(leader, term, p, leader, m) for m in self.append_replies)

    def lacks_both(self, leader: Node, term: Term, p: Node) -> bool:
        """Neither a useful request nor a useful reply is in flight."""
        has_request = any(self.asks_news(leader, term, p, m) for m in self.append_requests)
        return not has_request and self.lacks_reply(leader, term, p)

    def tells_news(self, leader: Node, term: Term, p: Node, n: Node, m: AppendReply) -> bool:
        """A reply is in flight that will raise `match_index` or lower `next_index`."""
        known = self.match_index[leader, p]
        can_back_off = any(known < i < self.next_index[leader, p] for i in Index)
        is_news = known < m.match_index if m.success else can_back_off
        is_from_p = m.term == term and m.follower == p
        return n == leader and is_from_p and m in self.due_replies and is_news

    def asks_news(self, leader: Node, term: Term, p: Node, m: AppendEntries) -> bool:
        """A request is in flight whose reply will raise `match_index` or lower `next_index`."""
        return (
            m.term == term
            and self.is_due(p, m)
            and m.prev_log_index < self.next_index[leader, p]
            and self.match_index[leader, p] < m.entries.last
        )

    def awaits_request(self, leader: Node, term: Term, p: Node, n: Node, m: AppendEntries) -> bool:
        """Only a request is in flight."""
        return n == p and self.asks_news(leader, term, p, m) and self.lacks_reply(leader, term, p)

    def is_idle(self, leader: Node, term: Term, p: Node, n: Node, peer: Node) -> bool:
        """Nothing useful is in flight."""
        return n == leader and peer == p and self.lacks_both(leader, term, p)

    @stage(
        commit,
        by={sending: is_idle, storing: awaits_request, learning: tells_news},
        rank=(rises(matched, to=own_entry), next_to_send, lacks_reply, lacks_both),
    )
    def is_matched(self, leader: Node, own: Index, live: Quorum[Node], p: Node) -> bool:
        """The leader knows that a live node has the entry.

        Each round trip raises `match_index`, or moves `next_index` back towards it. A follower
        never refuses a request that begins within `match_index`, so the back-off ends.
        """
        return p not in live or p == leader or own <= self.match_index[leader, p]

    def committed_up_to(self, leader: Node) -> Index:
        """The leader's `commit_index`."""
        return self.commit_index[leader]

    @stage(commit, by={committing: is_own}, rank=rises(committed_up_to, to=own_entry))
    def is_committed(self, leader: Node, index: Index) -> bool:
        """The leader has committed the entry."""
        return index <= self.commit_index[leader]
