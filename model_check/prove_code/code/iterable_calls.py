"""Models of the built-in functions that read an iterable, whose length may be symbolic.

These are `min`, `max`, `sum`, `any`, `all`, `next`, `zip`, `enumerate`, `reversed`, `bisect` and a
few more. On a list of known length, each computes what Python does. On an open list, a search such
as `any` finds the first match, and `zip` and its relatives only rearrange positions.

A sum or a maximum would need induction, so these models allow more than Python: `max` gives some
item, and `sum` some number. The real result is among those, so this is sound. A *wish* then asks Z3
to prefer the real result in a counterexample, so that the replay agrees. No proof assumes a wish.
"""

import bisect
import functools
import itertools
import operator
from collections.abc import Callable
from typing import Any, cast

from ionian.model_check.prove_code.code.loops import sum_of_generator
from ionian.model_check.prove_code.values import terms
from ionian.model_check.prove_code.values.choices import as_int, resolve, truth, type_of
from ionian.model_check.prove_code.values.containers import iterated
from ionian.model_check.prove_code.values.lists import (
    Deque,
    Items,
    List,
    Range,
    content_in_any_order,
    content_of,
    is_open,
    length,
    passing_prefix,
)
from ionian.model_check.prove_code.values.per_node_containers import SortedPrefix
from ionian.model_check.prove_code.values.reals import Real
from ionian.model_check.prove_code.values.records import is_record
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.streams import Derived, Stream, read_ahead
from ionian.model_check.prove_code.values.tables import Table
from ionian.model_check.prove_code.values.terms import (
    INDEX,
    Bool,
    Bytes,
    Int,
    all_of,
    any_of,
    ite,
    least,
    not_,
    number,
)
from ionian.model_check.prove_code.values.tuples import OpenTuple

_MISSING: Any = object()
_FEW = 3
"""A replay has the same sums as its path if its lists are at most this long."""
NUMBERS = (int, Int, bool, Bool)


def extreme_model(plain: Any, pick: Callable[[int, int], int]) -> Any:
    """The model of `min` or `max`. `pick` chooses between two numbers without a fork."""

    def model(*values: Any, **options: Any) -> Any:
        if not values or (values[1:] and "default" in options):
            raise TypeError("expected an iterable, or several values without a default")
        if type(values[0]) is SortedPrefix and not values[1:] and not options:
            return values[0].extreme(is_max=plain is max)
        if "key" in options and len(values) == 1:  # Python asks for each key before the next item
            return plain(iterated(resolve(values[0])), **options)
        content = content_in_any_order(values[0]) if len(values) == 1 else [*map(resolve, values)]
        if isinstance(content, Items):
            return _extreme_of_any(content, plain is max, **options)
        if content and "key" not in options and all(type(v) in (int, Int) for v in content):
            return functools.reduce(pick, map(as_int, content))
        if content and "key" not in options and all(type(v) is Real for v in content):
            return functools.reduce(pick, cast("list[int]", content))
        return plain(content, **options)

    return model


def _extreme_of_any(
    items: Items[Any], is_max: bool, default: Any = _MISSING, key: Any = None
) -> Any:
    """An arbitrary item. Being the extremum is only a soft constraint, unless summaries need it."""
    if key is not None:
        raise Undecided("`min` or `max` with a key over a list of any length is not modelled")
    if not items.size:
        if default is _MISSING:
            raise ValueError("an empty sequence has no extreme")
        return default
    if type(items.read(INDEX)) not in terms.KINDS:
        raise Undecided("in a list of any length, `min` and `max` need numbers or bytes")
    extreme = items.read(number("place of an extreme", 0, items.size - 1))
    beats = operator.ge if is_max else operator.le
    if type(extreme) is Bytes and now.path.summaries.orders_bytes:
        now.run.define(now.run.for_all(0, items.size - 1, lambda i: beats(extreme, items.read(i))))
    _exact_if_short(items, lambda i: beats(extreme, items.read(i)))
    return extreme


def _exact_if_short(items: Items[Any], holds: Callable[[int], bool]) -> None:
    """Prefer the result that Python would compute, although the model allows more."""
    each = range(_FEW)
    now.run.wish(lambda _: [items.size <= _FEW, *[any_of(items.size <= i, holds(i)) for i in each]])


def _first_items(items: Items[int], count: int) -> int:
    """The sum of the first `count` items, or of all if there are fewer."""
    return sum(ite(i < items.size, items.read(i), 0) for i in range(count))


def sum_(values: Any, start: int = 0) -> int:
    """`sum`. For a list of any length, little more than its sign is known."""
    if type(resolve(start)) in (bool, Bool):
        raise Undecided("a sum that starts with a truth value is not modelled")
    values = resolve(values)
    if type(values) is Stream and (total := sum_of_generator(values, start)) is not None:
        return total
    if isinstance(values, Table) or (type(values) is Stream and not values.is_open()):
        cases = values.cases()
        if all(type(item) in NUMBERS for _, item in cases):
            return sum((ite(present, as_int(item), 0) for present, item in cases), start)
        raise Undecided("only a sum of numbers is modelled")
    content = content_in_any_order(values)
    if isinstance(content, list):
        return sum(cast("list[int]", content), start)  # other items raise Python's error
    items = _numbers_in(content)
    if type(constant := items.any_item()) is int:
        return start + constant * items.size
    is_natural = not now.run.may_be(constant < 0)
    total = number("sum") if is_natural else now.run.new("sum", int)
    now.run.wish(lambda _: [items.size <= _FEW, total == _first_items(items, _FEW)])
    return start + total


def _numbers_in(items: Items[object]) -> Items[int]:
    if type(items.read(INDEX)) not in NUMBERS:
        raise Undecided("only a sum of numbers is modelled")
    return cast("Items[int]", items)


def accumulate(values: Any) -> Any:
    """`itertools.accumulate`, for sums."""
    stream = as_stream(values)
    if not stream.is_open():
        return Stream(itertools.accumulate(stream))

    def running_sums(columns: list[Items[object]]) -> Items[int]:
        items = _numbers_in(columns[0])
        if type_of(items.read(INDEX)) is bool:  # the first sum would be one, too
            raise Undecided("running sums of truth values are not modelled")
        sums = now.run.function("running sum", int, "running sum")
        _exact_if_short(items, lambda i: sums(i) == _first_items(items, i + 1))
        return Items(items.size, sums)

    return Stream(Derived(running_sums, stream))


def count_of(values: Any, wanted: object) -> Any:
    """`operator.countOf`."""
    content = content_of(values)
    if isinstance(content, list):
        return operator.countOf(content, wanted)
    item = content.any_item()
    if not isinstance(item, type) or not isinstance(wanted, type):
        raise Undecided("counting in a list of any length is not modelled")
    return content.size if item is wanted else 0


def as_stream(values: Any) -> Stream:
    """`iter`."""
    values = resolve(values)
    return values if type(values) is Stream else Stream(values)


def any_(values: Any) -> bool:
    """`any`."""
    stream = as_stream(values)
    return bool(stream.find(truth)) if stream.is_open() else any(Stream(stream, truth))


def all_(values: Any) -> bool:
    """`all`."""
    stream = as_stream(values)
    if stream.is_open():
        return not stream.find(lambda item: not_(truth(item)))
    return all(Stream(stream, truth))


def next_(stream: Any, default: Any = _MISSING) -> Any:
    """`next`."""
    if type(stream) is not Stream:
        raise Undecided(f"`next` of a {type(stream).__name__} is not modelled")
    found = stream.find(lambda _: True) if stream.is_open() else list(itertools.islice(stream, 1))
    if found or default is not _MISSING:
        return found[0] if found else default
    raise StopIteration


def zip_(*sources: Any, strict: bool = False) -> Stream:
    """`zip`."""
    streams = [as_stream(source) for source in sources]
    if not any(stream.is_open() for stream in streams):
        return Stream(zip(*streams, strict=strict))
    if not all(stream.is_open() for stream in streams):
        raise Undecided("zipping a list of any length with a plain one is not modelled")

    def rows(columns: list[Items[object]]) -> Items[object]:
        if strict and not all_of(*[column.size == columns[0].size for column in columns]):
            raise Undecided("a strict zip of lists with different lengths is not modelled")
        size = functools.reduce(least, [column.size for column in columns])
        return Items(size, lambda i: tuple(column.read(i) for column in columns))

    return Stream(Derived(rows, *streams))


def enumerate_(values: Any, start: Any = 0) -> Stream:
    """`enumerate`."""
    if type_of(start) is not int:
        raise Undecided("`enumerate` needs a number to start from")
    stream = as_stream(values)
    if not stream.is_open():
        return Stream((start + position, item) for position, item in enumerate(stream))

    def numbered(columns: list[Items[object]]) -> Items[object]:
        (items,) = columns
        return Items(items.size, lambda i: (start + i, items.read(i)))

    return Stream(Derived(numbered, stream))


def reversed_(given: Any) -> Stream:
    """`reversed`."""
    values = resolve(given)
    if type(values) not in (List, Deque, OpenTuple, Range):
        return Stream(reversed(values))
    content = content_of(values)

    def unchanged(value: Any) -> Any:
        if content_of(values) is not content:
            raise Undecided("a list changes while `reversed` reads it")
        return value

    def backwards(columns: list[Items[object]]) -> Items[object]:
        (items,) = columns
        unchanged(items)
        return Items(items.size, lambda i: items.read(items.size - 1 - i))

    if isinstance(content, list):
        return Stream(map(unchanged, content[::-1]))
    return Stream(Derived(backwards, Stream(values)))


def _is_not_above(item: Any, wanted: Any) -> bool:
    """Python asks only `<`, and a class may have a `<=` that disagrees."""
    return not_(truth(wanted < item))


def bisection_model(plain: Any) -> Any:
    """The model of `bisect_left` or `bisect_right`."""

    def model(values: Any, wanted: Any, lo: Any = 0, hi: Any = None, *, key: Any = None) -> Any:
        values = resolve(values)
        if isinstance(values, Table):
            raise Undecided("a bisection needs a sequence")
        if not is_open(values):
            return plain(values, wanted, lo, hi, key=key)
        count = length(values)  # Python always asks, and that may overflow
        if hi is not None or type(lo) is not int or lo < 0 or (lo and lo > count):
            raise Undecided("a bisection within a part of a list of any length is not modelled")
        items: Any = content_of(values)
        rank = key or (lambda item: item)
        before = _is_not_above if plain is bisect.bisect_right else operator.lt
        # The key and the comparison must not raise for any item.
        read_ahead(lambda: Stream(values).find(lambda item: before(rank(item), wanted) is None))
        if not lo and type(values) is not Range and (key or is_record(items.read(INDEX))):
            size = passing_prefix(items, lambda item: before(rank(item), wanted))
            if size is not None:
                items.read(size - 1)  # so that what is known of this neighbour is used
                return size
        place = number("place of a bisection", lo, items.size)
        if key is not None and type(values) is not Range:
            items = _keys_of(items, cast("Items[int]", Stream(values, rank).take()))
            key = None

        def is_before(position: int) -> Any:
            return read_ahead(lambda: before(items.read(position), wanted))  # it may be outside

        if key is None:
            # A bisection ends between such neighbours, even if the list is not sorted.
            now.run.define(any_of(place == lo, is_before(place - 1)))
            now.run.define(any_of(place == items.size, not_(is_before(place))))
            _exact_if_short(items, lambda i: i < lo or is_before(i) == (i < place))
        else:
            now.run.approximate("this bisection may end anywhere: search with `for` and `break`")
        return place

    return model


def _keys_of(items: Items[object], keys: Items[int]) -> Items[int]:
    def read(position: int) -> int:
        items.read(position)  # what is known of the whole item is then used there
        return keys.read(position)

    return Items(items.size, read)
