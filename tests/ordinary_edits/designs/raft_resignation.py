"""Correct: a leader may resign at any time, and keeps its commit index.

It keeps its term, vote and log, as in a restart. The nodes then elect a leader as usual.
"""

from ionian import Recovery, action, require
from ionian.spec.raft import Node, Raft, Role


class Resignation(Raft, variant=True):
    recovery_check = Recovery(faults=("resign",))

    @action
    def resign(self, n: Node) -> None:
        require(self.role[n] == Role.LEADER)
        self.step_down(n)
