"""Finds the places of a variant's steps among the shipped steps of one write.

A write may hold many events, and the shipped steps are inferred without them. So their order among
the chosen steps is unknown. Any order will do in which the spec allows the steps, and ends in the
node's state: it is then a behaviour of the spec.
"""

from collections.abc import Callable, Sequence
from functools import partial
from typing import Any

from ionian.conformance.mappings.in_runs import Carried, Chosen
from ionian.conformance.oracles.checker import key_of
from ionian.conformance.oracles.search import StepSearch
from ionian.conformance.oracles.violation import Difference
from ionian.conformance.paxos.mapped_steps import MappedSteps
from ionian.impl.host import events
from ionian.language import ir
from ionian.model_check.shared.given_steps.run import Run
from ionian.spec.abstract.voting import Acceptor


def proposes(mapped: MappedSteps, search: StepSearch, n: int, a: Acceptor, m: Any) -> bool:
    """Take a chosen step that makes a proposal, in the place of `phase_2a`."""
    run = search.run
    for step in mapped.proposals(n):
        mark = run.mark()
        if search.take(step.action, *mapped.arguments(a, step)) and m in run.peek("accepts"):
            return True
        run.back(mark)
    return False


class VariantSteps:
    """The steps that a variant adds to one event, and the records that they must make."""

    def __init__(
        self,
        mapped: MappedSteps,
        search: StepSearch,
        event: events.Event,
        a: Acceptor,
        has_disk_changed: bool,
    ) -> None:
        self._mapped, self._search, self._run, self._a = mapped, search, search.run, a
        self._chosen = mapped.written(event)
        self._may_be_lost = isinstance(event, events.Crash)
        is_stored = has_disk_changed or any(mapped.is_on_disk(event.host, s) for s in self._chosen)
        if self._may_be_lost and not is_stored:
            self._chosen = []
        self._carried = [*mapped.carried_by(getattr(event, "messages", ()))]
        self._refused: list[Difference] = []
        self.records = [record for each in self._carried for record in each.records]
        self.variables = mapped.variant.new_variables
        self.has_any = bool(self._chosen or self._carried)

    def take_among(
        self, inferred: Sequence[Callable[[], None]], is_reached: Callable[[], bool]
    ) -> None:
        """Take these steps and the inferred ones. If no order fits, these come last."""
        shipped = [partial(self._then_carry, take) for take in inferred]
        chosen = [partial(self._then_carry, partial(self._take, each)) for each in self._chosen]
        self._carry(self._run.take)
        if not take_in_some_order(self._run, shipped, chosen, is_reached):
            self._search.refusals.clear()
            for take in shipped:
                take()
            for step in self._chosen:
                if not self._then_carry(partial(self._take, step)):
                    self._refused.append(self._difference_for(step))
            self._carry(self._search.take)

    def _then_carry(self, take: Callable[[], bool | None]) -> bool:
        """A record may describe a state that the next step of the same write replaces."""
        is_taken = bool(take())
        self._carry(self._run.take)
        return is_taken

    def _take(self, step: Chosen) -> bool:
        if step.variable and self._run.peek(step.variable, self._a) == step.value:
            return True
        arguments = self._mapped.arguments(self._a, step)
        return self._search.take(step.action, *arguments) or self._may_be_lost

    def _carry(self, take: Callable[..., bool]) -> None:
        for each in self._carried:
            for step in each.steps if self._lacks_a_record(each) else ():
                take(step.action, *self._mapped.arguments(self._a, step))

    def _lacks_a_record(self, carried: Carried) -> bool:
        lacks = [record not in self._run.peek(name) for name, record in carried.records]
        return any(lacks) or not lacks

    def _difference_for(self, step: Chosen) -> Difference:
        name = min(ir.written(self._run.protocol.ir.action(step.action)), default=step.action)
        return Difference(name, "", "no change", f"the step `{step.action}`")

    def unexplained(self) -> list[Difference]:
        """The steps that the spec has refused, and the variables that others have not reached."""
        last = {step.variable: step.value for step in self._chosen if step.variable}
        found = [
            Difference(name, key_of((self._a,)), self._run.value(name, self._a), value)
            for name, value in last.items()
            if name in self.variables and self._run.peek(name, self._a) != value
        ]
        return [] if self._may_be_lost else found or self._refused


def take_in_some_order(
    run: Run,
    inferred: Sequence[Callable[[], object]],
    chosen: Sequence[Callable[[], bool]],
    is_reached: Callable[[], bool],
) -> bool:
    """Merge two lists of steps so that they reach a goal. If no order is found, take no step.

    The spec may refuse an inferred step, whose work a chosen one may have done. But it must allow
    each chosen one. Without `tried`, a wrong event would try exponentially many orders.
    """
    start, tried = run.mark(), set[tuple[int, int, int]]()
    untried: list[tuple[int, int, int]] = []
    position = place = 0
    while True:
        if (position, place, run.length) not in tried:
            tried.add((position, place, run.length))
            if position < len(inferred):
                untried.append((position, place, run.mark()))
            if place < len(chosen) and chosen[place]():
                place += 1
                continue
            if (position, place) == (len(inferred), len(chosen)) and is_reached():
                return True
        if not untried:
            run.back(start)
            return False
        position, place, mark = untried.pop()
        run.back(mark)
        inferred[position]()
        position += 1
