"""Annotations of variables, fields and parameters, read as types of the language."""

import ast
import builtins
import dataclasses
import enum
import functools
import typing
from collections.abc import Callable
from contextvars import ContextVar
from typing import Any, NoReturn

from ionian.language import values
from ionian.language.declarations.type_aliases import unaliased
from ionian.language.errors import nearest_or
from ionian.language.introspection.record_classes import check_record_class
from ionian.language.source import Source, class_text
from ionian.language.types import (
    BOOL,
    INT,
    BoolType,
    EnumType,
    KeyType,
    MapType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    SortType,
    TupleType,
    Type,
    WindowType,
)
from ionian.language.values import Ordered, Position, Sort
from ionian.language.values.functions import members_of_kind
from ionian.language.values.tuples import FIELDS
from ionian.type_hints import annotations_of

NO_GENERICS = "write it once for each type that you need, without type parameters"
_WRITE = "use bool, a sort, an enumeration, a @record, Option, Set, Seq, Window or Map"
_INSTEAD = {
    dict: "Map[K, V]",
    list: "Seq[Index, T], with `class Index(Position)`",
    tuple: "tuple[A, B]",
    set: "Set[T]",
    frozenset: "Set[T]",
}
_NUMBER = (
    "declare `class Term(Ordered)` and write its elements as Term(0); for a fixed number, "
    "use `Constant`"
)
_STRING = "declare an enumeration, or `class Value(Sort)`; the scope sets how many elements it has"
_UNBOUNDED = {int: _NUMBER, float: _NUMBER, str: _STRING}
_EXAMPLES: dict[type, str] = {Sort: "Node", Ordered: "Term", Position: "Index"}

_KINDS: dict[Any, str] = {values.Volatile: "volatile", values.History: "history"}
_FAULTS: dict[Any, str] = {
    values.Lossy: "loss",
    values.Duplicating: "duplication",
    values.Reordering: "reordering",
}
_CHANNELS = (
    "Channels[Node, Message] for a channel to each node, or Channels[tuple[Node, Node], "
    "Message] for one from each node to each"
)


def is_constant(source: Source, node: ast.expr) -> bool:
    """Whether an annotation declares a constant of the scope."""
    node = unaliased(source, node)
    return isinstance(node, (ast.Name, ast.Attribute)) and _resolve(source, node) is values.Constant


def declares_switch(source: Source, node: ast.expr) -> bool:
    """Whether an annotation declares a switch."""
    node = unaliased(source, node)
    return isinstance(node, (ast.Name, ast.Attribute)) and _resolve(source, node) is values.Switch


def read_variable(source: Source, node: ast.expr) -> tuple[str, Type, tuple[str, ...]]:
    """A variable's kind, its type, and the faults of its channels.

    The kind is persistent, volatile or history.
    """
    kind, faults = "persistent", set()
    node = unaliased(source, node)
    if isinstance(node, ast.Subscript) and (head := _resolve(source, node.value)) in _KINDS:
        kind, node = _KINDS[head], unaliased(source, node.slice)
    while isinstance(node, ast.Subscript) and (head := _resolve(source, node.value)) in _FAULTS:
        faults.add(head)
        node = unaliased(source, node.slice)
    if isinstance(node, ast.Subscript) and _resolve(source, node.value) is values.Channels:
        names = tuple(name for mark, name in _FAULTS.items() if mark in faults)
        return kind, _channels(source, node), names
    if faults:
        problem = f"only channels have faults, got `{ast.unparse(node)}`"
        source.error(node, problem, f"write {_CHANNELS}")
    return kind, read_type(source, node), ()


def _channels(source: Source, node: ast.Subscript) -> Type:
    match node.slice:
        case ast.Tuple(elts=[ends, message]) if len(keys := _map_keys(source, ends)) <= 2:
            return MapType(keys, SeqType(SortType(values.ChannelSlot), _part(source, message)))
        case _:
            _refuse(source, node, f"write {_CHANNELS}")


def read_type(source: Source, node: ast.expr) -> Type:
    """The type that an annotation denotes; SpecError at its place otherwise."""
    node = unaliased(source, node)
    match node:
        case (
            ast.BinOp(left=of, op=ast.BitOr(), right=ast.Constant(value=None))
            | ast.BinOp(left=ast.Constant(value=None), op=ast.BitOr(), right=of)
        ):
            return _option(source, of)
        case ast.BinOp(op=ast.BitOr()):
            one_record = "one @record with an enumeration for its kind"
            _refuse(source, node, f"declare a variable for each kind, or {one_record}")
        case ast.Subscript(value=head, slice=argument):
            return _generic(source, node, _resolve(source, head), argument)
        case ast.Name() | ast.Attribute():
            return type_of_class(source, node, _resolve(source, node))
        case ast.Constant(value=str(text)):
            source.error(node, f"`{text}` is not a type that a spec can use", _WRITE)
        case _:
            _refuse(source, node)


def read_value_type(source: Source, node: ast.expr) -> Type:
    """The type of a helper's parameter or result.

    It is any type that a variable may have, or `int` for a plain number.
    """
    node = unaliased(source, node)
    if isinstance(node, ast.Name) and _resolve(source, node) is int:
        return INT
    if isinstance(node, ast.Subscript) and _resolve(source, node.value) is tuple:
        return _tuple(source, node, read_value_type)
    return read_type(source, node)


def _tuple(source: Source, node: ast.Subscript, read: Callable[[Source, ast.expr], Type]) -> Type:
    parts = node.slice.elts if isinstance(node.slice, ast.Tuple) else [node.slice]
    if parts and ast.unparse(parts[-1]) == "...":
        _refuse(source, node, f"use {_INSTEAD[list]}")
    if not 0 < len(parts) <= len(FIELDS):
        _refuse(source, node, f"a tuple has 1 to {len(FIELDS)} values: use a @record")
    return TupleType.of(read(source, part) for part in parts)


def _refuse(source: Source, node: ast.AST, instead: str = _WRITE) -> NoReturn:
    source.refuse(node, "is not a type that a spec can use", instead)


def _part(source: Source, node: ast.expr) -> Type:
    """A type within another one.

    A set is allowed there only if each possible member can have a bit of its own.
    """
    type_ = read_type(source, node)
    if isinstance(type_, SetType) and not isinstance(type_.of, SortType | EnumType | BoolType):
        instead = "such a set must be a variable, or the value type of a map"
        if keys := _fields_as_keys(type_.of):
            instead = f"write Map[{keys}, bool], which says whether each {type_.of} is a member"
        source.error(node, f"`{type_}` is inside another type", instead)
    return type_


def _fields_as_keys(type_: Type) -> str:
    """The keys of a map that represent the fields of a record; empty if there are none."""
    if not isinstance(type_, RecordType) or not all(
        isinstance(t, (SortType, EnumType)) for _, t in type_.fields
    ):
        return ""
    keys = ", ".join(str(t) for _, t in type_.fields)
    return f"tuple[{keys}]" if len(type_.fields) > 1 else keys


def _member(source: Source, node: ast.expr) -> Type:
    """The type of a set's members."""
    type_ = _part(source, node)
    if isinstance(type_, OptionType):
        source.error(node, f"a set cannot hold None, as `{type_}` can", f"write Set[{type_.of}]")
    return type_


def _option(source: Source, node: ast.expr) -> Type:
    type_ = _part(source, node)
    if isinstance(type_, OptionType):
        source.error(node, f"`Option[{type_}]` is an Option of an Option", f"write {type_}")
    return OptionType(type_)


def _generic(source: Source, node: ast.Subscript, head: Any, argument: ast.expr) -> Type:
    parts = argument.elts if isinstance(argument, ast.Tuple) else [argument]
    if head is tuple:
        return _tuple(source, node, _part)
    if head is values.Option or head is typing.Optional:
        return _option(source, argument)
    if head in (set, frozenset):
        return SetType(_member(source, argument))
    if head in (values.Seq, values.Window) and len(parts) == 2:
        index = read_type(source, parts[0])
        if not (isinstance(index, SortType) and index.position):
            instead = "declare `class Index(Position)` and write Seq[Index, T]"
            source.error(parts[0], f"`{index}` cannot be the index of a sequence", instead)
        of = _part(source, parts[1])
        return SeqType(index, of) if head is values.Seq else WindowType(index, of)
    if head in (dict, values.Map) and len(parts) == 2:
        return MapType(_map_keys(source, parts[0]), read_type(source, parts[1]))
    if head is values.Channels or head in _FAULTS:
        source.error(node, "channels must be a variable of their own", f"declare it as {_CHANNELS}")
    if getattr(head, "__parameters__", ()) and dataclasses.is_dataclass(head):
        source.refuse(node.value, "is a generic record", NO_GENERICS)
    _refuse(source, node, f"use {_INSTEAD[head]}" if head in _INSTEAD else _WRITE)


def _map_keys(source: Source, node: ast.expr) -> tuple[KeyType, ...]:
    node = unaliased(source, node)
    parts = [node]
    match node:
        case ast.Subscript(head, ast.Tuple(several)) if _resolve(source, head) is tuple:
            parts = several
    keys = []
    for part in parts:
        key = read_type(source, part)
        if not isinstance(key, (SortType, EnumType)):
            instead = "write Map[Node, T], or Map[tuple[Node, Node], T] for two keys"
            if fields := _fields_as_keys(key):
                instead = f"use its fields as keys: Map[{fields}, T]"
            problem = f"the key of a map must be a sort or an enumeration, got `{key}`"
            source.error(part, problem, instead)
        keys.append(key)
    return tuple(keys)


def _resolve(source: Source, node: ast.expr) -> Any:
    match node:
        case ast.Name(id=name):
            if name in source.home_of(node).names:
                return source.look_up(name, node)
            if isinstance(getattr(builtins, name, None), type):
                return getattr(builtins, name)
            instead = nearest_or(name, source.names, "define or import it above the protocol")
        case ast.Attribute(value=value, attr=attr):
            owner = _resolve(source, value)
            if hasattr(owner, attr):
                return getattr(owner, attr)
            instead = nearest_or(attr, dir(owner), "check its spelling")
        case _:
            _refuse(source, node)
    source.error(node, f"unknown name `{ast.unparse(node)}`", instead)


def type_of_class(source: Source, node: ast.AST, cls: Any) -> Type:
    """The type that a Python class denotes."""
    if cls is bool:
        return BOOL
    if members := members_of_kind(cls):
        return SetType(SortType(members))
    if cls in _UNBOUNDED:
        source.error(node, f"`{cls.__name__}` has no bound", _UNBOUNDED[cls])
    if cls in _INSTEAD:
        _refuse(source, node, f"use {_INSTEAD[cls]}")
    if isinstance(cls, typing.TypeVar):
        source.refuse(node, "is a type variable", NO_GENERICS)
    if not isinstance(cls, type):
        _refuse(source, node)
    name = cls.__name__
    if cls in _EXAMPLES:
        instead = f"declare your own: `class {_EXAMPLES[cls]}({name})`"
        source.error(node, f"`{name}` is the base class of sorts, not a sort", instead)
    if issubclass(cls, (Sort, Ordered)):
        return SortType(cls)
    if issubclass(cls, enum.Enum):
        if not cls.__members__:
            source.error(node, f"the enumeration `{name}` has no members", "add at least one")
        if len(cls.__members__) != len(cls):
            problem = f"two members of the enumeration `{name}` have the same value"
            source.error(node, problem, "give each member its own")
        return EnumType(name, tuple(cls.__members__), cls)
    if dataclasses.is_dataclass(cls):
        if cls in _open.get():
            instead = "use an element of a sort to refer to another record"
            source.error(node, f"the record `{name}` contains itself", instead)
        token = _open.set((*_open.get(), cls))
        try:
            return _read_record(cls)
        finally:
            _open.reset(token)
    if annotations_of(cls) and not hasattr(cls, "init"):
        _refuse(source, node, f"decorate `{name}` with @record, and give it no base class")
    _refuse(source, node)


_open: ContextVar[tuple[type, ...]] = ContextVar("open records", default=())
"""The records that this thread is reading."""


@functools.lru_cache(maxsize=1024)
def _read_record(cls: type) -> RecordType:
    text = class_text(cls)
    source, tree = text.source, text.tree
    if tree.type_params:
        source.error(tree, f"`{cls.__name__}` is a generic record", NO_GENERICS)
    frozen = getattr(cls, "__dataclass_params__").frozen  # noqa: B009  # unknown to type checkers
    if not frozen or any(dataclasses.is_dataclass(base) for base in cls.__mro__[1:]):
        instead = "decorate it with @record alone, and give it no base class"
        source.error(tree, f"`{cls.__name__}` is a dataclass, not a record", instead)
    fields: list[tuple[str, Type]] = []
    for item in tree.body:
        if isinstance(item, ast.AnnAssign) and isinstance(item.target, ast.Name):
            fields.append((item.target.id, _part(source, item.annotation)))
    if not fields:
        instead = "add one, or use a bool or an enumeration instead"
        source.error(tree, f"the record `{cls.__name__}` has no fields", instead)
    check_record_class(cls)
    return RecordType(cls.__name__, tuple(fields), cls)
