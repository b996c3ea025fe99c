"""Removes each safety rule in turn, to find which property then fails, and after how many steps.

For a shipped spec, `spec/rules/` names a search for each rule. CPython replays each violation step
by step.

The length is the shortest at this scope or, with constraints, the shortest within them. Covering
visits far fewer states and needs no constraints, but its counterexamples may be longer.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from ionian.language import ir
from ionian.language.declarations.switches import switches_for
from ionian.language.unedited import is_unedited
from ionian.language.values import rule_id
from ionian.language.values.context import QuorumSystem
from ionian.model_check.checking.check import check
from ionian.model_check.explore.common.contract import Progress
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.explore.prepare.reduction.messages import is_eager_by_default
from ionian.model_check.rule_removal.distinct_values import with_distinct_values
from ionian.model_check.rule_removal.fewer_actions import with_actions, without_needless_steps
from ionian.model_check.shared.running.evaluation import outcome
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.model_check.shared.verdicts.verdict import as_json, confirm, properties_of, violation
from ionian.platforms.engine_lock import exclusive
from ionian.spec.language import IonianError, Protocol, Scope, State, ThoroughScope
from ionian.spec.rules import BY_SPEC, Search


@dataclass(frozen=True)
class Experiment:
    """A rule to remove, and the scope of the search. `quorums` replace majorities.

    `properties` limits the check if removing the rule violates a less important property first.
    """

    rule: str
    scope: Scope
    constraints: tuple[str, ...] = ()
    properties: tuple[str, ...] | None = None
    quorums: Mapping[str, QuorumSystem] | None = None
    cover: bool = False
    actions: tuple[str, ...] = ()
    """The only actions that the search takes; empty for all."""
    boxes: bool = False
    """Whether a search with covering keeps boxes, where it can."""


@dataclass(frozen=True)
class RemovalResult:
    """The result of an experiment. `rule` is written as in the spec."""

    rule: str
    experiment: Experiment
    result: Result
    with_the_rule: Result | None = None
    """The counterexample's steps with the rule in force, if they still violate the property."""

    @property
    def length(self) -> int:
        """The number of steps of the counterexample; 0 if there is none."""
        return len(self.result.trace.steps) if self.result.trace is not None else 0

    @property
    def seconds(self) -> float:
        """The seconds for compiling and exploring."""
        return self.result.compile_seconds + self.result.seconds

    def to_json(self) -> dict[str, Any]:
        """The row as JSON values."""
        figures = {
            name: getattr(self.result, name)
            for name in ("verdict", "distinct_states", "boxes", "trace", "caveats")
        }
        asked = {
            "rule": self.rule,
            "scope": dict(self.experiment.scope.sizes),
            "constraints": self.experiment.constraints,
        }
        asked |= {"actions": self.experiment.actions} if self.experiment.actions else {}
        asked["quorums"] = dict(self.result.origin.quorums)
        shown = self.result.trace.origin.scope.sizes if self.result.trace is not None else None
        return {
            **as_json({**asked, **figures, "trace_scope": shown}),
            "property": self.result.property or None,
            "length": self.length,
            "seconds": self.seconds,
        }


def _experiment(rule: str, search: Search) -> Experiment:
    return Experiment(
        rule,
        search.scope,
        search.constraints,
        search.properties,
        search.quorums,
        search.cover,
        search.actions,
    )


EXPERIMENTS: dict[str, tuple[Experiment, ...]] = {
    spec: tuple(_experiment(rule.name, rule.breaks_at) for rule in rules if rule.breaks_at)
    for spec, rules in BY_SPEC.items()
}
"""For each shipped spec: the searches that its rules' records name."""


def experiments_for(protocol: type[Protocol]) -> tuple[Experiment, ...]:
    """An experiment for each rule. Raises IonianError if there are no rules.

    An unedited shipped spec has its recorded ones. Any other spec removes a rule at its entry in
    `thorough_scopes`, else as recorded for a spec of its name, and else at the default scope.
    """
    recorded = EXPERIMENTS.get(protocol.__name__, ())
    if recorded and is_unedited(protocol.ir.place.file):
        return recorded
    if not protocol.ir.rules:
        raise IonianError(
            f"{protocol.ir.name} has no named rules to remove; name a guard: "
            'require(condition, rule="...")'
        )
    scope = protocol.default_scope
    if scope is None:
        raise IonianError(
            f"{protocol.ir.name} has no default scope; give it one: default_scope = Scope(...)"
        )
    scope_list = ScopeList.of(protocol).with_initial_states()
    fitting = {rule_id(each.rule): each for each in recorded if _fits(each, protocol)}
    found = []
    for rule, name in protocol.ir.rules:
        known = fitting.pop(rule, None)
        if known and not scope_list.showing([rule]):
            found.append(known)
            continue
        entry = scope_list.showing([rule]) or ThoroughScope(
            scope.replace(**switches_for(protocol.ir, rule, scope))
        )
        cover = is_eager_by_default(protocol(entry.scope)) and not entry.unreduced
        found.append(Experiment(name, entry.scope, cover=cover))
    # An assumption has no guard. Any other record that is left is that of a deleted rule.
    assumed = {rule.name for rule in BY_SPEC.get(protocol.__name__, ()) if rule.is_assumption}
    return (*found, *(each for each in fitting.values() if each.rule in assumed))


def _fits(experiment: Experiment, protocol: type[Protocol]) -> bool:
    """Whether an edited spec still has all that a recorded experiment names."""
    try:
        spec = protocol(experiment.scope, quorums=experiment.quorums).ir
    except IonianError:
        return False
    named = {*experiment.constraints, *experiment.actions, *(experiment.properties or ())}
    named -= {action.name for action in spec.actions}
    return named <= {claim.name for claim in spec.properties}


def with_covering(protocol: type[Protocol], experiment: Experiment, cover: bool) -> Experiment:
    """The experiment with or without covering.

    With covering, a rule that one of the `thorough_scopes` shows needs no constraints.
    """
    entry = ScopeList.of(protocol).showing([rule_id(experiment.rule)])
    if cover and entry is not None and entry.scope == experiment.scope:
        return replace(experiment, cover=True, constraints=())
    return replace(experiment, cover=cover)


@exclusive
def run_experiment(
    protocol: type[Protocol],
    experiment: Experiment,
    workers: int = 1,
    progress: Callable[[Progress], None] | None = None,
    engine: str = "native",
) -> RemovalResult:
    """Search the protocol without the rule, breadth-first.

    Symmetry is used if the quorums allow it.

    The scopes have few values, which keeps the searches small. The counterexample has a new value
    for each free choice.
    """
    # "quorums intersect" is an assumption, and only the quorum system takes it away.
    is_assumption = experiment.quorums and rule_id(experiment.rule) not in dict(protocol.ir.rules)
    removed = () if is_assumption else (experiment.rule,)
    broken = protocol(experiment.scope, without=removed, quorums=experiment.quorums)
    searched = with_actions(broken, experiment.actions) if experiment.actions else broken
    result = search_all(searched, experiment, workers, progress, engine)
    result = replace(result, bounds=replace(result.bounds, actions=experiment.actions))
    if experiment.actions and result.trace is not None:
        shorter = without_needless_steps(broken, result.trace)
        trace, explanation = confirm(broken, result.property, shorter)
        result = replace(result, origin=Origin.of(broken), trace=trace, explanation=explanation)
    with_the_rule = _with_the_rule(protocol(experiment.scope), result)
    if result.trace is not None and result.explanation is not None and result.trace.loop is None:
        trace, explanation = with_distinct_values(broken, result.trace, result.explanation)
        result = replace(result, trace=trace, explanation=explanation)
    written = dict(protocol.ir.rules).get(rule_id(experiment.rule), experiment.rule)
    return RemovalResult(written, experiment, result, with_the_rule)


def search_all(
    protocol: Protocol,
    experiment: Experiment,
    workers: int,
    progress: Callable[[Progress], None] | None,
    engine: str,
    max_time: float | None = None,
) -> Result:
    """Search a protocol within the bounds of an experiment: for safety, then for liveness."""
    search = partial(
        check,
        protocol,
        engine=engine,
        workers=workers,
        progress=progress,
        max_time=max_time,
        rule_evidence=False,
        needs_witnesses=False,
    )
    safety = experiment.properties or properties_of(protocol)
    result = search(
        symmetry=not experiment.quorums,
        cover=experiment.cover,
        boxes=experiment.cover and experiment.boxes,
        constraints=experiment.constraints,
        properties=safety,
    )
    if result and (
        temporal := tuple(p.name for p in protocol.ir.properties if p.kind in ir.TEMPORAL)
    ):
        # The rule may serve liveness, which needs a search without symmetry.
        return search(constraints=experiment.constraints, properties=temporal)
    return result


def _with_the_rule(intact: Protocol, result: Result) -> Result | None:
    """The result for the protocol with all rules, if the same steps violate the property there."""
    found = result.trace
    if (
        found is None
        or found.loop is not None
        or found.initial not in intact.initial_states(any_history=True)
    ):
        return None
    trace = Trace(Origin.of(intact), found.initial)
    for step, _ in found.steps:
        state = trace.states[-1]
        is_offered = step in intact.choices(intact.ir.action(step.action), state)
        after = outcome(intact, state, step) if is_offered else None
        if not isinstance(after, State):
            return None
        trace = replace(trace, steps=(*trace.steps, (step, after)))
    explanation = violation(intact, found.violates, trace)
    if explanation is None:
        return None
    return replace(
        result,
        origin=trace.origin,
        trace=replace(trace, violates=found.violates),
        explanation=explanation,
    )
