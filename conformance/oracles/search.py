"""Finds steps of the spec that explain what an implementation did."""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass
from itertools import islice, product
from typing import Any, ClassVar

from ionian.language import ir
from ionian.model_check.shared.explaining.refusal import Refusal
from ionian.model_check.shared.given_steps.run import Run

DEPTH = 3
BUDGET = 4_000
"""Steps tried in one search."""
_BRIEF = 100
"""Steps tried in one search while a failing run is shrunk."""
_TRIED = 64
"""Choices of arguments tried for one action."""

type Candidates = Mapping[type, Sequence[Any]]
"""Arguments to try, by their class."""


@dataclass(frozen=True)
class CloseStep:
    """A step that writes one of the variables that differ.

    Attributes:
        step: The step.
        refusal: The guard that forbids it; None if the step is enabled.
        changes: The variables that an enabled step changes.
    """

    step: str
    refusal: Refusal | None
    changes: tuple[str, ...] = ()


_brief_budget = ContextVar[int | None]("brief_budget", default=None)


def is_brief() -> bool:
    """Whether this happens within `brief_searches`."""
    return _brief_budget.get() is not None


@contextmanager
def brief_searches(budget: int = _BRIEF) -> Iterator[None]:
    """Limit the search for alternatives to the hinted steps, and describe no violation.

    A correct run may then be refused, so each finding must be confirmed.
    """
    token = _brief_budget.set(budget)
    try:
        yield
    finally:
        _brief_budget.reset(token)


class StepSearch:
    """Takes steps in a run of the spec: hinted ones, or others that lead to a given state.

    Each step is checked by the spec's own guards. So a wrong hint can cause a false alarm, but
    never hide an error.
    """

    budget: ClassVar[int] = BUDGET

    def __init__(self, run: Run) -> None:
        self.run = run
        self.refusals: list[Refusal] = []
        """Why the spec refused hints since this list was last cleared."""

    @property
    def is_brief(self) -> bool:
        """Whether this happens within `brief_searches`."""
        return is_brief()

    def take(self, action: str, *arguments: Any) -> bool:
        """Take a step if the spec allows it."""
        return self.take_any(action, [arguments])

    def take_any(
        self, action: str, choices: Iterable[tuple[Any, ...]], *, explains: bool = False
    ) -> bool:
        """Take the first step that the spec allows.

        If it allows none, remember the refusal of one that came furthest. A brief search does that
        only with `explains`.
        """
        refused = []
        for arguments in choices:
            if self.run.take(action, *arguments):
                return True
            refused.append(arguments)
        if self.is_brief and not explains:
            return False
        furthest = max((self.run.refusal(action, *arguments) for arguments in refused), key=_line)
        if furthest not in self.refusals:
            self.refusals.append(furthest)
        return False

    def reach(
        self, goal: Callable[[], bool], candidates: Candidates, node: Any, without: Collection[str]
    ) -> bool:
        """Take as few steps of one node as reach a goal.

        If no sequence tried does, take none and return False.

        Args:
            goal: whether the run is in the wanted state.
            candidates: the arguments to try.
            node: the node.
            without: actions not to try.
        """
        brief = _brief_budget.get()
        left = self.budget if brief is None else brief
        if not left:
            return goal()
        actions = [act for act in self.run.protocol.ir.actions if act.name not in without]
        steps = [
            (act.name, arguments)
            for act in actions
            for arguments in self._choices(act, candidates, node)
        ]

        def deepen(depth: int) -> bool:
            nonlocal left
            if goal():
                return True
            if depth == 0:
                return False
            for action, arguments in steps:
                left -= 1
                if left < 0:
                    return False
                mark = self.run.mark()
                if self.run.take(action, *arguments):
                    if deepen(depth - 1):
                        return True
                    self.run.back(mark)
            return False

        return any(deepen(depth) for depth in range(DEPTH + 1))

    def closest_steps(
        self, variables: Collection[str], candidates: Candidates, node: Any
    ) -> list[CloseStep]:
        """The step that gets furthest, for each action that writes one of some variables.

        Args:
            variables: the variables that differ.
            candidates: the arguments to try.
            node: the node that took the step.
        """
        found: list[CloseStep] = []
        for act in self.run.protocol.ir.actions:
            if set(variables) & ir.written(act):
                tried = [
                    self._try(act, arguments) for arguments in self._choices(act, candidates, node)
                ]
                enabled = [step for step in tried if set(step.changes) & set(variables)]
                refused = {_line(step.refusal): step for step in tried if step.refusal is not None}
                if enabled or refused:
                    found.append(enabled[0] if enabled else refused[max(refused)])
        return found

    def _choices(
        self, act: ir.Action, candidates: Candidates, node: Any
    ) -> Iterator[tuple[Any, ...]]:
        """Arguments for a step of a given Raft node."""
        _, *others = act.parameters  # the first one is the node
        # Sorts and records.
        domains = [candidates.get(getattr(binder.type, "cls", object), ()) for binder in others]
        yield from islice(product([node], *domains), _TRIED)

    def _try(self, act: ir.Action, arguments: tuple[Any, ...]) -> CloseStep:
        """What a step would change, or why it is refused; the run stays as it is."""
        mark = self.run.mark()
        if not self.run.take(act.name, *arguments):
            refusal = self.run.refusal(act.name, *arguments)
            return CloseStep(str(refusal.step), refusal)
        changed = tuple(sorted({name for name, _ in self.run.touched(mark)}))
        step = str(self.run.steps[-1])
        self.run.back(mark)
        return CloseStep(step, None, changed)


def _line(refusal: Refusal) -> int:
    """The line of the guard: the further down, the further the step came."""
    return int(refusal.place.rpartition(":")[2])
