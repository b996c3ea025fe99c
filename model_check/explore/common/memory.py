"""The memory that this process holds, and the most that it may hold."""

from __future__ import annotations

import functools
import os
from collections.abc import Iterator
from pathlib import Path

import psutil

from ionian.model_check.explore.common.contract import Stopped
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
    return max_memory or int(min([psutil.virtual_memory().total, *_container_limits()]) * _SHARE)


def end_above(limit: int, needed: int) -> None:
    """End the search if it needs more than the limit, in bytes."""
    if needed > limit:
        raise Stopped(f"memory limit of {in_bytes(limit)}")


def _container_limits(
    groups: Path = Path("/proc/self/cgroup"), mounts: Path = Path("/sys/fs/cgroup")
) -> Iterator[int]:
    """The limits of the control groups around this process (Linux, both versions), in bytes."""
    if not groups.exists():
        return
    for line in groups.read_text().splitlines():
        _, controllers, path = line.split(":", 2)
        if controllers not in ("", "memory"):
            continue
        folder, name = (
            (mounts / "memory", "memory.limit_in_bytes") if controllers else (mounts, "memory.max")
        )
        # Within a container the path may be the host's. Its folders are then missing, and the
        # container's own limit is at the top.
        for group in (folder / path[1:], *(folder / path[1:]).parents):
            found = group / name
            if found.is_file() and (limit := found.read_text().strip()).isdigit():
                yield int(limit)
            if group == folder:
                break
