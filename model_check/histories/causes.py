"""Looks for what a test harness may have logged wrongly, once a violation is located.

The search ignores failed updates, so a violation alone never mentions them. Yet a read often
does not fit because an update timed out, was logged as failed, and took effect.
"""

from __future__ import annotations

import time
from collections.abc import Sequence
from dataclasses import dataclass, replace

from ionian.model_check.histories.explain import NonLinearizable, prefix_until
from ionian.model_check.histories.first_value import creators, modest_first
from ionian.model_check.histories.history import History, Operation
from ionian.model_check.histories.models import Model
from ionian.model_check.histories.search import Stuck, Timeout
from ionian.model_check.histories.unknown_outcomes import decide

_MAX_SECONDS = 1.0
"""The time for each of the two questions that need searches of their own."""


@dataclass(frozen=True)
class Causes:
    """What could explain the response that does not fit.

    Attributes:
        refused: Updates that should have had no effect, but that could explain the response. They
            are logged as failed, or as a cas that did not swap.
        later: An update that creates the observed value, but was invoked after the response.
        needs_initial_value: Whether the response fits if the key began with a value that no update
            creates. Only then does an unknown initial value hide no fault of an update.
    """

    refused: Sequence[Operation] = ()
    later: Operation | None = None
    needs_initial_value: bool = False


def causes_of(violation: NonLinearizable, history: History) -> Causes:
    """The possible causes. One that needs a long search is left out."""
    response, model = violation.operation, violation.model
    of_key = [operation for operation in history.operations if operation.key == response.key]
    prefix = prefix_until(response, of_key)
    refused = [o for o in of_key if o is not response and _is_refused(o, model)]
    refused = [o for o in refused if o.invoked <= response.end]
    observed = model.required(response)
    carriers = [o for o in refused if any(model.carries(o, value) for value in observed)]
    # A cas that does not swap is routine. It is no suspect if another update wrote the value.
    updates = [o for o in prefix if not (model.only_observes(o) or _is_refused(o, model))]
    if any(model.carries(o, value) for o in updates for value in observed):
        carriers = [o for o in carriers if o.outcome == "fail"]
    if found := carriers or _sufficient(refused, prefix, model):
        return Causes(refused=found)
    return _initial_value(response, prefix, of_key, model)


def _is_refused(operation: Operation, model: Model) -> bool:
    has_failed = operation.outcome == "fail" and operation.function != model.read
    return has_failed or (operation.outcome == "ok" and model.rules_out(operation))


def _sufficient(
    refused: Sequence[Operation], prefix: Sequence[Operation], model: Model
) -> list[Operation]:
    """A minimal set of failed updates with which the response fits, if their outcome is unknown.

    Such an update need not carry the value: it may have enabled a cas, or made one fail.
    """
    deadline = time.monotonic() + _MAX_SECONDS

    def fits_with(updates: Sequence[Operation]) -> bool:
        chosen = set(map(id, updates))
        trial = [
            replace(o, outcome="unknown", returned=None, result=None) if id(o) in chosen else o
            for o in prefix
        ]
        return _fits(trial, model, deadline)

    needed = [operation for operation in refused if operation.outcome == "fail"]
    try:
        if not needed or not fits_with(needed):
            return []
        for update in needed[:]:
            if fits_with(others := [other for other in needed if other is not update]):
                needed = others
    except Timeout:
        return []
    return needed


def _initial_value(
    response: Operation, prefix: Sequence[Operation], of_key: Sequence[Operation], model: Model
) -> Causes:
    """Try the history with other initial values, as `--initial-values unknown` would."""
    deadline = time.monotonic() + _MAX_SECONDS

    def fitting(part: Sequence[Operation]) -> Model | None:
        others = (start for start in modest_first(part, model) if start.initial != model.initial)
        try:
            return next((start for start in others if _fits(part, start, deadline)), None)
        except Timeout:
            return None

    if (start := fitting(prefix)) is None:
        return Causes()
    # Later responses may decide which value the option would assume.
    start = fitting(of_key) or start
    creator = creators(of_key, model)(start.initial)
    if creator is None:
        return Causes(needs_initial_value=True)
    if creator.invoked > response.end:
        return Causes(later=creator)
    is_suspect = creator is not response and _is_refused(creator, model)
    return Causes(refused=[creator] if is_suspect else ())


def _fits(operations: Sequence[Operation], model: Model, deadline: float) -> bool:
    if time.monotonic() > deadline:  # a short search never looks at the clock
        raise Timeout
    return not isinstance(decide(operations, model, deadline), Stuck)
