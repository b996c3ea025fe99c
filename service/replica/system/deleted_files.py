"""Asks whether an open file still has a name, without asking for its times.

Once a program has seen a file's times, Linux 6.13 and later store a new time at the very next
write. So an `fstat` after each sync would make each sync write the inode, too.
"""

import ctypes
import os
import sys

_AT_EMPTY_PATH = 0x1000
_STATX_NLINK = 4
_AT_STATX_DONT_SYNC = 0x4000
_FLAGS = _AT_EMPTY_PATH | _AT_STATX_DONT_SYNC
_statx = getattr(ctypes.PyDLL(None), "statx", None) if sys.platform == "linux" else None
"""The call answers from memory, so it keeps the GIL. Reacquiring the GIL would take longer."""


class _Answer(ctypes.Structure):
    """Linux's `struct statx`. It is the same on all processors."""

    _fields_ = (
        ("mask", ctypes.c_uint32),
        ("block_size", ctypes.c_uint32),
        ("attributes", ctypes.c_uint64),
        ("links", ctypes.c_uint32),
        ("rest", ctypes.c_char * 236),
    )


def is_deleted(descriptor: int) -> bool:
    """Raises OSError."""
    if _statx is not None:
        answer = _Answer()
        status = _statx(descriptor, b"", _FLAGS, _STATX_NLINK, ctypes.byref(answer))
        if status == 0 and answer.mask & _STATX_NLINK:
            return not answer.links
    return os.fstat(descriptor).st_nlink == 0
