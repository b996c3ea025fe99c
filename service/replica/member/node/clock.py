"""Turns the event loop's time into ticks and heartbeat intervals."""

import asyncio
from collections.abc import Callable

from ionian.service.replica.member.settings import ELECTION_TICKS, HEARTBEAT_TICKS


async def keep_time(
    election_timeout: float,
    *,
    beat: Callable[[], None],
    tick: Callable[[], None],
    after_ticks: Callable[[], None],
) -> None:
    """Call `tick` for each tick, forever. `beat` precedes the last tick of a heartbeat interval.

    Several ticks can be due at once. `after_ticks` follows them all.
    """
    loop = asyncio.get_running_loop()
    seconds = election_timeout / ELECTION_TICKS
    due = loop.time() + seconds
    ticks = 0
    while True:
        await asyncio.sleep(due - loop.time())
        # A busy node makes up for late ticks, but only for a few: after a pause, it should
        # read its messages before it suspects anyone.
        now = loop.time()
        due = max(due, now - HEARTBEAT_TICKS * seconds)
        while due <= now:
            due += seconds
            ticks += 1
            if ticks % HEARTBEAT_TICKS == 0:
                beat()
            tick()
        after_ticks()
