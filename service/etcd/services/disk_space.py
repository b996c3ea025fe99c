"""Keeps a reserve on a member's disk, so that the log can still take deletions and compactions."""

import asyncio
import math
import os
import shutil
from contextlib import suppress
from pathlib import Path

_MAX_RESERVE = 64 << 20
"""A small disk keeps a quarter of its size."""


class DiskSpace:
    """How much the commands of this member may still write."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self.submitted = 0
        """The bytes of all commands that this member has submitted."""
        self.finished = 0
        """The same for those that have ended, and so need no more space."""
        self._ceiling = math.inf

    @property
    def room(self) -> float:
        """The bytes beyond the reserve, once the pending commands are written."""
        return self._ceiling - self.submitted

    async def measure(self) -> None:
        """Ask the file system, in a thread because a disk may hang."""
        finished = self.finished
        with suppress(OSError):  # the folder may have been renamed
            disk = await asyncio.to_thread(shutil.disk_usage, self._folder)
            if disk.total:  # some file systems report no size
                free = disk.free if os.geteuid() else disk.total - disk.used
                self._ceiling = finished + free - min(disk.total // 4, _MAX_RESERVE)
