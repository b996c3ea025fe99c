"""Checks refinement on every transition.

Each step of a protocol must be a step of the abstract one, or a stutter.
"""

from collections.abc import Callable
from dataclasses import replace
from functools import partial

from ionian.language import ir
from ionian.model_check.checking.schedule import run_schedule
from ionian.model_check.checking.witness_runs import with_witness_runs
from ionian.model_check.explore.common.contract import Options, Progress, Save
from ionian.model_check.explore.common.stages import Request
from ionian.model_check.explore.confirm.refinement import RefinementResult
from ionian.model_check.explore.history_overflow import explore_despite_history
from ionian.model_check.explore.saved.spec_digest import spec_digest
from ionian.model_check.shared.loading.scope_limits import searchable
from ionian.platforms.engine_lock import exclusive, may_wait
from ionian.spec.language import IonianError, Protocol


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
    """A file that a command loads by its path is a different module than the imported one."""
    return one.ir.place == other.ir.place and spec_digest(one) == spec_digest(other)


@exclusive
def refine(
    protocol: Protocol | type[Protocol],
    abstract: type[Protocol],
    *,
    engine: str = "native",
    symmetry: bool = False,
    eager: bool = False,
    cover: bool = False,
    boxes: bool = False,
    rounds: bool | None = None,
    certify: bool = True,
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
    protocol = searchable(protocol)
    mapping = mapping_to(type(protocol), abstract)
    options = Options(
        engine=engine,
        symmetry=symmetry,
        eager=eager,
        cover=cover,
        boxes=boxes,
        rounds=rounds,
        certify=certify,
        workers=workers,
        max_depth=max_depth,
        max_memory=max_memory,
        max_time=max_time,
        save=save,
        properties=(),
        refinement=mapping.name,
        progress=progress and may_wait(progress),
    )
    request = Request(protocol, options.with_implied_flags(), on)
    return run_schedule(request, partial(_refine_by_all, mapping), with_witness_runs)


def _refine_by_all(mapping: ir.Refinement, request: Request) -> RefinementResult:
    """Check a mapping, then all others to the same protocol."""
    protocol, options, on = request.protocol, request.options, request.on
    result = _refine_by(protocol, options, on)
    for other in protocol.ir.refinements:
        if (
            other.target is mapping.target
            and other.name != mapping.name
            and result.verdict == "holds"
        ):
            further = _refine_by(protocol, replace(options, refinement=other.name, save=None), on)
            if further.verdict != "holds":
                return further
            result = replace(
                result,
                checked=result.checked + further.checked,
                fallbacks=result.fallbacks + further.fallbacks,
                certified=result.certified and further.certified,
                not_certified=result.not_certified or further.not_certified,
            )
    return result


def _refine_by(protocol: Protocol, options: Options, on: str | None) -> RefinementResult:
    """Check the mapping that the options name."""
    result = explore_despite_history(Request(protocol, options, on))
    assert isinstance(result, RefinementResult)
    return result
