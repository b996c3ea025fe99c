"""Says what it means to be a member of a set that an expression builds."""

from ionian.language import ir
from ionian.language.scope_bounds.conditions import compare
from ionian.language.types import BOOL, RecordType
from ionian.model_check.infer_lemmas.language.formulas import (
    joined,
    names_in,
    negated,
    quantified,
    split,
    substituted,
)


def is_in(element: ir.Expr, members: ir.Expr) -> ir.Expr:
    """`element in members`, in terms of the variables from which the set is built."""
    match members:
        case ir.SetOperation(operator=operator, left=left, right=right):
            first, second = is_in(element, left), is_in(element, right)
            if operator == "|":
                return joined("or", [first, second])
            return joined("and", [first, second if operator == "&" else negated(second)])
        case ir.SetExpr(elements=elements) if elements:
            return joined("or", [compare(element, "==", each) for each in elements])
        case ir.SetComprehension(element=made, binders=(binder,)):
            conditions = conditions_of(binder)
            if made != binder.as_name:
                return _some(binder, [compare(made, "==", element), *conditions])
            if conditions:
                return substituted(joined("and", conditions), {binder.name: element})
        case ir.SetComprehension(element=made, binders=binders):
            return quantified("any", binders, compare(made, "==", element))
    return ir.Member(type=BOOL, element=element, set=members)


def conditions_of(binder: ir.Binder) -> list[ir.Expr]:
    """All that a binder asks of its variable, one conjunct each."""
    conditions = list(binder.filters)
    if isinstance(binder.domain, ir.SetDomain):
        conditions.insert(0, is_in(binder.as_name, binder.domain.set))
    return [part for condition in conditions for part in split("and", condition)]


def simplified_search(expr: ir.Expr) -> ir.Expr | None:
    """`any(...)` over one set, without nested sets. None for any other expression."""
    match expr:
        case ir.Quantifier(operator="any", binders=(binder,), body=body):
            return _some(binder, [*conditions_of(binder), *split("and", body)])
    return None


def _some(binder: ir.Binder, parts: list[ir.Expr]) -> ir.Expr:
    """Some value of a binder satisfies these parts, which include the binder's own conditions.

    If they fix every field of a record, this is a plain membership, which is easier to prove.
    """
    name = binder.as_name
    source = next((p for p in parts if isinstance(p, ir.Member) and p.element == name), None)
    if source is None or not isinstance(binder.domain, ir.SetDomain):
        return quantified(
            "any", [ir.Binder(binder.name, binder.type, binder.domain)], joined("and", parts)
        )
    rest = [part for part in parts if part != source]
    fixed = dict(filter(None, (_fixed_field(name, part) for part in rest)))
    if isinstance(binder.type, RecordType) and len(fixed) == len(rest) == len(binder.type.fields):
        fields = tuple(fixed[field] for field, _ in binder.type.fields)
        record = ir.RecordExpr(type=binder.type, fields=fields)
        return ir.Member(type=BOOL, element=record, set=source.set)
    plain = ir.Binder(binder.name, binder.type, ir.SetDomain(source.set))
    return quantified("any", [plain], joined("and", rest or parts))


def _fixed_field(record: ir.Name, condition: ir.Expr) -> tuple[str, ir.Expr] | None:
    """The field of a record to which a condition gives a value, and that value."""
    match condition:
        case ir.Compare(operator="==", left=left, right=right):
            pairs = [(left, right), (right, left)]
        case ir.Not(operand=flag):
            pairs = [(flag, ir.Const(type=BOOL, value=False))]
        case _:
            pairs = [(condition, ir.Const(type=BOOL, value=True))]
    for field, value in pairs:
        is_own = isinstance(field, ir.Field) and field.record == record
        if isinstance(field, ir.Field) and is_own and record.name not in names_in(value):
            return field.name, value
    return None
