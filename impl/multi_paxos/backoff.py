"""Limits the bytes that a leader repeats to a follower.

If each message is a request of its own, every small Accept overtakes a large one. That looks like a
loss (`progress.py`), and each copy slows the original further. So a run is repeated at once only
until its copies exceed 256 KiB. Then the leader backs off: it waits one heartbeat after copies of
up to a full batch, four after two batches, and so on, up to an election timeout. Small runs must
not wait, because each repeated loss would then stall all commits.

A run of over 256 KiB is repeated at most twice in the election timeout that begins with its first
repetition. So a follower whose vote arrives in that time gets at most three copies. No rule can
promise this for any link: the leader cannot tell three slow copies from three lost ones, and after
three lost ones it must send a fourth.
"""

from math import ceil
from typing import NamedTuple

from ionian.impl.multi_paxos.config import Config
from ionian.impl.multi_paxos.log import Run

_REPEATED_AT_ONCE = 1 << 18
"""Bytes."""


class _Repeated(NamedTuple):
    """The copies of one run or batch that a follower was sent."""

    total_bytes: int
    first_at: int
    next_at: int
    """The earliest tick for another copy."""


class Backoff:
    """What a leader has lately repeated to its followers. Times are the leader's ticks."""

    def __init__(self, config: Config) -> None:
        self._config = config
        self._repeated: dict[tuple[int, int], _Repeated] = {}
        """By follower and first slot. A batch that begins with a chosen run is a further copy."""

    def must_wait(self, follower: int, first_slot: int, now: int) -> bool:
        """Whether it is too early for another copy of the commands from a slot on."""
        earlier = self._repeated.get((follower, first_slot))
        return earlier is not None and now < earlier.next_at

    def count_copy(self, follower: int, run: Run, now: int) -> None:
        """A follower is sent commands that have been proposed before."""
        size = sum(map(len, run.commands))
        earlier = self._repeated.get((follower, run.first_slot))
        if earlier is None:
            repeated = _Repeated(size, now, now + self._wait_after(size))
        else:
            total = earlier.total_bytes + size
            next_at = now + self._wait_after(total)
            if size > _REPEATED_AT_ONCE:
                next_at = max(next_at, earlier.first_at + self._config.election_ticks)
            repeated = _Repeated(total, earlier.first_at, next_at)
        self._repeated[follower, run.first_slot] = repeated

    def forget_old_copies(self, now: int) -> None:
        """Whatever a follower still lacks is repeated within this time."""
        oldest = now - 2 * self._config.election_ticks
        self._repeated = {key: r for key, r in self._repeated.items() if r.next_at >= oldest}

    def _wait_after(self, total_bytes: int) -> int:
        if total_bytes <= _REPEATED_AT_ONCE:
            return 0
        batches = total_bytes / self._config.max_batch_bytes
        return min(ceil(batches**2) * self._config.heartbeat_ticks, self._config.election_ticks)
