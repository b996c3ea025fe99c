"""A symbolic value that is one of several objects, such as a role, or a record or None.

No Z3 variable can hold a Python object, and a path for each combination of such fields would be too
many. So a `Choice` lists *cases*, each a condition with a value:

    voted_for = choice([(has_voted, candidate), (not_(has_voted), None)])

`voted_for is None` is then just the formula "not has_voted". The path forks only when the code
needs the object itself (`resolve`). Whoever makes a choice must ensure that exactly one condition
holds, because `resolve` takes the last case without a test.

This file also has the versions of `type`, `is`, `==` and `bool` that see through choices.
"""

import dataclasses
import enum
import inspect
import operator
from collections.abc import Callable, Sequence, Sized
from typing import NoReturn, TypeGuard, cast

from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import HIDES_OVERFLOW, Undecided
from ionian.model_check.prove_code.values.terms import (
    KINDS,
    Bool,
    Int,
    Opaque,
    Symbolic,
    Term,
    all_of,
    any_of,
    fits_a_term,
    implies,
    ite,
    not_,
    number,
)

type Case[T] = tuple[bool, T]
"""A condition, and the value under that condition."""


class Choice(Symbolic):
    """Exactly one case holds. `is` and `==` give formulas; any other use forks."""

    __slots__ = ("_cases",)

    def __init__(self, cases: Sequence[Case[object]]) -> None:
        self._cases = cases

    def __eq__(self, other: object) -> bool:
        values = [value for side in (self, other) for _, value in cases_of(side)]
        if all(value is None or isinstance(value, int | Term | enum.Enum) for value in values):
            if not any(type(value) is KINDS.get(float) for value in values):
                return same(self, other)
            # `same` asks `is` first, but a float may be NaN.
            pairs = [(c, d, x == y) for c, x in cases_of(self) for d, y in cases_of(other)]
            return any_of(*[all_of(*pair) for pair in pairs])
        mine = resolve(self)
        theirs = resolve(other)
        are_equal = mine == theirs
        if mine is theirs and not are_equal:  # `in` asks `is` first, which a choice hides
            raise Undecided("a value that differs from itself is not modelled")
        return are_equal

    def __ne__(self, other: object) -> bool:
        return not_(self == other)

    def __hash__(self) -> int:
        return hash(resolve(self))

    def __getattr__(self, name: str) -> object:
        return getattr(resolve(self), name)


def _resolving(function: Callable[..., object], swap: bool = False) -> Callable[..., object]:
    """A special method that resolves its operands first. `swap` makes one like `__radd__`."""
    order = -1 if swap else 1
    return lambda *values: function(*map(resolve, values[::order]))


for _function in (bool, iter, len):
    setattr(Choice, f"__{_function.__name__}__", _resolving(_function))
for _name in ("lt", "le", "gt", "ge", "getitem", "contains", "neg", "index"):
    setattr(Choice, f"__{_name}__", _resolving(getattr(operator, _name)))
for _name in ("add", "sub", "mul", "truediv", "floordiv", "mod", "pow", "and", "or"):
    setattr(Choice, f"__{_name}__", _resolving(getattr(operator, f"__{_name}__")))
    setattr(Choice, f"__r{_name}__", _resolving(getattr(operator, f"__{_name}__"), swap=True))


def choice[T](cases: Sequence[Case[T]]) -> T:
    """The value of the one case that holds, without a fork."""
    flat = [(all_of(c, d), inner) for c, value in cases for d, inner in cases_of(value)]
    flat = [case for case in flat if case[0] is not False]
    if len(flat) == 1:
        return flat[0][1]
    return cast("T", Choice(flat))


def distinct[T](cases: Sequence[Case[T]]) -> T:
    """The same as `choice`, with one case for each object."""
    by_identity: dict[int, Case[T]] = {}
    for when, option in cases_of(choice(cases)):
        before = by_identity[id(option)][0] if id(option) in by_identity else False
        by_identity[id(option)] = any_of(before, when), option
    return choice(list(by_identity.values()))


def one_of[T](name: str, *options: T) -> T:
    """An arbitrary one of the options."""
    if len(options) == 1:
        return options[0]
    chosen = number(name, 0, len(options) - 1)
    return choice([(chosen == i, option) for i, option in enumerate(options)])


def cases_of[T](value: T) -> list[Case[T]]:
    """The cases of a choice. Any other value has one case, whose condition is True."""
    found: object = value
    return cast("list[Case[T]]", found._cases) if type(found) is Choice else [(True, value)]


def resolve[T](value: T) -> T:
    """What a value is on this path. This forks."""
    found: object = value
    if type(found) is not Choice:
        return value
    cases = cast("list[Case[T]]", found._cases)
    for condition, option in cases[:-1]:
        if condition:
            return option
    return cases[-1][1]


def mapped[T, U](value: T | None, function: Callable[[T], U]) -> U | None:
    """A function of a value, without a fork. None stays None."""
    return choice([(c, None if v is None else function(v)) for c, v in cases_of(value)])


def if_present[T](value: T | None, holds: Callable[[T], bool]) -> bool:
    """The formula "this value is None, or `holds` is true of it"."""
    return all_of(*[implies(c, holds(v)) for c, v in cases_of(value) if v is not None])


def is_none(value: object) -> bool:
    """`value is None`."""
    if type(value) is Choice:
        return any_of(*[c for c, option in value._cases if option is None])
    return value is None


def scalar[T](value: T | None, otherwise: T) -> T:
    """A choice of numbers, truth values or byte strings as one term, with a stand-in for None."""
    found = otherwise
    for condition, option in cases_of(value):
        if option is not None:
            found = ite(condition, option, found)
    return found


def joined(cases: Sequence[Case[object]]) -> object:
    """Combine cases into one term, or into a choice between one term and None.

    The result is Opaque if the values differ and no single kind of term can hold them.
    """
    flat = [(all_of(c, d), inner) for c, value in cases for d, inner in cases_of(value)]
    present = [case for case in flat if case[1] is not None]
    if not present:
        return None
    if all(value is flat[0][1] for _, value in flat):
        return flat[0][1]
    kinds = {KINDS.get(type(value)) for _, value in present}
    if len(kinds) > 1 or None in kinds:
        return Opaque()
    if not all(fits_a_term(value) for _, value in present):
        return Opaque()
    if kinds == {Bool}:
        term: object = any_of(*[all_of(c, value) for c, value in present])
    else:
        term = scalar(Choice(present[:-1]), present[-1][1])
    is_missing = any_of(*[c for c, value in flat if value is None])
    return choice([(is_missing, None), (not_(is_missing), term)])


def type_of(value: object) -> type:
    """`type(value)`."""
    if type(value) is Choice:
        kinds = {type_of(option) for _, option in value._cases}
        return kinds.pop() if len(kinds) == 1 else type_of(resolve(value))
    if type(value) is Opaque:
        raise Undecided("a loop has changed this value in a way that is not modelled")
    if not isinstance(value, Symbolic):
        return type(value)
    if inspect.isabstract(value.stands_for):  # the model represents objects of several classes
        raise Undecided(f"the class of this {value.stands_for.__name__} is not modelled")
    return value.stands_for


def is_int(value: object) -> TypeGuard[int]:
    """`type(value) is int`."""
    return type_of(value) is int


def as_int(value: object) -> int:
    """A value that a model needs as a number. A truth value counts as 0 or 1."""
    value = resolve(value)
    if type_of(value) not in (int, bool):
        raise Undecided(f"a {type_of(value).__name__} instead of a number is not modelled")
    return cast("int", value) + 0


def for_c(given: object) -> int:
    """An integer that CPython would convert to a C integer, such as a size or a position.

    That conversion can raise an OverflowError, which no model raises. So this refuses a value that
    may be large, if the code would catch that error and continue.
    """
    value = as_int(given)
    if now.is_symbolic and now.path.catches_overflow and now.run.may_be(abs(value) >= 2**31):
        raise Undecided(HIDES_OVERFLOW)
    return value


def identical(a: object, b: object) -> bool:
    """`a is b`."""
    if type(a) is Opaque or type(b) is Opaque:
        raise Undecided("a loop has changed this value in a way that is not modelled")
    if b is None:
        return is_none(a)
    if type(a) is Choice or type(b) is Choice:
        pairs = [(c, d, identical(x, y)) for c, x in cases_of(a) for d, y in cases_of(b)]
        return any_of(*[all_of(*pair) for pair in pairs if pair[2] is not False])
    if isinstance(a, Term | Opaque) or isinstance(b, Term | Opaque):
        if type_of(a) is not type_of(b):
            return False
        if type_of(a) is not bool:
            raise Undecided("`is` between numbers or strings is not modelled", "write `==`")
        return a == b
    return a is b


def same(a: object, b: object) -> bool:
    """Whether two values have equal parts, without a fork. Records compare field by field."""
    if a is b:
        return True
    if type(a) in KINDS and type(b) in KINDS:
        return a == b
    if type(a) is Choice or type(b) is Choice:
        pairs = [(c, d, same(x, y)) for c, x in cases_of(a) for d, y in cases_of(b)]
        return any_of(*[all_of(*pair) for pair in pairs if pair[2] is not False])
    if a is None or b is None:
        return identical(a, b) if Opaque in (type(a), type(b)) else False
    if isinstance(a, tuple) and isinstance(b, tuple):
        return len(a) == len(b) and all_of(*map(same, a, b))
    kind = type(a)
    if kind is type(b) and dataclasses.is_dataclass(kind):
        return all_of(*[same(getattr(a, f), getattr(b, f)) for f in kind.__dataclass_fields__])
    are_equal = a == b
    is_from_the_code = are_equal is not False and not any(isinstance(x, Symbolic) for x in (a, b))
    if is_from_the_code and any(dataclasses.is_dataclass(type(x)) for x in (a, b)):
        raise Undecided("a record that equals an object of another class is not modelled")
    return are_equal


def truth(value: object) -> bool:
    """`bool(value)`, without a fork where that is possible."""
    kind = type(value)
    if kind is bool or kind is Bool:
        return cast("bool", value)
    if type(value) is Choice:
        if all(_has_a_known_truth(v) for _, v in value._cases):
            return any_of(*[all_of(c, truth(v)) for c, v in value._cases])
        return truth(resolve(value))
    if issubclass(kind, Term):
        return value != (0 if kind in (Int, KINDS.get(float)) else b"")
    if issubclass(kind, Symbolic) and hasattr(kind, "is_filled"):
        return cast("bool", kind.is_filled(value))
    method = getattr(kind, "__bool__", None) or getattr(kind, "__len__", None)
    if not now.is_symbolic or not hasattr(method, "__code__") or isinstance(value, Symbolic):
        return _own_truth(value)
    with now.path.writes.fenced(refuse_implicit_effect):
        return _own_truth(value)


def _has_a_known_truth(value: object) -> bool:
    """Whether a value's truth can be computed without running any of the code.

    Code must not run for a case that does not hold. An IntEnum may inherit a `__bool__`.
    """
    is_a_number = isinstance(value, int) and type(value).__bool__ is int.__bool__
    return is_a_number or value is None or isinstance(value, Symbolic)


def refuse_implicit_effect(*_: object) -> NoReturn:
    """Refuse a `__bool__` or `__len__` that changes something.

    How often Python calls these methods depends on its version.
    """
    raise Undecided("`__bool__` or `__len__` has an effect")


def _own_truth(value: object) -> bool:
    kind = type(value)
    if hasattr(kind, "__len__") and not hasattr(kind, "__bool__"):
        return own_length(cast("Sized", value)) != 0  # `bool` would ask for a plain length
    return bool(value)


def own_length(value: Sized) -> int:
    """`len` of an object that is not a model."""
    size = value.__len__()
    if not is_int(size) or size < 0:
        raise Undecided("`__len__` may return a value that is not a length")
    return for_c(size)
