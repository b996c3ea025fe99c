"""The classes that the exercises extend. None of them has the answer.

An exercise that extended a finished proof would inherit the solution, as soon as the reader renamed
or deleted the exercise's own lemma. The empty lemmas keep their names, so that the hints still fit.
This command renews the hints for chapter 7:

    python -m ionian.generate.proof_hints proofs/chapters/unfinished.py:UnfinishedReads
"""

from ionian.proofs.chapters.membership import MembershipProof
from ionian.proofs.chapters.progress import ProgressProof
from ionian.proofs.chapters.reads import ReadIndex
from ionian.proofs.paxos.proof import PaxosProof
from ionian.proofs.raft.one_page.proof import OnePageRaftProof
from ionian.spec.abstract.one_page_raft import Node
from ionian.spec.abstract.replicated_log import Term
from ionian.spec.language import lemma, quorums
from ionian.spec.raft_family.members import Configuration


class UnfinishedRaft(OnePageRaftProof):
    """For chapter 3."""

    @lemma("one log per term")
    def no_leader_in_term_0(self) -> bool:
        """Term 0 has no leader."""
        return all(t > 0 for t in Term if self.started(t))

    @lemma("exercise")
    def a_term_starts_once(self) -> bool:
        """Left to the reader."""
        return True


class UnfinishedPaxos(PaxosProof):
    """For chapter 5."""

    @lemma("exercise")
    def promises_bind(self) -> bool:
        """Left to the reader."""
        return True


class UnfinishedMembership(MembershipProof):
    """For chapter 6."""

    counting_facts = (  # type: ignore[assignment]  # a longer tuple than that of the base class
        *MembershipProof.counting_facts,
        "fields_make_a_configuration",
    )

    def fields_make_a_configuration(self, c: Configuration, other: Configuration) -> bool:
        """An answer may compare two configurations field by field."""
        return c == other or c.voters != other.voters or c.old_voters != other.old_voters

    @lemma("exercise")
    def settled_nodes_use_the_base(self) -> bool:
        """Left to the reader."""
        return True


class UnfinishedReads(ReadIndex):
    """For chapter 7, with the lemmas that different guards need."""

    @lemma("follower reads", uses=("commits_are_choosable", "leader_has_its_log"))
    def the_read_is_at_an_own_entry(self) -> bool:
        """The entry at the read's index is of the leader's term, and a quorum acknowledged it."""
        t, i = self.read_term, self.read_index
        return t == 0 or (i > 0 and self.has(self.leader_log[t], i, t) and self.acknowledged(t, i))

    @lemma("follower reads")
    def later_followers_have_choosable(self) -> bool:
        """A node that has acknowledged anything in a later term has each choosable entry."""
        return all(
            self.has(self.log[n], i, t)
            for t in Term
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t
            for q in quorums(Node)
            if self.choosable(t, i, q)
            for n in Node
            for u in Term
            if t < u and self.acked[n, u] > 0
        )


class UnfinishedProgress(ProgressProof):
    """For chapter 8. Its theorem needs the answer, so the proof also fails without `--liveness`."""

    theorems = ("no_election_is_lost",)

    @lemma("exercise")
    def supporters_vote(self) -> bool:
        """Left to the reader."""
        return True

    @lemma("progress")
    def no_election_is_lost(self) -> bool:
        """As long as the candidate lacks a quorum, some answer is outstanding."""
        return self.candidate is None or self.is_under_way()
