"""Turns annotated classes into protobuf messages.

Generated code would tie Ionian to one release of protobuf. These classes are made at run time, in
a pool of their own, so a client library can declare the same names in the same process.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from enum import IntEnum
from typing import (
    TYPE_CHECKING,
    Any,
    dataclass_transform,
    get_args,
    get_origin,
    get_type_hints,
)

from google.protobuf import descriptor_pool, message_factory
from google.protobuf.descriptor_pb2 import DescriptorProto, FileDescriptorProto
from google.protobuf.descriptor_pb2 import FieldDescriptorProto as Field

if TYPE_CHECKING:
    from google.protobuf.message import Message as _Base
else:
    _Base = object

type Unsigned = int
type Unsigned32 = int

_SCALARS = {
    bool: Field.TYPE_BOOL,
    bytes: Field.TYPE_BYTES,
    int: Field.TYPE_INT64,
    str: Field.TYPE_STRING,
    Unsigned: Field.TYPE_UINT64,
    Unsigned32: Field.TYPE_UINT32,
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
        _add_fields(file.message_type.add(name=name), classes[name])
    pool = descriptor_pool.DescriptorPool()
    pool.Add(file)
    found = pool.FindFileByName(package).message_types_by_name
    return {name: message_factory.GetMessageClass(found[name]) for name in messages}


def _add_fields(message: DescriptorProto, declared: type) -> None:
    choices: list[str] = []
    for name, annotation in get_type_hints(declared).items():
        place: _Tag = getattr(declared, name)
        is_repeated = get_origin(annotation) is list
        kind = get_args(annotation)[0] if is_repeated else annotation
        field = message.field.add(name=name, number=place.number)
        field.label = Field.LABEL_REPEATED if is_repeated else Field.LABEL_OPTIONAL
        if kind in _SCALARS:
            field.type = _SCALARS[kind]
        elif issubclass(kind, IntEnum):
            field.type = Field.TYPE_ENUM
            field.type_name = f"{kind.__name__}.{kind.__name__}"
        else:
            field.type = Field.TYPE_MESSAGE
            field.type_name = kind.__name__
        if place.choice:
            if place.choice not in choices:
                choices.append(place.choice)
                message.oneof_decl.add(name=place.choice)
            field.oneof_index = choices.index(place.choice)
