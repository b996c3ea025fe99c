"""The exercise of chapter 7: when a follower may answer a read. Write the missing guard."""

from ionian.proofs.chapters.local_guard import require_local
from ionian.proofs.chapters.unfinished import UnfinishedReads
from ionian.spec.abstract.one_page_raft import Node
from ionian.spec.abstract.replicated_log import Index, Term  # noqa: F401  # for your answer
from ionian.spec.language import lemma

ABOUT_LOGS = (
    "the_read_is_at_an_own_entry",
    "no_leader_no_log",
    "logs_follow_leaders",
    "leader_log_terms_ordered",
    "acknowledgements_are_real",
    "choosable_stays_in_logs",
    "later_entries_imply_choosable",
    "later_followers_have_choosable",
)


class FollowerReads(UnfinishedReads):
    """ReadIndex, in which any node may answer from its own log once the index is confirmed."""

    theorems = (  # type: ignore[assignment]  # a longer tuple than that of the base class
        *UnfinishedReads.theorems,
        "followers_answer_correctly",
        "followers_may_answer",
    )

    def may_answer(self, n: Node) -> bool:
        """Whether node n may answer with the first `read_index` entries of its own log."""
        return True  # Replace this line.

    @lemma("follower reads", uses=ABOUT_LOGS)
    def followers_answer_correctly(self) -> bool:
        """A node that may answer has the leader's entries up to the read's index."""
        return self.read_term == 0 or all(
            self.agrees(self.leader_log[self.read_term], self.log[n], self.read_index)
            for n in Node
            if self.may_answer(n)
        )

    @lemma("follower reads", uses=ABOUT_LOGS)
    def followers_may_answer(self) -> bool:
        """A node may answer if it has just copied the leader's whole log."""
        t = self.read_term
        return t == 0 or all(
            self.may_answer(n)
            for n in Node
            if self.current_term[n] == t
            if self.log[n] == self.leader_log[t] and self.acked[n, t] == self.log[n].last
        )


require_local(FollowerReads, "may_answer")
