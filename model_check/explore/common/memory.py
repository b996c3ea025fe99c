"""The memory that this process holds, the most that it may hold, and how many workers fit."""

import functools
import mmap
import os
import sys
from collections.abc import Callable, Iterable
from contextlib import suppress

import psutil

from ionian.model_check.explore.common.contract import Stopped
from ionian.model_check.shared.words.wording import in_bytes
from ionian.platforms.reasons import MemoryLimit
from ionian.platforms.resources import usable_memory

HEADROOM = 1 << 30
"""The bytes that a further worker must leave for the states, the compiler and Python."""
_SHARE = 0.8
"""The part of the available memory that a search takes if it has no limit of its own."""


def held() -> int:
    """The memory of this process, in bytes: the search, Python and the compiler."""
    return int(_process(os.getpid()).memory_info().rss)


def held_with(workers: Iterable[int]) -> int:
    """The memory of this process and of others, by their ids. On Linux, each page counts once."""
    total = 0
    for number in (os.getpid(), *workers):
        with suppress(psutil.NoSuchProcess):
            total += _share_of(psutil.Process(number))
    return total


def at_most_held_with(workers: Iterable[int]) -> int:
    """An upper bound for `held_with`, which is far quicker. It counts a shared page many times."""
    total = held()
    for number in workers:
        with suppress(psutil.Error):
            total += psutil.Process(number).memory_info().rss
    return total


def _share_of(process: psutil.Process) -> int:
    if sys.platform == "linux":
        with suppress(psutil.AccessDenied):
            usage = process.memory_full_info()
            return int(getattr(usage, "pss", usage.rss))  # `pss` needs /proc/PID/smaps
    return int(process.memory_info().rss)


@functools.cache
def _process(number: int) -> psutil.Process:
    return psutil.Process(number)


def limit_of(max_memory: int | None) -> int:
    """The most memory that this process may hold, in bytes.

    Without `max_memory`, it is four fifths of what the machine or the container has.
    """
    return max_memory or int(usable_memory() * _SHARE)


def as_many_as_fit[T](most: int, make: Callable[[], T]) -> list[T]:
    """The memory of at least one worker. Raises MemoryError if there is none for the first."""
    made = [make()]
    while len(made) < most and (further := if_it_fits(make)) is not None:
        made.append(further)
    return made


def workers_that_fit(most: int, bytes_each: int) -> int:
    """The same for workers whose memory is one array, so that their number must be known first."""
    return len(as_many_as_fit(most, lambda: committed(bytes_each)))


def if_it_fits[T](make: Callable[[], T]) -> T | None:
    """The memory of a further worker, or None if the system would then refuse `HEADROOM`."""
    try:
        made = make()
        committed(HEADROOM).close()  # no one figure tells all the limits of a process
    except MemoryError:
        return None
    return made


def committed(size: int) -> mmap.mmap:
    """Some bytes of zeros. Raises MemoryError if the system refuses them."""
    try:
        if sys.platform == "win32":
            return mmap.mmap(-1, size)
        return mmap.mmap(-1, size, flags=mmap.MAP_PRIVATE | mmap.MAP_ANONYMOUS)
    except OSError as error:
        raise MemoryError from error


def end_above(limit: int, needed: int) -> None:
    """End the search if it needs more than the limit, in bytes."""
    if needed > limit:
        raise Stopped(MemoryLimit(f"memory limit of {in_bytes(limit)}"))
