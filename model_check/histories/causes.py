"""Looks for what a test harness may have logged wrongly, once a violation is located.

The search ignores failed updates, so a violation alone never mentions them. Yet a read often
does not fit because an update timed out, was logged as failed, and took effect.

A wrong accusation hides a real bug. So each cause is confirmed by a search: the response must fit
once the history is corrected in that one respect.
"""

import math
import time
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, replace

from ionian.model_check.histories.explain import NonLinearizable, prefix_until
from ionian.model_check.histories.first_value import FirstValue, creators, modest_first
from ionian.model_check.histories.history import History, Operation, Value
from ionian.model_check.histories.models import Model
from ionian.model_check.histories.search import Stuck, Timeout
from ionian.model_check.histories.unknown_outcomes import decide

_MAX_SECONDS = 1.0
"""The time for each question that needs searches of its own, unless the verdict took longer."""
_MAX_NAMED = 10


@dataclass(frozen=True)
class Causes:
    """What could explain the response that does not fit.

    Attributes:
        refused: Updates that should have had no effect: they are logged as failed, or as a cas that
            did not swap. The response fits if their outcome is unknown.
        later: An update that was invoked after the response. The response fits if it came earlier.
        needs_initial_value: Whether the response fits if the key began with a value that no update
            creates. Only then does an unknown initial value hide no fault of an update.
    """

    refused: Sequence[Operation] = ()
    later: Operation | None = None
    needs_initial_value: bool = False


def causes_of(violation: NonLinearizable, history: History, seconds: float = 0.0) -> Causes:
    """The confirmed causes. One that needs a long search is left out.

    `seconds` is the time that it took to find the violation. A long history needs about as much
    again to confirm a cause.
    """
    response, model = violation.operation, violation.model
    seconds = max(seconds, _MAX_SECONDS)
    of_key = [operation for operation in history.operations if operation.key == response.key]
    prefix = prefix_until(response, of_key)
    in_prefix = set(map(id, prefix)) - {id(response)}
    suspects = [o for o in _suspects(of_key, model) if id(o) in in_prefix]
    if found := _sufficient(suspects, response, _Trial(prefix, model, time.monotonic() + seconds)):
        return Causes(refused=found)
    return _initial_value(response, of_key, _Trial(prefix, model, time.monotonic() + seconds))


def may_be_a_timeout(
    first: FirstValue, operations: Sequence[Operation], model: Model, deadline: float
) -> bool:
    """Whether an assumed initial value is not needed if its failed creator only timed out."""
    creator = first.creator
    if creator is None or creator.outcome != "fail" or creator not in _suspects(operations, model):
        return False
    prefix = prefix_until(first.operation, operations)
    trial = _Trial(prefix, model, min(deadline, time.monotonic() + _MAX_SECONDS))
    try:
        return trial.fits_with([creator])
    except Timeout:
        return False


@dataclass(frozen=True)
class _Trial:
    """The history of a key up to a response, to be searched with corrections."""

    prefix: Sequence[Operation]
    model: Model
    deadline: float

    def fits_with(self, updates: Sequence[Operation]) -> bool:
        """Whether all responses fit if these updates have an unknown outcome. Raises Timeout."""
        if time.monotonic() > self.deadline:  # a short search never looks at the clock
            raise Timeout
        chosen = set(map(id, updates))
        corrected = [_as_unknown(o) if id(o) in chosen else o for o in self.prefix]
        return not isinstance(decide(corrected, self.model, self.deadline), Stuck)


def _as_unknown(operation: Operation) -> Operation:
    return replace(operation, outcome="unknown", returned=None, result=None)


def _is_refused(operation: Operation, model: Model) -> bool:
    has_failed = operation.outcome == "fail" and operation.function != model.read
    return has_failed or (operation.outcome == "ok" and model.rules_out(operation))


def _suspects(operations: Sequence[Operation], model: Model) -> list[Operation]:
    """The refused updates, except for the routine ones.

    A cas that does not match is routine, whether it is logged as failed or with the result false.
    With few values, nearly any violation goes away if some such cas has taken effect. So a cas is a
    suspect only if a client saw its value, and no other update can have written that value by then.
    """
    # The value of a key without data needs no update. It is also that of a lock that is free.
    written: dict[Value, float] = dict.fromkeys((model.initial, type(model).initial), -math.inf)
    for o in operations:
        if o.function != model.read and not _is_refused(o, model):
            value = o.arguments[-1]
            written[value] = min(o.invoked, written.get(value, math.inf))
    unexplained = {
        value
        for o in operations
        for value in model.required(o)
        if o.end < written.get(value, math.inf)
    }
    refused = (o for o in operations if _is_refused(o, model))
    return [o for o in refused if o.function != "cas" or o.arguments[-1] in unexplained]


def _sufficient(
    suspects: Sequence[Operation], response: Operation, trial: _Trial
) -> Sequence[Operation]:
    """The suspects that each make the response fit, or else a minimal set that does so together.

    Those that carry the observed value are tried first. Another one may have enabled a cas, or made
    one fail.
    """
    observed = trial.model.required(response)
    carriers = [o for o in suspects if any(trial.model.carries(o, value) for value in observed)]
    groups = [carriers] if len(carriers) == len(suspects) else [carriers, suspects]
    needed: Sequence[Operation] = ()
    with suppress(Timeout):
        needed = next((group for group in groups if group and trial.fits_with(group)), ())
        if len(needed) > 1 and (alone := [o for o in needed[-_MAX_NAMED:] if trial.fits_with([o])]):
            return alone
        for update in list(needed):
            others = [other for other in needed if other is not update]
            if others and trial.fits_with(others):
                needed = others
        return needed
    # The time is up. These updates are confirmed, but some of them may not be needed.
    return needed if len(needed) <= _MAX_NAMED else ()


def _initial_value(response: Operation, of_key: Sequence[Operation], trial: _Trial) -> Causes:
    """Try the history with other initial values, as `--initial-values unknown` would."""
    model = trial.model

    def fitting(part: Sequence[Operation]) -> Model | None:
        others = (start for start in modest_first(part, model) if start.initial != model.initial)
        with suppress(Timeout):
            for start in others:
                if _Trial(part, start, trial.deadline).fits_with(()):
                    return start
        return None

    if (start := fitting(trial.prefix)) is None:
        return Causes()
    # Later responses may decide which value the option would assume.
    start = fitting(of_key) or start
    if creators(of_key, model)(start.initial) is None:
        return Causes(needs_initial_value=True)
    creator = creators([o for o in of_key if not _is_refused(o, model)], model)(start.initial)
    if creator is not None and creator.invoked > response.end:
        earlier = replace(_as_unknown(creator), invoked=response.invoked)
        with suppress(Timeout):
            if replace(trial, prefix=[*trial.prefix, earlier]).fits_with(()):
                return Causes(later=creator)
    return Causes()
