"""The report on a history.

It shows an order of the operations, the response that does not fit, and the verdict.
"""

from collections.abc import Iterable, Sequence
from dataclasses import replace

from rich.console import Console

from ionian.model_check.histories.causes import Causes
from ionian.model_check.histories.checker import INTERRUPTED, Result, final_state
from ionian.model_check.histories.explain import NonLinearizable
from ionian.model_check.histories.first_value import TIMEOUT_IS_NO_FAILURE, UNOBSERVED
from ionian.model_check.histories.history import Operation, Value, shown
from ionian.model_check.histories.models import REFUSED, Model
from ionian.model_check.shared.words.wording import abridged, counted, duration, number
from ionian.report.implementations.files import print_file_caveats
from ionian.report.shared.printing import print_verdict_on_file, put

_LAST = 5
"""The number of operations that are shown from an order."""
_MAX_LISTED = 3
"""Values and pending operations that are listed."""
_MAX_REFUSED = 10


def print_result(out: Console, result: Result, *, with_coverage: bool = False) -> None:
    """Print the report on one history. It ends with the verdict and its caveats."""
    if result.violation is not None:
        print_violation(out, result, result.violation)
    print_verdict(out, result, with_coverage=with_coverage)


def print_verdict(out: Console, result: Result, *, with_coverage: bool = False) -> None:
    """Print the verdict and its caveats."""
    count, name = counted(len(result.history.operations), "operation"), result.history.file
    time, caveats, remark = duration(result.seconds), result.caveats, ""
    if result.verdict == "linearizable":
        where = f"{name}: clients saw one consistent {result.model.title}"
    elif result.has_doubtful_violation and caveats[0].kind == "skipped":
        where = f"{name}: the last line may undo a violation"
    elif result.has_doubtful_violation:
        where = f"{name}: a violation depends on which field is the key"
    elif result.objection and caveats[0].kind == "assumed":
        where = f"{name}: a valid order exists, but on a doubtful assumption"
    elif result.objection:
        where = f"{name}: {result.objection}"
        remark = "each operation failed or got no reply"
        caveats = caveats[1:]
    elif result.verdict == "undecided":
        where = f"{name}: {result.stopped}"
        remark = f"no violation found in {time}" if result.history.operations else ""
    else:
        where = f"{name}: {count} ({time})"
        remark = _not_located(result) if result.stopped else ""
    print_verdict_on_file(out, result.verdict, where)
    if remark:
        put(out, remark, 0)
    print_file_caveats(out, (caveat for caveat in caveats if caveat.kind == "skipped"))
    if with_coverage and result:
        print_coverage(out, [result])
    print_file_caveats(out, (caveat for caveat in caveats if caveat.kind != "skipped"))


def print_coverage(out: Console, results: Sequence[Result]) -> None:
    """Print what was checked in the histories that are linearizable."""
    outcomes = [operation.outcome for result in results for operation in result.history.operations]
    time = duration(sum(result.seconds for result in results))
    put(out, f"checked: {counted(len(outcomes), 'operation')} in {time}", 0)
    if unknown := outcomes.count("unknown"):
        both = "both cases were allowed: effect or no effect"
        put(out, f"{number(unknown)} had no reply, so {both}", 0)


def print_location(out: Console, result: Result) -> None:
    """Print the violation after its verdict, or why it was not located."""
    if result.violation is not None:
        out.print()
        print_violation(out, result, result.violation)
        return
    put(out, _not_located(result), 0)
    if result.stopped != INTERRUPTED:
        put(out, "next: to locate it, allow more time with --max-time SECONDS", 0)


def _not_located(result: Result) -> str:
    return f"the violation was not located: {result.stopped}"


def print_violation(out: Console, result: Result, violation: NonLinearizable) -> None:
    """Print the response that does not fit, and the reason.

    An order of the operations before that response comes first.
    """
    operation, model = violation.operation, violation.model
    reason = ""
    if violation.orders:
        order = violation.orders[0]
        value = final_state(order, model)
        _print_order(
            out, order, value, "" if operation.key is None else f" of key {shown(operation.key)}"
        )
        _print_alternatives(out, result, violation)
        reason = _why_not_after(order, operation, model)
        out.print()
    put(out, f"{_placed(operation)} does not fit{reason}.", 0, style="bold")
    if UNOBSERVED in reason:
        put(
            out,
            f'"{UNOBSERVED}" means whatever the key held before the history began. '
            "No value fits here.",
            0,
        )
    put(out, "The history is linearizable up to this response, and not with it.", 0)
    _print_causes(out, result.causes)
    out.print()


def _why_not_after(order: Sequence[Operation], response: Operation, model: Model) -> str:
    """Why a response cannot come after an order. That may have its operation already."""
    if any(_same_call(placed, response) for placed in order):
        return ": in this order, it has taken effect"
    value = final_state(order, model)
    return f": {model.refusal(value, response)}" if model.apply(value, response) is REFUSED else ""


def _same_call(one: Operation, other: Operation) -> bool:
    """Whether two operations differ only in what is known of their outcome."""
    return (
        replace(one, outcome=other.outcome, result=other.result, returned=other.returned) == other
    )


def _print_causes(out: Console, causes: Causes) -> None:
    """Print the updates that would explain the response, if the history were logged wrongly."""
    if causes.refused:
        these = "These updates" if causes.refused[1:] else "This update"
        out.print()
        put(out, f"{these} should have had no effect, but could explain the response:", 0)
        for line in abridged([_placed(update) for update in causes.refused], _MAX_REFUSED):
            put(out, line, 2)
    if any(update.outcome == "fail" for update in causes.refused):
        it = "they" if causes.refused[1:] else "it"
        put(out, f"Check whether {it} only timed out, because {TIMEOUT_IS_NO_FAILURE}.", 0)
    if causes.later:
        out.print()
        put(
            out,
            f"{_placed(causes.later)} creates the value, but was invoked after the response. "
            "Unless the key began with that value, check the clients' clocks.",
            0,
        )


def _print_order(out: Console, order: Sequence[Operation], value: Value, of_key: str) -> None:
    """Print the end of an order, and the value after it."""
    if not order:
        put(out, f"At first the value{of_key} is {shown(value)}.", 0)
        return
    last = f", the last {_LAST} of {len(order)}" if len(order) > _LAST else ""
    put(out, f"A valid order of the operations so far{last}:", 0)
    for operation in order[-_LAST:]:
        put(out, _placed(operation), 2)
    put(out, f"Then the value{of_key} is {shown(value)}.", 0)


def _print_alternatives(out: Console, result: Result, violation: NonLinearizable) -> None:
    """Print the values after other orders, and the operations that could have come next."""
    others = [shown(final_state(order, violation.model)) for order in violation.orders[1:]]
    if others:
        put(
            out,
            f"Other orders lead to the value {' or '.join(abridged(others, _MAX_LISTED))}. "
            "The response does not fit there either.",
            0,
        )
    pending = [_placed(operation) for operation in _pending(result, violation, violation.orders[0])]
    if pending:
        put(
            out,
            f"No pending operation explains it: {', '.join(abridged(pending, _MAX_LISTED))}.",
            0,
        )


def _placed(operation: Operation) -> str:
    """An operation with its client and its place in the file."""
    return f"{operation} ({operation.place})"


def _pending(
    result: Result, violation: NonLinearizable, order: Iterable[Operation]
) -> list[Operation]:
    """The other operations that could have come next.

    They had been invoked, and are not in the order.
    """
    # In an order, a pending operation has an unknown result, so it is another object with the same
    # line and time.
    placed, model, last = {(o.line, o.invoked) for o in order}, result.model, violation.operation
    return [
        o
        for o in result.history.operations
        if (o.line, o.invoked) not in placed
        and o is not last
        and o.key == last.key
        and _is_pending(o, last, model)
    ]


def _is_pending(operation: Operation, last: Operation, model: Model) -> bool:
    happens = operation.outcome == "ok" or (
        operation.outcome == "unknown" and operation.function != model.read
    )
    return happens and last.returned is not None and operation.invoked <= last.returned
