"""Finds the steps of a counterexample that a removed rule would have forbidden or changed.

Each step is taken again, from the same state, with all rules in force.
"""

import ast
import re
from collections.abc import Iterator
from dataclasses import is_dataclass

from ionian.language.values import show, sort_key
from ionian.language.values.sorts import Undefined
from ionian.model_check.shared.explaining.focus import Focus, condition_of
from ionian.model_check.shared.explaining.refusal import Refusal, false_helpers, refusal
from ionian.model_check.shared.explaining.source_parts import evaluate, parts_of
from ionian.model_check.shared.explaining.stopping_rules import is_only_skipped
from ionian.model_check.shared.running.trace import Trace
from ionian.spec.language import Map, Protocol, State, Step

_MAX_DIFFERENCES = 2
"""The maximum number of differences in a note."""


class Prevention(str):
    """A note on a step that the rule would have prevented, and not only changed."""


def rule_notes(protocol: Protocol, trace: Trace) -> dict[int, str]:
    """A note on each step that a removed rule would have forbidden or changed, by step number.

    The note says what would have happened, and why.
    """
    if not protocol.without:
        return {}
    whole = type(protocol)(protocol.scope, quorums=protocol.quorum_systems)
    found = {}
    for number, (step, after) in enumerate(trace.steps, start=1):
        before = trace.states[number - 1]
        allowed = whole.attempt(before, step)
        if allowed != after:
            found[number] = _note(whole, protocol, step, before, after, allowed)
    return found


def _note(
    whole: Protocol,
    broken: Protocol,
    step: Step,
    before: State,
    after: State,
    allowed: State | None,
) -> str:
    """What the rule would have done to the step."""
    if allowed is None and is_only_skipped(whole, before, step, broken.without):
        return _differences(after, before)
    if allowed is None:
        reason = refusal(whole, before, step)
        since = _since(step, reason) or f" ({reason.conjunct} is false)"
        return Prevention(f"not possible{since}")
    reasons = false_helpers(whole, allowed, step, true_in=broken)
    since = _since(step, reasons[0]) if reasons else ""
    if allowed == before:
        return Prevention(f"no effect{since}")
    return _differences(after, allowed) + since


def _differences(state: State, other: State) -> str:
    """The first values of `other` that differ from those of a state."""
    found = list(dict.fromkeys(_instead(state, other)))
    return ", ".join(found[:_MAX_DIFFERENCES]) + (", ..." if found[_MAX_DIFFERENCES:] else "")


def _since(step: Step, reason: Refusal) -> str:
    """Why the rule has this effect: the values of the false condition."""
    _, found = false_values(step, reason)
    return f" ({', '.join(f'{name} = {value}' for name, value in found)})" if found else ""


def false_values(step: Step, reason: Refusal) -> tuple[str, list[tuple[str, str]]]:
    """The condition that forbids a step, in words, and the values that make it false.

    The words are empty unless a helper has them.

    `self.voted_for[n]` is shown as `voted_for[n1]`, because the step's arguments are known.
    """
    arguments = {name: show(value) for name, value in step.arguments}
    focus = None if reason.focus is None else condition_of(reason.focus)
    found = []
    for name, value in (() if focus is None else tuple(_compared(focus))) or reason.values:
        if name not in arguments:
            named = re.sub(
                r"(?<=[\[( ])\w+(?=[\]),])",
                lambda key: arguments.get(key[0], key[0]),
                name.removeprefix("self."),
            )
            found.append((named, value))
    return focus.denied if focus is not None else "", found


def _compared(focus: Focus) -> Iterator[tuple[str, str]]:
    """Both sides of each comparison in a condition, with their values.

    Nothing if the condition is about all or some elements of a set.
    """
    if any(isinstance(node, ast.comprehension) for node in parts_of(focus.node)):
        return
    compared = (
        side
        for node in parts_of(focus.node)
        if isinstance(node, ast.Compare)
        for side in (node.left, *node.comparators)
    )
    # Leave out constants, such as `Role.LEADER` and `Set()`: they name only classes.
    sides = {
        ast.unparse(s): s
        for s in compared
        if any(isinstance(n, ast.Name) and not callable(focus.names.get(n.id)) for n in parts_of(s))
    }
    yield from _defined(sides, focus)


def _instead(after: State, allowed: State) -> Iterator[str]:
    """The values in the state with the rule that differ from the state without it.

    Of a record that is missing, only its kind is named.
    """
    for (name, without), (_, value) in zip(after.items(), allowed.items(), strict=True):
        if value == without:
            continue
        if isinstance(value, frozenset):
            new = sorted(value - without, key=sort_key)
            yield from map(show, new)
            missing = (
                member
                for member in sorted(without - value, key=sort_key)
                if type(member) not in {type(other) for other in new}
            )
            yield from (
                f"no {type(member).__name__ if is_dataclass(member) else show(member)}"
                for member in missing
            )
        elif isinstance(value, Map):
            yield from (
                f"{name}[{show(key)}] = {show(entry)}"
                for key, entry in value.items()
                if entry != without[key]
            )
        else:
            yield f"{name} = {show(value)}"


def _defined(sides: dict[str, ast.expr], focus: Focus) -> list[tuple[str, str]]:
    """The sides of a comparison with their values. Behind `and` or `or`, it may have none."""
    try:
        return [(text, show(evaluate(side, focus.names))) for text, side in sides.items()]
    except Undefined:
        return []
