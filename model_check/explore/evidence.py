"""Gives a result its statement, from the request, and its evidence, from the stage `certify`.

So no other stage can call a verdict certified, or widen what a certified one says.
"""

from dataclasses import replace

from ionian.model_check.explore.certify.obligations import Obligations
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.common.stages import Certified, ClosedSet, Ending, Request
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.shared.running.evaluation import DEADLOCK, TYPE_INVARIANT
from ionian.model_check.shared.running.trace import Origin
from ionian.model_check.shared.verdicts.verdict import (
    Bounds,
    EngineError,
    properties_of,
    words_of_start,
)


def with_evidence(result: Result, ending: Ending, obligations: Obligations) -> Result:
    """The final result. Raises EngineError if it would pass without a finished search."""
    request, is_certified = obligations.request, isinstance(ending, Certified)
    asked, properties = request.options, _properties(request, result.temporal)
    result = replace(
        result,
        origin=Origin.of(request.protocol),
        bounds=Bounds(asked.constraints, asked.max_depth, words_of_start(request.start)),
        properties=properties,
        checked=_checked(asked, properties),
        certified=is_certified,
        certified_properties=tuple(p.name for p in obligations.unproved if is_certified),
        proved=obligations.proved,
    )
    if result and not isinstance(ending, ClosedSet):
        raise EngineError("internal error: an unfinished search has passed; please report it")
    return result


def demand_complete(request: Request, result: Result) -> None:
    """A result that is put together from parts of a request may pass only if it covers all."""
    for claim in Obligations(request).unproved if result else ():
        if claim.name not in result.properties:
            raise EngineError(
                f"internal error: no search has checked `{claim.name}`; please report it"
            )


def _properties(request: Request, temporal: tuple[str, ...]) -> tuple[str, ...]:
    deadlock = [DEADLOCK] if request.options.deadlock else []
    everything = (*properties_of(request.protocol), *deadlock, *temporal)
    return request.options.properties or everything


def _checked(asked: Options, properties: tuple[str, ...]) -> tuple[str, ...]:
    if asked.refinement is not None:
        return (asked.refinement,)
    if asked.properties is not None:
        return asked.properties
    return tuple(name for name in properties if name != TYPE_INVARIANT)
