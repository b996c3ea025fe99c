"""Parses literals, names, fields and entries: `None`, `m.term`, `self.log[n][i]`."""

import ast
import enum
import inspect
from string import digits
from typing import NoReturn

from ionian.language import ir
from ionian.language.declarations.annotations import type_of_class
from ionian.language.element_names import initial_of
from ionian.language.errors import nearest_or
from ionian.language.execution.plain_values import TUPLE
from ionian.language.introspection.marks import HELPERS
from ionian.language.parsing.context import Parser, Part, unwrap
from ionian.language.parsing.definitions import SHARE_A_HELPER
from ionian.language.parsing.expressions.fixed_values import number
from ionian.language.parsing.expressions.helper_calls import property_value
from ionian.language.parsing.expressions.sequences import Sequences, end_of
from ionian.language.parsing.tuples import parts, tuple_of, written_parts
from ionian.language.rewriting.conversions import Site
from ionian.language.source import Source, count, text_as_owner
from ionian.language.types import (
    BOOL,
    INT,
    EnumType,
    MapType,
    NoneType,
    RecordType,
    SeqType,
    SetType,
    TupleType,
    Type,
    WindowType,
    content_of,
)
from ionian.language.values import Ordered, Sort
from ionian.language.values.tuples import FIELDS


class Names(Part):
    """Turns whatever reads a value into IR."""

    sequences: Sequences

    def literal(self, node: ast.Constant, expected: Type | None) -> ir.Expr:
        """A bool, a number or None."""
        if isinstance(node.value, bool):
            return ir.Const(type=BOOL, value=node.value)
        if node.value is None:
            return ir.Const(type=NoneType(), value=None)
        if isinstance(node.value, int):
            return ir.Const(type=INT, value=node.value)
        instead = "use an enumeration or an element of a sort"
        self.source.refuse(node, "is not allowed in a spec", instead)

    def name(self, node: ast.Name, expected: Type | None) -> ir.Expr:
        """A local name, or a number of the module."""
        if node.id in self.env.locals:
            unique, type_ = self.env.locals[node.id]
            return self.env.entries.get(unique) or ir.Name(type=type_, name=unique)
        if node.id in self.env.refused:
            raise self.env.refused[node.id]
        if node.id in self.env.states:
            instead = f"name a variable: {node.id}.x"
            self.source.refuse(node, "is the whole state, not a value", instead)
        return self._fixed_number(node) or self._refuse_name(node)

    def _refuse_name(self, node: ast.Name) -> NoReturn:
        name, value = node.id, self.parser.global_value(node)
        if name in self.definitions.constants:
            instead = f"write self.{name}, in a method"
            self.source.refuse(node, "is a constant of the protocol", instead)
        if name == "self":
            instead = "write it as a method of the protocol"
            self.source.error(node, "a function outside the class has no `self`", instead)
        if any(value is owner for owner in self.definitions.members.owners):
            instead = "write self.name for a member, or super().name(...) for an inherited method"
            self.source.refuse(node, "is a class, not a state", instead)
        if isinstance(value, type) and issubclass(value, Sort | Ordered):
            instead = f"write set({name}) for all its elements"
            self.source.refuse(node, "is a sort, not a value", instead)
        if name in self.source.local and name not in self.source.names:
            instead = "set it above, or in each branch of the `if`"
            self.source.refuse(node, "is valid only within the `if` or `for` that sets it", instead)
        visible = (*self.env.locals, *self.env.states)
        instead = nearest_or(name, visible, self._nearest_outside(name))
        if name in self.source.names:
            self.source.refuse(node, "is not a value", instead)
        self.source.error(node, f"unknown name `{name}`", instead)

    def _nearest_outside(self, name: str) -> str:
        """The advice for a name that resembles no local one."""
        otherwise = "use a parameter, a local name, or a variable: self.x"
        if name in self.definitions.variables and "self" in self.env.states:
            return f"did you mean `self.{name}`?"
        if advice := self.definitions.property_advice(name, self.env.method):
            return advice
        if quantifiers := self._quantifiers_for(name):
            return f"only reports name the elements of a sort; write {' or '.join(quantifiers)}"
        if name in self.source.names or not name[0].isupper():
            return otherwise
        capitalized = (known for known in self.source.names if known[0].isupper())
        return nearest_or(name, capitalized, otherwise)

    def _quantifiers_for(self, name: str) -> list[str]:
        """An `any` over each sort that has an element which reports may call `name`, as in `v1`."""
        prefix = name.rstrip(digits)
        if prefix == name:
            return []
        return [
            f"any(... for {prefix} in {written})"
            for written, sort in self.source.names.items()
            if isinstance(sort, type) and issubclass(sort, Sort) and sort is not Sort
            if prefix in (initial_of(sort), sort.__name__.lower())
        ]

    def _fixed_number(self, node: ast.expr) -> ir.Expr | None:
        """A number or a truth value that the module or the class sets."""
        value = self.parser.global_value(node)
        if type(value) is int:
            return number(value)
        return ir.Const(type=BOOL, value=value) if type(value) is bool else None

    def attribute(self, node: ast.Attribute, expected: Type | None) -> ir.Expr:
        """A variable, a member of an enumeration, a field, or an end of a sequence."""
        name = node.value.id if isinstance(node.value, ast.Name) else ""
        if name in self.env.states and name not in self.env.locals:
            known = self._fixed_number(node) or property_value(self.parser, node, None)
            return known or variable_read(self.parser, node, self.env.states[name])
        owner = self.parser.called(node.value)
        if isinstance(owner, type) and issubclass(owner, enum.Enum):
            type_ = type_of_class(self.source, node, owner)
            assert isinstance(type_, EnumType)
            if node.attr not in type_.members:
                refuse_unknown(self.source, node, type_, node.attr)
            return ir.Const(type=type_, value=type_.members.index(node.attr))
        if inspect.ismodule(owner):
            instead = f"write `from {owner.__name__} import {node.attr}`, and use that name"
            self.source.refuse(node, "is a value of another module", instead)
        whole = self.parser.value(node.value)
        if isinstance(whole.type, TupleType):
            instead = f"write {text_as_owner(node.value)}[0] for its first value"
            self.source.error(node, f"a tuple has no field `{node.attr}`", instead)
        if isinstance(whole.type, RecordType):
            if field_type := whole.type.field_type(node.attr):
                return ir.Field(type=field_type, record=whole, name=node.attr)
            computed = property_value(self.parser, node, whole)
            return computed or refuse_unknown(self.source, node, whole.type, node.attr)
        if isinstance(whole.type, (SeqType, WindowType)) and node.attr in ("last", "after"):
            return ir.Bound(type=whole.type.index, sequence=whole, which=node.attr)
        if isinstance(whole.type, SeqType) and node.attr in ("head", "tail"):
            return end_of(whole, whole.type, node.attr, self.source.place(node))
        instead = "only records have fields; a sequence has .last, .head, .tail and .indices()"
        self.source.error(node, f"a value of type {whole.type} has no `.{node.attr}`", instead)

    def subscript(self, node: ast.Subscript, expected: Type | None) -> ir.Expr:
        """An entry of a map, a sequence or a tuple."""
        base = self.parser.value(node.value)
        if isinstance(node.slice, ast.Slice) and isinstance(base.type, MapType | SetType):
            instead = "only a Seq has slices: select the entries with a `for` and an `if`"
            self.source.refuse(node, "is not allowed in a spec", instead)
        if isinstance(base.type, MapType):
            return entry_of(base, map_keys(self.parser, node.slice, base.type, node))
        if isinstance(base.type, (SeqType, WindowType)):
            return self.sequences.subscript(node, base)
        if isinstance(base.type, TupleType):
            return self._item(node, base, self.parser.signed_number(node.slice))
        problem = f"`{ast.unparse(node.value)}` has type {base.type}, so it has no entries"
        self.source.error(node, problem, "only maps and sequences have entries: self.x[k]")

    def tuple_literal(self, node: ast.Tuple, expected: Type | None) -> ir.Expr:
        """`(a, b)`, which is a sequence where one is expected."""
        wanted = expected and content_of(expected)
        if isinstance(wanted, SeqType):
            return self.sequences.literal(node, wanted)
        if not 0 < len(node.elts) <= len(FIELDS):
            problem = f"a tuple has 1 to {len(FIELDS)} values, got {len(node.elts)}"
            self.source.error(node, problem, "use a @record")
        if isinstance(wanted, TupleType) and len(wanted.parts) == len(node.elts):
            whole = tuple_of(map(self.parser.kept, node.elts, wanted.parts))
        else:
            whole = tuple_of(map(self.parser.kept, node.elts))
        self.source.edits.setdefault(Site.of(node), TUPLE)
        return whole

    def _item(self, node: ast.Subscript, whole: ir.Expr, index: int | None) -> ir.Expr:
        values = parts(whole)
        if index is None or not -len(values) <= index < len(values):
            problem = f"`{ast.unparse(node.value)}` is a tuple of {count(len(values), 'value')}"
            self.source.error(node.slice, problem, f"write a number from 0 to {len(values) - 1}")
        chosen = values.pop(index)
        is_field = isinstance(chosen, ir.Field) and chosen.record is whole
        return chosen if is_field else self.parser.after_evaluating(values, chosen)


def refuse_unknown(source: Source, at: ast.AST, of: EnumType | RecordType, name: str) -> NoReturn:
    """Refuse a member that an enumeration lacks, or a field that a record lacks."""
    kind, known = ("member", of.members) if isinstance(of, EnumType) else ("field", dict(of.fields))
    instead = nearest_or(name, known, f"it has {', '.join(known)}")
    source.error(at, f"{of} has no {kind} `{name}`", instead)


def variable_read(parser: Parser, node: ast.Attribute, primed: bool) -> ir.Expr:
    """`self.x` for a variable or a constant of the scope. `primed` means the next state."""
    definitions, name = parser.definitions, node.attr
    if name in definitions.refused:
        raise definitions.refused[name]
    if name in definitions.constants:
        return ir.Constant(type=BOOL if name in definitions.switches else INT, name=name)
    if variable := definitions.variables.get(name):
        return ir.Read(type=variable.type, variable=name, primed=primed)
    known = [*definitions.variables, *definitions.constants]
    instead = f"declare it in the class body, which has {', '.join(known) or 'none'}"
    instead = nearest_or(name, known, instead)
    if method := definitions.methods.get(name):
        instead = f"it is a method: call it, self.{name}(...)"
        if method.kind == "action":
            instead = f"to ask whether an action is enabled, write enabled({ast.unparse(node)})"
        elif method.kind not in HELPERS:
            instead = definitions.property_advice(name, parser.env.method) or SHARE_A_HELPER
    parser.source.error(node, f"unknown variable `{name}`", instead)


def entry_of(whole: ir.Expr, keys: tuple[ir.Expr, ...]) -> ir.Expr:
    """The entry of a map at some keys."""
    assert isinstance(whole.type, MapType)
    type_ = whole.type.value
    if not isinstance(whole, ir.Read) or whole.keys:
        return ir.Entry(type=type_, map=whole, keys=keys)
    return ir.Read(type=type_, variable=whole.variable, keys=keys, primed=whole.primed)


def unpacked(source: Source, target: ast.expr, value: ir.Expr) -> list[tuple[ast.expr, ir.Expr]]:
    """Each simple target within one such as `a, (b, c)`, with its part of a value."""
    if not isinstance(target, ast.Tuple):
        return [(target, value)]
    value = unwrap(value)
    if not isinstance(value.type, TupleType):
        instead = "use one name"
        if isinstance(value.type, RecordType):
            instead += f", then read its fields: m.{value.type.fields[0][0]}"
        source.refuse(target, f"cannot unpack a {value.type}", instead)
    values = parts(value)
    if len(values) != len(target.elts) or any(isinstance(e, ast.Starred) for e in target.elts):
        instead = f"write {count(len(values), 'name')}, with _ for a value that is not needed"
        source.refuse(target, f"cannot unpack a {value.type}", instead)
    pairs = zip(target.elts, values, strict=True)
    return [pair for name, part in pairs for pair in unpacked(source, name, part)]


def map_keys(parser: Parser, node: ast.expr, type_: MapType, whole: ast.AST) -> tuple[ir.Expr, ...]:
    """The keys between the brackets of a map read or store."""
    given = written_parts(node)
    if len(given) == 1 < len(type_.keys) and isinstance(parser.parse(node).type, TupleType):
        return tuple(parts(parser.parse(node, TupleType.of(type_.keys))))
    if len(given) != len(type_.keys):
        keys = f"{count(len(type_.keys), 'key')} ({', '.join(map(str, type_.keys))})"
        problem = f"has {count(len(given), 'key')}"
        parser.source.refuse(whole, problem, f"this map takes {keys}, separated by commas")
    return tuple(parser.parse(part, key) for part, key in zip(given, type_.keys, strict=True))
