"""A node's election timer, and what its ticks show about the caller.

A node may ignore a candidate only if its own timer runs. Most callers tick all nodes, but a test
may tick only the node that it wants elected. If the others ignored it, nobody would ever lead.
"""

from collections.abc import Callable

from ionian.impl.paxos.ballot import Ballot


class ElectionTimer:
    """Expires after 1 to 2 election timeouts without a leader. Call `restart` to start it."""

    def __init__(self, election_ticks: int, random: Callable[[int], int]) -> None:
        self._election_ticks = election_ticks
        self._random = random
        self._has_waited = False
        """Whether the caller has ever ticked this node other than up to an election of its own."""
        self._has_ticked_as_leader = False

    def restart(self) -> None:
        """Wait for a random time, so that two nodes rarely start their elections together."""
        self.elapsed = 0
        self.has_ticked = False
        self._ignored: Ballot | None = None
        """The last candidate that the node has ignored between an election and its next tick."""
        self._timeout = self._election_ticks + self._random(self._election_ticks)

    def tick(self) -> bool:
        """Count a tick of a follower or a candidate. Returns whether an election is due."""
        self.has_ticked = True
        self.elapsed += 1
        return self.elapsed >= self._timeout

    def tick_as_leader(self) -> None:
        """Note a tick of a leader. It waits for nobody, so no time elapses."""
        self.has_ticked = True
        self._has_ticked_as_leader = True

    def end_wait(self) -> None:
        """A follower has heard a leader, or has promised a ballot."""
        if self.elapsed:
            self._has_waited = True
            self.elapsed = 0

    def is_running(self) -> bool:
        """Whether more ticks can be expected, so that this node would start an election."""
        return self.has_ticked or self._has_waited or self._has_ticked_as_leader

    def protects_leader(self, candidate: Ballot, is_leader: bool) -> bool:
        """Count a request. Returns whether it is too early to replace the leader."""
        if self.has_ticked:
            return is_leader or self.elapsed < self._election_ticks
        # There has been no tick since the election, and perhaps none will come. So a candidate
        # that asks twice gets its promise.
        is_repeated = candidate == self._ignored
        self._ignored = candidate
        return self._has_waited and not is_repeated
