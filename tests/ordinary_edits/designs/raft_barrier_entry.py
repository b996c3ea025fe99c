"""Correct: a leader whose log ends in an earlier term appends an entry without a client.

A client could have sent the same value. All steps of Raft remain.
"""

from ionian import action, require
from ionian.spec.raft import Node, Raft, Role, Value


class Barrier(Raft, variant=True):
    @action
    def append_barrier(self, n: Node, v: Value) -> None:
        require(self.role[n] == Role.LEADER)
        require(self.last_term(n) != self.current_term[n])
        self.append_next_entry(n, v)
