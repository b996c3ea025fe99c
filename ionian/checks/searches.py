"""The searches of one check: of the given scope, of the spec's list, and with other switches."""

from collections.abc import Callable
from contextlib import nullcontext
from dataclasses import replace

from ionian.checks.findings import Findings
from ionian.checks.listener import Listener
from ionian.checks.request import CheckRequest
from ionian.model_check.checking import default_check
from ionian.model_check.checking.check import check
from ionian.model_check.checking.default_check import DefaultCheckResult
from ionian.model_check.checking.rule_coverage import may_test_more, untested_in_all
from ionian.model_check.checking.scope_plan import nearest_allowed, plan_for
from ionian.model_check.checking.switch_settings import SwitchPlan, plan_switches
from ionian.model_check.checking.thorough import ThoroughResult, check_thoroughly
from ionian.model_check.explore.common import effort
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.prove.on_demand import prover
from ionian.model_check.shared.verdicts.verdict import properties_of, words_of_start
from ionian.model_check.shared.words.caveats import Caveat
from ionian.model_check.shared.words.wording import listed
from ionian.platforms.progress import begin_part
from ionian.shipped_proofs.of_a_spec import has_proof
from ionian.spec.language import IonianError, Protocol, Scope


class Searches:
    """They have the same settings, and tell the listener how far they are.

    `after_the_first` is called before each further search.
    """

    def __init__(
        self,
        request: CheckRequest,
        listener: Listener,
        after_the_first: Callable[[], None] = lambda: None,
    ) -> None:
        self._request = request
        self._listener = listener
        self._after_the_first = after_the_first
        self._passed: list[Result] = []
        self._count = 0

    def one_scope(self) -> Result:
        """Search the request's scope. If no size has selected it, say what is left out."""
        request = self._request
        with self._listener.stage(request.protocol):
            result = self._search(1, request.protocol)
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

    def planned(self) -> DefaultCheckResult:
        """Search the default scope, and the further small ones."""
        request = self._request
        plan = plan_for(request.protocol, is_question=bool(request.claims), needs=self._needs)
        scope_list = ScopeList.of(type(request.protocol))

        def search(sized: Protocol) -> Result:
            is_first = not self._count
            if is_first or request.claims or may_test_more(scope_list, sized.scope, self._passed):
                return self._search(len(plan.scopes), sized)
            result = self._search(len(plan.scopes), sized, evidence=False)
            return replace(result, untested_rules=untested_in_all(scope_list, []) if result else ())

        with self._listener.stage(request.protocol):
            return default_check.search_plan(request.protocol, plan, search)

    def thorough(self) -> ThoroughResult:
        """Search the spec's `thorough_scopes`."""
        protocol = self._request.protocol
        count = len(ScopeList.of(type(protocol)).entries)

        def search(sized: Protocol) -> Result:
            with self._listener.stage(sized):
                return self._search(count, sized)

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

    def bounded(self, scope: Scope) -> Result:
        """Search one more scope, with the effort of a listed one."""
        sized = self._at(scope)
        try:
            with effort.only((effort.limit(default_check.MAX_SECONDS),)):
                return self._search(1, sized, evidence=False)
        except IonianError as error:
            default_check.name_the_scope(error, sized)
            raise

    def _search(self, count: int, sized: Protocol, *, evidence: bool = True) -> Result:
        request = self._request
        self._count += 1
        # What holds for a witness is its negation, so "1 holds" would suggest the wrong answer.
        passed = 0 if request.is_witness else len(self._passed)
        self._listener.scope_begins(self._count, max(count, self._count), passed)
        begin_part()
        if self._count > 1:
            self._after_the_first()
        settings = {"prover": prover, "progress": self._listener.progress, **request.settings}
        settings["needs_witnesses"] = False
        if request.claims or not evidence:
            settings["rule_evidence"] = False
        if request.only_safety:
            settings["properties"] = properties_of(sized)
        limit = request.effort
        with nullcontext() if limit is None else effort.only((effort.limit(limit),)):
            result = check(sized, **settings)
        if result:
            self._passed.append(result)
        return result
