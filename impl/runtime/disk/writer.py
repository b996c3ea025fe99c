"""The thread that waits for the log's disk, so that the event loop need not."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from contextlib import suppress
from queue import SimpleQueue
from threading import Thread

from impl.runtime.disk.log import Log
from impl.runtime.tasks import in_thread


class Writer:
    """After each `flush`, it calls `done` or `fail` in the event loop."""

    def __init__(
        self, log: Log, done: Callable[[], None], fail: Callable[[BaseException], None]
    ) -> None:
        self._log = log
        self._done = done
        self._fail = fail
        self._loop = asyncio.get_running_loop()
        self._goes_on = SimpleQueue[bool]()
        self._thread = Thread(target=self._run, name="ionian-log", daemon=True)
        self._thread.start()

    def flush(self) -> None:
        """Begin to make the log's queue durable."""
        self._goes_on.put(True)

    async def close(self) -> None:
        """Wait for the present write, and end the thread."""
        self._goes_on.put(False)
        await in_thread(self._thread.join)

    def _run(self) -> None:
        try:
            while self._goes_on.get():
                self._log.flush()
                self._loop.call_soon_threadsafe(self._done)
        except Exception as error:
            with suppress(RuntimeError):  # the program has closed its loop
                self._loop.call_soon_threadsafe(self._fail, error)
