"""Why a term has one leader, although a crash undoes the votes that were not written."""

from ionian.proofs.raft.durable.history import DurableHistory
from ionian.spec.language import lemma
from ionian.spec.raft import Node, Role
from ionian.spec.raft_family.durable_raft import DurableRaft


class DurableVotes(DurableHistory, chapter=True):
    """Lemmas about terms and votes in memory, in the Ready and on the disk."""

    optional_parts = DurableRaft.optional_parts

    @lemma("disk: terms and votes")
    def terms_reach_the_disk_in_order(self) -> bool:
        """A new term is first in memory, then in a Ready, and then on the disk.

        The last conjunct is redundant, but Z3 can derive it only if a step names the Ready's term.
        """
        return (
            all(self.disk_term[n] <= self.ready_term[n] for n in Node)
            and all(self.ready_term[n] <= self.current_term[n] for n in Node)
            and all(self.disk_term[n] <= self.current_term[n] for n in Node)
        )

    @lemma("disk: terms and votes")
    def votes_reach_the_disk_in_order(self) -> bool:
        """Within a term, a vote on disk is also in the Ready, and one in the Ready is in memory."""
        return (
            all(
                self.in_ready(self.disk_term[n], n, c)
                for n in Node
                for c in Node
                if self.disk_vote[n] == c
            )
            and all(
                self.in_memory(self.ready_term[n], n, c)
                for n in Node
                for c in Node
                if self.ready_vote[n] == c
            )
            and all(
                self.in_memory(self.disk_term[n], n, c)
                for n in Node
                for c in Node
                if self.disk_vote[n] == c
            )
        )

    @lemma("disk: terms and votes")
    def candidates_vote_in_each_copy(self) -> bool:
        """In memory, in a Ready and on disk, a candidate's term comes with its vote for itself."""
        return all(
            self.voted_for[n] == n
            and (self.ready_term[n] < self.current_term[n] or self.ready_vote[n] == n)
            and (self.disk_term[n] < self.current_term[n] or self.disk_vote[n] == n)
            for n in Node
            if self.role[n] == Role.CANDIDATE
        )

    @lemma("disk: terms and votes")
    def messages_were_made(self) -> bool:
        """A sent message was in a Ready, and a message in a Ready was created by its node."""
        return (
            self.released_requests <= self.ready_requests
            and self.ready_requests <= self.vote_requests
            and self.released_votes <= self.ready_votes
            and self.ready_votes <= self.vote_replies
            and self.released_acks <= self.ready_acks
            and self.ready_acks <= self.append_replies
        )

    @lemma("disk: terms and votes")
    def requests_wait(self) -> bool:
        """A RequestVote is sent only after the candidate's term is on the disk.

        Likewise, it enters a Ready no earlier than that term does.
        """
        return all(m.term <= self.ready_term[m.candidate] for m in self.ready_requests) and all(
            m.term <= self.disk_term[m.candidate] for m in self.released_requests
        )

    @lemma("disk: terms and votes")
    def votes_wait(self) -> bool:
        """A reply that grants a vote is sent only after the vote is on the disk.

        Likewise, it enters a Ready no earlier than the vote does.
        """
        return all(
            self.in_ready(m.term, m.voter, m.candidate) for m in self.ready_votes if m.vote_granted
        ) and all(
            self.on_disk(m.term, m.voter, m.candidate)
            for m in self.released_votes
            if m.vote_granted
        )

    @lemma("disk: terms and votes")
    def candidates_of_others_are_on_disk(self) -> bool:
        """A candidate with another node's vote has its term on disk, so a crash cannot undo it."""
        return all(
            x.term <= self.disk_term[x.candidate] for x in self.votes if x.voter != x.candidate
        )

    @lemma("disk: terms and votes")
    def counted_votes_are_on_disk(self) -> bool:
        """A candidate counts only written votes of other nodes."""
        return all(
            self.on_disk(self.current_term[n], v, n)
            for n in Node
            if self.role[n] == Role.CANDIDATE
            for v in self.votes_granted[n]
            if v != n
        )

    @lemma("disk: terms and votes")
    def electors_are_on_disk(self) -> bool:
        """The nodes that elected a leader have written their votes to disk."""
        return all(
            self.on_disk(x.term, v, x.node) for x in self.leaders for v in self.electors[x.term]
        )

    @lemma("disk: terms and votes")
    def leaders_are_on_disk(self) -> bool:
        """A node that was elected in a term has that term, or a later one, on its disk."""
        return all(x.term <= self.disk_term[x.node] for x in self.leaders)

    @lemma("disk: terms and votes")
    def requests_are_of_later_terms(self) -> bool:
        """A candidate's last entry has a lower term than its RequestVote."""
        return all(m.last_log_term < m.term for m in self.vote_requests)
