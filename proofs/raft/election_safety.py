"""Election Safety: at most one leader is elected in a term (Raft paper, section 5.2).

The theorem is `election_safety` in `spec/raft.py`. `leaders` has every election ever won:

    all(x.node == y.node for x in self.leaders for y in self.leaders if x.term == y.term)

Sketch:

1. A node votes only in a term that it has reached (`votes_within_terms`). That includes votes on
   request, because a candidate has reached the term that it asks for (`requests_within_terms`).
2. It remembers its vote for the whole term (`vote_is_remembered`).
3. By 1 and 2, it votes for at most one candidate in a term (`one_vote_per_term`).
4. A reply reports a real vote (`grants_are_votes`), so a candidate counts only real votes
   (`counted_votes_were_cast`).
5. By 4, every leader has the votes of a quorum (`leaders_were_elected`).
6. Two quorums share a node. So two leaders of a term share a voter, and by 3 they are the same.

The other lemmas here prepare `log_matching.py`. They add that even the same node wins a term only
once. `proofs/chapters/1-inductive-invariants.md` builds this proof step by step, and
`ionian prove raft --property election_safety` checks it.
"""

from ionian.proofs.raft.history import RaftHistory, Vote
from ionian.spec.language import is_quorum, lemma
from ionian.spec.raft import Leadership, Node, Role


class RaftElections(RaftHistory, chapter=True):
    """Lemmas that show one leader for each term."""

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
