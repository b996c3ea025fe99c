"""Checks all definitions of a protocol for collections that Python would share."""

from collections.abc import Hashable, Iterable, Iterator
from dataclasses import replace

from ionian.language import ir
from ionian.language.errors import SpecError, SpecWarning
from ionian.language.parsing.sharing.expressions import Value
from ionian.language.parsing.sharing.heap import Conflict, Heap
from ionian.language.parsing.sharing.holdings import NOTHING, Object, of_type, part_at
from ionian.language.parsing.sharing.messages import error_for, warning_for
from ionian.language.parsing.sharing.notes import Changed
from ionian.language.parsing.sharing.statements import Runner

type Changes = dict[tuple[str, int], Changed]
"""For a variable and a number of keys, a line that changes the collection there in place."""


def check_sharing(
    protocol: ir.ProtocolIR, values: Iterable[ir.Property | ir.Helper | ir.Expr] | None
) -> tuple[SpecWarning, ...]:
    """Raise SpecError if Python would give another result than the IR. Returns the warnings.

    `values` are the definitions without effects. None if no method changes a local name in place.
    """
    actions = (protocol.init, *protocol.actions)
    heaps = [_step(protocol, action, skips_conditions=values is None) for action in actions]
    changes = _changes_of_earlier_values(heaps)
    conflicts: list[Conflict] = []
    for action, heap in zip(actions, heaps, strict=True):
        is_suspect = heap.has_missed or heap.conflicts
        if is_suspect or any(_in_later_steps(heap, changes)):
            exact = _step(protocol, action, skips_conditions=False)
            conflicts += [*exact.conflicts, *_in_later_steps(exact, changes)]
    for definition in values or ():
        conflicts += _value(protocol, definition).conflicts
    if errors := _distinct(c for c in conflicts if not (c.missed.is_tolerated or c.is_later)):
        raise SpecError.of(map(error_for, errors))
    return tuple(map(warning_for, _distinct(conflicts)))


def _step(protocol: ir.ProtocolIR, action: ir.Action, skips_conditions: bool) -> Heap:
    runner = Runner(protocol.variables, skips_conditions)
    for parameter in action.parameters:
        # A member of a set cannot change.
        is_member = isinstance(parameter.domain, ir.SetDomain)
        found = () if is_member else of_type(runner.symbols, parameter.type, (parameter.name,))
        runner.bind(parameter.name, Value(runner.unknown(), frozenset(found)), action.place)
    runner.run(action.body)
    _read_variables(runner.heap)
    return runner.heap


def _value(protocol: ir.ProtocolIR, definition: ir.Property | ir.Helper | ir.Expr) -> Heap:
    runner = Runner(protocol.variables)
    names, parts = [], [definition]
    if isinstance(definition, ir.Helper):
        names, parts = [name for name, _ in definition.parameters], [definition.body]
    elif isinstance(definition, ir.Property):
        names = [binder.name for binder in definition.parameters]
        parts = [part for part in (definition.premise, definition.body) if part]
    for name in names:
        runner.bind(name, Value(runner.unknown(), NOTHING), definition.place)
    for part in parts:
        assert isinstance(part, ir.Expr)
        runner.read(part)
    _read_variables(runner.heap)
    return runner.heap


def _read_variables(heap: Heap) -> None:
    for name, value in heap.variables.items():
        heap.read(value, f"self.{name}")


def _changes_of_earlier_values(steps: list[Heap]) -> Changes:
    """The changes by a method of what a variable has held since an earlier step.

    After a step with `self.b = self.a`, a change of `b` is one of what `a` has held before it.
    """
    changes: Changes = {}

    def add(changed: Object, change: Changed, holder: Hashable) -> None:
        match changed.origin:
            case str() as variable, int() as depth:
                other = replace(change, target=f"self.{variable}{'[...]' * depth}")
                changes.setdefault((variable, depth), change if holder == variable else other)

    for target, missed, holder, _ in (each for heap in steps for each in heap.mutations):
        if not missed.is_tolerated:
            add(target.object, missed.change, holder)
    followed = 0
    while followed < len(changes):
        (variable, depth), change = list(changes.items())[followed]
        followed += 1
        held = (holding for heap in steps for holding in heap.variables.get(variable, ()))
        for source in sorted({h.object for h in held if len(h.path) == depth}, key=str):
            add(source, change, variable)
    return changes


def _in_later_steps(heap: Heap, changes: Changes) -> Iterator[Conflict]:
    """The conflicts if a step leaves one object with two holders, and a later step changes it."""
    for (variable, depth), change in changes.items():
        if variable in heap.variables:
            later = heap.next_step()
            path = tuple(heap.symbols.unknown() for _ in range(depth))
            changed = part_at(heap.symbols, later.variable(variable), path)
            later.change(changed, change, variable, path)
            _read_variables(later)
            # The run does not tell the positions of a list apart, so all would seem to be shared.
            own = f"self.{variable}" if heap.lists_collections(variable) else None
            yield from (replace(c, is_later=True) for c in later.conflicts if c.keeper != own)


def _distinct(conflicts: Iterable[Conflict]) -> list[Conflict]:
    """The first conflict of each change, in the order of the source."""

    def order(conflict: Conflict) -> tuple[object, ...]:
        read = conflict.read_as.place if conflict.read_as else ir.NOWHERE
        places = conflict.missed.change.place, read, conflict.sharing.place
        positions = ((place.file, place.line, place.column) for place in places)
        return conflict.is_later, *positions, conflict.keeper

    first: dict[ir.Place, Conflict] = {}
    for conflict in sorted(conflicts, key=order):
        first.setdefault(conflict.missed.change.place, conflict)
    return list(first.values())
