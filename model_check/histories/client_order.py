"""Finds out whether a linearization needs to swap two operations of one client.

Equal times count as concurrent. But a client that sends a request at the time of its last response
has seen that response. If only the other order fits, a coarse clock hides a violation.
"""

from collections.abc import Iterable, Sequence
from itertools import pairwise

from ionian.model_check.histories.clock_checks import FINER_CLOCK, by_client
from ionian.model_check.histories.history import Operation
from ionian.model_check.histories.models import Model
from ionian.model_check.histories.search import NO_STATE, OutOfSteps, Search, Stuck, relevant
from ionian.model_check.shared.words.caveats import Caveat

_STEPS, _STEPS_EACH = 20_000, 20


class _InClientOrder(Search):
    """The search, where the second operation of each pair waits for the first."""

    def __init__(
        self, operations: Sequence[Operation], model: Model, pairs: Iterable[Sequence[Operation]]
    ) -> None:
        super().__init__(relevant(operations, model), model)
        numbers = {id(operation): number for number, operation in enumerate(self.operations)}
        self._waits_for = {numbers[id(second)]: numbers[id(first)] for first, second in pairs}
        # An operation of a pair cannot be moved freely within its time.
        self._is_idle = [False] * len(self.operations)

    def _step(self, state: int, operation: int) -> int:
        first = self._waits_for.get(operation)
        if first is not None and self._calls.has(first):
            return NO_STATE
        return super()._step(state, operation)


def doubts_about_order(
    order: Sequence[Operation], operations: Sequence[Operation], model: Model, deadline: float
) -> list[Caveat]:
    """A caveat if `order` swaps such operations, and no other order avoids it. Raises Timeout."""
    clients = by_client(o for o in operations if o.outcome == "ok")
    pairs = [pair for own in clients for pair in pairwise(own) if pair[0].end == pair[1].invoked]
    place = {id(operation): number for number, operation in enumerate(order)} if pairs else {}
    swapped = [(first, second) for first, second in pairs if place[id(second)] < place[id(first)]]
    if not swapped:
        return []
    steps = _STEPS + _STEPS_EACH * len(operations)
    first, second = swapped[0]
    example = f"such as lines {first.line} and {second.line}"
    what = f"operations of one client with equal times took effect in reverse order, {example}"
    try:
        if not isinstance(_InClientOrder(operations, model, pairs).run(deadline, steps), Stuck):
            return []
    except OutOfSteps:
        return [Caveat("assumed", what, fix=FINER_CLOCK)]
    return [Caveat("assumed", what, fix=FINER_CLOCK, effect="not_green")]
