"""The checker that all protocols share.

It compares the spec's state with that of an implementation, and describes what differs.
"""

from abc import ABC, abstractmethod
from collections.abc import Callable, Collection, Mapping, Sequence
from typing import Any

from ionian.conformance.oracles.checks import (
    EVERY_PROTOCOL,
    safety,
)
from ionian.conformance.oracles.describe import describe_event
from ionian.conformance.oracles.search import StepSearch
from ionian.conformance.oracles.violation import (
    NO_MESSAGE,
    NOT_SENT,
    Difference,
    RefinementViolation,
    distance,
)
from ionian.errors import IonianError
from ionian.folders import path_of
from ionian.impl.host import events
from ionian.language.values import show
from ionian.model_check.shared.given_steps.run import Run
from ionian.model_check.shared.running.effects import place_of_change
from ionian.spec.language import Step

HUGE = 1 << 70
"""A scope that no run exceeds.
A run enumerates no terms, ballots, indices or values, so a large scope costs nothing.
"""
REFINEMENT = safety("refinement", "Each event matches steps of the spec.", of=EVERY_PROTOCOL)
CHECK_OFF = "a check is off: "
"""Counted in `Outcome.covered`, followed by the name of that check."""

type Cells = Mapping[tuple[str, tuple[Any, ...]], object]
"""Values by variable and keys."""
type Sent = Collection[tuple[str, Any]]
"""Messages in terms of the spec, each with the variable that holds it."""


class Unreadable(IonianError):
    """A node lacks an attribute that the checker reads.

    This says nothing about whether the node follows the spec.

    Args:
        error: names the attribute.
        contract: the class that lists what the checker reads.
    """

    def __init__(self, error: AttributeError, contract: type) -> None:
        super().__init__(
            f"{type(error.obj).__name__} has no attribute `{error.name}`, which the checker reads. "
            "Restore it, or add a property of this name. "
            f"{contract.__name__} in {path_of(contract.__module__)}.py lists all that the "
            "checker reads"
        )


class WrongEvent(Exception):
    """The current event is wrong, and no variable of the spec shows it.

    The checker turns the message into a RefinementViolation. `variable` names the node's wrong
    field, and `output` is its wrong message or answer.
    """

    def __init__(
        self, wrong: str = "", rule: str = "", *, variable: str = "", output: object = None
    ) -> None:
        super().__init__(wrong)
        self.rule, self.variable, self.output = rule, variable, output


class RefinementChecker(ABC):
    """Follows the events of an implementation with steps of its spec.

    It is an observer (`ionian.impl.host.events`): call it with each event, right after the event.

    Args:
        search: takes the steps.
        legend: maps the values of the spec to those of the implementation.
    """

    def __init__(self, search: StepSearch, legend: Callable[[], Mapping[str, str]]) -> None:
        self.search, self.run, self.legend = search, search.run, legend
        self.events = 0
        """How many events have happened."""

    @abstractmethod
    def __call__(self, event: events.Event) -> None:
        """Check the state after an event.

        RefinementViolation if no steps of the spec lead there.
        """

    @classmethod  # noqa: B027  # optional
    def prepare(cls) -> None:
        """Load what all runs need, without calling the implementation."""

    def covered(self) -> Collection[str]:
        """The optional checks that this run has had."""
        return ()

    def records_in(self, message: Any) -> Sent:
        """The messages of the spec that a node's message represents."""
        return ()

    def undo(self, mark: int) -> list[Step]:
        """Roll the run back to a mark. Returns the steps that were undone."""
        steps = self.run.steps_since(mark)
        self.run.back(mark)
        return steps

    def describe_violation(
        self,
        event: events.Event,
        steps: Sequence[Step],
        differences: Sequence[Difference],
        note: str,
    ) -> RefinementViolation:
        """Describe an event that the spec does not allow.

        The checker of a protocol adds what else it knows.

        Args:
            event: the event.
            steps: the steps that were tried for it.
            differences: what differs after them.
            note: what is wrong, where the variables of the spec do not show it.
        """
        return RefinementViolation(
            self.events,
            describe_event(event),
            steps=[str(step) for step in steps],
            refusals=list(self.search.refusals),
            differences=differences,
            note=note,
            words=self.legend(),
            place=place_of_change(self.run.protocol.ir, steps, differences[0].variable)
            if differences
            else "",
        )


def different_cells(run: Run, mapped: Cells) -> list[Difference]:
    """The cells whose values differ between the implementation and the spec."""
    return [
        Difference(name, key_of(keys), run.value(name, *keys), value)
        for (name, keys), value in mapped.items()
        if run.peek(name, *keys) != value
    ]


def unknown_messages(run: Run, mark: int, sent: Sent) -> list[Difference]:
    """The messages that a node has sent and the spec has not.

    If there are any, also those that the spec sent instead since a mark, the nearest first.

    A message that only the spec sends is no difference: the network could have lost it.
    """
    unknown = [
        Difference(variable, "", NO_MESSAGE, m)
        for variable, m in sent
        if m not in run.peek(variable)
    ]
    if not unknown:
        return []
    expected = [
        (variable, m)
        for variable, keys, m in run.added(mark)
        if not keys and run.protocol.ir.variable(variable).kind != "history"
    ]
    expected.sort(key=lambda each: distance(unknown[0].implementation, each[1]))
    return unknown + [
        Difference(variable, "", m, NOT_SENT)
        for variable, m in expected
        if (variable, m) not in sent
    ]


def changed_cells(run: Run, mapped: Cells) -> list[str]:
    """The cells that an event changed.

    Each line shows the spec's value before the event, and the implementation's value after it.
    """
    return [
        f"{d.variable}[{d.key}]: {show(d.spec)} -> {show(d.implementation)}"
        for d in different_cells(run, mapped)
    ]


def key_of(keys: tuple[Any, ...]) -> str:
    """The keys of a cell, as text."""
    return ", ".join(map(repr, keys))
