"""What a leader knows of one follower, to tell a lost Accept from one that is still under way.

The age of an Accept cannot tell them apart: after a burst, it may wait in a queue for many
heartbeats. A copy would delay the later ones, which would then be copied too, and the queue would
never drain. So, like TCP, a leader acts on two signs of a loss:

- **A later vote.** The follower has voted for something that was sent after the Accept.
- **Silence.** The follower has not voted for a while. Its link may just be slow, so the leader
  repeats only the last Accept, whose vote overtakes all lost ones. It waits twice as long before
  the next one.

Both signs can be wrong again and again, so `repair.py` paces the copies.
"""

from typing import NamedTuple

from ionian.impl.multi_paxos.config import Config
from ionian.impl.multi_paxos.repair import Repair


class Batch(NamedTuple):
    """Chosen commands that were sent to a follower that lacks them."""

    last_slot: int
    sent_at: int
    next_slot: int
    """The first slot that was proposed after this batch was sent."""


class Progress:
    """The votes of one follower, and what was repeated to it. Times are the leader's ticks."""

    __slots__ = ("_config", "_timeout", "batch", "repair", "repeated_at", "voted_at", "voted_slot")

    def __init__(self, config: Config) -> None:
        self._config = config
        self._timeout = config.heartbeat_ticks
        self.voted_at = 0
        self.voted_slot = 0
        """The highest slot of its votes. `repair` knows the earlier open runs that lack one."""
        self.repeated_at = 0
        """When an open run was last repeated."""
        self.repair: Repair | None = None
        """None until something seems lost."""
        self.batch: Batch | None = None
        """The last batch of chosen commands, until a vote shows that it has arrived."""

    def is_silent(self, sent_at: int, now: int) -> bool:
        """Whether the follower has not voted for too long, since a message was sent."""
        return now - max(sent_at, self.voted_at) >= self._timeout

    def double_timeout(self) -> None:
        """Silence has caused a copy."""
        # On a link that needs even longer for one message, the follower starts an election.
        self._timeout = min(2 * self._timeout, self._config.election_ticks)

    def reset_timeout(self) -> None:
        """No Accept is overdue. A vote is not enough: a slow link stays slow."""
        self._timeout = self._config.heartbeat_ticks
