"""Type narrowing: tracks which Options are known not to be None.

CPython silently propagates None where it is stored, given to a helper, or put into a record or set.
So the parser accepts an Option there only below a guard.
"""

from __future__ import annotations

from collections.abc import Iterable

from ionian.spec.language import ir

Known = frozenset[ir.Expr]
"""Expressions of an Option type that are not None here."""


def shown(condition: ir.Expr, outcome: bool) -> Known:
    """The Options that are not None wherever a condition has the given outcome."""
    match condition:
        case ir.IsNone(option=option) if not outcome:
            return frozenset({option})
        case ir.Not(operand=operand):
            return shown(operand, not outcome)
        case ir.Junction(operator=operator, operands=operands) if outcome == (operator == "and"):
            return frozenset[ir.Expr]().union(*(shown(operand, outcome) for operand in operands))
        case _:
            return frozenset()


def after(statements: Iterable[ir.Statement], known: Known) -> Known:
    """What is known after statements, given what was known before them."""
    for statement in statements:
        match statement:
            case ir.Require(condition=condition, rule=""):
                # A named rule may be removed, and then shows nothing.
                known |= shown(condition, True)
            case ir.Let(name=name, value=value) if value in known:
                known |= {ir.Name(type=value.type, name=name)}
            case _:
                known = unless_read(known, ir.written(statement)) | _stored(statement)
    return known


def _stored(statement: ir.Statement) -> Known:
    """The content of an Option that was just assigned. It is used only where no Option fits."""
    match statement:
        case ir.Store(variable=name, keys=keys, value=ir.Some() as new) if not ir.reads(*keys):
            option = ir.Read(type=new.type, variable=name, keys=keys)
            return frozenset({ir.Unwrap(type=new.value.type, option=option)})
    return frozenset()


def unless_read(known: Known, variables: set[str]) -> Known:
    """What is known without reading any of the variables."""
    return frozenset(
        option
        for option in known
        if not any(isinstance(x, ir.Read) and x.variable in variables for x in ir.walk(option))
    )
