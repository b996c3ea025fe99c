"""The five stages of every `check` and `refine`. Each has a folder with the same name."""

import time
from dataclasses import replace
from functools import partial

from ionian.model_check.explore.certify.obligations import Obligations
from ionian.model_check.explore.certify.stage import certify, expect_certificate
from ionian.model_check.explore.choose.stage import choose
from ionian.model_check.explore.common.stages import (
    ClosedSet,
    Failure,
    Request,
    Unsuited,
    error_after,
)
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.explore.confirm.stage import confirm
from ionian.model_check.explore.evidence import with_evidence
from ionian.model_check.explore.prepare.stage import prepare
from ionian.model_check.explore.search.stage import search
from ionian.platforms.engine_lock import exclusive


@exclusive
def explore(request: Request) -> Result:
    """Try one search after the other, until one finds a violation, succeeds, or reaches a limit."""
    obligations = Obligations(request)
    prepared = prepare(obligations.observed_request())
    failures: list[Failure] = []
    lost = 0.0
    for entry in choose(prepared):
        if not entry.may_follow(failures):
            continue
        began = time.perf_counter()
        ending = search(entry, failures, partial(expect_certificate, request.protocol, entry))
        if isinstance(ending, ClosedSet):
            ending = certify(obligations, entry, ending)
        if not isinstance(ending, Unsuited):
            result = replace(confirm(prepared, entry, ending, failures), abandoned_seconds=lost)
            return with_evidence(result, ending, obligations)
        failures.append(Failure(entry, ending))
        lost += time.perf_counter() - began
    raise error_after(failures)
