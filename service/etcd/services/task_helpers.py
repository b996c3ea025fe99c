"""Helpers for asyncio: run tasks until the first one ends, and yield during long work."""

import asyncio
from collections.abc import Coroutine
from time import monotonic

_TURN = 0.005
"""Seconds of work after which a task yields to the event loop."""


async def race(*works: Coroutine[object, None, object]) -> None:
    """Run all until the first ends, and raise its error if it has one. No task is left behind."""
    tasks = [asyncio.create_task(work) for work in works]
    # On Python 3.14, a task that is cancelled in `asyncio.wait` remains as a cycle of garbage.
    one_has_ended = asyncio.Event()
    for task in tasks:
        task.add_done_callback(lambda _: one_has_ended.set())
    try:
        await one_has_ended.wait()
    finally:
        for task in tasks:
            task.cancel()
        # A call may be cancelled twice, by its client and its deadline. Its tasks still tidy up.
        outcomes = await asyncio.shield(asyncio.gather(*tasks, return_exceptions=True))
    errors = [outcome for outcome in outcomes if isinstance(outcome, Exception)]
    # An error refers to this frame. If that referred back, the whole call would stay in memory
    # until the next full collection.
    del tasks, task, outcomes
    if errors:
        raise errors.pop(0)


async def forever() -> None:
    """Wait until cancelled, so that another task ends the race."""
    await asyncio.Event().wait()


class Turn:
    """Lets long work in the event loop pause, so that heartbeats and other calls continue."""

    def __init__(self) -> None:
        self._end = monotonic() + _TURN

    async def share(self) -> None:
        """Pause if the work has run for a while."""
        if monotonic() > self._end:
            await asyncio.sleep(0)
            self._end = monotonic() + _TURN
