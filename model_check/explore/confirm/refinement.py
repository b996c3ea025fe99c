"""The result of `refine`, and the abstract states of its counterexample."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any

from ionian.model_check.explore.confirm.result import Result, extent
from ionian.model_check.explore.interpreted.checks import RefinementMapping
from ionian.model_check.shared.running.evaluation import abstraction
from ionian.model_check.shared.running.switches import switches_off
from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.shared.words.caveats import Caveat, naming
from ionian.spec.language import Protocol, State


@dataclass(kw_only=True, repr=False)
class RefinementResult(Result):
    """The result of a refinement check.

    The trace of a violation ends with the step (or is the initial state) that the abstract protocol
    does not allow. `images` are the abstract states before and after that step.
    """

    abstract: str
    mapping: str
    images: tuple[State, ...] = ()

    @property
    def transitions(self) -> int:
        """The number of steps checked."""
        return self.generated_states

    def notes(self) -> Iterator[Caveat]:
        """A refinement says nothing about properties, so it names none."""
        idle = (name for name, count in self.coverage.items() if not count.enabled)
        yield from naming("never_reached", "never taken", idle)
        yield from extent(self)
        yield from self._abstract_switches()

    def context(self) -> tuple[Caveat, ...]:
        """Also the switches that are off in the abstract protocol."""
        return (*super().context(), *self._abstract_switches())

    def _abstract_switches(self) -> Iterator[Caveat]:
        if self.origin.protocol is not None:
            for caveat in switches_off(abstraction(self.origin.protocol, self.mapping)[0]):
                yield replace(caveat, what=f"switched off in {self.abstract}", fix="")

    def to_json(self) -> dict[str, Any]:
        """The whole result as JSON values."""
        asked = ("abstract", "mapping", "engine", "symmetry", "eager", "cover", "ignored")
        figures = (
            "distinct_states",
            "transitions",
            "depth",
            "seconds",
            "compile_seconds",
            "certify_seconds",
            "objection",
            "hidden",
            "audited_states",
            "cross_checked",
            "certified",
            "not_certified",
        )
        return self.select(
            *asked,
            *("boxes", "loose", "no_boxes", "rounds", "no_rounds", "fallbacks"),
            "verdict",
            "stopped",
            *figures,
            "trace",
            "images",
            "warnings",
            max_depth=self.bounds.max_depth,
        )


def refused_images(protocol: Protocol, mapping: str, trace: Trace) -> tuple[State, ...]:
    """The abstract states before and after a trace's last step.

    A trace without steps gives the image of its initial state.

    Empty if the abstract protocol allows the step.
    """
    checker = RefinementMapping(protocol, mapping)
    last = trace.states[-2:]
    allowed = checker.allows(*last) if trace.steps else checker.allows_initially(*last)
    return () if allowed else tuple(checker.image(s) for s in last)
