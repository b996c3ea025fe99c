"""The one-point rule: `any(i == m.index and p(i) for i in d)` means `m.index in d and p(m.index)`.

With the quantifier, each index would make Z3 invent another one, without end. The rule is an
equivalence, so it also applies below `not`.
"""

from collections.abc import Iterator

import z3

from ionian.language import ir
from ionian.model_check.prove.encoding.environment import Frame, Later
from ionian.model_check.prove.encoding.thresholds.inventory import conjuncts
from ionian.model_check.prove.encoding.values import Record, Scalar, Value


def only_witnesses(quantifier: ir.Quantifier, frame: Frame) -> dict[str, z3.ExprRef]:
    """For the names that an `any` binds: the outer value that one must equal, if there is one."""
    names = [binder.name for binder in quantifier.binders]
    if quantifier.operator != "any" or len(set(names)) < len(names):
        return {}
    required: list[Later] = []
    for binder in quantifier.binders:
        # Such a name unfolds to itself in a frame that has no value for it, also within a helper.
        unbound = Later(ir.Name(type=binder.type, name=binder.name), Frame({}, frame.state))
        frame = frame.bind(binder.name, unbound)
        required += [part for test in binder.filters for part in conjuncts(test, frame)]
    found: dict[str, z3.ExprRef] = {}
    for part in (*required, *conjuncts(quantifier.body, frame)):
        test, inner = part.frame.unfold(part.expr)
        if isinstance(test, ir.Compare) and test.operator == "==":
            found.update(_solved(test.left, inner, _outer_value(test.right, inner)))
            found.update(_solved(test.right, inner, _outer_value(test.left, inner)))
    return found


def _outer_value(expr: ir.Expr, frame: Frame) -> Value | None:
    """The value of a name from outside the quantifier, or of one of its fields."""
    expr, frame = frame.unfold(expr)
    if isinstance(expr, ir.Field):
        owner = _outer_value(expr.record, frame)
        return owner.fields[expr.name] if isinstance(owner, Record) else None
    value = frame.names.get(expr.name) if isinstance(expr, ir.Name) else None
    return value if isinstance(value, Scalar | Record) else None


def _solved(expr: ir.Expr, frame: Frame, value: Value | None) -> Iterator[tuple[str, z3.ExprRef]]:
    """What the quantifier's names must be if an expression equals a value."""
    expr, frame = frame.unfold(expr)
    if isinstance(expr, ir.Name) and expr.name not in frame.names and isinstance(value, Scalar):
        yield expr.name, value.term
    elif isinstance(expr, ir.RecordExpr) and isinstance(value, Record):
        for (name, _), field in zip(value.type.fields, expr.fields, strict=True):
            yield from _solved(field, frame, value.fields[name])
