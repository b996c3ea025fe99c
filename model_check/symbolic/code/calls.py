"""What rewritten code may call: its own functions and classes, and the models in this file.

Any other function could tell a symbolic value from a plain one, read a clock, or keep a state.
"""

from __future__ import annotations

import bisect
import dataclasses
import functools
import inspect
import itertools
import logging
import operator
import re
from collections import Counter, defaultdict, deque
from collections.abc import Callable, Collection, Iterable
from types import MethodType, UnionType
from typing import Any, cast, get_args

from ionian.model_check.symbolic.code.allowed_classes import is_special
from ionian.model_check.symbolic.code.alternatives import instead_of
from ionian.model_check.symbolic.code.attributes import Trusted, attribute, looked_up
from ionian.model_check.symbolic.code.loops import sum_of_generator
from ionian.model_check.symbolic.code.per_node_calls import (
    from_keys,
    is_per_node,
    rows_of,
    with_per_node_containers,
)
from ionian.model_check.symbolic.code.strings import (
    LOGGING,
    UnknownLogger,
    get_logger,
    is_plain,
    text_of,
    with_braces,
)
from ionian.model_check.symbolic.paths.inputs import LENGTH
from ionian.model_check.symbolic.values import terms
from ionian.model_check.symbolic.values.choices import as_int, resolve, truth, type_of
from ionian.model_check.symbolic.values.containers import iterated
from ionian.model_check.symbolic.values.counts import counts
from ionian.model_check.symbolic.values.iterables import for_one_reading
from ionian.model_check.symbolic.values.lists import (
    Deque,
    Items,
    List,
    Range,
    content_in_any_order,
    content_of,
    is_open,
    length,
    passing_prefix,
    sorted_list,
)
from ionian.model_check.symbolic.values.per_node_containers import SortedPrefix
from ionian.model_check.symbolic.values.reals import Real
from ionian.model_check.symbolic.values.records import is_record
from ionian.model_check.symbolic.values.run import now
from ionian.model_check.symbolic.values.signals import Undecided
from ionian.model_check.symbolic.values.streams import Derived, Stream, read_ahead
from ionian.model_check.symbolic.values.tables import (
    Dict,
    FrozenSet,
    Set,
    Table,
    dict_of,
    members_of,
    to_iterate,
)
from ionian.model_check.symbolic.values.terms import (
    INDEX,
    Bool,
    Bytes,
    Int,
    all_of,
    any_of,
    greatest,
    is_symbolic,
    ite,
    least,
    not_,
    number,
)
from ionian.model_check.symbolic.values.tuples import OpenTuple, tuple_of

_MISSING: Any = object()
_FEW = 3
"""A replay has the same sums as its path if its lists are at most this long."""
_NUMBERS = (int, Int, bool, Bool)


def _len(value: Any) -> int:
    value = resolve(value)
    if type(value) is not Bytes:
        return length(value)
    return ite(value == b"", 0, greatest(terms.make(Int, LENGTH, value), 1))


def _type(value: object) -> type:
    found = type_of(value)
    if found is MethodType:  # that of a list or a set has another class in Python
        raise Undecided("the class of a method is not modelled")
    if issubclass(found, Trusted):
        advice = "use only the methods of its interface"
        raise Undecided("the class of an object from the caller is not modelled", advice)
    return logging.Logger if found is UnknownLogger else found


def is_instance(value: object, kinds: Any) -> bool:
    """`isinstance`."""
    kinds = resolve(kinds)
    if type(kinds) in (tuple, UnionType):
        return any(is_instance(value, kind) for kind in get_args(kinds) or kinds)
    if not isinstance(kinds, type) or getattr(kinds, "_is_protocol", False):
        raise Undecided("only `isinstance` with classes is modelled, and not with protocols")
    return issubclass(_type(value), kinds)


def _range(*ends: Any) -> Any:
    ends = tuple(map(resolve, ends))
    if not any(map(is_symbolic, ends)):
        return range(*ends)
    range(*[1] * len(ends))  # it raises if there are too many
    low, high, step = (0, ends[0], 1) if len(ends) == 1 else (*ends, 1)[:3]
    if type(step) is not int or not step or not all(type(end) in _NUMBERS for end in ends):
        raise Undecided("a range needs numbers, and a constant step")
    return Range(low + 0, high + 0, step)


def _extreme(plain: Any, pick: Callable[[int, int], int]) -> Any:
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
    found = items.read(number("place of an extreme", 0, items.size - 1))
    beats = operator.ge if is_max else operator.le
    if type(found) is Bytes and now.path.summaries.orders_bytes:
        now.run.define(now.run.for_all(0, items.size - 1, lambda i: beats(found, items.read(i))))
    _exact_if_short(items, lambda i: beats(found, items.read(i)))
    return found


def _exact_if_short(items: Items[Any], holds: Callable[[int], bool]) -> None:
    """Prefer the result that Python would compute, although the model allows more."""
    each = range(_FEW)
    now.run.wish(lambda _: [items.size <= _FEW, *[any_of(items.size <= i, holds(i)) for i in each]])


def _first_items(items: Items[int], count: int) -> int:
    return sum(ite(i < items.size, items.read(i), 0) for i in range(count))


def _sum(values: Any, start: int = 0) -> int:
    if type(resolve(start)) in (bool, Bool):
        raise Undecided("a sum that starts with a truth value is not modelled")
    values = resolve(values)
    if type(values) is Stream and (total := sum_of_generator(values, start)) is not None:
        return total
    if isinstance(values, Table) or (type(values) is Stream and not values.is_open()):
        cases = values.cases()
        if all(type(item) in _NUMBERS for _, item in cases):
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
    if type(items.read(INDEX)) not in _NUMBERS:
        raise Undecided("only a sum of numbers is modelled")
    return cast("Items[int]", items)


def _accumulate(values: Any) -> Any:
    stream = _as_stream(values)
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


def _count(values: Any, wanted: object) -> Any:
    content = content_of(values)
    if isinstance(content, list):
        return operator.countOf(content, wanted)
    item = content.any_item()
    if not isinstance(item, type) or not isinstance(wanted, type):
        raise Undecided("counting in a list of any length is not modelled")
    return content.size if item is wanted else 0


def _as_stream(values: Any) -> Stream:
    values = resolve(values)
    return values if type(values) is Stream else Stream(values)


def _any(values: Any) -> bool:
    stream = _as_stream(values)
    return bool(stream.find(truth)) if stream.is_open() else any(Stream(stream, truth))


def _all(values: Any) -> bool:
    stream = _as_stream(values)
    if stream.is_open():
        return not stream.find(lambda item: not_(truth(item)))
    return all(Stream(stream, truth))


def _next(stream: Any, default: Any = _MISSING) -> Any:
    if type(stream) is not Stream:
        raise Undecided(f"`next` of a {type(stream).__name__} is not modelled")
    found = stream.find(lambda _: True) if stream.is_open() else list(itertools.islice(stream, 1))
    if found or default is not _MISSING:
        return found[0] if found else default
    raise StopIteration


def _zip(*sources: Any, strict: bool = False) -> Stream:
    streams = [_as_stream(source) for source in sources]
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


def _enumerate(values: Any, start: Any = 0) -> Stream:
    if type_of(start) is not int:
        raise Undecided("`enumerate` needs a number to start from")
    stream = _as_stream(values)
    if not stream.is_open():
        return Stream((start + position, item) for position, item in enumerate(stream))

    def numbered(columns: list[Items[object]]) -> Items[object]:
        (items,) = columns
        return Items(items.size, lambda i: (start + i, items.read(i)))

    return Stream(Derived(numbered, stream))


def _reversed(given: Any) -> Stream:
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


def _bisect(plain: Any) -> Any:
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
            items, key = _keys_of(items, cast("Items[int]", Stream(values, rank).take())), None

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


def _dict(source: Any = (), /, **named: Any) -> Dict:
    source = resolve(source)
    found = source.copy() if type(source) is Dict else Dict({})
    found.update(() if type(source) is Dict else source)
    for key, value in named.items():
        found[key] = value
    return found


def _from_keys(keys: Any, value: object = None, /) -> object:
    if is_per_node(keys):
        return from_keys(rows_of(keys), value)
    if type(keys) in (set, frozenset):  # a constant, so its order may differ between processes
        return dict_of([(key, (True, value)) for key in sorted(keys, key=repr)])
    return _dict((key, value) for key in iterated(keys))


def _deque(values: object = (), maxlen: object = None) -> Deque:
    if maxlen is not None and (type(maxlen) is not int or maxlen < 1):
        raise Undecided("only a constant `maxlen` above 0 is modelled")
    found = Deque([], maxlen)
    found.extend(to_iterate(values))
    return found


def _default_dict(factory: object, /) -> object:
    if factory is not int:
        raise Undecided("only `defaultdict(int)` is modelled", instead_of(defaultdict))
    return counts(defaultdict)


def _int(value: Any = 0) -> Any:
    value = resolve(value)
    return value + 0 if type(value) in _NUMBERS else _natively(int)(value)


def _float(value: Any = 0.0) -> Any:
    value = resolve(value)
    if type(value) is Real:  # it may be an integer, which Python rounds
        return cast("float", value) * 1.0
    return now.path.timing.as_time(value) if is_symbolic(value) else _natively(float)(value)


def _setattr(thing: object, name: str, value: object) -> None:
    setattr(changing(thing, name), name, value)


def changing(thing: object, name: str) -> Any:
    """The object whose attribute is about to change."""
    if not now.is_symbolic:
        return thing
    if is_special(name):  # with `__dict__`, each field would be an item of another object
        raise Undecided(f"setting `.{name}` is not modelled")
    thing = resolve(thing)
    if not isinstance(getattr(type(thing), name, None), property):  # its setter asks again
        now.path.writes.field(thing, name)
    return thing


def _set_frozen(thing: object, name: str, value: object) -> None:
    object.__setattr__(changing(thing, name), name, value)


def _natively(function: Callable[..., Any]) -> Callable[..., Any]:
    """A function of Python that has no effect. Its arguments must be plain."""

    def call(*arguments: Any) -> Any:
        given = list(map(resolve, arguments))
        if function.__name__ in ("join", "bytes"):  # a tuple is the same to these
            given = [tuple(a) if type(a) in (List, Stream) else a for a in given]
        is_of_a_set = function.__name__ == "join" and [*map(type, given)] == [frozenset]
        if is_of_a_set and type(function(*given)) is str:
            return terms.Text(is_filled=False)  # its order is unknown
        if not all(map(is_plain, given)):
            raise Undecided(f"`{function.__name__}` of a symbolic value is not modelled")
        return modelled(function(*given))

    return call


def modelled(value: Any) -> Any:
    """A model in place of a new list, set or dict, so that each change of it is seen."""
    if type(value) is list:
        return List(value)
    if type(value) is set:
        return Set(members_of(value))
    return _dict(value) if type(value) is dict else value


def making(cls: type, make: Callable[..., Any]) -> Callable[..., Any]:
    """A constructor. Most errors only keep their arguments, but an OSError interprets them."""

    def call(*given: object, **named: object) -> Any:
        interpreted = (given[0], *given[2:]) if len(given) > 1 else ()
        if not all(is_plain(x) or type(x) is terms.Text for x in interpreted):
            raise Undecided("an OSError with a symbolic number or file is not modelled")
        return make(*given, **named)

    return call if issubclass(cls, OSError) else make


_READERS = {"get", "keys", "values", "items", "index", "count"}


def built_in_method(method: Any) -> Callable[..., Any] | None:
    """The model of a method of a plain object. None if it has none."""
    owner, name = method.__self__, method.__name__
    if isinstance(owner, re.Pattern) and name in ("match", "fullmatch"):
        return _natively(method)
    if type(owner) is frozenset:
        return with_keywords(attribute(FrozenSet(members_of(owner)), name))
    if type(owner) is str and name == "format":
        return functools.partial(with_braces, owner)
    if type(owner) in (str, bytes, int) and not is_special(name):  # `__hash__` varies
        return _natively(method)
    if (type(owner) in (dict, list) or isinstance(owner, tuple)) and name in _READERS:
        return method  # type: ignore[no-any-return]  # they compare and hash as the code would
    if isinstance(owner, BaseException) and name == "__init__":
        now.path.writes.field(owner, "args")
        return making(type(owner), method)
    if owner is dict and name == "fromkeys":
        return _from_keys
    return None


_PLAIN_MODELS: list[tuple[object, Callable[..., Any]]] = [
    (len, _len),
    (type, _type),
    (isinstance, is_instance),
    (bool, lambda value=False: truth(value)),
    (int, _int),
    (float, _float),
    (abs, lambda value: abs(resolve(value))),
    (pow, operator.pow),
    (divmod, lambda a, b: (as_int(a) // as_int(b), as_int(a) % as_int(b))),
    (str, lambda value: text_of(value, str)),
    (repr, lambda value: text_of(value, repr)),
    (bytes, _natively(bytes)),
    (range, _range),
    (sum, _sum),
    (any, _any),
    (all, _all),
    (iter, _as_stream),
    (next, _next),
    (zip, _zip),
    (enumerate, _enumerate),
    (reversed, _reversed),
    (tuple, tuple_of),
    (list, lambda values=(): List(content_of(to_iterate(values)))),
    (deque, _deque),
    (Counter, lambda: counts(Counter)),
    (defaultdict, _default_dict),
    (set, lambda values=(): Set(members_of(values))),
    (frozenset, lambda values=(): FrozenSet(members_of(values))),
    (getattr, looked_up),
    (hasattr, lambda thing, name: looked_up(thing, name, looked_up) is not looked_up),
    (setattr, _setattr),
    (object.__setattr__, _set_frozen),
    (logging.getLogger, get_logger),
    (operator.countOf, _count),
    (itertools.accumulate, _accumulate),
]
"""The built-in functions that take no function as an argument, each with its model."""

_KEYWORDS: dict[object, set[str]] = {
    sum: {"start"},
    zip: {"strict"},
    deque: {"maxlen"},
    enumerate: {"start"},
    min: {"key", "default"},
    max: {"key", "default"},
    sorted: {"key", "reverse"},
    bisect.bisect_left: {"lo", "hi", "key"},
    bisect.bisect_right: {"lo", "hi", "key"},
}


def with_keywords(model: Callable[..., Any], allowed: Collection[str] = ()) -> Callable[..., Any]:
    """A model must not take a keyword that Python refuses, as in `d.get(key, default=0)`."""

    def call(*arguments: object, **named: object) -> Any:
        for name in named:
            if name not in allowed:
                raise Undecided(f"the keyword `{name}` is not modelled here")
        return model(*arguments, **named)

    return call


_READ_ALL = (list, tuple, set, frozenset, sorted)


def _reading_once(model: Callable[..., Any]) -> Callable[..., Any]:
    return lambda *arguments, **named: model(*map(for_one_reading, arguments), **named)


def models(callee: Callable[[Any], Any]) -> dict[int, Callable[..., Any]]:
    """The model of each built-in function, by its id. `callee` models the functions given to it."""

    def with_key(model: Callable[..., Any]) -> Callable[..., Any]:
        def call(*arguments: Any, key: Any = None, **options: Any) -> Any:
            return model(*arguments, **options, **({} if key is None else {"key": callee(key)}))

        return call

    def replace(thing: Any, /, **changes: Any) -> Any:
        thing = resolve(thing)
        kept = {f.name: getattr(thing, f.name) for f in dataclasses.fields(thing) if f.init}
        if inspect.signature(type_of(thing)).parameters.keys() - {*kept, *changes}:
            raise Undecided("`replace` without the value of an InitVar is not modelled")
        return callee(type(thing))(**kept | changes)

    def map_(function: Any, first: Iterable[Any], *more: Iterable[Any]) -> Stream:
        model = callee(function)
        if not more:
            return Stream(first, model)
        return Stream(_zip(first, *more), lambda row: model(*iterated(row)))

    found: list[tuple[object, Callable[..., Any]]] = [
        *_PLAIN_MODELS,
        (min, with_key(_extreme(min, least))),
        (max, with_key(_extreme(max, greatest))),
        (sorted, with_key(sorted_list)),
        (map, map_),
        (
            filter,
            lambda keep, values: Stream(values, None, truth if keep is None else callee(keep)),
        ),
        (bisect.bisect_left, with_key(_bisect(bisect.bisect_left))),
        (bisect.bisect_right, with_key(_bisect(bisect.bisect_right))),
    ]
    found = [
        (
            plain,
            with_keywords(with_per_node_containers(plain, model, callee), _KEYWORDS.get(plain, ())),
        )
        for plain, model in found
    ]
    found = [
        (plain, _reading_once(model) if plain in _READ_ALL else model) for plain, model in found
    ]
    found += [
        (super, super),
        (dict, with_per_node_containers(dict, _dict, callee)),
        (dataclasses.replace, replace),
    ]
    found += [(vars(logging)[name], LOGGING[name]) for name in LOGGING.keys() & vars(logging)]
    return {id(plain): model for plain, model in found}
