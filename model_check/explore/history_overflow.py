"""Splits a request if history outgrows the scope, as `shared/verdicts/overflow.py` describes.

The parts differ in their spec and their properties, so each passes through the whole pipeline.
"""

from dataclasses import replace

from ionian.model_check.explore.common.stages import Request
from ionian.model_check.explore.confirm.refinement import RefinementResult
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.explore.confirm.violations import confirmed
from ionian.model_check.explore.evidence import demand_complete
from ionian.model_check.explore.pipeline import explore
from ionian.model_check.explore.prepare.stage import evaluated, ignored_history
from ionian.model_check.shared.verdicts.overflow import Attempt, despite_history


def explore_despite_history(request: Request) -> Result:
    """The result of the pipeline, unless history would stop a step."""
    protocol = request.protocol
    was_split = False

    def run(attempt: Attempt) -> Result:
        nonlocal was_split
        was_split = attempt.protocol is not protocol
        return _explore_part(request, attempt) if was_split else explore(request)

    result = despite_history(protocol, evaluated(protocol, request.options), run, request.start)
    if not was_split:
        return result
    demand_complete(request, result)
    return _confirmed_in_whole_spec(request, result)


def _explore_part(request: Request, attempt: Attempt) -> Result:
    spec, options = request.protocol.ir, request.options
    kept = {variable.name for variable in attempt.protocol.ir.variables}
    knows_ends = all(p.name not in attempt.lost for p in spec.of_kind("may_end"))
    options = replace(
        options,
        save=None,
        ignored=tuple(name for name in ignored_history(request.protocol, options) if name in kept),
        properties=attempt.kept(options.properties),
        deadlock=options.deadlock and knows_ends,
    )
    part = replace(request, protocol=attempt.protocol, options=options, start=attempt.start)
    result = explore(part)
    removed = (variable.name for variable in spec.variables if variable.name not in kept)
    return replace(result, ignored=(*result.ignored, *removed))


def _confirmed_in_whole_spec(request: Request, result: Result) -> Result:
    found = confirmed(request, result.trace)
    if isinstance(result, RefinementResult):
        result = replace(result, images=found.images)
    return replace(
        result,
        trace=found.trace,
        explanation=found.explanation,
        stopped=found.stopped or result.stopped,
        warnings=list(dict.fromkeys([*result.warnings, *found.warnings])),
    )
