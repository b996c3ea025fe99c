"""Stuck: a coordinator decides once, and keeps the decision only in memory.

After a restart, it can neither finish nor decide again.
"""

from ionian import (
    Map,
    Protocol,
    Recovery,
    Scope,
    Sort,
    action,
    invariant,
    may_end,
    require,
    witness,
)


class Node(Sort):
    pass


class Shard(Sort):
    pass


class Commit(Protocol):
    default_scope = Scope(node=1, shard=2)
    recovery_check = Recovery(nodes=Node, goal="has_finished", faults=("restart",))

    ready: Map[Shard, bool]
    decided: bool
    remembers: bool
    finished: bool

    def init(self) -> None:
        self.ready = Map({s: False for s in Shard})
        self.decided = False
        self.remembers = False
        self.finished = False

    @action
    def prepare(self, s: Shard) -> None:
        require(not self.ready[s])
        self.ready[s] = True

    @action
    def decide(self, n: Node) -> None:
        require(not self.decided)
        require(all(self.ready[s] for s in Shard))
        self.decided = True
        self.remembers = True

    @action
    def finish(self, n: Node) -> None:
        require(self.remembers)
        self.finished = True

    @action
    def restart(self, n: Node) -> None:
        self.remembers = False

    @may_end
    def has_decided(self) -> bool:
        return self.decided

    @invariant
    def decides_first(self) -> bool:
        return self.decided or not self.finished

    @witness
    def has_finished(self) -> bool:
        return self.finished
