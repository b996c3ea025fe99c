"""Two theorems about elections that need no PreVote. Their assumptions are strong.

In all helpers, `leader` is the node that is to lead in `term`.
"""

from ionian.proofs.raft.liveness.lemmas import ABOUT_VOTES, RaftLemmas
from ionian.spec.abstract.replicated_log import Term
from ionian.spec.language import Quorum, Set, liveness, meanwhile, rises, stage, steps_of
from ionian.spec.raft import AppendEntries, Node, Raft, RequestVote, Role, VoteReply
from ionian.spec.raft_family.pre_vote import RaftWithPreVote


class RaftFigure2(RaftLemmas):
    """A lone candidate wins. With perfect timers, so does the live node with the best log."""

    # --- A lone candidate: the theorem

    @steps_of(Raft.restart)
    def own_crash(self, leader: Node, n: Node) -> bool:
        """This node crashes."""
        return n == leader

    @steps_of(Raft.client_request)
    def old_command(self, term: Term, live: Quorum[Node], n: Node) -> bool:
        """A live leader of an earlier term accepts a command."""
        return n in live and self.current_term[n] < term

    @steps_of(RaftWithPreVote.open_term)
    def old_opening(self, term: Term, live: Quorum[Node], n: Node) -> bool:
        """A live leader opens an earlier term."""
        return self.old_command(term, live, n)

    @steps_of(Raft.handle_append_entries)
    def old_entries(self, term: Term, live: Quorum[Node], n: Node, m: AppendEntries) -> bool:
        """A live node accepts an AppendEntries of an earlier term, even a heartbeat."""
        return n in live and self.current_term[n] <= m.term < term

    @steps_of(Raft.handle_request_vote, each=("n",))
    def own_request(self, leader: Node, live: Quorum[Node], n: Node, m: RequestVote) -> bool:
        """A live node gets this node's newest RequestVote."""
        return n in live and m.term == self.current_term[leader] and m.candidate == leader

    @steps_of(Raft.handle_vote_reply, each=("n", "m"))
    def own_vote(self, leader: Node, live: Quorum[Node], n: Node, m: VoteReply) -> bool:
        """This node gets the reply of a live node."""
        return n == leader and m.term == self.current_term[leader] and m.voter in live

    @steps_of(Raft.become_leader)
    def own_victory(self, leader: Node, n: Node) -> bool:
        """This node leads once it has the votes."""
        return n == leader

    @liveness(
        never=(Raft.timeout, own_crash, old_command, old_opening, old_entries),
        weakly_fair=(own_request, own_vote, own_victory),
        uses=ABOUT_VOTES,
    )
    def lone_candidate(self, leader: Node, term: Term, live: Quorum[Node]) -> tuple[bool, bool]:
        """The only candidate of the highest term wins, if no log of a live quorum is better."""
        is_candidate = self.role[leader] == Role.CANDIDATE and self.current_term[leader] == term
        is_unopposed = self.has_no_rival(leader, term) and self.has_best_log(leader, live)
        return is_candidate and is_unopposed, self.leads(leader, term)

    def has_no_rival(self, leader: Node, term: Term) -> bool:
        """No node is in a later term, or has voted for another node in this one."""
        return all(self.current_term[p] <= term for p in Node) and not any(
            self.current_term[p] == term and self.prefers_other(p, leader) for p in Node
        )

    # --- A lone candidate: the stages

    @stage(lone_candidate, by=own_request)
    def has_voted(self, leader: Node, term: Term, live: Quorum[Node], n: Node) -> bool:
        """A live node has granted its vote."""
        return n not in live or n == leader or VoteReply(term, n, leader, True) in self.vote_replies

    def brings_vote(self, leader: Node, term: Term, p: Node, n: Node, m: VoteReply) -> bool:
        """The candidate gets the vote of p."""
        return n == leader and m == VoteReply(term, p, leader, True)

    @stage(lone_candidate, by={own_vote: brings_vote})
    def is_counted(self, leader: Node, live: Quorum[Node], p: Node) -> bool:
        """The vote of a live node is counted."""
        return p not in live or p in self.votes_granted[leader]

    @stage(lone_candidate, by=own_victory)
    def has_won(self, leader: Node) -> bool:
        """The candidate is leader."""
        return self.role[leader] == Role.LEADER

    # --- Perfect timers: the theorem

    def is_lost(self, leader: Node, live: Quorum[Node]) -> bool:
        """The node is a follower, or a live node cannot vote for it in its term any more."""
        return self.role[leader] == Role.FOLLOWER or not all(self.is_free(p, leader) for p in live)

    @steps_of(Raft.timeout)
    def retry(self, leader: Node, live: Quorum[Node], n: Node) -> bool:
        """This node times out when it is a follower, or cannot get some live node's vote."""
        return n == leader and self.is_lost(leader, live)

    @steps_of(Raft.timeout)
    def disturbance(self, leader: Node, live: Quorum[Node], n: Node) -> bool:
        """Another node times out, or this one does while it can get all live votes."""
        return not self.retry(leader, live, n)

    @steps_of(Raft.client_request)
    def any_command(self, live: Quorum[Node], n: Node) -> bool:
        """A live leader accepts a command."""
        return n in live

    @steps_of(Raft.handle_append_entries)
    def any_entries(self, live: Quorum[Node], n: Node, m: AppendEntries) -> bool:
        """A live node accepts any AppendEntries, even a heartbeat."""
        return n in live and self.current_term[n] <= m.term

    @liveness(
        never=(disturbance, own_crash, any_command, any_entries),
        weakly_fair=(retry, own_request, own_vote, own_victory),
        uses=ABOUT_VOTES,
    )
    def perfect_timers(self, leader: Node, term: Term, live: Quorum[Node]) -> tuple[bool, bool]:
        """Without PreVote, the node with a live quorum's best log wins, if no other times out.

        `term` is any term that nobody has reached.
        """
        is_best = leader in live and self.has_best_log(leader, live)
        is_new = all(self.current_term[p] < term for p in Node)
        return not self.pre_vote and is_best and is_new, self.has_won(leader)

    # --- Perfect timers: the one stage

    @meanwhile(perfect_timers)
    def is_first_to_the_top(self, leader: Node, term: Term, live: Quorum[Node]) -> bool:
        """The node keeps the best log, and is the only candidate that `term` can have."""
        is_best = leader in live and self.has_best_log(leader, live)
        is_there = self.current_term[leader] == term and self.role[leader] != Role.FOLLOWER
        is_first = is_there or all(self.current_term[p] < term for p in Node)
        return not self.pre_vote and is_best and is_first and self.has_no_rival(leader, term)

    def own_term(self, leader: Node) -> Term:
        """The node's term."""
        return self.current_term[leader]

    def new_term(self, term: Term) -> Term:
        """A term that nobody had reached at the start."""
        return term

    def is_hopeful(self, leader: Node, live: Quorum[Node]) -> bool:
        """The node can still get all live votes."""
        return not self.is_lost(leader, live)

    def unanswered(self, leader: Node, live: Quorum[Node]) -> Set[Node]:
        """The live nodes that have not granted a vote."""
        term = self.current_term[leader]
        return Set({p for p in live if not self.has_voted(leader, term, live, p)})

    def uncounted(self, leader: Node, live: Quorum[Node]) -> Set[Node]:
        """The live nodes whose vote is not counted."""
        return live - self.votes_granted[leader]

    def may_ask(self, leader: Node, live: Quorum[Node], n: Node) -> bool:
        """Node n has not voted yet, and still can."""
        return self.is_hopeful(leader, live) and n in self.unanswered(leader, live)

    def may_count(self, leader: Node, live: Quorum[Node], n: Node, m: VoteReply) -> bool:
        """A vote is in flight."""
        is_vote = self.own_vote(leader, live, n, m) and m.vote_granted and m.candidate == leader
        return self.is_hopeful(leader, live) and is_vote and m.voter in self.uncounted(leader, live)

    def may_win(self, leader: Node, live: Quorum[Node]) -> bool:
        """All live votes are counted."""
        return self.is_hopeful(leader, live) and all(p in self.votes_granted[leader] for p in live)

    @stage(
        perfect_timers,
        by={retry: is_lost, own_request: may_ask, own_vote: may_count, own_victory: may_win},
        rank=(rises(own_term, to=new_term), is_hopeful, unanswered, uncounted),
    )
    def has_won_at_last(self, leader: Node) -> bool:
        """The node is leader.

        It may lose some elections. But each raises its term, and in a new term it has no rival.
        """
        return self.has_won(leader)
