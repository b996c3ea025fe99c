"""Keeps work on many or large records from holding up the event loop."""

import heapq
from collections.abc import Callable, Iterable
from typing import Any

from ionian.service.etcd.api.long_responses import runs
from ionian.service.replica.machine.long_work import LongWork

SHORT_EFFORT = 2000
"""Work beyond this effort goes to a thread. The unit is a look at one small record."""
BYTES_PER_LOOK = 2048


def paced[T](effort: int, work: Callable[[], T]) -> T | LongWork[T]:
    """Do the work at once, or in a thread if it is long."""
    return LongWork(work) if effort > SHORT_EFFORT else work()


def copying_effort(count: int, records: Iterable[bytes]) -> int:
    """The effort to decode or copy some records. If there are many, their sizes do not matter."""
    return count if count > SHORT_EFFORT else count + sum(map(len, records)) // BYTES_PER_LOOK


def sorted_in_runs(
    items: Iterable[bytes], key: Callable[[bytes], Any] = lambda item: item, reverse: bool = False
) -> list[bytes]:
    """The same as `sorted`, which would hold the GIL to its end."""
    in_order = [sorted(run, key=key, reverse=reverse) for run in runs(items)]
    return list(heapq.merge(*in_order, key=key, reverse=reverse))
