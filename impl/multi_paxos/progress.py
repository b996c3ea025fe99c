"""What a leader knows of one follower, to tell a lost Accept from one that is still under way.

The age of an Accept cannot tell them apart: after a burst, it may wait in a queue for many
heartbeats. A copy would delay the later ones, which would then be copied too, and the queue would
never drain. So, like TCP, a leader acts on two signs of a loss:

- **A later vote.** The follower has voted for a run that was proposed after the Accept was sent.
- **Silence.** The follower has not voted for a while. Its link may just be slow, so the leader
  repeats a single Accept, and waits twice as long before the next one.

A wrong guess costs a copy or some time. Safety does not depend on it.
"""

from __future__ import annotations

from typing import NamedTuple

from ionian.impl.multi_paxos.config import Config


class Batch(NamedTuple):
    """Chosen commands that were sent to a follower that lacks them."""

    last_slot: int
    sent_at: int
    next_slot: int
    """The first slot that was proposed after this batch was sent."""


class Progress:
    """The votes of one follower, and what was repeated to it. Times are the leader's ticks."""

    def __init__(self, config: Config) -> None:
        self._config = config
        self._timeout = config.heartbeat_ticks
        self.voted_at = 0
        self.voted_slot = 0
        """The last slot of its latest vote."""
        self.repeated_at = 0
        """When open runs were last repeated."""
        self.repaired_slot = 0
        """The last slot that was repeated because of a later vote."""
        self.awaited_slot = 0
        """A vote from this slot on shows that those copies are no longer under way."""
        self.batch: Batch | None = None
        """The last batch of chosen commands, until a vote shows that it has arrived."""

    def times_out(self, sent_at: int, now: int) -> bool:
        """Whether the follower has been silent for too long. If so, the timeout doubles."""
        if now - max(sent_at, self.voted_at) < self._timeout:
            return False
        # On a link that needs even longer for one message, the follower starts an election.
        self._timeout = min(2 * self._timeout, self._config.election_ticks)
        return True

    def reset_timeout(self) -> None:
        """No Accept is overdue, or a copy is lost. A vote is not enough: a slow link stays slow."""
        self._timeout = self._config.heartbeat_ticks
