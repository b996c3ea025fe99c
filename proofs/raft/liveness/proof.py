"""Raft elects a leader and commits its log, once faults end and no timer fires during an election.

The proof is a chain of four theorems. `recovery` leads from any state to a leader, or to a
candidate that cannot lose. `election` makes that candidate the leader. `first_entry` and `commit`
are in `commit.py`. `assumptions.py` says what is assumed.
"""

from ionian.proofs.raft.liveness.assumptions import RaftAssumptions as Given
from ionian.proofs.raft.liveness.lemmas import ABOUT_ENTRIES, ABOUT_VOTES
from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.language import Quorum, Scope, liveness, meanwhile, quorums, rises, stage
from ionian.spec.raft import AppendEntries, AppendReply, Node, Role

_NEVER = (*Given.FAULTS, *Given.BAD_TIMING)
_TIMERS = (Given.asking, Given.standing)
_VOTES = (Given.voting, Given.counting, Given.winning)
_ENTRIES = (Given.sending, Given.storing, Given.learning)


class RaftLiveness(Given):
    """Raft with all its liveness theorems."""

    default_scope = Scope(node=2, term=1, index=1, value=1, pre_vote=1)

    # --- Recovery

    def is_favourite(
        self, leader: Node, term: Term, voters: Quorum[Node], old: Term, live: Quorum[Node]
    ) -> bool:
        """The node is the only candidate of the term after `old`; a live quorum will elect it."""
        return (
            leader in live
            and self.role[leader] == Role.CANDIDATE
            and self.current_term[leader] == term
            and old < term
            and all(t <= old or term <= t for t in Term)
            and self.would_elect(voters, live, leader)
            and all(self.gives_way(p, leader, term) for p in live if p != leader)
        )

    def gives_way(self, p: Node, leader: Node, term: Term) -> bool:
        """Whether p does not lead, and can vote for the node in the term."""
        if self.current_term[p] == term:
            return self.role[p] == Role.FOLLOWER and not self.prefers_other(p, leader)
        return self.current_term[p] < term and self.role[p] != Role.LEADER

    @liveness(
        never=_NEVER,
        weakly_fair=(*_TIMERS, *_ENTRIES),
        uses=(*ABOUT_VOTES, *ABOUT_ENTRIES),
    )
    def recovery(self, old: Term, ahead: Node, live: Quorum[Node]) -> tuple[bool, bool]:
        """From any state, the live nodes get a leader, or a candidate that cannot lose.

        `ahead` is a live node in the highest live term.
        """
        is_ahead = ahead in live and self.current_term[ahead] == old
        start = self.pre_vote and is_ahead and self.is_last_term(old, live)
        return start, self.is_settled(old, live)

    def is_last_term(self, old: Term, live: Quorum[Node]) -> bool:
        """No live node is beyond this term, and the bounds of the scope allow a next term."""
        return self.is_highest(old, live) and any(old < t for t in Term)

    def is_settled(self, old: Term, live: Quorum[Node]) -> bool:
        """The term `old` has a live leader, or the one live node beyond it is sure to win."""
        if self.is_highest(old, live):
            return any(self.leads(n, old) for n in live)
        # With `any` over the nodes, Z3 would look for a rival of each rival, without end.
        return all(
            any(self.is_favourite(n, t, q, old, live) for q in quorums(Node))
            for n in live
            for t in Term
            if self.current_term[n] == t and old < t
        )

    def its_term(self, n: Node) -> Term:
        """The node's term."""
        return self.current_term[n]

    def highest_term(self, old: Term) -> Term:
        """The highest live term."""
        return old

    def does_not_lead(self, n: Node) -> bool:
        """The node has not become leader of its old term."""
        return self.role[n] != Role.LEADER

    def can_ask(self, ahead: Node, n: Node, voter: Node) -> bool:
        """The node does not lead, and asks the one that is ahead."""
        return self.does_not_lead(n) and voter == ahead

    def is_refusal(self, old: Term, ahead: Node, n: Node, m: AppendReply) -> bool:
        """The node leads, and a reply with the highest term is in flight."""
        is_news = m.term == old and m.follower == ahead
        return self.role[n] == Role.LEADER and is_news and m in self.due_replies

    def lacks_refusal(self, old: Term, ahead: Node, n: Node) -> bool:
        """No reply with the highest term is in flight."""
        return not any(self.is_refusal(old, ahead, n, m) for m in self.append_replies)

    def is_heartbeat(self, old: Term, ahead: Node, n: Node, to: Node, m: AppendEntries) -> bool:
        """The node leads, and only its request to the one that is ahead is in flight."""
        is_request = to == ahead and m.leader == n and m.term < old and self.is_due(ahead, m)
        return self.role[n] == Role.LEADER and is_request and self.lacks_refusal(old, ahead, n)

    def lacks_heartbeat(self, old: Term, ahead: Node, n: Node) -> bool:
        """Neither a request to the node that is ahead, nor its refusal, is in flight."""
        is_sent = any(self.is_heartbeat(old, ahead, n, ahead, m) for m in self.append_requests)
        return not is_sent and self.lacks_refusal(old, ahead, n)

    def must_send(self, old: Term, ahead: Node, n: Node, peer: Node) -> bool:
        """The node leads, and nothing is in flight."""
        return self.role[n] == Role.LEADER and peer == ahead and self.lacks_heartbeat(old, ahead, n)

    @stage(
        recovery,
        by={
            Given.asking: can_ask,
            Given.learning: is_refusal,
            Given.storing: is_heartbeat,
            Given.sending: must_send,
        },
        rank=(rises(its_term, to=highest_term), does_not_lead, lacks_refusal, lacks_heartbeat),
    )
    def has_caught_up(self, old: Term, live: Quorum[Node], n: Node) -> bool:
        """A live node is in the highest live term.

        A leader of an earlier term learns of it when its heartbeat is refused. Any other node
        learns of it when its pre-vote is refused.
        """
        return n not in live or old <= self.current_term[n]

    def is_best(self, live: Quorum[Node], n: Node) -> bool:
        """Some live node has the best live log."""
        term = max(self.last_term(p) for p in live)
        last = max(self.log[p].last if self.last_term(p) == term else Index(0) for p in live)
        return n in live and self.last_term(n) == term and self.log[n].last == last

    @stage(recovery, by={Given.standing: is_best})
    def has_moved_on(self, old: Term, live: Quorum[Node]) -> bool:
        """A live node has won the highest term, or has begun the next one.

        The live node with the best log would get all live pre-votes, so some node can start an
        election. Another node may do so first. But any candidate has the pre-votes of a live
        quorum, and will get their votes. Without PreVote, a node with a stale log could start one
        election after another.
        """
        return any(self.role[n] == Role.LEADER or old < self.current_term[n] for n in live)

    # --- Election

    @liveness(never=_NEVER, weakly_fair=_VOTES, uses=ABOUT_VOTES)
    def election(
        self, leader: Node, term: Term, voters: Quorum[Node], old: Term, live: Quorum[Node]
    ) -> tuple[bool, bool]:
        """A candidate with no rival, and with the pre-votes of a live quorum, becomes leader."""
        start = self.is_favourite(leader, term, voters, old, live)
        return start, self.is_in_charge(leader, term, live)

    @stage(election, by=Given.voting)
    def is_granted(self, leader: Node, term: Term, voters: Quorum[Node], n: Node) -> bool:
        """A node that gave its pre-vote has granted its vote.

        No live node leads, and no late entry arrives. So the logs are still those that the
        pre-vote has compared.
        """
        return self.has_voted(leader, term, voters, n)

    @stage(election, by={Given.counting: Given.brings_vote})
    def is_received(self, leader: Node, voters: Quorum[Node], p: Node) -> bool:
        """The candidate has counted the vote of a node that gave its pre-vote."""
        return self.is_counted(leader, voters, p)

    @stage(election, by={Given.winning: Given.is_own})
    def is_elected(self, leader: Node) -> bool:
        """The candidate is leader."""
        return self.has_won(leader)

    # --- The main theorem

    @liveness(
        never=_NEVER,
        weakly_fair=(*_TIMERS, *_VOTES, Given.opening, *_ENTRIES, Given.committing),
        through=(recovery, election, Given.first_entry, Given.commit),
        uses=ABOUT_VOTES,
    )
    def once_faults_end(self, old: Term, index: Index, live: Quorum[Node]) -> tuple[bool, bool]:
        """With PreVote and opening entries, a live quorum gets a leader that commits its whole log.

        This assumes that no timer fires during an election. An opening entry is the one with which
        a leader begins its term.

        The theorem holds for each index, and from each state. So it also covers a command that the
        leader accepts later.
        """
        is_reached = any(self.current_term[n] == old for n in live)
        start = self.pre_vote and is_reached and self.is_last_term(old, live)
        return start, any(self.has_done(n, t, index, live) for n in live for t in Term)

    def has_done(self, n: Node, t: Term, index: Index, live: Quorum[Node]) -> bool:
        """Whether n is leader, has entries, and has committed the one at the index, if any."""
        is_pending = self.commit_index[n] < index <= self.log[n].last
        return self.is_in_charge(n, t, live) and self.log[n].last > 0 and not is_pending

    @meanwhile(once_faults_end)
    def is_switched_on(self) -> bool:
        """The switch `pre_vote` is on."""
        return self.pre_vote
