"""One of three processes does a job each second. Start `python scheduled_job.py N`, N = 1, 2, 3."""

import asyncio
import signal
import sys
from contextlib import suppress

from ionian import Replica
from ionian.objects import Lock, Objects

MEMBERS = {1: "127.0.0.1:7001", 2: "127.0.0.1:7002", 3: "127.0.0.1:7003"}


async def main(n):
    async with Replica(Objects(), id=n, members=MEMBERS, folder=f"data/scheduled-{n}") as replica:
        # SIGTERM ends this block, which closes the replica.
        asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, asyncio.current_task().cancel)
        while True:
            async with Lock(replica, "report").hold() as token:
                print(f"node {n} does the job with the token {token}", flush=True)
                await asyncio.sleep(1)


with suppress(asyncio.CancelledError):
    asyncio.run(main(int(sys.argv[1])))
