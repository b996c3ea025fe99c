"""The memory that this process holds, and the most that it may hold."""

from __future__ import annotations

import functools
import os

import psutil

from ionian.model_check.explore.common.contract import Stopped
from ionian.model_check.shared.process.resources import usable_memory
from ionian.model_check.shared.words.wording import in_bytes

_SHARE = 0.8
"""The part of the available memory that a search takes if it has no limit of its own."""


def held() -> int:
    """The memory of this process, in bytes: the search, Python and the compiler."""
    return int(_process(os.getpid()).memory_info().rss)


@functools.cache
def _process(number: int) -> psutil.Process:
    return psutil.Process(number)


def limit_of(max_memory: int | None) -> int:
    """The most memory that this process may hold, in bytes.

    Without `max_memory`, it is four fifths of what the machine or the container has.
    """
    return max_memory or int(usable_memory() * _SHARE)


def end_above(limit: int, needed: int) -> None:
    """End the search if it needs more than the limit, in bytes."""
    if needed > limit:
        raise Stopped(f"memory limit of {in_bytes(limit)}")
