"""Three ways to save paths that are cheaper than a join.

- `merged` evaluates an expression such as `a > 0 and b > 0` to one formula, without a fork for each
  operand.
- `do_if` turns `if c: self.x = 1` into `self.x = 1 if c else self.x`.
- `apart` examines a function that only validates its arguments on paths of its own.

The first two are exact. If the code has another effect or may raise, they fall back to a join or a
fork. The third allows more runs than Python does, and never fewer.
"""

from collections.abc import Callable
from typing import Any, NamedTuple

from ionian.model_check.prove_code.code.joins import join
from ionian.model_check.prove_code.values.choices import joined, resolve
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import PathEnd, Undecided, Unmergeable
from ionian.model_check.prove_code.values.terms import KINDS, Bool, Int, Opaque, flag, ite


def merged(expression: Callable[[], Any]) -> Any:
    """The value of an expression. If it is a number, a flag or None, its branches count as one."""
    outcomes = now.path.outcomes(expression) if now.is_symbolic else None
    if outcomes is None:
        return join(expression)
    if outcomes.raises:
        return expression()
    if len(outcomes.cases) == 1:
        return outcomes.cases[0][1]
    value = joined(outcomes.cases)
    return expression() if type(value) is Opaque else value


class _Field(NamedTuple):
    thing: object
    name: str
    value: Any


def do_if(condition: object, action: Callable[[], object]) -> bool:
    """Do `if condition: action()` without a fork. Returns whether that was possible.

    It is possible if the action only gives new numbers or flags to fields that hold such.
    """
    if type(condition) is not Bool:
        return False
    outer_fence = now.path.writes.fence
    outcomes = now.path.outcomes(lambda: _tried(action, outer_fence) if condition else [])
    if outcomes is None or outcomes.raises is not False:
        return False
    for when, fields in outcomes.cases:  # they exclude each other, so their order does not matter
        for thing, name, value in fields:
            object.__setattr__(thing, name, ite(when, value, getattr(thing, name)))
    return True


def _tried(action: Callable[[], object], outer_fence: int) -> list[_Field]:
    """The fields that an action sets, with their last values. Afterwards, they have their first."""
    writes = now.path.writes
    old_fields: dict[tuple[int, str], _Field] = {}

    def note(thing: object, name: str) -> None:
        if not name or writes.birth_of(thing) < outer_fence:  # a loop or a check must see that
            raise Unmergeable
        if (id(thing), name) not in old_fields:
            old = getattr(thing, name, None)
            if KINDS.get(type(old)) not in (Int, Bool):
                raise Unmergeable
            old_fields[id(thing), name] = _Field(thing, name, old)

    writes.past_fence = note
    try:
        action()
        new_fields = [
            old._replace(value=getattr(old.thing, old.name)) for old in old_fields.values()
        ]
    finally:
        for thing, name, value in old_fields.values():
            object.__setattr__(thing, name, value)
    for old, new in zip(old_fields.values(), new_fields, strict=True):
        if KINDS.get(type(new.value)) is not KINDS[type(old.value)]:
            raise Unmergeable
    return new_fields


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
            now.path.for_replay.skips_a_check = True
            return
        with now.path.writes.fenced(refuse):
            result = check(*arguments)
        if resolve(result) is not None:
            raise Undecided(f"{check.__name__} returns a value", "let it raise an error instead")
        raise PathEnd

    return call
