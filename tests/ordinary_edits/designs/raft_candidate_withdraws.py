"""Correct: a candidate may withdraw, and is then free to vote for a rival in the same term.

It never counts the votes of that term again, so its first vote elects nobody. All steps of Raft
remain.
"""

from ionian import Recovery, action, require
from ionian.spec.raft import Node, Raft, Role


class Withdrawal(Raft, variant=True):
    recovery_check = Recovery(faults=("withdraw",))

    @action
    def withdraw(self, n: Node) -> None:
        require(self.role[n] == Role.CANDIDATE)
        self.step_down(n)
        self.voted_for[n] = None
