"""Converts a plain value where the spec declares its type, and tests whether it fits the scope."""

import types
import typing
from collections.abc import Mapping
from itertools import zip_longest
from typing import Any

from ionian.language.types import (
    INT,
    IntType,
    MapType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    SortType,
    TupleType,
    Type,
    WindowType,
    number_of_keys,
)
from ionian.language.values import Map, Ordered, Position, Seq
from ionian.language.values.context import active
from ionian.model_check.as_written.values import (
    FrozenList,
    PlainMap,
    PlainSeq,
    PlainSet,
    frozen,
    numbers_of,
)

UNCONVERTED = Type()
"""Any type whose values need no conversion, such as a node or a record."""


def type_of(
    annotation: object, names: dict[str, Any], arguments: Mapping[str, Type] | None = None
) -> Type:
    """As much of an annotation's type as a conversion needs. Python evaluates the annotation.

    Within a generic alias, `arguments` has the type of each parameter.
    """
    arguments = arguments or {}
    if isinstance(annotation, typing.ForwardRef):
        annotation = annotation.__forward_arg__
    if isinstance(annotation, str):
        variables = {name: typing.TypeVar(name) for name in arguments}
        try:
            return type_of(eval(annotation, names, variables), names, arguments)
        except NameError, TypeError, AttributeError, SyntaxError:
            return UNCONVERTED  # it is only for a type checker, as that of `after` may be
    if isinstance(annotation, typing.TypeVar):
        return arguments.get(annotation.__name__, UNCONVERTED)
    head = typing.get_origin(annotation) or annotation
    given = (part for part in typing.get_args(annotation) if part is not types.NoneType)
    parts = [type_of(part, names, arguments) for part in given]
    if isinstance(head, typing.TypeAliasType):
        return _behind(head, parts)
    parts = parts or [UNCONVERTED]
    if head in (typing.Union, types.UnionType):
        return parts[0]
    if head is Seq:
        return SeqType(SortType(Position), parts[-1])
    if head in (Map, dict):
        return MapType((), parts[-1])
    if head is tuple:
        return TupleType("", tuple(("", part) for part in parts), tuple)
    if isinstance(head, type) and issubclass(head, set | frozenset):
        return SetType(parts[0])
    if isinstance(head, type) and issubclass(head, Ordered):
        return SortType(head)
    return INT if head is int else UNCONVERTED


def _behind(alias: typing.TypeAliasType, given: list[Type]) -> Type:
    """The type that a `type` statement names, for some arguments."""
    names = getattr(alias.evaluate_value, "__globals__", {})
    arguments: dict[str, Type] = {}
    for parameter, type_ in zip_longest(alias.__type_params__, given):
        arguments[parameter.__name__] = type_ or type_of(parameter.__default__, names, arguments)
    return type_of(alias.__value__, names, arguments)


def converted(type_: Type, value: Any) -> Any:
    """The value with the classes that a type declares.

    A collection is converted in place, so that all its holders still share it.
    """
    match type_:
        case SortType(cls=sort) if isinstance(value, int) and type_.ordered:
            return numbers_of(sort)(value)
        case IntType() if isinstance(value, int):
            return int(value)
        case OptionType(of=of):
            return converted(of, value)
        case TupleType(parts=parts) if isinstance(value, tuple) and len(value) == len(parts):
            return tuple(map(converted, parts, value))
        case SetType() if isinstance(value, list | tuple | PlainSeq):
            return converted(type_, frozen(PlainSet(value)))
        case SeqType() if isinstance(value, tuple | FrozenList):
            return converted(type_, frozen(PlainSeq(list(value))))
        case SeqType() if isinstance(value, list):
            return converted(type_, PlainSeq(value))
        case SetType(of=of) if isinstance(value, PlainSet) and _may_convert(of):
            members = [converted(of, member) for member in set(value)]
            value.clear()
            value.update(members)
        case SeqType(of=of) if isinstance(value, PlainSeq) and _may_convert(of):
            value.entries[:] = [converted(of, entry) for entry in value]
        case MapType(value=of) if isinstance(value, PlainMap) and _may_convert(of):
            keys = value.keys() if value.unconverted is None else value.unconverted
            value.update({key: converted(of, value[key]) for key in keys})
            # The last entry may have been handed out for a change that is still to come.
            value.unconverted = (value.unconverted or ())[-1:]
    return value


def converted_again(type_: Type, value: object) -> object:
    """A further value of a name that was declared above. Only a list for a `Seq` is converted."""
    is_sequence = isinstance(type_, SeqType) and isinstance(value, list)
    return converted(type_, value) if is_sequence else value


def _may_convert(type_: Type) -> bool:
    if isinstance(type_, SortType):
        return type_.ordered
    return isinstance(type_, OptionType | TupleType | SetType | SeqType | MapType)


def fits(type_: Type, value: Any) -> bool:
    """Whether a value of a variable's type is within the active scope."""
    sizes = active().sizes
    match type_:
        case OptionType(of=of):
            return value is None or fits(of, value)
        case SortType(cls=sort, ordered=True):
            return bool(0 <= value < len(sort))
        case TupleType(parts=parts):
            return all(map(fits, parts, value))
        case RecordType(fields=fields):
            return all(fits(of, getattr(value, name)) for name, of in fields)
        case SetType(of=of):
            return all(fits(of, member) for member in value)
        case SeqType(index=index, of=of) | WindowType(index=index, of=of):
            return value.last <= sizes[index.cls] and all(fits(of, entry) for entry in value)
        case MapType(value=of):
            has_its_keys = len(value) == number_of_keys(type_, sizes)
            return has_its_keys and all(fits(of, entry) for entry in value.values())
    return True
