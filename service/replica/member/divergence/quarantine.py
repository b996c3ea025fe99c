"""Keeps a node out of service whose state differs from the majority's, across any restarts.

A supervisor restarts such a node without asking, and its snapshot may hold the wrong state. So it
serves no calls, reports no digests, and sends no snapshot. But its log is right, so for Raft it is
a voter like any other. It also applies the log, since a command may repair it. The spec is
`spec/raft_family/quarantine.py`. There a node stops for its state, and then comes back with it.
With the default policy, a node takes both steps at once.

It leaves in two steps. A comparison that finds it equal to a majority *clears* it. The quarantine
is *lifted* once a snapshot of the cleared state has replaced the doubtful one, and the results up
to there are confirmed. That may never happen: a command repairs a state, but no past result.

The file `quarantined` holds the index of the comparison. The file `diverged` would not do: that one
is deleted once the results agree, and here they may never have differed.

Nobody has asked for a quarantine of the default policy, and the majority may be the wrong side. So
it is *releasable*: the node answers stale reads, and a start with `on_difference="report"` ends it.
The file `quarantined-releasable` marks that with the same index. Release 0.12.0 ignores it.
"""

import asyncio
from collections.abc import Callable
from functools import partial

from ionian.service.replica.disk import markers
from ionian.service.replica.disk.files import Folder
from ionian.service.replica.errors import REPLACE_IT, DiskError
from ionian.service.replica.tasks import Tasks, in_thread, logger

NAME = "quarantined"
_RELEASABLE = "quarantined-releasable"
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
OUTVOTED = (
    "its state differs from the majority's, so it is quarantined, and answers only stale reads "
    "until the states agree. If the majority is wrong, or the snapshot has local data, restart it "
    'with on_difference="report", which releases it'
)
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


def of_peer(problem: str) -> str:
    """A peer's problem for the user. By default, a quarantined node was never stopped."""
    return "it is quarantined" if problem == QUARANTINED else problem


def read_quarantine(folder: Folder) -> int | None:
    """The index at which the node's state differed; None unless the node is quarantined."""
    return markers.read(folder, NAME, int)


def is_releasable(folder: Folder) -> bool:
    """Whether the node is quarantined by the default policy."""
    index = markers.read(folder, _RELEASABLE, int)
    return index is not None and index == read_quarantine(folder)


def remove_quarantine(folder: Folder) -> None:
    """Delete the files durably."""
    markers.remove(folder, NAME)
    folder.remove(_RELEASABLE)


def _write(folder: Folder, index: int | None, is_releasable: bool) -> None:
    if is_releasable:
        markers.write(folder, _RELEASABLE, index)
    markers.write(folder, NAME, index)


class Quarantine:
    """`index` and `is_releasable` come from the folder. `changed` follows `is_active`."""

    def __init__(
        self,
        node: int,
        folder: Folder,
        index: int | None,
        is_releasable: bool,
        tasks: Tasks,
        changed: Callable[[], None],
    ) -> None:
        self.index = index
        """The index of the last comparison that has imposed it."""
        self.is_active = index is not None
        self.is_releasable = is_releasable
        self._cleared_at: int | None = None
        self._id = node
        self._folder = folder
        self._tasks = tasks
        self._changed = changed
        self._is_lifting = False
        self._must_store = False
        self._files = asyncio.Lock()

    def hides_state(self) -> bool:
        """Whether the node must refuse even stale reads."""
        return self.is_active and not self.is_releasable

    def is_in_doubt(self) -> bool:
        """Whether the node is quarantined, and no comparison has cleared it."""
        return self.is_active and self._cleared_at is None

    def stays_out(self) -> bool:
        """Whether the node is quarantined, and has not begun to delete its file."""
        return self.is_active and not self._is_lifting

    def impose(self, index: int, *, is_releasable: bool = False) -> None:
        """A majority has another state at this index. A node that stops must await `store`."""
        self.index = index
        self.is_active = True
        self.is_releasable = is_releasable
        self._cleared_at = None
        self._is_lifting = False
        self._must_store = True
        if is_releasable:
            logger.error("node %d: %s", self._id, OUTVOTED)
            self._tasks.spawn(self.store())
            self._changed()

    async def store(self) -> None:
        """Make a newly imposed quarantine durable."""
        async with self._files:
            if not self._must_store:
                return
            self._must_store = False
            try:
                await in_thread(partial(_write, self._folder, self.index, self.is_releasable))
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
        if index is not None and index <= snapshot_index and self.stays_out():
            self._is_lifting = True
            self._tasks.spawn(self._lift(index))

    async def _lift(self, index: int) -> None:
        async with self._files:
            if self._is_lifting:  # else it was imposed again meanwhile
                await in_thread(partial(remove_quarantine, self._folder))
        if self._is_lifting:
            self.is_active = False
            self._is_lifting = False
            logger.warning("node %d: has a majority's state at index %d again", self._id, index)
            self._changed()
