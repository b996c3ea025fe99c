"""Puts common forms of a false guard into words, where no helper's docstring has any."""

import ast

from ionian.explorer.wording import plain, words
from ionian.language.values import show
from ionian.model_check.shared.explaining.focus import Focus
from ionian.model_check.shared.explaining.source_parts import evaluate

_MUST = {
    ast.Eq: "must be",
    ast.NotEq: "must not be",
    ast.Lt: "must be less than",
    ast.LtE: "must be at most",
    ast.Gt: "must be more than",
    ast.GtE: "must be at least",
}


def must(focus: Focus) -> str:
    """Put a false condition into words, if no helper has any.

    `self.role[n] == Role.LEADER` becomes "The role must be leader."
    """
    match focus.node:
        case ast.Compare(
            left=ast.Subscript(value=ast.Attribute(value=ast.Name(id=owner), attr=name))
            | ast.Attribute(value=ast.Name(id=owner), attr=name),
            ops=[operator],
            comparators=[right],
        ) if owner in focus.states and type(operator) in _MUST and not focus.is_negated:
            return (
                f"The {words(name)} {_MUST[type(operator)]} "
                f"{plain(show(evaluate(right, focus.names)))}."
            )
        case _:
            return f"Needs: {focus.failure.replace('self.', '')}."


def missing_member(focus: Focus) -> str:
    """Put a search for a record into words. Empty for any other condition.

    `any(m.acceptor == a for m in self.promises)` becomes "None of the promises has acceptor a2."
    """
    match focus.node:
        case ast.Call(
            func=ast.Name(id="any"),
            args=[
                ast.GeneratorExp(
                    elt=condition,
                    generators=[
                        ast.comprehension(
                            target=ast.Name(id=member), iter=ast.Attribute(attr=name), ifs=[]
                        )
                    ],
                )
            ],
        ) if not focus.is_negated:
            fields = [_wanted_field(part, member, focus) for part in _conjuncts(condition)]
            return f"None of the {words(name)} has {' and '.join(fields)}." if all(fields) else ""
        case _:
            return ""


def _conjuncts(condition: ast.expr) -> list[ast.expr]:
    if isinstance(condition, ast.BoolOp) and isinstance(condition.op, ast.And):
        return condition.values
    return [condition]


def _wanted_field(part: ast.expr, member: str, focus: Focus) -> str:
    """`m.acceptor == a` as "acceptor a2". Empty for any other condition."""
    match part:
        case ast.Compare(
            left=ast.Attribute(value=ast.Name(id=owner), attr=field),
            ops=[ast.Eq()],
            comparators=[ast.Name(id=wanted)],
        ) if owner == member and wanted in focus.names:
            return f"{words(field)} {plain(show(focus.names[wanted]))}"
        case _:
            return ""
