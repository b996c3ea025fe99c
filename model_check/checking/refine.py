"""Checks refinement on every transition.

Each step of a protocol must be a step of the abstract one, or a stutter.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from typing import Any

from ionian.model_check.checking.check import search
from ionian.model_check.explore.common.contract import Options, Progress, Save
from ionian.model_check.explore.common.spec_digest import spec_digest
from ionian.model_check.explore.common.time_limit import in_time, one_clock
from ionian.model_check.explore.confirm.caveats import extent
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.explore.interpreted.checks import RefinementMapping
from ionian.model_check.shared.loading.scope_limits import searchable
from ionian.model_check.shared.running.evaluation import abstraction
from ionian.model_check.shared.running.switches import switches_off
from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.shared.verdicts.verdict import EngineError
from ionian.model_check.shared.words.caveats import Caveat, naming
from ionian.spec.language import IonianError, Protocol, State, ir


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
            "objection",
            "hidden",
            "audited_states",
        )
        return self.select(
            *asked,
            *("boxes", "loose", "no_boxes"),
            "verdict",
            "stopped",
            *figures,
            "trace",
            "images",
            "warnings",
            max_depth=self.bounds.max_depth,
        )


def mapping_to(protocol: type[Protocol], abstract: type[Protocol]) -> ir.Refinement:
    """The refinement mapping from a protocol to an abstract one.

    Raises IonianError if there is none.
    """
    abstract = abstract._without_parts()
    for found in protocol.ir.refinements:
        if found.target is abstract or _is_copy(found.target, abstract):
            return found
    there = ", ".join(r.target.__name__ for r in protocol.ir.refinements)
    others = f" (it maps to {there})" if there else ""
    raise IonianError(
        f"{protocol.ir.name} has no refinement mapping to {abstract.ir.name}{others}; "
        f"write one with @refines({abstract.ir.name})"
    )


def _is_copy(one: type[Protocol], other: type[Protocol]) -> bool:
    """A file that Python has imported is another module when a command names its path."""
    return one.ir.place == other.ir.place and spec_digest(one) == spec_digest(other)


def refused_images(protocol: Protocol, mapping: str, trace: Trace) -> tuple[State, ...]:
    """The abstract states before and after a trace's last step.

    A trace without steps gives the image of its initial state.

    Empty if the abstract protocol allows the step.
    """
    judge = RefinementMapping(protocol, mapping)
    last = trace.states[-2:]
    allowed = judge.allows(*last) if trace.steps else judge.allows_initially(*last)
    return () if allowed else tuple(judge.image(s) for s in last)


def refine(
    protocol: Protocol | type[Protocol],
    abstract: type[Protocol],
    *,
    engine: str = "native",
    symmetry: bool = False,
    eager: bool = False,
    cover: bool = False,
    boxes: bool = False,
    workers: int = 1,
    max_depth: int | None = None,
    max_memory: int | None = None,
    max_time: float | None = None,
    save: Save | None = None,
    on: str | None = None,
    progress: Callable[[Progress], None] | None = None,
) -> RefinementResult:
    """Explore a protocol at its scope, and check every step against the abstract protocol.

    An example is `refine(Paxos(scope), Voting)`.
    """
    protocol, cover = searchable(protocol), cover or boxes
    mapping = mapping_to(type(protocol), abstract)
    options = Options(
        engine=engine,
        symmetry=symmetry,
        eager=eager or cover,
        cover=cover,
        boxes=boxes,
        workers=workers,
        max_depth=max_depth,
        max_memory=max_memory,
        max_time=max_time,
        save=save,
        properties=(),
        refinement=mapping.name,
        progress=progress,
    )
    with one_clock():
        return _refine_by_all(protocol, mapping, options, on)


def _refine_by_all(
    protocol: Protocol, mapping: ir.Refinement, options: Options, on: str | None
) -> RefinementResult:
    """Check a mapping, then all others to the same protocol."""
    result = _refine_by(protocol, mapping, options, on)
    for other in protocol.ir.refinements:
        if (
            other.target is mapping.target
            and other.name != mapping.name
            and result.verdict == "holds"
        ):
            further = _refine_by(
                protocol, other, replace(options, refinement=other.name, save=None), on
            )
            if further.verdict != "holds":
                return further
            result.checked += further.checked
    return result


def _refine_by(
    protocol: Protocol, mapping: ir.Refinement, options: Options, on: str | None
) -> RefinementResult:
    """Check one of the mappings to an abstract protocol."""
    result = RefinementResult(
        **vars(search(protocol, options, on)),
        abstract=mapping.target.__name__,
        mapping=mapping.name,
    )
    if in_time(options.max_time, lambda: _confirmed(protocol, result)) is None:
        result.trace, result.stopped = None, f"time limit of {options.max_time:g} s"
    return result


def _confirmed(protocol: Protocol, result: RefinementResult) -> RefinementResult:
    """The result, after CPython has checked the initial states and confirmed a violation."""
    judge = RefinementMapping(protocol, result.mapping)
    trace = next(
        (
            Trace(result.origin, s)
            for s in protocol.initial_states(any_history=True)
            if not judge.allows_initially(s)
        ),
        result.trace,
    )
    if trace is not None:
        result.trace, result.images = (
            replace(trace, violates=result.mapping),
            refused_images(protocol, result.mapping, trace),
        )
        if not result.images:
            raise EngineError(
                f"internal error: the engine refuses step {len(trace.steps)}, "
                "CPython finds it allowed; please report it"
            )
    return result
