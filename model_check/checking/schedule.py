"""Runs all the work of one check: the searches, the runs for witnesses, and the evidence for rules.

Each part counts its effort (`explore/common/effort.py`), and only the user's limits read a clock.
So equal requests give equal results on every machine. `explore/choose/` orders the searches.
"""

import time
from collections.abc import Callable
from dataclasses import replace

from ionian.model_check.as_written.sampling import Sample, compare_with_text
from ionian.model_check.explore.common.contract import NotCompilable
from ionian.model_check.explore.common.stages import Request
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.explore.prepare.stage import without_lost_reductions
from ionian.model_check.explore.saved.lists import recomputation_of, recomputation_past_ties
from ionian.model_check.explore.saved.properties import (
    corrected_properties,
    skipped_properties,
    with_saved_properties,
)
from ionian.model_check.shared.running.evaluation import DEADLOCK, may_end
from ionian.model_check.shared.running.trace import Origin
from ionian.platforms.progress import announce
from ionian.platforms.time_limit import one_clock
from ionian.spec.language import IonianError, Protocol, SpecError


def run_schedule[R: Result](
    request: Request, search: Callable[[Request], R], *then: Callable[[Request, R], R]
) -> R:
    """The result of a search, which each further part completes. They share one clock."""
    recomputation = recomputation_of(request.protocol, request.options.save)
    if recomputation is None:
        try:
            return _run_parts(request, search, *then)
        except NotCompilable, SpecError:
            recomputation = recomputation_past_ties(request.protocol, request.options.save)
            if recomputation is None:
                raise
    announce(recomputation.warning)
    options = replace(request.options, save=recomputation.save)
    result = _run_parts(replace(request, options=options), search, *then)
    return replace(result, warnings=[recomputation.warning, *result.warnings])


def _run_parts[R: Result](
    request: Request, search: Callable[[Request], R], *then: Callable[[Request, R], R]
) -> R:
    began = time.perf_counter()
    whole = request.protocol
    skipped = skipped_properties(whole, request.options)
    request = replace(request, protocol=with_saved_properties(whole, request.options))
    request = without_lost_reductions(request)
    with one_clock():
        result = search(request)
        if result:
            compare_with_text([Sample(request.protocol, result.sample)], result.checked)
        for part in then:
            result = part(request, result)
    if request.protocol is not whole:
        _refuse_allowed_end(whole, result)
        result = replace(result, origin=Origin.of(whole), unsaved=skipped)
        result = _without_credit(result, corrected_properties(whole, request.options))
    rest = time.perf_counter() - began - result.total_seconds
    return replace(result, other_seconds=max(0.0, rest), guided_runs=None)


def _without_credit[R: Result](result: R, corrected: list[str]) -> R:
    """Withdraw what a resumed search has shown only for the former bodies of some properties.

    A corrected witness implies the former one, so one that was never reached stays so.
    """
    reached = [name for name in corrected if result.witnesses.get(name) is not None]
    claimed = [name for name in corrected if name in result.properties]
    if result.property in claimed:
        raise IonianError(
            f"`{result.property}` calls a witness that has changed since the search was saved, "
            "and fails with the former one; start a new search"
        )
    witnesses = result.witnesses | dict.fromkeys(reached)
    return replace(result, witnesses=witnesses, unsaved=(*result.unsaved, *reached, *claimed))


def _refuse_allowed_end(whole: Protocol, result: Result) -> None:
    """A resumed search lacks a new `@may_end`, so its deadlock may be none in the present spec."""
    if result.trace and result.property == DEADLOCK and may_end(whole, result.trace.states[-1]):
        raise IonianError(
            f"the search was saved before {whole.ir.name} got its new @may_end, and cannot "
            "continue past a state in which the spec may now end; start a new search"
        )
