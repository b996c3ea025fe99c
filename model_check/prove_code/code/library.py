"""Models of functions from `copy`, `heapq`, `itertools`, `operator` and `typing`.

The engine refuses a function without a model, and a refactor is likely to use these. Most are
reduced to models that exist already: `heapq.nlargest(n, xs)` becomes
`sorted(xs, reverse=True)[:n]`. Each refuses the cases in which the real function could differ from
that reduction. `callee` is the hook that gives the model of any other function.
"""

import copy
import heapq
import itertools
import math
import operator
from collections import deque
from collections.abc import Callable
from dataclasses import fields
from functools import partial, reduce
from typing import Any, cast

from ionian.model_check.prove_code.code.attributes import Trusted, attribute, looked_up
from ionian.model_check.prove_code.code.calls import with_keywords
from ionian.model_check.prove_code.code.per_node_calls import has_a_written_order, is_per_node
from ionian.model_check.prove_code.code.strings import is_plain
from ionian.model_check.prove_code.values.choices import as_int, resolve, type_of
from ionian.model_check.prove_code.values.lists import Items, List, first_match, is_open
from ionian.model_check.prove_code.values.records import is_record
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.streams import Derived, Stream
from ionian.model_check.prove_code.values.terms import KINDS, greatest, least
from ionian.model_check.prove_code.values.tuples import OpenTuple

type Callee = Callable[[Any], Any]
_OPERATORS = (
    operator.add, operator.sub, operator.mul, operator.floordiv, operator.neg, operator.and_,
    operator.or_, operator.lt, operator.le, operator.gt, operator.ge,
)  # fmt: skip
"""Rewritten code leaves their syntax to Python, too. So each is its own model."""


def getter(function: Any) -> Callable[[object], object]:
    """What an `itemgetter` or an `attrgetter` does."""
    kind, keys = function.__reduce__()[:2]

    def one(thing: Any, key: Any) -> object:
        if kind is operator.itemgetter:
            return thing[key]
        return reduce(looked_up, key.split("."), thing)

    return lambda thing: one(thing, *keys) if not keys[1:] else tuple(one(thing, k) for k in keys)


def _new_getter(kind: type, *keys: object) -> object:
    if not is_plain(keys):
        raise Undecided(f"`{kind.__name__}` of a symbolic value is not modelled", "write a lambda")
    return kind(*keys)


def _first_sorted(
    callee: Callee, reverse: bool, count: int, values: object, key: Any = None
) -> Any:
    """`heapq.nlargest` or `heapq.nsmallest`, as the first items of the sorted values."""
    count = as_int(count)
    if key is not None and type(resolve(values)) is Stream and not is_per_node(resolve(values)):
        raise Undecided("`heapq` with a key over an iterator is not modelled")
    if count <= 0:
        callee(iter)(values)
        return List([])
    ordered = callee(sorted)(
        values, key=None if key is None else _Rank(callee(key)), reverse=reverse
    )
    if key is None and isinstance(ordered, List):
        content = ordered.content
        _totally_ordered(tuple(content) if isinstance(content, list) else content.any_item())
    return ordered[:count]


class _Rank(Trusted):
    """A key for `heapq`, whose results are checked."""

    def __init__(self, key: Callable[[object], object]) -> None:
        self._key = key

    def __call__(self, item: object) -> object:
        def refuse_change(thing: object, name: str) -> None:
            raise Undecided("a key for `heapq` has an effect")  # unlike `sorted`, it copies no list

        with now.path.writes.fenced(refuse_change):
            return _totally_ordered(self._key(item))


def _totally_ordered(given: object) -> object:
    """A heap agrees with `sorted` only if one of `<`, `==` and `>` holds for each pair."""
    value: Any = resolve(given)
    if isinstance(value, tuple):
        for part in value:
            _totally_ordered(part)
    elif is_record(value) and has_a_written_order(type(value)):
        _totally_ordered(tuple(getattr(value, f.name) for f in fields(value) if f.compare))
    elif type(value) is float and math.isnan(value):
        raise Undecided("NaN is not modelled for `heapq`")
    elif type(value) not in KINDS and not isinstance(value, int | str | None):
        raise Undecided("this order is modelled for `sorted`, but not for `heapq`")
    return value


def _pairwise(callee: Callee, values: object) -> Stream:
    stream = callee(iter)(values)
    if not stream.is_open():
        return Stream(itertools.pairwise(stream))

    def pairs(columns: list[Items[object]]) -> Items[object]:
        (items,) = columns
        return Items(greatest(items.size - 1, 0), lambda i: (items.read(i), items.read(i + 1)))

    return Stream(Derived(pairs, stream))


def _batched(callee: Callee, values: object, n: object, *, strict: object = False) -> Stream:
    """Of a list of any length, each batch is a slice."""
    size = resolve(n)
    if type(size) is not int or type(strict) is not bool:
        raise Undecided("`batched` is modelled only for a constant size", "write a `while` loop")
    itertools.batched((), size, strict=strict)  # it raises for a wrong size
    stream = callee(iter)(values)
    if not stream.is_open():
        return Stream(itertools.batched(stream, size, strict=strict))

    def batches(columns: list[Items[object]]) -> Items[object]:
        (items,) = columns
        if strict and items.size % size != 0:
            raise Undecided("the error of `batched` for an incomplete batch is not modelled")

        def batch(i: int) -> OpenTuple:
            return OpenTuple(items.part(i * size, least((i + 1) * size, items.size)))

        return Items((items.size + size - 1) // size, batch)

    return Stream(Derived(batches, stream))


def _takewhile(callee: Callee, test: object, values: object) -> Stream:
    stream = callee(iter)(values)
    passes = callee(test)
    if not stream.is_open():
        return Stream(itertools.takewhile(passes, stream))

    def prefix(columns: list[Items[object]]) -> Items[object]:
        (items,) = columns
        size = first_match(items.size, lambda i: not passes(items.read(i)))
        return items if size is None else items.part(0, size)

    # A `make` marks it as computed: Python tests each item only when a loop gets to it.
    return Stream(Derived(prefix, stream), lambda item: item)


def _chain(callee: Callee, *sources: object) -> Stream:
    parts = list(map(resolve, sources))
    if not any(is_per_node(part) or is_open(part) for part in parts):
        return Stream(item for part in parts for item in callee(iter)(part))
    if not all(getattr(type(part), "stands_for", type(part)) is tuple for part in parts):
        advice = "write `[*a, *b]`"  # Python would see a later change of the other sources
        raise Undecided("`chain` of containers of any size is modelled only for tuples", advice)
    return Stream(reduce(operator.add, parts))


def _copy(callee: Callee, given: object, /) -> object:
    value = resolve(given)
    if type_of(value) not in (list, deque, set, dict):
        raise Undecided("`copy.copy` is modelled only for a list, a deque, a set and a dict")
    return callee(attribute(value, "copy"))()


def models(callee: Callee) -> dict[int, Callable[..., Any]]:
    """The model of each function, by its id."""
    table: dict[object, Callable[..., Any]] = {
        **{each: cast("Callable[..., Any]", each) for each in _OPERATORS},
        cast: lambda _, value: value,
        copy.copy: partial(_copy, callee),
        heapq.nlargest: partial(_first_sorted, callee, True),
        heapq.nsmallest: partial(_first_sorted, callee, False),
        itertools.batched: partial(_batched, callee),
        itertools.chain: partial(_chain, callee),
        itertools.pairwise: partial(_pairwise, callee),
        itertools.takewhile: partial(_takewhile, callee),
        operator.attrgetter: partial(_new_getter, operator.attrgetter),
        operator.itemgetter: partial(_new_getter, operator.itemgetter),
    }
    keywords: dict[object, tuple[str, ...]] = {
        heapq.nlargest: ("key",),
        heapq.nsmallest: ("key",),
        itertools.batched: ("n", "strict"),
    }
    return {id(f): with_keywords(model, keywords.get(f, ())) for f, model in table.items()}
