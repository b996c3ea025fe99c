"""Limits the bytes that a leader repeats to one follower.

If each message is a request of its own, every small Accept overtakes a large one. That looks like a
loss (`progress.py`), and each copy slows the others, which are then overtaken too. A limit for each
run does not stop that, because many runs can be open. So all copies draw on one budget:

- A proposal adds a quarter of its bytes, so copies add only that much to a busy link.
- Each election timeout adds 1 MiB, so losses are also repaired while clients send little.
- It holds up to 3 MiB, so that a large command may be lost several times without a long wait.

A copy may overdraw the budget, because a command may be larger than that. A large copy is overtaken
again within milliseconds, and would spend everything at once. So the next one waits a heartbeat.
"""

from ionian.impl.multi_paxos.config import Config

_BYTES_PER_TIMEOUT = 1 << 20
_MAX_TIMEOUTS = 3
_LARGE_BYTES = 1 << 18


class Budget:
    """The bytes that may still be repeated to a follower. Times are the leader's ticks."""

    __slots__ = ("_bytes", "_config", "_large_from", "_proposed_bytes")

    def __init__(self, config: Config) -> None:
        self._config = config
        self._bytes: float = _MAX_TIMEOUTS * _BYTES_PER_TIMEOUT
        self._proposed_bytes = 0
        """How many of the leader's bytes have been counted."""
        self._large_from = 0
        """The earliest time for another large copy."""

    def heartbeat(self) -> None:
        """The time between two heartbeats has passed."""
        timeouts = self._config.heartbeat_ticks / self._config.election_ticks
        self._bytes += timeouts * _BYTES_PER_TIMEOUT

    def spend(self, commands: list[bytes], proposed_bytes: int, now: int) -> bool:
        """Pay for a copy. Returns False if it has to wait.

        `proposed_bytes` is the leader's total. It is counted only here, because copies are rare.
        """
        earned = (proposed_bytes - self._proposed_bytes) / 4
        self._proposed_bytes = proposed_bytes
        self._bytes = min(self._bytes + earned, _MAX_TIMEOUTS * _BYTES_PER_TIMEOUT)
        if self._bytes <= 0:
            return False
        size = sum(map(len, commands))
        if size > _LARGE_BYTES:
            if now < self._large_from:
                return False
            self._large_from = now + self._config.heartbeat_ticks
        # The limit on the debt lets no copy wait much longer than an election timeout.
        self._bytes = max(self._bytes - size, -_BYTES_PER_TIMEOUT)
        return True
