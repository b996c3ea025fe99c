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

        A node never returns to an earlier term (section 5.1), so `timeout` enters a term in which
        the node has not voted yet. Without this lemma, its vote for itself could be its second vote
        in the term, and `one_vote_per_term` would break.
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

        The whole proof builds on this lemma (section 5.2). Two quorums always share a node. If this
        node could vote twice in a term, both quorums could elect a leader, and `election_safety`
        would break.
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

        `handle_request_vote` reads only `voted_for`. If a node forgot its vote, it would vote
        again, and `one_vote_per_term` would break. This is why Figure 2 keeps `voted_for` on stable
        storage. A restart without stable storage loses the term, too, so it breaks
        `votes_within_terms` instead of this lemma.
        """
        return all(
            self.voted_for[x.voter] == x.candidate
            for x in self.votes
            if x.term == self.current_term[x.voter]
        )

    @lemma("terms and votes")
    def remembered_vote_was_cast(self) -> bool:
        """If `voted_for` names a candidate, the node has voted for it in its current term.

        A node that receives the same RequestVote twice grants it twice. By this lemma, the second
        grant is not a new vote. Otherwise `handle_request_vote` could add a vote after the node's
        log has changed, and `choosable_is_in_candidates` would break.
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

        A node votes only on a RequestVote, so `votes_within_terms` needs this lemma. It also shows
        that no old RequestVote has the new term that a candidate enters by `timeout`
        (`requests_show_the_log`).
        """
        return all(
            m.term > 0 and m.term <= self.current_term[m.candidate] for m in self.vote_requests
        )

    @lemma("terms and votes")
    def grants_are_votes(self) -> bool:
        """If a reply grants a vote, the voter has cast that vote.

        `handle_vote_reply` counts replies. Without this lemma, a candidate could count a vote that
        nobody cast, and `counted_votes_were_cast` would break (Figure 2, RequestVote RPC, results).
        """
        return all(
            Vote(m.term, m.voter, m.candidate) in self.votes
            for m in self.vote_replies
            if m.vote_granted
        )

    @lemma("terms and votes")
    def counted_votes_were_cast(self) -> bool:
        """Every vote that a candidate counts was cast for this candidate in its current term.

        `become_leader` relies on this count. Without this lemma, a node could become leader without
        the votes of a quorum, and `leaders_were_elected` would break.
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

        Two leaders of one term would have two quorums of votes. The quorums share a node, and this
        node would have voted twice. With `one_vote_per_term`, this gives `election_safety`
        (section 5.2).
        """
        return all(
            is_quorum({v for v in Node if Vote(x.term, v, x.node) in self.votes}, Node)
            for x in self.leaders
        )

    @lemma("terms and votes")
    def leaders_within_terms(self) -> bool:
        """A node that was elected in a term has reached that term.

        So `timeout` enters a term in which the node has not been elected (`candidate_not_elected`).
        """
        return all(x.term <= self.current_term[x.node] for x in self.leaders)

    @lemma("terms and votes")
    def leader_was_elected(self) -> bool:
        """Every node in the role of leader was elected in its current term.

        This connects the role of a node with the history variable `leaders`. `append_entries` needs
        it to show that every AppendEntries comes from the leader of its term
        (`append_entries_come_from_leaders`).
        """
        return all(
            Leadership(self.current_term[n], n) in self.leaders
            for n in Node
            if self.role[n] == Role.LEADER
        )

    @lemma("terms and votes")
    def candidate_not_elected(self) -> bool:
        """No candidate has been elected in its current term.

        By `one_vote_per_term`, a second winner of a term would be the same node as the first. This
        lemma excludes that case, so `winner_is_first` follows.
        """
        return all(
            Leadership(self.current_term[n], n) not in self.leaders
            for n in Node
            if self.role[n] == Role.CANDIDATE
        )

    @lemma("terms and votes")
    def winner_is_first(self) -> bool:
        """If a candidate has the votes of a quorum, its term has had no leader yet.

        `become_leader` creates the log of the term. If the term already had a log, the new one
        would replace it, although entries, messages and acknowledgements refer to it
        (`logs_follow_leaders`, `append_entries_are_slices`, `acked_within_leader_log`).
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

        `become_leader` makes the node's log the log of the new term. Without this lemma, this log
        could contain entries of a later term, and `leader_log_terms_ordered` would break.
        """
        return all(
            self.log[n][i].term <= self.current_term[n] for n in Node for i in self.log[n].indices()
        )

    @lemma("log shape")
    def leader_log_terms_ordered(self) -> bool:
        """The terms in a leader's log never decrease, and are between 1 and the leader's term.

        So an entry of a later term shows that the later leader has extended this log
        (`later_entries_imply_choosable`). Section 5.4.1 compares last terms for this reason.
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

        `become_leader` creates the log of a term in one step. Without this lemma, entries could
        refer to a log that this step replaces, and `logs_follow_leaders` would break.
        """
        return all(self.leader_log[t].last == 0 for t in Term if not self.started(t))

    # --- One log for each term

    @lemma("one log per term")
    def logs_follow_leaders(self) -> bool:
        """Up to each of its entries, a node's log equals that of the leader of the entry's term.

        Log Matching follows (section 5.3): if two logs have an entry of the same term at the same
        index, both equal the log of one leader up to this index. `handle_append_entries` preserves
        the lemma because it stores a slice of a leader's log.
        """
        return all(
            self.agrees(self.log[n], self.leader_log[self.log[n][i].term], i)
            for n in Node
            for i in self.log[n].indices()
        )

    @lemma("one log per term")
    def leader_logs_follow_leaders(self) -> bool:
        """Up to each of its entries, a leader's log equals that of the leader of the entry's term.

        An AppendEntries may also carry entries of earlier terms. Without this lemma, a follower
        that stores them in `handle_append_entries` could break `logs_follow_leaders`.
        """
        return all(
            self.agrees(self.leader_log[t], self.leader_log[self.leader_log[t][i].term], i)
            for t in Term
            for i in self.leader_log[t].indices()
        )

    @lemma("one log per term")
    def leader_has_its_log(self) -> bool:
        """While a node is leader, its log equals the log of its current term in `leader_log`.

        `client_request` extends both logs in the same way (Leader Append-Only, section 5.3).
        `append_entries` sends a slice of the node's log, which is then also a slice of
        `leader_log`.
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

        So a term with an AppendEntries has a leader already, and `become_leader` cannot change the
        log from which the entries were taken (`append_entries_are_slices`).
        """
        return all(Leadership(m.term, m.leader) in self.leaders for m in self.append_requests)

    @lemma("messages")
    def append_entries_are_slices(self) -> bool:
        """An AppendEntries carries a slice of its leader's log that starts after `prev_log_index`.

        So `handle_append_entries` stores only entries of this leader. Without this lemma,
        `logs_follow_leaders` would break (Figure 2, AppendEntries RPC, `entries[]`).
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

        So the consistency check of `handle_append_entries` compares the follower's entry with the
        leader's entry (Figure 2, receiver rule 2). Without this lemma, `append_entries_follow_on`
        would fail, and `logs_follow_leaders` would break.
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

        A voter compares its log with the RequestVote, because it cannot see the candidate's log
        (section 5.4.1). Without this lemma, a node could vote for a log that the candidate does not
        have, and `grants_keep_choosable` would fail.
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

        So nobody has acknowledged a new entry before it exists. Without this lemma,
        `client_request` could create an entry that already counts as acknowledged, and
        `choosable_stays_in_logs` would break.
        """
        return all(self.acked[n, t] <= self.leader_log[t].last for n in Node for t in Term)

    @lemma("acknowledgements")
    def acked_in_reached_terms(self) -> bool:
        """A node has acknowledged entries only in terms that it has reached.

        So a node that has acknowledged an entry accepts AppendEntries only of the same or a later
        term, and these keep choosable entries. Without this lemma, `handle_append_entries` could
        remove such an entry, and `choosable_stays_in_logs` would break.
        """
        return all(self.acked[n, t] == 0 or t <= self.current_term[n] for n in Node for t in Term)

    @lemma("acknowledgements")
    def replies_acknowledge(self) -> bool:
        """A follower that reports a match has acknowledged the leader's log up to that index.

        A leader learns from replies which node has which entries. A reply may come late, but
        `acked` never decreases, so `handle_append_reply` preserves `matches_are_acknowledged`.
        """
        return all(
            m.match_index <= self.acked[m.follower, m.term]
            for m in self.append_replies
            if m.success
        )

    @lemma("acknowledgements")
    def matches_are_acknowledged(self) -> bool:
        """A leader's `match_index` for a node is at most what the node acknowledged in that term.

        `advance_commit` counts `match_index`. Without this lemma, it could count a node that never
        had the entry, and `commit_points_are_justified` would break (section 5.3; Figure 2,
        Leaders).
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

        `advance_commit` always counts the leader itself. Without this lemma, the quorum could be
        one node short, and `commit_points_are_justified` would break.
        """
        return all(
            self.log[n].last <= self.acked[n, self.current_term[n]]
            for n in Node
            if self.role[n] == Role.LEADER
        )
