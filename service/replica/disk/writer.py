"""The thread that waits for the log's disk, so that the event loop need not."""

import asyncio
from collections.abc import Callable

from ionian.service.replica.disk.log import Log
from ionian.service.replica.system.current import system
from ionian.service.replica.system.threads import last_work


class Writer:
    """Flushes the log in a thread, and then calls `done` or `fail` in the event loop."""

    def __init__(
        self, log: Log, done: Callable[[], None], fail: Callable[[BaseException], None]
    ) -> None:
        self._log = log
        self._done = done
        self._fail = fail
        self._now = system().monotonic
        self._worker = system().worker("ionian-log", is_steady=True)
        self._began_at: float | None = None
        self.synced_at = self._now()
        """The start of a node syncs its log, too."""

    def flush(self) -> None:
        """Begin to make the log's queue durable."""
        self._began_at = self._now()
        self._worker.do(self._log.flush, self._flushed)

    def busy_for(self) -> float:
        """The seconds for which the current write has lasted; 0 if there is none."""
        return 0 if self._began_at is None else self._now() - self._began_at

    def close(self, work: Callable[[], None]) -> asyncio.Future[None]:
        """After the current write, do one last piece of work, and end the thread."""
        return last_work(self._worker, work)

    def _flushed(self, error: BaseException | None) -> None:
        self._began_at = None
        if error is None:
            self.synced_at = self._now()
            self._done()
        else:
            self._fail(error)
