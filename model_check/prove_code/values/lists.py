"""Models of lists, deques and ranges whose length may be symbolic, such as a log.

An *open* list cannot store its items, because there may be any number. Its content is an `Items`: a
symbolic size, and a function from a position to the item there. Each operation wraps that function.
For `xs[2:]` it becomes `lambda i: read(i + 2)`, and for `xs + ys` it chooses a side by
`i < len(xs)`. These operations are exact, and need no quantifier.

An operation that looks at all items, such as `in` or `==`, is a search for the first position that
passes a test (`Run.first`). Sorting an unsorted open list allows more results than Python gives.
What has no such model is refused.
"""

import operator
from collections import deque
from collections.abc import Callable, Iterable, Iterator, Sized
from dataclasses import dataclass
from typing import ClassVar, Generic, NoReturn, Self, TypeVar, cast

from ionian.model_check.prove_code.values.choices import (
    Case,
    Choice,
    as_int,
    for_c,
    own_length,
    refuse_implicit_effect,
    resolve,
    same,
    truth,
    type_of,
)
from ionian.model_check.prove_code.values.containers import (
    Mutable,
    OfAllNodes,
    iterated,
    of_another_class,
    taken_for,
)
from ionian.model_check.prove_code.values.records import (
    are_alike_records,
    parts_of,
    records_in,
    with_parts,
)
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.terms import (
    INDEX,
    Int,
    Symbolic,
    all_of,
    any_of,
    greatest,
    is_symbolic,
    ite,
    least,
    not_,
    variable,
)

T_co = TypeVar("T_co", covariant=True)
type Function = Callable[[object], object]


@dataclass(frozen=True, slots=True, eq=False)
class Items(Generic[T_co]):  # noqa: UP046  # mypy would not infer the covariance
    """The content of a list at one time."""

    size: int
    read: Callable[[int], T_co]
    """The item at a position. Outside of the list, it returns anything."""

    def any_item(self) -> T_co:
        """The item at a free position. Within a search, INDEX is that in the outer list."""
        is_nested = now.is_symbolic and now.path.is_merging
        return self.read(variable(Int, "any position") if is_nested else INDEX)

    def part(self, low: int, high: int) -> Items[T_co]:
        """The items from `low` up to, but not including, `high`."""
        read = self.read
        return Items(high - low, lambda i: read(i + low))

    def then(self, more: Items[T_co]) -> Items[T_co]:
        """These items, followed by others."""
        size = self.size
        left = self.read
        right = more.read
        if type(size) is int and size == 0:
            return more
        if type(more.size) is int and more.size == 0:
            return self
        return Items(size + more.size, lambda i: either_item(i < size, left(i), right(i - size)))


type Content = list[object] | Items[object]
"""Plain items, or any number of them."""


def either_item[T](condition: bool, a: T, b: T) -> T:
    """`a if condition else b`, without a fork. Records are combined field by field."""
    if are_alike_records(a, b):
        pairs = zip(parts_of(a), parts_of(b), strict=True)
        return with_parts(type(a), [either_item(condition, x, y) for x, y in pairs])
    return ite(condition, a, b)


def as_items[T](values: list[T]) -> Items[T]:
    """The items of a plain list, to be read at symbolic positions."""
    for record in records_in(values) if now.is_symbolic else ():
        now.path.writes.forget(record)  # a read gives a copy, which would miss a later change

    def read(index: int) -> T:
        if not values:
            return cast("T", None)
        if type(index) is int:
            return values[min(max(index, 0), len(values) - 1)]
        found = values[-1]
        for position, value in enumerate(values[:-1]):
            found = either_item(index == position, value, found)
        return found

    return Items(len(values), read)


class List(Mutable):
    """A list. It holds a plain one until its length becomes symbolic; then it is open."""

    __slots__ = ("content",)
    parts = ("content",)
    stands_for: ClassVar[type] = list

    def __init__(self, content: Content) -> None:
        super().__init__()
        self.content = content
        """A change replaces it, so it tells whether the list has changed."""

    def _set(self, content: Content) -> None:
        self.changes()
        self.content = content

    def _plain(self) -> list[object]:
        if isinstance(self.content, Items):
            raise Undecided("this use of a list of any length is not modelled")
        return self.content

    def is_filled(self) -> bool:
        """Whether it has an item."""
        return length(self) > 0

    def __bool__(self) -> bool:
        return bool(self.is_filled())

    def __len__(self) -> int:
        return operator.index(length(self))

    def __iter__(self) -> Iterator[object]:
        position = 0
        while position < len(self._plain()):  # as in Python, a loop sees changes
            yield self._plain()[position]
            position += 1

    def _bounds(self, part: slice[object, object, object]) -> tuple[int, int]:
        """The start and the end of a slice, clamped to the list as Python does it."""
        if part.step is not None:
            raise Undecided("a slice with a step is not modelled")
        size = length(self)

        def place(index: object, otherwise: int) -> int:
            index = resolve(index)
            if index is None:
                return otherwise
            index = as_int(index)
            if index < 0:
                return greatest(index + size, 0)
            if part.start is None:  # no read depends on this end, so a fork would simplify nothing
                return least(index, size)
            return index if index <= size else size

        low = place(part.start, 0)
        high = place(part.stop, size)
        return low, high if part.start is None or low <= high else low

    def _is_plain_with(self, index: object) -> bool:
        parts = (index.start, index.stop, index.step) if type(index) is slice else (index,)
        return type(self.content) is list and not any(map(is_symbolic, parts))

    def __getitem__(self, index: object) -> object:
        index = resolve(index)
        if self._is_plain_with(index):
            if type(index) is slice:
                return type(self)(self._plain()[index])
            return self._plain()[cast("int", index)]  # any other index raises Python's error
        items = items_of(self)
        if type(index) is slice:
            return type(self)(items.part(*self._bounds(index)))
        index = as_int(index)
        if index < 0:
            index += items.size
        if not all_of(index >= 0, index < items.size):
            raise IndexError("list index out of range")
        if type(self.content) is list:
            return self.content[index]
        return items.read(index)

    def __setitem__(self, index: object, value: object) -> None:
        index = resolve(index)
        if type(index) is not slice:
            self[index]  # raises IndexError
            place = as_int(index)
            place = place + length(self) if place < 0 else place
            index = slice(place, place + 1)
            value = [value]
        new = taken_for(self, lambda: content_of(value), value)
        if self._is_plain_with(index) and isinstance(new, list):
            changed = list(self._plain())
            changed[index] = new
            self._set(changed)
            return
        low, high = self._bounds(index)
        items = items_of(self)
        middle = as_items(new) if isinstance(new, list) else new
        self._set(items.part(0, low).then(middle).then(items.part(high, items.size)))

    def __delitem__(self, index: object) -> None:
        index = resolve(index)
        if type(index) is slice:
            if index.step is not None:
                raise Undecided("a slice with a step is not modelled")
            self[index] = []
        else:
            self.pop(as_int(index))

    def __add__(self, other: object) -> List:
        if isinstance(other, OfAllNodes):
            return NotImplemented
        return List(_concatenated(self, _as_list(other)))

    def __radd__(self, other: object) -> List:
        return List(_concatenated(_as_list(other), self))

    def __iadd__(self, other: object) -> Self:
        self.extend(other)
        return self

    def __mul__(self, times: object) -> List:
        plain = self._plain()
        if type(times) is Int and len(plain) == 1:
            return List(Items(greatest(for_c(times), 0), as_items(plain).read))
        return List(plain * as_int(times))

    __rmul__ = __mul__

    def __imul__(self, times: object) -> Self:
        self._set((self * times).content)
        return self

    def __eq__(self, given: object) -> bool:
        other: object = resolve(given)
        if isinstance(other, PartlyKnown):
            return NotImplemented
        if type_of(other) is not self.stands_for:
            return of_another_class(other)
        if not is_open(self) and not is_open(other):
            return _comparing(lambda: list(self) == content_of(other))
        mine = items_of(self)
        theirs = items_in(other)
        if mine.size != theirs.size:
            return False
        if mine.read is theirs.read or not mine.size:
            return True
        return first_match(mine.size, lambda i: not _is_same(mine.read(i), theirs.read(i))) is None

    def __ne__(self, other: object) -> bool:
        return not self == other

    __hash__ = None  # type: ignore[assignment]  # as for a list

    def __contains__(self, wanted: object) -> bool:
        if isinstance(self.content, list):
            return _comparing(lambda: wanted in self._plain())
        read = self.content.read
        return first_match(self.content.size, lambda i: _is_same(read(i), wanted)) is not None

    def extend(self, other: object) -> None:
        """As for a list. So are the methods below."""
        self._set(_concatenated(self, List(taken_for(self, lambda: content_of(other), other))))

    def append(self, item: object) -> None:
        self.extend([item])

    def insert(self, index: int, item: object) -> None:
        self[for_c(index) : index] = [item]

    def pop(self, index: int = -1) -> object:
        item = self[for_c(index)]
        index = index + length(self) if index < 0 else index
        self[index : index + 1] = []
        return item

    def clear(self) -> None:
        self._set([])

    def copy(self) -> List:
        return type(self)(self.content)

    def reverse(self) -> None:
        self._set(self._plain()[::-1])

    def sort(self, *, key: Function | None = None, reverse: object = False) -> None:
        items = self.copy()
        self._set(
            taken_for(self, lambda: sorted_list(items, key=key, reverse=reverse).content, sorted)
        )

    def index(self, wanted: object, *ends: int) -> int:
        return _comparing(lambda: self._plain().index(wanted, *ends))

    def count(self, wanted: object) -> int:
        return _comparing(lambda: self._plain().count(wanted))


def _comparing[T](compare: Callable[[], T]) -> T:
    """Run a comparison of items, and refuse it if it has an effect.

    If an item's `__eq__` changed the list, Python would continue with the new content.
    """

    def refuse(*_: object) -> NoReturn:
        raise Undecided("`__eq__` has an effect")

    with now.path.writes.fenced(refuse):
        return compare()


def _is_same(a: object, b: object) -> bool:
    """Compare two items as Python's containers do: by `is`, and then by `==`."""
    are_equal = a is b or a == b
    if are_alike_records(a, b) and not are_equal and same(a, b):  # a copy has lost its identity
        raise Undecided("a record that differs from itself is not modelled")
    return are_equal


def first_match(size: int, test: Callable[[int], bool]) -> int | None:
    """The first position that passes a test.

    A search also stops where the test raises an error, or is not modelled. So it is asked again.
    That may succeed, because more is modelled outside of a search.
    """
    index = now.run.first(0, size - 1, test)
    if index is not None and not test(index):
        raise Undecided("this test is not modelled for each item of a list of any length")
    return index


class Deque(List):
    """A deque. It acts like a list, but drops items beyond its `maxlen`, and has no slices."""

    __slots__ = ("bound",)
    stands_for = deque

    def __init__(self, content: Content, bound: int | None = None) -> None:
        super().__init__(content)
        self.bound = bound
        """Its `maxlen`."""

    def _set(self, content: Content) -> None:
        if self.bound is not None:
            content = content_of(List(content)[-self.bound :])
        super()._set(content)

    def copy(self) -> Deque:
        """A deque with the same items and the same `maxlen`."""
        return Deque(self.content, self.bound)

    def _refuse(self, *_: object) -> NoReturn:
        raise Undecided("this use of a deque is not modelled")

    __add__ = __radd__ = __mul__ = __rmul__ = __setitem__ = __delitem__ = _refuse

    def __iter__(self) -> Iterator[object]:
        content = self.content
        for item in self._plain():
            yield item
            if self.content is not content:
                raise Undecided("a deque changes while an iterator reads it")

    def __getitem__(self, index: object) -> object:
        return super().__getitem__(as_int(index))

    def _take(self, index: int) -> object:
        rest = List(self.content)
        item = rest.pop(index)
        self._set(rest.content)
        return item

    def pop(self) -> object:  # type: ignore[override]  # as for a deque
        """As for a deque. So are the methods below."""
        return self._take(-1)

    def popleft(self) -> object:
        return self._take(0)

    def appendleft(self, item: object) -> None:
        self._set(content_of(List(_concatenated([item], self))[: self.bound]))


class Range(Symbolic):
    """A range with symbolic ends."""

    __slots__ = ("content",)
    stands_for = range

    def __init__(self, low: int, high: int, step: int) -> None:
        size = (high - low + step - 1) // step if step > 0 else (low - high - step - 1) // -step
        self.content = Items(greatest(size, 0), lambda i: low + i * step)

    def is_filled(self) -> bool:
        """Whether it has an item."""
        return self.content.size > 0

    def __bool__(self) -> bool:
        return bool(self.is_filled())


_SEQUENCES = (List, Range)


class Lazy(Mutable):
    """The base of the iterators in `streams.py`."""

    __slots__ = ()

    def take(self) -> Content:
        """Use the iterator up, and return its items."""
        self._lacks("an item")

    def cases(self) -> list[Case[object]]:
        """All items, each with its condition."""
        self._lacks("an item")

    def handed_over(self) -> Lazy | None:
        """A copy, if nothing can show how far it is read. This one then refuses each use."""
        return None


class PartlyKnown(Mutable):
    """The base of the list in `outboxes.py`, which alone can tell what it equals."""

    __slots__ = ()


def is_empty(values: object) -> bool:
    """`not values`, without a fork."""
    return not_(truth(values))


def list_of[T](items: Items[T]) -> list[T]:
    """A list with these items: a model in a proof, and a plain list in a replay."""
    if not now.run.is_symbolic:
        return [items.read(i) for i in range(items.size)]
    now.run.wish(lambda _: [items.size <= 3])
    return cast("list[T]", List(items))


def content_of(values: object) -> Content:
    """The current items of anything that can be iterated. This uses an iterator up."""
    values = resolve(values)
    if isinstance(values, _SEQUENCES):
        return values.content
    len_method = None if is_symbolic(values) else getattr(type(values), "__len__", None)
    if now.is_symbolic and hasattr(len_method, "__code__") and not isinstance(values, type):
        with now.path.writes.fenced(refuse_implicit_effect):  # Python may ask for it, as a hint
            try:
                length(values)
            except Exception as error:
                raise Undecided("`__len__` may raise an error") from error
    # The `__iter__` of one of the code's classes may return an iterator of any length.
    iterator = values if isinstance(values, Lazy) else iterated(values)
    if isinstance(iterator, Lazy):
        return iterator.take()
    return [item for item in iterator]  # noqa: C416  # `list` would ask for a length


def content_in_any_order(values: object) -> Content:
    """The same as `content_of`, for a use in which the order of numbers cannot show."""
    values = resolve(values)
    if isinstance(values, Mutable):
        numbers = values.numbers()
        if numbers is not None:
            return [*numbers]
    if isinstance(values, set | frozenset) and {*map(type, values)} <= {int, str, bytes}:
        return list(values)
    return content_of(values)


def is_open(values: object) -> bool:
    """Whether a value is a list or a range of symbolic length."""
    return isinstance(values, _SEQUENCES) and type(values.content) is Items


def items_of[T](values: Iterable[T]) -> Items[T]:
    """The current items of a list."""
    return cast("Items[T]", items_in(values))


def items_in(values: object) -> Items[object]:
    """Like `items_of`, for a value that is not known to be iterable."""
    content = content_of(values)
    return as_items(content) if isinstance(content, list) else content


def length(values: object) -> int:
    """`len(values)`."""
    if type(values) is Choice:
        values = resolve(values)
    if type(values) is Range:
        return for_c(values.content.size)
    if isinstance(values, List):
        content = values.content
        return len(content) if isinstance(content, list) else content.size
    if isinstance(values, Mutable):
        return values.size()
    sized = cast("Sized", values)
    return own_length(sized) if hasattr(type(values), "__len__") else len(sized)


def _as_list(value: object) -> Iterable[object]:
    value = resolve(value)
    if type(value) is not list and type(value) is not List:
        raise Undecided(f"a list is joined with a {type(value).__name__}")
    return value


def _concatenated(a: Iterable[object], b: Iterable[object]) -> Content:
    if is_open(a) or is_open(b):
        return items_of(a).then(items_of(b))
    return [*a, *b]


def sorted_list(values: object, *, key: Function | None = None, reverse: object = False) -> List:
    """`sorted`."""
    reverse = bool(for_c(reverse))
    content = content_in_any_order(values) if key is None else content_of(values)
    if isinstance(content, Items):
        if key is not None or reverse:
            raise Undecided("sorting a list of any length by a key, or in reverse, is not modelled")
        return List(_sorted_items(cast("Items[int]", content)))  # or other values that have `<`
    if key is not None or not all(type(item) in (int, Int) for item in content):
        return List(sorted(content, key=cast("Callable[[object], int]", key), reverse=reverse))
    items = list(map(as_int, content))
    for end in range(len(items) - 1, 0, -1):  # a sorting network does not fork
        for i in range(end):
            a, b = items[i : i + 2]
            if not now.path.knows(a < b):
                items[i : i + 2] = least(a, b), greatest(a, b)
    return List([*reversed(items)] if reverse else [*items])


def passing_prefix[T](items: Items[T], test: Callable[[T], object]) -> int | None:
    """How many items pass a test, if those come before all others. Otherwise None."""

    def rises(i: int) -> bool:
        return not test(items.read(i)) and bool(test(items.read(i + 1)))

    if now.run.first(0, items.size - 2, rises) is not None:
        return None
    size = first_match(items.size, lambda i: not test(items.read(i)))
    if size is None:
        return items.size
    passes = now.path.tabulate(items.size, lambda i: truth(test(items.read(i))))
    now.run.define(now.run.for_all(size, items.size - 1, lambda i: not_(passes(i))))
    return size


def _sorted_items(items: Items[int]) -> Items[int]:
    """Sort an open list. A sorted one stays as it is; any other gets arbitrary numbers.

    Of a list that was not sorted, only one pair of neighbours is known to be in order.
    """
    fall = now.run.first(0, items.size - 2, lambda i: items.read(i + 1) < items.read(i))
    if fall is None:
        return items
    item: object = items.read(fall)
    if type(item) is not Int:
        raise Undecided("in a list of any length, only numbers can be sorted")
    read = now.run.function("sorted", int, "sorted")
    now.run.define(read(fall) <= read(fall + 1))
    now.run.approximate()
    return Items(items.size, read)


def holds_item(values: Iterable[object], wanted: object) -> bool:
    """`wanted in values` for a few numbers, without a fork."""
    return any_of(*[same(wanted, value) for value in values])
