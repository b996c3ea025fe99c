"""How a trusted file declares an abstract node: its fields, and what a view may do with each.

A proof lists the fields that its clauses read, in a class such as:

    class Raft(Abstract):
        current_term: Public[int]
        votes: set[int]

An object of that class holds no values. It forwards each `node.votes` to a `Source`, which finds
the value through the view. A mark such as `Public` limits the view: callers read `current_term`
from the real node, so the view must not show the proof another value.
"""

import enum
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import cache
from typing import Annotated, Any, Protocol, TypeVar, cast, get_args, get_origin, get_type_hints

T = TypeVar("T")


class Use(enum.Enum):
    """Who reads a field."""

    READ = enum.auto()
    """The proof. A view may move the field, or compute it."""
    PUBLIC = enum.auto()
    """Callers too. The real object must show the same value under this name."""
    STORED = enum.auto()
    """The proof, which also needs the object itself. So a view may only move the field."""
    IF_PRESENT = enum.auto()
    """The proof, if the code has such a field."""
    UNREAD = enum.auto()
    """No clause. It needs no listed shape, and may get any other form (`unread.py`)."""


Public = Annotated[T, Use.PUBLIC]
Stored = Annotated[T, Use.STORED]
IfPresent = Annotated[T, Use.IF_PRESENT]
Unread = Annotated[T, Use.UNREAD]


class Source(Protocol):
    """Where the values of an abstract object are. A name such as `log.offset` has all levels."""

    real: Any

    def get(self, name: str) -> Any:
        """The present value of a field."""

    def set(self, name: str, value: object) -> None:
        """Give a field of a pre-state its value."""


class Abstract:
    """The base of an abstract node and its parts. A subclass only annotates its fields.

    They are in the order in which the constructor's source sets them, which pairs several renames.
    A name that is not annotated is looked up in the real object. That is how a clause, or a
    variant, reads a new field.
    """

    def __init__(self, source: Source, prefix: str = "") -> None:
        own = cast(type, type(self))
        parts = {name: cls(source, f"{prefix}{name}.") for name, cls in _parts_of(own)}
        vars(self).update(parts, _source=source, _prefix=prefix)

    def __getattr__(self, name: str) -> Any:
        if name.startswith("__"):  # Python and libraries probe for these
            raise AttributeError(name)
        return self._source.get(self._prefix + name)

    def __setattr__(self, name: str, value: object) -> None:
        self._source.set(self._prefix + name, value)


def real_of(abstract: Abstract) -> Any:
    """The real object. An obligation takes its methods from there, so no view can replace them."""
    return abstract._source.real


@dataclass(frozen=True)
class Field:
    """A field of an abstract class."""

    type: object
    use: Use


@cache
def _parts_of(cls: type) -> list[tuple[str, type]]:
    hints = get_type_hints(cls).items()
    return [(name, t) for name, t in hints if isinstance(t, type) and issubclass(t, Abstract)]


@cache
def declared_fields(cls: type) -> Mapping[str, Field]:
    """All fields of an abstract class, with those of its parts."""
    fields: dict[str, Field] = {}
    parts = dict(_parts_of(cls))
    for name, hint in get_type_hints(cls, include_extras=True).items():
        if name in parts:
            fields |= {f"{name}.{n}": field for n, field in declared_fields(parts[name]).items()}
        else:
            is_marked = get_origin(hint) is Annotated
            fields[name] = Field(*get_args(hint)) if is_marked else Field(hint, Use.READ)
    return fields


@dataclass(frozen=True)
class Abstraction:
    """A class of the code, and the abstract class that the trusted files see in its place."""

    real: type
    abstract: type
    """A view uses the name of this class."""
    sample: Callable[[], object]
    """Makes a real object with plain values, which shows the fields that the code has."""
    usually_built: tuple[str, ...] = ()
    """What the shipped view builds. The report of a failure names all other lines of a view."""
