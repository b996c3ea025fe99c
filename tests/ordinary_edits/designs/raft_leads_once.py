"""Stuck: to spread the load, a node that has been the leader never starts another election.

A leader appends an entry and restarts, and another node stops. The third node's log is shorter, so
it never gets the vote of the former leader.
"""

from ionian import Map, action, require
from ionian.spec.raft import Node, Raft


class LeadsOnce(Raft, variant=True):
    has_led: Map[Node, bool]

    def init(self) -> None:
        super().init()
        self.has_led = Map({n: False for n in Node})

    @action
    def timeout(self, n: Node) -> None:
        require(not self.has_led[n])
        super().timeout(n)

    @action
    def become_leader(self, n: Node) -> None:
        super().become_leader(n)
        self.has_led[n] = True
