"""Runs one method of a spec as written and as rewritten, and describes a difference."""

import linecache
import traceback
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from typing import Any

from ionian.errors import InternalError
from ionian.language import ir
from ionian.language.errors import HistoryOverflow, LeavesScope, NotEnabled, shown_place
from ionian.language.execution.ties import Tie
from ionian.language.scope_bounds.running import UNDEFINED
from ionian.language.values import show
from ionian.language.values.context import activate
from ionian.model_check.as_written.declared_types import fits
from ionian.model_check.as_written.frames import Frame, Line
from ionian.model_check.as_written.program import Program
from ionian.model_check.as_written.syntax import Hook
from ionian.model_check.as_written.values import NotComparable, PlainMap, PlainSeq, shown, shuffling
from ionian.spec.language import Protocol, State, Step

HELPER = "helper"
"""As the kind of a property: it is a helper, so its whole result counts, and not only its truth."""
_ERRORS = (*UNDEFINED, AssertionError, NameError, ArithmeticError, RuntimeError, StopIteration)
_OTHER_ORDERS = 100


class WrongRewrite(InternalError):
    """A method does something else as Ionian has rewritten it than as it is written."""


@dataclass(frozen=True)
class _Difference:
    line: Line | None
    in_python: str
    in_ionian: str


class Comparison:
    """Compares the methods of a protocol. Each method raises WrongRewrite for a difference."""

    def __init__(self, protocol: Protocol, program: Program) -> None:
        self.protocol, self.program = protocol, program
        self._states: dict[State, dict[str, object]] = {}
        self._values: dict[tuple[str, object], object] = {}

    def outcome(self, state: State | None, step: Step) -> State | NotEnabled | None:
        """The interpreter's result of a step, or of `init` without a state. None if undefined."""
        try:
            if state is None:
                return self.protocol.initial_state(*(value for _, value in step.arguments))
            return self.protocol.outcome(state, step)
        except NotEnabled as reason:
            return reason
        except (*UNDEFINED, HistoryOverflow):
            return None

    def step(self, state: State | None, step: Step, outcome: State | NotEnabled) -> None:
        """Compare a step with its `outcome`."""
        spec = self.protocol.ir
        with suppress(NotComparable):
            run = partial(self._of_step, state, step, outcome)
            if difference := _in_any_order(run, lambda: _described(outcome)):
                action = spec.init if state is None else spec.action(step.action)
                raise _error(step, action.place, difference, [state] if state else [])

    def formula(self, stated: ir.Property, call: Step, states: list[State]) -> None:
        """Compare a property or a helper in a state, or in the two states of a step."""
        activate(self.protocol.context)
        arguments = [value for _, value in call.arguments]
        try:
            first, *others = map(self.protocol.frame, states)
            expected = _result(stated, getattr(first, call.action)(*others, *arguments))
        except UNDEFINED:
            return
        allowed = expected.tied_members if isinstance(expected, Tie) else [expected]

        def run() -> _Difference | None:
            frame, *after = (self.program.frame(self._plain(state)) for state in states)
            given = map(self.program.plain, arguments)
            found = _result(stated, getattr(frame, call.action)(*after, *given))
            if found in map(self.program.plain, allowed):
                return None
            return _Difference(self.program.returned_at, shown(found), show(expected))

        with suppress(NotComparable):
            if difference := _in_any_order(run, lambda: show(expected)):
                raise _error(call, stated.place, difference, states)

    def mapping(self, mapping: ir.Refinement, state: State, image: State) -> None:
        """Compare a refinement mapping with the `image` that the interpreter gives."""

        def run() -> _Difference | None:
            found = vars(getattr(self.program.frame(self._plain(state)), mapping.name)())
            for name, value in image.items():
                if found[name] != self.program.plain(value):
                    return _of_variable(self.program.returned_at, name, found[name], value)
            return None

        with suppress(NotComparable):
            if difference := _in_any_order(run, lambda: "it gives a state"):
                raise _error(Step(mapping.name, ()), mapping.place, difference, [state])

    def _of_step(
        self, state: State | None, step: Step, outcome: State | NotEnabled
    ) -> _Difference | None:
        frame = self.program.frame(self._channels() if state is None else self._plain(state))
        try:
            getattr(frame, step.action)(*(self.program.plain(v) for _, v in step.arguments))
        except NotEnabled as reason:
            if isinstance(outcome, NotEnabled):
                return None
            return _Difference(_line_of(reason), _described(reason), _described(outcome))
        except _ERRORS:
            if isinstance(outcome, LeavesScope):
                return None  # the step has ended at a store, before it could fail
            raise
        if isinstance(outcome, State):
            return self._of_variables(frame, outcome)
        variables = self.protocol.ir.variables
        changed = (v for v in variables if v.name in frame.__variables__.changed_at)
        is_within = all(fits(v.type, getattr(frame, v.name)) for v in changed)
        if isinstance(outcome, LeavesScope) and not is_within:
            return None
        return _Difference(_line_in_spec(outcome), "the step is taken", _described(outcome))

    def _of_variables(self, frame: Frame, after: State) -> _Difference | None:
        variables = frame.__variables__
        for name, expected in self._plain(after).items():
            found = getattr(frame, name) if name in variables.used else variables.before[name]
            if found is not expected and found != expected:
                return _of_variable(variables.changed_at.get(name), name, found, after[name])
        return None

    def _plain(self, state: State) -> Mapping[str, object]:
        """The frozen variables of a state. Most of them are the same as in another state."""
        if state not in self._states:
            for name, value in state.items():
                if (name, value) not in self._values:
                    self._values[name, value] = self.program.plain(value)
            self._states[state] = {name: self._values[name, v] for name, v in state.items()}
        return self._states[state]

    def _channels(self) -> dict[str, object]:
        """The variables before `init`."""
        channels = (variable for variable in self.protocol.ir.variables if variable.channels)
        ends = {v.name: self.program.plain(tuple(key.cls for key in v.keys)) for v in channels}
        return {name: PlainMap.filled(sorts, PlainSeq([])) for name, sorts in ends.items()}


def _in_any_order(
    run: Callable[[], _Difference | None], expected: Callable[[], str]
) -> _Difference | None:
    """The result of a comparison. An error is a difference, unless another order of sets avoids it.

    An `any` over a set may meet the member that decides it before one for which it is undefined.
    """
    try:
        return run()
    except _ERRORS as error:
        difference = _Difference(_line_of(error), f"{type(error).__name__}: {error}", expected())
    for seed in range(1, _OTHER_ORDERS):
        token = shuffling.set(seed)
        try:
            with suppress(*_ERRORS):
                if run() is None:
                    return None
        finally:
            shuffling.reset(token)
    return difference


def _result(stated: ir.Property, value: Any) -> object:
    if stated.premise is not None:
        return tuple(map(bool, value))
    return value if stated.kind == HELPER else bool(value)


def _described(outcome: State | NotEnabled) -> str:
    if isinstance(outcome, State):
        return "the step is taken"
    return "the step leaves the scope" if isinstance(outcome, LeavesScope) else "a guard fails"


def _of_variable(line: Line | None, name: str, found: object, expected: object) -> _Difference:
    return _Difference(line, f"{name} = {shown(found)}", f"{name} = {show(expected)}")


def _line_of(error: Exception) -> Line | None:
    """The last line of the original text that an exception has passed."""
    for frame, number in reversed(list(traceback.walk_tb(error.__traceback__))):
        if Hook.COUNT in frame.f_globals:
            return Line(frame.f_code.co_filename, number)
    return None


def _line_in_spec(reason: NotEnabled) -> Line | None:
    """The line at which the interpreter has ended a step."""
    if isinstance(reason, LeavesScope):
        return Line(reason.file, reason.line)
    *_, (frame, number), _guard = traceback.walk_tb(reason.__traceback__)
    return Line(frame.f_code.co_filename, number)


def _error(
    call: Step, definition: ir.Place, difference: _Difference, states: list[State]
) -> WrongRewrite:
    line = difference.line or Line(definition.file, definition.line)
    place, lines = shown_place(*line), []
    for title, state in zip(("in a state with", "and a next state with"), states, strict=False):
        lines += [title, *(f"  {name} = {show(value)}" for name, value in state.items())]
    lines += [
        f"{place}: `{linecache.getline(*line).strip()}`",
        f"  in Python: {difference.in_python}",
        f"  in Ionian: {difference.in_ionian}",
        "To continue, write this method in another way.",
    ]
    found = f"internal error: Ionian has misread `{call}`; please report it"
    error = WrongRewrite("\n".join([found, *lines]))
    error.details = tuple(lines)
    return error
