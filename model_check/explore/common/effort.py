"""Counts the effort of searches, so that no decision depends on the speed of the machine.

A search pays a fixed price for each state or box, roughly its time on one core. So effort is given
in *nominal seconds*, which never come from a clock. A `SideTask` gets its turns at fixed amounts of
effort, and may end the search: a limit does, and so do walks that find a violation.
"""

import math
from collections.abc import Callable, Generator, Iterator
from contextlib import AbstractContextManager, contextmanager
from contextvars import ContextVar

from ionian.model_check.explore.common.contract import Stopped, Violation

SECOND = 1_000_000
"""Prices are whole microseconds, so that a sum does not depend on how its terms are grouped."""
BOX, BOX_OF_ROUNDS = 30, 2000
"""A plain box of more than three nodes costs more, by the square of their number."""
EFFORT_SPENT = "the effort for this scope is used up"
OVERTAKEN = "a violation was found beside it"

type Finding = Callable[[], Violation]
"""Builds a counterexample, once the search has ended."""
type Turns = Generator[float, None, Finding | None]
"""Work beside a search. It yields the nominal seconds of searching at which it continues."""


class SideTask:
    """Some turns, and the effort of all searches beside which they have run."""

    def __init__(self, turns: Turns) -> None:
        self._turns, self._due, self.spent = turns, next(turns, math.inf), 0
        self.finding: Finding | None = None

    def wait(self) -> float:
        """The effort until the next turn."""
        return self._due * SECOND - self.spent

    def take_turn(self) -> None:
        """Do the next piece of work. Raises Stopped if that decides the search."""
        try:
            self._due = next(self._turns)
        except StopIteration as end:
            self._due, self.finding = math.inf, end.value
        if self.finding is not None:
            raise Stopped(OVERTAKEN)


_tasks: ContextVar[tuple[SideTask, ...]] = ContextVar("side tasks", default=())


def spend(effort: int) -> None:
    """Count some effort, and take the turns that are due, the earliest first."""
    tasks = _tasks.get()
    for task in tasks:
        task.spent += effort
    while until_turn() <= 0:
        with only(()):
            min(tasks, key=SideTask.wait).take_turn()


def until_turn() -> float:
    """The effort that a search can spend before something may end it."""
    return min(map(SideTask.wait, _tasks.get()), default=math.inf)


@contextmanager
def only(tasks: tuple[SideTask, ...]) -> Iterator[None]:
    """The searches in the body have these side tasks, and no others."""
    token = _tasks.set(tasks)
    try:
        yield
    finally:
        _tasks.reset(token)


def beside(*tasks: SideTask) -> AbstractContextManager[None]:
    """The searches in the body have these further side tasks."""
    return only((*_tasks.get(), *tasks))


def limit(seconds: float) -> SideTask:
    """A task that stops a search after some nominal seconds."""

    def turns() -> Turns:
        yield seconds
        raise Stopped(EFFORT_SPENT)

    return SideTask(turns())
