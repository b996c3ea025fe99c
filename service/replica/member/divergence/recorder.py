"""Stores the checksums of results, so that the next start can check its replay.

A result waits until the operating system has its checksum, so that a kill hides nothing that was
acknowledged here. But each such write is a trip to the log's thread, since even an unsynced write
can hang, and must not block the event loop. That would cost a stream of commands up to a quarter of
its rate. So these trips use up a *credit*, which returns slowly. Without it, results do not wait.
Their checksums then go with a write of the log, or within a heartbeat.

Only results that count are stored. Otherwise a node that has briefly computed a wrong one, which
nobody saw, could not return to the right one. `Comparison.undoubted_index` decides that.
"""

from collections.abc import Callable, Collection
from contextlib import ExitStack, closing
from dataclasses import dataclass
from functools import partial

from ionian.service.replica.disk.log import Log
from ionian.service.replica.disk.results import ResultsFile, read_results
from ionian.service.replica.disk.writer import Writer
from ionian.service.replica.errors import NoDescriptor
from ionian.service.replica.machine.replay_check import ReplayCheck
from ionian.service.replica.member.settings import HEARTBEAT_TICKS

_MAX_CREDIT = 128
"""The writes of their own in one burst. One returns with each heartbeat outside a stream."""
_LEAST_TO_COMPACT = 64 << 10
"""Bytes. A smaller file is not worth the syncs of its replacement."""


def read_replay_check(log: Log, accepted: Collection[str], is_suspect: bool) -> ReplayCheck:
    """What a replay of the log must repeat. `accepted` is the option `accept_replay`.

    A suspect node has a verdict or is quarantined. Its repair is a replay with other results, and
    it serves nothing before its peers have confirmed them.
    """
    assert log.roster is not None, "the log is open"
    parts = [] if is_suspect else read_results(log.folder, log.roster.own_folder)
    replay = ReplayCheck(log.roster.node, parts, log.snapshot_index + 1, log.storage.last_index())
    replay.accept(accepted)
    return replay


@dataclass(frozen=True)
class Recorded:
    """The checksums at a start, and their new file."""

    replay: ReplayCheck
    file: ResultsFile

    @classmethod
    def begin(cls, log: Log, replay: ReplayCheck, opened: ExitStack) -> Recorded:
        """Write the file, which `opened` closes. This blocks."""
        assert log.roster is not None, "the log is open"
        file = opened.enter_context(closing(ResultsFile(log.folder, log.roster.own_folder)))
        file.replace(replay.take(replay.last_index, is_whole=True))
        return cls(replay, file)


class Recorder:
    """Calls `written` when `written_index` has grown. `limit` gives the last index to store."""

    def __init__(
        self, recorded: Recorded, limit: Callable[[], int], written: Callable[[], None]
    ) -> None:
        self.replay = recorded.replay
        self.written_index = 0
        self._file = recorded.file
        self._limit = limit
        self._written = written
        self.credit = _MAX_CREDIT
        """Without any, no caller waits for a write that has not begun, so `proceed` has no work."""
        self._shown = 0
        """The index of the last result for a caller."""
        self._awaited = self._begun = 0
        """The last index for which a caller waits, and the last one whose write has begun."""
        self._ticks_since_write = 0
        self._is_streaming = False
        """Whether checksums were written without credit since the last heartbeat."""
        self._snapshot_index = 0
        self._must_compact = False

    def request(self, index: int) -> int:
        """A caller is to get an entry's results. Returns what `written_index` must reach first."""
        self._shown = max(self._shown, index)
        if self.credit:
            self._awaited = self._shown
        return self._awaited

    def beat(self, snapshot_index: int) -> None:
        """A heartbeat interval has passed."""
        if not self._is_streaming:
            self.credit = min(self.credit + 1, _MAX_CREDIT)
        self._is_streaming = False
        if snapshot_index > self._snapshot_index:
            self._snapshot_index = snapshot_index
            self.replay.forget_before(snapshot_index + 1)
            self._must_compact = self._file.size >= _LEAST_TO_COMPACT

    def tick(self, writer: Writer) -> None:
        """Write what no write of the log has taken along for a heartbeat interval."""
        self._ticks_since_write += 1
        if self._ticks_since_write >= HEARTBEAT_TICKS and self._has_news():
            self._write(writer)

    def proceed(self, writer: Writer) -> None:
        """Begin a write of its own, if a caller waits for one or there is credit."""
        if self._awaited > self._begun or (self.credit and self._has_news()):
            self._write(writer)
            self.credit = max(self.credit - 1, 0)

    def take_along(self) -> Callable[[], None]:
        """The work that goes with a write of the log. Once per tick is enough."""
        return self.take() if self._ticks_since_write else _nothing

    def take(self) -> Callable[[], None]:
        """The work that writes all that is due, in the log's thread."""
        if not self._has_news():
            return _nothing
        self._ticks_since_write = 0
        self._is_streaming = self._is_streaming or not self.credit
        up_to = max(self._shown, self._limit())
        part = self.replay.take(up_to)
        if not self._must_compact:
            return partial(self._file.append, part)
        self._must_compact = False
        return partial(self._compact, part, self.replay.take(up_to, is_whole=True))

    def _has_news(self) -> bool:
        replay = self.replay
        taken = replay.taken_index
        is_due = replay.last_index > taken and (self._shown > taken or self._limit() > taken)
        return is_due or replay.has_new_dissent

    def _write(self, writer: Writer) -> None:
        self._begun = self._awaited
        writer.do(self.take(), partial(self._finish, self._awaited))

    def _compact(self, part: bytes, whole: bytes) -> None:
        try:
            self._file.replace(whole)
        except NoDescriptor:  # the next snapshot shortens the file
            self._file.append(part)

    def _finish(self, index: int) -> None:
        if index > self.written_index:
            self.written_index = index
            self._written()


def _nothing() -> None:
    pass
