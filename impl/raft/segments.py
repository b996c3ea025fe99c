"""How many stored entries can be read at once.

A storage is asked for a number of entries, whatever their size. A guess from earlier reads would
fail where large commands follow small ones: one call could read gigabytes, and the followers would
elect another leader meanwhile. But a node sees each stored entry once, at its start or when the
entry is written. It then divides the log into *segments*, which are as long as a batch can be:

    entries    1  2  3  4 | 5 | 6  7 | 8  9  10
    starts     1            5   6      8

A batch from entry 6 is that segment. A batch from entry 3 ends before entry 6 at the latest. So one
read of at most two segments finds any batch, and the memory holds only one number for each segment.

`max_inflight_bytes` can make the batches for followers smaller than those that a node applies. So
the log is divided twice, into narrow and into wide segments, and a read uses those that fit it.
"""

from bisect import bisect_left


class Segments:
    """Divides the stored entries into runs of at most `max_bytes`, or of one larger command.

    The wide runs have at most `wide_bytes`.
    """

    __slots__ = (
        "_extra",
        "_max_bytes",
        "_room",
        "_starts",
        "_wide_bytes",
        "_wide_extra",
        "_wide_starts",
    )

    def __init__(self, max_bytes: int, wide_bytes: int) -> None:
        self._max_bytes = max_bytes
        self._wide_bytes = wide_bytes
        self._starts: list[int] = []
        """The first index of each narrow segment."""
        self._wide_starts: list[int] = []
        self._room = -1
        """How many more bytes fit into both last segments. If it is negative, no entry fits."""
        self._extra = 0
        """How many bytes beyond that fit into the narrow one. So a write changes one number."""
        self._wide_extra = 0

    def add(self, first: int, commands: list[bytes]) -> None:
        """The storage has new entries, from an index on."""
        length = len(commands[0]) if len(commands) == 1 else sum(map(len, commands))
        if length <= self._room:  # nearly all writes fit, and need no loop
            self._room -= length
            return
        for index, command in enumerate(commands, first):
            if len(command) > self._room:
                self._make_room(index, len(command))
            self._room -= len(command)

    def _make_room(self, index: int, length: int) -> None:
        """Begin a segment of each width whose last one is too full for an entry."""
        narrow = self._room + self._extra
        if length > narrow:
            self._starts.append(index)
            narrow = self._max_bytes
        wide = self._room + self._wide_extra
        if length > wide:
            self._wide_starts.append(index)
            wide = self._wide_bytes
        self._room = min(narrow, wide)
        self._extra = narrow - self._room
        self._wide_extra = wide - self._room

    def truncate(self, index: int) -> None:
        """The entries from an index on are deleted. The last segment ends there, even if short."""
        del self._starts[bisect_left(self._starts, index) :]
        del self._wide_starts[bisect_left(self._wide_starts, index) :]
        self._room = -1
        self._extra = self._wide_extra = 0

    def forget_before(self, index: int) -> None:
        """The entries before an index are compacted."""
        del self._starts[: bisect_left(self._starts, index)]
        del self._wide_starts[: bisect_left(self._wide_starts, index)]

    def is_in_the_last(self, index: int) -> bool:
        """Whether an entry is in the last narrow segment."""
        return len(self._starts) > 0 and self._starts[-1] <= index

    def end_of_read(self, first: int, last: int, max_bytes: int) -> int:
        """Up to where a batch of `max_bytes` from `first` on can reach, but at most `last`."""
        if max_bytes > self._max_bytes:
            return _end_of_the_next(self._wide_starts, first, last)
        return _end_of_the_next(self._starts, first, last)


def _end_of_the_next(starts: list[int], first: int, last: int) -> int:
    """The end of the next segment that begins at `first` or later, but at most `last`."""
    position = bisect_left(starts, first) + 1
    if position < len(starts) and first < starts[position] <= last:
        return starts[position] - 1
    return last
