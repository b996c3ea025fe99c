"""What a leader knows of one follower, to tell a lost Accept from one that is still under way.

The age of an Accept cannot tell them apart: after a burst, it may wait in a queue for many
heartbeats. A copy would delay the later ones, which would then be copied too, and the queue would
never drain. So, like TCP, a leader acts on two signs of a loss:

- **A later vote.** The follower has voted for a run that was proposed after the Accept was sent.
  The leader repeats the Accept at once. The same sign shows the loss of that copy.
- **Silence.** The follower has not voted for a while. Its link may just be slow, so the leader
  repeats a single Accept, and waits twice as long before the next one.

Both signs can be wrong again and again, so `budget.py` limits the bytes of all copies.

A wrong guess costs a copy or some time. Safety does not depend on it.
"""

from bisect import bisect_right
from operator import attrgetter
from typing import NamedTuple

from ionian.impl.multi_paxos.config import Config


class Batch(NamedTuple):
    """Chosen commands that were sent to a follower that lacks them."""

    last_slot: int
    sent_at: int
    next_slot: int
    """The first slot that was proposed after this batch was sent."""


class Copy(NamedTuple):
    """An open run that was sent to a follower again."""

    first_slot: int
    next_slot: int
    """The first slot that was proposed after this copy was sent."""


class Progress:
    """The votes of one follower, and what was repeated to it. Times are the leader's ticks."""

    __slots__ = (
        "_config",
        "_timeout",
        "batch",
        "caught_up_at",
        "copies",
        "repeated_at",
        "voted_at",
        "voted_slot",
    )

    def __init__(self, config: Config) -> None:
        self._config = config
        self._timeout = config.heartbeat_ticks
        self.voted_at = 0
        self.voted_slot = 0
        """The highest slot of its votes since `repeated_at`. Earlier open runs have a copy."""
        self.repeated_at = 0
        """When a run was last repeated because of silence."""
        self.copies: list[Copy] = []
        """The runs that were repeated because of a later vote, oldest first."""
        self.batch: Batch | None = None
        """The last batch of chosen commands, until a vote shows that it has arrived."""
        self.caught_up_at = 0
        """When the last batch was sent."""

    def take_copies_before(self, slot: int) -> list[int]:
        """Drop the copies that were sent before a slot was proposed. Returns their first slots."""
        count = bisect_right(self.copies, slot, key=attrgetter("next_slot"))
        first_slots = [copy.first_slot for copy in self.copies[:count]]
        del self.copies[:count]
        return first_slots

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
