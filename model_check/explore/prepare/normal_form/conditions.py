"""Rewrites equal conditions into one form: the one in which the reductions recognize them.

    for m in self.sent:
        if bad(m):                    not any(bad(m) for m in self.sent)
            return False
    return True

    m.index >= self.commit + 1        m.index > self.commit

The parser makes the loop a choice between two values. No analysis can tell in which direction a
choice moves with its test, but each knows `and`, `or` and `not`. A sum of elements may exceed the
scope, so each analysis treats it as a possible error, but a comparison never needs the sum itself.
"""

from dataclasses import replace
from typing import Any

from ionian.language import ir
from ionian.language.scope_bounds.conditions import in_numbers, negated
from ionian.language.scope_bounds.inlining import with_parts
from ionian.language.types import BOOL, INT, RecordType, SetType, is_ordered
from ionian.model_check.explore.common.ir_copies import Copier, is_total

_WITHOUT_ONE = {">=": ">", "<": "<="}
"""`a >= b + 1` is `a > b`, and `a < b + 1` is `a <= b`."""
_MIRRORED = {"<": ">", "<=": ">=", ">": "<", ">=": "<="}


class Conditions:
    """Rewrites the conditions of one protocol. What needs no rewriting stays the same object."""

    def __init__(self) -> None:
        self._copier = Copier("n")
        self._callees: dict[tuple[int, bool], tuple[object, Any]] = {}

    def of_property(self, claim: ir.Property) -> ir.Property:
        """A property. Even a loop over nodes matters there: boxes check each conjunct apart."""
        return with_parts(claim, lambda part: self._rewritten(part, _reads_messages(part)))

    def of_statements(self, body: tuple[ir.Statement, ...]) -> tuple[ir.Statement, ...]:
        """Some statements. Only what they ask about messages is rewritten."""
        return with_parts(body, self._statement)

    def _statement(self, s: ir.Statement) -> ir.Statement:
        if isinstance(s, ir.Require | ir.Let) and _reads_messages(s):
            return with_parts(s, lambda part: self._rewritten(part, True))
        return s

    def _rewritten(self, node: Any, without_sums: bool) -> Any:
        match node:
            case ir.Call() if without_sums and _passes_sum(node):
                return self._rewritten(self._copier.opened(node), True)
            case ir.Call():
                helper = self._helper(node.helper, without_sums)
                node = node if helper is node.helper else replace(node, helper=helper)
            case ir.LetIn() if without_sums and (_is_sum(node.value) or _is_sum(node)):
                body = self._copier.substituted(node.body, {node.name: node.value})
                return self._rewritten(body, True)
        if isinstance(node, ir.Conditional) and _is_search(node):
            return self._as_logic(node, without_sums)
        node = with_parts(node, lambda part: self._rewritten(part, without_sums))
        return _without_sum(node) if without_sums else node

    def _helper(self, helper: ir.Helper, without_sums: bool) -> ir.Helper:
        key = id(helper), without_sums
        if key not in self._callees:
            body = self._rewritten(helper.body, without_sums)
            # The entry keeps `helper` alive, so that its id stays unique.
            self._callees[key] = (
                helper,
                helper if body is helper.body else replace(helper, body=body),
            )
        found: ir.Helper = self._callees[key][1]
        return found

    def _as_logic(self, e: ir.Expr, without_sums: bool) -> ir.Expr:
        """A condition, with each choice of True or False in it as `and` or `or`."""

        def logic(part: ir.Expr) -> ir.Expr:
            return self._as_logic(part, without_sums)

        match e:
            case ir.Conditional() if e.type == BOOL and _has_constant(e):
                return _choice(logic(e.condition), logic(e.then), logic(e.otherwise), e.place)
            case ir.Quantifier():
                binders = tuple(self._rewritten(binder, without_sums) for binder in e.binders)
                return _flattened(replace(e, binders=binders, body=logic(e.body)))
            case ir.LetIn() if not (without_sums and _is_sum(e.value)):
                return replace(e, value=self._rewritten(e.value, without_sums), body=logic(e.body))
            case ir.LetIn():
                return logic(self._copier.substituted(e.body, {e.name: e.value}))
        found: ir.Expr = self._rewritten(e, without_sums)
        return found


def _reads_messages(node: object) -> bool:
    types = (item.type for item in ir.walk_once((node,)) if isinstance(item, ir.Read))
    return any(isinstance(type_, SetType) and isinstance(type_.of, RecordType) for type_ in types)


# --- Choices


def _has_constant(choice: ir.Conditional) -> bool:
    return isinstance(choice.then, ir.Const) or isinstance(choice.otherwise, ir.Const)


def _is_search(e: ir.Conditional) -> bool:
    """Whether a choice gives True or False as soon as a loop, or a message, decides."""
    if e.type != BOOL or not _has_constant(e):
        return False
    has_loop = any(isinstance(item, ir.Quantifier) for item in ir.walk_once((e,)))
    return has_loop or _reads_messages(e.condition)


def _choice(test: ir.Expr, then: ir.Expr, otherwise: ir.Expr, place: ir.Place) -> ir.Expr:
    """A choice with a constant as `and` or `or`, which evaluates the same parts in turn."""
    constant, other = (then, otherwise) if isinstance(then, ir.Const) else (otherwise, then)
    assert isinstance(constant, ir.Const)
    first = test if (constant is then) == constant.value else _opposite(test)
    if isinstance(other, ir.Const) and other.value != constant.value:
        return first
    operator = "or" if constant.value else "and"
    is_chain = isinstance(other, ir.Junction) and other.operator == operator
    rest = other.operands if is_chain and isinstance(other, ir.Junction) else (other,)
    return ir.Junction(type=BOOL, operator=operator, operands=(first, *rest), place=place)


def _opposite(test: ir.Expr) -> ir.Expr:
    match test:
        case ir.Not():
            return test.operand
        case ir.Quantifier():
            operator = "all" if test.operator == "any" else "any"
            return replace(test, operator=operator, body=_opposite(test.body))
    return replace(negated(test), place=test.place)


def _flattened(loop: ir.Quantifier) -> ir.Expr:
    """Two nested loops as one with both binders."""
    if isinstance(loop.body, ir.Quantifier) and loop.body.operator == loop.operator:
        return replace(loop, binders=(*loop.binders, *loop.body.binders), body=loop.body.body)
    return loop


# --- Sums


def _is_sum(e: ir.Expr) -> bool:
    """Whether an expression is an element plus a number, and always has a value."""
    match e:
        case ir.Call(helper=helper) if helper.has_entry is None:
            is_sum, parts = _is_sum(helper.body), e.arguments
        case ir.LetIn():
            is_sum, parts = _is_sum(e.body), (e.value,)
        case ir.Neighbour() | ir.Shift():
            is_sum = _is_addition(e)
            parts = (e.of, e.by) if isinstance(e, ir.Shift) else (e.of,)
        case _:
            return False
    return is_sum and all(_is_sum(part) or is_total(part) for part in parts)


def _passes_sum(call: ir.Call) -> bool:
    """Whether a helper takes or returns a sum. A table's keys need the call, for its check."""
    return call.helper.has_entry is None and any(map(_is_sum, (call, *call.arguments)))


def _without_sum(e: Any) -> Any:
    """A comparison or a number that does not compute an element beyond the scope."""
    match e:
        case ir.Compare(right=ir.Neighbour(by=1, of=before)) if e.operator in _WITHOUT_ONE:
            return _without_sum(replace(e, operator=_WITHOUT_ONE[e.operator], right=before))
        case ir.Compare(left=ir.Neighbour(by=1, of=before)) if e.operator in ("<=", ">"):
            operator = _MIRRORED[_WITHOUT_ONE[_MIRRORED[e.operator]]]
            return _without_sum(replace(e, operator=operator, left=before))
        case ir.Compare() if _is_addition(e.left) or _is_addition(e.right):
            return replace(e, left=_number(e.left), right=_number(e.right))
        case ir.Ordinal() if _is_addition(e.of):
            return _number(e.of)
        case ir.Fits() if _is_addition(e.of):
            return _in_numbers(in_numbers(e))
    return e


def _in_numbers(node: Any) -> Any:
    return _without_sum(with_parts(node, _in_numbers))


def _is_addition(e: ir.Expr) -> bool:
    return is_ordered(e.type) and ir.may_pass_end(e, "+") and not ir.may_pass_end(e, "-")


def _number(e: ir.Expr) -> ir.Expr:
    """The plain number of an element."""
    if isinstance(e, ir.Const):
        return replace(e, type=INT)
    if not (isinstance(e, ir.Neighbour | ir.Shift) and _is_addition(e)):
        return ir.Ordinal(type=INT, of=e, place=e.place)
    by = e.by if isinstance(e, ir.Shift) else ir.Const(type=INT, value=1)
    return ir.Arithmetic(type=INT, operator="+", left=_number(e.of), right=by, place=e.place)
