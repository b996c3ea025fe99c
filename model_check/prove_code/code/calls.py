"""Models of built-in functions such as `len`, `isinstance` and `range`, and their table.

Rewritten code asks `hooks.callee` before each call. For a built-in function, that hook returns the
model from `models`: `_len` for `len`, which can return a symbolic number, and so on.

The code may call only its own functions and classes, and what has a model. Any other function is
refused, because it could tell a symbolic value from a plain one, read a clock, or keep a state.
"""

import bisect
import copy
import dataclasses
import functools
import itertools
import logging
import operator
import re
from collections import Counter, defaultdict, deque
from collections.abc import Callable, Collection, Iterable
from types import MethodType, UnionType
from typing import Any, cast, get_args

from ionian.model_check.prove_code.code.allowed_classes import is_special
from ionian.model_check.prove_code.code.alternatives import instead_of
from ionian.model_check.prove_code.code.attributes import Trusted, attribute, looked_up
from ionian.model_check.prove_code.code.cached_properties import before_forced_change
from ionian.model_check.prove_code.code.iterable_calls import (
    NUMBERS,
    accumulate,
    all_,
    any_,
    as_stream,
    bisection_model,
    count_of,
    enumerate_,
    extreme_model,
    next_,
    reversed_,
    sum_,
    zip_,
)
from ionian.model_check.prove_code.code.per_node_calls import (
    from_keys,
    is_per_node,
    rows_of,
    with_per_node_containers,
)
from ionian.model_check.prove_code.code.strings import (
    LOGGING,
    UnknownLogger,
    get_logger,
    is_plain,
    text_of,
    with_braces,
)
from ionian.model_check.prove_code.paths.inputs import LENGTH
from ionian.model_check.prove_code.values import terms
from ionian.model_check.prove_code.values.choices import as_int, resolve, truth, type_of
from ionian.model_check.prove_code.values.containers import iterated
from ionian.model_check.prove_code.values.counts import counts
from ionian.model_check.prove_code.values.dicts import Dict, dict_of
from ionian.model_check.prove_code.values.iterables import for_one_reading
from ionian.model_check.prove_code.values.lists import (
    Deque,
    List,
    Range,
    content_of,
    length,
    sorted_list,
)
from ionian.model_check.prove_code.values.reals import Real
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.streams import Stream
from ionian.model_check.prove_code.values.tables import FrozenSet, Set, members_of, to_iterate
from ionian.model_check.prove_code.values.terms import (
    Bytes,
    Int,
    greatest,
    is_symbolic,
    ite,
    least,
)
from ionian.model_check.prove_code.values.tuples import tuple_of
from ionian.type_hints import signature_of


def _len(value: Any) -> int:
    value = resolve(value)
    if type(value) is not Bytes:
        return length(value)
    return ite(value == b"", 0, greatest(terms.make(Int, LENGTH, value), 1))


def _type(value: object) -> type:
    cls = type_of(value)
    if cls is MethodType:  # that of a list or a set has another class in Python
        raise Undecided("the class of a method is not modelled")
    if issubclass(cls, Trusted):
        advice = "use only the methods of its interface"
        raise Undecided("the class of an object from the caller is not modelled", advice)
    return logging.Logger if cls is UnknownLogger else cls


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
    if type(step) is not int or not step or not all(type(end) in NUMBERS for end in ends):
        raise Undecided("a range needs numbers, and a constant step")
    return Range(low + 0, high + 0, step)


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
    return value + 0 if type(value) in NUMBERS else _natively(int)(value)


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
    thing = resolve(thing)
    before_forced_change(thing, name)
    object.__setattr__(changing(thing, name), name, value)


def _natively(function: Callable[..., Any]) -> Callable[..., Any]:
    """Wrap a pure function of Python, so that it runs on plain arguments and refuses others."""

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
    owner = method.__self__
    name = method.__name__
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
    (sum, sum_),
    (any, any_),
    (all, all_),
    (iter, as_stream),
    (next, next_),
    (zip, zip_),
    (enumerate, enumerate_),
    (reversed, reversed_),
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
    (operator.countOf, count_of),
    (itertools.accumulate, accumulate),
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
    """Wrap a model, so that it refuses all keywords but the allowed ones.

    A model must not take a keyword that Python refuses, as in `d.get(key, default=0)`.
    """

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
        if signature_of(type_of(thing)).parameters.keys() - {*kept, *changes}:
            raise Undecided("`replace` without the value of an InitVar is not modelled")
        return callee(type(thing))(**kept | changes)

    def replace_any(thing: Any, /, **changes: Any) -> Any:
        thing = resolve(thing)
        if isinstance(thing, tuple) and hasattr(thing, "_fields"):
            return copy.replace(cast("Any", thing), **changes)  # it only copies the fields
        if not dataclasses.is_dataclass(type(thing)):
            raise Undecided("`copy.replace` is modelled only for a dataclass and a named tuple")
        return replace(thing, **changes)

    def map_(function: Any, first: Iterable[Any], *more: Iterable[Any]) -> Stream:
        model = callee(function)
        if not more:
            return Stream(first, model)
        return Stream(zip_(first, *more), lambda row: model(*iterated(row)))

    table: list[tuple[object, Callable[..., Any]]] = [
        *_PLAIN_MODELS,
        (min, with_key(extreme_model(min, least))),
        (max, with_key(extreme_model(max, greatest))),
        (sorted, with_key(sorted_list)),
        (map, map_),
        (
            filter,
            lambda keep, values: Stream(values, None, truth if keep is None else callee(keep)),
        ),
        (bisect.bisect_left, with_key(bisection_model(bisect.bisect_left))),
        (bisect.bisect_right, with_key(bisection_model(bisect.bisect_right))),
    ]
    table = [
        (
            plain,
            with_keywords(with_per_node_containers(plain, model, callee), _KEYWORDS.get(plain, ())),
        )
        for plain, model in table
    ]
    table = [
        (plain, _reading_once(model) if plain in _READ_ALL else model) for plain, model in table
    ]
    table += [
        (super, super),
        (dict, with_per_node_containers(dict, _dict, callee)),
        (dataclasses.replace, replace),
        (copy.replace, replace_any),
    ]
    table += [(vars(logging)[name], LOGGING[name]) for name in LOGGING.keys() & vars(logging)]
    return {id(plain): model for plain, model in table}
