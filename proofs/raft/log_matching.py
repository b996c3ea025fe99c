"""Why a term of Raft has one leader, and therefore one log.

The lemmas are about votes, logs, messages and acknowledgements.

This is the first half of the proof of Raft. The second half is `proofs/raft/proof.py`.
"""

from __future__ import annotations

from ionian.proofs.raft.history import RaftHistory, Vote
from ionian.spec.abstract.replicated_log import Term
from ionian.spec.language import is_quorum, lemma
from ionian.spec.raft import Leadership, Node, Role


class RaftLogs(RaftHistory):
    """Lemmas that show one leader, and one log, for each term."""

    # --- Terms and votes

    @lemma("terms and votes")
    def votes_within_terms(self) -> bool:
        """Every vote has a term of at least 1, which its voter and its candidate have reached.

        A node casts a vote only in its current term: for itself in `timeout`, or on a RequestVote,
        whose candidate has reached that term (`requests_within_terms`). Terms never decrease, so
        this stays true. It follows that a node which enters a term has not voted in it yet
        (`one_vote_per_term`).
        """
        return all(
            x.term > 0
            and x.term <= self.current_term[x.voter]
            and x.term <= self.current_term[x.candidate]
            for x in self.votes
        )

    @lemma("terms and votes")
    def one_vote_per_term(self) -> bool:
        """A node votes for at most one candidate in a term.

        Two actions cast votes. `timeout` enters a new term, in which the node has not voted
        (`votes_within_terms`). `handle_request_vote` grants a vote only if `voted_for` names no
        other candidate, and `voted_for` would name any earlier vote of the term
        (`vote_is_remembered`). Quorums overlap, so this gives `election_safety` (section 5.2).
        """
        return all(
            x.candidate == y.candidate
            for x in self.votes
            for y in self.votes
            if x.term == y.term and x.voter == y.voter
        )

    @lemma("terms and votes")
    def vote_is_remembered(self) -> bool:
        """If a node has voted in its current term, `voted_for` names the candidate that it chose.

        Each vote sets `voted_for`, and `restart` keeps it. It is cleared only when the node enters
        a later term, in which it has not voted yet (`votes_within_terms`). So `handle_request_vote`
        needs to read nothing else to preserve `one_vote_per_term`.
        """
        return all(
            self.voted_for[x.voter] == x.candidate
            for x in self.votes
            if x.term == self.current_term[x.voter]
        )

    @lemma("terms and votes")
    def remembered_vote_was_cast(self) -> bool:
        """If `voted_for` names a candidate, the node has voted for it in its current term.

        The two actions that put a candidate into `voted_for` also cast that vote, and a later term
        clears it. So if `handle_request_vote` grants the same request again, after the node's log
        has changed, this is no new vote (`choosable_is_in_candidates`).
        """
        return all(
            Vote(self.current_term[n], n, c) in self.votes
            for n in Node
            for c in Node
            if self.voted_for[n] == c
        )

    @lemma("terms and votes")
    def requests_within_terms(self) -> bool:
        """Every RequestVote has a term of at least 1, and its candidate has reached that term.

        Only `timeout` sends a RequestVote, with the term that the candidate has just entered. Terms
        never decrease. So no old RequestVote has the term that a candidate enters next
        (`requests_show_the_log`).
        """
        return all(
            m.term > 0 and m.term <= self.current_term[m.candidate] for m in self.vote_requests
        )

    @lemma("terms and votes")
    def grants_are_votes(self) -> bool:
        """If a reply grants a vote, the voter has cast that vote.

        Only `handle_request_vote` sends such a reply, in the step in which it casts the vote, and
        `votes` never loses a vote. So `handle_vote_reply` may trust a reply of any age
        (`counted_votes_were_cast`).
        """
        return all(
            Vote(m.term, m.voter, m.candidate) in self.votes
            for m in self.vote_replies
            if m.vote_granted
        )

    @lemma("terms and votes")
    def counted_votes_were_cast(self) -> bool:
        """Every vote that a candidate counts was cast for this candidate in its current term.

        `timeout` starts the count again, with the candidate's own vote. `handle_vote_reply` adds a
        voter only for a reply to this candidate in its current term, and such a reply reports a
        real vote (`grants_are_votes`). `become_leader` relies on this count
        (`leaders_were_elected`).
        """
        return all(
            Vote(self.current_term[n], v, n) in self.votes
            for n in Node
            if self.role[n] == Role.CANDIDATE
            for v in self.votes_granted[n]
        )

    @lemma("terms and votes")
    def leaders_were_elected(self) -> bool:
        """Every leader got the votes of a quorum in its term.

        Only `become_leader` adds a leader. It requires that the counted votes are a quorum, and all
        of them were cast (`counted_votes_were_cast`). With `one_vote_per_term`, this gives
        `election_safety`: two winners of a term share a voter (section 5.2).
        """
        return all(
            is_quorum({v for v in Node if Vote(x.term, v, x.node) in self.votes}, Node)
            for x in self.leaders
        )

    @lemma("terms and votes")
    def leaders_within_terms(self) -> bool:
        """A node that was elected in a term has reached that term.

        `become_leader` records the node's current term, and terms never decrease. So `timeout`
        enters a term in which the node has not been elected (`candidate_not_elected`).
        """
        return all(x.term <= self.current_term[x.node] for x in self.leaders)

    @lemma("terms and votes")
    def leader_was_elected(self) -> bool:
        """Every node in the role of leader was elected in its current term.

        Only `become_leader` gives a node this role, and it records the election in `leaders`. A
        node that enters a later term loses the role. So `append_entries` sends only for an elected
        leader (`append_entries_come_from_leaders`).
        """
        return all(
            Leadership(self.current_term[n], n) in self.leaders
            for n in Node
            if self.role[n] == Role.LEADER
        )

    @lemma("terms and votes")
    def candidate_not_elected(self) -> bool:
        """No candidate has been elected in its current term.

        `timeout` makes a node a candidate in a term that is new to it, and so in one that it has
        not won (`leaders_within_terms`). The step that elects the node also ends its candidacy. So
        no node wins the same term twice (`winner_is_first`).
        """
        return all(
            Leadership(self.current_term[n], n) not in self.leaders
            for n in Node
            if self.role[n] == Role.CANDIDATE
        )

    @lemma("terms and votes")
    def winner_is_first(self) -> bool:
        """If a candidate has the votes of a quorum, its term has had no leader yet.

        An earlier leader of the term would share a voter with the candidate
        (`leaders_were_elected`, `counted_votes_were_cast`). By `one_vote_per_term` it would be the
        same node, which `candidate_not_elected` excludes. So `become_leader` never replaces the log
        of a term (`logs_follow_leaders`).
        """
        return all(
            not self.started(self.current_term[n])
            for n in Node
            if self.role[n] == Role.CANDIDATE and is_quorum(self.votes_granted[n], Node)
        )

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
