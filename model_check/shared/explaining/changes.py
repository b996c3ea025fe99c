"""Decides which variables the table of a run shows, and writes their changes.

A table cannot hold every message and still be read. But it must show each variable that the
violated property reads, and it must name each variable whose changes it leaves out.

A `@column` replaces the variables that it names. A caption replaces none, because nothing says
which changes it describes. The exception is a property of a shipped spec, whose captions were
written to explain it. There, only the variables that a subclass has added are shown.
"""

import os
from collections import Counter
from collections.abc import Collection, Iterator
from typing import Any

from ionian.language import ir
from ionian.language.errors import is_shipped
from ionian.language.introspection.functions import names_of
from ionian.language.values import show
from ionian.model_check.shared.running.evaluation import TYPE_INVARIANT, ill_typed
from ionian.model_check.shared.running.trace import Trace
from ionian.spec.language import Map, Protocol, State
from ionian.type_hints import annotations_of


def read_by_violated(protocol: Protocol, trace: Trace) -> set[str]:
    """The variables that the violated property or refinement mapping reads, helpers included."""
    spec, name = protocol.ir, trace.violates
    properties = [prop for prop in spec.properties if prop.name == name]
    mappings = [mapping for mapping in spec.refinements if mapping.name == name]
    read = ir.reads(
        *(prop.body for prop in properties),
        *(prop.premise for prop in properties if prop.premise is not None),
        *(value for mapping in mappings for _, value in mapping.assignments),
    )
    return read.union(ill_typed(protocol, trace.states[-1]) if name == TYPE_INVARIANT else ())


def followed(protocol: Protocol, trace: Trace) -> set[str]:
    """The variables whose initial values and changes are all shown, for the violated property."""
    read = read_by_violated(protocol, trace) - summarized(protocol)
    if protocol.ir.lane is None or not _is_told_by_captions(protocol.ir, trace):
        return read
    owner = next(cls for cls in type(protocol).__mro__ if protocol.ir.lane[0] in vars(cls))
    return read.difference(*map(annotations_of, owner.__mro__))


def _is_told_by_captions(spec: ir.ProtocolIR, trace: Trace) -> bool:
    """Whether each step has a caption, and the violated property is one of Ionian's own."""
    places = [
        *(prop.place for prop in spec.properties if prop.name == trace.violates),
        *(mapping.place for mapping in spec.refinements if mapping.name == trace.violates),
    ]
    has_captions = all(spec.action(step.action).caption for step, _ in trace.steps)
    return has_captions and all(is_shipped(os.path.realpath(place.file)) for place in places)


def summarized(protocol: Protocol) -> set[str]:
    """The variables of single nodes that the spec's `@column` method names."""
    if protocol.ir.lane is None:
        return set()
    method, sort = protocol.ir.lane
    named = names_of(getattr(type(protocol), method).__code__)
    return {v.name for v in protocol.ir.variables if v.name in named and v.keys == (sort,)}


def changes_of(names: Collection[str], before: State, after: State) -> tuple[str, ...]:
    """How a step changes some variables, each entry as `term[n1]: 0 -> 1` or `votes: + n1`."""
    return tuple(_part(before, names).diff(_part(after, names)))


def values_of(names: Collection[str], state: State) -> Iterator[str]:
    """The values of some variables. A map with equal entries is written `term[*] = 0`."""
    for name, value in _part(state, names).items():
        if isinstance(value, Map) and value.items():
            yield from _entries(name, value)
        else:
            yield f"{name} = {show(value)}"


def _entries(name: str, entries: Map[Any, Any]) -> Iterator[str]:
    """The entries of a map. Those with the most common value come last, as one."""
    ((usual, count),) = Counter(entry for _, entry in entries.items()).most_common(1)
    listed = [(key, entry) for key, entry in entries.items() if entry != usual or count == 1]
    for key, entry in listed:
        keys = key if isinstance(key, tuple) else (key,)
        yield f"{name}[{', '.join(map(show, keys))}] = {show(entry)}"
    if count > 1:
        yield f"{name}[{'others' if listed else '*'}] = {show(usual)}"


def _part(state: State, names: Collection[str]) -> State:
    found = {name: value for name, value in state.items() if name in names}
    return State(tuple(found), tuple(found.values()))
