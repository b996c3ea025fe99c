"""The holders of objects during a step. A change through one leaves the others out of date."""

import itertools
from collections.abc import Hashable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import NamedTuple

from ionian.language import ir
from ionian.language.parsing.sharing.facts import NO_FACTS, Facts, Symbol, Symbols, equal
from ionian.language.parsing.sharing.holdings import (
    NOTHING,
    Binding,
    Holding,
    Holdings,
    Missed,
    Path,
    elsewhere,
    in_branch,
    merged,
    of_type,
    only_if,
    outermost,
)
from ionian.language.parsing.sharing.notes import (
    Changed,
    FixedObject,
    Named,
    has_inner_collection,
)
from ionian.language.types import closure


@dataclass(frozen=True)
class Conflict:
    """Something sees a change in Python that it does not see in the IR.

    Attributes:
        binding: How that holder got the object.
        read_as: The name by which it is read, if any.
        keeper: The source text of the variable or fixed value that keeps it beyond the step.
        is_later: Whether the change is in a later step than the binding.
    """

    missed: Missed
    binding: Binding
    read_as: Named | None
    keeper: str = ""
    is_later: bool = False

    @property
    def sharing(self) -> Binding:
        """The line that has given the object its second holder. A copy there separates the two."""
        return max(self.missed.through, self.binding, key=lambda binding: binding.time)


class Effect(NamedTuple):
    """What is known of a change: the value before it, and the only key or member that differs."""

    old: Symbol | None = None
    key: Symbol | None = None


_ANY = Effect()


class Mutation(NamedTuple):
    """A change of an object, through the holder at a path of a name or a variable."""

    target: Holding
    missed: Missed
    holder: Hashable
    path: Path


class Heap:
    """The objects that names and variables hold, on the current path of a symbolic run."""

    def __init__(self, variables: tuple[ir.Variable, ...], symbols: Symbols) -> None:
        self.symbols = symbols
        self.facts = NO_FACTS
        self.names: dict[Hashable, Holdings] = {}
        self.symbol_of: dict[Hashable, Symbol] = {}
        """The value of each local name."""
        self.variables: dict[str, Holdings] = {}
        """The variables that the run has used."""
        self.mutations: list[Mutation] = []
        self.conflicts: set[Conflict] = set()
        self.has_missed = False
        """Whether any holder has missed a change, even one that nothing reads."""
        self._declared = {variable.name: variable for variable in variables}
        self._initial: dict[str, Holdings] = {}
        self._clock = itertools.count(1)

    def next_step(self) -> Heap:
        """A heap in which the variables still share what they share now."""
        later = Heap(tuple(self._declared.values()), self.symbols)
        later.facts = self.facts
        for name, value in self.variables.items():
            later.variables[name] = frozenset(holding for holding in value if not holding.missed)
        return later

    def initial(self, name: str) -> Holdings:
        """A variable before the step. It shares nothing, and a channel has only copies."""
        if name not in self._initial:
            variable = self._declared[name]
            found = () if variable.channels else of_type(self.symbols, variable.type, name)
            self._initial[name] = frozenset(found)
        return self._initial[name]

    def variable(self, name: str) -> Holdings:
        """The present value of a variable."""
        return self.variables.setdefault(name, self.initial(name))

    def is_channel(self, name: str) -> bool:
        """Whether a variable has channels."""
        return self._declared[name].channels

    def lists_collections(self, name: str) -> bool:
        """Whether a variable has a sequence whose entries can change in place."""
        return any(map(has_inner_collection, closure([self._declared[name].type])))

    def bound(self, value: Holdings, place: ir.Place) -> Holdings:
        """A value as its new holder gets it."""
        time = next(self._clock)
        return frozenset(
            held if held.missed else held._replace(binding=Binding(time, place, bool(held.path)))
            for held in value
        )

    @contextmanager
    def assuming(self, facts: Facts = NO_FACTS) -> Iterator[None]:
        """A part of the run in which more is known. What it learns ends with it."""
        before = self.facts
        self.facts |= facts
        try:
            yield
        finally:
            self.facts = before

    def read(self, value: Holdings, keeper: str = "") -> None:
        """Record a conflict for each object of a value that is out of date."""
        for holding in only_if(self.facts, (holding for holding in value if holding.missed)):
            assert holding.missed is not None
            self.conflicts.add(Conflict(holding.missed, holding.binding, holding.read_as, keeper))

    def read_at(self, value: Holdings, key: Symbol) -> None:
        """Read one entry of a collection, or test for one member."""
        for held in (held for held in value if held.missed and not held.path):
            changed = held.missed and held.missed.key
            self.read(only_if(equal([key], [changed or key]), [held]))

    def change(
        self,
        value: Holdings,
        note: Changed,
        holder: Hashable,
        path: Path = (),
        effect: Effect = _ANY,
    ) -> None:
        """Change the collection that a value is, through its holder."""
        for target in only_if(self.facts, outermost(value)):
            if target.missed:
                continue
            missed = Missed(note, target.binding, bool(note.operator), effect.key)
            mutation = Mutation(target, missed, holder, path)
            self.mutations.append(mutation)
            if isinstance(fixed := target.object.origin, FixedObject):
                self.conflicts.add(Conflict(missed, Binding(), None, fixed.name))
            self._update(self.names, mutation, effect.old)
            self._update(self.variables, mutation, None)

    def _update[H: Hashable](
        self, holders: dict[H, Holdings], mutation: Mutation, old: Symbol | None
    ) -> None:
        for holder, held in holders.items():
            # A name that holds the very object has the value that the change began with.
            is_old = equal([old], [self.symbol_of[holder]]) if old else NO_FACTS
            holders[holder] = after(mutation, holder, held, is_old)
            self.has_missed |= holders[holder] is not held

    def join(self, then: dict[str, Holdings], when_true: Facts, when_false: Facts) -> None:
        """Merge the variables after one branch with the present ones, after the other."""
        for name in then.keys() | self.variables.keys():
            first, second = then.get(name, self.initial(name)), self.variable(name)
            either = in_branch(when_true, first - second) | in_branch(when_false, second - first)
            self.variables[name] = merged(first & second | either)


def after(
    mutation: Mutation, holder: Hashable, value: Holdings, if_whole: Facts = NO_FACTS
) -> Holdings:
    """A holder's value, with the cases in which it misses a change.

    The facts `if_whole` hold if the changed object is the whole value.
    """
    changed, found = mutation.target.object, NOTHING
    for holding in value:
        if holding.object.origin != changed.origin or holding.missed:
            continue
        same = equal(holding.object.keys, changed.keys) | mutation.target.facts
        same |= NO_FACTS if holding.path else if_whole
        for case in only_if(same, [holding._replace(missed=mutation.missed)]):
            is_own = holder == mutation.holder and len(case.path) == len(mutation.path)
            found |= elsewhere(case, mutation.path) if is_own else {case}
    return merged(value | found) if found else value
