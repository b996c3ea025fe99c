"""Joins the branches of a call or an `if`, so that the code after it runs once for all of them.

Each branch runs from the same state, and is then undone. Two branches become one if their results
have the same form: each value is then `a if the first branch else b`, and each fact and each claim
holds only on its own branch. Nothing is forgotten, and no branch is dropped. A branch that raises,
meets an unbounded loop or fits no other one becomes a path, as it would without a join.

After `if index > self.commit: self.commit = index`, for example, one path continues with the larger
of the two in that field. Without joins, ten such statements would give 1,024 paths.

A *script* is the list of decisions that leads along a branch. A later path that passes the same
join follows the recorded scripts, and does not search for the branches again.
"""

from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import reduce
from types import CellType

from ionian.model_check.prove_code.code.joined_values import ValueJoiner
from ionian.model_check.prove_code.paths.decisions import ALONE, Joined, Script, Steps, strayed
from ionian.model_check.prove_code.paths.knowledge import Knowledge, of_either
from ionian.model_check.prove_code.paths.path import Path
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Covered, Signal, Unlike
from ionian.model_check.prove_code.values.terms import Bool, key_of, not_, variable
from ionian.model_check.prove_code.values.writes import UNSET, Journal, Slot

_MAX_BRANCHES = 200
"""The limit on the branches of one join. Each further branch becomes a path."""


@dataclass(slots=True)
class _Branch[T]:
    """The effects of one or more branches."""

    scripts: tuple[Steps, ...]
    result: T
    changes: dict[object, Slot]
    learnt: Knowledge
    uses: Counter[str]
    is_exact: bool
    skips_a_check: bool

    @property
    def steps(self) -> Steps:
        return [Joined(self.scripts)] if len(self.scripts) > 1 else [ALONE, *self.scripts[0]]

    @property
    def searches(self) -> list[object]:
        return [key_of(fact.formula) for fact in self.learnt.universals]


def join[T](action: Callable[[], T], cells: Sequence[CellType] = ()) -> T:
    """The result of an action. The cells are the caller's local names that it may assign."""
    if not now.is_symbolic:
        return action()
    path = now.path
    if path.is_merging or not path.search.joins:
        return action()
    if path.script.has_ended:
        return _Join(path, action, cells).explore()
    step = path.script.joined()
    if step is ALONE:
        return action()
    recorded_join = _Join(path, action, cells)
    unrecorded: list[Steps] = []
    branches = [recorded_join.follow(Script(list(steps), unrecorded)) for steps in step.ways]
    if unrecorded:  # no path would take the other side of such a fork
        raise strayed()
    return recorded_join.take(reduce(recorded_join.both, branches))


class _Join[T]:
    """One join in progress. It remembers the state of the path from which each branch starts."""

    def __init__(self, path: Path, action: Callable[[], T], cells: Sequence[CellType]) -> None:
        self._path = path
        self._action = action
        self._cells = cells
        self._sizes = path.sizes()
        path.writes.clock += 1
        self._began = path.writes.clock

    def explore(self) -> T:
        """Find all branches.

        This path takes the first group, and leaves a script for each other.
        """
        later: list[Steps] = [[]]
        groups: list[_Branch[T]] = []
        alone: list[Steps] = []
        covered: list[Steps] = []
        for _ in range(_MAX_BRANCHES):
            steps = later.pop()
            try:
                branch = self.follow(Script(steps, later))
            except RecursionError, MemoryError:
                raise  # a second run might not meet it at the same place
            except Covered:
                covered.append(steps)
            except Exception, Signal:  # its own path meets the same again
                alone.append(steps)
            else:
                self._add(branch, groups)
            if not later:
                break
        script = self._path.script
        alone = alone if groups or alone else covered[:1]
        joined = [group.steps for group in groups]
        script.fork(joined + [[ALONE, *steps] for steps in alone + later])
        if not groups:
            script.joined()
            return self._action()
        script.position = len(script.steps)
        return self.take(groups[0])

    def _add(self, branch: _Branch[T], groups: list[_Branch[T]]) -> None:
        for place, group in enumerate(groups):
            try:
                groups[place] = self.both(group, branch)
            except Unlike:
                continue
            return
        groups.append(branch)

    def follow(self, script: Script) -> _Branch[T]:
        """Run one branch, and undo it."""
        path = self._path
        writes = self._path.writes
        journal = Journal(self._began)
        for cell in self._cells:
            journal.note(cell, "cell_contents")
        outer = path.script, writes.journal
        before = path.uses, path.for_replay.is_exact, path.for_replay.skips_a_check
        fence = writes.fence, writes.past_fence
        path.script = script
        writes.journal = journal
        try:
            result = self._action()
        finally:
            path.script, writes.journal = outer
            writes.fence, writes.past_fence = fence
            changes = journal.undo()
            learnt = path.cut_back(self._sizes)
            after = path.uses, path.for_replay.is_exact, path.for_replay.skips_a_check
            path.uses, path.for_replay.is_exact, path.for_replay.skips_a_check = before
        return _Branch((script.steps,), result, changes, learnt, *after)

    def take(self, branch: _Branch[T]) -> T:
        """Reapply the effects of a branch."""
        path = self._path
        outer = self._path.writes.journal
        for slot in branch.changes.values():
            is_local = type(slot.thing) is CellType
            if outer and not is_local and path.writes.birth_of(slot.thing) < outer.began:
                outer.note(slot.thing, slot.name)
            slot.restore()
        path.learn(branch.learnt)
        path.uses = branch.uses
        path.for_replay.is_exact = branch.is_exact
        path.for_replay.skips_a_check = branch.skips_a_check
        return branch.result

    def both(self, a: _Branch[T], b: _Branch[T]) -> _Branch[T]:
        """Merge two branches. Raises Unlike."""
        # A fact about all indexes, under a premise, would cost Z3 far more than a path.
        if a.skips_a_check != b.skips_a_check or a.searches != b.searches:
            raise Unlike
        uses = a.uses.copy()
        for name, _ in () if a.uses is b.uses else a.uses.items() ^ b.uses.items():
            uses[name] = max(a.uses[name], b.uses[name])
            # A replay counts only its own branch, so it gives later inputs other labels.
            self._path.for_replay.miscounted.add(name)
        mine = a.learnt.facts
        theirs = b.learnt.facts
        is_a = next((fact for fact in mine.values() if key_of(not_(fact)) in theirs), None)
        if is_a is None:
            uses["<way>"] += 1
            is_a = variable(Bool, f"<way {uses['<way>']}>")
        joiner = ValueJoiner(is_a, self._began)
        return _Branch(
            a.scripts + b.scripts,
            joiner.value(a.result, b.result),
            self._changes(joiner, a.changes, b.changes),
            of_either(is_a, a.learnt, b.learnt),
            uses,
            a.is_exact and b.is_exact,
            a.skips_a_check,
        )

    def _changes(
        self, joiner: ValueJoiner, a: dict[object, Slot], b: dict[object, Slot]
    ) -> dict[object, Slot]:
        changes = {}
        for key, slot in (a | b).items():
            if id(slot.thing) in self._path.watched and (key in a) != (key in b):
                raise Unlike
            old = Slot.of(slot.thing, slot.name)
            x = a.get(key, old).value
            y = b.get(key, old).value
            # A local name that only one branch sets has no value. To read it fails the joined
            # proof.
            is_lost = type(slot.thing) is CellType and (x is UNSET or y is UNSET)
            value = UNSET if is_lost else joiner.part(slot.thing, slot.name, x, y)
            changes[key] = Slot(slot.thing, slot.name, value)
        return changes
