"""What it means that faults have ended, and what the theorem about Raft assumes of timers.

`live` is a quorum of nodes that stay up and reach each other. `old` is their highest term at the
time when faults end. The other nodes are down or cut off. They may do anything among themselves.

The spec has no clock. So the assumptions about time restrict the order of steps:

- No timer fires during an election, or while a live node leads. This excludes split votes in new
  terms, so it demands more than slow timers: two of those can still fire together.
- Once a timeout has begun a new term, no live node wins an old term, or accepts its AppendEntries.
- Timers do fire. Any live node may time out first, even if its log is stale.
"""

from ionian.proofs.raft.liveness.commit import RaftCommit
from ionian.spec.abstract.replicated_log import Term
from ionian.spec.language import Quorum, is_quorum, quorums, steps_of
from ionian.spec.raft import AppendEntries, AppendReply, Node, Raft, RequestVote, Role, VoteReply
from ionian.spec.raft_family.pre_vote import RaftWithPreVote


class RaftAssumptions(RaftCommit):
    """The forbidden steps and the fair steps of `once_faults_end`."""

    rests_on = ("no timer fires during an election, so no vote splits",)

    def has_live_pre_votes(self, live: Quorum[Node], n: Node) -> bool:
        """Whether a quorum of live nodes would give n its pre-votes."""
        return is_quorum(self.pre_voters(n) & live, Node)

    # --- Faults

    @steps_of(Raft.restart)
    def live_crash(self, live: Quorum[Node], n: Node) -> bool:
        """A live node crashes."""
        return n in live

    @steps_of(Raft.timeout)
    def foreign_pre_vote(self, live: Quorum[Node], n: Node) -> bool:
        """A message passes between a live node and one that is not."""
        needs_others = not self.has_live_pre_votes(live, n)
        return n in live and is_quorum(self.pre_voters(n), Node) and needs_others

    @steps_of(RaftWithPreVote.refuse_pre_vote)
    def foreign_refusal(self, live: Quorum[Node], n: Node, voter: Node) -> bool:
        """A message passes between a live node and one that is not."""
        return n in live and voter not in live

    @steps_of(Raft.handle_request_vote)
    def foreign_request(self, live: Quorum[Node], n: Node, m: RequestVote) -> bool:
        """A message passes between a live node and one that is not."""
        return n in live and m.candidate not in live

    @steps_of(Raft.handle_vote_reply)
    def foreign_vote(self, live: Quorum[Node], n: Node, m: VoteReply) -> bool:
        """A message passes between a live node and one that is not."""
        return n in live and m.voter not in live

    @steps_of(Raft.handle_append_entries)
    def foreign_entries(self, live: Quorum[Node], n: Node, m: AppendEntries) -> bool:
        """A message passes between a live node and one that is not."""
        return n in live and m.leader not in live

    @steps_of(Raft.handle_append_reply)
    def foreign_reply(self, live: Quorum[Node], n: Node, m: AppendReply) -> bool:
        """A message passes between a live node and one that is not."""
        return (n in live) != (m.follower in live)

    FAULTS = (
        live_crash,
        foreign_pre_vote,
        foreign_refusal,
        foreign_request,
        foreign_vote,
        foreign_entries,
        foreign_reply,
    )

    # --- No timer fires during an election, and old terms are over

    def is_new_candidate(self, old: Term, c: Node) -> bool:
        """Whether c is a candidate of a term that began after the faults."""
        return self.role[c] == Role.CANDIDATE and old < self.current_term[c]

    def is_election_under_way(self, old: Term, live: Quorum[Node]) -> bool:
        """Whether a live node is a new candidate, and the outstanding votes would elect it."""
        return any(self.is_new_candidate(old, c) for c in live) and any(
            all(self.would_elect(q, live, c) for c in live if self.is_new_candidate(old, c))
            for q in quorums(Node)
        )

    def would_elect(self, q: Quorum[Node], live: Quorum[Node], c: Node) -> bool:
        """Whether all of q are live, and grant the RequestVote of c when it arrives."""
        return all(p in live and self.is_free(p, c) and self.has_log_as_recent(c, p) for p in q)

    @steps_of(Raft.timeout)
    def early_timeout(self, old: Term, live: Quorum[Node], n: Node) -> bool:
        """A live node's timer fires during an election that can be won, or under a live leader."""
        has_leader = any(self.role[p] == Role.LEADER for p in live)
        return n in live and (has_leader or self.is_election_under_way(old, live))

    def is_overtaken(self, t: Term, old: Term, live: Quorum[Node]) -> bool:
        """Whether term t is from the time of faults, and a live node has begun a new term since."""
        return t <= old and not self.is_highest(old, live)

    @steps_of(Raft.become_leader)
    def late_victory(self, old: Term, live: Quorum[Node], n: Node) -> bool:
        """A live node wins an old term after a timeout has begun a new term."""
        return n in live and self.is_overtaken(self.current_term[n], old, live)

    @steps_of(Raft.handle_append_entries)
    def late_entries(self, old: Term, live: Quorum[Node], n: Node, m: AppendEntries) -> bool:
        """A live node accepts an old term's AppendEntries after a timeout has begun a new term."""
        return n in live and self.current_term[n] <= m.term and self.is_overtaken(m.term, old, live)

    BAD_TIMING = (early_timeout, late_victory, late_entries)

    # --- Timers fire, and elections proceed

    @steps_of(RaftWithPreVote.refuse_pre_vote, each=("n", "voter"))
    def asking(self, live: Quorum[Node], n: Node, voter: Node) -> bool:
        """A live node in an earlier term asks for pre-votes, and learns the later one."""
        return n in live and voter in live

    @steps_of(Raft.timeout)
    def standing(self, old: Term, live: Quorum[Node], n: Node) -> bool:
        """Without a leader or an election, a live node with the pre-votes starts an election."""
        is_supported = self.has_live_pre_votes(live, n)
        return n in live and is_supported and not self.early_timeout(old, live, n)

    @steps_of(Raft.handle_request_vote, each=("n",))
    def voting(self, old: Term, live: Quorum[Node], n: Node, m: RequestVote) -> bool:
        """A live candidate's RequestVote reaches each live node."""
        return n in live and m.candidate in live and old < m.term

    @steps_of(Raft.handle_vote_reply, each=("n", "m"))
    def counting(self, old: Term, live: Quorum[Node], n: Node, m: VoteReply) -> bool:
        """The votes of live nodes reach the candidate."""
        return n in live and m.voter in live and old < m.term

    @steps_of(Raft.become_leader, each=("n",))
    def winning(self, old: Term, live: Quorum[Node], n: Node) -> bool:
        """A live candidate becomes leader once it has a quorum of votes."""
        return n in live and old < self.current_term[n]
