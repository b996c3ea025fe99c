"""The generated program of the search that answers a request, for `--print-code`."""

from contextlib import suppress
from dataclasses import replace

from ionian.model_check.explore.certify.checker.claim import Rejected
from ionian.model_check.explore.choose.methods import METHODS
from ionian.model_check.explore.choose.stage import compiled_entries
from ionian.model_check.explore.common.certificate import TooLarge
from ionian.model_check.explore.common.method import Method
from ionian.model_check.explore.common.stages import Request, Unsuited
from ionian.model_check.explore.prepare.reduction.locality import NotLocal
from ionian.model_check.explore.prepare.stage import prepare
from ionian.model_check.explore.search.decision_diagrams import split
from ionian.model_check.explore.search.program.engine import generating
from ionian.model_check.explore.search.stage import search
from ionian.model_check.liveness.compiled_graph import graph_source
from ionian.model_check.liveness.with_safety import first_request


def program_text(request: Request) -> str:
    """Raises NotCompilable if the native engine cannot search the spec."""
    request = first_request(replace(request, options=replace(request.options, engine="native")))
    for entry in compiled_entries(prepare(request)):
        # Only the trial itself can tell whether few plain boxes are enough.
        is_trial = entry.method is Method.BOXES and entry.options.max_boxes is not None
        is_skipped = entry.only_after is not None or entry.is_retry
        if is_skipped or (is_trial and isinstance(search(entry, ()), Unsuited)):
            continue
        program = METHODS[entry.method].program if request.search is None else graph_source
        with generating(), suppress(Rejected, TooLarge, NotLocal, split.Unsuited):
            return program(entry.protocol(), entry.options)
    raise AssertionError("breadth-first search suits every spec")
