"""The safety monitor of Single-Decree Paxos: agreement and validity.

It reads only what clients propose, the messages that leave the nodes, and the values that nodes
report as chosen. So it is independent of the spec, of a variant and of a machine's fields. It
counts the votes itself, because the code's quorums and its comparison of ballots may be wrong.
"""

from collections import defaultdict
from collections.abc import Collection
from typing import NamedTuple

from ionian.conformance.oracles.checker import WrongEvent
from ionian.conformance.oracles.describe import describe_ballot, node_names
from ionian.impl.paxos import Accepted, Message


class _Vote(NamedTuple):
    round: int
    proposer: int
    value: bytes


class Safety:
    """The monitor of one run. Its methods raise WrongEvent.

    Args:
        acceptors: The nodes whose votes count.
        needed_votes: How many of them choose a value; by default a majority.
    """

    def __init__(self, acceptors: Collection[int], needed_votes: int | None = None) -> None:
        self._acceptors = acceptors
        self._needed_votes = needed_votes or len(acceptors) // 2 + 1
        self._proposed: set[bytes] = set()
        self._voters: dict[_Vote, set[int]] = defaultdict(set)
        self._chosen: dict[bytes, str] = {}
        """The first evidence for each value."""

    def see_proposal(self, value: bytes) -> None:
        """A client has proposed a value."""
        self._proposed.add(value)

    def see_message(self, m: Message) -> None:
        """A message has left its node. A quorum's votes choose, even if nobody hears of them."""
        if isinstance(m, Accepted) and m.sender in self._acceptors:
            voters = self._voters[_Vote(m.ballot.round, m.ballot.proposer, m.value)]
            voters.add(m.sender)
            if len(voters) >= self._needed_votes:
                vote = f"{m.value!r} in ballot {describe_ballot(m.ballot)}"
                self._choose(m.value, f"the quorum of {node_names(voters)} has voted for {vote}")

    def see_output(self, n: int, value: bytes) -> None:
        """A proposer or a learner reports a value as chosen."""
        self._choose(value, f"n{n} reports {value!r} as chosen")

    def _choose(self, value: bytes, evidence: str) -> None:
        if value not in self._proposed:
            raise WrongEvent(f"{evidence}, which no client has proposed", "validity")
        self._chosen.setdefault(value, evidence)
        if len(self._chosen) > 1:
            raise WrongEvent(", but ".join(self._chosen.values()), "agreement")
