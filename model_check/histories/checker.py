"""Checks whether a history is linearizable: key by key, within a time limit. Each linearization found is confirmed without the search."""

from __future__ import annotations

import math
import time
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, Literal

from model_check.behaviour.gate import Grounds, objection
from model_check.histories.explain import NonLinearizable, explain
from model_check.histories.first_value import FirstValue, observed_first_value, possible_models
from model_check.histories.history import History, Operation, Value
from model_check.histories.models import REFUSED, Model
from model_check.histories.search import Stuck, Timeout
from model_check.histories.timeouts import decide
from spec.language import IonianError

Verdict = Literal["linearizable", "not_linearizable", "undecided"]


class CheckerError(IonianError):
    """The search has found an order that is not a linearization. This is a bug in the checker."""


@dataclass(frozen=True)
class Result:
    """The verdict on a history.

    Attributes:
        seconds: The duration of the search.
        violation: The first response that does not fit, for the first key that is not linearizable; None if unknown.
        stopped: Why the verdict is undecided, or why `violation` is unknown.
        first_values: The values that keys had before the history began, as far as it was unknown and an operation shows it.
        objection: Why a history without a violation is undecided: no operation has the outcome `ok`.
    """

    history: History
    model: Model
    verdict: Verdict
    seconds: float
    violation: NonLinearizable | None = None
    stopped: str = ""
    first_values: Sequence[FirstValue] = ()
    objection: str = ""

    @property
    def departure(self) -> NonLinearizable | None:
        """The former name of `violation`."""
        return self.violation

    def to_json(self) -> dict[str, Any]:
        """The result as the command line's JSON output."""
        found = {"file": self.history.file, "verdict": self.verdict, "operations": len(self.history.operations), "seconds": round(self.seconds, 6)}
        if self.history.cut_off_line:
            found["cut_off_line"] = self.history.cut_off_line
        return found | self.history.skipped.to_json() | ({"objection": self.objection} if self.objection else {})


def check_history(history: History, model: Model, timeout: float | None = None, *, existing_data: bool = False) -> Result:
    """Check a history. The verdict is undecided after `timeout` seconds, or on KeyboardInterrupt.

    With `existing_data`, each key may have had any value before the history began. Otherwise it had the first value of the model.

    Keys with few operations come first, so that their violations are found before the time is spent on other keys.
    """
    started = time.monotonic()
    deadline = math.inf if timeout is None else started + timeout
    verdict: Verdict = "undecided"
    violation, stopped, refused = None, "", ""
    first_values: list[FirstValue] = []
    try:
        for operations in sorted(_by_key(history.operations).values(), key=len):
            stuck: list[tuple[Model, Stuck]] = []
            for start in possible_models(operations, model) if existing_data else [model]:
                found = decide(operations, start, deadline)
                if not isinstance(found, Stuck):
                    confirm(found, operations, start)
                    first_values += observed_first_value(found, start, model.initial)
                    break
                stuck.append((start, found))
            else:
                verdict = "not_linearizable"
                violation = _latest([explain(operations, start, found, deadline) for start, found in stuck], operations)
                break
        else:
            answered = sum(operation.outcome == "ok" for operation in history.operations)
            refused = objection(Grounds(judged=answered, unit="response", checked=("linearizability",)))
            verdict, stopped = "undecided" if refused else "linearizable", refused
    except Timeout:
        stopped = f"stopped after the time limit of {timeout:g} s"
    except KeyboardInterrupt:
        stopped = "interrupted"
    return Result(history, model, verdict, time.monotonic() - started, violation, stopped, first_values, refused)


def _latest(violations: Sequence[NonLinearizable], operations: Sequence[Operation]) -> NonLinearizable:
    """The violation for the first value that gets furthest. If several do, prefer the one that no operation observes: it assumes nothing."""
    return max(violations, key=lambda v: (v.operation.end, v.operation.invoked, not v.model.observed(operations)(v.model.initial)))


def _by_key(operations: Sequence[Operation]) -> dict[str | None, list[Operation]]:
    parts: dict[str | None, list[Operation]] = {}
    for operation in operations:
        parts.setdefault(operation.key, []).append(operation)
    return parts


def final_state(order: Sequence[Operation], model: Model) -> Value:
    """The value after the operations in this order. Raises CheckerError if the model rejects one of them."""
    state = model.initial
    for operation in order:
        after = model.apply(state, operation)
        if after is REFUSED:
            raise CheckerError(f"the checker placed {operation} ({operation.place}) although {model.refusal(state, operation)}; please report this history")
        state = after
    return state


def confirm(order: Sequence[Operation], operations: Sequence[Operation], model: Model) -> None:
    """Check by definition that an order is a linearization. Raises CheckerError if it is not."""
    final_state(order, model)
    placed = {id(operation) for operation in order}
    left_out = [o for o in operations if o.outcome == "ok" and id(o) not in placed]
    latest = -math.inf
    for operation in order:
        latest = max(latest, operation.invoked)
        if operation.outcome == "ok" and operation.returned is not None and operation.returned < latest:
            left_out.append(operation)
    if left_out or len(placed) < len(order) or any(o.outcome == "fail" for o in order):
        raise CheckerError("the checker found an order that leaves out, repeats or misplaces an operation; please report this history")
