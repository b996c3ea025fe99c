"""What a path has besides its knowledge, and how it makes its inputs."""

from __future__ import annotations

import sys
import traceback
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from types import CodeType
from typing import TYPE_CHECKING, Any, cast

from ionian.model_check.symbolic.paths.decisions import Script, Steps
from ionian.model_check.symbolic.paths.knowledge import Function, Knowledge
from ionian.model_check.symbolic.paths.universals import Definition, Points, Universal
from ionian.model_check.symbolic.values import terms
from ionian.model_check.symbolic.values.choices import Case
from ionian.model_check.symbolic.values.reals import Timing
from ionian.model_check.symbolic.values.run import Run, T
from ionian.model_check.symbolic.values.signals import (
    Unmergeable,
)
from ionian.model_check.symbolic.values.summaries import Summaries
from ionian.model_check.symbolic.values.terms import (
    INDEX,
    KINDS,
    Term,
    key_of,
)
from ionian.model_check.symbolic.values.writes import Writes

if TYPE_CHECKING:
    from ionian.model_check.symbolic.paths.search import Search


@dataclass(slots=True)
class Merge:
    """One branch through an expression whose branches count as one.

    `taken` has its conditions. A claim or a block within the expression counts only under these, or
    a block that one case reaches would count as reached by all.
    """

    script: list[bool]
    later: list[list[bool]]
    taken: list[bool]


class PathState(Knowledge, Run):
    """The first part of `Path`. Nothing here asks Z3."""

    is_symbolic = True
    rough: tuple[str, Sequence[tuple[str, int]]] = "", ()
    """The advice of the last model that has lost something, and the lines that called it."""
    summing: Any = None
    """The `sum` that is reading a generator (`code/loops.py`)."""
    entry = ""
    """Where the last function that the obligation has called begins."""
    is_in_a_view = False
    """Whether a function of a view is running (`views/confinement.py`)."""
    extremes: dict[int, tuple[object, list[Case[object]]]] | None = None
    """In a rebuild: each result of `max` or `min` over the nodes, and what it may be."""

    def __init__(self, search: Search, steps: Steps) -> None:
        super().__init__()
        self.search = search
        self.advice = search.advice
        self.writes = Writes(search.advice)
        self.script = Script(steps, search.scripts)
        self.observed: list[object] = []
        self.is_exact = True
        self.skips_a_check = False
        self.frame: Any = None
        """What a loop may change (`code/loops.py`)."""
        self.loop_changes: list[list[str]] = []
        """For each loop so far: the changes that it would not allow in an iteration."""
        self.apart: tuple[object, ...] = ()
        """Checks whose paths add to those of their callers (`code/merging.py`)."""
        self.iterables: list[object] = []
        """The arguments that may be any kind of collection (`values/iterables.py`)."""
        self.is_replayable = True
        """A replay has exactly the watched nodes. This is the condition for that."""
        self.is_in_a_round = False
        """Whether a loop over a cluster of any size has begun the iteration of a watched node."""
        self.summaries = Summaries()
        self.timing = Timing()
        self.definitions: dict[object, Definition] = {}
        """Definitions hold on every branch, so a join does not undo them."""
        self.late: list[Universal] = []
        """The facts that only a query with the definitions gets."""
        self.anchors: Points = {}
        """The points at which the definitions are tried first. This is only a hint for speed."""
        self.after_if: Callable[[CodeType], None] | None = None
        """Called after each `if`. It may end the path (`code/cut_points.py`)."""
        self.renewing = False
        """While it is set, a new value replaces the one of the same name in a counterexample."""
        self.is_first = not search.has_a_real_path
        self.watched: set[int] = set()
        """The lists of which a claim asks whether they have changed. No join blurs that."""
        self.miscounted: set[str] = set()
        """The inputs that joined branches have not made equally often."""
        self.uses: Counter[str] = Counter()
        """How many inputs have got each name."""
        self.spellings: dict[terms.Key, str] = {}
        """For the inputs that are fields, by their keys: how a clause reads them."""
        self.guessed: dict[str, str] = {}
        """For the inputs of which the invariant says nothing, by their names: their fields."""
        self.bounds: set[object] = set()
        """The keys of the facts that only give those inputs their shapes."""
        self.asserted = True
        """The condition of the latest `assert` in the code."""
        self._shifts: Points = {}
        self._merge: Merge | None = None

    def _label(self, name: str) -> str:
        if self._merge is not None:
            raise Unmergeable
        if self.renewing:
            name += "'"
        if name in self.miscounted:
            self.approximate()
        if self.writes.journal:  # the other branches of a join begin with the same counts
            self.uses = self.uses.copy()
        self.uses[name] += 1
        return name if self.uses[name] == 1 else f"{name}#{self.uses[name]}"

    def new(self, name: str, kind: type[T], default: T | None = None) -> Any:
        """An arbitrary value."""
        label = self._label(name)
        found = cast("Term", terms.variable(KINDS[kind], label))
        self.inputs[name if self.renewing else label] = found
        self.search.defaults[found.key] = kind() if default is None else default
        return found

    def function(self, name: str, kind: type[T], space: str = "") -> Callable[[int], T]:
        """An arbitrary function of an index."""
        label = self._label(f"{name}()")
        build, made = terms.declared(label, KINDS[kind]), KINDS[kind]
        self.functions[f"{name}()" if self.renewing else label] = Function(kind, build, space)

        def read(index: int) -> Any:
            self.note(space, index)
            return terms.make(made, build, index)

        return read

    def note(self, space: str, index: Any) -> None:
        """A function is read at an index. So all that holds for each index is used there."""
        if not isinstance(index, Term):
            self.points[space, index] = index
        elif not index.has_index:
            self.points[space, index.key] = index  # type: ignore[assignment]  # a symbolic int
        elif not getattr(shift := cast("int", index) - INDEX, "has_index", False):
            self._shifts[space, key_of(shift)] = shift

    def wish(self, wishes: Callable[[list[int]], list[bool]]) -> None:
        """Store soft constraints for `inputs.py`."""
        self.wishes.append(wishes)

    def approximate(self, rewrite: str = "") -> None:
        """This path cannot be compared with its replay."""
        self.is_exact = False
        if rewrite:
            callers = traceback.walk_stack(sys._getframe())
            self.rough = rewrite, [(frame.f_code.co_filename, line) for frame, line in callers]

    def cite(self, lemma: str) -> None:
        """Record a lemma for the verdict."""
        self.search.lemmas.add(lemma)

    def observe(self, *values: object) -> None:
        """Record values for the comparison with the replay."""
        self.observed += values
