"""The exercise of chapter 8: why some answer is still to come. Write the missing lemma."""

from ionian.proofs.chapters.unfinished import UnfinishedProgress
from ionian.spec.language import Set, is_quorum, lemma  # noqa: F401  # for your answer
from ionian.spec.raft import Node  # noqa: F401  # for your answer


class HelpfulAnswers(UnfinishedProgress):
    """The proof of progress, with one lemma taken away."""

    @lemma("exercise")
    def supporters_vote(self) -> bool:
        """Which nodes are sure to be in `votes` or in `waiting`, once there is a candidate."""
        return True  # Replace this line.
