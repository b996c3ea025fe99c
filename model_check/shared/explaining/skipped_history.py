"""Finds the history that a user's action has left out, although a shipped helper would record it.

A new way to commit that raises `commit_index` by itself violates State Machine Safety at once, only
because `committed` lacks the entry. The counterexample alone suggests a bug in the protocol. But a
real bug violates the same property with the same assignment. So the advice is tried first: the
helper runs in place of the assignment, and must remove the violation by what it records.
"""

import itertools
import sys
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from types import FrameType
from typing import Any, cast

from ionian.language import ir, types
from ionian.language.errors import short_path
from ionian.language.introspection.inline_names import second_name
from ionian.language.introspection.parse_record import reading_of
from ionian.language.scope_bounds.running import UNDEFINED
from ionian.language.unedited import is_unedited
from ionian.model_check.shared.running.trace import Trace
from ionian.spec.language import Map, NotEnabled, Protocol, State, Step


@dataclass(frozen=True)
class SkippedHistory:
    """An assignment in an action, and the history that an inline helper sets with that variable."""

    action: str
    store: ir.Store
    helper: ir.Procedure
    history: tuple[str, ...]

    def __str__(self) -> str:
        # Only the user knows the purpose of the step: it may just copy what another has decided.
        name, variable = self.helper.name, self.store.variable
        arguments = ", ".join(parameter for parameter, _ in self.helper.parameters)
        return (
            f"{short_path(self.store.place.file)}:{self.store.place.line}: {self.action} sets "
            f"{variable}, but not the history that {name} sets with it: {', '.join(self.history)}. "
            f"If it is a step of the same kind, call self.{name}({arguments}) instead."
        )


def skipped_history(trace: Trace) -> SkippedHistory | None:
    """Such an assignment in the last step of a run, if the helper removes the violation."""
    protocol = trace.origin.protocol
    if protocol is None or not trace.steps or trace.loop is not None:
        return None
    before, (step, after) = trace.states[-2], trace.steps[-1]
    for found in _suspects(protocol, step, trace.violates):
        place = found.store.place
        if (place.file, place.line) in _lines_of(protocol, before, step):
            states = _with_helper(protocol, found, before, step, after)
            if any(_is_safe(protocol, trace.violates, before, state) for state in states):
                return found
    return None


def _suspects(protocol: Protocol, step: Step, violated: str) -> Iterator[SkippedHistory]:
    """The assignments for which the violated claim reads both the variable and the history."""
    spec, action = protocol.ir, protocol.ir.action(step.action)
    own = [s for s in ir.walk(action) if isinstance(s, ir.Store) and not is_unedited(s.place.file)]
    read = ir.reads(*[claim.body for claim in spec.safety_properties if claim.name == violated])
    history = [v.name for v in spec.variables if v.kind == "history" and v.name in read]
    for helper in reading_of(type(protocol)).inline_steps:
        written = set[str]().union(*map(ir.written, helper.body))
        skipped = tuple(name for name in history if name in written - ir.written(action))
        for store in own:
            if skipped and store.variable in written & read:
                yield SkippedHistory(action.name, store, helper, skipped)


def _lines_of(protocol: Protocol, state: State, step: Step) -> set[tuple[str, int]]:
    """The lines that a step runs. An action may assign the same variable in several branches."""
    lines = set()

    def note(frame: FrameType, event: str, argument: object) -> Any:
        lines.add((frame.f_code.co_filename, frame.f_lineno))
        return note

    earlier = sys.gettrace()
    sys.settrace(note)
    try:
        protocol.attempt(state, step)
    finally:
        sys.settrace(earlier)
    return lines


def _with_helper(
    protocol: Protocol, found: SkippedHistory, before: State, step: Step, after: State
) -> Iterator[State]:
    """The states after the step, if the helper changes the same entries and records something."""
    name, names = found.store.variable, tuple(name for name, _ in after.items())
    undone = State(names, tuple((before if each == name else after)[each] for each in names))
    maps = frozenset(each for each, value in after.items() if isinstance(value, Map))
    choices = [_arguments(protocol, step, type_) for _, type_ in found.helper.parameters]
    for arguments in itertools.product(*choices):
        frame = protocol.frame(undone, maps)
        with suppress(NotEnabled, *UNDEFINED):
            getattr(frame, second_name(found.helper.name))(*arguments)
            state = cast("State", protocol.state_of(**vars(frame)))
            has_recorded = any(state[each] != after[each] for each in found.history)
            if has_recorded and _changed(name, before, state) == _changed(name, before, after):
                yield state


def _arguments(protocol: Protocol, step: Step, type_: types.Type) -> list[object]:
    """The values to try for a parameter. Of records and sets, only the step's own are at hand."""
    if isinstance(type_, types.SortType | types.EnumType | types.BoolType):
        return types.elements_of(type_, protocol.context.sizes)
    given = dict(step.arguments)
    return [given[p.name] for p in protocol.ir.action(step.action).parameters if p.type == type_]


def _changed(name: str, before: State, after: State) -> list[object]:
    """The keys at which a map differs. Any other variable counts as its own only key."""
    if isinstance(before[name], Map):
        return [key for key, _, _ in before[name].changes(after[name])]
    return [name] if before[name] != after[name] else []


def _is_safe(protocol: Protocol, violated: str, before: State, after: State) -> bool:
    """Whether the violated claim holds after a step, and no other one breaks in its place."""

    def survives(claim: ir.Property) -> bool:
        if claim.on_step:
            return protocol.holds(claim, before, after)
        is_owed = claim.name == violated or protocol.holds(claim, before)
        return not is_owed or protocol.holds(claim, after)

    with suppress(*UNDEFINED):
        return all(map(survives, protocol.ir.safety_properties))
    return False
