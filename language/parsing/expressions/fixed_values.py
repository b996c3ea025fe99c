"""Parses the uses of fixed values: `ROOT`, `(m, n) in EDGES`, `NEIGHBOURS[n]`, `for a, b in EDGES`.

Python has computed such a value in the file or the class. The parser reads the object, and writes
its content into the IR (`declarations/tables.py`). So no engine knows about fixed values,
and a digest of the IR changes with them.

A fixed value cannot hold an element of an unordered sort. Symmetry and the prover rely on this.
"""

import ast
import enum
from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from operator import itemgetter
from typing import Any, NoReturn

from ionian.language import ir
from ionian.language.declarations.annotations import type_of_class
from ionian.language.declarations.tables import Row, has_row, missing_key, value_of_row
from ionian.language.execution.plain_values import with_elements
from ionian.language.introspection.snapshots import contents, is_fixed, is_record
from ionian.language.parsing.context import Fixed, Part
from ionian.language.parsing.expressions.coercions import coerce
from ionian.language.parsing.tuples import parts as parts_of
from ionian.language.parsing.tuples import tuple_of, written_parts
from ionian.language.rewriting.desugaring import Parsed
from ionian.language.scope_bounds.conditions import compare, where
from ionian.language.types import (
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
    TupleType,
    Type,
    content_of,
    is_ordered,
)
from ionian.language.values import Map, Ordered, Sort, sort_key
from ionian.language.values.tuples import FIELDS

EMPTY = SetType(NoneType())
NAMED_ELEMENTS = "to name them, declare `class {0}(Ordered)` or an enumeration"
_COLLECTIONS = (set, frozenset, tuple, list, dict)
type _Entries = Sequence[tuple[tuple[ir.Expr, ...], ir.Expr]]


class FixedValues(Part):
    """Finds the fixed values in the expressions of one definition, and turns them into IR."""

    def find(self, node: ast.expr) -> Fixed | None:
        """The fixed value that an expression names. None for any other expression."""
        match node:
            case ast.Name(id=name) | ast.Attribute(attr=name):
                value = self.parser.global_value(node)
                if is_fixed(value):
                    self.definitions.note_fixed(value)
                    return Fixed(name, node, (), (((), value),))
            case ast.Subscript(value=owner, slice=key):
                table = self.collection(owner)
                if table and table.has(dict, Map, tuple, list):
                    return self._entry(table, node, key)
            case ast.Call(func=ast.Attribute(value=owner, attr="get"), args=[key, *rest]):
                table = self.collection(owner)
                if table and table.has(dict) and len(rest) < 2 and not node.keywords:
                    default = rest[0] if rest else ast.copy_location(ast.Constant(None), node)
                    return self._entry(table, node, key, default)
        return None

    def collection(self, node: ast.expr) -> Fixed | None:
        """The fixed collection that an expression names. `.get` is parsed like any other set."""
        fixed = self.find(node)
        return fixed if fixed and fixed.default is None else None

    def _entry(
        self, table: Fixed, node: ast.expr, key: ast.expr, default: ast.expr | None = None
    ) -> Fixed:
        result = Fixed(table.name, node, table.keys, (), default)
        self._check_all(table, (dict,) if default else (dict, Map, tuple, list), "a table")
        rows = [(keys, *entry) for keys, value in table.rows for entry in _entries(value)]
        number = self.parser.written_number(key)
        if number is not None and default is None:
            chosen = tuple((keys, value) for keys, own, value in rows if own == number)
            if len(chosen) < len(table.rows):
                self._refuse(result, f"has no entry for {number}", "add one")
            return replace(result, rows=chosen)
        parts = written_parts(key)
        given = tuple(map(self.parser.kept, parts))
        if default is None:
            # The table must have an entry for the key, so the key cannot be None.
            pairs = zip(parts, given, strict=True)
            given = tuple(coerce(self.parser, at, k, content_of(k.type)) for at, k in pairs)
        split = tuple(((*keys, *self._parts(result, own, key)), value) for keys, own, value in rows)
        return replace(result, keys=(*table.keys, *given), rows=split)

    def _parts(self, fixed: Fixed, value: Any, node: ast.expr) -> tuple[Any, ...]:
        """A member or key, split like the tuple that it is compared with."""
        if not isinstance(node, ast.Tuple):
            return (value,)
        if not isinstance(value, tuple) or len(value) != len(node.elts):
            needed = f"a tuple of {len(node.elts)} values is needed for `{ast.unparse(node)}`"
            self._refuse(fixed, f"holds `{value!r}`", needed)
        return value

    def _check_all(self, fixed: Fixed, classes: tuple[type, ...], what: str) -> None:
        for _, value in fixed.rows:
            if not isinstance(value, classes):
                self._refuse(fixed, f"holds a `{type(value).__name__}`", f"{what} is needed here")

    # --- uses

    def value(self, fixed: Fixed, expected: Type | None) -> ir.Expr:
        """A fixed value in place of any other value."""
        text = ast.unparse(fixed.node)
        lengths = {len(value) if type(value) is tuple else 0 for _, value in fixed.rows}
        is_tuple = len(lengths) == 1 and 0 < max(lengths) <= len(FIELDS)
        if is_tuple and fixed.default is None and not isinstance(expected, SetType):
            whole = tuple_of(self._selected(fixed, itemgetter(i), None) for i in range(*lengths))
            self.parser.convert(fixed.node, whole.type)
            return whole
        if fixed.has(tuple, list, dict):
            wrapper = "Map" if fixed.has(dict) else "Set"
            instead = f"use it with `in`, `for` or [key], or write {wrapper}({text})"
            self.source.error(fixed.node, f"`{text}` is not a value of the language", instead)
        if not fixed.keys and is_record(written := fixed.rows[0][1]):
            type_ = self._type_of(fixed, written)
            if (typed := with_elements(type_, written)) is not written:
                self.parser.convert(fixed.node, type_)
                return self._constant(fixed, typed, type_)
        return self._selected(fixed, lambda value: value, expected)

    def as_set(self, fixed: Fixed, expected: Type | None = None) -> ir.Expr:
        """`Set(MEMBERS)`."""
        self._check_all(fixed, _COLLECTIONS, "a set")
        return self._selected(fixed, lambda value: self._frozen(fixed, value), expected)

    def _frozen(self, fixed: Fixed, members: Iterable[Any]) -> frozenset[Any]:
        for member in members:
            self._check_unchanging(fixed, member)
        return frozenset(members)

    def as_map(self, fixed: Fixed, expected: Type | None) -> ir.Expr:
        """`Map(TABLE)`."""
        self._check_all(fixed, (dict,), "a dictionary")
        for _, table in fixed.rows:
            self._map_type(fixed, table.items())
        return self._selected(fixed, Map, expected)

    def measured(self, fixed: Fixed, measure: Callable[[Any], int]) -> ir.Expr:
        """`len(MEMBERS)` or `bool(MEMBERS)`. The latter needs no number, so a proof can use it."""
        self._check_all(fixed, _COLLECTIONS, "a set")
        return self._selected(fixed, measure, None)

    def contains(self, fixed: Fixed, node: ast.expr) -> ir.Expr:
        """`x in MEMBERS` and `(m, n) in EDGES`."""
        self._check_all(fixed, _COLLECTIONS, "a set")
        # Python can look for a plain set among the members of a set, but not among keys.
        parse = self.parser.kept if fixed.has(dict) else self.parser.parse
        given = map(self.parser.kept, node.elts) if isinstance(node, ast.Tuple) else [parse(node)]
        values = tuple(given)
        if isinstance(values[0].type, TupleType) and not isinstance(node, ast.Tuple):
            values = tuple(parts_of(values[0]))
            node = ast.Tuple([Parsed(value, node) for value in values])
        return self._has(fixed, values, node)

    def _has(self, fixed: Fixed, given: tuple[ir.Expr, ...], node: ast.expr) -> ir.Expr:
        self._note_keys(fixed)
        # Python evaluates the left side of `in` first.
        names = _parameters(given, "x") + _parameters(fixed.keys, "key")
        pairs = ((keys, member) for keys, members in fixed.rows for member in members)
        rows = [(*self._parts(fixed, member, node), *keys) for keys, member in pairs]
        tests = [(row, self._tests(fixed, names, row)) for row in rows]
        body = has_row([test for _, test in sorted(tests, key=lambda pair: order(pair[0]))])
        return self._call(fixed, f"in_{fixed.name}", names, body, (*given, *fixed.keys))

    def domain(self, fixed: Fixed) -> tuple[ir.Domain, Type]:
        """`for x in MEMBERS`."""
        self._check_members(fixed)
        if any(isinstance(member, tuple) for _, members in fixed.rows for member in members):
            self._refuse(fixed, "holds tuples", f"name their parts: for a, b in {fixed.name}")
        members = self.as_set(fixed)
        if not isinstance(members.type, SetType) or members.type == EMPTY:
            self._refuse(fixed, "is empty, so its members have no type", _over_sort(fixed, "x"))
        return ir.SetDomain(members), members.type.of

    def binders(self, fixed: Fixed, target: ast.Tuple) -> list[ir.Binder]:
        """`for a, b in EDGES` iterates over both sorts, and skips the pairs not in EDGES."""
        self._check_members(fixed)
        rows = [self._parts(fixed, row, target) for _, members in fixed.rows for row in members]
        instead = _over_sort(fixed, *map(ast.unparse, target.elts))
        if not rows:
            self._refuse(fixed, "is empty, so its members have no type", instead)
        binders = []
        for part, column in zip(target.elts, zip(*rows, strict=True), strict=True):
            type_ = self._common_type(fixed, column)
            if not isinstance(part, ast.Name):
                instead = f"write for a, b in {fixed.name}"
                self.source.error(part, "`for` takes plain names", instead)
            if not _is_listed(type_):
                self._refuse(fixed, f"holds values of type {type_} for `{part.id}`", instead)
            name = self.parser.env.bind(part.id, type_)
            binders.append(ir.Binder(name, type_, ir.SortDomain(type_)))
        names = tuple(binder.as_name for binder in binders)
        return list(where(tuple(binders), self._has(fixed, names, target)))

    def _check_members(self, fixed: Fixed) -> None:
        self._check_all(fixed, _COLLECTIONS, "a set")
        for _, members in fixed.rows:
            if isinstance(members, tuple | list) and any(members.count(m) > 1 for m in members):
                self._refuse(fixed, "holds a member twice", "remove one, or write a set")

    def _selected(self, fixed: Fixed, view: Callable[[Any], Any], expected: Type | None) -> ir.Expr:
        """A function of the value that the keys select."""
        self._note_keys(fixed)
        values = [view(value) for _, value in fixed.rows]
        type_ = self._result_type(fixed, values, expected)
        arguments, fallback = list(fixed.keys), None
        names = _parameters(fixed.keys, "key")
        if not fixed.keys:
            return self._constant(fixed, values[0], type_)
        if type_ in (NoneType(), EMPTY):
            self._refuse(fixed, "has no entry to infer a type from", "write the value itself")
        rows = [
            (keys, Row(self._tests(fixed, names, keys), self._constant(fixed, value, type_)))
            for (keys, _), value in zip(fixed.rows, values, strict=True)
        ]
        if fixed.default is not None:
            arguments.append(self.parser.kept(fixed.default, type_))
            names.append(fallback := ir.Name(type=type_, name="default"))
        ordered = [row for _, row in sorted(rows, key=lambda pair: order(pair[0]))]
        body = value_of_row(ordered, fallback)
        return self._call(fixed, f"{fixed.name}_at", names, body, arguments)

    def _result_type(self, fixed: Fixed, values: list[Any], expected: Type | None) -> Type:
        """The type of the entries and the default. The context decides for None and `Set()`."""
        type_ = self._common_type(fixed, values)
        if fixed.default is not None:
            default = self.parser.parse(fixed.default).type
            if type_ == INT and default == NoneType():
                self._refuse(fixed, "holds plain numbers", "give `.get` a number as its default")
            type_ = (merged_type(type_, default) or type_) if values else default
        return expected if expected and merged_type(type_, expected) == expected else type_

    def _call(
        self,
        fixed: Fixed,
        name: str,
        parameters: Sequence[ir.Name],
        body: ir.Expr,
        arguments: Sequence[ir.Expr],
    ) -> ir.Expr:
        """A helper evaluates each key once, and gives the table its name in an export."""
        place, doc = self.source.place(fixed.node), f"The fixed value `{fixed.name}`."
        typed = tuple((parameter.name, parameter.type) for parameter in parameters)
        has_entry = None
        if fixed.keys and fixed.default is None:
            names = _parameters(fixed.keys, "key")
            has_entry = has_row([self._tests(fixed, names, keys) for keys, _ in fixed.rows])
        helper = self.definitions.generated(ir.Helper(name, typed, body, doc, place, has_entry))
        return ir.Call(type=body.type, helper=helper, arguments=tuple(arguments), place=place)

    # --- keys

    def _note_keys(self, fixed: Fixed) -> None:
        """A lookup without a default needs an entry for every key."""
        if not fixed.keys or fixed.default is not None:
            return
        instead = f"write {fixed.name}.get(key, default) with a dictionary"
        for key in fixed.keys:
            if not _is_listed(key.type):
                self._refuse(fixed, f"may have no entry for a key of type {key.type}", instead)
        names = _parameters(fixed.keys, "key")
        for keys, _ in fixed.rows:
            self._tests(fixed, names, keys)
        rows = frozenset(tuple(int(sort_key(key)) for key in keys) for keys, _ in fixed.rows)
        types = tuple(key.type for key in fixed.keys)
        table = ir.Table(f"`{fixed.name}`", types, rows, self.source.place(fixed.node))
        self._note(table, f"add one, or {instead}")

    def _tests(
        self, fixed: Fixed, names: Sequence[ir.Name], values: Sequence[Any]
    ) -> tuple[ir.Expr, ...]:
        pairs = zip(names, values, strict=True)
        return tuple(compare(name, "==", self._like(fixed, v, name.type)) for name, v in pairs)

    def _like(self, fixed: Fixed, value: Any, type_: Type) -> ir.Expr:
        """A value that is only compared. Here a plain number may represent an element."""
        place = self.source.place(fixed.node)
        if isinstance(type_, OptionType) and value is not None:
            return ir.Some(type=type_, value=self._like(fixed, value, type_.of), place=place)
        if type(value) is int and value >= 0 and is_ordered(type_):
            return ir.Const(type=type_, value=value, place=place)
        if type(value) is int and isinstance(type_, SortType) and not type_.ordered:
            problem = f"uses numbers for the elements of {type_}, which are interchangeable"
            self._refuse(fixed, problem, NAMED_ELEMENTS.format(type_))
        if isinstance(value, set | frozenset) and isinstance(type_, SetType):
            sort = type_.of.cls if isinstance(type_.of, SortType) and type_.of.ordered else int
            value = frozenset(sort(m) if type(m) is int else m for m in value)
        is_number = type_ == INT and isinstance(value, Ordered)
        return self._constant(fixed, int(value) if is_number else value, type_)

    # --- types and constants

    def _refuse(self, fixed: Fixed, problem: str, instead: str) -> NoReturn:
        self.source.error(fixed.node, f"`{fixed.name}` {problem}", instead)

    def _note(self, table: ir.Table, instead: str = "add one") -> None:
        """Refuse a table that lacks a key. If a sort is among the keys, each scope decides."""
        if any(isinstance(key, SortType) for key in table.keys):
            self.definitions.tables.append(table)
        elif key := missing_key(table, {}):
            raise table.place.error(f"{table.name} has no entry for {key}; {instead}")

    def _common_type(self, fixed: Fixed, values: Iterable[Any]) -> Type:
        """The type of some values. NoneType if there are none, or if all are None."""
        types = sorted({self._type_of(fixed, value) for value in values}, key=str)
        common = types[0] if types else NoneType()
        for type_ in types:
            merged = merged_type(common, type_)
            if merged is None:
                problem = f"holds values of the types {common} and {type_}"
                self._refuse(fixed, problem, "use one type")
            common = merged
        return common

    def _type_of(self, fixed: Fixed, value: Any) -> Type:
        if value is None:
            return NoneType()
        if type(value) is int:
            return INT
        if isinstance(value, Sort):
            sort = type(value).__name__
            problem = f"holds an element of {sort}, whose elements are interchangeable"
            self._refuse(fixed, problem, NAMED_ELEMENTS.format(sort))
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
            test = f"x in {fixed.name}"
            instead = f"write them as elements, such as Node(1), or only test them: {test}"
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
            problem = f"holds a plain Python {type(value).__name__}, which can change later"
            self._refuse(fixed, problem, "write Set({...}) for each set in it")
        for part in contents(value):
            self._check_unchanging(fixed, part)

    def _map(self, fixed: Fixed, value: Map[Any, Any], type_: MapType) -> ir.Expr:
        entries = []
        for key, entry in value.items():
            parts = zip(key if isinstance(key, tuple) else (key,), type_.keys, strict=True)
            keys = tuple(self._constant(fixed, part, of) for part, of in parts)
            entries.append((keys, self._part(fixed, entry, type_.value)))
        return self.listed_map(f"`{fixed.name}`", fixed.node, type_, entries)

    def listed_map(self, name: str, node: ast.expr, type_: MapType, entries: _Entries) -> ir.Expr:
        """A map from its entries, whose keys are constants in ascending order."""
        place = self.source.place(node)
        self._note(ir.Table(name, type_.keys, frozenset(numbers(k) for k, _ in entries), place))
        binders = self.parser.key_binders(type_)
        names = [binder.as_name for binder in binders]
        rows = [
            Row(tuple(compare(a, "==", b) for a, b in zip(names, keys, strict=True)), value)
            for keys, value in entries
        ]
        value = value_of_row(rows)
        return ir.MapComprehension(type=type_, binders=binders, value=value, place=place)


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
        both = [content_of(t) for t in (one, other) if t != NoneType()]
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


def _entries(table: Any) -> Iterable[tuple[Any, Any]]:
    return table.items() if isinstance(table, dict | Map) else enumerate(table)


def _parameters(arguments: Sequence[ir.Expr], stem: str) -> list[ir.Name]:
    if len(arguments) == 1:
        return [ir.Name(type=arguments[0].type, name=stem)]
    return [ir.Name(type=each.type, name=f"{stem}{i}") for i, each in enumerate(arguments, 1)]


def _is_listed(type_: Type) -> bool:
    """Whether a `for` can iterate over a type."""
    return isinstance(type_, SortType | EnumType) or type_ == BOOL


def _over_sort(fixed: Fixed, *names: str) -> str:
    loops = " ".join(f"for {name} in Node" for name in names)
    tested = names[0] if len(names) == 1 else f"({', '.join(names)})"
    return f"iterate over the sort: {loops} if {tested} in {ast.unparse(fixed.node)}"
