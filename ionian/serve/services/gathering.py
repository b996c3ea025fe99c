"""Lets calls reach the replica in groups.

The replica batches the calls of one turn of the event loop. But grpcio hands over one call in each
turn, however many wait, so each would pay for its own round of Raft.
"""

from __future__ import annotations

import asyncio
from time import monotonic

_PAUSE = 0.001
"""Seconds without a new call, after which a group goes on."""
_LONGEST_WAIT = 0.008
_LARGEST_GROUP = 32


class Gathering:
    """Use it in `async with` around a call. A call that is alone does not wait."""

    def __init__(self) -> None:
        self._calls = 0
        self._group: list[asyncio.Future[None]] = []
        self._timer: asyncio.TimerHandle | None = None

    async def __aenter__(self) -> None:
        if self._calls or self._group:
            if len(self._group) >= _LARGEST_GROUP:
                self._release()
            turn = asyncio.get_running_loop().create_future()
            self._group.append(turn)
            if len(self._group) == 1:
                self._wait(0, monotonic() + _LONGEST_WAIT)
            await turn
        self._calls += 1

    async def __aexit__(self, *_: object) -> None:
        self._calls -= 1
        if not self._calls and len(self._group) == 1:  # two clients take turns
            self._release()

    def _wait(self, earlier_size: int, deadline: float) -> None:
        size = len(self._group)
        if size > earlier_size and monotonic() < deadline:
            self._timer = asyncio.get_running_loop().call_later(_PAUSE, self._wait, size, deadline)
        else:
            self._release()

    def _release(self) -> None:
        if self._timer is not None:
            self._timer.cancel()
        for turn in self._group:
            if not turn.done():
                turn.set_result(None)
        self._group.clear()
