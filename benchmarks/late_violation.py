"""Raft with an invariant that fails only in the fourth term, for `benchmarks.workers`."""

from ionian import invariant
from ionian.spec.raft import Node, Raft, Role


class LateViolation(Raft, variant=True):
    """A search by rounds meets the violation in its last and largest round."""

    @invariant
    def no_follower_skips_term_2(self) -> bool:
        """No follower has committed entries of the terms 1, 3 and 4."""
        return not any(
            self.log[n][1].term == 1 and self.log[n][2].term == 3 and self.log[n][3].term == 4
            for n in Node
            if self.role[n] == Role.FOLLOWER and len(self.log[n]) == 3 and self.commit_index[n] == 3
        )
