"""Computes the verdict of a search in which a history variable exceeds the scope.

No engine can continue from such a state, and skipping the step could hide a violation. So the
properties that do not read this history get a search without it. The others get a search in which
it bounds the runs. That search can find a violation, but never gives a passing verdict.
"""

import copy
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.language.errors import HistoryOverflow, short_path
from ionian.model_check.shared.running.evaluation import ill_typed
from ionian.model_check.shared.running.history import (
    projected,
    unread_history,
    with_history,
    without_history,
)
from ionian.model_check.shared.running.scope_bounds import history_as_bound
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.model_check.shared.verdicts.verdict import EngineResult
from ionian.spec.language import IonianError, Protocol

type Evaluated = Sequence[ir.Property | ir.Refinement]


@dataclass(frozen=True)
class Attempt:
    """A form of the protocol to search. It lacks the `lost` properties."""

    protocol: Protocol
    start: Trace | None = None
    lost: tuple[str, ...] = ()

    def kept(self, names: tuple[str, ...] | None) -> tuple[str, ...] | None:
        """Those of the chosen properties that this form has."""
        return names and tuple(name for name in names if name not in self.lost)


def despite_history[R: EngineResult](
    protocol: Protocol,
    evaluated: Evaluated,
    run: Callable[[Attempt], R],
    start: Trace | None = None,
) -> R:
    """The result of `run` for the protocol itself, unless history would stop a step there."""
    if start is not None and (large := ill_typed(protocol, start.states[-1])):
        raise IonianError(f"`{large[0]}` exceeds the scope at the end of the trace; start earlier")
    try:
        return run(Attempt(protocol, start))
    except HistoryOverflow as overflow:
        overflows = [overflow]
    free = _without(protocol, evaluated, run, start, overflows)
    lost = _reading(protocol, evaluated, overflows)
    if free is not None and (free.trace or free.stopped or free.hidden or not lost):
        return free
    found = _bounded(protocol, run, start)
    claims = [each.name for each in lost if _kind(each) != "witness"]
    if free is not None and not claims:
        reached = vars(found)["witnesses"] if found is not None else {}
        depths = {each.name: reached.get(each.name) for each in lost}
        return _with(free, witnesses=vars(free)["witnesses"] | depths)
    # As a plain variable, history affects fairness. So only the first search decides the rest.
    checked = {each.name for each in evaluated if each not in lost}
    if found is None or (free is not None and found.property in checked):
        found = free
    if found is None:
        raise overflows[0]
    if found.trace is not None:
        return found
    return _with(found, hidden=f"{', '.join(claims)} cannot be checked: {_in_words(overflows[0])}")


def _with[R: EngineResult](result: R, **changes: object) -> R:
    """A changed copy. `dataclasses.replace` would refuse `hidden`, which is not always a field."""
    changed = copy.copy(result)
    vars(changed).update(changes)
    return changed


def _bounded[R: EngineResult](
    protocol: Protocol, run: Callable[[Attempt], R], start: Trace | None
) -> R | None:
    """The search of the runs whose history fits. None if there is no such run."""
    bound = history_as_bound(type(protocol))(
        protocol.scope, without=tuple(protocol.without), quorums=protocol.quorum_systems
    )
    if start is None and not bound.initial_states():
        return None
    found = run(Attempt(bound, start))
    origin = Origin.of(protocol)
    return _with(found, origin=origin, trace=found.trace and replace(found.trace, origin=origin))


def _without[R: EngineResult](
    protocol: Protocol,
    evaluated: Evaluated,
    run: Callable[[Attempt], R],
    start: Trace | None,
    overflows: list[HistoryOverflow],
) -> R | None:
    """The search without the history that overflows. None if the search itself needs that."""
    lost = _reading(protocol, evaluated, overflows)
    if any(_kind(each) in ("constraint", "mapping") for each in lost):
        return None
    if overflows[-1].variable not in unread_history(protocol.ir):
        return None  # an assertion reads it
    ignored = unread_history(protocol.ir, *(each for each in evaluated if each not in lost))
    if overflows[-1].variable not in ignored:
        raise overflows[-1]
    smaller = without_history(protocol, ignored)
    first = start and Trace(start.origin, projected(start.states[-1], smaller))
    try:
        found = run(Attempt(smaller, first, tuple(each.name for each in lost)))
    except HistoryOverflow as overflow:
        overflows.append(overflow)
        return _without(protocol, evaluated, run, start, overflows)
    whole, hidden = found.trace and with_history(protocol, found.trace, start), found.hidden
    if found.trace is not None and whole is None:
        hidden = f"{found.property} fails in a run in which {_in_words(overflows[0])}"
    return _with(found, origin=Origin.of(protocol), trace=whole, hidden=hidden)


def _reading(
    protocol: Protocol, evaluated: Evaluated, overflows: list[HistoryOverflow]
) -> Evaluated:
    names = {overflow.variable for overflow in overflows}
    return [each for each in evaluated if not names.issubset(unread_history(protocol.ir, each))]


def _kind(evaluated: ir.Property | ir.Refinement) -> str:
    return evaluated.kind if isinstance(evaluated, ir.Property) else "mapping"


def _in_words(overflow: HistoryOverflow) -> str:
    place = f"{short_path(overflow.file)}:{overflow.line}"
    return f"the history `{overflow.variable}` outgrows the scope at {place}"
