"""The leader appends a barrier entry in an action of its own, without super()."""

from ionian import action, require
from ionian.spec.raft import Entry, Node, Raft, Role, Value


class Edit(Raft, variant=True):
    @action
    def barrier(self, n: Node, v: Value) -> None:
        require(self.role[n] == Role.LEADER and self.last_term(n) < self.current_term[n])
        self.log[n] = self.log[n].append(Entry(self.current_term[n], v))
