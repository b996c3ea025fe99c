"""Turns annotated classes into protobuf messages.

Generated code would tie Ionian to one release of protobuf. These classes are made at run time, in
a pool of their own, so a client library can declare the same names in the same process.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from enum import IntEnum
from typing import TYPE_CHECKING, Any, TypeAlias, dataclass_transform

from google.protobuf import descriptor_pool, message_factory
from google.protobuf.descriptor_pb2 import DescriptorProto, FileDescriptorProto
from google.protobuf.descriptor_pb2 import FieldDescriptorProto as Field

if TYPE_CHECKING:
    from google.protobuf.message import Message as _Base
else:
    _Base = object

Unsigned: TypeAlias = int
Unsigned32: TypeAlias = int

_SCALARS = {
    "bool": Field.TYPE_BOOL,
    "bytes": Field.TYPE_BYTES,
    "int": Field.TYPE_INT64,
    "str": Field.TYPE_STRING,
    "Unsigned": Field.TYPE_UINT64,
    "Unsigned32": Field.TYPE_UINT32,
}


@dataclass_transform(kw_only_default=True)
class Message(_Base):
    """The base of a declaration. Type checkers see its fields; programs get the protobuf class."""


@dataclass(frozen=True)
class _Tag:
    number: int
    choice: str


def tag(number: int, choice: str = "") -> Any:
    """A field's number on the wire. Of the fields with the same `choice`, at most one is set."""
    return _Tag(number, choice)


def compiled(package: str, names: Mapping[str, object]) -> dict[str, type]:
    """The protobuf classes for the declarations among the names of a module."""
    file = FileDescriptorProto(name=package, package=package, syntax="proto3")
    classes = {name: value for name, value in names.items() if isinstance(value, type)}
    for name, declared in classes.items():
        if issubclass(declared, IntEnum) and declared is not IntEnum:
            # Two enums in one scope cannot share the name of a value, so each gets a scope.
            enum = file.message_type.add(name=name).enum_type.add(name=name)
            for value in declared:
                enum.value.add(name=value.name, number=value)
    messages = [name for name, declared in classes.items() if Message in declared.__bases__]
    for name in messages:
        _add_fields(file.message_type.add(name=name), classes[name], classes)
    pool = descriptor_pool.DescriptorPool()
    pool.Add(file)
    found = pool.FindFileByName(package).message_types_by_name
    return {name: message_factory.GetMessageClass(found[name]) for name in messages}


def _add_fields(message: DescriptorProto, declared: type, classes: Mapping[str, type]) -> None:
    choices: list[str] = []
    for name, annotation in declared.__annotations__.items():
        place: _Tag = getattr(declared, name)
        kind = annotation.removeprefix("list[").removesuffix("]")
        field = message.field.add(name=name, number=place.number)
        field.label = Field.LABEL_OPTIONAL if kind == annotation else Field.LABEL_REPEATED
        if kind in _SCALARS:
            field.type = _SCALARS[kind]
        elif issubclass(classes[kind], IntEnum):
            field.type = Field.TYPE_ENUM
            field.type_name = f"{kind}.{kind}"
        else:
            field.type = Field.TYPE_MESSAGE
            field.type_name = kind
        if place.choice:
            if place.choice not in choices:
                choices.append(place.choice)
                message.oneof_decl.add(name=place.choice)
            field.oneof_index = choices.index(place.choice)
