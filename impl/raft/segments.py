"""How many stored entries can be read at once.

A storage is asked for a number of entries, whatever their size. A guess from earlier reads would
fail where large commands follow small ones: one call could read gigabytes, and the followers would
elect another leader meanwhile. But a node sees each stored entry once, at its start or when the
entry is written. It then divides the log into *segments*, which are as long as a batch can be:

    entries    1  2  3  4 | 5 | 6  7 | 8  9  10
    starts     1            5   6      8

A batch from entry 6 is that segment. A batch from entry 3 ends before entry 6 at the latest. So one
read of at most two segments finds any batch, and the memory holds only one number for each segment.
"""

from bisect import bisect_left


class Segments:
    """Divides the stored entries into runs of at most `max_bytes`, or of one larger command."""

    __slots__ = ("_max_bytes", "_room", "_starts")

    def __init__(self, max_bytes: int) -> None:
        self._max_bytes = max_bytes
        self._starts: list[int] = []
        """The first index of each segment."""
        self._room = -1
        """How many more bytes fit into the last segment. If it is negative, no entry fits."""

    def add(self, first: int, commands: list[bytes]) -> None:
        """The storage has new entries, from an index on."""
        length = len(commands[0]) if len(commands) == 1 else sum(map(len, commands))
        if length <= self._room:  # nearly all writes fit, and need no loop
            self._room -= length
            return
        for index, command in enumerate(commands, first):
            if len(command) > self._room:
                self._starts.append(index)
                self._room = self._max_bytes
            self._room -= len(command)

    def truncate(self, index: int) -> None:
        """The entries from an index on are deleted. The last segment ends there, even if short."""
        del self._starts[bisect_left(self._starts, index) :]
        self._room = -1

    def forget_before(self, index: int) -> None:
        """The entries before an index are compacted."""
        del self._starts[: bisect_left(self._starts, index)]

    def is_in_the_last(self, index: int) -> bool:
        """Whether an entry is in the last segment."""
        return len(self._starts) > 0 and self._starts[-1] <= index

    def end_of_read(self, first: int, last: int) -> int:
        """Up to where a batch from `first` on can reach, but at most `last`."""
        position = bisect_left(self._starts, first) + 1
        if position < len(self._starts) and first < self._starts[position] <= last:
            return self._starts[position] - 1
        return last
