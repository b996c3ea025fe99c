"""Raft with the quorums of Flexible Paxos. Two elections of one term must also meet."""

from ionian import Quorum, Scope, Set, is_quorum
from ionian.spec.raft import Node, Raft, Role


class Electing(Quorum[Node]):
    pass


class Storing(Quorum[Node]):
    pass


class FlexibleRaft(Raft, variant=True):
    default_scope = Scope(node=4, term=2, index=1, value=1, storing=2)
    default_quorums = Storing
    meeting_quorums = ((Electing, Electing), (Electing, Storing))

    def has_quorum(self, n: Node, supporters: Set[Node]) -> bool:
        if self.role[n] == Role.CANDIDATE:
            return is_quorum(supporters, Electing)
        return super().has_quorum(n, supporters)
