"""Why Raft is safe, for any number of nodes, terms, entries and messages.

The lemmas form an inductive invariant of `spec/raft.py`.

Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended Version)"
(2014), section 5.4.3, and Ongaro, "Consensus: Bridging Theory and Practice" (2014), appendix B.
`proofs/raft/README.md` explains the lemmas.
"""

from __future__ import annotations

from ionian.proofs.raft.log_matching import RaftLogs
from ionian.spec.abstract.replicated_log import Index, Term, Value
from ionian.spec.language import is_quorum, lemma, quorums
from ionian.spec.raft import Node, Role


class RaftProof(RaftLogs):
    """Raft with history variables and lemmas that show why committed entries survive."""

    order = (Term, Node, Index, Value)
    theorems = (
        "later_leaders_agree",
        "later_entries_imply_choosable",
        "append_entries_keep_choosable",
        "append_entries_follow_on",
        "winner_is_first",
        "winner_has_choosable",
        "winner_has_committed",
        "grants_keep_choosable",
        "counted_entries_are_agreed",
        "later_leaders_have_committed",
        "counted_entries_match_committed",
        "append_entries_keep_committed",
        "election_safety",
        "log_matching",
        "leader_completeness",
    )

    # --- Choosable entries survive

    @lemma("choosable entries")
    def choosable_stays_in_logs(self) -> bool:
        """A node that has acknowledged a choosable entry still has this entry in its log.

        The core of section 5.4.3 is three lemmas: about nodes, candidates and leaders. This one is
        about nodes. `handle_append_entries` may remove entries, but no choosable entry that the
        node has acknowledged. Otherwise the node's vote would say nothing about the entry
        (`choosable_is_in_candidates`).
        """
        return all(
            self.has(self.log[n], i, t)
            for t in Term
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t
            for n in Node
            if i <= self.acked[n, t]
            for q in quorums(Node)
            if self.choosable(t, i, q)
        )

    @lemma("choosable entries")
    def choosable_is_in_candidates(self) -> bool:
        """A candidate has each choosable entry that any of its voters acknowledged in a past term.

        The voter compares logs before it votes (section 5.4.1), so the candidate has the voter's
        choosable entries. Without this lemma, `become_leader` could elect a node that lacks the
        entry, and `choosable_is_in_later_leaders` would break.
        """
        return all(
            self.has(self.log[x.candidate], i, t)
            for x in self.votes
            if self.role[x.candidate] == Role.CANDIDATE and x.term == self.current_term[x.candidate]
            for t in Term
            if t < x.term
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t and i <= self.acked[x.voter, t]
            for q in quorums(Node)
            if self.choosable(t, i, q)
        )

    @lemma("choosable entries")
    def choosable_is_in_later_leaders(self) -> bool:
        """Every choosable entry is in the logs of the leaders of all later terms.

        The quorum that elected the leader shares a node with the quorum that can choose the entry
        (section 5.4.3, steps 2 to 5). Without this lemma, an AppendEntries of a later leader could
        remove the entry (`append_entries_keep_choosable`).
        """
        return all(
            self.has(self.leader_log[u], i, t)
            for t in Term
            for u in Term
            if t < u and self.started(u)
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t
            for q in quorums(Node)
            if self.choosable(t, i, q)
        )

    @lemma("choosable entries")
    def later_leaders_agree(self) -> bool:
        """Up to a choosable entry, later leaders have the same log as the leader that created it.

        A leader that has the entry also has all entries before it (`leader_logs_follow_leaders`).
        `append_entries_keep_choosable` and `counted_entries_are_agreed` need this form
        (section 5.4.2, last paragraph).
        """
        return all(
            self.agrees(self.leader_log[t], self.leader_log[u], i)
            for t in Term
            for u in Term
            if t <= u and self.started(u)
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t
            for q in quorums(Node)
            if self.choosable(t, i, q)
        )

    @lemma("choosable entries")
    def later_entries_imply_choosable(self) -> bool:
        """A log with an entry at least as recent as a choosable entry also has the choosable one.

        An entry is more recent if its term is later, or if the terms are equal and its index is
        higher. An entry of a later term was created by a later leader, and this leader had the
        choosable entry. So a voter may trust a log with a later last term (section 5.4.1;
        section 5.4.3, step 7).
        """
        return all(
            self.has(self.log[n], i, t)
            for t in Term
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t
            for n in Node
            for j in self.log[n].indices()
            if t < self.log[n][j].term or (t == self.log[n][j].term and i <= j)
            for q in quorums(Node)
            if self.choosable(t, i, q)
        )

    @lemma("choosable entries")
    def winner_has_choosable(self) -> bool:
        """A candidate with the votes of a quorum has every choosable entry of earlier terms.

        The quorum of voters shares a node with the quorum that can choose the entry.
        `winner_has_committed` needs this lemma, because `become_leader` makes the candidate's log
        the log of the new term.
        """
        return all(
            self.has(self.log[n], i, t)
            for n in Node
            if self.role[n] == Role.CANDIDATE and is_quorum(self.votes_granted[n], Node)
            for t in Term
            if t < self.current_term[n]
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t
            for q in quorums(Node)
            if self.choosable(t, i, q)
        )

    @lemma("choosable entries")
    def grants_keep_choosable(self) -> bool:
        """If a node acknowledged a choosable entry, each candidate at least as up to date has it.

        "Up to date" is the comparison of section 5.4.1: the candidate's last term is later, or the
        last terms are equal and its log is at least as long (section 5.4.3, steps 6 and 7). Without
        this lemma, `handle_request_vote` could break `choosable_is_in_candidates`.
        """
        return all(
            self.has(self.log[m.candidate], i, t)
            for m in self.vote_requests
            if self.role[m.candidate] == Role.CANDIDATE and m.term == self.current_term[m.candidate]
            for t in Term
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t
            for n in Node
            if i <= self.acked[n, t] and self.up_to_date(n, m)
            for q in quorums(Node)
            if self.choosable(t, i, q)
        )

    @lemma("choosable entries")
    def counted_entries_are_agreed(self) -> bool:
        """If a leader may commit an entry, later leaders have the same log up to this entry.

        A leader may commit an entry of its own term once it knows that a quorum has it. Such an
        entry is choosable. So `advance_commit` may commit it and all entries before it: every later
        leader has them already (`leaders_have_what_is_committed`). For entries of earlier terms
        this is false (Figure 8).
        """
        return all(
            self.agrees(self.log[n], self.leader_log[u], i)
            for n in Node
            if self.role[n] == Role.LEADER
            for i in self.log[n].indices()
            if self.log[n][i].term == self.current_term[n]
            and is_quorum({p for p in Node if p == n or i <= self.match_index[n, p]}, Node)
            for u in Term
            if self.current_term[n] <= u and self.started(u)
        )

    @lemma("choosable entries")
    def append_entries_keep_choosable(self) -> bool:
        """If a log has a choosable entry, no AppendEntries from that term on conflicts up to there.

        So `handle_append_entries` removes neither the choosable entry nor an entry before it
        (`choosable_stays_in_logs`).
        """
        return all(
            m.entries[k].term == self.log[n][k].term
            for m in self.append_requests
            for t in Term
            if t <= m.term
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t
            for n in Node
            if self.has(self.log[n], i, t)
            for q in quorums(Node)
            if self.choosable(t, i, q)
            for k in m.entries.indices()
            if k <= i
        )

    @lemma("messages")
    def append_entries_follow_on(self) -> bool:
        """A log that passes the consistency check equals the leader's up to `prev_log_index`.

        This is the induction step by which section 5.3 shows Log Matching. A follower that stores
        the entries after this check has the leader's log up to the last of them
        (`choosable_stays_in_logs`).
        """
        return all(
            self.agrees(self.log[n], self.leader_log[m.term], m.prev_log_index)
            for m in self.append_requests
            for n in Node
            if m.prev_log_index > 0 and self.has(self.log[n], m.prev_log_index, m.prev_log_term)
        )

    # --- Commitment

    @lemma("commitment")
    def committed_with_terms(self) -> bool:
        """For every entry in `committed`, `commit_terms` has the term in which it was committed.

        `advance_commit` extends both history variables together. Other lemmas read the entry and
        its commit term at the same index.
        """
        return self.committed.last == self.commit_terms.last

    @lemma("commitment")
    def commit_points_within_committed(self) -> bool:
        """No commit point is beyond the last committed entry.

        A commit point records a commitment that a leader made. Without this lemma, `advance_commit`
        could raise a commit point beyond the entries that `leaders_have_what_is_committed` covers.
        """
        return all(self.commit_point[t].index <= self.committed.last for t in Term)

    @lemma("commitment")
    def commit_points_ordered(self) -> bool:
        """The commit point of a later term is never below the commit point of an earlier term.

        A node keeps its commit index when it enters a later term. Without this lemma, every step
        that raises a node's term could break `nodes_know_commit_points`.
        """
        return all(
            self.commit_point[t].index <= self.commit_point[u].index
            for t in Term
            for u in Term
            if t <= u
        )

    @lemma("commitment")
    def commit_points_are_justified(self) -> bool:
        """Every commit point rests on an entry that a quorum acknowledged in the entry's own term.

        A leader commits by counting an entry of its own term (sections 5.3 and 5.4.2). The quorum
        that has acknowledged this entry shares a node with every quorum that elects a later leader
        (`winner_has_committed`).
        """
        return all(
            self.commit_point[t].term <= t
            and self.commit_point[t].index <= self.commit_point[self.commit_point[t].term].index
            and self.commit_point[t].index <= self.commit_point[t].by
            and self.has(
                self.leader_log[self.commit_point[t].term],
                self.commit_point[t].by,
                self.commit_point[t].term,
            )
            and is_quorum(
                {
                    v
                    for v in Node
                    if self.commit_point[t].by <= self.acked[v, self.commit_point[t].term]
                },
                Node,
            )
            for t in Term
            if self.commit_point[t].index > 0
        )

    @lemma("commitment")
    def leaders_have_what_is_committed(self) -> bool:
        """The log of a term's leader has every entry committed in this term or an earlier one.

        This is Leader Completeness (section 5.4) for all past and present leaders. Without this
        lemma, `become_leader` could elect a leader whose AppendEntries replace entries that other
        nodes have applied (`append_entries_keep_committed`).
        """
        return all(
            i <= self.leader_log[t].last and self.leader_log[t][i] == self.committed[i]
            for t in Term
            if self.started(t)
            for i in self.committed.indices()
            if i <= self.commit_point[t].index
        )

    @lemma("commitment")
    def committed_has_a_point(self) -> bool:
        """No committed entry is beyond the commit point of the term in which it was committed.

        This connects an entry with a commit point. By `commit_points_ordered`, the commit points of
        all later terms cover the entry too (`later_leaders_have_committed`).
        """
        return all(
            self.started(self.commit_terms[i])
            and i <= self.commit_point[self.commit_terms[i]].index
            for i in self.commit_terms.indices()
        )

    @lemma("commitment")
    def later_leaders_have_committed(self) -> bool:
        """The leader that committed an entry has it in its log, and so do all later leaders.

        This says the same as `leaders_have_what_is_committed`, but with the terms of commitments
        instead of commit points. `counted_entries_match_committed` needs this form.
        """
        return all(
            i <= self.leader_log[t].last and self.leader_log[t][i] == self.committed[i]
            for i in self.committed.indices()
            for t in Term
            if self.commit_terms[i] <= t and self.started(t)
        )

    @lemma("commitment")
    def append_entries_keep_committed(self) -> bool:
        """No AppendEntries of a node's term or later conflicts with its committed entries.

        So `handle_append_entries` never removes an entry that the node has applied. Without this
        lemma, `commit_within_log` would break.
        """
        return all(
            m.entries[i].term == self.log[n][i].term
            for m in self.append_requests
            for n in Node
            if self.current_term[n] <= m.term
            for i in m.entries.indices()
            if i <= self.commit_index[n]
        )

    @lemma("commitment")
    def winner_has_committed(self) -> bool:
        """A candidate with the votes of a quorum has every entry committed in an earlier term.

        Two quorums share a node: the one that elects the candidate, and the one that has
        acknowledged the entry behind the commit point. So `become_leader` preserves
        `leaders_have_what_is_committed` (section 5.4.3).
        """
        return all(
            i <= self.log[n].last and self.log[n][i] == self.committed[i]
            for n in Node
            if self.role[n] == Role.CANDIDATE and is_quorum(self.votes_granted[n], Node)
            for i in self.committed.indices()
            if i <= self.commit_point[self.current_term[n]].index
        )

    @lemma("commitment")
    def counted_entries_match_committed(self) -> bool:
        """If a leader may commit an entry, its log up to there agrees with all committed entries.

        A leader may commit an entry of its own term once it knows that a quorum has it. The leader
        also commits all entries before the counted one, and another leader may have committed some
        of them already. Without this lemma, `advance_commit` could commit two different entries at
        one index, and `state_machine_safety` would break.
        """
        return all(
            self.log[n][k] == self.committed[k]
            for n in Node
            if self.role[n] == Role.LEADER
            for i in self.log[n].indices()
            if self.log[n][i].term == self.current_term[n]
            and is_quorum({p for p in Node if p == n or i <= self.match_index[n, p]}, Node)
            for k in self.committed.indices()
            for t in Term
            if k <= i and self.commit_terms[k] == t
        )

    @lemma("commitment")
    def nodes_know_commit_points(self) -> bool:
        """A node's commit index never exceeds the commit point of the node's current term.

        So everything that a node has applied was committed in its current term or an earlier one.
        By `leaders_have_what_is_committed`, the leaders that the node will follow have these
        entries (`append_entries_keep_committed`).
        """
        return all(
            self.commit_index[n] <= self.commit_point[self.current_term[n]].index for n in Node
        )

    @lemma("commitment")
    def append_entries_know_commit_points(self) -> bool:
        """The `leader_commit` of an AppendEntries never exceeds the commit point of its term.

        A leader sends its own commit index (Figure 2, `leaderCommit`). Without this lemma, a
        follower could set its commit index too high, and `nodes_know_commit_points` would break.
        """
        return all(m.leader_commit <= self.commit_point[m.term].index for m in self.append_requests)
