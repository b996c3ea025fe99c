"""Builds the few kinds of expressions that predicates and lemmas consist of."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from typing import cast

from ionian.language import ir
from ionian.language.scope_bounds.inlining import with_parts
from ionian.language.types import BOOL, INT, SetType, SortType, Type
from ionian.model_check.prove.encoding.thresholds.recognizer import Threshold

_OPPOSITE = {"==": "!=", "!=": "==", "<": ">=", ">=": "<", ">": "<=", "<=": ">"}
type Quorums = ir.QuorumDomain | Threshold
"""The quorums of a sort, those of one kind, or the sets that pass a threshold."""


def parameter(number: int, sort: Type) -> ir.Name:
    """A predicate's parameter. No name of a spec looks like it."""
    return ir.Name(type=sort, name=f"${number}")


def is_there(option: ir.Expr) -> ir.Expr:
    """`option is not None`."""
    return ir.Not(type=BOOL, operand=ir.IsNone(type=BOOL, option=option))


def joined(operator: str, operands: Sequence[ir.Expr]) -> ir.Expr:
    """`and` or `or` of at least one operand, flat and without repeats."""
    flat = tuple(dict.fromkeys(part for each in operands for part in split(operator, each)))
    return flat[0] if len(flat) == 1 else ir.Junction(type=BOOL, operator=operator, operands=flat)


def split(operator: str, expr: ir.Expr) -> list[ir.Expr]:
    """The operands of an `and` or an `or`. Any other expression is its own only operand."""
    if isinstance(expr, ir.Junction) and expr.operator == operator:
        return [part for operand in expr.operands for part in split(operator, operand)]
    return [expr]


def negated(expr: ir.Expr) -> ir.Expr:
    """The negation. Operands keep their order, so a test for None still guards what follows."""
    match expr:
        case ir.Not(operand=operand):
            return operand
        case ir.Junction(operator=operator, operands=operands):
            return joined("or" if operator == "and" else "and", [negated(o) for o in operands])
        case ir.Compare(operator="==" | "!=") | ir.Compare(left=ir.Expr(type=SortType())):
            return replace(expr, operator=_OPPOSITE[expr.operator])
        case ir.Compare() if expr.left.type == INT:
            return replace(expr, operator=_OPPOSITE[expr.operator])
        case _:
            return ir.Not(type=BOOL, operand=expr)


def over_sort(name: ir.Name) -> ir.Binder:
    """`for name in Sort`."""
    return ir.Binder(name.name, name.type, ir.SortDomain(name.type))


def quantified(operator: str, binders: Sequence[ir.Binder], body: ir.Expr) -> ir.Expr:
    """`all` or `any`. Without binders, the body itself."""
    if not binders:
        return body
    return ir.Quantifier(type=BOOL, operator=operator, binders=tuple(binders), body=body)


def for_a_quorum(member: ir.Name, body: ir.Expr, quorums: Quorums | None = None) -> ir.Expr:
    """There is a quorum whose members all satisfy the body. By default, it is one of their sort."""
    assert isinstance(member.type, SortType)
    if isinstance(quorums, Threshold):
        binder = replace(over_sort(member), filters=(body,))
        members = ir.SetComprehension(type=SetType(member.type), element=member, binders=(binder,))
        return quorums.passed_by(ir.Size(type=INT, of=members))
    quorum = ir.Name(type=SetType(member.type), name=f"{member.name}:quorum")
    within = ir.Binder(member.name, member.type, ir.SetDomain(quorum))
    some = ir.Binder(quorum.name, quorum.type, quorums or ir.QuorumDomain(member.type))
    return quantified("any", [some], quantified("all", [within], body))


def rewritten[T](node: T, change: Callable[[ir.Expr], ir.Expr | None]) -> T:
    """The node with each expression that `change` replaces. Helpers are not entered."""
    if isinstance(node, ir.Expr) and (changed := change(node)) is not None:
        return cast(T, changed)
    return with_parts(node, lambda part: rewritten(part, change))


def substituted[T](node: T, values: Mapping[str, ir.Expr]) -> T:
    """The node with values for names. The node must not bind these names itself."""
    return rewritten(node, lambda e: values.get(e.name) if isinstance(e, ir.Name) else None)


def names_in(node: object) -> list[str]:
    """The names that a node reads, bound ones included."""
    nodes = ir.walk(node, into_helpers=False)
    return list(dict.fromkeys(n.name for n in reversed(nodes) if isinstance(n, ir.Name)))
