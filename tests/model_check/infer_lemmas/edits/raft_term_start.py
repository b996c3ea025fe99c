"""The leader remembers where its term starts, and does not look at an entry's term."""

from ionian import Map, Set, Volatile, action, require
from ionian.spec.raft import Index, Node, Raft, Role


class Edit(Raft, variant=True):
    inherited: Volatile[Map[Node, Index]]

    def init(self) -> None:
        super().init()
        self.inherited = Map({n: Index(0) for n in Node})

    def step_down(self, n: Node) -> None:
        super().step_down(n)
        self.inherited[n] = Index(0)

    @action
    def become_leader(self, n: Node) -> None:
        super().become_leader(n)
        self.inherited[n] = self.log[n].last

    @action
    def advance_commit(self, n: Node, i: Index) -> None:
        require(self.role[n] == Role.LEADER)
        require(self.commit_index[n] < i)
        require(i <= self.log[n].last)
        require(self.has_quorum(n, Set({p for p in Node if p == n or i <= self.match_index[n, p]})))
        require(self.inherited[n] < i)
        self.commit_next_entry(n, i)
