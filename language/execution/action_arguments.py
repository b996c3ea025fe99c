"""The arguments that CPython tries for an action or for `init`, and `enabled`, which tries them."""

import functools
import itertools
import math
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from ionian.language import ir
from ionian.language.errors import (
    HistoryOverflow,
    LeavesScope,
    NotEnabled,
    ScopeError,
    short_path,
)
from ionian.language.execution.after_guards import is_after_guards
from ionian.language.execution.set_order import AscendingSet, ascending
from ionian.language.introspection.parse_record import reading_of, until_read_again
from ionian.language.scope_bounds.running import UNDEFINED, run
from ionian.language.types import (
    MapType,
    OptionType,
    RecordType,
    SetType,
    Type,
    elements_of,
    number_of_elements,
    number_of_keys,
)
from ionian.language.values import Changeable, Map, quorums, sort_key, subsets
from ionian.language.values.context import Context, activate, active
from ionian.language.values.records import record_of

MAX_INITIAL_CHOICES = 2_000_000
"""CPython holds all initial states at once, and each takes about a kilobyte."""


def values_in(domain: ir.Domain, variables: Any, chosen: Mapping[str, Any]) -> list[Any]:
    """The values of a parameter, in order. `chosen` has those of the parameters before it."""
    context = active()
    match domain:
        case ir.SortDomain(type=type_):
            return elements_of(type_, context.sizes)
        case ir.QuorumDomain():
            return quorums(domain.cls)
        case ir.SubsetDomain(sort=sort):
            return subsets(sort.cls)
        case ir.TypeDomain(type=type_):
            return _values_of(type_)
        case ir.SetDomain(set=ir.Read(variable=variable, keys=keys)):
            held = variables[variable]
            if keys:
                key = tuple(chosen[k.name] for k in keys if isinstance(k, ir.Name))
                held = held[key if len(key) > 1 else key[0]]
            members = ascending(held) if context.set_class is AscendingSet else held
            return sorted(members, key=sort_key)
        case _:
            raise AssertionError(domain)


def _values_of(type_: Type) -> list[Any]:
    """All values of a type in the active scope, in the order of `sort_key`."""
    context = active()
    match type_:
        case OptionType(of=of):
            return [None, *_values_of(of)]
        case RecordType(cls=cls, fields=fields):
            return [
                record_of(cls, row)
                for row in itertools.product(*(_values_of(t) for _, t in fields))
            ]
        case SetType(of=of):
            members = list(enumerate(_values_of(of)))
            masks = range(1 << len(members))
            return [context.set_class(m for i, m in members if mask >> i & 1) for mask in masks]
        case MapType():
            return list(_maps_of(type_))
        case _:
            return elements_of(type_, context.sizes)


def _maps_of(type_: MapType) -> Iterator[Map[Any, Any]]:
    rows = itertools.product(*map(_values_of, type_.keys))
    keys = [row if len(row) > 1 else row[0] for row in rows]
    for entries in itertools.product(_values_of(type_.value), repeat=len(keys)):
        found = Map(dict(zip(keys, entries, strict=True)))
        found.freeze()
        yield found


def initial_choices(
    init: ir.Action, context: Context, most: int | None = None
) -> Iterator[tuple[Any, ...]]:
    """All tuples of arguments of `init`, in order. Raises ScopeError if they are too many."""
    activate(context)
    sizes, most = context.sizes, most or MAX_INITIAL_CHOICES
    wide = [binder for binder in init.parameters if isinstance(binder.domain, ir.TypeDomain)]
    if math.prod(_count(binder.type, sizes) for binder in wide) > most:
        names = ", ".join(f"`{binder.name}: {binder.type}`" for binder in wide)
        raise ScopeError(
            f"{short_path(str(init.place))}: `init` has more than {most:,} choices "
            f"for {names} in this scope; lower the scope, or let an action choose the values"
        )
    return itertools.product(*(values_in(binder.domain, {}, {}) for binder in init.parameters))


def _count(type_: Type, sizes: Mapping[type, int]) -> int:
    """The number of values of a type. Beyond the limit, the result is just some larger number."""
    most = MAX_INITIAL_CHOICES.bit_length()
    match type_:
        case OptionType(of=of):
            return 1 + _count(of, sizes)
        case RecordType(fields=fields):
            return math.prod(_count(field, sizes) for _, field in fields)
        case SetType(of=of):
            return 1 << min(most, _count(of, sizes))
        case MapType(value=value):
            return int(_count(value, sizes) ** min(most, number_of_keys(type_, sizes)))
        case _:
            return number_of_elements(type_, sizes)


def enabled(action: Callable[..., None], /, *arguments: Any) -> bool:
    """Whether the guards of an action allow a step: `enabled(self.vote, n)`.

    The arguments are those of its first parameters. The others may have any value.
    A step that only the scope prevents counts as enabled, as it does for fairness.
    """
    method: Any = action
    found = _action_of(type(method.__self__), method.__func__)  # type: ignore[arg-type]  # hashable
    if found is None:
        return False  # a variant has dropped it
    every = _completed(found.parameters, arguments, vars(method.__self__), {})
    return any(_passes_guards(found, method.__self__, each) for each in every)


@until_read_again
@functools.lru_cache(maxsize=256)
def _action_of(cls: type, function: object) -> ir.Action | None:
    """The action that a function is in a class, even if a switch has turned it off."""
    actions = reading_of(cls).whole.actions
    return next((action for action in actions if getattr(cls, action.name) is function), None)


def _completed(
    parameters: tuple[ir.Binder, ...],
    given: tuple[Any, ...],
    variables: Mapping[str, Any],
    chosen: dict[str, Any],
) -> Iterator[tuple[Any, ...]]:
    """The tuples of arguments that a state offers, and that begin with the given ones."""
    if not parameters:
        yield tuple(chosen.values())
        return
    binder = parameters[0]
    if not given:
        values = values_in(binder.domain, variables, chosen)
    elif isinstance(binder.domain, ir.SortDomain | ir.SubsetDomain):
        values = [given[0]]
    else:
        values = [v for v in values_in(binder.domain, variables, chosen) if v == given[0]]
    for value in values:
        yield from _completed(parameters[1:], given[1:], variables, chosen | {binder.name: value})


def _passes_guards(action: ir.Action, frame: object, arguments: tuple[Any, ...]) -> bool:
    """Run an action on a copy of the state."""
    trial = object.__new__(type(frame))
    for name, value in vars(frame).items():
        vars(trial)[name] = value.thawed() if isinstance(value, Changeable) else value
    has_exceeded = active().exceeded
    try:
        run(reading_of(type(frame)).whole, trial, action.name, arguments)
    except LeavesScope as leaving:
        return not leaving.is_forbidden
    except HistoryOverflow:
        return True  # the parser has checked that no guard follows
    except NotEnabled:
        return False
    except UNDEFINED as error:
        if not is_after_guards(action, error):
            raise
    finally:
        active().exceeded = has_exceeded
    return True
