"""Keeps a node out of service that was stopped for its state, across any number of restarts.

A supervisor restarts such a node without asking, and its snapshot may hold the wrong state. So it
serves no calls, reports no digests, and sends no snapshot. But its log is right, so for Raft it is
a voter like any other. It also applies the log, since a command may repair it. The spec is
`spec/raft_family/quarantine.py`.

It leaves in two steps. A comparison that finds it equal to a majority *clears* it. The quarantine
is *lifted* once a snapshot of the cleared state has replaced the doubtful one, and the results up
to there are confirmed. That may never happen: a command repairs a state, but no past result.

The file `quarantined` holds the index of the comparison. The file `diverged` would not do: that one
is deleted once the results agree, and here they may never have differed.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from functools import partial

from ionian.service.replica.disk import markers
from ionian.service.replica.disk.files import Folder
from ionian.service.replica.errors import REPLACE_IT, DiskError
from ionian.service.replica.tasks import Tasks, in_thread, logger

NAME = "quarantined"
QUARANTINED = "it was stopped for its state, and serves nothing until that equals a majority's"
"""What the node tells its peers. They recognize this string, so it must never change."""
_ACCEPT = f"stop it, delete its file {NAME}, and start it again"
_REPLACE = f"{REPLACE_IT}, but keep its folder until that change has ended"
WAY_OUT = (
    "start it with the right code while a majority of healthy voters runs, and compare the states. "
    "If equal states can have different snapshots, as when a snapshot lists a set, give the object "
    f"a method comparable_state() on all members. If it stays out, {_REPLACE}"
)
WAY_OUT_AFTER_RESULTS = f"a voter has had other results, which no command repairs, so {_REPLACE}"
_STUCK = f"{QUARANTINED}; the healthy voters lack commands"
"""How the problem of a leader that cannot hand over begins. This must never change either."""


def stuck_problem(learner: int | None) -> str:
    """What such a leader says in place of QUARANTINED. `learner` is healthy, and has its log."""
    found = f"{_STUCK} that it has only in its doubtful snapshot"
    last_resort = f"{_ACCEPT}: no command is lost, but the others get its state"
    if learner is not None:  # `backup` would leave out what the learner has not applied yet
        salvage = f"salvage the folder of node {learner}, a healthy learner with all commands"
        last_resort = f"stop all nodes, {salvage}, and restore that backup"
    first_resort = "keep its folder, and start a voter that is down"
    return f"{found}, so {first_resort}. If none can return, {last_resort}"


def is_stuck(problem: str) -> bool:
    """Whether a peer's problem is that it leads in quarantine, and cannot hand over."""
    return problem.startswith(_STUCK)


def is_quarantined(problem: str) -> bool:
    """Whether a peer's problem is that it runs in quarantine."""
    return problem.startswith(QUARANTINED)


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
        self._cleared_at: int | None = None
        self._id = node
        self._folder = folder
        self._tasks = tasks
        self._lifted = lifted
        self._lifting: asyncio.Task[None] | None = None
        self._must_store = False

    def is_in_doubt(self) -> bool:
        """Whether the node is quarantined, and no comparison has cleared it."""
        return self.is_active and self._cleared_at is None

    def stays_out(self) -> bool:
        """Whether the node is quarantined, and has not begun to delete its file."""
        return self.is_active and self._lifting is None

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

    def clear(self, index: int) -> None:
        """The node had a majority's state at this index. It needs a snapshot next."""
        if self.is_in_doubt() and self.index is not None and index > self.index:
            self._cleared_at = index

    def doubt(self) -> None:
        """A later comparison has found a difference, so the node must be cleared again."""
        self._cleared_at = None

    def proceed(self, snapshot_index: int) -> None:
        """Lift the quarantine, if the log's confirmed snapshot has the cleared state."""
        index = self._cleared_at
        if index is not None and index <= snapshot_index and self._lifting is None:
            self._lifting = self._tasks.spawn(self._lift(index))

    async def _lift(self, index: int) -> None:
        await in_thread(partial(markers.remove, self._folder, NAME))
        if not self._must_store:
            self.is_active = False
            logger.warning("node %d: has a majority's state at index %d again", self._id, index)
            self._lifted()
