"""Counts the commands that waiters at a lock or a queue cost."""

import asyncio
from tempfile import TemporaryDirectory

from ionian import Replica
from ionian.objects import Lock, Objects, Queue


async def commands_for_each(waiters: int, *, at_queue: bool) -> float:
    """All clients queue up, and then each gets its turn or its item."""
    applied: list[object] = []
    with TemporaryDirectory(prefix="ionian-benchmark-") as folder:
        async with Replica(Objects(), folder=folder, on_apply=applied.append) as replica:
            lock = Lock(replica, "lock", seconds=600)
            queue = Queue(replica, "queue", int)

            async def wait() -> None:
                async with queue.take(seconds=600) if at_queue else lock.hold():
                    pass

            async with lock.hold():
                tasks = [asyncio.create_task(wait()) for _ in range(waiters)]
                await replica.wait_for(lambda _: len(applied) >= waiters)
            for served in asyncio.as_completed(tasks):
                if at_queue:
                    await queue.put(1)
                await served
    of_first_holder = 2
    return (len(applied) - of_first_holder) / waiters
