"""Converts Python's numbers, sets, lists, dictionaries and tuples to the values of a state."""

import functools
import operator
from typing import Any

from ionian.language.execution.ties import Tie
from ionian.language.rewriting.conversions import Conversion
from ionian.language.types import (
    IntType,
    MapType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    SortType,
    TupleType,
    Type,
    content_of,
)
from ionian.language.values import Map, Ordered, Seq, Undefined, sort_key
from ionian.language.values.context import active
from ionian.language.values.records import field_values, record_of
from ionian.language.values.tuples import stored_tuple


def _demand_member(is_member: bool) -> bool:
    if not is_member:
        raise Undefined("`remove` needs a member of the set; `discard` does not")
    return True


def _refuse_failure(has_failed: bool) -> None:
    if has_failed:
        raise Undefined("this assertion fails")


def _refuse_unmatched(is_unmatched: bool) -> None:
    if is_unmatched:
        raise Undefined("no case of this `match` applies; add `case _:`")


NO_CASE = Conversion("__no case__", _refuse_unmatched)
HAS_FAILED = Conversion("__has failed__", _refuse_failure)
IS_MEMBER = Conversion("__is member__", _demand_member)
TUPLE = Conversion("__as tuple__", lambda parts: stored_tuple(*parts))
ASCENDING = Conversion("__ascending__", functools.partial(sorted, key=sort_key))
"""For a loop over a set. Its order decides whether a guard or an error ends the step."""


def conversion_to(type_: Type) -> Conversion:
    """The conversion of a plain value to one of a type."""
    if isinstance(type_, OptionType):
        type_ = type_.of
    # The members of a set, and the entries of a map, have conversions of their own.
    name = type(type_).__name__ if isinstance(type_, SetType | MapType) else type_
    return Conversion(f"__as {name}__", functools.partial(_converted, type_))


def conversion_of_range(sort: SortType, includes_bound: bool) -> Conversion:
    """The conversion of a range to elements (`parsing/expressions/binders.py`)."""

    def elements(numbers: range) -> list[Any]:
        if numbers.stop - includes_bound >= len(sort.cls):
            raise Undefined(f"{numbers} ends beyond the last {sort} of the scope")
        return [sort.cls(number) for number in numbers]

    return Conversion(f"__as range of {sort}, {includes_bound}__", elements)


def with_elements(type_: Type, value: Any) -> Any:
    """A record that was made outside the spec, with elements in place of its plain numbers."""
    type_ = content_of(type_)
    if isinstance(type_, SortType) and type_.ordered and type(value) is int and value >= 0:
        return type_.cls(value)
    if type(type_) is RecordType and isinstance(value, type_.cls):
        fields = [with_elements(of, getattr(value, name)) for name, of in type_.fields]
        if any(map(operator.is_not, fields, field_values(value))):
            return record_of(type_.cls, fields)
    return value


def _converted(type_: Type, value: Any) -> Any:
    if value is None or isinstance(value, Tie):
        return value
    match type_:
        case SortType(cls=sort) if issubclass(sort, Ordered):
            return _element(sort, value)
        case IntType():
            return int(value)
        case OptionType(of=of):
            return _converted(of, value)
        case SetType() if not isinstance(value, frozenset):
            return frozenset(value)
        case MapType() if isinstance(value, dict):
            return Map(value)
        case SeqType(index=index) if isinstance(value, list | tuple):
            positions: Any = index.cls
            return functools.reduce(Seq.append, value, Seq.empty(positions))
        case TupleType():
            return stored_tuple(*map(_converted, type_.parts, value))
        case RecordType():
            return with_elements(type_, value)
    return value


def _element(sort: type[Ordered], number: int) -> Ordered:
    if number < 0:
        raise Undefined(f"{sort.__name__} has no element {number}: its first is 0")
    # A sum notes whether it exceeds the sort. The sort of a part that is off has no size.
    return sort(0) + int(number) if number and sort in active().sizes else sort(number)
