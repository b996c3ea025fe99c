"""Log Matching: two logs that share an entry agree up to it (Raft paper, section 5.3).

The theorem is `log_matching` in `spec/raft.py`. Two logs share an entry if they have the same term
at an index:

    all(
        self.log[n][j] == self.log[p][j]
        for n in Node
        for p in Node
        if n != p
        for i in self.log[n].indices()
        if i <= self.log[p].last and self.log[n][i].term == self.log[p][i].term
        for j in self.log[n].indices()
        if j <= i
    )

Sketch, in which `leader_log[t]` is the log of the leader of term t (`history.py`):

1. A term is won only once (`winner_is_first`, in `election_safety.py`), and has no log before that
   (`no_leader_no_log`).
2. Only its leader writes that log, and only appends (`leader_has_its_log`).
3. An AppendEntries comes from that leader (`append_entries_come_from_leaders`). By 2, however late
   it arrives, it carries a slice of the term's log (`append_entries_are_slices`), and the term of
   the entry before the slice (`append_entries_show_the_entry_before`).
4. Up to an entry of term t, every log equals the log of term t. This is an induction for nodes
   (`logs_follow_leaders`) and for terms (`leader_logs_follow_leaders`) together: a follower that
   passes the consistency check has a copy up to the slice, and by 3 the slice extends it.
5. By 4, two logs with an entry of term t at index i are copies of the same log up to i.

The other lemmas here, about the order of terms and about acknowledgements, prepare
`leader_completeness.py`. `proofs/chapters/2-log-matching.md` explains this proof, and
`ionian prove raft --property log_matching` checks it.
"""

from ionian.proofs.raft.election_safety import RaftElections
from ionian.spec.abstract.replicated_log import Term
from ionian.spec.language import lemma
from ionian.spec.raft import Leadership, Node, Role


class RaftLogs(RaftElections, chapter=True):
    """Lemmas that show one leader, and one log, for each term."""

    # --- Shape of logs

    @lemma("log shape")
    def log_terms_reached(self) -> bool:
        """A node has reached the term of every entry in its log.

        `client_request` adds an entry of the node's own term. `handle_append_entries` first brings
        the node to the message's term, and the message has no entry of a later term
        (`append_entries_are_slices`, `leader_log_terms_ordered`). So `become_leader` starts a term
        with no entry of a later one.
        """
        return all(
            self.log[n][i].term <= self.current_term[n] for n in Node for i in self.log[n].indices()
        )

    @lemma("log shape")
    def leader_log_terms_ordered(self) -> bool:
        """The terms in a leader's log never decrease, and are between 1 and the leader's term.

        `become_leader` starts with the winner's log. That is a copy of an earlier leader's log
        (`logs_follow_leaders`), so it is ordered, and it has no later term (`log_terms_reached`).
        Then `client_request` adds only entries of the leader's term.
        """
        return all(
            self.leader_log[t][i].term > 0
            and self.leader_log[t][i].term <= t
            and all(
                self.leader_log[t][j].term <= self.leader_log[t][i].term
                for j in self.leader_log[t].indices()
                if j < i
            )
            for t in Term
            for i in self.leader_log[t].indices()
        )

    @lemma("log shape")
    def no_leader_no_log(self) -> bool:
        """If a term has had no leader, its log in `leader_log` is empty.

        Only `become_leader` and `client_request` write the log of a term. The first records the
        term's leader, and the second is a step of that leader (`leader_was_elected`). So no entry
        refers to the log of a term before its election (`logs_follow_leaders`).
        """
        return all(self.leader_log[t].last == 0 for t in Term if not self.started(t))

    # --- One log for each term

    @lemma("one log per term")
    def logs_follow_leaders(self) -> bool:
        """Up to each of its entries, a node's log equals that of the leader of the entry's term.

        `client_request` extends the leader's log and the term's log alike (`leader_has_its_log`).
        In `handle_append_entries`, the consistency check and this lemma show that the follower's
        log is a copy up to the new entries. These are a slice of the same log
        (`append_entries_are_slices`), and replace all that conflicts, so the copy grows. Log
        Matching follows (section 5.3).
        """
        return all(
            self.agrees(self.log[n], self.leader_log[self.log[n][i].term], i)
            for n in Node
            for i in self.log[n].indices()
        )

    @lemma("one log per term")
    def leader_logs_follow_leaders(self) -> bool:
        """Up to each of its entries, a leader's log equals that of the leader of the entry's term.

        `become_leader` starts the term with the winner's log, for which `logs_follow_leaders` says
        the same. After that, the log only gains entries of its own term. This covers the entries of
        earlier terms that `handle_append_entries` stores.
        """
        return all(
            self.agrees(self.leader_log[t], self.leader_log[self.leader_log[t][i].term], i)
            for t in Term
            for i in self.leader_log[t].indices()
        )

    @lemma("one log per term")
    def leader_has_its_log(self) -> bool:
        """While a node is leader, its log equals the log of its current term in `leader_log`.

        `become_leader` and `client_request` write both logs alike. No other node writes the term's
        log, because the term has one leader (`winner_is_first`, `one_vote_per_term`). A node that
        accepts an AppendEntries is no longer a leader.
        """
        return all(
            self.log[n] == self.leader_log[self.current_term[n]]
            for n in Node
            if self.role[n] == Role.LEADER
        )

    # --- Messages

    @lemma("messages")
    def append_entries_come_from_leaders(self) -> bool:
        """Every AppendEntries comes from the leader of its term.

        Only a leader takes the step `append_entries`, and it was elected in the term that it sends
        (`leader_was_elected`). So `become_leader`, which starts a term, cannot change the log from
        which the entries were taken (`append_entries_are_slices`).
        """
        return all(Leadership(m.term, m.leader) in self.leaders for m in self.append_requests)

    @lemma("messages")
    def append_entries_are_slices(self) -> bool:
        """An AppendEntries carries a slice of its leader's log that starts after `prev_log_index`.

        `append_entries` cuts the slice from the leader's log, which is the log of its term
        (`leader_has_its_log`). That log only grows, so the message is still a slice of it whenever
        `handle_append_entries` stores it (`logs_follow_leaders`).
        """
        return all(
            m.entries.after == m.prev_log_index
            and m.entries.last <= self.leader_log[m.term].last
            and all(m.entries[i] == self.leader_log[m.term][i] for i in m.entries.indices())
            for m in self.append_requests
        )

    @lemma("messages")
    def append_entries_show_the_entry_before(self) -> bool:
        """In an AppendEntries, `prev_log_term` is the term at `prev_log_index` in the leader's log.

        `append_entries` reads this term from the log of its term (`leader_has_its_log`), and that
        log only grows. So the consistency check of `handle_append_entries` compares the follower's
        entry with the leader's, however late the message is (`logs_follow_leaders`).
        """
        return all(
            m.prev_log_term
            == (
                Term(0) if m.prev_log_index == 0 else self.leader_log[m.term][m.prev_log_index].term
            )
            for m in self.append_requests
        )

    @lemma("messages")
    def requests_show_the_log(self) -> bool:
        """While a node is a candidate, its RequestVote shows its log's last index and last term.

        `timeout` copies both from the log, and a candidate's log does not change: the node steps
        down before it accepts an AppendEntries. Its older requests have earlier terms
        (`requests_within_terms`). So a voter in effect compares the two logs themselves
        (`grants_keep_choosable`).
        """
        return all(
            m.last_log_index == self.log[m.candidate].last
            and m.last_log_term == self.last_term(m.candidate)
            for m in self.vote_requests
            if self.role[m.candidate] == Role.CANDIDATE and m.term == self.current_term[m.candidate]
        )

    # --- Acknowledgements

    @lemma("acknowledgements")
    def acked_within_leader_log(self) -> bool:
        """A node never acknowledges more entries in a term than the log of the term's leader has.

        A leader acknowledges its own log, and a follower the end of a slice of it
        (`append_entries_are_slices`). The log of a term only grows. So when `client_request`
        creates an entry, no other node has acknowledged it yet (`choosable_stays_in_logs`).
        """
        return all(self.acked[n, t] <= self.leader_log[t].last for n in Node for t in Term)

    @lemma("acknowledgements")
    def acked_in_reached_terms(self) -> bool:
        """A node has acknowledged entries only in terms that it has reached.

        A node acknowledges entries only in its current term, and terms never decrease. So after it
        has acknowledged an entry, `handle_append_entries` refuses all leaders of earlier terms
        (`choosable_stays_in_logs`).
        """
        return all(self.acked[n, t] == 0 or t <= self.current_term[n] for n in Node for t in Term)

    @lemma("acknowledgements")
    def replies_acknowledge(self) -> bool:
        """A follower that reports a match has acknowledged the leader's log up to that index.

        `handle_append_entries` raises `acked` in the step in which it sends the reply, and `acked`
        never decreases. So `handle_append_reply` may trust a reply of any age
        (`matches_are_acknowledged`).
        """
        return all(
            m.match_index <= self.acked[m.follower, m.term]
            for m in self.append_replies
            if m.success
        )

    @lemma("acknowledgements")
    def matches_are_acknowledged(self) -> bool:
        """A leader's `match_index` for a node is at most what the node acknowledged in that term.

        A new leader starts with 0 for every node. `handle_append_reply` raises an index only to
        that of a reply in the leader's term, which the follower has acknowledged
        (`replies_acknowledge`). So `advance_commit` counts only acknowledgements of this term
        (`commit_points_are_justified`).
        """
        return all(
            self.match_index[n, p] <= self.acked[p, self.current_term[n]]
            for n in Node
            if self.role[n] == Role.LEADER
            for p in Node
        )

    @lemma("acknowledgements")
    def leader_holds_its_log(self) -> bool:
        """A leader has acknowledged its whole log in its current term.

        `become_leader` and `client_request` set `acked` to the length of the leader's log, and no
        other action changes that log. So `advance_commit` may count the leader itself
        (`commit_points_are_justified`).
        """
        return all(
            self.log[n].last <= self.acked[n, self.current_term[n]]
            for n in Node
            if self.role[n] == Role.LEADER
        )
