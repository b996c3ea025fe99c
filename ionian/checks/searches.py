"""The searches of one check: of the given scope, of the spec's list, and with other switches."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial

from ionian.checks.findings import Findings
from ionian.checks.job_process import OpenObligation, Status, Work
from ionian.checks.jobs import Job, Jobs
from ionian.checks.listener import Listener
from ionian.checks.request import CheckRequest
from ionian.checks.scope_search import ScopeResult, ScopeSearch
from ionian.model_check.checking import default_check
from ionian.model_check.checking.default_check import DefaultCheckResult
from ionian.model_check.checking.rule_coverage import may_test_more, untested_in_all
from ionian.model_check.checking.scope_plan import nearest_allowed, plan_for
from ionian.model_check.checking.switch_settings import SwitchPlan, plan_switches
from ionian.model_check.checking.thorough import ThoroughResult, check_thoroughly
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.prove.on_demand import prover
from ionian.model_check.shared.verdicts.verdict import properties_of, words_of_start
from ionian.model_check.shared.words.caveats import Caveat
from ionian.model_check.shared.words.wording import listed
from ionian.platforms.progress import begin_part
from ionian.shipped_proofs.of_a_spec import has_proof
from ionian.spec.language import IonianError, Protocol, Scope


def search_one_scope(request: CheckRequest, listener: Listener) -> Result:
    """Search the request's scope. If no size has selected it, say what is left out."""

    def tell(message: Status | OpenObligation) -> None:
        assert isinstance(message, Status)
        listener.status(message.now)

    with listener.stage(request.protocol):
        listener.scope_begins(1, 1, 0)
        result = _search_of(request, request.protocol)(tell).result
    result = replace(result, asked_scope=request.asked_scope)
    if request.start_file is not None:
        start = words_of_start(request.settings["start"], request.start_file)
        result = replace(result, bounds=replace(result.bounds, start=start))
    if request.has_sizes or request.protocol.default_scope is None:
        return result
    plan = plan_for(request.protocol, is_question=bool(request.claims))
    parts = ["no further scopes"] * bool(plan.scopes[1:])
    parts += ["no proof"] * (has_proof(request.spec) and not request.claims)
    if not parts:
        return result
    what = f"with {listed(request.of_one_search)}, a check has one scope: {listed(parts)}"
    return replace(result, objections=(Caveat("skipped", what, routine=True),))


def _search_of(
    request: CheckRequest, sized: Protocol, seconds: float | None = None, *, evidence: bool = True
) -> ScopeSearch:
    settings = {"prover": prover, **request.settings, "needs_witnesses": False}
    if request.claims or not evidence:
        settings["rule_evidence"] = False
    if request.only_safety:
        settings["properties"] = properties_of(sized)
    return ScopeSearch(sized, settings, seconds if request.effort is None else request.effort)


class Searches:
    """The searches of a check without sizes. They tell the listener how far they are."""

    def __init__(self, request: CheckRequest, listener: Listener, jobs: Jobs) -> None:
        self._request = request
        self._listener = listener
        self._jobs = jobs
        self._passed: list[Result] = []
        self._count = 0

    def planned(self) -> DefaultCheckResult:
        """Search the default scope, and the further small ones."""
        request = self._request
        plan = plan_for(request.protocol, is_question=bool(request.claims), needs=self._needs)
        scope_list = ScopeList.of(type(request.protocol))
        count = len(plan.scopes)
        seeks_evidence = not request.claims and request.settings.get("rule_evidence", True)
        further = [
            replace(
                _search_of(request, self._at(scope), default_check.seconds_for(scope, plan)),
                postpones_evidence=seeks_evidence,
            )
            for scope in plan.scopes[1:]
        ]
        jobs = iter(self._queued(further))

        def search(sized: Protocol) -> Result:
            self._begin(count)
            if self._count == 1:
                return self._searched_here(sized, None)
            found = self._jobs.result(next(jobs))
            if request.claims or may_test_more(scope_list, sized.scope, self._passed):
                return self._noted(self._with_evidence(found))
            untested = untested_in_all(scope_list, []) if found.result else ()
            return self._noted(replace(found.result, untested_rules=untested))

        with self._listener.stage(request.protocol):
            return default_check.search_plan(request.protocol, plan, search)

    def thorough(self) -> ThoroughResult:
        """Search the spec's `thorough_scopes`. Each may need all memory, so they take turns."""
        protocol = self._request.protocol
        count = len(ScopeList.of(type(protocol)).entries)

        def search(sized: Protocol, seconds: float | None) -> Result:
            with self._listener.stage(sized):
                self._begin(count)
                return self._searched_here(sized, seconds)

        return check_thoroughly(protocol, search, self._listener.row_ended)

    def plan_for_switches(self, found: Findings) -> SwitchPlan:
        """The scopes for the settings of the unproved switches that no earlier search has had."""
        protocol = self._request.protocol
        searched = [each.origin.scope for each in found.searches]
        return plan_switches(
            self._at(nearest_allowed(protocol, protocol.scope, searched[0])),
            found.unproved_switches,
            searched,
            is_proved_without_them=found.is_proved,
            needs=self._needs,
        )

    @property
    def _needs(self) -> tuple[str, ...]:
        """The properties and constraints that the user has named."""
        options = self._request.options
        return (*(options.properties or ()), *options.constraints)

    def _at(self, scope: Scope) -> Protocol:
        protocol = self._request.protocol
        return type(protocol)(scope, without=tuple(protocol.without))

    def bounded(self, scopes: Sequence[Scope]) -> Iterator[Result]:
        """Search some more scopes, each with the effort of a listed one."""
        seconds = default_check.MAX_SECONDS
        searches = [_search_of(self._request, self._at(s), seconds, evidence=False) for s in scopes]
        for search, job in zip(searches, self._queued(searches), strict=True):
            self._begin(1)
            try:
                yield self._noted(self._jobs.result(job).result)
            except IonianError as error:
                default_check.name_the_scope(error, search.protocol)
                raise

    def _queued(self, searches: Sequence[ScopeSearch]) -> list[Job[ScopeResult]]:
        """A job for each search. After a violation, only the earlier ones can still matter."""

        def ended(position: int, found: ScopeResult) -> None:
            if found.result.trace is not None:
                self._jobs.keep_only(jobs[:position])

        jobs = [self._jobs.add(self._job(search)) for search in searches]
        for position, job in enumerate(jobs):
            job.ended = partial(ended, position)
        return jobs

    def _job(self, work: Work[ScopeResult]) -> Job[ScopeResult]:
        max_time = self._request.options.max_time
        return Job(work, has_met_limit=lambda found: found.has_met_limit(max_time))

    def _begin(self, count: int) -> None:
        if self._count:
            self._jobs.do_likely_failures()
        self._count += 1
        # What holds for a witness is its negation, so "1 holds" would suggest the wrong answer.
        passed = 0 if self._request.is_witness else len(self._passed)
        self._listener.scope_begins(self._count, max(count, self._count), passed)
        begin_part()

    def _searched_here(self, sized: Protocol, seconds: float | None) -> Result:
        """Only in this process can a search report its figures after Ctrl-C."""
        job = self._job(_search_of(self._request, sized, seconds))
        return self._noted(self._jobs.result_here(job).result)

    def _with_evidence(self, found: ScopeResult) -> Result:
        if found.request is None or found.result.trace is not None:
            return found.result
        return self._jobs.result(self._job(found.with_evidence)).result

    def _noted(self, result: Result) -> Result:
        if result:
            self._passed.append(result)
        return result
