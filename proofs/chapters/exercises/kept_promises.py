"""The exercise of chapter 5: why a report stays true. Write the missing lemma."""

from ionian.proofs.chapters.unfinished import UnfinishedPaxos
from ionian.spec.abstract.voting import Acceptor, Ballot  # noqa: F401  # for your answer
from ionian.spec.language import lemma


class KeptPromises(UnfinishedPaxos):
    """The proof of Paxos, with one lemma taken away."""

    @lemma("exercise")
    def promises_bind(self) -> bool:
        """What each message in `promises` says about its acceptor's `max_bal`."""
        return True  # Replace this line.
