"""The values on which `abstract_run.py` runs actions.

A *cell* is a variable or an entry of a map variable. A value is known, *free* or unknown. A free
value is one of a few: a parameter, a field of a message, or a cell. It is chosen when it first
matters, and then kept.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ionian.language.types import (
    BOOL,
    BoolType,
    EnumType,
    OptionType,
    RecordType,
    SetType,
    SortType,
    Type,
    number_of_elements,
)
from ionian.spec.language import Protocol


class _Unknown:
    """The top element of the abstract domain: any value."""

    def __repr__(self) -> str:
        return "UNKNOWN"


UNKNOWN: Any = _Unknown()

type Cell = tuple[str, tuple[int, ...]]
"""A variable and the numbers of its keys."""
MAX_VALUES = 32


def elements(protocol: Protocol, type_: Type) -> list[Any]:
    """All elements of a sort, an enumeration or bool, as ascending numbers or truth values."""
    return (
        [False, True]
        if type_ == BOOL
        else list(range(number_of_elements(type_, protocol.context.sizes)))
    )


def values(protocol: Protocol, type_: Type) -> list[Any]:
    """All values of a type in the order of their codes: elements, None, sets of elements.

    Empty if the type has more than 32.
    """
    found: list[Any]
    match type_:
        case SortType() | EnumType() | BoolType():
            found = elements(protocol, type_)
        case OptionType(of=SortType() | EnumType() | BoolType() as of):
            found = [None, *elements(protocol, of)]
        case SetType(of=SortType() | EnumType() | BoolType() as of):
            each = elements(protocol, of)
            masks = range(1 << len(each)) if len(each) < MAX_VALUES.bit_length() else ()
            found = [frozenset(m for i, m in enumerate(each) if mask >> i & 1) for mask in masks]
        case _:
            return []
    return found if len(found) <= MAX_VALUES else []


@dataclass(frozen=True)
class Free:
    """A value that is not chosen yet.

    Its key is `(name,)` for a parameter, `(name, field)` for a field of a record, or a cell.
    """

    key: tuple[Any, ...]
    type: Type


@dataclass(frozen=True)
class Message:
    """An unknown record. Its fields are free values."""

    name: str
    type: RecordType


@dataclass(frozen=True)
class Branch:
    """One possible execution of an action.

    It has the values chosen, the current contents of cells, and the messages sent. `more` says
    whether anything else may have changed.
    """

    chosen: Mapping[tuple[Any, ...], Any] = field(default_factory=dict)
    now: Mapping[Cell, Any] = field(default_factory=dict)
    sent: frozenset[tuple[str, Any]] = frozenset()
    more: bool = False

    @property
    def identity(self) -> tuple[Any, ...]:
        """A key that is equal for equal branches."""
        return frozenset(self.chosen.items()), frozenset(self.now.items()), self.sent, self.more
