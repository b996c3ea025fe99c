"""Draws a history, with one timeline for each client.

Time runs from left to right. Faults are drawn above the clients, and the response that does not fit
is red.

Only the order of events decides on linearizability. So the drawing keeps their order, and stretches
time until each operation has room for its text.
"""

import io
import math
from bisect import bisect_left
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from rich.console import Console

from ionian.explorer.address import read_number
from ionian.model_check.histories import Operation, Result
from ionian.model_check.histories.history import Fault, shown
from ionian.report.counterexamples.columns import readable
from ionian.report.implementations.files import labelled
from ionian.report.implementations.histories import print_violation

_BEFORE, _AFTER = 30, 10
"""A page shows this many operations before the chosen one, and from it on."""
_LETTER, _TICK, _LONGEST, _MAX_FAULTS = 7.3, 12, 36, 8


@dataclass(frozen=True)
class Bar:
    """An operation or a fault in the drawing. `kind` is its class in the style."""

    text: str
    detail: str
    kind: str
    left: int
    right: int
    line: int = 0


def history_view(result: Result, line: str) -> dict[str, Any]:
    """The contents of the history's template: the operations on one key around a line of the file.

    Without a line, around the violation.
    """
    everything, violation = result.history.operations, result.violation
    chosen = violation.operation if violation else everything[0]
    if line:
        wanted = read_number("line", line, 1, everything[-1].line)
        chosen = next(o for o in everything if o.line >= wanted)
    operations = sorted((o for o in everything if o.key == chosen.key), key=lambda o: o.invoked)
    position = operations.index(chosen)
    first = max(0, position - _BEFORE)
    last = min(len(operations), first + _BEFORE + _AFTER)
    near = operations[first:last]
    # Operations that began earlier and still run belong to the picture.
    near = [
        o for o in operations[:first] if o.returned is not None and o.returned >= near[0].invoked
    ] + near
    report = io.StringIO()
    if violation:
        print_violation(Console(file=report, width=1000), result, violation)
    return {
        "result": result,
        "caveats": [labelled(caveat) for caveat in result.caveats],
        "report": report.getvalue().strip(),
        "key": chosen.key and shown(chosen.key),
        "keys": sorted({shown(o.key): o.line for o in reversed(everything)}.items()),
        "faults": [
            (
                f.text,
                operations[
                    bisect_left(operations, f.at, hi=len(operations) - 1, key=lambda o: o.invoked)
                ].line,
            )
            for f in result.history.faults
        ],
        "chosen": chosen.line,
        "span": (first + 1, last, len(operations)),
        "earlier": operations[max(0, first - _AFTER)].line if first else None,
        "later": operations[min(len(operations) - 1, last + _BEFORE)].line
        if last < len(operations)
        else None,
        **_drawing(result, near),
    }


def _drawing(result: Result, operations: Sequence[Operation]) -> dict[str, Any]:
    """The timelines with their bars, and the width of the drawing."""
    violation = result.violation
    order = {
        _identity(o): f"{place}. "
        for found in (violation.orders[:1] if violation else ())
        for place, o in enumerate(found, start=1)
    }
    labels = {
        _identity(o): _shortened(order.get(_identity(o), "") + readable(str(o))) for o in operations
    }
    ends = _ends(operations)
    times = sorted({*(o.invoked for o in operations), *ends.values(), math.inf})
    x: dict[float, int] = {}
    for time in times:
        room = (
            x.get(o.invoked, 0) + round(len(labels[_identity(o)]) * _LETTER) + 2 * _TICK
            for o in operations
            if ends[_identity(o)] == time
        )
        x[time] = max([max(x.values(), default=0) + _TICK, *room])
    timelines: dict[str, list[Bar]] = {}
    for o in sorted(operations, key=lambda o: (len(o.client), o.client)):
        kind = (
            "misfit"
            if violation and _identity(o) == _identity(violation.operation)
            else o.outcome + " reads" * result.model.only_observes(o)
        )
        right = x[ends[_identity(o)]] + (_TICK // 3 if o.returned is not None else -_TICK // 3)
        timelines.setdefault(f"client {o.client}", []).append(
            Bar(
                labels[_identity(o)],
                f"{readable(str(o))} ({o.place})",
                kind,
                x[o.invoked],
                right,
                o.line,
            )
        )
    faults = sorted(
        (
            f
            for f in result.history.faults
            if f.at <= times[-2] and (f.until is None or f.until >= times[0])
        ),
        key=lambda f: f.at,
    )
    return {
        "timelines": [
            *(("fault", [_fault(fault, times, x)]) for fault in faults[-_MAX_FAULTS:]),
            *timelines.items(),
        ],
        "more_faults": len(faults[:-_MAX_FAULTS]),
        "width": x[math.inf] + _TICK,
    }


def _identity(operation: Operation) -> tuple[int, float]:
    """A line of EDN may have several operations."""
    return operation.line, operation.invoked


def _ends(operations: Sequence[Operation]) -> dict[tuple[int, float], float]:
    """Where each bar ends. Without a response, that is where its client's next operation starts."""
    ends, following = {}, dict[str, float]()
    for o in reversed(operations):
        ends[_identity(o)] = following.get(o.client, math.inf) if o.returned is None else o.returned
        following[o.client] = o.invoked
    return ends


def _fault(fault: Fault, times: Sequence[float], x: dict[float, int]) -> Bar:
    left, right = (
        x[times[bisect_left(times, time)]]
        for time in (fault.at, math.inf if fault.until is None else fault.until)
    )
    return Bar(fault.text, fault.text, "fault", left - _TICK // 2, right - 1)


def _shortened(text: str) -> str:
    return text if len(text) <= _LONGEST else f"{text[: _LONGEST // 2]}…{text[1 - _LONGEST // 2 :]}"
