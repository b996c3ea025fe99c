"""Names the expression of an action that keeps a set of messages from being reduced."""

import ast
from typing import NamedTuple

from ionian.language import ir
from ionian.language.scope_bounds.conditions import has_assertion
from ionian.language.source import text_at
from ionian.model_check.explore.prepare.reduction.monotone import cause_in_guard

_WRITTEN_AS: dict[type, tuple[type[ast.expr], ...]] = {
    ir.Neighbour: (ast.BinOp,),
    ir.Shift: (ast.BinOp,),
    ir.Arithmetic: (ast.BinOp,),
    ir.At: (ast.Subscript,),
    ir.Unwrap: (ast.Attribute, ast.Subscript),
    ir.Compare: (ast.Compare,),
    ir.Conditional: (ast.IfExp,),
    ir.ExtremumOver: (ast.Call,),
}
"""Several expressions may begin at one place. These are the likely ones for a node of the IR."""


class Reason(NamedTuple):
    """Where a reduction is lost, why, and what to write instead."""

    place: ir.Place
    found: str
    instead: str


def quoted(e: ir.Expr) -> str:
    """The source text of an expression."""
    return text_at(e.place, _WRITTEN_AS.get(type(e), (ast.expr,)))


def reason_in_action(
    action: ir.Action, statement: ir.Statement, read: ir.Read, cover: bool
) -> Reason:
    """Why a statement's read of a set is more than the reductions allow."""
    name = f"`{action.name}`"
    receive = f"receive one with `require(m in self.{read.variable})`"
    note = f"{receive}, and note in a variable what a node has sent or seen"
    if not cover:
        return Reason(read.place, f"{name} does more than receive one of its messages", note)
    if isinstance(statement, ir.Require | ir.Let) and (part := _partial_part(statement)):
        risk = "exceed the scope" if ir.is_sum(part) else "have no value"
        found = f"`{quoted(part)}` may {risk}, and {name} evaluates it along with messages"
        instead = "give it a local name above the guard, or test it in a guard of its own"
        if has_assertion(part):
            instead = "assert it in an invariant"
        return Reason(part.place, found, instead)
    if not isinstance(statement, ir.Require):
        found = f"{name} reads it outside its own guards, so a further message may change the step"
        return Reason(
            read.place, found, f"ask for messages in a `require` of {name} itself; or {note}"
        )
    cause = cause_in_guard(statement, read.variable)
    if cause and cause.unclear and cause.unclear.place.file:
        found = f"a further message may change `{quoted(cause.unclear)}` either way, in {name}"
        return Reason(cause.unclear.place, found, f"use `any`, `in` or a lower bound; or {receive}")
    place = cause.read.place if cause else read.place
    return Reason(place, f"{name} may depend on the absence of a message", note)


def _partial_part(statement: ir.Statement) -> ir.Expr | None:
    """An innermost expression that may be undefined, or may exceed the scope."""

    def is_partial(node: object) -> bool:
        return ir.may_lack_value(node) or ir.may_leave_scope(node)

    for item in reversed(ir.walk_once((statement,))):
        if isinstance(item, ir.Expr) and item.place.file and is_partial(item):
            return item
    return None
