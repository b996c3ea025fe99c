"""Saves paths. None of this changes a result: an expression with an effect forks as usual."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from model_check.symbolic.values.choices import joined, resolve
from model_check.symbolic.values.run import now
from model_check.symbolic.values.signals import PathEnd, Undecided
from model_check.symbolic.values.terms import KINDS, Bool, Opaque, flag, ite


def merged(expression: Callable[[], Any]) -> Any:
    """The value of an expression. If it is a number, a flag or None, its ways count as one."""
    path = now.path
    outcomes = None if path is None else path.outcomes(expression)
    if outcomes is None or outcomes.raises:
        return expression()
    if len(outcomes.cases) == 1:
        return outcomes.cases[0][1]
    value = joined(outcomes.cases)
    return expression() if type(value) is Opaque else value


def assign_if(
    condition: object, owner: Callable[[], Any], name: str, new: Callable[[], Any]
) -> bool:
    """Do `if condition: owner.name = new` without a fork. Returns whether that was possible."""
    if type(condition) is not Bool:
        return False
    found = now.path.outcomes(lambda: (owner(), new()))
    if found is None or found.raises is not False or len(found.cases) != 1:
        return False
    thing, value = found.cases[0][1]
    is_plain_field = not isinstance(getattr(type(thing), name, None), property)
    if not is_plain_field or not now.path.writes.is_free(thing, name):
        return False
    old = getattr(thing, name, None)
    if KINDS.get(type(old)) is not KINDS.get(type(value), Opaque) or type(value) is bytes:
        return False
    setattr(thing, name, ite(condition, value, old))
    return True


def apart(check: Callable[..., object]) -> Callable[..., None]:
    """A check that returns None or raises. One path skips it; the others end when it returns.

    So its paths add to the caller's, and do not multiply them. The path that skips the check also
    has the inputs that it refuses. That may fail a proof, but cannot pass one.
    """

    def refuse(thing: object, name: str) -> None:
        advice = "move this change out of the check"
        raise Undecided(f"{check.__name__} changes a {type(thing).__name__}", advice)

    def call(*arguments: object) -> None:
        if not flag(f"within {check.__name__}"):
            now.path.skips_a_check = True
            return
        writes = now.path.writes
        fence = writes.fence, writes.past_fence
        writes.raise_fence(refuse)
        try:
            result = check(*arguments)
        finally:
            writes.fence, writes.past_fence = fence
        if resolve(result) is not None:
            raise Undecided(f"{check.__name__} returns a value", "let it raise an error instead")
        raise PathEnd

    return call
