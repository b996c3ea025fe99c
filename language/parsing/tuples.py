"""Tuples in the IR: records, or separate values where no record could hold them.

A tuple of elements is a record. But no record holds a plain number, as `(term, len(log))` does. A
local name, a parameter or a helper for such a tuple is *split* into one for each of its values.
So is one for a tuple with a set or a sequence, whose record engines would have to pack.
"""

import ast
from collections.abc import Callable, Iterable
from dataclasses import replace

from ionian.language import ir
from ionian.language.types import (
    BoolType,
    EnumType,
    IntType,
    NoneType,
    OptionType,
    RecordType,
    SetType,
    SortType,
    TupleType,
    Type,
    closure,
)

_SMALL = (BoolType, EnumType, SortType, OptionType, RecordType)


def tuple_of(values: Iterable[ir.Expr], place: ir.Place = ir.NOWHERE) -> ir.Expr:
    """The tuple of some values."""
    fields = tuple(values)
    return ir.RecordExpr(type=TupleType.of(v.type for v in fields), fields=fields, place=place)


def parts(whole: ir.Expr) -> list[ir.Expr]:
    """The values of a tuple. The tuple is undefined exactly if one of them is."""
    assert isinstance(whole.type, TupleType)
    match whole:
        case ir.RecordExpr(fields=fields):
            return list(fields)
        case ir.Conditional():
            pairs = zip(parts(whole.then), parts(whole.otherwise), strict=True)
            return [replace(whole, type=a.type, then=a, otherwise=b) for a, b in pairs]
        case ir.LetIn():
            return [replace(whole, type=part.type, body=part) for part in parts(whole.body)]
    types = whole.type.fields
    return [ir.Field(type=of, record=whole, name=name, place=whole.place) for name, of in types]


def written_parts(node: ast.expr) -> list[ast.expr]:
    """The expressions in `(a, b)`. Any other expression is its own only part."""
    return node.elts if isinstance(node, ast.Tuple) else [node]


def is_split(type_: Type) -> bool:
    """Whether a type is that of a tuple whose values are named and passed one by one."""
    return isinstance(type_, TupleType) and not all(isinstance(t, _SMALL) for t in closure([type_]))


def split(value: ir.Expr) -> list[ir.Expr]:
    """The values into which a tuple is split. Any other value remains whole."""
    if not is_split(value.type):
        return [value]
    return [leaf for part in parts(value) for leaf in split(part)]


def rebuilt(value: ir.Expr, change: Callable[[ir.Expr], ir.Expr]) -> ir.Expr:
    """A value with a change to each of the values that it is `split` into."""
    if not is_split(value.type):
        return change(value)
    return tuple_of((rebuilt(part, change) for part in parts(value)), value.place)


def is_name(value: ir.Expr, name: str) -> bool:
    """Whether an expression reads a name. A tuple that is split does so value by value."""
    whole = ir.Name(type=value.type, name=name)
    return value in (whole, rebuilt(whole, lambda part: part))


def refuse_unstorable(nodes: tuple[object, ...]) -> None:
    """Raise SpecError for a tuple that must be split, but is in a set, a map or an Option."""
    for node in ir.walk_once(nodes):
        if isinstance(node, ir.Expr) and isinstance(node.type, TupleType):
            for part in filter(_fits_no_record, node.type.parts):
                problem = f"a tuple inside another value cannot hold a value of type {part}"
                instead = "use an element of a sort in its place, such as log.last for len(log)"
                raise node.place.error(f"{problem}; {instead}")


def is_storable(type_: Type) -> bool:
    """Whether a set can hold the tuples within a type."""
    tuples = (each for each in closure([type_]) if isinstance(each, TupleType))
    return not any(_fits_no_record(part) for each in tuples for part in each.parts)


def _fits_no_record(type_: Type) -> bool:
    if isinstance(type_, SetType):
        return not isinstance(type_.of, BoolType | EnumType | SortType)
    return isinstance(type_, IntType | NoneType)
