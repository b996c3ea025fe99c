"""What the comments of `spec/raft.py` and `spec/paxos.py` assert about all runs, as formulas.

Each docstring quotes the comment. `test_claims.py` names the lemmas from which Z3 derives the
formula. Comments that say what *can* happen without a rule are not here, because the stored run of
that rule shows it.
"""

from ionian.proofs.paxos.properties.claims import PaxosClaims
from ionian.proofs.raft.history import Vote
from ionian.proofs.raft.properties.claims import RaftClaims
from ionian.spec.abstract.replicated_log import Term
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.language import Set, action_property, invariant, is_quorum, quorums
from ionian.spec.raft import Node, Role


class RaftComments(RaftClaims):
    def loses(self, n: Node, p: Node) -> bool:
        return self.last_term(n) < self.last_term(p) or (
            self.last_term(n) == self.last_term(p) and self.log[n].last < self.log[p].last
        )

    @invariant
    def refusal_has_no_index(self) -> bool:
        """It is 0 on failure."""
        return all(m.match_index == 0 for m in self.append_replies if not m.success)

    @invariant
    def voted_for_is_the_vote(self) -> bool:
        """The candidate that received the node's vote in its current term."""
        return all(
            (self.voted_for[n] == c) == (Vote(self.current_term[n], n, c) in self.votes)
            for n in Node
            for c in Node
        )

    @invariant
    def commit_index_is_committed(self) -> bool:
        """Highest position known to be committed."""
        return all(self.commit_index[n] <= self.committed.last for n in Node)

    @invariant
    def granted_votes_are_votes(self) -> bool:
        """On candidates: the nodes that voted for it in its current term."""
        return all(
            self.role[n] == Role.CANDIDATE and Vote(self.current_term[n], v, n) in self.votes
            for n in Node
            for v in self.votes_granted[n]
        )

    @invariant
    def only_leaders_send(self) -> bool:
        """(0 where the node does not lead)"""
        return all(
            self.next_index[n, p] == 0 for n in Node for p in Node if self.role[n] != Role.LEADER
        )

    @invariant
    def match_is_acknowledged(self) -> bool:
        """the highest position that each other node has acknowledged in this term."""
        return all(
            self.match_index[n, p] <= self.acked[p, self.current_term[n]]
            for n in Node
            for p in Node
        )

    @invariant
    def denial_has_no_later_term(self) -> bool:
        """A denial in the candidate's own term tells it no more than a lost reply does"""
        return all(m.term <= self.current_term[m.candidate] for m in self.vote_requests)

    @action_property
    def later_term_deposes(self, after: RaftComments) -> bool:
        """A later term makes any receiver step down."""
        return all(
            after.role[n] == Role.FOLLOWER
            or (after.role[n] == Role.CANDIDATE and after.votes_granted[n] == Set({n}))
            for n in Node
            if self.current_term[n] < after.current_term[n]
        )

    @invariant
    def one_leader(self) -> bool:
        """Two majorities share a node, and a node votes once per term, so a term has one leader."""
        return all(
            n == p
            for n in Node
            for p in Node
            if self.role[n] == Role.LEADER and self.role[p] == Role.LEADER
            if self.current_term[n] == self.current_term[p]
        )

    @invariant
    def guard_never_fails(self) -> bool:
        """This guard never fails: by Election Safety, no other leader has the same term."""
        return all(
            self.role[n] != Role.LEADER
            for m in self.append_requests
            for n in Node
            if n != m.leader and m.term == self.current_term[n]
        )

    @invariant
    def candidate_has_lost(self) -> bool:
        """A candidate of the leader's term has lost"""
        return all(
            not is_quorum({v for v in Node if Vote(m.term, v, n) in self.votes}, Node)
            for m in self.append_requests
            for n in Node
            if n != m.leader
        )

    @action_property
    def match_never_falls(self, after: RaftComments) -> bool:
        """An old reply that arrives late must not lower the indices."""
        return all(
            self.match_index[n, p] <= after.match_index[n, p]
            for n in Node
            for p in Node
            if after.role[n] == Role.LEADER
        )

    @invariant
    def no_resending(self) -> bool:
        """never resend what the follower has acknowledged."""
        return all(
            self.match_index[n, p] < self.next_index[n, p]
            for n in Node
            for p in Node
            if self.role[n] == Role.LEADER and p != n
        )

    @invariant
    def majority_holds_it(self) -> bool:
        """It may do so because a majority holds entry i"""
        return all(
            is_quorum({p for p in Node if self.has(self.log[p], i, self.current_term[n])}, Node)
            for n in Node
            for i in self.log[n].indices()
            if self.may_commit(n, i)
        )

    @invariant
    def later_leader_has_a_holder(self) -> bool:
        """Any later leader needs a vote from a node that holds entry i."""
        return all(
            any(
                Vote(x.term, v, x.node) in self.votes
                and self.has(self.log[v], i, self.current_term[n])
                for v in Node
            )
            for n in Node
            for i in self.log[n].indices()
            if self.may_commit(n, i)
            for x in self.leaders
            if self.current_term[n] < x.term
        )

    @invariant
    def follower_has_nothing_to_lose(self) -> bool:
        """A follower with commit index 0 has no volatile state to lose."""
        return all(
            self.votes_granted[n] == Set()
            and all(self.next_index[n, p] == 0 and self.match_index[n, p] == 0 for p in Node)
            for n in Node
            if self.role[n] == Role.FOLLOWER
        )

    @action_property
    def votes_are_current(self, after: RaftComments) -> bool:
        """A node votes only in its current term"""
        return all(
            x.term == after.current_term[x.voter] for x in after.votes if x not in self.votes
        )

    @invariant
    def lacking_log_loses(self) -> bool:
        """If a majority stored an entry in the entry's term, any log without it loses to theirs."""
        return all(
            self.loses(n, p)
            for t in Term
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t and self.acknowledged(t, i)
            for p in Node
            if i <= self.acked[p, t]
            for n in Node
            if not self.has(self.log[n], i, t)
        )

    @invariant
    def equal_terms_equal_logs(self) -> bool:
        """Equal terms at one position mean equal logs up to it"""
        return all(
            self.agrees(self.log[n], self.log[p], i)
            for n in Node
            for p in Node
            for i in self.log[n].indices()
            if self.has(self.log[p], i, self.log[n][i].term)
        )

    @invariant
    def same_entries_are_applied(self) -> bool:
        """So no two nodes apply different entries."""
        return all(
            self.log[n][i] == self.log[p][i]
            for n in Node
            for p in Node
            for i in self.log[n].indices()
            if i <= self.commit_index[n] and i <= self.commit_index[p]
        )

    @invariant
    def votes_have_candidates(self) -> bool:
        """In each term at most one node starts an election, so votes are never split."""
        return all(
            any(m.term == x.term and m.candidate == x.candidate for m in self.vote_requests)
            for x in self.votes
        )

    @invariant
    def own_vote_was_a_candidacy(self) -> bool:
        """A follower that voted for itself has been a candidate or a leader in this term."""
        return all(
            any(m.term == self.current_term[n] and m.candidate == n for m in self.vote_requests)
            for n in Node
            if self.voted_for[n] == n
        )

    @invariant
    def log_without_a_committed_entry_loses(self) -> bool:
        """False, but only with more than three nodes."""
        return all(
            self.loses(n, p)
            for i in self.committed.indices()
            for p in Node
            if self.has(self.log[p], i, self.committed[i].term)
            for n in Node
            if not self.has(self.log[n], i, self.committed[i].term)
        )


class PaxosComments(PaxosClaims):
    @invariant
    def max_bal_is_the_highest(self) -> bool:
        """The highest ballot that the acceptor has taken part in."""
        return all(
            not self.below(self.max_bal[a], b)
            for a in Acceptor
            for b in Ballot
            if self.voted_in(a, b) or any(m.acceptor == a and m.ballot == b for m in self.promises)
        )

    @invariant
    def max_vote_is_the_highest(self) -> bool:
        """The highest ballot in which it voted, with the value"""
        return all(
            self.was_cast(m.acceptor, self.max_vote[m.acceptor])
            and self.reaches(self.max_vote[m.acceptor], m.ballot)
            for m in self.accepteds
        )

    @action_property
    def lower_ballots_are_ignored(self, after: PaxosComments) -> bool:
        """From now on, a ignores ballots below this one."""
        return all(
            all(
                p.ballot <= m.ballot
                for m in after.accepteds
                if m not in self.accepteds and m.acceptor == p.acceptor
            )
            and all(
                p.ballot <= m.ballot
                for m in after.promises
                if m not in self.promises and m.acceptor == p.acceptor
            )
            for p in self.promises
        )

    @invariant
    def one_proposal(self) -> bool:
        """A ballot has one proposal"""
        return all(m == n for m in self.accepts for n in self.accepts if m.ballot == n.ballot)

    @invariant
    def reports_cover_lower_votes(self) -> bool:
        """Every member of q has promised b, so its report covers all its votes below b, forever."""
        return all(
            any(
                m.acceptor == a and m.ballot == b and self.reaches(m.highest_vote, c)
                for m in self.promises
            )
            for b in Ballot
            for q in quorums(Acceptor)
            if all(any(m.acceptor == a and m.ballot == b for m in self.promises) for a in q)
            for c in Ballot
            for a in q
            if c < b and self.voted_in(a, c)
        )
