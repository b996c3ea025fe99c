"""The search of one scope, as work that another process can do."""

import time
from collections.abc import Mapping
from contextlib import nullcontext
from dataclasses import dataclass, replace
from typing import Any

from ionian.checks.job_process import Status, Tell
from ionian.model_check.checking.check import check
from ionian.model_check.checking.rule_evidence import with_rule_evidence
from ionian.model_check.explore.common import effort
from ionian.model_check.explore.common.stages import Request
from ionian.model_check.explore.confirm.result import Result
from ionian.spec.language import Protocol


@dataclass(frozen=True)
class ScopeResult:
    """The result of a scope."""

    result: Result
    request: Request | None = None
    """What the evidence for its rules needs, if that is left for later."""

    def with_evidence(self, _: Tell) -> ScopeResult:
        """The same with the rules that the scope tests."""
        assert self.request is not None
        began = time.perf_counter()
        result = with_rule_evidence(self.request, self.result)
        seconds = result.other_seconds + time.perf_counter() - began
        return ScopeResult(replace(result, other_seconds=seconds))

    def has_met_limit(self, max_time: float | None) -> bool:
        """The searches for witnesses and for evidence end at the time limit without a word."""
        if self.result.stopped == "interrupted":
            return False
        is_late = max_time is not None and self.result.total_seconds >= max_time
        return is_late or self.result.stopped not in ("", effort.EFFORT_SPENT)


@dataclass(frozen=True)
class ScopeSearch:
    """`settings` are the arguments of `check`, and `seconds` is a limit in nominal seconds."""

    protocol: Protocol
    settings: Mapping[str, Any]
    seconds: float | None = None
    postpones_evidence: bool = False
    """Whether evidence is worth seeking depends on the earlier scopes, which may still run."""

    def __call__(self, tell: Tell) -> ScopeResult:
        """Raises IonianError for an error in the spec."""
        asked: list[Request] = []

        def postpone(request: Request, result: Result) -> Result:
            if result or not asked:  # of several searches, the last one that passes answers
                asked[:] = [replace(request, options=replace(request.options, progress=None))]
            return result

        settings = {"progress": lambda now: tell(Status(now)), **self.settings}
        if self.postpones_evidence:
            settings["rule_evidence"] = postpone
        with nullcontext() if self.seconds is None else effort.only((effort.limit(self.seconds),)):
            return ScopeResult(check(self.protocol, **settings), *asked)
