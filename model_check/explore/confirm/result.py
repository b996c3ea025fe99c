"""The result of a search, with its caveats: what it never reached, and what it left out."""

from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any

from ionian.language.declarations.scope_sizes import sort_option
from ionian.language.errors import shown_place
from ionian.model_check.explore.common.contract import Outcome
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.explore.common.stages import Cause
from ionian.model_check.explore.common.witness_scopes import known_parent
from ionian.model_check.explore.saved.properties import unsaved_caveats
from ionian.model_check.shared.loading.conditions import nothing_found
from ionian.model_check.shared.running.evaluation import DEADLOCK
from ionian.model_check.shared.running.fairness import Fairness, fair_actions
from ionian.model_check.shared.running.history import unevaluated_updates
from ionian.model_check.shared.running.scope_bounds import sorts_passed, unchecked_runs
from ionian.model_check.shared.running.trace import scope_option
from ionian.model_check.shared.verdicts.gate import NO_PROPERTY, Grounds, no_step
from ionian.model_check.shared.verdicts.no_effect import misspelled_settings
from ionian.model_check.shared.verdicts.spec_caveats import unasked
from ionian.model_check.shared.verdicts.verdict import Bounds, EngineResult
from ionian.model_check.shared.words.caveats import NOT_COVERED, Caveat, naming
from ionian.model_check.shared.words.shown import Shown
from ionian.model_check.shared.words.wording import counted
from ionian.spec.language import Protocol, Scope

LARGER_SCOPES = "larger scopes"
UNAUDITED = Caveat("skipped", "no audit: one state would take CPython too long")
_NO_RUN = "no run was found that reaches"
_TO_DECIDE = "--no-rounds decides whether there is one, but may take far longer"
_LIVENESS_NEEDS = "liveness needs a search without --max-depth, --constraint and --from"


@dataclass(frozen=True)
class Fallback:
    """A search that gave no verdict, so that the next one was tried."""

    search: str
    cause: Cause
    reason: str


@dataclass(kw_only=True, repr=False)
class Result(EngineResult, Outcome, Shown):
    """The result of a check, within `origin.scope` and `bounds`.

    `depth` is the number of steps from an initial state to the deepest level. `witnesses` has the
    depth at which each witness was first reached, or None. `properties` lists what was checked.
    """

    engine: str
    symmetry: bool
    eager: bool
    cover: bool = False
    """Whether covering was used. Depths then count only the steps that do more than send."""
    properties: tuple[str, ...] = ()
    bounds: Bounds = field(default_factory=Bounds)
    ignored: tuple[str, ...] = ()
    """The history variables that did not tell states apart, because no checked property
    reads them.
    """
    needs_history: str = ""
    """A property that fails in a run in which unread history needs a key beyond the scope."""
    checked: tuple[str, ...] = ()
    """The properties or the mapping that count for the gate. The type invariant counts only if it
    was asked for.
    """
    not_checked: tuple[str, ...] = ()
    """The temporal properties that the bounds of the search exclude. The verdict names them."""
    steps_before_start: int = 0
    """The length of the given run at whose end the search began. A counterexample includes it."""
    asked_scope: Scope | None = None
    """The scope that the caller named beside the protocol, if any."""

    search = "breadth-first"
    """The order of every search."""
    untested_rules: tuple[str, ...] = ()
    """For a passing check of a spec with `thorough_scopes`: the rules not in `tested_rules`."""
    tested_rules: tuple[str, ...] = ()
    """The rules for which a run within this check violates a property once the rule is removed."""
    unfair: tuple[str, ...] = ()
    """The actions whose fairness was ignored."""
    is_unaudited: bool = False
    """Whether the audit was left out, because one state would take CPython too long."""
    no_boxes: str = ""
    """Why the search went state by state, although boxes were asked for."""
    no_rounds: str = ""
    """Why a large search over boxes did not go round by round."""
    rounds_fix: str = field(default="", kw_only=True)
    """What the user can write so that it does. Empty if no edit is known to help."""
    proved: tuple[str, ...] = ()
    """The properties that Z3 has proved from the invariants, so that the search left them out."""
    certified_properties: tuple[str, ...] = ()
    """The properties in the certificate. With `proved`, they are all the safety properties."""
    fallbacks: tuple[Fallback, ...] = ()
    """The searches that were tried before the one that has answered."""
    abandoned_seconds: float = 0.0
    """The time that these have taken."""
    other_seconds: float = 0.0
    """The rest of the time on the check's clock: for analyses, audits, witnesses and evidence."""
    unused_reductions: tuple[str, ...] = ()
    """For a search that was stopped: the options that would have made it smaller."""
    unsaved: tuple[str, ...] = field(default=(), kw_only=True)
    """The properties that a resumed search has left out, because it was saved without them."""

    def grounds(self) -> Grounds:
        """What the search did, for the gate."""
        return self._grounds

    def __setattr__(self, name: str, value: object) -> None:
        """Every `bool(result)` needs the grounds, so they are kept until a field changes."""
        vars(self).pop("_grounds", None)
        super().__setattr__(name, value)

    @cached_property
    def _grounds(self) -> Grounds:
        return Grounds(
            judged=self.distinct_states,
            unit="state",
            has_initial_state=self.distinct_states > 0,
            checked=self.checked,
            unjudged=self.endless_ends if self.unjudged is None else 0,
            asked=self.asked_scope or self.origin.scope,
            searched=self.origin.scope,
            caveats=(*obstacles(self), *self.notes()),
        )

    def notes(self) -> Iterator[Caveat]:
        """The caveats of the search that still allow a passing verdict."""
        yield from unreached(self)
        yield from cut_short(self)
        yield from runs_beyond(self)
        yield from never_taken(self)
        yield from extent(self)
        if self.origin.protocol is not None:
            yield from unchecked(self, self.origin.protocol)

    def context(self) -> tuple[Caveat, ...]:
        """Also the unused reductions, or the fairness that a liveness counterexample lacks."""
        if self.trace is None and self.stopped and not self.stopped_in_audit:
            return (*lost_reductions(self), *super().context())
        if self.trace is None or self.trace.loop is None or self.origin.protocol is None:
            return super().context()
        return (*fairness_hints(self.origin.protocol), *super().context())

    def so_far(self) -> str:
        """What a search that was stopped has shown."""
        nothing = nothing_found(self.origin.protocol)
        if self.stopped_in_audit and self.certify_seconds:
            return f"the search found {nothing}, but its certification did not finish"
        if self.stopped_in_audit:
            return f"the search found {nothing}, but its audit by CPython did not finish"
        return f"{nothing} so far" if self.distinct_states else "nothing was checked yet"

    @property
    def total_seconds(self) -> float:
        """The time of the whole check."""
        answering = self.compile_seconds + self.seconds + self.certify_seconds
        return self.abandoned_seconds + answering + self.other_seconds

    @property
    def found_by_walk(self) -> bool:
        """Whether a random walk has found the counterexample. It may then not be the shortest."""
        return self.trace is not None and self.violation is not None and self.violation.by_walk

    @property
    def audited_states(self) -> int:
        """The number of states in which CPython has repeated the work of compiled code."""
        return len(self.sample) if self.engine == "native" else 0

    @property
    def collision_chance(self) -> float:
        """The probability of a fingerprint collision, which can hide a state.

        It is 0 if states were compared in full.
        """
        return (
            0.0
            if self.exact
            else min(1.0, self.distinct_states**2 / 2.0 ** (self.fingerprint_bits + 1))
        )

    def to_json(self) -> dict[str, Any]:
        """The whole result as JSON values."""
        figures = (
            "distinct_states",
            "generated_states",
            "depth",
            "seconds",
            "compile_seconds",
            "certify_seconds",
            "memory",
            "collision_chance",
            "scope_ends",
            "endless_ends",
        )
        asked = (
            "engine",
            "search",
            "symmetry",
            "eager",
            "cover",
            "boxes",
            "loose",
            "no_boxes",
            "rounds",
            "no_rounds",
            "diagrams",
            "no_diagrams",
            "fallbacks",
            "depths_are_bounds",
            "ignored",
            "unfair",
            "bounds",
            "properties",
        )
        found = (
            "explanation",
            "trace",
            "found_by_walk",
            "coverage",
            "witnesses",
            "vacuous",
            "needs_history",
            "proved",
            "warnings",
        )
        gate = (
            "objection",
            "not_checked",
            "unjudged",
            "hidden",
            "audited_states",
            "cross_checked",
            "certified",
            "certified_properties",
            "not_certified",
            "untested_rules",
        )
        return self.select(
            *asked, "verdict", "stopped", *figures, *found, *gate, property=self.property or None
        )


def obstacles(result: Result) -> Iterator[Caveat]:
    """What rules out a passing verdict, each with its fix."""
    if result.unjudged is not None:
        found = f"{result.unjudged.violates} fails in the run above"
        fix = "raise the scope, or let a guard bound that action"
        yield Caveat(
            "skipped",
            f"{found}, but a fair action would leave the scope there",
            (),
            fix,
            "not_green",
        )
    if set(result.checked) <= {DEADLOCK}:
        yield from naming(
            "skipped", "not checked", result.not_checked, _LIVENESS_NEEDS, "not_green"
        )
    if not result.checked:
        yield Caveat("skipped", NO_PROPERTY, (), "mark one with @invariant", "not_green")
    has_moved = result.generated_states or any(count.enabled for count in result.coverage.values())
    if result.distinct_states and not has_moved and result.bounds.max_depth != 0:
        yield no_step(result.bounds.constraints, _raising(result, result.left_scope))


def lost_reductions(result: Result) -> Iterator[Caveat]:
    """What would have made a search smaller that has not finished."""
    what = "reductions that would apply, and were not used"
    fix = "they replace the decision diagrams" if result.diagrams else ""
    yield from naming("switched_off", what, result.unused_reductions, fix, routine=True)
    if result.rounds_fix:
        found = f"the search could not go round by round: {result.no_rounds}"
        yield Caveat("switched_off", found, fix=f"instead, {result.rounds_fix}")


def unreached(result: Result) -> Iterator[Caveat]:
    """The caveats that weaken a verdict, so that `assert_holds` must be told to allow them."""
    blocked = _blocked(result)
    witnesses = [name for name, depth in result.witnesses.items() if depth is None]
    witnesses = [name for name in witnesses if name not in result.unsaved]
    larger = _larger_scope(result)
    if result.rounds:
        yield from naming("never_reached", _NO_RUN, witnesses, _TO_DECIDE, "fails_assertion")
        return
    lost = lost_witnesses(result)
    for what, names, fix in (
        ("never possible in this scope", blocked, _raising(result, set(blocked))),
        ("never reached", lost, after_a_loss(result)),
        ("never reached", [name for name in witnesses if name not in lost], larger),
        ("first condition never true", result.vacuous, larger),
    ):
        yield from naming("never_reached", what, names, fix, "fails_assertion")


def is_restricted(result: Result) -> bool:
    """Whether an option explains why a search misses a witness."""
    bounds = result.bounds
    if bounds.max_depth is not None and result.depth < bounds.max_depth:
        bounds = replace(bounds, max_depth=None)  # it has cut off no run
    return bool(bounds or result.origin.without or result.origin.quorums)


def lost_witnesses(result: Result) -> list[str]:
    """The witnesses that a search has missed, although the shipped spec reaches them there."""
    protocol = result.origin.protocol
    parent = None if protocol is None or is_restricted(result) else known_parent(protocol)
    missed = (name for name, depth in result.witnesses.items() if depth is None)
    known = () if parent is None else parent.witnesses
    return [name for name in missed if name in known and name not in result.unsaved]


def after_a_loss(result: Result) -> str:
    """The advice for `lost_witnesses`. Only a size that the shipped spec lacks may be too small."""
    protocol = result.origin.protocol
    parent = None if protocol is None else known_parent(protocol)
    if parent is None:
        return ""
    new = [name for name in exceeded_sizes(result, result.left_scope) if name not in parent.sizes]
    known = f"reachable in the original {parent.name} with these sizes"
    return "; ".join(filter(None, [known, _advice(new)]))


def _larger_scope(result: Result) -> str:
    """The advice to raise the sizes that may keep a state from being reached."""
    protocol, sizes = result.origin.protocol, result.origin.scope.sizes
    if protocol is None:
        return ""
    if result.depth == result.bounds.max_depth:
        return "raise --max-depth"
    names = [name for name in sizes if name not in dict(protocol.ir.switches)]
    usual = (protocol.default_scope or Scope()).sizes
    # A default scope is meant to reach everything, so a smaller size is the first suspect.
    suspects = [name for name in names if sizes[name] < usual.get(name, 0)]
    exceeded = exceeded_sizes(result, result.left_scope)
    if not suspects and exceeded:
        # No step can exceed an unordered sort, but a state may still need more of its elements.
        sorts = protocol.sort_names()
        suspects = [*exceeded, *(n for n in names if n in sorts and not sorts[n].ordered)]
    elif not suspects and not result.bounds:  # in a bounded search, the bounds are the likely cause
        suspects = names
    return _advice(suspects)


def cut_short(result: Result) -> tuple[Caveat, ...]:
    """The temporal properties that bounds exclude. If they are all there is, nothing passes."""
    names = result.not_checked if set(result.checked) - {DEADLOCK} else ()
    return naming("skipped", "not checked in a bounded search", names)


def runs_beyond(result: Result) -> Iterator[Caveat]:
    """The infinite runs that a liveness verdict does not cover."""
    if result.temporal and result.origin.protocol is not None:
        yield from unchecked_runs(result.origin.protocol.ir, result.left_scope)


def never_taken(result: Result) -> tuple[Caveat, ...]:
    """The actions whose guards were never true."""
    idle = (name for name, count in result.coverage.items() if not count.enabled)
    if result.rounds:
        return naming("never_reached", "no run was found that takes", idle, _TO_DECIDE)
    return naming(
        "never_reached", "never taken", (name for name in idle if name not in result.left_scope)
    )


def extent(result: Result) -> Iterator[Caveat]:
    """The limits of every search, and the bounds of this one."""
    bounds = result.bounds
    left_out = [LARGER_SCOPES]
    if bounds.max_depth is not None:
        left_out.append(f"runs of more than {counted(bounds.max_depth, 'step')}")
    if bounds.constraints:
        left_out.append("runs beyond the constraints")
    if bounds.start:
        left_out.append("runs from other states")
    if bounds.actions:
        left_out.append("the other actions")
    if result.not_certified:
        yield Caveat("skipped", f"not certified: {result.not_certified}")
    if result.is_unaudited:
        yield UNAUDITED
    yield Caveat("skipped", NOT_COVERED, tuple(left_out), routine=True)


def unchecked(result: Result, protocol: Protocol) -> Iterator[Caveat]:
    """The rules and the kinds of properties that a `check` says nothing about."""
    yield from unasked(protocol.ir, (*result.properties, *result.unsaved))
    yield from unsaved_caveats(protocol, result.unsaved, result.witnesses)
    skipped = unevaluated_updates(protocol.ir, result.ignored)
    lines = dict.fromkeys(shown_place(place.file, place.line) for place in skipped)
    what = "not evaluated, so an error there is not found"
    yield from naming("skipped", what, lines, "read that history in a property", routine=True)
    scope_list = ScopeList.of(type(protocol), result.origin.scope)
    advises = not lost_witnesses(result)
    yield from scope_list.not_shown(result.untested_rules, [result.origin.scope], advises=advises)
    if protocol.without and scope_list.showing(protocol.without) is None:
        found = "a removed rule may matter only in a larger scope; the spec names none for it"
        yield Caveat("never_reached", found, routine=True)
    if DEADLOCK not in result.properties:
        fix = _how_to_see_deadlocks(scope_list, result) if result.eager else ""
        yield Caveat("skipped", NOT_COVERED, ("deadlocks",), fix, routine=True)
    if not result.temporal:
        # A spec without temporal properties says nothing about liveness either.
        yield Caveat("skipped", NOT_COVERED, ("liveness",), routine=True)
        return
    fair = (name for name in fair_actions(Fairness(protocol).entries) if name not in result.unfair)
    yield from naming("assumed", "assumed fair", fair, routine=True)


def fairness_hints(protocol: Protocol) -> Iterator[Caveat]:
    """Missing fairness, which may explain a lasso better than a bug in the protocol."""
    yield from misspelled_settings(type(protocol))
    if not Fairness(protocol).entries:
        example = next((action.name for action in protocol.ir.actions), "action")
        fix = f'name the actions that must eventually happen: weakly_fair = ("{example}",)'
        yield Caveat(
            "assumed", "no action is fair, so a run may stop anywhere", (), fix, routine=True
        )


def _blocked(result: Result) -> list[str]:
    """The actions that only the scope made impossible."""
    return [
        name
        for name, count in result.coverage.items()
        if not count.enabled and name in result.left_scope
    ]


def _raising(result: Result, actions: set[str]) -> str:
    """The advice to raise the sorts whose last element these actions may pass, if there are any."""
    return _advice(exceeded_sizes(result, actions))


def exceeded_sizes(result: Result, actions: set[str]) -> list[str]:
    """The sorts whose last element some actions may pass, by their names in the scope."""
    if result.origin.protocol is None:
        return []
    nodes = [a for a in result.origin.protocol.ir.actions if a.name in actions]
    return sorted({sort_option(sort.name) for sort in sorts_passed(*nodes)})


def _advice(sizes: list[str]) -> str:
    return f"raise {' or '.join(map(scope_option, sizes))}" if sizes else ""


def _how_to_see_deadlocks(scope_list: ScopeList, result: Result) -> str:
    """The options of a search without `--eager` that is known to end. Empty if there is none."""
    own = result.origin.scope.sizes
    scope = scope_list.unreduced_scope(result.origin.scope)
    if scope is None or result.origin.without:
        return ""
    sizes = dict.fromkeys(own, 0) | dict(scope.sizes)
    changed = [
        f"{scope_option(name, result.origin.protocol)} {size}"
        for name, size in sizes.items()
        if own.get(name) != size
    ]
    return f"add {' '.join(['--no-eager', *changed])}"
