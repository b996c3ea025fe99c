"""Writes the address arithmetic for the records and lists of `../records.py`."""

import ast
from collections.abc import Callable
from typing import Any

from ionian.model_check.explore.native.compiling.instructions import Instructions, Value
from ionian.model_check.explore.native.records import Heap, Items, List, Record, T

INLINE = "inline"
"""The type of a place that is the record itself, so that nothing is loaded from it."""


def is_kind(kind: Any, base: type) -> bool:
    """Whether the kind of a value is a class of records, and derives from another one."""
    return isinstance(kind, type) and issubclass(kind, base)


def passed(values: list[Value]) -> list[Value]:
    """The arguments without the heap, whose address is always 0."""
    return [value for value in values if not is_kind(value.kind, Heap)]


class Addresses(Instructions):
    """A record is an index into the heap. A function that takes any also gets the heap's start."""

    def __init__(self, function: Callable[..., Any]) -> None:
        super().__init__(function)
        self.heap = ""

    def expect(self, kind: Any, value: Value) -> Value:
        """A value as the kind that a place, a parameter or a result declares."""
        if kind is value.kind:
            return value
        is_unknown = T in (kind, value.kind) or (value.code == "0" and value.kind is None)
        fits = is_kind(value.kind, kind.GENERIC) if is_kind(kind, Record) else not value.kind
        if fits and is_kind(kind, Items) and kind.IS_PACKED != value.kind.IS_PACKED:
            self.refuse("packed records and their addresses are different elements")
        if not (fits or is_unknown):
            found, wanted = (getattr(k, "__name__", "number") for k in (value.kind, kind))
            self.refuse(f"found a {found}, but expected a {wanted}")
        return value._replace(kind=kind)

    def offset(self, record: Value, words: Value) -> Value:
        """The number that is some words after the address of a record."""
        if record.constant and words.constant:
            return Value(str(int(record.code) + int(words.code)))
        if "0" in (record.code, words.code):
            return Value(words.code if record.code == "0" else record.code)
        return self.operate(ast.Add(), Value(record.code), words)

    def place(self, address: Value, kind: Any, is_inline: bool = False) -> Value:
        """The word of the heap at an address, or the record that begins there."""
        if is_inline:
            return Value(address.code, INLINE, kind=kind)
        return Value(self.address(Value(self.heap), address).code, kind=kind)

    def read(self, place: Value) -> Value:
        """What a place holds."""
        if place.type == INLINE:
            return Value(place.code, kind=place.kind)
        return place if place.size else self.load(place)

    def write(self, place: Value, value: Value) -> None:
        """Put a value of the right kind into a place."""
        if place.type == INLINE:
            self.refuse("an inline record or a slice cannot be replaced")
        self.store(place, self.expect(place.kind, value))

    def field(self, record: Value, name: str) -> Value:
        """The place of a field."""
        field = getattr(record.kind, "LAYOUT", {}).get(name) or self.refuse(f"no field `{name}`")
        address = self.offset(record, Value(str(field.offset)))
        return self.place(address, field.kind, field.is_inline)

    def item_address(self, items: Value, index: Value) -> Value:
        """The address of an element."""
        if not is_kind(items.kind, Items):
            self.refuse("only arrays and lists have elements")
        if items.kind.stride() != 1:
            index = self.operate(ast.Mult(), index, Value(str(items.kind.stride())))
        return self.offset(items, self.expect(None, index))

    def item_at(self, items: Value, address: Value) -> Value:
        """The place of the element at an address."""
        return self.place(address, items.kind.ELEMENT, items.kind.IS_PACKED)

    def end_of(self, items: Value) -> Value:
        """The address after a list."""
        if not is_kind(items.kind, List):
            self.refuse("a loop needs a range, a list, or a slice with an end")
        return self.offset(items, self.load(self.field(items, "count")))
