"""Evaluates a spec under CPython.

An undefined expression becomes an error with its place, and types are checked.

All parts of the checker that run a spec's own methods use this module: exploring, replaying,
simulating, explaining.
"""

import itertools
import re
import traceback
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from ionian.folders import folder_of
from ionian.language import ir
from ionian.language.declarations.scope_sizes import kind_names
from ionian.language.execution.states import within_scope
from ionian.language.protocol import with_variables_of
from ionian.language.scope_bounds.running import UNDEFINED
from ionian.language.types import (
    BoolType,
    EnumType,
    MapType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    SortType,
    Type,
    WindowType,
    elements_of,
)
from ionian.language.values import SparseMap, Undefined, show
from ionian.model_check.shared.running.scope_bounds import history_as_bound
from ionian.platforms.time_limit import poll
from ionian.spec.language import (
    Map,
    NotEnabled,
    Ordered,
    Protocol,
    Scope,
    Seq,
    Sort,
    SpecError,
    State,
    Step,
    Window,
)

_OWN = (Path(__file__).parents[1], folder_of("language"))
"""The folders whose lines an error of a spec never names."""


@contextmanager
def guarded(protocol: Protocol, doing: str | Step, state: State | None) -> Iterator[None]:
    """Raise SpecError if an expression of the spec is undefined.

    The message gives the place, what was evaluated, and the state.
    """
    poll()
    try:
        yield
    except UNDEFINED as error:
        frames = [
            f
            for f in traceback.extract_tb(error.__traceback__)
            if not any(map(Path(f.filename).is_relative_to, _OWN))
        ]
        if not frames:
            raise
        last = frames[-1]
        what, line = f"step {doing}" if isinstance(doing, Step) else doing, last.line or ""
        message = f"{what} is undefined: `{line}`: {_reason(error)}{_values_in(line, state)}"
        raise SpecError(message, last.filename, last.lineno or 0, (last.colno or 0) + 1) from error


def _reason(error: Exception) -> str:
    """Why an expression is undefined, and what to write instead."""
    if isinstance(error, LookupError) and not isinstance(error, Undefined):
        return "the table has no entry for this key; add a guard that excludes this case"
    if isinstance(error, (Undefined, ValueError)) or "None" not in str(error):
        return f"{error}; add a guard that excludes this case"
    return "a value in it is None; first check that it `is not None`"


def _values_in(line: str, state: State | None) -> str:
    """The state's variables that a line of the spec names. If it names none, all of them."""
    if state is None:
        return ""
    named = [(name, value) for name, value in state.items() if re.search(rf"\b{name}\b", line)]
    return "\nin a state with\n" + "\n".join(
        f"  {name} = {show(value)}" for name, value in named or state.items()
    )


def outcome(protocol: Protocol, state: State, step: Step) -> State | NotEnabled:
    """Like `Protocol.outcome`, but names the step and place of an undefined expression."""
    with guarded(protocol, step, state):
        return protocol.outcome(state, step)


def attempts(protocol: Protocol, state: State) -> Iterator[tuple[Step, State | NotEnabled]]:
    """Try each action with each tuple of arguments, in order.

    Each step comes with the state after it, or with the reason why it is not enabled.

    This is for searches, so it raises HistoryOverflow if only the history leaves the scope.
    """
    for step, after in _outcomes(protocol, state):
        yield step, within_scope(after) if isinstance(after, State) else after


def _outcomes(protocol: Protocol, state: State) -> Iterator[tuple[Step, State | NotEnabled]]:
    for act in protocol.ir.actions:
        with guarded(protocol, f"a parameter of `{act.name}`", state):
            steps = protocol.choices(act, state)
        for step in steps:
            yield step, outcome(protocol, state, step)


def successors(protocol: Protocol, state: State) -> Iterator[tuple[Step, State]]:
    """The steps to states that fit the scope, history included. A verdict needs `attempts`.

    An undefined expression is reported with its step and place.
    """
    return ((step, after) for step, after in _outcomes(protocol, state) if type(after) is State)


def leads(protocol: Protocol, before: State, step: Step, after: State) -> bool:
    """Whether a step is enabled in `before` and leads to `after`."""
    return protocol.attempt(before, step) == after


def well_typed(protocol: Protocol, state: State) -> bool:
    """The type invariant: each variable holds a value of its type within the scope."""
    return not ill_typed(protocol, state)


def ill_typed(protocol: Protocol, state: State) -> list[str]:
    """The variables whose values do not have their types or are outside the scope."""
    sizes = protocol.context.sizes
    return [
        name
        for name, value in state.items()
        if not in_scope(protocol.ir.variable(name).type, value, sizes)
    ]


BOUNDLESS = 1 << 128
"""The size of a sort where only the class of its elements matters.

It must exceed every scope, including those of runs with 64-bit terms and ballots.
"""


def in_scope(type_: Type, value: Any, sizes: Mapping[type, int]) -> bool:
    """Whether a value has the right class and is within the scope.

    `sizes` has the sort sizes by class.
    """
    match type_:
        case BoolType():
            return isinstance(value, bool)
        case SortType(cls=cls):
            return type(value) is cls and 0 <= _number(value) < sizes[cls] + cls.beyond
        case EnumType(cls=cls):
            return isinstance(value, cls)
        case OptionType(of=of):
            return value is None or in_scope(of, value, sizes)
        case RecordType(cls=cls, fields=fields):
            return type(value) is cls and all(
                in_scope(t, getattr(value, name), sizes) for name, t in fields
            )
        case SetType(of=of):
            return isinstance(value, frozenset) and all(
                in_scope(of, member, sizes) for member in value
            )
        case SeqType(index=index, of=of):
            return (
                isinstance(value, Seq)
                and value.index is index.cls
                and int(value.after) == 0
                and _entries(of, value, sizes)
            )
        case WindowType(index=index, of=of):
            return (
                isinstance(value, Window)
                and value.index is index.cls
                and _entries(of, value, sizes)
            )
        case MapType(keys=keys, value=of) if isinstance(value, SparseMap):
            rows = (
                (*key, entry) if len(keys) > 1 else (key, entry) for key, entry in value.items()
            )
            typed = (pair for row in rows for pair in zip((*keys, of), row, strict=True))
            return in_scope(of, value.default, sizes) and all(
                in_scope(t, part, sizes) for t, part in typed
            )
        case MapType():
            return isinstance(value, Map) and _map_in_scope(type_, value, sizes)
        case _:
            raise AssertionError(type_)


def _map_in_scope(type_: MapType, value: Map[Any, Any], sizes: Mapping[type, int]) -> bool:
    keys = type_.keys
    if any(len(value.items()) < sizes.get(key.cls, 0) != BOUNDLESS for key in keys):
        return False  # the sort may be too large to list
    if all(sizes.get(key.cls) != BOUNDLESS for key in keys):
        expected = list(itertools.product(*(elements_of(k, sizes) for k in keys)))
        if [k if isinstance(k, tuple) else (k,) for k, _ in value.items()] != expected:
            return False
    return all(in_scope(type_.value, v, sizes) for _, v in value.items())


def _number(value: Sort | Ordered) -> int:
    return value.number if isinstance(value, Sort) else int(value)


def _entries(of: Type, value: Seq[Any, Any] | Window[Any, Any], sizes: Mapping[type, int]) -> bool:
    return int(value.last) <= sizes[value.index] and all(
        in_scope(of, entry, sizes) for entry in value.entries
    )


def may_end(protocol: Protocol, state: State) -> bool:
    """Whether the spec says that it may end in this state."""
    with guarded(protocol, "where the protocol may end", state):
        return any(protocol.holds(p, state) for p in protocol.ir.of_kind("may_end"))


DEADLOCK = "deadlock"
"""The violation that every protocol can have:
in a reachable state no step is possible, and neither the scope nor the spec (`@may_end`) says why.
"""

TYPE_INVARIANT = "type_invariant"
"""The invariant that every protocol has:
each variable holds a value of its type within the scope.
"""


def abstraction(protocol: Protocol, refinement: str) -> tuple[Protocol, ir.Refinement]:
    """The abstract protocol of a refinement mapping, at the concrete protocol's sizes.

    A switch that both have is shared. Any other is as in the abstract protocol's default scope.
    """
    mapping = next(r for r in protocol.ir.refinements if r.name == refinement)
    # The mapping gives the abstract history, too. A step whose history does not fit matches none.
    target = history_as_bound(mapping.target)
    names = target.scope_names()
    for name in (name for name in names if name not in protocol.scope.sizes):
        message = (
            f"the scope of {target.ir.name} has `{name}`, and that of {protocol.ir.name} does not; "
            "use the same sorts and constants in both"
        )
        raise SpecError(message, mapping.place.file, mapping.place.line, mapping.place.column)
    _refuse_other_sorts(protocol, mapping)
    systems = {name: system for name, system in protocol.quorum_systems.items() if name in names}
    shared = (*dict(protocol.ir.switches), *protocol.dropped_switches)
    given = {
        **(target.default_scope or Scope()).sizes,
        **dict.fromkeys(shared, 0),
        **protocol.scope.sizes,
    }
    sizes = {name: given.get(name, 0) for name in (*names, *dict(target.ir.switches))}
    own = protocol.context.quorum_sizes
    sizes |= {name: own[k.cls] for name, k in kind_names(target.ir).items() if k.cls in own}
    # The mapping sets every variable. One of a part that is off must keep its initial value.
    return with_variables_of(target.ir, target(Scope(**sizes), quorums=systems)), mapping


def _refuse_other_sorts(protocol: Protocol, mapping: ir.Refinement) -> None:
    """A scope has no size for a sort that only the mapping goes through."""
    for node in ir.walk_all(tuple(value for _, value in mapping.assignments)):
        sort = node.of if isinstance(node, ir.SortSize) else getattr(node, "sort", None)
        sort = node.type if isinstance(node, ir.SortDomain) else sort
        if isinstance(sort, SortType) and sort.cls not in protocol.context.sizes:
            found = f"`{mapping.name}` uses the sort {sort.name}, which {protocol.ir.name} lacks"
            raise mapping.place.error(f"{found}; use only the sorts of its variables and actions")
