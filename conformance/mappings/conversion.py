"""Converts between the values of the code and those of the spec, in a run.

A mapping function sees only values of the code, in the tests as in the proof. The spec's types say
what each of them means there: the same 2 is the second node, or an index.
"""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, Protocol

from ionian.conformance.mappings.reading import MappingFunction
from ionian.conformance.oracles.checker import WrongEvent
from ionian.language import types
from ionian.language.values.records import record_of


class Commands(Protocol):
    """Translates between the code's commands and the spec's values."""

    def value(self, command: bytes, /) -> object:
        """The value of a command."""

    def command(self, value: Any, /) -> bytes:
        """The command of a value."""


@dataclass(frozen=True)
class _Log:
    """A sequence of the spec, as a clause reads it. Its first index is 1."""

    entries: list[object]

    @property
    def last(self) -> int:
        return len(self.entries)

    def at(self, index: int) -> object:
        return self.entries[index - 1]


@dataclass(frozen=True, kw_only=True)
class Conversion:
    """Nodes are ids in the code, ordered sorts are numbers, and the remaining sort is commands.

    There is no other case, because `limits.py` refuses a new unordered sort.
    """

    nodes: type
    """The spec's sort of nodes."""
    is_an_id: Callable[[int], bool]
    node_of: Callable[[int], object]
    id_of: Callable[[Any], int]
    commands: Commands

    def in_spec(self, function: MappingFunction, value: Any, type_: types.Type) -> object:
        """What a value that a function gives means. Raises WrongEvent if it has no such type.

        The classes must match exactly. Otherwise True could pass for the first node.
        """
        match type_:
            case types.OptionType(of=inner):
                return None if value is None else self.in_spec(function, value, inner)
            case types.BoolType() if type(value) is bool:
                return value
            case types.EnumType(cls=cls) if type(value) is cls:
                return value
            case types.SortType(cls=cls) if cls is self.nodes:
                # As a guard, this test would let bytes reach the next case.
                if type(value) is int and self.is_an_id(value):
                    return self.node_of(value)
            case types.SortType(ordered=False) if type(value) is bytes:
                return self.commands.value(value)
            case types.SortType(cls=cls, ordered=True) if type(value) is int and value >= 0:
                return cls(value)
            case types.RecordType(cls=cls, fields=fields) if type(value) is cls:
                parts = [self.in_spec(function, getattr(value, name), of) for name, of in fields]
                return record_of(cls, parts)
        raise WrongEvent(f"the mapping {function} gives {value!r} where the spec has a {type_}")

    def in_code(self, value: Any, type_: types.Type) -> object:
        """A value of the spec, as a function sees it."""
        match type_:
            case types.OptionType(of=inner):
                return None if value is None else self.in_code(value, inner)
            case types.SortType(cls=cls) if cls is self.nodes:
                return self.id_of(value)
            case types.SortType(ordered=False):
                return self.commands.command(value)
            case types.SortType(ordered=True):
                return int(value)
            case types.RecordType(cls=cls, fields=fields):
                parts = [self.in_code(getattr(value, name), of) for name, of in fields]
                return record_of(cls, parts)
            case types.SetType(of=inner):
                return frozenset(self.in_code(member, inner) for member in value)
            case types.SeqType(of=inner):
                return _Log([self.in_code(entry, inner) for entry in value])
        return value  # Booleans and enumerations are the same on both sides
