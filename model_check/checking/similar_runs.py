"""Follows a stored run as closely as a spec allows, although the spec or its scope may differ.

A variant may rename an action or add a field to a message, and a scope may lack a value that the
run uses. So each stored step is replaced by the most similar step that is enabled. That choice is
a heuristic, and nothing relies on it: CPython takes every step, so the result is a run of the spec.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Sequence

from ionian.model_check.shared.running.evaluation import guarded, outcome
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.spec.language import Protocol, State, Step, ir

_ARGUMENT = re.compile(r"(?:\w+=)?\w+")
"""An argument, a field or a member in the text of a step, such as `term=2`."""
_NUMBER = re.compile(r"\w+=\d+")


def similar_run(protocol: Protocol, stored: Sequence[str], familiar: Collection[str] = ()) -> Trace:
    """A run within the scope whose steps resemble the stored ones. Impossible steps are skipped.

    An action that the spec lacks is replaced by a new one: one that is neither in this run nor
    `familiar`. Raises SpecError if an expression of the spec is undefined.
    """
    by_name = {action.name: action for action in protocol.ir.actions}
    old = {*familiar, *map(action_of, stored)}
    new = [action for action in protocol.ir.actions if action.name not in old]
    with guarded(protocol, "init", None):
        initial = protocol.initial_states()[0]
    state, steps, shifted = initial, [], dict[str, str]()
    for text in stored:
        name = action_of(text)
        actions = [by_name[name]] if name in by_name else new
        if found := _most_similar(protocol, state, actions, _with_shifts(text, shifted)):
            steps.append(found)
            state = found[1]
            shifted = _shifts(text, str(found[0])) | shifted
    return Trace(Origin.of(protocol), initial, tuple(steps))


def action_of(text: str) -> str:
    """The action in the text of a step."""
    return text.partition("(")[0]


def _shifts(stored: str, taken: str) -> dict[str, str]:
    """The numeric fields of a stored step, each with what the step that was taken has there."""
    old, new = _NUMBER.findall(stored), _NUMBER.findall(taken)
    if [field.partition("=")[0] for field in old] != [field.partition("=")[0] for field in new]:
        return {}
    return dict(zip(old, new, strict=True))


def _with_shifts(text: str, shifted: dict[str, str]) -> str:
    """A stored step with the numbers of this run, as in a variant whose terms begin later.

    A number that has not occurred yet is left open, if another one has already become it.
    """

    def replaced(field: re.Match[str]) -> str:
        return shifted.get(field[0], "" if field[0] in shifted.values() else field[0])

    return _NUMBER.sub(replaced, text)


def _most_similar(
    protocol: Protocol, state: State, actions: Iterable[ir.Action], text: str
) -> tuple[Step, State] | None:
    wanted = _ARGUMENT.findall(text)[1:]
    with guarded(protocol, "a parameter of an action", state):
        offered = [step for action in actions for step in protocol.choices(action, state)]

    def distance(step: Step) -> tuple[bool, int]:
        written = str(step)
        return written != text, len(set(_ARGUMENT.findall(written)).symmetric_difference(wanted))

    for step in sorted(offered, key=distance):
        after = outcome(protocol, state, step)
        # A subclass of State has history that exceeds the scope.
        if type(after) is State and after != state:
            return step, after
    return None
