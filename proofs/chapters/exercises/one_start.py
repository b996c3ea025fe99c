"""The exercise of chapter 3: why `elect` cannot start a term twice. Write the missing lemma."""

from ionian.proofs.chapters.unfinished import UnfinishedRaft
from ionian.spec.abstract.one_page_raft import Node  # noqa: F401  # for your answer
from ionian.spec.abstract.replicated_log import Term  # noqa: F401  # for your answer
from ionian.spec.language import Set, is_quorum, lemma, quorums  # noqa: F401  # for your answer


class OneStart(UnfinishedRaft):
    """The proof of `one-page-raft`, with most of one lemma taken away."""

    @lemma("exercise", uses=("no_leader_in_term_0",))
    def a_term_starts_once(self) -> bool:
        """What is true of the nodes' terms once term t has had a leader."""
        return True  # Replace this line.
