"""Weaker forms of four lemmas of Raft, which stay true after more edits of the spec.

The lemmas of the other modules say all that is true of Raft, and are easier to read. These say only
what its safety needs. `ionian/shipped_proofs/weaker_lemmas.py` adds them to the proof of an edit.
"""

from ionian.proofs.raft.history import Vote
from ionian.proofs.raft.proof import RaftProof
from ionian.spec.abstract.replicated_log import Term
from ionian.spec.language import inline, lemma
from ionian.spec.raft import Leadership, Node, Role

IMPLIED_BY = {
    "one_vote_counts_per_term": "one_vote_per_term",
    "vote_that_counts_is_remembered": "vote_is_remembered",
    "vote_for_a_candidate_was_cast": "remembered_vote_was_cast",
    "append_entries_follow_elections": "append_entries_come_from_leaders",
}
"""For each weaker lemma: the one that implies it."""


class WeakerRaftProof(RaftProof):
    """The proof of Raft, with a second way to its properties."""

    @inline
    def candidacy_is_over(self, c: Node, t: Term) -> bool:
        """Whether node c is no candidate in term t, and never will be."""
        return t < self.current_term[c] or (
            t == self.current_term[c] and self.role[c] != Role.CANDIDATE
        )

    @inline
    def vote_counts(self, x: Vote) -> bool:
        """Whether the candidate of a vote has won its term, or still may."""
        has_won = Leadership(x.term, x.candidate) in self.leaders
        return has_won or not self.candidacy_is_over(x.candidate, x.term)

    @lemma("terms and votes")
    def one_vote_counts_per_term(self) -> bool:
        """In a term, a node votes for at most one candidate that has won or still may.

        Unlike `one_vote_per_term`, this lets a node vote again once its candidate has given up.
        """
        return all(
            x.candidate == y.candidate
            for x in self.votes
            for y in self.votes
            if x.term == y.term and x.voter == y.voter
            if self.vote_counts(x) and self.vote_counts(y)
        )

    @lemma("terms and votes")
    def candidates_name_themselves(self) -> bool:
        """A candidate's `voted_for` is the candidate itself.

        Raft does not need this. It shows that a candidate that gives up forgets no other vote.
        """
        return all(self.voted_for[n] == n for n in Node if self.role[n] == Role.CANDIDATE)

    @lemma("terms and votes", uses=("candidates_name_themselves", "candidate_not_elected"))
    def vote_that_counts_is_remembered(self) -> bool:
        """`voted_for` names the vote of the current term, unless its candidate has given up.

        This is as much of `vote_is_remembered` as `one_vote_counts_per_term` needs.
        """
        return all(
            self.voted_for[x.voter] == x.candidate
            for x in self.votes
            if x.term == self.current_term[x.voter] and self.vote_counts(x)
        )

    @lemma(
        "terms and votes",
        uses=("append_entries_come_from_leaders", "leaders_within_terms", "candidate_not_elected"),
    )
    def vote_for_a_candidate_was_cast(self) -> bool:
        """If `voted_for` names a node that can still be a candidate, it has got that vote.

        Unlike `remembered_vote_was_cast`, this lets a node without a vote name its leader there.
        """
        return all(
            Vote(self.current_term[n], n, c) in self.votes
            or self.candidacy_is_over(c, self.current_term[n])
            for n in Node
            for c in Node
            if self.voted_for[n] == c
        )

    @lemma("messages")
    def append_entries_follow_elections(self) -> bool:
        """The term of every AppendEntries has had a leader.

        Unlike `append_entries_come_from_leaders`, this lets a follower pass entries on.
        """
        return all(self.started(m.term) for m in self.append_requests)
