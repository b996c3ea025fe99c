"""An election in a ring: the node with the highest number wins.

Source: Chang and Roberts, "An improved algorithm for decentralized extrema-finding in circular
configurations of processes", 1979. The numbers of the nodes ascend along the ring.
"""

from enum import Enum, auto

from ionian import Channels, Ordered, Protocol, Reordering, Scope
from ionian import action, eventually_always, in_force, invariant, may_end, next_in_ring, require


class Node(Ordered):
    """The nodes in the order of the ring."""


class Role(Enum):
    ASLEEP = auto()
    CANDIDATE = auto()
    FOLLOWER = auto()
    LEADER = auto()


class RingElection(Protocol):
    """A candidate sends its number around the ring.
    If the number comes back, the candidate has won.
    """

    default_scope = Scope(node=4, channel_slot=4)
    weakly_fair = ("stand", "receive(n)")

    role: dict[Node, Role]
    inbox: Reordering[Channels[Node, Node]]

    def init(self) -> None:
        self.role = {n: Role.ASLEEP for n in Node}

    @action("{n} becomes a candidate")
    def stand(self, n: Node) -> None:
        require(self.role[n] == Role.ASLEEP)
        self.become_candidate(n)

    @action
    def receive(self, n: Node) -> None:
        candidate = self.inbox.receive(n)
        if candidate == n:
            self.role[n] = Role.LEADER
        elif candidate > n or not in_force("drop lower candidates"):
            self.inbox.send(next_in_ring(n), candidate)
            if candidate > n:
                self.role[n] = Role.FOLLOWER
        elif self.role[n] == Role.ASLEEP:
            self.become_candidate(n)

    def become_candidate(self, n: Node) -> None:
        self.role[n] = Role.CANDIDATE
        self.inbox.send(next_in_ring(n), n)

    def leaders(self) -> int:
        return sum(1 for n in Node if self.role[n] == Role.LEADER)

    @invariant
    def one_leader(self) -> bool:
        """There is at most one leader."""
        return self.leaders() <= 1

    @eventually_always
    def a_leader_is_elected(self) -> bool:
        """Eventually, the highest node is leader and stays leader."""
        return self.role[max(Node)] == Role.LEADER

    @may_end
    def elected(self) -> bool:
        return self.leaders() == 1
