"""Raft's proof for `spec/raft_family/pre_vote.py` and its variants. It needs no further lemma."""

from ionian.proofs.raft.proof import RaftProof
from ionian.spec.abstract.replicated_log import Value
from ionian.spec.language import action
from ionian.spec.raft import Node
from ionian.spec.raft_family.pre_vote import RaftWithPreVote


class PreVoteProof(RaftProof, RaftWithPreVote):
    """Raft's lemmas, with the history of a new leader's no-op entry."""

    @action
    def open_term(self, n: Node, v: Value) -> None:
        """The log of the term grows, as it does with a client's command."""
        super().open_term(n, v)
        self.leader_log[self.current_term[n]] = self.log[n]
        self.acked[n, self.current_term[n]] = self.log[n].last
