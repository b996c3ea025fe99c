"""Finds the first response that makes a history non-linearizable.

It also finds the orders in which the operation of this response cannot be placed.
"""

import math
import time
from collections.abc import Sequence
from dataclasses import dataclass, replace

from ionian.model_check.histories.history import Operation
from ionian.model_check.histories.models import Model
from ionian.model_check.histories.search import OutOfSteps, Search, Stuck, Timeout, relevant
from ionian.model_check.histories.unknown_outcomes import decide

_STEPS = 20_000
"""The number of search steps that may be spent on finding further orders."""
_MANY_UNKNOWN = 25
"""With this many operations of unknown outcome, that search rarely ends."""


@dataclass(frozen=True)
class NonLinearizable:
    """The history is linearizable up to the response of `operation`, and not with it.

    Each of `orders` places all operations with earlier responses. It may also place some that were
    pending then; their outcome is unknown there. There may be more such orders. They begin with the
    initial value of `model`.
    """

    model: Model
    operation: Operation
    orders: Sequence[Sequence[Operation]]


def explain(
    operations: Sequence[Operation], model: Model, stuck: Stuck, deadline: float = math.inf
) -> NonLinearizable:
    """Find the first response that makes operations on one object non-linearizable.

    `stuck` is the result of the search for a linearization. Raises Timeout after the deadline.
    """
    returns = sorted(
        sorted((o for o in operations if o.outcome == "ok"), key=lambda o: o.invoked),
        key=lambda o: o.end,
    )
    # Every prefix of a linearizable history is linearizable. The search looks ahead, so it may give
    # up early, but never late.
    good, bad, stride = stuck.returns, len(returns), 1
    while bad - good > 1:
        if time.monotonic() > deadline:  # a short search never looks at the clock
            raise Timeout
        middle = min(good + stride, (good + bad) // 2)  # mostly, the very next response is the one
        stride *= 4
        if isinstance(decide(_prefix(operations, returns[:middle]), model, deadline), Stuck):
            bad = middle
        else:
            good = middle
    prefix = relevant(_prefix(operations, returns[:bad]), model)
    has_few_unknown = sum(o.outcome == "unknown" for o in prefix) < _MANY_UNKNOWN
    steps = _STEPS if has_few_unknown else _STEPS // 10
    try:
        last = Search(prefix, model, ahead=False).run(deadline, steps)
        orders = last.orders if isinstance(last, Stuck) and last.returns == good else ()
    except OutOfSteps:
        orders = ()
    if not orders:
        before = decide(_prefix(operations, returns[:good]), model, deadline)
        orders = () if isinstance(before, Stuck) else (before,)
    return NonLinearizable(model, returns[good], orders)


def gets_as_far(
    violation: NonLinearizable, operations: Sequence[Operation], model: Model, deadline: float
) -> bool:
    """Whether all responses before the time of a violation fit another initial value, too."""
    earlier = [o for o in operations if o.end < violation.operation.end]
    prefix = _prefix(operations, sorted(earlier, key=lambda o: o.end))
    return not isinstance(decide(prefix, model, deadline), Stuck)


def prefix_until(response: Operation, operations: Sequence[Operation]) -> list[Operation]:
    """The history up to a response, and with it."""
    earlier = [o for o in operations if (o.end, o.invoked) < (response.end, response.invoked)]
    return _prefix(operations, [*earlier, response])


def _prefix(operations: Sequence[Operation], returns: Sequence[Operation]) -> list[Operation]:
    """The history up to the last response in `returns`.

    Other operations invoked by then have an unknown outcome.
    """
    if not returns:
        return []
    finished = {id(operation) for operation in returns}
    seen = (o for o in operations if o.invoked <= returns[-1].end)
    return [
        o
        if id(o) in finished or o.outcome != "ok"
        else replace(o, outcome="unknown", returned=None, result=None)
        for o in seen
    ]
