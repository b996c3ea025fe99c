"""Explains why a given step is not enabled.

It finds the part of the guard that fails, and the values that make it false.
"""

import ast
import dataclasses
import functools
import linecache
import math
import traceback
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from itertools import islice
from types import TracebackType
from typing import Any

from ionian.language import ir
from ionian.language.errors import EmptyChannel, LeavesScope, shown_place
from ionian.language.execution.action_arguments import initial_choices
from ionian.language.introspection.parse_record import reading_of, until_read_again
from ionian.language.source import module_tree
from ionian.language.types import BOOL
from ionian.language.values import require, show, sort_key
from ionian.language.values.context import activate
from ionian.language.values.sorts import Undefined
from ionian.model_check.shared.explaining.focus import (
    Focus,
    body_of,
    narrow,
    reads,
    with_conversions,
    with_super,
)
from ionian.model_check.shared.explaining.source_parts import evaluate, parts_of, text_of
from ionian.model_check.shared.running.evaluation import BOUNDLESS, guarded, in_scope, outcome
from ionian.spec.language import Map, NotEnabled, Protocol, Seq, SpecError, State, Step, Window

_SHOWN_MEMBERS = 6
_TRIED_CHOICES = 1000


@dataclass(frozen=True)
class Refusal:
    """A step that is not enabled in a state.

    Attributes:
        step: The requested step.
        place: The place of the guard that fails, `file:line`.
        conjunct: The part of the guard that fails, as written.
        rule: The guard's safety rule; empty if it has none.
        given: The conditions under which the conjunct must hold (filters of a quantifier).
        values: Each part that the conjunct reads, with its value.
        focus: The conjunct itself; None if an argument is outside its domain or the step leaves
            the scope.
    """

    step: Step
    place: str
    conjunct: str
    rule: str = ""
    given: tuple[str, ...] = ()
    values: tuple[tuple[str, str], ...] = ()
    focus: Focus | None = field(default=None, compare=False, repr=False)


def invalid_argument(protocol: Protocol, state: State, step: Step) -> Refusal | None:
    """The refusal of a step that has an argument outside its parameter's domain, or None.

    Raises TypeError if an argument has another type than its parameter.
    """
    act, chosen = protocol.ir.action(step.action), dict(step.arguments)
    boundless = dict.fromkeys(protocol.context.sizes, BOUNDLESS)
    for binder in act.parameters:
        if not in_scope(binder.type, chosen[binder.name], boundless):
            raise TypeError(
                f"{protocol.ir.name}.{step.action}: `{binder.name}` must be of type {binder.type}; "
                f"got {chosen[binder.name]!r}"
            )
    for binder in act.parameters:
        if found := _outside(protocol, state, binder, chosen):
            return Refusal(
                step,
                shown_place(act.place.file, act.place.line),
                found[0],
                values=((binder.name, show(chosen[binder.name])), *found[1]),
            )
    return None


def _outside(
    protocol: Protocol, state: State, binder: ir.Binder, chosen: dict[str, Any]
) -> tuple[str, tuple[tuple[str, str], ...]] | None:
    """The condition that an argument outside its domain violates, and the values that show it."""
    value = chosen[binder.name]
    match binder.domain:
        case ir.SetDomain(set=ir.Read(variable=variable, keys=keys)):
            held = state[variable]
            names = [k.name for k in keys if isinstance(k, ir.Name)]
            if names:
                found = tuple(chosen[n] for n in names)
                held = held[found if len(found) > 1 else found[0]]
            where = f"self.{variable}[{', '.join(names)}]" if names else f"self.{variable}"
            return (
                None
                if value in held
                else (f"{binder.name} in {where}", tuple(_missing(value, held, where)))
            )
        case ir.QuorumDomain(sort=sort, cls=cls):
            system = protocol.context.quorums[cls](protocol.context.sizes[sort.cls])
            numbers = frozenset(map(sort_key, value))
            return None if numbers in system else (f"{binder.name} in quorums({cls.__name__})", ())
        case _:
            inside = in_scope(binder.type, value, protocol.context.sizes)
            return (
                None
                if inside
                else (f"{binder.name} in {binder.type}", (("scope", repr(protocol.scope)),))
            )


def refusal(protocol: Protocol, state: State, step: Step) -> Refusal:
    """Why a step is not enabled in a state.

    Raises ValueError if it is enabled, TypeError if an argument has another type than its
    parameter, and SpecError if the step evaluates an undefined expression.
    """
    return _refusal(protocol, state, step)


def _refusal(
    protocol: Protocol, state: State, step: Step, known: NotEnabled | None = None
) -> Refusal:
    if found := invalid_argument(protocol, state, step):
        return found
    error = known or _failure(protocol, state, step)
    activate(protocol.context)  # a protocol with other rules may have run since the failure
    with guarded(protocol, step, state):
        return _explained(protocol, step, error)


def no_initial_state(protocol: Protocol) -> SpecError:
    """The error for a scope without initial states. It names the guard of `init` that fails.

    Such a guard often states what the spec assumes about its constants. Then the scope is wrong.
    """
    found, failures = "there is no initial state in this scope", []
    for arguments in islice(initial_choices(protocol.ir.init, protocol.context), _TRIED_CHOICES):
        try:
            protocol.initial_state(*arguments)
        except NotEnabled as error:
            failures.append(error)
    if not failures:
        return protocol.ir.init.place.error(f"{found}; raise the scope")
    nearest = max(failures, key=lambda error: _line_reached(protocol, error))
    with guarded(protocol, "init", None):
        guard = _explained(protocol, Step("init", ()), nearest)
    values = ", ".join(f"{name} = {value}" for name, value in guard.values)
    needs = f"`init` needs `{guard.conjunct}`" + (f" ({values})" if values else "")
    return protocol.ir.init.place.error(f"{found}: {needs}; choose a scope in which this is true")


def _failure(protocol: Protocol, state: State, step: Step) -> NotEnabled:
    """The exception that the spec raises for a step."""
    found = outcome(protocol, state, step)
    if isinstance(found, State):
        raise ValueError(f"{step} is enabled")
    return found


def nearest_refusal(protocol: Protocol, state: State, steps: Sequence[Step]) -> Refusal:
    """Why none of several steps of one action is enabled.

    The answer is the refusal of the step that passes the most guards.

    Raises ValueError if a step is enabled.
    """
    if len(steps) == 1:
        return refusal(protocol, state, steps[0])
    return nearest_of(protocol, state, {step: _failure(protocol, state, step) for step in steps})


def nearest_of(protocol: Protocol, state: State, failures: Mapping[Step, NotEnabled]) -> Refusal:
    """Like `nearest_refusal`, for steps that were tried: each comes with the spec's exception."""
    nearest = nearest_step(protocol, failures)
    return _refusal(protocol, state, nearest, failures[nearest])


def nearest_step(protocol: Protocol, failures: Mapping[Step, NotEnabled]) -> Step:
    """Of some steps with the spec's exception for each, the one that passes the most guards."""
    return max(failures, key=lambda step: _line_reached(protocol, failures[step]))


def false_helpers(
    protocol: Protocol, after: State, step: Step, *, true_in: Protocol | None = None
) -> list[Refusal]:
    """Why a completed step had only a smaller effect.

    Returns the helpers that take all of its parameters and were false, each with the reason.

    Args:
        protocol: The protocol.
        after: The state after the step. A helper that was false has left the variables that it
            reads unchanged.
        step: The step.
        true_in: The protocol without a rule. A helper that is false there, too, is left out,
            because the rule is not why it is false.
    """
    values = [value for _, value in step.arguments]
    helpers = _conditions(type(protocol), step.action)  # type: ignore[arg-type]  # classes are hashable
    if true_in is not None:
        activate(true_in.context)
        helpers = tuple(h for h in helpers if getattr(true_in.frame(after), h)(*values))
    activate(protocol.context)
    frame, found = protocol.frame(after), []
    for helper in helpers:
        body = (
            None
            if getattr(frame, helper)(*values)
            else body_of(type(frame), helper, [frame, *values])
        )
        if body is not None:
            found.append(_at(step, narrow(body, False)))
    return found


@until_read_again
@functools.cache
def _conditions(protocol: type[Protocol], action: str) -> tuple[str, ...]:
    """The helpers of an action that take all of its parameters, and are true or false."""
    act = protocol.ir.action(action)
    types = [binder.type for binder in act.parameters]
    helpers = dict.fromkeys(
        item.helper for item in ir.walk_all(act.body) if isinstance(item, ir.Call)
    )
    return tuple(
        h.name
        for h in helpers
        if hasattr(protocol, h.name)
        and [t for _, t in h.parameters] == types
        and h.body.type == BOOL
    )


def _explained(protocol: Protocol, step: Step, error: NotEnabled) -> Refusal:
    """The refusal for an exception that the spec's own code has raised."""
    if isinstance(error, LeavesScope):
        text = f"{linecache.getline(error.file, error.line).strip()} within the scope"
        reasons = (("reason", str(error)), ("scope", repr(protocol.scope)))
        return Refusal(step, shown_place(error.file, error.line), text, values=reasons)
    *_, innermost = _in_spec(protocol, error)
    frame, position = innermost.tb_frame, traceback.extract_tb(innermost, limit=1)[0]
    file = frame.f_code.co_filename
    names = with_conversions({**frame.f_globals, **frame.f_locals}, type(protocol), file)
    states = tuple(n for n, v in frame.f_locals.items() if isinstance(v, type(protocol)))
    if "__class__" in frame.f_locals and states:
        names = with_super(names, names["__class__"], names[states[0]])
    call = _expressions(module_tree(file)).get(
        (position.lineno, position.colno, position.end_lineno, position.end_colno)
    )
    place = shown_place(file, position.lineno or 0)
    if (
        isinstance(error, EmptyChannel)
        and isinstance(call, ast.Call)
        and isinstance(call.func, ast.Attribute)
    ):
        keys = ", ".join(show(evaluate(key, names)) for key in call.args)
        return Refusal(step, place, f"a message in {text_of(call.func.value, file)}[{keys}]")
    if not isinstance(call, ast.Call) or names.get(getattr(call.func, "id", "")) is not require:
        text = text_of(call, file) if isinstance(call, ast.expr) else position.line or ""
        return Refusal(step, place, text)
    rule = next(
        (
            str(k.value.value)
            for k in call.keywords
            if k.arg == "rule" and isinstance(k.value, ast.Constant)
        ),
        "",
    )
    return _at(step, narrow(Focus(call.args[0], names, (), states, file), False), rule)


def _at(step: Step, focus: Focus, rule: str = "") -> Refusal:
    """The refusal of a step by a false conjunct."""
    place = shown_place(focus.file, focus.node.lineno)
    return Refusal(
        step, place, focus.failure, rule, focus.given, tuple(_values(focus).items()), focus
    )


@until_read_again
@functools.cache
def _modules(protocol: type[Protocol]) -> frozenset[int]:
    """The identities of the globals of the spec's own code."""
    definitions = reading_of(protocol).definitions()
    return frozenset(id(read.source.names) for read in definitions if read.owner)


def _line_reached(protocol: Protocol, error: NotEnabled) -> float:
    """How far a step has come in its action. One that only leaves the scope comes furthest."""
    return math.inf if isinstance(error, LeavesScope) else next(_in_spec(protocol, error)).tb_lineno


def places_reached(protocol: Protocol, error: NotEnabled) -> list[ir.Place]:
    """How far a step has come in its action, and then in each method that it has called."""
    calls = _in_spec(protocol, error)
    return [ir.Place(call.tb_frame.f_code.co_filename, call.tb_lineno, 1) for call in calls]


def _in_spec(protocol: Protocol, error: NotEnabled) -> Iterator[TracebackType]:
    """The calls of the spec's own code that have led to an exception, the outermost first."""
    modules = _modules(type(protocol))  # type: ignore[arg-type]  # classes are hashable
    call = error.__traceback__
    while call is not None:
        if id(call.tb_frame.f_globals) in modules:
            yield call
        call = call.tb_next


@functools.lru_cache(maxsize=64)
def _expressions(module: ast.Module) -> dict[tuple[int | None, ...], ast.expr]:
    """The expressions of a module by their places. Of several at one place, the outermost."""
    found: dict[tuple[int | None, ...], ast.expr] = {}
    for node in ast.walk(module):
        if isinstance(node, ast.expr):
            found.setdefault(
                (node.lineno, node.col_offset, node.end_lineno, node.end_col_offset), node
            )
    return found


def _values(focus: Focus) -> dict[str, str]:
    """The parts that a failing conjunct reads: fields, variables and names, each with its value."""
    found = []
    for node in (*_fields(focus), *reads(focus.node, focus.states), *_names(focus)):
        with suppress(Undefined):  # behind `and` or `or`, a part may be undefined
            if focus.can_evaluate(node):
                found.append((text_of(node, focus.file), evaluate(node, focus.names)))
            elif isinstance(node, ast.Subscript):
                found.append(_row(node, focus))
    return {text: _short(value) for text, value in found if not callable(value)}


def _row(read: ast.Subscript, focus: Focus) -> tuple[str, Any]:
    """For a map whose inner keys are bound within the conjunct: the entries for the outer keys.

    For `self.match_index[n, p]`, this is the row of n.
    """
    keys = read.slice.elts if isinstance(read.slice, ast.Tuple) else [read.slice]
    fixed = {i: evaluate(key, focus.names) for i, key in enumerate(keys) if focus.can_evaluate(key)}
    whole = evaluate(read.value, focus.names)
    if not fixed or not isinstance(whole, Map):
        return text_of(read.value, focus.file), whole
    entries = {
        key: value
        for key, value in whole.items()
        if all(key[i] == wanted for i, wanted in fixed.items())
    }
    return text_of(read, focus.file), Map(
        {
            tuple(k for i, k in enumerate(key) if i not in fixed): value
            for key, value in entries.items()
        }
    )


def _fields(focus: Focus) -> Iterator[ast.expr]:
    """The expressions that read a record's field, such as `m.term`."""
    for node in parts_of(focus.node):
        if (
            isinstance(node, ast.Attribute)
            and isinstance(node.value, ast.Name)
            and dataclasses.is_dataclass(focus.names.get(node.value.id))
        ):
            yield node


def _names(focus: Focus) -> Iterator[ast.expr]:
    """The names of parameters, local values and bound variables."""
    owners = {id(n.value) for n in parts_of(focus.node) if isinstance(n, ast.Attribute)}
    for node in parts_of(focus.node):
        if isinstance(node, ast.Name) and id(node) not in owners and node.id not in focus.states:
            value = focus.names.get(node.id)
            if not callable(value) and node.id in focus.names:
                yield node


def _short(value: Any) -> str:
    """A value for one line of a report.

    A large set or sequence is shown by its size and its last members.
    """
    if isinstance(value, frozenset | set) and len(value) > _SHOWN_MEMBERS:
        return f"a set of {len(value):,}"
    if isinstance(value, Seq | Window) and len(value.entries) > _SHOWN_MEMBERS:
        tail = ", ".join(map(show, value.entries[-2:]))
        return f"{len(value.entries):,} entries ending in {tail}"
    return show(frozenset(value) if isinstance(value, set) else value)


def _missing(value: Any, held: frozenset[Any], where: str) -> Iterator[tuple[str, str]]:
    """The set in which a member is missing.

    For records, the member that differs in the fewest fields.
    """
    if not held or not dataclasses.is_dataclass(value):
        yield where, _short(held)
        return
    nearest = min(
        sorted(held, key=sort_key),
        key=lambda other: sum(
            getattr(other, f.name) != getattr(value, f.name) for f in dataclasses.fields(value)
        ),
    )
    yield f"nearest of the {len(held):,} in {where}", _short(nearest)
