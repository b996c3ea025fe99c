"""Leader Completeness: every later leader has every committed entry (Raft paper, section 5.4.3).

The theorem is `leader_completeness` in `spec/raft.py`. Entry i was committed in `commit_terms[i]`:

    all(
        i <= self.log[n].last and self.log[n][i] == self.committed[i]
        for n in Node
        if self.role[n] == Role.LEADER
        for i in self.committed.indices()
        if self.commit_terms[i] < self.current_term[n]
    )

A later leader may win before the old one commits. So the proof protects every *choosable* entry:
one that a quorum has acknowledged in the entry's own term, or still can (`history.py`).

Sketch, in which 1 to 3 are one induction: each may assume all three before a step.

1. A node that has acknowledged a choosable entry keeps it (`choosable_stays_in_logs`). By 3, no
   leader that it still obeys sends a conflicting one (`append_entries_keep_choosable`).
2. By 3 and Log Matching, a log that is at least as up to date as that node's has the entry too
   (`later_entries_imply_choosable`, `grants_keep_choosable`). So each candidate that the node votes
   for has it (`choosable_is_in_candidates`).
3. The voters of a later winner include such a node, so the winner has the entry
   (`winner_has_choosable`, `choosable_is_in_later_leaders`).
4. By Log Matching, later leaders also have all entries before it (`later_leaders_agree`).
5. A leader commits only up to an entry of its own term that a quorum has acknowledged, which is
   choosable forever (`counted_entries_are_agreed`, `commit_points_are_justified`).
6. By 4 and 5, a leader has all that was committed in its term or before, whether it wins after the
   commit (`winner_has_committed`) or before it (`leaders_have_what_is_committed`).

The remaining lemmas tie each node's commit index to these commits, which also gives State Machine
Safety. `proofs/chapters/3-leader-completeness.md` explains the idea without messages, and the next
chapter this proof. `ionian prove raft --property leader_completeness` checks it.
"""

from ionian.proofs.raft.log_matching import RaftLogs
from ionian.spec.abstract.replicated_log import Term
from ionian.spec.language import is_quorum, lemma, quorums
from ionian.spec.raft import Node, Role


class RaftCommits(RaftLogs, chapter=True):
    """Lemmas that show why committed entries survive."""

    # --- Choosable entries survive

    @lemma("choosable entries")
    def choosable_stays_in_logs(self) -> bool:
        """A node that has acknowledged a choosable entry still has this entry in its log.

        Only `handle_append_entries` removes entries. The node refuses leaders before the entry's
        term (`acked_in_reached_terms`). All other leaders have the entry, so their messages do not
        conflict with it (`append_entries_keep_choosable`). This lemma, `choosable_is_in_candidates`
        and `choosable_is_in_later_leaders` are proved together, as one induction (section 5.4.3).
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

        `handle_request_vote` votes only for a log at least as up to date as the voter's, and such a
        log has the entry (`grants_keep_choosable`). In `timeout`, the voter is the candidate itself
        (`choosable_stays_in_logs`). After the vote, the voter acknowledges nothing more in a past
        term, and the candidate's log does not change. `become_leader` relies on this
        (`choosable_is_in_later_leaders`).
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

        In `become_leader`, the winner's voters share a node with the quorum that can choose the
        entry. That node has left the entry's term, so it has acknowledged the entry, and the winner
        has it (`choosable_is_in_candidates`). If `client_request` creates an entry when a later
        term has a leader already, the entry is not choosable: that leader's voters can no longer
        acknowledge it.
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

        A later leader has the entry (`choosable_is_in_later_leaders`). Up to any entry, its log
        equals that of the entry's creator (`leader_logs_follow_leaders`). So a choosable entry
        protects all entries before it (section 5.4.2, last paragraph), which
        `counted_entries_are_agreed` uses.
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
        higher. Up to the recent entry, the log equals that of the leader of the recent entry's term
        (`logs_follow_leaders`). That leader either created the choosable entry, or was elected with
        it (`choosable_is_in_later_leaders`). See section 5.4.3, steps 6 and 7.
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

        The voters share a node with the quorum that can choose the entry. That node has left the
        entry's term (`votes_within_terms`), so it has acknowledged the entry, and
        `choosable_is_in_candidates` applies. `winner_has_committed` builds on this.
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

        The node still has the entry (`choosable_stays_in_logs`). So the candidate's log ends in a
        later term, or in the entry's term at no lower index (section 5.4.1), and
        `later_entries_imply_choosable` applies. This is how `handle_request_vote` preserves
        `choosable_is_in_candidates`.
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
        """If a node may commit an entry, its term's leader and all later ones agree up to there.

        A quorum has acknowledged the entry in the node's term; a leader knows this from its count
        (`matches_are_acknowledged`). That is also the entry's term, so the entry is choosable, and
        `later_leaders_agree` applies. For an entry of an earlier term, this reasoning fails (Figure
        8). `advance_commit` relies on it (`leaders_have_what_is_committed`).
        """
        return all(
            self.started(self.current_term[n])
            and all(
                self.agrees(self.log[n], self.leader_log[u], i)
                for u in Term
                if self.current_term[n] <= u and self.started(u)
            )
            for n in Node
            for i in self.log[n].indices()
            if self.has_quorum_for_entry(n, i)
        )

    @lemma("choosable entries")
    def append_entries_keep_choosable(self) -> bool:
        """If a log has a choosable entry, no AppendEntries from that term on conflicts up to there.

        The message is a slice of its leader's log (`append_entries_are_slices`). Up to the entry,
        both that log (`later_leaders_agree`) and the node's (`logs_follow_leaders`) equal the log
        of the entry's term. So `handle_append_entries` removes nothing up to there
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

        Both logs have an entry of the same term at that index
        (`append_entries_show_the_entry_before`). Up to there, both equal the log of that term
        (`logs_follow_leaders`, `leader_logs_follow_leaders`). This is the induction step by which
        section 5.3 shows Log Matching. `choosable_stays_in_logs` uses it too.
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

        Only `advance_commit` changes these two history variables, and it appends one element to
        each.
        """
        return self.committed.last == self.commit_terms.last

    @lemma("commitment")
    def commit_points_within_committed(self) -> bool:
        """No commit point is beyond the last committed entry.

        `advance_commit` raises a commit point by one entry at most (`nodes_know_commit_points`),
        and adds that entry to `committed` if it is new. So `leaders_have_what_is_committed` covers
        all entries up to a commit point.
        """
        return all(self.commit_point[t].index <= self.committed.last for t in Term)

    @lemma("commitment")
    def commit_points_ordered(self) -> bool:
        """The commit point of a later term is never below the commit point of an earlier term.

        When `advance_commit` raises the commit point of a term, it raises those of all later terms
        at least as far. So a node may keep its commit index when it enters a later term
        (`nodes_know_commit_points`).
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

        `advance_commit` requires an entry of the leader's own term, and a quorum that has
        acknowledged it in this term (`matches_are_acknowledged`, `leader_holds_its_log`). The
        term's log and the acknowledgements only grow. So the entry is choosable forever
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

        An election and a commit can come in either order. If `become_leader` comes last, the winner
        has the committed entries (`winner_has_committed`). If `advance_commit` comes last, all
        later leaders have the entry already (`counted_entries_are_agreed`). This is Leader
        Completeness (section 5.4) for all past and present leaders.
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

        The step of `advance_commit` that adds an entry to `committed` also raises the commit point
        of its term to that entry, and commit points never decrease. `later_leaders_have_committed`
        builds on this.
        """
        return all(
            self.started(self.commit_terms[i])
            and i <= self.commit_point[self.commit_terms[i]].index
            for i in self.commit_terms.indices()
        )

    @lemma("commitment")
    def later_leaders_have_committed(self) -> bool:
        """The leader that committed an entry has it in its log, and so do all later leaders.

        The commit point of that term covers the entry (`committed_has_a_point`), and so do those of
        later terms (`commit_points_ordered`). So `leaders_have_what_is_committed` applies.
        `counted_entries_match_committed` needs this form.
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

        The node's committed entries were committed in its term or an earlier one
        (`nodes_know_commit_points`). So the sender has them (`leaders_have_what_is_committed`), and
        sends a slice of its log. That is why `handle_append_entries` never removes an applied entry
        (`commit_within_log`).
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

        The commit point rests on a choosable entry (`commit_points_are_justified`), so the
        candidate has that entry (`winner_has_choosable`), and all before it
        (`logs_follow_leaders`). So `become_leader` preserves `leaders_have_what_is_committed`
        (section 5.4.3).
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
        """If a node may commit an entry, its log up to there agrees with all committed entries.

        Take an entry that is committed already. If that happened in the node's term or before, the
        leader of its term has it (`later_leaders_have_committed`). If a later leader committed it,
        so has that leader. Both have the node's log up to the counted entry
        (`counted_entries_are_agreed`). So `advance_commit` preserves `state_machine_safety`, even
        in a deposed leader.
        """
        return all(
            self.log[n][k] == self.committed[k]
            for n in Node
            for i in self.log[n].indices()
            if self.has_quorum_for_entry(n, i)
            for k in self.committed.indices()
            for t in Term
            if k <= i and self.commit_terms[k] == t
        )

    @lemma("commitment")
    def nodes_know_commit_points(self) -> bool:
        """A node's commit index never exceeds the commit point of the node's current term.

        `advance_commit` raises both together. `handle_append_entries` raises a commit index at most
        to the leader's (`append_entries_know_commit_points`). A later term has no lower commit
        point (`commit_points_ordered`).
        """
        return all(
            self.commit_index[n] <= self.commit_point[self.current_term[n]].index for n in Node
        )

    @lemma("commitment")
    def append_entries_know_commit_points(self) -> bool:
        """The `leader_commit` of an AppendEntries never exceeds the commit point of its term.

        `append_entries` sends the leader's own commit index, for which `nodes_know_commit_points`
        says the same. Commit points never decrease, so this still holds when
        `handle_append_entries` reads it.
        """
        return all(m.leader_commit <= self.commit_point[m.term].index for m in self.append_requests)
