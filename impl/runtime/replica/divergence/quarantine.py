"""Keeps a node out of service that was stopped for its state, across any number of restarts.

A supervisor restarts such a node without asking, and its snapshot may hold the wrong state. So it
serves no calls, takes no snapshots, and never leads, which also keeps it from sending a snapshot.
It still stores and applies the log, and votes: its log is right, and a command may repair it.

The file `quarantined` holds the index of the comparison. The file `diverged` would not do: that one
is deleted once the results agree, and here they may never have differed.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from functools import partial

from ionian.impl.runtime.disk import markers
from ionian.impl.runtime.disk.files import Folder
from ionian.impl.runtime.errors import REPLACE_IT, DiskError
from ionian.impl.runtime.tasks import Tasks, in_thread, logger

NAME = "quarantined"
QUARANTINED = "it was stopped for its state, and serves nothing until that equals a majority's"
"""What the node tells its peers. They recognize this string, so it must never change."""
WAY_OUT = (
    f"start it with the right code while the others run, and compare the states, or {REPLACE_IT}"
)


def read_quarantine(folder: Folder) -> int | None:
    """The index at which the node's state differed; None unless the node is quarantined."""
    return markers.read(folder, NAME, int)


class Quarantine:
    """`index` is what the folder had at the start. `lifted` is called when the node may serve."""

    def __init__(
        self, node: int, folder: Folder, index: int | None, tasks: Tasks, lifted: Callable[[], None]
    ) -> None:
        self.index = index
        self.is_active = index is not None
        self._id = node
        self._folder = folder
        self._tasks = tasks
        self._lifted = lifted
        self._lifting: asyncio.Task[None] | None = None
        self._must_store = False

    def problem(self) -> str:
        """Why the node serves nothing, and the remedy; empty if it serves."""
        return f"{QUARANTINED}; {WAY_OUT}" if self.is_active else ""

    def impose(self, index: int) -> None:
        """The node is about to stop for its state at this index. Call `store` next."""
        self.index = index
        self.is_active = self._must_store = True

    async def store(self) -> None:
        """Make a newly imposed quarantine durable."""
        if not self._must_store:
            return
        if self._lifting is not None:  # it would delete the new file
            await asyncio.wait([self._lifting])
        try:
            await in_thread(partial(markers.write, self._folder, NAME, self.index))
        except DiskError as error:
            risk = "so it would serve its state again after a restart"
            logger.critical("node %d: %s, %s; %s", self._id, error, risk, REPLACE_IT)

    def lift(self, index: int) -> None:
        """The node had a majority's state at this index."""
        if self.index is not None and index > self.index and self._lifting is None:
            self._lifting = self._tasks.spawn(self._lift(index))

    async def _lift(self, index: int) -> None:
        await in_thread(partial(markers.remove, self._folder, NAME))
        if not self._must_store:
            self.is_active = False
            logger.warning("node %d: has a majority's state at index %d again", self._id, index)
            self._lifted()
