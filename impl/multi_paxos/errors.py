"""The errors of a node that rejects a proposal; all others are those of `ionian.impl.paxos`."""

from ionian.impl.paxos.errors import PaxosError


class ProposalRefused(PaxosError):
    """The node rejects a proposal. This has no effect, so the client may try again."""


class NotLeader(ProposalRefused):
    """The node is not the leader. `leader` is the node to ask; None if it is unknown."""

    def __init__(self, leader: int | None) -> None:
        self.leader = leader
        super().__init__(
            "no leader is known; try again after an election"
            if leader is None
            else f"not the leader; retry on node {leader}"
        )


class Overloaded(ProposalRefused):
    """The leader has reached its limit of open slots. Try again when some of them are chosen."""

    def __init__(self, open_slots: int, limit: int) -> None:
        self.open_slots, self.limit = open_slots, limit
        super().__init__(
            f"{open_slots} slots are open, at most {limit} may be; "
            "try again when some of them are chosen"
        )
