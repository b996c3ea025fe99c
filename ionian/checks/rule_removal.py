"""The verdict of `break`: whether each rule of a protocol is necessary.

A violation without a rule shows that the rule is necessary only if the protocol is right with it.
So each counterexample is replayed with the rule in force. A new or edited spec may also be wrong in
another way, so it is searched with all its rules, for a short time.
"""

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field, replace
from typing import Any

from ionian.checks.check_spec import check_spec
from ionian.checks.request import CheckRequest
from ionian.language.unedited import is_unedited
from ionian.model_check.checking.several_scopes import way_out
from ionian.model_check.explore.common import effort
from ionian.model_check.explore.common.contract import Progress
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.rule_removal.experiments import (
    Experiment,
    RemovalResult,
    run_experiment,
    search_all,
)
from ionian.model_check.shared.verdicts.no_effect import unused_declarations
from ionian.model_check.shared.verdicts.verdict import BaseResult, as_json
from ionian.model_check.shared.words.caveats import Caveat, naming
from ionian.model_check.shared.words.wording import counted
from ionian.spec.language import Protocol, Scope

SECONDS_WITH_ALL_RULES = 10.0
"""Nominal seconds for each scope. A search that finds nothing may otherwise take hours."""


@dataclass
class Removals(BaseResult):
    """The results of some experiments. It `holds` if each of their rules is necessary."""

    protocol: type[Protocol]
    chosen: list[Experiment]
    found: list[RemovalResult] = field(default_factory=list)
    intact: dict[Scope, Result] = field(default_factory=dict)
    """The searches with all rules."""
    objections: tuple[Caveat, ...] = field(default=(), kw_only=True)
    """What those of a plain check reach too little."""

    def run(
        self,
        experiment: Experiment,
        workers: int,
        engine: str,
        progress: Callable[[Progress], None],
    ) -> RemovalResult:
        """Run an experiment, and record its result."""
        removal = run_experiment(self.protocol, experiment, workers, progress, engine)
        self.add(removal, workers, engine, progress)
        return removal

    def add(
        self,
        removal: RemovalResult,
        workers: int,
        engine: str,
        progress: Callable[[Progress], None],
    ) -> None:
        """Record a result.

        If it is the first violation in its scope, search there with all rules.
        """
        self.found.append(removal)
        experiment = removal.experiment
        if removal.result.trace is None or removal.with_the_rule is not None:
            return
        if not is_unedited(self.protocol.ir.place.file) and experiment.scope not in self.intact:
            intact = self.protocol(experiment.scope)
            for_all_properties = replace(experiment, properties=None)
            with effort.only((effort.limit(SECONDS_WITH_ALL_RULES),)):
                result = search_all(intact, for_all_properties, workers, progress, engine)
            self.intact[experiment.scope] = result

    def search_default_scopes(
        self, workers: int, engine: str, progress: Callable[[Progress], None]
    ) -> None:
        """Search the scopes of a plain `check` with all rules.

        A rule's scope is just large enough for that rule, so it may be too small for a new bug.
        """
        spec = self.protocol
        if is_unedited(spec.ir.place.file) or spec.default_scope is None:
            return
        if self.violated is not None or self.is_interrupted:
            return
        settings = {"engine": engine, "workers": workers, "progress": progress}
        request = CheckRequest(
            spec=spec,
            protocol=spec(),
            has_sizes=False,
            settings=settings | {"prover": None, "rule_evidence": False},
            proves=False,
            only_safety=True,
            effort=SECONDS_WITH_ALL_RULES,
            in_this_process=True,  # a caller's script may lack the guard that a spawn needs
        )
        checked = check_spec(request)
        self.intact |= {each.origin.scope: each for each in checked.searches}
        self.objections = checked.shortfalls
        if checked.stopped == "interrupted" and not self.is_interrupted:
            raise KeyboardInterrupt

    @property
    def violated(self) -> Result | None:
        """A violation of the protocol with all its rules, if one was found."""
        found = (*(removal.with_the_rule for removal in self.found), *self.intact.values())
        return next(
            (result for result in found if result is not None and result.trace is not None), None
        )

    @property
    def is_interrupted(self) -> bool:
        """Whether Ctrl-C has ended a search."""
        searches = (*(removal.result for removal in self.found), *self.intact.values())
        return any(result.stopped == "interrupted" for result in searches)

    @property
    def verdict(self) -> str:
        """`violated` if a rule is not necessary, or if the protocol is wrong with all its rules."""
        if self.violated is not None or any(removal.result for removal in self.found):
            return "violated"
        return "inconclusive" if any(c.effect == "not_green" for c in self.caveats) else "holds"

    @property
    def caveats(self) -> tuple[Caveat, ...]:
        """All that the verdict does not cover."""
        if (violated := self.violated) is not None:
            return way_out(violated.origin.protocol) if violated.origin.protocol else ()
        unused = unused_declarations(self.protocol, self.protocol.ir)
        return (*self._undecided(), *self.objections, *unused)

    def _undecided(self) -> Iterator[Caveat]:
        if untried := len(self.chosen) - len(self.found):
            yield Caveat(
                "skipped", f"interrupted: {counted(untried, 'rule')} not tried", effect="not_green"
            )
        unknown = (
            removal.rule for removal in self.found if removal.result.verdict == "inconclusive"
        )
        yield from naming("skipped", "not known", unknown, effect="not_green")
        for scope, result in self.intact.items():
            if result.stopped:
                found = f"the spec holds with all rules at {scope} (stopped: {result.stopped})"
                yield Caveat(
                    "assumed",
                    f"assumed: {found}",
                    effect="not_green" if self.is_interrupted else "note",
                )

    def to_json(self) -> dict[str, Any]:
        """The verdict, and a row for each rule."""
        parts = {"verdict": self.verdict, "rules": self.found, "with_all_rules": self.violated}
        found: dict[str, Any] = as_json({**parts, "caveats": self.caveats})
        return found
