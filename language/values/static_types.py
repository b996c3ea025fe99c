"""Types that exist only for type checkers, so that these accept a spec's plain values.

Ionian converts `0`, `{n}` and `[]` wherever it knows the type. A type checker can follow that where
a value is stored: `Ordered`, `Set`, `Seq` and `Map` claim to be descriptors, whose `__set__` takes
the plain forms. It applies to the variables of a protocol, and to the fields of a record.
"""

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Iterable
    from collections.abc import Set as AbstractSet
    from typing import Any, Protocol, Self

    class PlainNumber(Protocol):
        """An `int` that is no element. Else an `Index` would pass for a `Term`, as an `int`.

        `Ordered` hides this method from type checkers, and so does not match.
        """

        def __getnewargs__(self) -> tuple[int]: ...

        def __int__(self) -> int: ...

    class StoredNumber(PlainNumber, Any, Protocol):  # type: ignore[misc]  # Any is no protocol
        """A plain number that was stored in an element's place, so it passes for that element."""

        def __add__(self, other: int, /) -> Any: ...

        def __sub__(self, other: int, /) -> Any: ...

        def __lt__(self, other: int, /) -> bool: ...

        def __gt__(self, other: int, /) -> bool: ...

    class Set[T](frozenset[T], set[T]):  # type: ignore[misc]  # it is both, as far as a spec can tell
        """A `frozenset` that an action may also change like a `set`."""

        def __new__(cls, members: Iterable[T] = ..., /) -> Self: ...  # noqa: D102

        def __init__(self, members: Iterable[T] = ..., /) -> None: ...

        def __get__(self, state: object, owner: object = None) -> Self: ...

        def __set__(self, state: object, value: AbstractSet[T] | None) -> None: ...

        def __or__[U](self, other: AbstractSet[U], /) -> Set[T | U]: ...

        def __and__(self, other: AbstractSet[object], /) -> Set[T]: ...

        def __sub__(self, other: AbstractSet[object], /) -> Set[T]: ...

        def __xor__[U](self, other: AbstractSet[U], /) -> Set[T | U]: ...

    class Quorum[T](Set[T], Any):  # type: ignore[misc]  # see below
        """It passes for any kind of quorum, because a variant's action may choose another kind."""
