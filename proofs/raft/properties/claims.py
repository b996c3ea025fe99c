"""The numbered claims of `arguments.py`, as formulas.

A claim in words can be false although the lemmas that it names are true. So each claim has a
formula for what its words say, and a test lets Z3 derive the formula from those lemmas alone. A
claim about a step is an action property. Where a lemma says exactly what the claim says, the claim
names that lemma as its formula.
"""

from ionian.proofs.raft.history import Vote
from ionian.proofs.raft.proof import RaftProof
from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.language import action_property, invariant, is_quorum, quorums
from ionian.spec.raft import Node, Role


class RaftClaims(RaftProof):
    """Raft's proof, with the claims of its arguments."""

    theorems = (  # type: ignore[assignment]  # a longer tuple than that of RaftProof
        *RaftProof.theorems,
        "winners_share_a_voter",
        "leader_hears_no_rival",
        "counted_entry_is_acknowledged",
        "acknowledged_entry_is_choosable",
        "later_leaders_have_such_a_voter",
    )

    def may_commit(self, n: Node, i: Index) -> bool:
        """Whether n is a leader, and knows that a quorum has entry i, which is of its own term."""
        return (
            self.role[n] == Role.LEADER
            and self.has(self.log[n], i, self.current_term[n])
            and is_quorum({p for p in Node if p == n or i <= self.match_index[n, p]}, Node)
        )

    def acknowledged(self, t: Term, i: Index) -> bool:
        """Whether a quorum has acknowledged term t's log up to index i, in that term."""
        return is_quorum({v for v in Node if i <= self.acked[v, t]}, Node)

    # --- Election Safety

    @invariant
    def winners_share_a_voter(self) -> bool:
        """Some node has voted for both of any two winners of a term."""
        return all(
            any(
                Vote(x.term, v, x.node) in self.votes and Vote(x.term, v, y.node) in self.votes
                for v in Node
            )
            for x in self.leaders
            for y in self.leaders
            if x.term == y.term
        )

    # --- Leader Append-Only

    @action_property
    def only_followers_lose_entries(self, after: RaftClaims) -> bool:
        """A step that deletes or replaces an entry leaves its node a follower."""
        return all(
            self.agrees(self.log[n], after.log[n], self.log[n].last)
            for n in Node
            if after.role[n] != Role.FOLLOWER
        )

    @action_property
    def leader_adds_its_own_entries(self, after: RaftClaims) -> bool:
        """A leader's new entries come after its old ones, and are of its term."""
        return all(
            after.log[n][i] == self.log[n][i]
            if i <= self.log[n].last
            else after.log[n][i].term == after.current_term[n]
            for n in Node
            if after.role[n] == Role.LEADER
            for i in after.log[n].indices()
        )

    @invariant
    def leader_hears_no_rival(self) -> bool:
        """Every AppendEntries of a leader's term comes from that leader."""
        return all(
            m.leader == n
            for n in Node
            if self.role[n] == Role.LEADER
            for m in self.append_requests
            if m.term == self.current_term[n]
        )

    # --- Log Matching

    @action_property
    def log_of_a_term_only_grows(self, after: RaftClaims) -> bool:
        """No step deletes or replaces an entry in the log of a term."""
        return all(
            self.agrees(self.leader_log[t], after.leader_log[t], self.leader_log[t].last)
            for t in Term
        )

    # --- Leader Completeness

    @invariant
    def counted_entry_is_acknowledged(self) -> bool:
        """If a leader may commit an entry, a quorum has acknowledged it in the leader's term."""
        return all(
            self.acknowledged(self.current_term[n], i)
            for n in Node
            for i in self.log[n].indices()
            if self.may_commit(n, i)
        )

    @invariant
    def acknowledged_entry_is_choosable(self) -> bool:
        """An entry that a quorum has acknowledged in a term is choosable, whatever their terms."""
        return all(
            any(self.choosable(t, i, q) for q in quorums(Node))
            for t in Term
            for i in Index
            if self.acknowledged(t, i)
        )

    @action_property
    def acknowledgements_stay(self, after: RaftClaims) -> bool:
        """No step takes an acknowledgement back."""
        return all(self.acked[n, t] <= after.acked[n, t] for n in Node for t in Term)

    @action_property
    def nothing_becomes_choosable(self, after: RaftClaims) -> bool:
        """A quorum that can choose an entry after a step could do so before it."""
        return all(
            self.choosable(t, i, q)
            for t in Term
            for i in Index
            for q in quorums(Node)
            if after.choosable(t, i, q)
        )

    @invariant
    def later_leaders_have_such_a_voter(self) -> bool:
        """Each later leader has a voter that acknowledged a choosable entry in the entry's term."""
        return all(
            any(Vote(x.term, v, x.node) in self.votes and i <= self.acked[v, t] for v in Node)
            for x in self.leaders
            for t in Term
            if t < x.term
            for i in Index
            for q in quorums(Node)
            if self.choosable(t, i, q)
        )

    # --- State Machine Safety

    @action_property
    def follower_has_what_it_acknowledges(self, after: RaftClaims) -> bool:
        """A node that sends a successful reply has the leader's log up to the reply's index."""
        return all(
            self.agrees(self.leader_log[m.term], after.log[m.follower], m.match_index)
            for m in after.append_replies
            if m.success and m not in self.append_replies
        )

    @action_property
    def applied_entries_stay(self, after: RaftClaims) -> bool:
        """No step deletes or replaces an entry up to a node's commit index."""
        return all(self.agrees(self.log[n], after.log[n], self.commit_index[n]) for n in Node)
