"""Parses literals, names, fields and entries: `None`, `m.term`, `self.log[n][i]`."""

from __future__ import annotations

import ast
import enum
from typing import NoReturn

from ionian.spec.language import ir
from ionian.spec.language.annotations import type_of_class
from ionian.spec.language.errors import nearest_or
from ionian.spec.language.fixed_constants import number
from ionian.spec.language.operators import Operators
from ionian.spec.language.source import count
from ionian.spec.language.types import (
    BOOL,
    INT,
    EnumType,
    MapType,
    NoneType,
    RecordType,
    SeqType,
    SortType,
    Type,
    WindowType,
)


class Names(Operators):
    """Turns whatever reads a value into IR."""

    def _Constant(self, node: ast.Constant, expected: Type | None) -> ir.Expr:
        if isinstance(node.value, bool):
            return ir.Const(type=BOOL, value=node.value)
        if node.value is None:
            return ir.Const(type=NoneType(), value=None)
        if isinstance(node.value, int):
            return ir.Const(type=INT, value=node.value)
        self.source.error(
            node,
            f"`{ast.unparse(node)}` is not allowed in a spec",
            "use an enumeration or an element of a sort",
        )

    def _Name(self, node: ast.Name, expected: Type | None) -> ir.Expr:
        if node.id in self.env.locals:
            unique, type_ = self.env.locals[node.id]
            return self.env.entries.get(unique) or ir.Name(type=type_, name=unique)
        if node.id in self.env.refused:
            raise self.env.refused[node.id]
        if node.id in self.env.states:
            self.source.error(
                node,
                f"`{node.id}` is the whole state, not a value",
                f"name a variable: {node.id}.x",
            )
        if fixed := self._fixed_number(node):
            return fixed
        if node.id in self.definitions.constants:
            self.source.error(
                node,
                f"`{node.id}` is a constant of the protocol",
                f"write self.{node.id}, in a method",
            )
        if node.id == "self":
            self.source.error(
                node,
                "a function outside the class has no `self`",
                "write it as a method of the protocol",
            )
        if any(self._global(node) is owner for owner in self.definitions.members.owners):
            instead = "write self.name for a member, or super().name(...) for an inherited method"
            self.source.error(node, f"`{node.id}` is a class, not a state", instead)
        if node.id in self.env.assigned:
            found = f"`{node.id}` is valid only within the `if` or `for` that sets it"
            instead = "set it above, or in each branch of an `if` that only sets names"
            self.source.error(node, found, instead)
        instead = nearest_or(
            node.id,
            (*self.env.locals, *self.env.states),
            "use a parameter, a local name, or a variable: self.x",
        )
        self.source.error(
            node,
            f"`{node.id}` is not a value"
            if node.id in self.source.names
            else f"unknown name `{node.id}`",
            instead,
        )

    def _fixed_number(self, node: ast.expr) -> ir.Expr | None:
        """A number or a truth value that the module or the class sets."""
        value = self._global(node)
        if type(value) is int:
            return number(value)
        return ir.Const(type=BOOL, value=value) if type(value) is bool else None

    def _Attribute(self, node: ast.Attribute, expected: Type | None) -> ir.Expr:
        if isinstance(node.value, ast.Name) and node.value.id not in self.env.locals:
            if node.value.id in self.env.states:
                return self._fixed_number(node) or self._variable(
                    node, self.env.states[node.value.id]
                )
            owner = self._global(node.value)
            if isinstance(owner, type) and issubclass(owner, enum.Enum):
                type_ = type_of_class(self.source, node, owner)
                assert isinstance(type_, EnumType)
                if node.attr not in type_.members:
                    self.source.error(
                        node,
                        f"{type_} has no member `{node.attr}`",
                        nearest_or(node.attr, type_.members, f"it has {', '.join(type_.members)}"),
                    )
                return ir.Const(type=type_, value=type_.members.index(node.attr))
        owner_expr = self.value(node.value)
        if isinstance(owner_expr.type, RecordType):
            field_type = owner_expr.type.field_type(node.attr)
            if field_type is None:
                fields = [name for name, _ in owner_expr.type.fields]
                self.source.error(
                    node,
                    f"{owner_expr.type} has no field `{node.attr}`",
                    nearest_or(node.attr, fields, f"it has {', '.join(fields)}"),
                )
            return ir.Field(type=field_type, record=owner_expr, name=node.attr)
        if isinstance(owner_expr.type, (SeqType, WindowType)) and node.attr in ("last", "after"):
            return ir.Bound(type=owner_expr.type.index, sequence=owner_expr, which=node.attr)
        if isinstance(owner_expr.type, SeqType) and node.attr in ("head", "tail"):
            return self._end(owner_expr, owner_expr.type, node.attr, self.source.place(node))
        self.source.error(
            node,
            f"a value of type {owner_expr.type} has no `.{node.attr}`",
            "only records have fields; a sequence has .last, .head, .tail and .indices()",
        )

    @staticmethod
    def _end(sequence: ir.Expr, type_: SeqType, which: str, place: ir.Place) -> ir.Expr:
        """The first entry of a sequence, or all others."""
        if which == "head":
            return ir.At(
                type=type_.of,
                sequence=sequence,
                position=ir.Const(type=type_.index, value=1),
                place=place,
            )
        last = ir.Bound(type=type_.index, sequence=sequence, which="last", place=place)
        return ir.Part(
            type=type_,
            sequence=sequence,
            first=ir.Const(type=type_.index, value=2),
            last=last,
            place=place,
        )

    def _variable(self, node: ast.Attribute, primed: bool) -> ir.Expr:
        if node.attr in self.definitions.refused:
            raise self.definitions.refused[node.attr]
        if node.attr in self.definitions.constants:
            return ir.Constant(
                type=BOOL if node.attr in self.definitions.switches else INT, name=node.attr
            )
        variable = self.definitions.variables.get(node.attr)
        if variable is None:
            known = [*self.definitions.variables, *self.definitions.constants]
            instead = nearest_or(
                node.attr,
                known,
                f"declare it in the class body, which has {', '.join(known) or 'none'}",
            )
            if node.attr in self.definitions.methods:
                instead = f"it is a method: call it, self.{node.attr}(...)"
                if self.definitions.methods[node.attr].mark:
                    instead = (
                        f"to ask whether an action is enabled, write enabled({ast.unparse(node)})"
                    )
            self.source.error(node, f"unknown variable `{node.attr}`", instead)
        return ir.Read(type=variable.type, variable=node.attr, primed=primed)

    def _Subscript(self, node: ast.Subscript, expected: Type | None) -> ir.Expr:
        base = self.value(node.value)
        if isinstance(base.type, MapType):
            keys = self.keys(node.slice, base.type, node)
            if not isinstance(base, ir.Read) or base.keys:
                return ir.Entry(type=base.type.value, map=base, keys=keys)
            return ir.Read(
                type=base.type.value, variable=base.variable, keys=keys, primed=base.primed
            )
        if isinstance(base.type, (SeqType, WindowType)):
            if isinstance(node.slice, ast.Slice):
                self._refuse_slice(node, base)
            position = self.position(node.slice, base.type.index)
            return ir.At(type=base.type.of, sequence=base, position=position)
        self.source.error(
            node,
            f"`{ast.unparse(node.value)}` has type {base.type}, so it has no entries",
            "only maps and sequences have entries: self.x[k]",
        )

    def _refuse_slice(self, node: ast.Subscript, sequence: ir.Expr) -> NoReturn:
        """Refuse `s[1:]`: positions begin at 1, and Python's slices at 0."""
        text, slice_ = ast.unparse(node.value), node.slice
        assert isinstance(slice_, ast.Slice)
        if not isinstance(sequence.type, SeqType):
            instead = "use its .indices()"
        elif slice_.upper is None and self.written_number(slice_.lower or slice_) == 1:
            instead = f"write {text}.tail for all entries but the first"
        else:
            instead = f"write {text}.part(first, last), with positions that begin at 1"
        self.source.error(node, f"`{ast.unparse(node)}` is not allowed in a spec", instead)

    def position(self, node: ast.expr, index: SortType) -> ir.Expr:
        """The position in a sequence.

        Here a number may stand for it, as Python reads the same entry.
        """
        number = self.written_number(node)
        if number is None:
            return self.parse(node, index)
        if number < 1:
            self.source.error(
                node,
                f"a sequence has no entry at {number}",
                "its positions are 1, 2, ... up to .last",
            )
        return self.definitions.element(index, number, self.source.place(node))

    def keys(self, node: ast.expr, type_: MapType, whole: ast.AST) -> tuple[ir.Expr, ...]:
        """The keys between the brackets of a map read or store."""
        parts = node.elts if isinstance(node, ast.Tuple) else [node]
        if len(parts) != len(type_.keys):
            keys = f"{count(len(type_.keys), 'key')} ({', '.join(map(str, type_.keys))})"
            self.source.error(
                whole,
                f"`{ast.unparse(whole)}` has {count(len(parts), 'key')}",
                f"this map takes {keys}, separated by commas",
            )
        return tuple(self.parse(part, key) for part, key in zip(parts, type_.keys, strict=True))
