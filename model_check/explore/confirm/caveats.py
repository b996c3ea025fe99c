"""The caveats of a search that found no violation: what it never reached, and what it left out."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from ionian.model_check.explore.common.ladder import Ladder
from ionian.model_check.shared.running.edge import sorts_passed, unjudged_runs
from ionian.model_check.shared.running.evaluation import DEADLOCK
from ionian.model_check.shared.running.fairness import Fairness, fair_actions
from ionian.model_check.shared.running.trace import scope_option
from ionian.model_check.shared.verdicts.gate import NO_PROPERTY, no_step
from ionian.model_check.shared.verdicts.no_effect import misspelled_settings
from ionian.model_check.shared.verdicts.spec_caveats import unasked
from ionian.model_check.shared.words.caveats import NOT_COVERED, Caveat, naming
from ionian.model_check.shared.words.wording import counted
from ionian.spec.language import Protocol
from ionian.spec.language.sizing import sort_option

if TYPE_CHECKING:
    from ionian.model_check.explore.confirm.result import Result

UNAUDITED = Caveat("skipped", "no audit: one state would take CPython too long")
_MOST_NAMED = 10
_LIVENESS_NEEDS = "liveness needs a search without --max-depth, --constraint and --from"


def obstacles(result: Result) -> Iterator[Caveat]:
    """What rules out a green verdict, each with its fix."""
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


def unreached(result: Result) -> Iterator[Caveat]:
    """What `assert_holds` must be told to allow: a verdict says less without these."""
    blocked = _blocked(result)
    witnesses = [name for name, depth in result.witnesses.items() if depth is None]
    larger = _raising(result, result.left_scope)
    # If no step left the scope, more elements of any sort may help. In a bounded search, the
    # bounds are the likelier cause.
    switches = dict(result.origin.protocol.ir.switches) if result.origin.protocol else {}
    sizes = [name for name in result.origin.scope.sizes if name not in switches]
    if not larger and not result.bounds and sizes:
        larger = f"raise {' or '.join(map(scope_option, sizes))}"
    for what, names, fix in (
        ("never possible in this scope", blocked, _raising(result, set(blocked))),
        ("never reached", witnesses, larger),
        ("first condition never true", result.vacuous, larger),
    ):
        yield from naming("never_reached", what, names, fix, "fails_assertion")


def cut_short(result: Result) -> tuple[Caveat, ...]:
    """The temporal properties that bounds exclude. If there is no other, they are an obstacle."""
    names = result.not_checked if set(result.checked) - {DEADLOCK} else ()
    return naming("skipped", "not checked in a bounded search", names)


def runs_beyond(result: Result) -> Iterator[Caveat]:
    """The endless runs that a verdict on liveness has not seen."""
    if result.temporal and result.origin.protocol is not None:
        yield from unjudged_runs(result.origin.protocol.ir, result.left_scope)


def never_taken(result: Result) -> tuple[Caveat, ...]:
    """The actions whose guards were never true."""
    idle = (name for name, count in result.coverage.items() if not count.enabled)
    return naming(
        "never_reached", "never taken", (name for name in idle if name not in result.left_scope)
    )


def extent(result: Result) -> Iterator[Caveat]:
    """The limits of every search, and the bounds of this one."""
    bounds = result.bounds
    left_out = ["larger scopes"]
    if bounds.max_depth is not None:
        left_out.append(f"runs of more than {counted(bounds.max_depth, 'step')}")
    if bounds.constraints:
        left_out.append("runs beyond the constraints")
    if bounds.start:
        left_out.append("runs from other states")
    if bounds.actions:
        left_out.append("the other actions")
    if result.is_unaudited:
        yield UNAUDITED
    yield Caveat("skipped", NOT_COVERED, tuple(left_out), routine=True)


def unchecked(result: Result, protocol: Protocol) -> Iterator[Caveat]:
    """The rules and the kinds of properties that a `check` says nothing about."""
    yield from unasked(protocol.ir, result.properties)
    ladder = Ladder.of(type(protocol))
    if result.untested_rules:
        yield Caveat("never_reached", _untested_rules(ladder, result), routine=True)
    elif protocol.without and ladder.showing(protocol.without) is None:
        found = "a removed rule may matter only in a larger scope; the spec names none for it"
        yield Caveat("never_reached", found, routine=True)
    if DEADLOCK not in result.properties:
        fix = _how_to_see_deadlocks(ladder, result) if result.eager else ""
        yield Caveat("skipped", NOT_COVERED, ("deadlocks",), fix, routine=True)
    if not result.temporal:
        # A spec without temporal properties says nothing about liveness either.
        yield Caveat("skipped", NOT_COVERED, ("liveness",), routine=True)
        return
    fair = (name for name in fair_actions(Fairness(protocol).entries) if name not in result.unfair)
    yield from naming("assumed", "assumed fair", fair, routine=True)


def fairness_hints(protocol: Protocol) -> Iterator[Caveat]:
    """What may explain an endless counterexample better than a fault of the protocol."""
    yield from misspelled_settings(type(protocol))
    if not Fairness(protocol).entries:
        example = next((action.name for action in protocol.ir.actions), "action")
        fix = f'name the actions that happen in the end: weakly_fair = ("{example}",)'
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
    if result.origin.protocol is None:
        return ""
    nodes = [a for a in result.origin.protocol.ir.actions if a.name in actions]
    options = sorted({scope_option(sort_option(s.name)) for s in sorts_passed(*nodes)})
    return f"raise {' or '.join(options)}" if options else ""


def _untested_rules(ladder: Ladder, result: Result) -> str:
    # A ladder says nothing certain about the scopes between its rungs.
    earlier = ladder.rungs[: ladder.rungs.index(ladder.showing(result.untested_rules))]
    is_rung = any(rung.scope == result.origin.scope for rung in earlier)
    rules = "rule" if len(result.untested_rules) == 1 else "rules"
    names = ladder.written(result.untested_rules)
    count = len(result.untested_rules)
    which = f"the {rules} {names}" if count <= _MOST_NAMED else f"{count} of the spec's rules"
    return f"this scope {'cannot' if is_rung else 'may not'} test {which}"


def _how_to_see_deadlocks(ladder: Ladder, result: Result) -> str:
    """The options of a search without `--eager` that is known to end. Empty if there is none."""
    own = result.origin.scope.sizes
    scope = ladder.unreduced_scope(result.origin.scope)
    if scope is None or result.origin.without:
        return ""
    sizes = dict.fromkeys(own, 0) | dict(scope.sizes)
    changed = [
        f"{scope_option(name, result.origin.protocol)} {size}"
        for name, size in sizes.items()
        if own.get(name) != size
    ]
    return f"add {' '.join(['--no-eager', *changed])}"
