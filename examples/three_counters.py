"""A replicated counter. Run `python three_counters.py N` in three terminals, with N from 1 to 3.

Counting begins once two of them run. Kill any one, and the others keep counting.
"""

import asyncio
import contextlib
import signal
import sys

from ionian import DiskError, Replica


class Counter:
    """The object that each node keeps a copy of."""

    value = 0

    def apply(self, amount: int) -> int:
        """Execute a command. Every node does so, in the same order."""
        self.value += amount
        return self.value

    def snapshot(self) -> int:
        """The state, which replaces the old part of the log."""
        return self.value

    def restore(self, value: int) -> None:
        """Continue from a snapshot."""
        self.value = value

    comparable_state = snapshot  # the nodes treat any difference in this as a bug


async def main(n: int) -> None:
    """Add 1 every second, and print the total of all nodes."""
    members = {1: "127.0.0.1:7001", 2: "127.0.0.1:7002", 3: "127.0.0.1:7003"}
    # The long timeout leaves time to start the other terminals.
    replica = Replica(Counter(), id=n, members=members, folder=f"data/{n}", timeout=300)
    async with replica:
        # SIGTERM ends this block, which closes the replica.
        asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, asyncio.current_task().cancel)
        while True:
            await replica.submit(1)  # on a majority's disks; applied once
            print(await replica.read(lambda counter: counter.value))  # linearizable
            await asyncio.sleep(1)


if __name__ == "__main__":
    try:
        with contextlib.suppress(KeyboardInterrupt, asyncio.CancelledError):
            asyncio.run(main(int(sys.argv[1])))
    except DiskError as error:  # as on Windows, where a replica needs WSL
        sys.exit(f"error: {error}")
