"""Constants: the fields that only a constructor sets, such as `_senders`.

No clause describes them. Instead, the real constructor runs on symbolic ids and options, and each
pre-state takes its constants from that *template*. This covers a real node under two conditions.

**No call changes a constant.** `frozen` marks all that a template holds, at any depth, and
`values/writes.py` then refuses each change. That also lets all paths share one (`constant`).

**No code can tell the node's constants from the template's.** A restart runs the constructor again,
with other arguments, and a call may replace a helper object:

    self._votes_needed = 1 if state is None else True

These two values are equal, but `type` and `is` tell them apart. So `==` is not enough. Code can see
three things of an object, and each is compared:

| what code can see                    | compared by                                        |
|--------------------------------------|----------------------------------------------------|
| its class                            | `alike`; a model counts as its real class          |
| its content, with order and bounds   | `alike`, part by part, as `_state_of` lists them   |
| whether it is also some other object | `Sharing`                                          |

A wrong "no" only leaves the proof open. So an object whose content is not known in full is like
only itself, and a reviewer needs to check just that no listed class has a further visible part.
"""

import enum
import math
from collections import deque
from collections.abc import Callable, Container, Iterable, Sequence
from dataclasses import is_dataclass
from types import BuiltinMethodType, FunctionType, MethodType, NoneType, UnionType
from typing import Any, NamedTuple, cast, get_args

from ionian.model_check.prove_code.code import hooks
from ionian.model_check.prove_code.code.allowed_classes import is_python
from ionian.model_check.prove_code.code.attributes import Trusted
from ionian.model_check.prove_code.paths.decisions import Script
from ionian.model_check.prove_code.shapes.kinds import maxlen_of
from ionian.model_check.prove_code.values import dicts, lists, tables
from ionian.model_check.prove_code.values.choices import (
    Case,
    Choice,
    cases_of,
    resolve,
    same,
)
from ionian.model_check.prove_code.values.containers import (
    Mutable,
)
from ionian.model_check.prove_code.values.per_node_containers import (
    PerNodeContainer,
    PerNodeFrozenSet,
    PerNodeList,
    PerNodeSet,
    PerNodeTuple,
)
from ionian.model_check.prove_code.values.per_node_dicts import PerNodeDict, PerNodeKeys
from ionian.model_check.prove_code.values.reals import Real
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Signal
from ionian.model_check.prove_code.values.terms import (
    KINDS,
    Bool,
    Bytes,
    Int,
    Symbolic,
    Text,
    all_of,
    implies,
    key_of,
)
from ionian.model_check.prove_code.values.writes import fields_of

_FORKS = object()
"""In place of a template that depends on its path, and so is made again on each."""
_EXACT_MODELS = (
    Int, Bool, Bytes, lists.List, lists.Deque, tables.Set, tables.FrozenSet, dicts.Dict,
    dicts.Keys,
)  # fmt: skip
"""These compare like the plain values that they stand for."""
_PER_NODE = (PerNodeTuple, PerNodeList, PerNodeFrozenSet, PerNodeSet, PerNodeDict, PerNodeKeys)
_VIEWS: tuple[type, ...] = (type({}.keys()), type({}.values()), type({}.items()))
_NEED_NO_PAIR = (*KINDS, float, Real, NoneType, str, Trusted, type, enum.Enum)
"""For these, `is` follows from the value, or a path refuses it."""


# --- Making a template


def constant[T](name: str, make: Callable[[], T]) -> T:
    """Objects that never change. Unless creating them forks, all paths share them."""
    if not now.is_symbolic:
        return make()
    path = now.path
    made = now.path.search.constants
    if name not in made:
        made[name] = _FORKS if path.script.position else _without_fork(make)
    return frozen(unjoined(make)) if made[name] is _FORKS else cast("T", made[name])


def unjoined[T](make: Callable[[], T]) -> T:
    """Make a template. Its values decide the shapes, on which all obligations must agree.

    Only some obligations are proved with joins, so no value may depend on them.
    """
    if not now.is_symbolic:
        return make()
    search = now.path.search
    joins = search.joins
    search.joins = False
    try:
        return make()
    finally:
        search.joins = joins


def in_each_case[T](cases: Sequence[Case[Callable[[], T]]]) -> list[Case[T]]:
    """What a constructor makes in each case. One case holds. This forks only if it must."""
    if now.is_symbolic:
        found = [(when, _without_fork(make, when)) for when, make in cases if when is not False]
        if all(made is not _FORKS for _, made in found):
            return cast("list[Case[T]]", found)
    return [(True, next(make for when, make in cases if when)())]


def _without_fork(make: Callable[[], object], given: bool = True) -> object:
    """Call `make` without changing the path, because later paths do not run it."""
    path = now.path
    trial = Script([], [])
    sizes = path.sizes()
    before = (path.script, path.search.joins, path.uses.copy())
    path.script = trial
    path.search.joins = False
    try:
        path.define(given)
        found = frozen(make())
    except Signal:
        return _FORKS
    finally:
        path.script, path.search.joins, path.uses = before
        learnt = path.cut_back(sizes)
    learnt.facts.pop(key_of(given), None)
    depends_on_the_path = learnt.facts or learnt.inputs or learnt.claims or learnt.tallies
    return _FORKS if trial.later or depends_on_the_path else found


# --- No call changes a constant


def frozen[T](thing: T) -> T:
    """From now on, nothing in it may change."""
    for part in held_by(thing) if now.is_symbolic else ():
        now.run.writes.forget(part)
        if isinstance(part, Mutable):
            part.freeze()
    return thing


def held_by(*things: object, stop_at: Container[type] = ()) -> list[object]:
    """These objects and containers, and all that they may hold outside of some classes."""
    found: dict[int, object] = {}
    waiting = list(things)
    while waiting:
        thing = waiting.pop()
        if thing is not None and type(thing) not in KINDS and id(thing) not in found:
            found[id(thing)] = thing
            waiting += () if type(thing) in stop_at else parts_in(thing)
    return list(found.values())


def parts_in(thing: Any) -> Iterable[object]:
    """What an object or a container holds directly."""
    kind = type(thing)
    if kind is Choice:
        return [option for _, option in cases_of(thing)]
    if kind is FunctionType:
        return _closed_in(thing)
    if kind is PerNodeDict:
        return [thing.rows]
    if kind is MethodType:
        return [thing.__self__]
    if isinstance(thing, list | tuple):
        return thing
    if kind is dict:
        return list(thing.values())
    if isinstance(thing, Trusted | type | enum.Enum | lists.Items) or is_python(kind.__module__):
        return ()
    return fields_of(thing).values()


def _closed_in(function: FunctionType) -> list[object]:
    cells = [cell.cell_contents for cell in function.__closure__ or ()]
    return [*cells, function.__defaults__, function.__kwdefaults__]


# --- Classes and contents


def alike(a: Any, b: Any) -> bool:
    """Whether two constants have the same classes and contents."""
    if a is b:
        return True
    if Choice in (type(a), type(b)):
        pairs = [(all_of(c, d), x, y) for c, x in cases_of(a) for d, y in cases_of(b)]
        return all_of(*[implies(c, alike(x, y)) for c, x, y in pairs if c is not False])
    kind, other = (x.stands_for if type(x) in _EXACT_MODELS else type(x) for x in (a, b))
    if kind is not other:
        return False
    if kind in (int, bool, bytes, str, MethodType, BuiltinMethodType):
        return same(a, b)  # methods are equal only if they have the very same owner
    if kind in (set, frozenset):  # a model has no two keys that are equal, like 1 and True
        are_plain = type(a) is type(b) is kind
        return same(a, b) if not are_plain else a == b and all(_is_among(x, b) for x in a)
    if kind in _PER_NODE:
        return _alike_for_each_node(a, b)
    mine = _state_of(a, kind)
    theirs = _state_of(b, kind)
    if mine is None or theirs is None or len(mine) != len(theirs):
        return False
    return all_of(*map(alike, mine, theirs))


def _is_among(item: object, items: Iterable[object]) -> bool:
    return any(item == each and alike(item, each) for each in items)


def _state_of(thing: Any, kind: type) -> Sequence[object] | None:
    """All that code can see of an object, apart from its class. None if that is not known."""
    if kind in (list, deque, *_VIEWS) or issubclass(kind, tuple):
        has_more = fields_of(thing) if isinstance(thing, tuple) else lists.is_open(thing)
        return None if has_more else [maxlen_of(thing), *list(thing)]
    if kind is range:  # all empty ones are equal
        return thing.start, thing.stop, thing.step
    if kind is float:  # zero has a sign, and `in` finds a NaN only by its identity
        return None if math.isnan(thing) else [thing.hex()]
    if kind is dict:
        return [_has_order(thing), *dicts.entries_of(thing)]
    if kind is Text:  # no path knows more of it
        return [thing._is_filled]
    if kind is UnionType:
        return get_args(thing)
    if hooks.program.is_imported(thing):
        return None  # `x is _FRESH` tells it from any other object with the same content
    if kind is FunctionType:
        return [thing.__code__, *_closed_in(thing)]
    if is_python(kind.__module__) or issubclass(kind, Symbolic | enum.Enum):
        return None
    return list(fields_of(thing).items())


def _has_order(table: object) -> bool:
    """Whether the code iterates over a dict in the order of its entries."""
    return not isinstance(table, dicts.Dict) or table.has_order() or len(table.entries) < 2


def _alike_for_each_node(a: PerNodeContainer, b: PerNodeContainer) -> bool:
    """One watched node is arbitrary, so this covers the unseen ones (`values/clusters.py`)."""
    if a.rows.cluster.role != b.rows.cluster.role or len(a.rows.extra) != len(b.rows.extra):
        return False
    if isinstance(a, PerNodeList) and isinstance(b, PerNodeList) and a.descends is not b.descends:
        return False
    rows = zip(a.rows.watched + a.rows.extra, b.rows.watched + b.rows.extra, strict=True)
    return all_of(*[all_of(c == d, implies(c, alike(x, y))) for (c, x), (d, y) in rows])


# --- Identities


class _Pair(NamedTuple):
    """Two objects at the same place. Holding them keeps their ids in use."""

    real: object
    assumed: object


class Sharing:
    """Pairs each real object with the one that the template has at its place.

    If that pairing is one-to-one, and pairs each global with itself, `is` gives the same answers on
    both sides. An object is exempt only where `code/comparisons.py` refuses that question.
    """

    def __init__(self) -> None:
        self._by_assumed: dict[int, _Pair] = {}
        self._by_real: dict[int, _Pair] = {}

    def agrees(self, real: Any, assumed: Any) -> bool:
        """For constants that are `alike`: whether they agree with all earlier pairs."""
        if all(isinstance(each, _NEED_NO_PAIR) for _, each in cases_of(assumed)):
            return True
        if type(real) is Choice or type(assumed) is Choice:
            if real is assumed:
                return all(self.agrees(each, each) for _, each in cases_of(real))
            return self.agrees(resolve(real), resolve(assumed))
        if not isinstance(assumed, tuple):  # a path refuses `is` between equal tuples
            if id(assumed) in self._by_assumed:
                return self._by_assumed[id(assumed)].real is real
            pair = self._by_assumed[id(assumed)] = _Pair(real, assumed)
            has_two_partners = self._by_real.setdefault(id(real), pair) is not pair
            if has_two_partners and not _may_be_copied(real):
                return False
            if hooks.program.is_imported(assumed):
                return real is assumed
        return all(map(self.agrees, _visible_in(real), _visible_in(assumed)))


def _may_be_copied(thing: object) -> bool:
    """Whether a path refuses each question that would tell an object from its copy."""
    values = (Symbolic, list, deque, set, frozenset, dict, range, MethodType)
    return isinstance(thing, values) or is_dataclass(thing)


def _visible_in(thing: Any) -> Iterable[object]:
    kind = getattr(type(thing), "stands_for", None)
    if isinstance(thing, PerNodeContainer):
        return [item for _, item in thing.rows.watched + thing.rows.extra]
    if isinstance(thing, dicts.Dict):
        return [item for _, item in thing.entries.values()]
    if isinstance(thing, lists.List) and not lists.is_open(thing):
        return list(thing)
    return () if kind else parts_in(thing)
