"""The file `slow` names the object's method that is too slow for automatic comparisons.

Without the file, each start would find that out again by a long pause.
"""

import asyncio
from contextlib import suppress
from functools import partial

from ionian.service.replica.disk import markers, snapshots
from ionian.service.replica.disk.files import Folder
from ionian.service.replica.errors import DamagedFile, NoDescriptor, NoSpace
from ionian.service.replica.tasks import Tasks, in_thread

NAME = "slow"


def read_slow_methods(folder: Folder) -> dict[str, float]:
    """The seconds of each slow method, by its name. A damaged file only costs one pause."""
    try:
        return markers.read(folder, NAME, dict[str, float]) or {}
    except DamagedFile:
        return {}


class SlowMarker:
    """Keeps the file up to date. `stored` is what it had at the start."""

    def __init__(self, folder: Folder, stored: dict[str, float], tasks: Tasks) -> None:
        self._folder = folder
        self._stored = stored
        self._tasks = tasks
        self._storing: asyncio.Task[None] | None = None

    def update(self, slow: dict[str, float]) -> None:
        """Begin to `store`, if that is necessary."""
        is_idle = self._storing is None or self._storing.done()
        if is_idle and slow.keys() != self._stored.keys():
            self._storing = self._tasks.spawn(in_thread(partial(self.store, slow)))

    def store(self, slow: dict[str, float]) -> None:
        """Write or delete the file, unless it names the right methods. This blocks."""
        if slow.keys() == self._stored.keys():
            return
        self._stored = slow
        with suppress(NoDescriptor, NoSpace):
            if not snapshots.may_replace(self._folder, NAME):
                return  # the user has a file of this name
            if slow:
                markers.write(self._folder, NAME, slow, is_optional=True)
            else:
                markers.remove(self._folder, NAME)
