"""Rewrites the plain numbers of a spec as elements, where the order of a sort can express them.

Formulas have 0, `x + 1` and `x - 1`, but no numbers. So the term `2` becomes `0 + 1 + 1`, and
`i <= len(log)` becomes `i <= log.last`. The result means the same in every scope of the spec. The
numbers that remain must be counts (`../encoding/thresholds/`).
"""

from collections.abc import Callable
from dataclasses import replace
from operator import add, eq, ge, gt, le, lt, ne, sub
from typing import Any

from ionian.language import ir
from ionian.language.parsing.expressions.coercions import (
    MAX_STEPS,
    as_element,
    moved,
    without_counting,
)
from ionian.language.scope_bounds.capping import capped
from ionian.language.scope_bounds.inlining import Inliner, with_parts
from ionian.language.types import BOOL, INT, SeqType, SortType, Type
from ionian.model_check.prove.encoding.opaque_helpers import is_opaque
from ionian.model_check.shared.running.sort_ends import ring_step

_OPERATORS: dict[str, Callable[[Any, Any], Any]] = {
    "+": add,
    "-": sub,
    "min": min,
    "max": max,
    "==": eq,
    "!=": ne,
    "<": lt,
    "<=": le,
    ">": gt,
    ">=": ge,
}
_WITH_ZERO = {">=": ">", "<": "<="}


def without_numbers(spec: ir.ProtocolIR) -> ir.ProtocolIR:
    """The spec with elements for its numbers. It is the same object if nothing changes."""
    init, *actions = (_rewritten(action) for action in (spec.init, *spec.actions))
    properties = []
    for claim in spec.properties:
        is_proved = claim.kind in ("invariant", "action_property")
        body = _rewritten(claim.body) if is_proved else claim.body
        properties.append(claim if body is claim.body else replace(claim, body=capped(body)))
    found = replace(spec, init=init, actions=tuple(actions), properties=tuple(properties))
    return spec if found == spec else found


def _rewritten(definition: Any) -> Any:
    if not any(map(_is_number, ir.walk_once((definition,)))):
        return definition
    return _Rewriter(definition).node(definition)


def _is_number(node: object) -> bool:
    if isinstance(node, ir.Const) and isinstance(node.type, SortType):
        return bool(node.value)
    return isinstance(node, ir.Expr) and node.type == INT


class _Rewriter:
    """Rewrites one action or property. The number of an element x has the form `Ordinal(x)`."""

    def __init__(self, definition: object) -> None:
        self.inliner = Inliner(definition)
        self.numbers: dict[str, ir.Expr] = {}
        """The new forms of the local names that hold numbers."""

    def node(self, node: Any) -> Any:
        match node:
            case ir.Name():
                return self.numbers.get(node.name, node)
            case ir.Let():
                return self._local(node)
            case ir.LetIn():
                local = self._local(node)
                body = self.node(local.body)
                return _simplified(local if body is local.body else replace(local, body=body))
            case ir.Call() if not is_opaque(node.helper) and self._has_numbers(node.helper):
                return self.node(self.inliner.call(node))
            case ir.Perform() if self._has_numbers(node.procedure):
                true = ir.Const(type=BOOL, value=True)
                body = self.inliner.perform(node)
                block = ir.If(condition=true, then=body, otherwise=(), place=node.place)
                return self.node(replace(block, notes=node.notes))
            case ir.Part(first=ir.Const(value=1)):
                return replace(node, sequence=self.node(node.sequence), last=self.node(node.last))
            case ir.Arithmetic() if neighbour := _neighbour_in_ring(node):
                return _number_of(self.node(neighbour))
        # Formulas have a form of their own for these numbers.
        if step := ring_step(node):
            return self._only(step.of, node)
        if test := ir.emptiness(node):
            return self._only(test.size.of, node)
        return _simplified(with_parts(node, self.node))

    def _only(self, part: ir.Expr, node: Any) -> Any:
        if node is part:
            return self.node(node)
        return with_parts(node, lambda inner: self._only(part, inner))

    @staticmethod
    def _has_numbers(called: ir.Helper | ir.Procedure) -> bool:
        if any(type_ == INT for _, type_ in called.parameters):
            return True
        if isinstance(called, ir.Helper):
            return called.body.type == INT or _rewritten(called.body) is not called.body
        return any(_rewritten(statement) is not statement for statement in called.body)

    def _local(self, local: Any) -> Any:
        value = self.node(local.value)
        if isinstance(value, ir.Ordinal):
            value = value.of
            self.numbers[local.name] = _number_of(ir.Name(type=value.type, name=local.name))
        elif isinstance(value, ir.Const) and value.type == INT:
            self.numbers[local.name], value = value, ir.Const(type=BOOL, value=True)
        return local if value is local.value else replace(local, value=value)


def _number_of(element: ir.Expr) -> ir.Expr:
    return ir.Ordinal(type=INT, of=element, place=element.place)


def _neighbour_in_ring(number: ir.Arithmetic) -> ir.Expr | None:
    """`next_in_ring(n)` for `(n + 1) % len(Node)`, however that is spelled; or the previous one."""
    size = number.right
    if number.operator != "%" or not isinstance(size, ir.SortSize):
        return None
    addends = [(sign, each) for sign, each in _addends(number.left, 1) if each != size]
    elements = [(sign, each) for sign, each in addends if not isinstance(each, ir.Const)]
    step = sum(sign * (each.value or 0) for sign, each in addends if isinstance(each, ir.Const))
    match elements:
        case [(1, element)] if element.type == size.of and abs(step) == 1:
            sign, one = "+" if step > 0 else "-", ir.Const(type=INT, value=1)
            beside = ir.Arithmetic(type=INT, operator=sign, left=_number_of(element), right=one)
            zero, by = ir.Const(type=size.of, value=0), replace(number, left=beside)
            return ir.Shift(type=size.of, of=zero, operator="+", by=by, place=number.place)
    return None


def _addends(term: ir.Expr, sign: int) -> list[tuple[int, ir.Expr]]:
    """The parts of a sum with their signs. `n - 1` is one part, because it is undefined for 0."""
    match term:
        case ir.Ordinal(of=of):
            return _addends(of, sign)
        case ir.Arithmetic(operator="+" | "-" as operator, left=left, right=right):
            return _addends(left, sign) + _addends(right, sign if operator == "+" else -sign)
        case ir.Neighbour(of=of, by=by) if by > 0 or _is_above_0(of):
            return [*_addends(of, sign), (sign * by, ir.Const(type=INT, value=1))]
        case ir.Shift(of=of, by=ir.SortSize()) if _is_above_0(term):
            return [*_addends(of, sign), (sign, term.by)]
    return [(sign, term)]


def _is_above_0(element: ir.Expr) -> bool:
    """Whether an element is `n + len(Node)`."""
    match element:
        case ir.Shift(operator="+", by=ir.SortSize()):
            return True
    return False


def _simplified(node: Any) -> Any:
    """A node whose parts are rewritten already."""
    match node:
        case ir.Const(type=SortType(), value=int(number)) if 0 < number <= MAX_STEPS:
            return moved(replace(node, value=0), number)
        case ir.Shift(by=ir.Const(value=int(steps))) if 0 <= steps <= MAX_STEPS:
            return moved(node.of, steps if node.operator == "+" else -steps)
        case ir.Shift(of=ir.Const(value=0), operator="+"):
            return without_counting(node.by, node.type) or node
        case ir.Size(of=ir.Expr(type=SeqType(index=index))):
            return _number_of(as_element(node, index))
        case (
            ir.Compare(left=ir.Const() as a, right=ir.Const() as b)
            | ir.Arithmetic(left=ir.Const() as a, right=ir.Const() as b, operator="+" | "-")
            | ir.Extremum(left=ir.Const() as a, right=ir.Const() as b)
        ) if a.type == INT:
            result = _OPERATORS[node.operator](a.value, b.value)
            return ir.Const(type=node.type, value=result, place=node.place)
        case ir.Compare() if node.left.type == INT:
            return _comparison(node)
        case ir.Conditional(type=SortType(position=True)) if _never_holds(node.condition):
            return node.otherwise  # a slice tests whether a named bound is negative
        case ir.LetIn(body=ir.Ordinal(of=element)):
            return _number_of(replace(node, type=element.type, body=element))
        case ir.Expr() if node.type == INT and ir.never_negative(node):
            for sort in _sorts_in(node):
                if found := without_counting(node, sort):
                    return _number_of(found)
    return node


def _never_holds(test: ir.Expr) -> bool:
    match test:
        case ir.Compare(operator="<", right=ir.Const(type=SortType(), value=0)):
            return not ir.may_lack_value(test)
    return test == ir.Const(type=BOOL, value=False)


def _comparison(test: ir.Compare) -> ir.Expr:
    a, b = test.left, test.right
    if isinstance(b, ir.Const) and b.value == 1 and test.operator in _WITH_ZERO:
        # The solver has less to do without the successor of 0.
        test = replace(test, operator=_WITH_ZERO[test.operator], right=replace(b, value=0))
    if ir.never_negative(a) and ir.never_negative(b):
        for sort in _sorts_in(test):
            left, right = without_counting(test.left, sort), without_counting(test.right, sort)
            if left and right:
                return replace(test, left=left, right=right)
    return test


def _sorts_in(node: ir.Expr) -> list[Type]:
    return [part.of.type for part in ir.children(node) if isinstance(part, ir.Ordinal)]
