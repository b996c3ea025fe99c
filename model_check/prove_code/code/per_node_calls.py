"""The built-in functions, on containers with an item for each node of a cluster of any size.

`sum`, `any` and `all` reduce to counting the nodes that pass a test: a flag for each watched node,
plus an arbitrary number of unseen ones.

`max` and `min` must return an item, such as the promise with the highest ballot, and only watched
nodes have items. So a cluster may have a *spare* watched node, which the call does not name. The
path assumes that the extreme item belongs to that node or to the first one. No real run is lost,
because the spare can be chosen to be the node that has it. That choice can be made only once on a
path.

The functions from `fills` on handle an ordinary container that a loop or an `extend` fills with an
item for each node.
"""

import operator
from collections.abc import Callable
from dataclasses import fields, replace
from functools import partial
from itertools import combinations
from typing import Any

from ionian.model_check.prove_code.code.allowed_classes import is_own
from ionian.model_check.prove_code.code.merging import merged
from ionian.model_check.prove_code.code.node_generators import reads_any_number_of_nodes, started
from ionian.model_check.prove_code.values.choices import (
    as_int,
    one_of,
    resolve,
    same,
    truth,
    type_of,
)
from ionian.model_check.prove_code.values.containers import taken_for
from ionian.model_check.prove_code.values.dicts import Dict, dict_of
from ionian.model_check.prove_code.values.lists import List
from ionian.model_check.prove_code.values.outboxes import Outbox
from ionian.model_check.prove_code.values.per_node_containers import (
    Ends,
    PerNodeContainer,
    PerNodeFrozenSet,
    PerNodeList,
    PerNodeSet,
    PerNodeTuple,
)
from ionian.model_check.prove_code.values.per_node_dicts import PerNodeDict
from ionian.model_check.prove_code.values.records import is_record
from ionian.model_check.prove_code.values.rows import Rows, as_set, demand, refuse
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.streams import Stream
from ionian.model_check.prove_code.values.tables import Set
from ionian.model_check.prove_code.values.terms import Int, Opaque, all_of, any_of, implies, not_

_HOLDER = "node with the extreme"


def is_per_node(values: object) -> bool:
    """Whether this is a per-node container, or an unread iterator over one."""
    return (
        values.has_all_nodes() if type(values) is Stream else isinstance(values, PerNodeContainer)
    )


def rows_of(values: PerNodeContainer | Stream, reads_all: bool = False) -> Rows:
    """All items. This uses an iterator up."""
    return values.of_all_nodes(reads_all) if isinstance(values, Stream) else values.yielded()


def _sum(rows: Rows, start: int = 0) -> int:
    for present, item in rows.cases():
        counts = type_of(item) in (bool, int) and all_of(as_int(item) >= 0, as_int(item) <= 1)
        demand(implies(present, counts), "a sum of values other than 0 and 1")
    return start + rows.each(None, truth).count()


def _sorted(rows: Rows, *, key: object = None, reverse: object = False) -> PerNodeList:
    found = PerNodeList(rows)
    sort(found, key=key, reverse=reverse)
    return found


def sort(items: PerNodeList, *, key: object = None, reverse: object = False) -> None:
    """`list.sort`. For records or with a key, only the two ends of the result are known."""
    rows = items.rows
    if type(reverse) is not bool:
        refuse("sorting in a direction that varies")
    if key is None and all(type_of(item) is int for _, item in rows.cases()):
        items.sort(reverse)
        return

    def end(is_max: bool) -> Callable[[], object]:
        return partial(_holder, rows, _winners(is_max, rows, key))

    items.sort(taken_for(items, lambda: Ends(end(reverse), end(not reverse)), end))


def _pair(item: object) -> tuple[object, object]:
    item = resolve(item)
    if type(item) is not tuple or len(item) != 2:
        refuse("this dict")
    return item


def _dict(rows: Rows) -> PerNodeDict:
    if rows.extra:
        refuse("this dict")
    rows.by_node(lambda _, item: _pair(item)[0]).of_ids()
    return PerNodeDict(rows.by_node(lambda _, item: _pair(item)[1]))


def _has_many_orders(arguments: tuple[Any, ...]) -> bool:
    """Whether the only argument is a comprehension over a set or a dict of a few nodes."""
    if [*map(type, arguments)] != [Stream] or now.path.loops.is_in_a_round:
        return False
    table = arguments[0].unread_table()
    return table is not None and not table.has_order() and len(table.cases()) > 1


def _dict_in_any_order(rows: Rows) -> dict[object, object]:
    """A dict comprehension within `view.py`, as one dict whose order is unknown.

    A view runs at each check. A fork on each order would multiply the paths each time.
    """
    entries = [(key, (has, v)) for has, item in rows.cases() for key, v in [_pair(item)]]
    for (a, (has, _)), (b, (has_too, _)) in combinations(entries, 2):
        if same(a, b) is True or now.run.may_be(all_of(has, has_too, same(a, b))):
            refuse("a dict comprehension that may give a key twice")
    now.run.approximate()
    return dict_of(entries)


def from_keys(rows: Rows, value: object) -> PerNodeDict:
    """`dict.fromkeys`."""
    keys = replace(rows, extra=(), repeats=0).of_ids()
    for present, key in rows.extra:
        keys = replace(keys, extra=(*keys.extra, (all_of(present, not_(keys.has_id(key))), key)))
    return PerNodeDict(keys.by_node(lambda *_: value))


def _winners(is_max: bool, rows: Rows, key: Any) -> list[bool]:
    """For each watched node: whether it has an item that no other one beats."""
    beats: Callable[..., object] = operator.gt if is_max else operator.lt
    classes: dict[str, type] = {}
    ranks = rows.each(lambda item: _ordered(item if key is None else key(item), classes))
    return [
        has is not False
        and all_of(
            has, *[implies(c, not_(merged(partial(beats, x, best)))) for c, x in ranks.cases()]
        )
        for has, best in ranks.watched
    ]


def _extreme(is_max: bool, rows: Rows, *, key: Any = None, **default: object) -> object:
    """`max` or `min` of the items of the nodes."""
    winners = partial(_winners, is_max, rows, key)
    if not default and rows.size() == 0:
        raise ValueError("an empty sequence has no extreme")
    if now.path.view.extremes is not None and not rows.extra:
        # A rebuild only compares the result with a field (`views/comparison.py`).
        result = Opaque()
        is_empty = not_(any_of(*[has for has, _ in rows.cases()]))
        cases = [(wins, item) for wins, (_, item) in zip(winners(), rows.watched, strict=True)]
        now.path.view.extremes[id(result)] = (
            result,
            cases + [(is_empty, x) for x in default.values()],
        )
        return result
    if rows.size() == 0:
        return default["default"]
    if not _can_watch_a_holder(rows):
        return _sorted(rows, key=key, reverse=is_max)[0]
    return _holder(rows, winners())


def _can_watch_a_holder(rows: Rows) -> bool:
    has_a_spare = rows.cluster.has_a_spare and not now.path.has_drawn(_HOLDER)
    return not rows.extra and (has_a_spare or rows.cluster.is_bounded)


def _holder(rows: Rows, wins: list[bool]) -> object:
    """Some node has the extreme item. The spare watched node is chosen to be that one."""
    if not _can_watch_a_holder(rows):
        refuse("picking this extreme item")
    cluster = rows.cluster
    now.run.settle()
    now.run.approximate()
    place = resolve(one_of(_HOLDER, *range(len(cluster) if cluster.is_bounded else 2)))
    now.run.assume(wins[place])
    return rows.watched[place][1]


def _ordered(value: Any, classes: dict[str, type], place: str = "") -> object:
    """An item that none beats is the extreme one only in a total order.

    `classes` has the class at each place within the items so far. Python orders no two classes.
    """
    value = resolve(value)
    kind = tuple if isinstance(value, tuple) else type(value)
    if kind is not tuple and is_record(value) and has_a_written_order(kind):
        value = tuple(getattr(value, f.name) for f in fields(value) if f.compare)
    if isinstance(value, tuple):
        if classes.setdefault(place, kind) is not kind:
            refuse("the order of records of several classes")
        return tuple(_ordered(part, classes, f"{place}.{i}") for i, part in enumerate(value))
    if type_of(value) not in (int, bytes):
        refuse("the order of values other than numbers, bytes and ordered records")
    return value


def has_a_written_order(cls: Any) -> bool:
    """Whether a dataclass compares as the tuple of its fields."""
    methods = [getattr(cls, name) for name in ("__lt__", "__gt__", "__eq__")]
    return cls.__dataclass_params__.order and not any(map(is_own, methods))


MODELS: dict[object, Callable[..., Any]] = {
    tuple: PerNodeTuple,
    list: PerNodeList,
    set: lambda rows: PerNodeSet(as_set(rows)),
    frozenset: lambda rows: PerNodeFrozenSet(as_set(rows)),
    dict: _dict,
    max: partial(_extreme, True),
    min: partial(_extreme, False),
    sum: _sum,
    sorted: _sorted,
    any: lambda rows: rows.each(None, truth).size() > 0,
    all: lambda rows: rows.each(None, lambda item: not_(truth(item))).size() == 0,
}


def with_per_node_containers(
    plain: object, model: Callable[..., Any], callee: Callable[[Any], Any]
) -> Callable[..., Any]:
    """The model of a built-in function, extended to a per-node container as first argument."""
    if plain not in MODELS:
        return model

    def call(*arguments: Any, **named: object) -> Any:
        if len(arguments) == 1:
            arguments = (resolve(arguments[0]),)
            if plain is not sum:  # it has a rule of its own for generators
                started(*arguments)
        rows = None
        if plain in (max, min) and now.path.view.is_running and Stream in map(type, arguments[:1]):
            rows = arguments[0].of_a_table()  # a builder would fork on each order, at each check
        if plain is dict and now.path.view.is_running and not named and _has_many_orders(arguments):
            return _dict_in_any_order(arguments[0].of_a_table())
        if rows is None and not (arguments and is_per_node(arguments[0])):
            return model(*arguments, **named)
        if plain is dict and type(arguments[0]) is PerNodeDict:
            arguments = (arguments[0].items(),)
        if named.get("key") is not None:
            named["key"] = callee(named["key"])
        rows = rows or rows_of(arguments[0], reads_all=plain not in (any, all))
        return MODELS[plain](rows, *arguments[1:], **named)

    return call


def fills(into: object, source: object, kind: str, is_alone: bool = True) -> bool:
    """Whether a loop fills an ordinary container or a count from the nodes, as `collected` needs.

    A loop with several containers reads its source once for each, so that must be no iterator.
    """
    if not is_alone and type(resolve(source)) is Stream:
        return False
    kinds = {"list": (List,), "set": (Set,), "dict": (Dict,), "int": (int, Int)}
    return type(into) in kinds[kind] and is_per_node(started(resolve(source)))


def collected(
    into: List | Set | Dict | int,
    source: PerNodeContainer | Stream,
    round_for: Callable[[Any], Any],
    may_skip: bool,
) -> PerNodeContainer | int:
    """The container or the count after a loop whose iterations each add an item."""

    def rows() -> Rows:
        found = rows_of(resolve(source), reads_all=True)
        return found.each(lambda x: round_for(x)[0], round_for if may_skip else None)

    return _grown(into, rows) if isinstance(into, List | Set | Dict) else _sum(rows(), into)


def grown(into: object, how: str, source: object) -> PerNodeContainer | None:
    """`+=`, `|=`, `extend` or `update` of a plain container with a per-node one. Else None."""
    additions = {List: ("Add", "Extend"), Set: ("BitOr", "Update"), Dict: ("BitOr", "Update")}
    if not isinstance(into, List | Set | Dict) or how not in additions.get(type(into), ()):
        return None
    more: Any = resolve(source) if how == "BitOr" else started(resolve(source))
    if not is_per_node(more) or (how == "BitOr" and type_of(more) is not type_of(into)):
        return None
    if type(into) is Dict and type(more) is PerNodeDict:
        more = more.items()
    return _grown(into, lambda: rows_of(more, reads_all=True))


def listed_for(container: object, items: object) -> object:
    """Reduces `container.extend(x for ...)` over the nodes to `container.extend([x for ...])`."""
    if type(items) is not Stream or not isinstance(container, Outbox | PerNodeList | PerNodeSet):
        return items

    def listed() -> object:
        if not reads_any_number_of_nodes(started(items)):
            return items
        return PerNodeList(rows_of(items, reads_all=True))

    return taken_for(container, listed, items)


def _grown(into: List | Set | Dict, read: Callable[[], Rows]) -> PerNodeContainer:
    """The result takes the place of the old container, which refuses each further use."""
    before = into.copy()
    into.changes()
    setattr(into, into.parts[0], Opaque())
    rows = read()
    if isinstance(before, Set):
        return PerNodeSet(as_set(rows)).union(before)
    return _dict(rows).__ror__(before) if isinstance(before, Dict) else PerNodeList(rows) + before
