"""Runs an action under CPython, and checks whether the state after it fits the scope.

Few steps make a value beyond its sort. Each such value sets `Context.exceeded`, and only then does
anything look at the variables.
"""

from collections.abc import Iterable, Mapping
from typing import Any

from ionian.language import ir
from ionian.language.errors import HistoryOverflow, LeavesScope, NotEnabled
from ionian.language.scope_bounds.flow import continued
from ionian.language.scope_bounds.lookups import lookups
from ionian.language.scope_bounds.steps import Explicit, explicit, place_of_store
from ionian.language.values import Map, Ordered, Seq, Undefined, Window
from ionian.language.values.containers import NoEntry
from ionian.language.values.context import active
from ionian.language.values.records import field_values

UNDEFINED = (Undefined, AttributeError, TypeError, ValueError, LookupError)
"""What CPython raises for an expression without a value, such as a field of None."""


def run(
    spec: ir.ProtocolIR, frame: object, name: str, arguments: Iterable[Any]
) -> HistoryOverflow | None:
    """Run an action or `init` on its frame. Raises NotEnabled, as for a step out of the scope.

    Returns the error that a search must raise if only history does not fit.
    """
    context, error = active(), None
    context.exceeded = False
    try:
        getattr(frame, name)(*arguments)
    except (NotEnabled, *UNDEFINED) as raised:
        if not context.exceeded:
            raise
        error = raised
    if not context.exceeded:
        return None
    action = spec.init if name == spec.init.name else spec.action(name)
    return _check_bounds(explicit(spec, action), vars(frame), error)


def _check_bounds(
    action: Explicit, variables: Mapping[str, Any], error: Exception | None
) -> HistoryOverflow | None:
    flow, overflow = action.flow, None
    for name in flow.stored:
        is_final = error is None or name not in flow.transient
        if is_final and (reason := misfit(variables.get(name))):
            place = place_of_store(flow, name)
            if name not in flow.history:
                raise LeavesScope(reason, place.file, place.line) from error
            overflow = overflow or _overflow(name, reason, place)
    if isinstance(error, LookupError):
        _check_missing_entry(action, variables, error)
    if error is not None:
        raise error
    return overflow


def _check_missing_entry(
    action: Explicit, variables: Mapping[str, Any], error: LookupError
) -> None:
    flow, names, reason = action.flow, [""], "the key is beyond the scope"
    if isinstance(error, NoEntry):
        names = [name for name, value in variables.items() if value is error.map] or names
        reason = misfit(error.key)
    for statement, _ in continued(flow.body):
        for name in (use.variable for use in lookups(flow, statement) if use.variable in names):
            if name in flow.history:
                raise _overflow(name, reason, statement.place)
            is_stored = isinstance(error, NoEntry) and error.is_stored
            if name in action.leaving_maps or (is_stored and name not in flow.replaced_maps):
                raise LeavesScope(reason, statement.place.file, statement.place.line)


def _overflow(variable: str, reason: str, place: ir.Place) -> HistoryOverflow:
    message = (
        f"the history `{variable}` does not fit the scope after an enabled step: {reason}; "
        "record a value that fits, or remove `History` from its type if it is meant as a bound"
    )
    found = HistoryOverflow(message, place.file, place.line, place.column)
    found.variable = variable
    return found


def misfit(value: Any) -> str:
    """Why a value is beyond the active scope. Empty if it fits."""
    parts: Iterable[Any]
    match value:
        case Ordered() if value > value.greatest():
            return f"{type(value).__name__} {value!r} is beyond {value.greatest()}, the last"
        case Seq() | Window() if value.last > (most := active().sizes[value.index]):
            return f"a sequence of {value.last!r} entries is longer than the scope allows: {most}"
        case Seq() | Window() | frozenset() | set() | tuple():
            parts = value
        case Map():
            parts = value.items()
        case _:
            parts = field_values(value)
    return max(map(misfit, parts), default="")
