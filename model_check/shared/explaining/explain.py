"""Explains why a property is false: the part that fails, and the values that falsify it.

`focus.py` finds that part within an expression. A method with `if` or `for` is first run up to its
`return` (`paths.py`), and its reason has the tests on that path. A helper that decides such a
method gets a reason of its own, so that the two sets of local names stay apart.
"""

import ast
import linecache
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any

from ionian.language.errors import shown_place
from ionian.language.introspection.parse_record import reading_of
from ionian.language.rewriting.templates import names_in
from ionian.language.scope_bounds.running import UNDEFINED
from ionian.language.values import Undefined, show
from ionian.language.values.context import activate
from ionian.model_check.shared.explaining.focus import (
    Focus,
    call_in,
    is_one_expression,
    narrow,
    reads,
    returned,
)
from ionian.model_check.shared.explaining.helper_calls import calls_helper, return_of_helper
from ionian.model_check.shared.explaining.paths import Decision
from ionian.model_check.shared.explaining.source_parts import (
    bound_within,
    evaluate,
    parts_of,
    text_of,
)
from ionian.model_check.shared.running.evaluation import DEADLOCK, TYPE_INVARIANT, ill_typed
from ionian.spec.language import Protocol, State


@dataclass(frozen=True)
class Explanation:
    """Why a property is violated.

    It has the property's meaning, and the failing conjunct with its place. It also has the
    conditions under which that conjunct must hold, and the values.
    """

    property: str
    doc: str
    place: str
    conjunct: str
    conjunct_place: str
    given: tuple[str, ...]
    values: tuple[tuple[str, str], ...]
    label: str = "false"
    """What the conjunct is: `false`, `true`, or `reached` for a statement like `return False`."""
    inner: tuple[Explanation, ...] = ()
    """The reasons of parts with names of their own. Each has the part's value as `property`."""

    def facts(self) -> list[str]:
        """The values, each with its name. For a deadlock: what each step needs."""
        return [
            f"{name} {'needs' if self.property == DEADLOCK else '='} {value}"
            for name, value in self.values
        ]


def explain(
    protocol: Protocol,
    name: str,
    state: State,
    after: State | None = None,
    *,
    arguments: tuple[Any, ...] = (),
) -> Explanation:
    """Why a property, or the type invariant, is false in a state or for the step to `after`."""
    if name == TYPE_INVARIANT and (ill_typed(protocol, state) or not hasattr(protocol, name)):
        return _explain_types(protocol, state)
    activate(protocol.context)
    frames = [protocol.frame(state), *([] if after is None else [protocol.frame(after)])]
    whole = name_only(protocol, name, arguments=arguments)
    method = reading_of(type(protocol)).methods.get(name)
    if method is None:
        return whole
    try:
        start = returned(type(protocol), method, [*frames, *arguments])
    except Undefined:  # CPython has visited a set in another order, and returned before this
        return whole
    if isinstance(start.node, ast.Tuple):
        start = start.at(start.node.elts[1])  # what a `@leads_to` promises
    return _reason(whole, start, False)


def explain_value(
    protocol: Protocol, name: str, states: Sequence[State], *, below_not: bool = False
) -> Explanation:
    """Why a property has its value, true or false, in one state or in the two of a step.

    With `below_not`, the property returns `not x`, and the reason is that of x.
    """
    activate(protocol.context)
    frames = [protocol.frame(state) for state in states]
    value = bool(getattr(frames[0], name)(*frames[1:])) != below_not
    whole = replace(name_only(protocol, name), label=str(value).lower())
    try:
        start = returned(type(protocol), reading_of(type(protocol)).methods[name], frames)
    except Undefined:  # as in `explain`
        return whole
    if below_not:
        assert isinstance(start.node, ast.UnaryOp)
        start = start.at(start.node.operand)
    return _reason(whole, start, value)


def _reason(whole: Explanation, start: Focus, value: bool) -> Explanation:
    """Why a method has returned a value. `start` is the expression of its `return`."""
    # Within a helper, the names on the path would mean something else.
    focus = narrow(replace(start, enters_helpers=False) if start.decisions else start, value)
    whole = replace(whole, conjunct_place=shown_place(focus.file, focus.node.lineno))
    if isinstance(focus.node, ast.Constant):
        return _reason_for_constant(whole, focus)
    parts = list(_deciding_parts(focus, value != focus.is_negated))
    whole = replace(whole, label=str(value).lower(), conjunct=focus.failure)
    whole = replace(whole, given=_as_conjuncts(focus.given))
    values = _local_values(focus) | _tested_values(start.decisions, focus)
    # A condition that reads no variable itself says little without its parts.
    if start.decisions or not any(reads(focus.node, focus.states)):
        return _with_parts(whole, values, parts)
    values |= _read_values(focus.node, focus)
    values.update(_results_of_helpers(focus))
    helpers = (_reason_of_helper(part) for part in parts if not _calls_one_expression(part.focus))
    return replace(whole, values=tuple(values.items()), inner=tuple(filter(None, helpers)))


def _reason_for_constant(whole: Explanation, focus: Focus) -> Explanation:
    """The reason for a line such as `return False`. The last test before it decides."""
    decisions, parts = list(focus.decisions), []
    if decisions and isinstance(test := decisions[-1].node, ast.expr):
        last = decisions.pop()
        parts = list(_deciding_parts(replace(focus, node=test, names=last.names), last.outcome))
    whole = replace(
        whole,
        label="reached",
        conjunct=linecache.getline(focus.file, focus.node.lineno).strip() or focus.failure,
        given=_as_conjuncts([each.text(focus.file, focus.names) for each in focus.decisions]),
    )
    return _with_parts(whole, _local_values(focus) | _tested_values(decisions, focus), parts)


@dataclass(frozen=True)
class _Part:
    """An operand of a condition, with the smallest part of it that decides. Each has a value."""

    operand: Focus
    operand_value: bool
    focus: Focus
    value: bool

    @property
    def binds_names(self) -> bool:
        return len(self.focus.bound) > len(self.operand.bound)


def _deciding_parts(focus: Focus, value: bool) -> Iterator[_Part]:
    """The parts that together give a condition its value."""
    operand = replace(focus, is_negated=False, enters_helpers=False)
    part = narrow(operand, value)
    own_value = value != part.is_negated
    match part.node:
        case ast.BoolOp(values=operands):
            for each in operands:
                yield from _deciding_parts(part.at(each), own_value)
        case ast.UnaryOp(op=ast.Not(), operand=negated):
            yield from _deciding_parts(part.at(negated), not own_value)
        case _:
            yield _Part(operand, value, part, own_value)


def _with_parts(whole: Explanation, known: dict[str, str], parts: Sequence[_Part]) -> Explanation:
    """Add the names, variables and helpers in the parts of a condition to its reason.

    Two quantifiers may give one name different values, so each then gets a reason of its own. So
    does a flag that a loop has set.
    """
    values, inner = dict(known), []
    has_several = sum(part.binds_names for part in parts) > 1
    for part in parts:
        focus = part.focus
        if part.binds_names and (has_several or isinstance(focus.node, ast.Constant)):
            alone = replace(part.operand, bound=(), given=(), decisions=())
            inner.append(_reason(_titled(alone, part.operand_value), alone, part.operand_value))
            continue
        values |= _local_values(focus) | _read_values(focus.node, focus)
        values.update(_results_of_helpers(focus))
        if helper := _reason_of_helper(part):
            inner.append(helper)
    return replace(whole, values=tuple(values.items()), inner=tuple(inner))


def _calls_one_expression(focus: Focus) -> bool:
    """`narrow` has already looked for a deciding part within such a method of the spec."""
    call = call_in(focus)
    return call is not None and is_one_expression(call.method)


def _reason_of_helper(part: _Part) -> Explanation | None:
    with suppress(Undefined):  # as in `explain`
        if body := return_of_helper(part.focus):
            return _reason(_titled(part.focus, part.value), body, part.value)
    return None


def _titled(focus: Focus, value: bool) -> Explanation:
    title = f"{text_of(focus.node, focus.file)} is {str(value).lower()}"
    return Explanation(title, "", "", "", "", (), ())


def _local_values(focus: Focus) -> dict[str, str]:
    """The parameters, local names and bound variables. A generator has no value to show."""
    values = ((name, focus.names[name]) for name in focus.bound)
    return {name: show(value) for name, value in values if not isinstance(value, Iterator)}


def _tested_values(decisions: Sequence[Decision], focus: Focus) -> dict[str, str]:
    found: dict[str, str] = {}
    for decision in decisions:
        read = _read_values(decision.node, replace(focus, names=decision.names))
        found |= {decision.dated(text, focus.names): value for text, value in read.items()}
    return found


def _results_of_helpers(focus: Focus) -> Iterator[tuple[str, str]]:
    """The values of the helpers within a condition, as in `self.votes(n) > 1`."""
    for node in parts_of(focus.node)[1:]:
        if isinstance(node, ast.Call) and calls_helper(focus.at(node)) and focus.can_evaluate(node):
            with suppress(*UNDEFINED):  # in a branch that was not taken
                yield text_of(node, focus.file), show(evaluate(node, focus.names))


def _as_conjuncts(conditions: Sequence[str]) -> tuple[str, ...]:
    """Conditions that keep their meaning when they are joined with `and`."""

    def is_weaker(text: str) -> bool:
        with suppress(SyntaxError):
            match ast.parse(text, mode="eval").body:
                case ast.BoolOp(op=ast.Or()) | ast.IfExp():
                    return True
        return False

    return tuple(f"({text})" if conditions[1:] and is_weaker(text) else text for text in conditions)


def name_only(
    protocol: Protocol, name: str, *states: State, arguments: tuple[Any, ...] = ()
) -> Explanation:
    """Like `explain`, but it evaluates nothing, and so names no part of the property."""
    prop = next((p for p in protocol.ir.properties if p.name == name), None)
    if prop is None:
        return _explain_types(protocol, states[0])
    place = shown_place(prop.place.file, prop.place.line)
    values = tuple((b.name, show(a)) for b, a in zip(prop.parameters, arguments, strict=True))
    return Explanation(name, prop.doc, place, name, place, (), values)


def _explain_types(protocol: Protocol, state: State) -> Explanation:
    wrong = ill_typed(protocol, state)
    types = ", ".join(f"{n} in {protocol.ir.variable(n).type}" for n in wrong)
    variable = protocol.ir.variable(wrong[0]) if wrong else protocol.ir.variables[0]
    place = shown_place(variable.place.file, variable.place.line)
    doc = "Each variable holds a value of its type within the scope."
    return Explanation(
        TYPE_INVARIANT, doc, place, types, place, (), tuple((n, show(state[n])) for n in wrong)
    )


def _read_values(whole: ast.AST, focus: Focus) -> dict[str, str]:
    """The parts of the state that an expression or a loop reads, with the names of a focus."""
    found = {}
    inner = bound_within(whole)
    # Of a log, show the entry that is read, not the whole log.
    elements = {id(n.value): n for n in parts_of(whole) if isinstance(n, ast.Subscript)}
    for node in reads(whole, focus.states):
        read = elements.get(id(node), node)
        while isinstance(read, ast.Subscript) and names_in(read) & inner:
            read = read.value
        try:
            value = evaluate(read, focus.names)
            if not callable(value):  # the action in `enabled(self.act)`
                found[text_of(read, focus.file)] = show(value)
        except AttributeError:
            continue  # in a branch that was not taken, as the variable of a part that is off
        except UNDEFINED:  # likewise in such a branch
            found[text_of(read, focus.file)] = "no value"
    return found
