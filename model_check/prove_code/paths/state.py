"""The state of a path, and how it makes its inputs.

A proof covers all inputs only if each new input is arbitrary. Z3 takes two variables with one name
for the same value: if two calls of `random` both gave the variable `random`, code that fails when
they differ would be proved. So this module has one duty: **no two inputs of a run share a label**
(`PathState._label`). It adds no fact, drops no claim, and does not ask Z3.

Different paths do share labels. That is sound, because a query has the facts of only one path, and
it lets them share terms and unsat cores. Two branches of a join may share labels too, because no
run takes both. After the join, each count is the higher of the two (`code/joins.py`).

The rest of a path's state is sorted by the harm that a wrong value could do:

- `knowledge.py` and `decisions.py` have its facts, claims and branches. PROVED rests on them.
- The *points* only choose where a fact about all indexes is used. It holds at any index, so wrong
  points can at worst leave a claim open.
- `context.py` has what other modules keep here, and answer for.
- `notes.py` has what only replays and reports read.
"""

import sys
import traceback
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, cast

from ionian.model_check.prove_code.paths.context import InLoops, InView, Setup
from ionian.model_check.prove_code.paths.decisions import Script, Steps
from ionian.model_check.prove_code.paths.knowledge import Function, Knowledge
from ionian.model_check.prove_code.paths.notes import Caller, ForReplay, ForReport
from ionian.model_check.prove_code.paths.universals import Definition, Points, Universal
from ionian.model_check.prove_code.values import terms
from ionian.model_check.prove_code.values.run import Run
from ionian.model_check.prove_code.values.signals import Unmergeable
from ionian.model_check.prove_code.values.terms import INDEX, KINDS, Term, key_of
from ionian.model_check.prove_code.values.writes import Writes

if TYPE_CHECKING:
    from ionian.model_check.prove_code.paths.search import Search


@dataclass(slots=True)
class Merge:
    """One branch through an expression whose branches count as one.

    A claim or a block within the expression counts only under the branch's conditions, or a block
    that one case reaches would count as reached by all.
    """

    script: list[bool]
    """Each condition that this branch meets, or its negation, in their order."""
    later: list[list[bool]]
    """The scripts of the branches that have yet to run."""
    taken: list[bool]
    """The conditions of this branch so far, as formulas."""


class PathState(Knowledge, Setup, Run):
    """The first part of `Path`."""

    is_symbolic = True

    def __init__(self, search: Search, steps: Steps) -> None:
        Knowledge.__init__(self)
        Setup.__init__(self)
        self.search = search
        self.advice = search.advice
        self.writes = Writes(search.advice)
        self.script = Script(steps, search.scripts)
        self._merge: Merge | None = None
        """The branch that is running, while `forks.py` merges those of an expression."""

        self.catches_overflow = False
        """Whether the code would go on after an OverflowError."""

        self.uses: Counter[str] = Counter()
        """How many inputs have got each name."""
        self.renewing = False
        """Whether new inputs are the state between two iterations of a loop."""

        self.definitions: dict[object, Definition] = {}
        """They hold for all inputs (`last_index.py`), so a join need not undo them."""
        self.late: list[Universal] = []
        """The facts about all indexes that only the largest queries get."""
        self.anchors: Points = {}
        """The points at which the definitions are tried first."""
        self._shifts: Points = {}
        """How far from INDEX the formula that is being built reads."""

        self.loops = InLoops()
        self.view = InView()
        self.for_replay = ForReplay()
        self.for_report = ForReport()

    # --- Inputs

    def _label(self, name: str) -> str:
        """A label that no input of this run has yet: `random`, then `random#2`, and so on."""
        if self._merge is not None:
            # The expression may run once for all items of a list, which would share the input.
            raise Unmergeable
        if self.renewing:
            name += "'"  # a replay makes no such input, so it must not shift the other labels
        if name in self.for_replay.miscounted:
            self.approximate()
        if self.writes.journal:  # the other branches of a join begin with the same counts
            self.uses = self.uses.copy()
        self.uses[name] += 1
        count = self.uses[name]
        return name if count == 1 else f"{name}#{count}"

    def has_drawn(self, name: str) -> bool:
        """Whether some input has this name, also one that a loop has renewed."""
        return self.uses[name] + self.uses[f"{name}'"] > 0

    def _label_in_replay(self, name: str, label: str) -> str:
        """A replay cannot jump into a loop. So it starts with the values of that iteration."""
        return name if self.renewing else label

    def new[T: (int, bool, bytes, float)](
        self, name: str, kind: type[T], default: T | None = None
    ) -> Any:
        """An arbitrary value. The default only makes counterexamples simpler."""
        label = self._label(name)
        variable = cast("Term", terms.variable(KINDS[kind], label))
        self.inputs[self._label_in_replay(name, label)] = variable
        self.search.defaults[variable.key] = kind() if default is None else default
        return variable

    def function[T: (int, bool, bytes, float)](
        self, name: str, kind: type[T], space: str = ""
    ) -> Callable[[int], T]:
        """An arbitrary function of an index."""
        name += "()"
        label = self._label(name)
        build = terms.declared(label, KINDS[kind])
        self.functions[self._label_in_replay(name, label)] = Function(kind, build, space)

        def read(index: int) -> Any:
            self.note(space, index)
            return terms.make(KINDS[kind], build, index)

        return read

    def note(self, space: str, index: Any) -> None:
        """A function is read at an index. So all that holds for each index is used there."""
        if not _mentions_index(index):
            self.points[space, key_of(index)] = index
            return
        # A fact about all indexes is being built. If it reads `log[INDEX - 1]`, then a read of
        # `log[5]` will need its instance for 6.
        shift = index - INDEX
        if not _mentions_index(shift):
            self._shifts[space, key_of(shift)] = shift

    # --- Notes

    def wish(self, wishes: Callable[[list[int]], list[bool]]) -> None:
        """Store soft constraints for `inputs.py`."""
        self.wishes.append(wishes)

    def approximate(self, rewrite: str = "") -> None:
        """This path cannot be compared with its replay."""
        self.for_replay.is_exact = False
        if rewrite:
            stack = traceback.walk_stack(sys._getframe())
            self.for_report.rewrite = rewrite
            self.for_report.callers = [Caller(at.f_code.co_filename, line) for at, line in stack]

    def cite(self, lemma: str) -> None:
        """Record a lemma for the verdict."""
        self.search.lemmas.add(lemma)

    def observe(self, *values: object) -> None:
        """Record values for the comparison with the replay."""
        self.for_replay.observed += values


def _mentions_index(value: object) -> bool:
    return isinstance(value, Term) and value.has_index
