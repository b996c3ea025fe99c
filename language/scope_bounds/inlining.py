"""Inlines the calls of helpers and procedures."""

import functools
import operator
from collections.abc import Callable, Mapping
from dataclasses import dataclass, fields, replace
from typing import Any, cast

from ionian.language import ir
from ionian.language.scope_bounds.conditions import TRUE, defined_if

_PARTS = (ir.Expr, ir.Statement, ir.Binder, ir.Domain)


def with_parts[N](node: N, change: Callable[[Any], Any]) -> N:
    """A node or a tuple with its direct parts changed, binders first.

    It is the same object if none differs.
    """
    whole: Any = node
    if isinstance(whole, tuple):
        items = tuple(change(item) if isinstance(item, _PARTS) else item for item in whole)
        return node if all(map(operator.is_, items, whole)) else cast(N, items)
    changed: dict[str, Any] = {}
    for name in _names_of_parts(whole.__class__):
        new = old = getattr(node, name)
        if isinstance(old, tuple):
            new = with_parts(old, change)
        elif isinstance(old, _PARTS):
            new = change(old)
        if new is not old:
            changed[name] = new
    return replace(whole, **changed) if changed else node


def substituted(node: Any, name: str, value: ir.Expr) -> Any:
    """A node or a tuple with a value in place of a name."""
    if isinstance(node, ir.Name) and node.name == name:
        return value
    return with_parts(node, lambda part: substituted(part, name, value))


@functools.cache
def _names_of_parts(kind: Any) -> list[str]:
    return sorted((field.name for field in fields(kind)), key=lambda name: name != "binders")


class NoteWithNames(ir.Note):
    """A dataclass whose expressions read local names, which inlining must therefore rename."""


@dataclass(frozen=True)
class _CalledAt(ir.Note):
    """The place of the call that an inlined helper has replaced."""

    place: ir.Place


def position_in_source(e: ir.Expr) -> tuple[int, int]:
    """CPython computes arguments as they are written. The IR has them as they are declared."""
    places = (_written_at(node) for node in ir.walk(e, False) if isinstance(node, ir.Expr))
    return next(((place.line, place.column) for place in places if place.line), (0, 0))


def _written_at(e: ir.Expr) -> ir.Place:
    calls = [note.place for note in e.notes if isinstance(note, _CalledAt)]
    return calls[-1] if calls else e.place


class Inliner:
    """Inlines calls within one definition, and keeps its names unique."""

    def __init__(self, definition: object, taken: set[str] | None = None) -> None:
        named = ir.Name | ir.Binder | ir.Let | ir.LetIn
        self._is_for_a_step = isinstance(definition, ir.Action)
        self._taken = set() if taken is None else taken
        self._taken |= {n.name for n in ir.walk(definition, False) if isinstance(n, named)}

    def fresh(self, name: str) -> str:
        """A form of a name that nothing else in the definition has."""
        found, count = name, 0
        while found in self._taken:
            count += 1
            found = f"{name}_{count}"
        self._taken.add(found)
        return found

    def copy[N](self, node: N) -> N:
        """An expression with new names for those that it binds."""
        bound = (n.name for n in ir.walk(node, False) if isinstance(n, ir.Binder | ir.LetIn))
        return cast(N, self._renamed(node, {name: self.fresh(name) for name in bound}, False))

    def call(self, call: ir.Call) -> ir.Expr:
        """The helper's body, below a local name for each argument."""
        lets, names = self._arguments(call.helper, call.arguments)
        body: ir.Expr = self._renamed(call.helper.body, names, call.primed)
        if call.helper.has_entry is not None:
            listed = defined_if(
                self._renamed(call.helper.has_entry, names, False), TRUE, call.place
            )
            lets.append(ir.Let(name=self.fresh("listed"), value=listed))
        for let in reversed(lets):
            body = ir.LetIn(
                type=body.type, name=let.name, value=let.value, body=body, place=call.place
            )
        if self._is_for_a_step:
            body = replace(body, notes=(*body.notes, _CalledAt(_written_at(call))))
        return body

    def perform(self, call: ir.Perform) -> tuple[ir.Statement, ...]:
        """The procedure's statements, after a local name for each argument."""
        lets, names = self._arguments(call.procedure, call.arguments)
        return (*lets, *(self._renamed(s, names, False) for s in call.procedure.body))

    def _arguments(
        self, called: ir.Helper | ir.Procedure, arguments: tuple[ir.Expr, ...]
    ) -> tuple[list[ir.Let], dict[str, str]]:
        lets, names = [], {}
        for (name, _), argument in zip(called.parameters, arguments, strict=True):
            if isinstance(argument, ir.Name):
                names[name] = argument.name
            else:
                names[name] = self.fresh(name)
                lets.append(ir.Let(name=names[name], value=argument))
        if self._is_for_a_step:  # other results are part of the IR, which a saved search pins
            lets.sort(key=lambda let: position_in_source(let.value))
        for node in ir.walk(called.body, False) if isinstance(called, ir.Helper) else _all(called):
            if isinstance(node, ir.Binder | ir.Let | ir.LetIn) and node.name not in names:
                names[node.name] = self.fresh(node.name)
        return lets, names

    def _renamed(self, node: Any, names: Mapping[str, str], primed: bool) -> Any:
        node = with_parts(node, lambda part: self._renamed(part, names, primed))
        if isinstance(node, ir.Expr) and any(isinstance(n, NoteWithNames) for n in node.notes):
            notes = (
                self._renamed(note, names, primed) if isinstance(note, NoteWithNames) else note
                for note in node.notes
            )
            node = replace(node, notes=tuple(notes))
        if isinstance(node, ir.Name | ir.Binder | ir.Let | ir.LetIn):
            return replace(node, name=names.get(node.name, node.name))
        if primed and isinstance(node, ir.Read | ir.Call):
            return replace(node, primed=True)
        return node


def _all(procedure: ir.Procedure) -> list[object]:
    return [node for statement in procedure.body for node in ir.walk(statement, False)]
