"""Compares the types of an IR with their classes: sorts, enumerations and records.

The engines know one meaning of `==`, `<` and `+`. A class must not give them another.
"""

import dataclasses
from types import FunctionType, MemberDescriptorType

from ionian.language.errors import SpecError
from ionian.language.introspection.record_classes import check_record_class
from ionian.language.ir import Place
from ionian.language.source import find_class_text
from ionian.language.types import EnumType, RecordType, SortType, TupleType, Type

_OF_ALL = ("eq", "ne", "getattribute")
_OF_NUMBERS = ("add", "sub", "mul", "floordiv", "mod")
_OF_ORDERS = ("lt", "le", "gt", "ge", "int", "index", "neg", "iadd", "isub")
_FIXED_IN_METACLASSES = {"__iter__", "__len__", "__call__"}
_TRUSTED_MODULES = (
    "builtins",
    "enum",
    "abc",
    "ionian.language.values.sorts",
)


def compare_types(types: list[Type], protocol: Place) -> None:
    """Raise SpecError if a class would not behave as its type says."""
    for type_ in types:
        if isinstance(type_, TupleType):
            continue  # its class is not the user's
        if isinstance(type_, SortType | EnumType):
            _refuse_overrides(type_.cls, _fixed(type_), protocol)
        if isinstance(type_, SortType | EnumType | RecordType):
            _refuse_overrides(type(type_.cls), _FIXED_IN_METACLASSES, protocol)
        if isinstance(type_, RecordType):
            check_record_class(type_.cls)
            _compare_fields(type_, protocol)


def _fixed(type_: SortType | EnumType) -> set[str]:
    """The members of a class that Python would use when it runs a spec."""
    special, plain = [*_OF_ALL], set()
    if isinstance(type_, SortType):
        special.append("new")
        plain.add("greatest" if type_.ordered else "number")
        if type_.ordered:
            special += [*_OF_ORDERS, *_OF_NUMBERS, *(f"r{name}" for name in _OF_NUMBERS)]
    return plain | {f"__{name}__" for name in special}


def _refuse_overrides(cls: type, fixed: set[str], protocol: Place) -> None:
    for owner in cls.__mro__:
        if owner.__module__ in _TRUSTED_MODULES:
            continue
        for name in sorted(fixed & vars(owner).keys()):
            member = vars(owner)[name]
            if isinstance(member, FunctionType) and member.__code__.co_filename == "<string>":
                continue  # written by `dataclass`
            message = f"`{owner.__name__}` defines `{name}`, which the engines would not run"
            raise _error(
                owner, name, protocol, f"{message}; remove it, and write a helper function"
            )


def _compare_fields(record: RecordType, protocol: Place) -> None:
    cls, names = record.cls, [name for name, _ in record.fields]
    live = [field.name for field in dataclasses.fields(cls)]
    if live != names:
        message = (
            f"the record `{record}` has the fields {', '.join(live)}, "
            f"but its source has {', '.join(names)}"
        )
        raise _error(cls, "", protocol, f"{message}; write each field once, directly in the class")
    for name, field in zip(names, dataclasses.fields(cls), strict=True):
        member = vars(cls).get(name, field.default)
        if member is not field.default and not isinstance(member, MemberDescriptorType):
            raise _error(
                cls,
                name,
                protocol,
                f"an attribute hides the field `{name}` of `{record}`; remove it",
            )


def _error(cls: type, name: str, protocol: Place, message: str) -> SpecError:
    text = find_class_text(cls)
    return (text.place_of(name) if text else protocol).error(message)
