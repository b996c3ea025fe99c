"""The elements of unordered and ordered sorts."""

from collections.abc import Iterator
from typing import TYPE_CHECKING, Any, ClassVar, Self

from ionian.language.errors import ScopeError
from ionian.language.values.context import active

if TYPE_CHECKING:
    from ionian.language.values.static_types import PlainNumber, StoredNumber

MYPY = False
"""mypy takes this name to be true."""


class _SortMeta(type):
    """Lets a spec write `for n in Node`: the elements of the sort in the active scope."""

    def __iter__[S](cls: type[S]) -> Iterator[S]:
        return iter(elements(cls, active().sizes[cls]))

    def __len__(cls) -> int:
        return active().sizes[cls] + cls.beyond  # type: ignore[attr-defined,no-any-return]  # both kinds of sorts have it

    def __bool__(cls) -> bool:
        return True


UNBOUNDED = 1 << 32
"""An implementation has no bounds, so the spec of its run has sorts of at least this size."""


class Unbounded(ScopeError):
    """Something has asked for all elements of such a sort."""

    def __init__(self, sort: str) -> None:
        super().__init__(f"it takes each {sort}, but in this run, these have no bound")


_interned: dict[tuple[type, int], Any] = {}


def elements[S](cls: type[S], size: int) -> list[S]:
    """All elements of a sort whose scope size is `size`, in their order."""
    count = size + cls.beyond  # type: ignore[attr-defined]  # both kinds of sorts have it
    if count >= UNBOUNDED:
        raise Unbounded(cls.__name__)
    return [cls(number) for number in range(count)]  # type: ignore[call-arg]  # both kinds take their number


class Sort(metaclass=_SortMeta):
    """An unordered sort, whose elements are interchangeable.

    Elements compare only with `==`, and print as n1, n2 and so on.

    A spec derives its own: `class Node(Sort): ...`.
    """

    __slots__ = ("number",)
    beyond: ClassVar[int] = 0
    """How many more elements the sort has than its size in the scope."""
    number: int

    def __new__(cls, number: int) -> Self:
        """The one element of that number, counted from 0."""
        key = (cls, number)
        if key not in _interned:
            element = super().__new__(cls)
            element.number = number
            _interned.setdefault(key, element)  # another thread may have been faster
        found: Self = _interned[key]
        return found

    def __reduce__(self) -> tuple[type[Self], tuple[int]]:
        return (type(self), (self.number,))

    def __repr__(self) -> str:
        return f"{type(self).__name__[0].lower()}{self.number + 1}"


class Ordered(int, metaclass=_SortMeta):
    """An ordered sort of N elements, 0..N-1.

    With `zero=True`, it has the N elements 1..N and a zero below them.

    `x + n` is the element n further on, even beyond the last one; only a step that stores such an
    element leaves the scope. `x - n` is the element n before it.
    """

    beyond: ClassVar[int] = 0

    if TYPE_CHECKING:  # see `static_types.py`
        __getnewargs__: ClassVar[None]  # type: ignore[assignment]  # so this is no PlainNumber

        if MYPY:
            # With `__set__`, mypy would take `Self` in a record's field for the record. Without
            # it, mypy accepts what `__get__` returns.
            def __get__(self, state: object, owner: object = None) -> Self | StoredNumber: ...

        else:

            def __get__(self, state: object, owner: object = None) -> Self: ...

            def __set__(self, state: object, value: Self | PlainNumber | None) -> None: ...

    def __init_subclass__(cls, zero: bool = False) -> None:
        cls.beyond = 1 if zero else cls.beyond

    @classmethod
    def greatest(cls) -> int:
        """Number of the last element in the active scope."""
        return active().sizes[cls] + cls.beyond - 1

    def __add__(self, other: int) -> Self:
        number = int(self) + other
        return (
            type(self)(number)
            if 0 <= number <= self.greatest()
            else self._outside(number, f"+ {other}")
        )

    def __sub__(self, other: int) -> Self:
        number = int(self) - other
        return (
            type(self)(number)
            if 0 <= number <= self.greatest()
            else self._outside(number, f"- {other}")
        )

    def _outside(self, number: int, moved: str) -> Self:
        """The element with a number that the scope lacks. Raises Undefined below 0."""
        if number >= 0:
            active().exceeded = True
            return type(self)(number)
        name = type(self).__name__
        raise Undefined(
            f"{name} 0 has no element before it"
            if self == 0
            else f"{name} {int(self)} {moved} is below 0"
        )

    def __repr__(self) -> str:
        return int.__repr__(self)


class Position(Ordered):
    """The ordered sort of positions in sequences.

    Entries are at 1..N. Position 0 is before the first, and N+1 is after the last.

    N, the scope's size, is the length of the longest sequence.
    """

    beyond: ClassVar[int] = 2


class ChannelSlot(Position):
    """The positions in a channel. The scope says how many messages a channel holds."""


class Undefined(Exception):
    """An expression has no value, which is a bug in the spec.

    Examples are a read past the end of a sequence, and a field of None.
    """
