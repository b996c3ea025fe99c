"""The exercise of chapter 6: which nodes use the base configuration. Write the missing lemma."""

from ionian.proofs.chapters.unfinished import UnfinishedMembership
from ionian.spec.language import lemma
from ionian.spec.raft import Node  # noqa: F401  # for your answer


class SettledNodes(UnfinishedMembership):
    """The proof for membership changes, with one lemma taken away."""

    @lemma("exercise")
    def settled_nodes_use_the_base(self) -> bool:
        """For which nodes `config[n]` is the configuration of the latest commit."""
        return True  # Replace this line.
