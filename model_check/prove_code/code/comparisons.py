"""The hooks for `is`, `in` and `==`.

A path may have two copies of what is one object in a real run. So these hooks refuse each
comparison whose answer could depend on that.

For example, `self.promised` and `self.accepted` may hold the same ballot object, but the pre-state
builds one for each field. `is` would then always be false, and the other branch would go unchecked.
"""

import dataclasses
import enum
import itertools
import logging
import operator
from collections.abc import Callable
from types import BuiltinFunctionType, FunctionType, MethodType, ModuleType
from typing import Any

from ionian.model_check.prove_code.code.attributes import Trusted
from ionian.model_check.prove_code.values.choices import (
    cases_of,
    identical,
    resolve,
    same,
    type_of,
)
from ionian.model_check.prove_code.values.containers import (
    OfAllNodes,
)
from ionian.model_check.prove_code.values.dicts import Dict, View
from ionian.model_check.prove_code.values.lists import List, holds_item
from ionian.model_check.prove_code.values.per_node_dicts import PerNodeKeys, PerNodeView
from ionian.model_check.prove_code.values.records import are_alike_records, is_record
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.tables import SetLike
from ionian.model_check.prove_code.values.terms import (
    KINDS,
    Int,
    Symbolic,
    Term,
    all_of,
    any_of,
    not_,
)
from ionian.model_check.prove_code.values.writes import fields_of

_UNIQUE = (bool, Term, enum.Enum, type, FunctionType, ModuleType)
"""`identical` is exact for these, or refuses them."""


def is_(a: object, b: object) -> bool:
    """`a is b`."""
    if isinstance(a, logging.Logger) and isinstance(b, logging.Logger):
        raise Undecided("`is` between loggers is not modelled")
    if now.is_symbolic and _is_a_stand_in(a) and _is_a_stand_in(b):
        raise Undecided("`is` between these methods is not modelled")
    found = identical(a, b)
    if now.is_symbolic and b is not None:
        cases = itertools.product(cases_of(a), cases_of(b))
        if any_of(*[all_of(c, d, may_be_shared(x, y)) for (c, x), (d, y) in cases]):
            raise Undecided(
                "`is` between equal records or containers is not modelled", "write `==`"
            )
    return found


def _is_a_stand_in(value: object) -> bool:
    """Whether it replaces a method. It has neither the `==` nor the identity of the real one."""
    return isinstance(value, Trusted) and callable(value)


def may_be_shared(a: Any, b: Any) -> bool:
    """Whether two objects of a path could be one in a real run. Each shape makes its own.

    For tuples and strings, the reverse is open too: a view may build one where the node has two.
    """
    if a is b or a is None or isinstance(a, _UNIQUE) or type(a) is object:
        is_a_number = type(a) is float or (type(a) is int and not -5 <= a <= 256)  # not interned
        return a is b and (is_a_number or isinstance(a, tuple) or type(a) in (str, bytes))
    is_made = now.path.writes.knows(a) or now.path.writes.knows(b)
    if type_of(a) is not type_of(b) or (is_made and not isinstance(a, tuple)):
        return False
    return same(a, b) if isinstance(a, tuple) or dataclasses.is_dataclass(a) else True


def compared(value: object) -> object:
    """Return the left side of `==` or `in`, unless it holds a method that cannot be compared.

    Bound methods compare their owners by `is`, and the owner may be a copy.
    """
    if type(value) in KINDS or not now.is_symbolic:
        return value
    owner = value.__self__ if isinstance(value, MethodType | BuiltinFunctionType) else None
    if _is_a_stand_in(value) or is_record(owner) or isinstance(owner, Symbolic | logging.Logger):
        raise Undecided("comparing these methods is not modelled")
    parts: object = value
    if isinstance(value, List):
        parts = value.content
    elif dataclasses.is_dataclass(type(value)):
        parts = list(fields_of(value).values())
    for part in parts if isinstance(parts, tuple | list) else ():
        compared(part)
    return value


def before_equals(a: object, b: object) -> None:
    """Called at the start of the code's `__eq__`. Refuses a record that differs from itself.

    Python's containers skip `__eq__` if both sides are one object. A path may have two copies of
    that object, and calls it. Both agree only if the object equals itself.
    """

    def refuse_change(thing: object, name: str) -> None:
        raise Undecided("`__eq__` has an effect")

    if now.is_symbolic and a is not b and are_alike_records(a, b) and may_be_shared(a, b):
        with now.path.writes.fenced(refuse_change):
            if not operator.eq(a, a):
                raise Undecided("a record that differs from itself is not modelled")


def isnot_(a: object, b: object) -> bool:
    """`a is not b`."""
    return not_(is_(a, b))


def in_(item: object, values: Any) -> bool:
    """`item in values`."""
    values = resolve(values)
    if isinstance(values, View | PerNodeView) and not isinstance(values, PerNodeKeys):
        return _is_in_a_view(item, values)
    if isinstance(values, SetLike | Dict | OfAllNodes):
        return values.has(item)
    if isinstance(item, Symbolic) and type(values) in (tuple, frozenset, set, dict, range):
        options = [value for x in (item, *values) for _, value in cases_of(x)]
        if all(x is None or type(x) in (int, Int) or isinstance(x, enum.Enum) for x in options):
            return holds_item(values, item)
    if isinstance(item, Symbolic) and isinstance(values, str | bytes):
        raise Undecided("`in` of a symbolic value and a string is not modelled")
    return (resolve(item) if isinstance(values, enum.EnumType) else item) in values


def _is_in_a_view(item: object, values: View | PerNodeView) -> bool:
    """For `d.values()` and `d.items()`. The order cannot show, because no code compares these."""
    cases = values.watched_items() if isinstance(values, PerNodeView) else values.cases()
    if not all(map(_is_simple, [item, *[each for has, each in cases if has is not False]])):
        raise Undecided("`in` of a dict's values is modelled only for numbers, bytes and tuples")
    if isinstance(values, PerNodeView):
        return values.rows.each(None, lambda each: same(item, each)).size() > 0
    return any_of(*[all_of(has, same(item, each)) for has, each in cases if has is not False])


def _is_simple(value: object) -> bool:
    return all(
        all(map(_is_simple, x)) if isinstance(x, tuple) else x is None or type(x) in KINDS
        for _, x in cases_of(value)
        if not isinstance(x, enum.Enum)
    )


def notin_(item: object, values: Any) -> bool:
    """`item not in values`."""
    return not_(in_(item, values))


_COMPARISONS: dict[str, Callable[[Any, Any], Any]] = {
    "Is": is_, "IsNot": isnot_, "In": in_, "NotIn": notin_, "Eq": operator.eq,
    "NotEq": operator.ne, "Lt": operator.lt, "LtE": operator.le, "Gt": operator.gt,
    "GtE": operator.ge,
}  # fmt: skip


def chain(operators: str, left: object, *others: Callable[[], object]) -> Any:
    """A chain such as `a is b == c`. As in Python, it stops at the first false comparison."""
    holds = True
    for name, other in zip(operators.split(), others, strict=True):
        if not holds:
            break
        right = other()
        holds = _COMPARISONS[name](left, right)
        left = right
    return holds
