"""The work of one `ionian check`, with its progress: the searches, the proof and further walks."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from functools import partial
from typing import Any

from rich.console import Console

from ionian.cli.model_checking.long_check import quicker_commands
from ionian.cli.model_checking.thorough import has_explicit_sizes, options_of_one_search
from ionian.cli.shared.long_search import naming_native_options
from ionian.model_check.checking.answers import Checked
from ionian.model_check.checking.check import check, request_for, search_for_witnesses
from ionian.model_check.checking.default_check import DefaultCheckResult, search_plan
from ionian.model_check.checking.proof_outcome import ProofAttempt
from ionian.model_check.checking.rule_coverage import may_test_more, untested_in_all
from ionian.model_check.checking.scope_plan import plan_for
from ionian.model_check.checking.several_scopes import add_proof, add_walks, needs_walks
from ionian.model_check.checking.thorough import ThoroughResult, check_thoroughly
from ionian.model_check.checking.vacuity import Demands, unless_vacuous
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.prove.on_demand import prover
from ionian.model_check.shared.loading.conditions import Claim
from ionian.model_check.shared.words.caveats import Caveat
from ionian.model_check.shared.words.wording import listed
from ionian.platforms.progress import begin_part, display
from ionian.report.model_checking.search_progress import SearchLine, print_long_check
from ionian.report.model_checking.several_scopes import Shown, print_before_walks
from ionian.report.model_checking.thorough import print_scope_row
from ionian.report.shared.printing import console
from ionian.shipped_proofs.beside_a_check import has_proof, proving
from ionian.spec.language import Protocol

_FOR_ALL_PARTS = ("workers", "max_time", "max_memory", "max_depth", "properties", "constraints")


class Searches:
    """The searches of one command. They have the same settings, and show their progress.

    `spec` is the class without the claims of a question.
    """

    def __init__(
        self, spec: type[Protocol], claims: tuple[Claim, ...], stats: bool, **settings: Any
    ) -> None:
        self.shown = Shown()
        self._spec = spec
        self._claims = claims
        self._stats = stats
        self._settings = settings
        self._line = SearchLine()
        self._results: list[Result] = []
        self._attempt: ProofAttempt | None = None
        self._is_witness = any(claim.condition.kind == "witness" for claim in claims)
        # For a witness, an early VIOLATED would mean yes.
        self._display = partial(
            display, console(stderr=True), self._line.text, with_verdict=not self._is_witness
        )

    def run(self, protocol: Protocol, *, thorough: bool, strict: bool, proves: bool) -> Checked:
        """Do all the work. The result does not pass if the searches have reached too little."""
        has_sizes = has_explicit_sizes()
        found: Checked
        if thorough or not (has_sizes or options_of_one_search(protocol)):
            found = self._several_scopes(protocol, thorough=thorough, proves=proves)
        else:
            found = self._one_scope(protocol)
        if self._is_witness:  # "not reached" is then still the right answer
            return found
        demands = Demands(has_sizes=has_sizes, strict=strict)
        with self._display(continues=True):
            return unless_vacuous(found, self._results, search_for_witnesses, demands)

    def _one_scope(self, protocol: Protocol) -> Result:
        notice = partial(print_long_check, quicker_commands(protocol, self._claims))
        with self._display(if_long=notice):
            result = self._search(1, protocol)
        if has_explicit_sizes() or protocol.default_scope is None:
            return result
        plan = plan_for(protocol, is_question=bool(self._claims))
        parts = ["no further scopes"] * bool(plan.scopes[1:])
        parts += ["no proof"] * (has_proof(self._spec) and not self._claims)
        if not parts:
            return result
        options = listed(options_of_one_search(protocol))
        what = f"with {options}, a check has one scope: {listed(parts)}"
        return replace(result, objections=(Caveat("skipped", what, routine=True),))

    def _several_scopes(self, protocol: Protocol, *, thorough: bool, proves: bool) -> Checked:
        asked = Options(**{name: self._settings[name] for name in _FOR_ALL_PARTS})
        options = request_for(protocol, replace(asked, deadlock=True)).options
        with self._proving(protocol, options, proves) as attempt:
            self._attempt = attempt
            found = self._thorough(protocol) if thorough else self._planned(protocol, options)
            if attempt is not None:
                with self._display(continues=True):
                    self._line.enter_task("proving the spec for any size")
                    add_proof(found, attempt)
        if attempt is not None and self._settings["walks"] and needs_walks(found):
            print_before_walks(console(), found, stats=self._stats, shown=self.shown)
            with self._display(continues=True):
                add_walks(found, options, self._show_walks)
        if isinstance(found, DefaultCheckResult) and found.is_one_search:
            return found.first
        return found

    @contextmanager
    def _proving(
        self, protocol: Protocol, options: Options, proves: bool
    ) -> Iterator[ProofAttempt | None]:
        if not proves:
            yield None
            return
        with proving(self._spec, protocol.without, options, show=self._show_proof) as attempt:
            yield attempt

    def _show_proof(self, discharged: int, count: int) -> None:
        self._line.enter_task(f"proving the spec for any size: {discharged} of {count} obligations")

    def _show_walks(self, share: float) -> None:
        self._line.enter_task(f"random walks in larger scopes: {share:.0%} begun")

    def _planned(self, protocol: Protocol, options: Options) -> DefaultCheckResult:
        needs = (*(options.properties or ()), *options.constraints)
        plan = plan_for(protocol, is_question=bool(self._claims), needs=needs)
        scope_list = ScopeList.of(type(protocol))

        def search(sized: Protocol) -> Result:
            passed = [result for result in self._results if result]
            if not self._results or self._claims or may_test_more(scope_list, sized.scope, passed):
                return self._search(len(plan.scopes), sized)
            result = self._search(len(plan.scopes), sized, evidence=False)
            return replace(result, untested_rules=untested_in_all(scope_list, []) if result else ())

        notice = partial(print_long_check, quicker_commands(protocol, self._claims))
        with self._display(if_long=notice):
            return search_plan(protocol, plan, search)

    def _thorough(self, protocol: Protocol) -> ThoroughResult:
        """Search the spec's `thorough_scopes`, and print a row after each."""
        count = len(ScopeList.of(type(protocol)).entries)
        has_advised = False

        def advise(commands: list[str], out: Console) -> None:
            nonlocal has_advised
            if not has_advised:
                print_long_check(commands, out)
            has_advised = True

        def search(sized: Protocol) -> Result:
            notice = partial(advise, quicker_commands(sized, self._claims))
            # The line must be gone before a row is printed.
            with self._display(continues=bool(self._results), if_long=notice):
                return self._search(count, sized)

        if self._claims:  # the rows are about rules
            return check_thoroughly(protocol, search)
        return check_thoroughly(protocol, search, partial(print_scope_row, console()))

    def _search(self, count: int, sized: Protocol, *, evidence: bool = True) -> Result:
        # What holds for a witness is its negation, so "1 holds" would suggest the wrong answer.
        passed = 0 if self._is_witness else sum(map(bool, self._results))
        position = len(self._results) + 1
        self._line.enter_scope(position, max(count, position), passed)  # a fallback adds a search
        begin_part()
        if self._attempt is not None and self._results:
            self._attempt.use_idle_time()
        with naming_native_options():
            result = check(
                sized,
                progress=self._line.update,
                prover=prover,
                rule_evidence=evidence and not self._claims,
                needs_witnesses=False,
                **self._settings,
            )
        self._results.append(result)
        return result
