"""Reserves the memory of a heap for compiled code."""

from __future__ import annotations

import mmap
import sys
from contextlib import suppress

import numpy as np
import numpy.typing as npt

_MAP_NORESERVE = 0x4000


def reserved(most: int, fixed: int) -> npt.NDArray[np.int64]:
    """Reserve address space for a heap, which never moves. Pages are allocated on first write.

    The first `fixed` words are used sparsely, so they get small pages.
    """
    count = min(most, 1 << 28) if sys.platform == "win32" else most
    while count > 4 * fixed:
        try:
            return np.frombuffer(_mapping(8 * count, fixed), np.int64)
        except OSError:
            count //= 2
    raise MemoryError


def _mapping(size: int, fixed: int) -> mmap.mmap:
    if sys.platform == "win32":
        return mmap.mmap(-1, size)  # Windows sets all of it aside at once
    flags = mmap.MAP_PRIVATE | mmap.MAP_ANONYMOUS
    pages = mmap.mmap(-1, size, flags=flags | _MAP_NORESERVE * (sys.platform == "linux"))
    if sys.platform == "linux":
        with suppress(OSError):  # a kernel without large pages
            pages.madvise(mmap.MADV_HUGEPAGE, (8 * fixed >> 21) + 1 << 21)
    return pages
