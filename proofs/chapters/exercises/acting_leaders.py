"""The exercise of chapter 1: no two nodes act as leaders of one term. Write the missing lemma."""

from ionian.proofs.chapters.elections import Stage7
from ionian.proofs.raft.history import Vote  # noqa: F401  # for your answer
from ionian.spec.language import invariant, is_quorum, lemma  # noqa: F401  # for your answer
from ionian.spec.raft import Leadership, Node, Role  # noqa: F401  # for your answer


class ActingLeaders(Stage7):
    """Election Safety again, but about the roles of the nodes instead of a history variable."""

    @invariant
    def one_acting_leader(self) -> bool:
        """No two nodes have the role of leader in the same term."""
        return all(
            n == p
            for n in Node
            for p in Node
            if self.role[n] == Role.LEADER and self.role[p] == Role.LEADER
            if self.current_term[n] == self.current_term[p]
        )

    @lemma("exercise")
    def your_lemma(self) -> bool:
        """How the role of a node is related to `leaders`, a set of `Leadership(term, node)`."""
        return True  # Replace this line.
