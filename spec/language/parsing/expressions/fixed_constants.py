"""Gives a fixed Python value its type, and writes it as a constant expression of the IR.

A fixed value cannot hold an element of an unordered sort. Symmetry and the prover rely on this.
"""

from __future__ import annotations

import ast
import enum
from collections.abc import Iterable, Sequence
from typing import Any, NoReturn

from ionian.spec.language import ir
from ionian.spec.language.declarations.annotations import type_of_class
from ionian.spec.language.declarations.tables import Row, missing_key, value_of_row
from ionian.spec.language.introspection.snapshots import contents, is_record
from ionian.spec.language.parsing.context import Fixed, Part
from ionian.spec.language.types import (
    BOOL,
    INT,
    EnumType,
    KeyType,
    MapType,
    NoneType,
    OptionType,
    RecordType,
    SetType,
    SortType,
    Type,
)
from ionian.spec.language.values import Map, Ordered, Sort, sort_key

EMPTY = SetType(NoneType())
NAMED_ELEMENTS = "to name them, declare `class {0}(Ordered)` or an enumeration"


class Constants(Part):
    """Turns the parts of fixed values into IR."""

    def _refuse(self, fixed: Fixed, found: str, instead: str) -> NoReturn:
        self.source.error(fixed.node, f"`{fixed.name}` {found}", instead)

    def _note(self, table: ir.Table, instead: str = "add one") -> None:
        """Refuse a table that lacks a key. If a sort is among the keys, each scope decides."""
        if any(isinstance(key, SortType) for key in table.keys):
            self.definitions.tables.append(table)
        elif key := missing_key(table, {}):
            raise table.place.error(f"{table.name} has no entry for {key}; {instead}")

    def _common_type(self, fixed: Fixed, values: Iterable[Any]) -> Type:
        """The type of some values. NoneType if there are none, or if all are None."""
        types = sorted({self._type_of(fixed, value) for value in values}, key=str)
        found = types[0] if types else NoneType()
        for type_ in types:
            merged = merged_type(found, type_)
            if merged is None:
                self._refuse(
                    fixed, f"holds values of the types {found} and {type_}", "use one type"
                )
            found = merged
        return found

    def _type_of(self, fixed: Fixed, value: Any) -> Type:
        if value is None:
            return NoneType()
        if type(value) is int:
            return INT
        if isinstance(value, Sort):
            sort = type(value).__name__
            found = f"holds an element of {sort}, whose elements are interchangeable"
            self._refuse(fixed, found, NAMED_ELEMENTS.format(sort))
        if isinstance(value, bool | Ordered | enum.Enum) or is_record(value):
            return type_of_class(self.source, fixed.node, type(value))
        if type(value) in (set, frozenset):
            return self._set_type(fixed, value)
        if type(value) is Map:
            return self._map_type(fixed, value.items())
        instead = "use elements of ordered sorts, enumerations, records, numbers and sets of these"
        self._refuse(fixed, f"holds a `{type(value).__name__}`", instead)

    def _set_type(self, fixed: Fixed, members: Any) -> Type:
        of = self._common_type(fixed, members)
        if None in members:
            self._refuse(fixed, "holds a set with None", "remove None")
        if of == INT:
            instead = (
                f"write them as elements, such as Node(1), or only test them: x in {fixed.name}"
            )
            self._refuse(fixed, "holds a set of plain numbers", instead)
        return SetType(of)

    def _map_type(self, fixed: Fixed, entries: Iterable[tuple[Any, Any]]) -> Type:
        rows = {key if isinstance(key, tuple) else (key,): value for key, value in entries}
        is_even = len(set(map(len, rows))) == 1
        keys = [self._common_type(fixed, c) for c in zip(*rows, strict=True)] if is_even else []
        if not keys or not all(isinstance(key, KeyType) for key in keys):
            self._refuse(fixed, "has keys that a map cannot use", "write them as elements: Node(0)")
        checked = tuple(key for key in keys if isinstance(key, KeyType))
        return MapType(checked, self._common_type(fixed, rows.values()))

    def _constant(self, fixed: Fixed, value: Any, type_: Type) -> ir.Expr:
        """The IR of a value that must have a type."""
        place, own = self.source.place(fixed.node), self._type_of(fixed, value)
        if merged_type(own, type_) != type_:
            self._refuse(fixed, f"holds `{value!r}` of type {own}", f"{type_} is needed here")
        match type_:
            case OptionType(of=of) if value is not None:
                return ir.Some(type=type_, value=self._constant(fixed, value, of), place=place)
            case SortType():
                if value < 0:
                    self._refuse(fixed, f"holds {type_}({value})", "the first element is 0")
                return self.definitions.element(type_, int(value), place)
            case EnumType():
                return ir.Const(type=type_, value=sort_key(value), place=place)
            case RecordType(fields=fields):
                parts = (self._part(fixed, getattr(value, name), of) for name, of in fields)
                return ir.RecordExpr(type=type_, fields=tuple(parts), place=place)
            case SetType(of=of):
                members = [(member, self._part(fixed, member, of)) for member in value]
                members.sort(key=lambda pair: order(pair[0]))
                return ir.SetExpr(type=type_, elements=tuple(m for _, m in members), place=place)
            case MapType():
                return self._map(fixed, value, type_)
        return number(value) if type_ == INT else ir.Const(type=type_, value=value, place=place)

    def _part(self, fixed: Fixed, value: Any, type_: Type) -> ir.Expr:
        self._check_unchanging(fixed, value)
        return self._constant(fixed, value, type_)

    def _check_unchanging(self, fixed: Fixed, value: Any) -> None:
        """A part of a value may become part of a state, where nothing can change."""
        if isinstance(value, set | list | dict):
            found = f"holds a plain Python {type(value).__name__}, which can change later"
            self._refuse(fixed, found, "write Set({...}) for each set in it")
        for part in contents(value):
            self._check_unchanging(fixed, part)

    def _map(self, fixed: Fixed, value: Map[Any, Any], type_: MapType) -> ir.Expr:
        entries = []
        for key, entry in value.items():
            parts = zip(key if isinstance(key, tuple) else (key,), type_.keys, strict=True)
            keys = tuple(self._constant(fixed, part, of) for part, of in parts)
            entries.append((keys, self._part(fixed, entry, type_.value)))
        return self.listed_map(f"`{fixed.name}`", fixed.node, type_, entries)

    def listed_map(
        self,
        name: str,
        node: ast.expr,
        type_: MapType,
        entries: Sequence[tuple[tuple[ir.Expr, ...], ir.Expr]],
    ) -> ir.Expr:
        """A map from its entries, whose keys are constants in ascending order."""
        place = self.source.place(node)
        self._note(ir.Table(name, type_.keys, frozenset(numbers(k) for k, _ in entries), place))
        binders = self.parser.key_binders(type_)
        names = [ir.Name(type=binder.type, name=binder.name) for binder in binders]
        rows = []
        for keys, value in entries:
            pairs = zip(names, keys, strict=True)
            tests = (ir.Compare(type=BOOL, operator="==", left=a, right=b) for a, b in pairs)
            rows.append(Row(tuple(tests), value))
        return ir.MapComprehension(
            type=type_, binders=binders, value=value_of_row(rows), place=place
        )


def number(value: int) -> ir.Expr:
    """A plain number. No constant of the IR is negative."""
    if value >= 0:
        return ir.Const(type=INT, value=value)
    return ir.Arithmetic(type=INT, operator="-", left=number(0), right=number(-value))


def numbers(keys: tuple[ir.Expr, ...]) -> tuple[int, ...]:
    """The numbers of constant keys."""
    return tuple(int(key.value or 0) for key in keys if isinstance(key, ir.Const))


def order(value: Any) -> tuple[Any, ...]:
    """An order that does not depend on hashes, so that the IR is the same in every process."""
    if isinstance(value, set | frozenset):
        return tuple(sorted(map(order, value)))
    if isinstance(value, tuple | Map) or is_record(value):
        return tuple(map(order, contents(value)))
    return () if value is None else (sort_key(value),)


def merged_type(one: Type, other: Type) -> Type | None:
    """The type that has the values of both. None if there is no such type."""
    if one == other:
        return one
    if isinstance(one, NoneType | OptionType) or isinstance(other, NoneType | OptionType):
        both = [t.of if isinstance(t, OptionType) else t for t in (one, other) if t != NoneType()]
        inner = merged_type(both[0], both[-1])
        return None if inner is None or inner == INT else OptionType(inner)
    if isinstance(one, SetType) and isinstance(other, SetType):
        if EMPTY in (one, other):
            return other if one == EMPTY else one
        inner = merged_type(one.of, other.of)
        return None if inner is None else SetType(inner)
    if isinstance(one, MapType) and isinstance(other, MapType) and one.keys == other.keys:
        inner = merged_type(one.value, other.value)
        return None if inner is None else MapType(one.keys, inner)
    return None
