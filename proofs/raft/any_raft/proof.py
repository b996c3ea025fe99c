"""Why AnyRaft is safe: its additional steps preserve the lemmas of DeployedRaft."""

from ionian.proofs.raft.deployed.proof import DeployedRaftProof
from ionian.proofs.raft.history import Vote
from ionian.spec.abstract.replicated_log import Index
from ionian.spec.language import action
from ionian.spec.raft import Node
from ionian.spec.raft_family.any_raft import AnyRaft


class AnyRaftProof(DeployedRaftProof, AnyRaft):
    """AnyRaft with the history variables and lemmas of DeployedRaft."""

    @action
    def vote_for_itself(self, n: Node) -> None:
        """The candidate casts its own vote."""
        super().vote_for_itself(n)
        self.votes |= {Vote(self.current_term[n], n, n)}

    @action
    def share_snapshot(self, n: Node, last: Index) -> None:
        """The snapshot is a part of the log of the node's term."""
        super().share_snapshot(n, last)
        self.pass_on(n, last)
