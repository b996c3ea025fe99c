"""PySyncObj as a peer: three processes on this machine, connected by TCP, without a disk.

Measures commands a second at the leader.

The leader keeps a number of commands outstanding. It sends each at once, or in batches.
"""

import multiprocessing
import socket
import time
from contextlib import ExitStack
from functools import partial
from importlib import metadata, util

from benchmarks.page import BenchmarkError

_LONGEST = 60


def missing() -> str:
    """Why PySyncObj does not take part; empty if it does."""
    return (
        "" if util.find_spec("pysyncobj") else "PySyncObj is not importable (pip install pysyncobj)"
    )


def version() -> str:
    """The version of PySyncObj."""
    return "not found" if missing() else metadata.version("pysyncobj")


def rate(window: int, seconds: float, batches: bool) -> float:
    """Commands a second of wall time.

    `window` is the number of outstanding commands; the measurement takes `seconds`.
    """
    with ExitStack() as sockets:
        ports = [
            sockets.enter_context(socket.create_server(("localhost", 0))).getsockname()[1]
            for _ in range(3)
        ]
    with multiprocessing.get_context("spawn").Pool(len(ports)) as pool:
        try:
            return pool.imap_unordered(
                partial(_serve, window, seconds, batches, ports), ports
            ).next(_LONGEST + seconds)
        except multiprocessing.TimeoutError:
            raise BenchmarkError(f"PySyncObj had no result after {_LONGEST} s") from None
        except Exception as error:
            raise BenchmarkError(f"a process of PySyncObj failed: {error!r}") from None


def _serve(window: int, seconds: float, batches: bool, ports: list[int], own: int) -> float:
    """Run one of the processes. Only the leader returns, with its rate."""
    from pysyncobj import SyncObj, SyncObjConf, replicated  # noqa: PLC0415  # the peer may not be installed

    class Counter(SyncObj):
        def __init__(self) -> None:
            others = [f"localhost:{port}" for port in ports if port != own]
            super().__init__(
                f"localhost:{own}",
                others,
                SyncObjConf(
                    autoTick=False,
                    appendEntriesUseBatch=batches,
                    connectionRetryTime=0.1,
                ),
            )
            self.total = 0

        @replicated
        def note(self, _: bytes) -> None:
            self.total += 1

    counter = Counter()
    while not (counter.isReady() and counter._isLeader()):
        counter.doTick(0.01)
    issued = done = 0

    def applied(result: object, error: int) -> None:
        nonlocal done
        done += 1

    began = time.perf_counter()
    while (now := time.perf_counter() - began) < seconds:
        while issued - done < window:
            counter.note(b"sixteen bytes...", callback=applied)
            issued += 1
        counter.doTick(0.001)
    return done / now
