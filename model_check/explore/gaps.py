"""What a completed search never reached: a verdict says less without it."""

from __future__ import annotations

from dataclasses import dataclass

from model_check.behaviour.edge import sorts_passed
from model_check.behaviour.trace import scope_option
from model_check.explore.check import Result
from spec.language.protocol import sort_option


@dataclass(frozen=True)
class Gap:
    """Names of actions or witnesses, what they have in common, and the options that may help: the ends of the scope that steps would have passed."""

    what: str
    names: tuple[str, ...]
    options: tuple[str, ...]


def gaps(result: Result) -> list[Gap]:
    """Actions that only the scope made impossible, witnesses not reached, each `@leads_to` that never applied, and a property that needs a bound."""
    actions = tuple(name for name, count in result.coverage.items() if not count.enabled and name in result.left_scope)
    witnesses = tuple(name for name, depth in result.witnesses.items() if depth is None)
    # If no step left the scope, more elements of any sort may help. In a bounded search, the bounds are the likelier cause.
    larger = _options(result, result.left_scope) or (() if result.bounds else tuple(map(scope_option, result.origin.scope.sizes)))
    found = [
        Gap("never possible in this scope", actions, _options(result, set(actions))),
        Gap("never reached", witnesses, larger),
        Gap("first condition never true", result.vacuous, larger),
        Gap("not checked in a bounded search", result.not_checked, ()),
        Gap("violated beyond the scope of unread history", (result.needs_history,) if result.needs_history else (), ()),
    ]
    return [gap for gap in found if gap.names]


def _options(result: Result, actions: set[str]) -> tuple[str, ...]:
    """The options for the sorts whose last element these actions may pass."""
    if result.origin.protocol is None:
        return ()
    nodes = [a for a in result.origin.protocol.ir.actions if a.name in actions]
    return tuple(sorted({scope_option(sort_option(s.name)) for s in sorts_passed(*nodes)}))
