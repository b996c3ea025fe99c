"""Rewrites formulas before they are translated.

It moves negation inwards, finds tests on fields, and replaces calls of helpers by their bodies.
"""

from dataclasses import dataclass, replace
from typing import Any

from ionian.language import ir
from ionian.language.scope_bounds.inlining import with_parts
from ionian.language.types import BOOL, RecordType, SetType


@dataclass(frozen=True)
class ByField:
    """The parts of `any(test for member in set)`.

    `given` has the fields that must equal given values, and `rest` has the remaining tests.
    """

    binder: ir.Binder
    given: tuple[tuple[str, ir.Expr], ...]
    rest: tuple[ir.Expr, ...]


def negation(e: ir.Expr) -> ir.Expr:
    """The negation of a formula, moved inwards as far as the order of evaluation stays the same."""
    match e:
        case ir.Not(operand=operand):
            return operand
        case ir.Const(value=value):
            return replace(e, value=not value)
        case ir.Compare(operator="!="):
            return replace(e, operator="==")
        case ir.Compare(operator="=="):
            return replace(e, operator="!=")
        case ir.Junction(operator=operator, operands=operands):
            return replace(
                e,
                operator="or" if operator == "and" else "and",
                operands=tuple(negation(x) for x in operands),
            )
        case _:
            return ir.Not(type=BOOL, operand=e, place=e.place)


def by_field(binder: ir.Binder, body: ir.Expr) -> ByField | None:
    """The leading tests `member.field == value` of an `any`, or None if there are none.

    The values must not depend on the member.

    Only leading tests count, and only values that are always defined. So the result cannot depend
    on what CPython would not evaluate.
    """
    if not isinstance(binder.type, RecordType):
        return None
    tests = [c for part in (*binder.filters, body) for c in _conjuncts(part)]
    given: list[tuple[str, ir.Expr]] = []
    while tests and (field := _given(tests[0], binder.name)):
        given.append(field)
        tests.pop(0)
    return ByField(replace(binder, filters=()), tuple(given), tuple(tests)) if given else None


def as_quorum_test(e: ir.Quantifier) -> ir.IsQuorum | None:
    """`any(all(test for a in q) for q in quorums(A))` as `is_quorum({a for a in A if test})`.

    This evaluates the test once for each element. None for another formula, or if the test may
    fail.
    """
    match e.operator, e.binders, e.body:
        case (
            "any",
            (ir.Binder(name=quorum, domain=ir.QuorumDomain(sort=sort, kind=kind), filters=()),),
            ir.Quantifier(operator="all", binders=(ir.Binder(filters=()) as member,), body=test),
        ):
            over_quorum = member.domain == ir.SetDomain(ir.Name(type=SetType(sort), name=quorum))
            if over_quorum and _total(test, quorum):
                binder = ir.Binder(member.name, sort, ir.SortDomain(sort), (test,))
                element = ir.Name(type=sort, name=member.name)
                members = ir.SetComprehension(
                    type=SetType(sort), element=element, binders=(binder,)
                )
                return ir.IsQuorum(type=BOOL, members=members, sort=sort, kind=kind)
    return None


def has_member(members: ir.Expr, name: str, *tests: ir.Expr) -> ir.Expr:
    """The condition that a set has a member, called `name`, that passes some tests.

    It visits the variables and sorts from which the set is made, and never builds the set.
    """
    assert isinstance(members.type, SetType)
    member = ir.Name(type=members.type.of, name=name)
    passes = ir.Junction(
        type=BOOL, operator="and", operands=(*tests, ir.Const(type=BOOL, value=True))
    )
    match members:
        case ir.SetOperation(operator="|", left=left, right=right):
            either = (has_member(left, name, *tests), has_member(right, name, *tests))
            return ir.Junction(type=BOOL, operator="or", operands=either)
        case ir.SetOperation(operator=operator, left=left, right=right):
            shared: ir.Expr = ir.Member(type=BOOL, element=member, set=right)
            return has_member(left, name, shared if operator == "&" else negation(shared), *tests)
        case ir.SetComprehension(element=element, binders=binders):
            body = ir.LetIn(type=BOOL, name=name, value=element, body=passes)
            return ir.Quantifier(type=BOOL, operator="any", binders=binders, body=body)
        case ir.Call(helper=helper) if not tests:
            inside = replace(helper, body=has_member(helper.body, name))
            return replace(members, type=BOOL, helper=inside)
    binder = ir.Binder(name, member.type, ir.SetDomain(members))
    return ir.Quantifier(type=BOOL, operator="any", binders=(binder,), body=passes)


def _conjuncts(e: ir.Expr) -> list[ir.Expr]:
    opened = _opened(e)
    if isinstance(opened, ir.Junction) and opened.operator == "and":
        return [c for x in opened.operands for c in _conjuncts(x)]
    return [e]


def _opened(e: ir.Expr) -> ir.Expr:
    """The body of a helper in place of its call, if all arguments are plain names or constants."""
    if (
        not isinstance(e, ir.Call)
        or e.primed
        or not all(isinstance(a, (ir.Name, ir.Const)) for a in e.arguments)
    ):
        return e
    if any(
        isinstance(x, (ir.LetIn, ir.Binder)) for x in ir.walk(e.helper.body, into_helpers=False)
    ):
        return e
    opened: ir.Expr = _substituted(
        e.helper.body, {p: a for (p, _), a in zip(e.helper.parameters, e.arguments, strict=True)}
    )
    return opened


def _substituted(node: Any, names: dict[str, ir.Expr]) -> Any:
    if isinstance(node, ir.Name):
        return names.get(node.name, node)
    return with_parts(node, lambda part: _substituted(part, names))


def _given(test: ir.Expr, member: str) -> tuple[str, ir.Expr] | None:
    """The field and the value of a test `member.field == value`; None for another test."""
    if not (isinstance(test, ir.Compare) and test.operator == "=="):
        return None
    for one, other in ((test.left, test.right), (test.right, test.left)):
        if (
            isinstance(one, ir.Field)
            and isinstance(one.record, ir.Name)
            and one.record.name == member
            and _total(other, member)
        ):
            return one.name, other
    return None


def _total(e: ir.Expr, member: str) -> bool:
    """Whether an expression is always defined and does not depend on the member."""
    if ir.may_lack_value(e) or ir.may_leave_scope(e):
        return False
    return not any(
        isinstance(x, ir.Call) or (isinstance(x, ir.Name) and x.name == member) for x in ir.walk(e)
    )
