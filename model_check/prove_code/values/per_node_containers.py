"""Tuples, lists and sets with an item for each of some nodes, in a cluster of any size.

Examples are `config.voters`, a set of votes, and `[p.match_index for p in followers]`. Each holds
`Rows`: the items of the watched nodes, and the number of unseen nodes that have one. This file
gives them Python's methods and operators; `clusters.py` says why a few watched nodes suffice.

The order of the items is unknown. So the code may count, filter, map and sort them, and look a node
up. It may ask for a position only in a sorted list, as Raft does to find the index that a majority
has reached, or if the proof is for a fixed number of nodes (a *bounded* cluster).
"""

from collections.abc import Callable, Collection, Iterable, Iterator
from dataclasses import replace
from itertools import compress
from typing import ClassVar, NoReturn, Self, cast

from ionian.model_check.prove_code.values.choices import (
    Case,
    as_int,
    is_int,
    one_of,
    resolve,
    same,
    type_of,
)
from ionian.model_check.prove_code.values.clusters import Cluster, Subset, is_zero
from ionian.model_check.prove_code.values.containers import (
    OfAllNodes,
    iterated,
    of_another_class,
    taken_for,
)
from ionian.model_check.prove_code.values.dicts import Dict
from ionian.model_check.prove_code.values.lists import List, length, sorted_list
from ionian.model_check.prove_code.values.rows import (
    Rows,
    as_set,
    combined,
    concatenated,
    demand,
    go_through_all_nodes,
    refuse,
)
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.tables import (
    Set,
    SetLike,
    elements_of,
    members_of,
    partly_read,
)
from ionian.model_check.prove_code.values.terms import (
    Int,
    all_of,
    any_of,
    flag,
    greatest,
    ite,
    least,
    lift,
    not_,
    variable,
)


class PerNodeContainer(OfAllNodes):
    """What all these containers share."""

    __slots__ = ("rows",)
    parts: ClassVar[tuple[str, ...]] = ("rows",)

    def __init__(self, rows: Rows) -> None:
        super().__init__()
        self.rows = rows

    def yielded(self) -> Rows:
        """The rows that a loop iterates over."""
        return self.rows

    def version(self) -> object:
        """A value that differs after each change."""
        return self.rows

    def watched_items(self) -> list[Case[object]]:
        """The watched nodes' items, for a claim about each item."""
        return self.yielded().in_focus().cases()

    def unseen_items(self) -> int:
        """The number of items that are only counted: those of unseen nodes, and further copies."""
        return self.rows.unseen + self.rows.repeats

    def size(self) -> int:
        """`len(self)`. The path may note the counted nodes as a quorum (`Rows.count`)."""
        return self.rows.count()

    def is_filled(self) -> bool:
        """Whether it has an item."""
        return self.rows.size() > 0

    def has(self, item: object) -> bool:
        """`item in self`, without a fork."""
        return self.yielded().of_ids().has_id(item)

    def __bool__(self) -> bool:
        return bool(self.is_filled())

    def _present_items(self) -> list[object]:
        if self.rows.repeats > 0:
            raise Undecided(
                "this use of a sequence that may repeat an id many times is not modelled"
            )
        return [item for present, item in self.watched_items() if present]

    def __iter__(self) -> Iterator[object]:
        """Only a bounded cluster can list its items. They then come in every order."""
        if not self.rows.cluster.is_bounded:
            refuse(f"this use of a {self.stands_for.__name__} of nodes")
        version = self.version()
        waiting = self._present_items()
        while waiting:
            yield waiting.pop(resolve(one_of("next item", *range(len(waiting)))))
            if self.version() is not version:
                raise Undecided("a container changes while an iterator reads it")

    def __eq__(self, other: object) -> bool:
        other = resolve(other)
        if other is not self:
            is_few = isinstance(other, tuple | List | SetLike | Dict)
            demand(is_few and self.rows.size() != length(other), "this `==`")
        return other is self

    def __ne__(self, other: object) -> bool:
        return not_(self == other)

    __hash__ = OfAllNodes.__hash__

    def _rows_of(self, given: object) -> Rows:
        """The other operand as rows. The items of an ordinary container belong to no node."""
        other = resolve(given)
        cluster = self.rows.cluster
        if not isinstance(other, PerNodeContainer):
            items = elements_of(cast("Iterable[object]", other))
            return Rows(cluster, ((False, None),) * len(cluster), 0, tuple(items))
        if other.rows.cluster.role != cluster.role:
            refuse("this operation on the nodes of two roles")
        return other.yielded()

    def _become(self, rows: Rows) -> None:
        self.changes()
        self.rows = rows

    def clear(self) -> None:
        """As in Python. So are the methods without a docstring below."""
        self._become(Rows(self.rows.cluster, tuple((False, x) for _, x in self.rows.watched), 0))


class PerNodeTuple(PerNodeContainer):
    """A tuple in an unknown order. So two with the same ids may still be unequal."""

    __slots__ = ()
    stands_for: ClassVar[type] = tuple

    def __add__(self, other: object) -> Self:
        if type_of(other) is not self.stands_for:
            refuse("this `+`")
        other = resolve(other)
        if isinstance(other, PerNodeContainer):
            return type(self)(concatenated(self.rows, self._rows_of(other)))
        extra = (*self.rows.extra, *[(True, item) for item in iterated(other)])
        return type(self)(replace(self.rows, extra=extra))

    __radd__ = __add__

    def count(self, node: object) -> int:
        """How often a watched id occurs. If it occurs twice, the result is any number from 2."""
        rows = self.rows.of_ids()
        demand(is_int(node) and not_(rows.cluster.hides(node)), "counting this value")
        found = sum(all_of(present, same(item, node)) for present, item in rows.cases())
        if is_zero(rows.repeats):
            return found
        # A comprehension may make no input, and each of its branches must get the same name.
        further = variable(Int, f"<copies {lift(node).get_id()} {lift(rows.repeats).get_id()}>")
        return found + ite(all_of(found > 1, further > 0), further, 0)

    def __getitem__(self, index: object) -> object:
        if not self.rows.cluster.is_bounded:
            refuse("`[]` of a symbolic tuple")
        return tuple(iter(self))[cast("int", index)]

    def __eq__(self, given: object) -> bool:
        other = resolve(given)
        if type_of(other) is not self.stands_for:
            return of_another_class(other)
        if other is self:
            return True
        size = size_of(cast("Collection[object]", other))
        are_as_long = self.rows.size() == size
        if is_zero(size):
            return are_as_long
        nodes = as_set(self.rows).subset()
        others = as_set(self._rows_of(other)).subset()
        have_one_order = (size == 1) is True or any_of(size <= 1, not_(flag("orders differ")))
        now.run.wish(lambda _: [have_one_order])
        return all_of(are_as_long, nodes.equals(others), have_one_order)

    __hash__ = PerNodeContainer.__hash__


class Ends:
    """The order of a list of which only the first and the last item can be read."""

    def __init__(self, first: Callable[[], object], last: Callable[[], object]) -> None:
        self.first = first
        self.last = last


class PerNodeList(PerNodeTuple):
    """A list. Once it is sorted, its positions are modelled."""

    __slots__ = ("descends",)
    parts = ("rows", "descends")
    stands_for = list

    def __init__(self, rows: Rows) -> None:
        super().__init__(rows)
        self.descends: bool | Ends | None = None
        """For sorted numbers, whether they descend. None if the list is not sorted."""

    def __iadd__(self, other: object) -> Self:
        self._become((self + other).rows)
        self.descends = None
        return self

    def copy(self) -> PerNodeList:
        return PerNodeList(self.rows)

    def extend(self, items: object) -> None:
        self.__iadd__(
            PerNodeList(items.yielded()) if isinstance(items, PerNodeContainer) else items
        )

    def append(self, item: object) -> None:
        self.__iadd__([item])

    def sort(self, descends: bool | Ends) -> None:
        """Record that the list is sorted. No item moves, since rows have no order.

        The code's calls come through `code/per_node_calls.py`, which evaluates their keys.
        """
        self._become(replace(self.rows))  # an iterator must see a new version
        self.descends = descends

    def __getitem__(self, index: object) -> object:
        """An item or a prefix of the list.

        Among sorted numbers, the item with k others above it is a new input, with two facts that
        hold of the real one: more than k items reach it, and at most k watched items exceed it.
        """
        if type(index) is slice and index.start is index.stop is index.step is None:
            return self.copy()
        is_a_prefix = type(index) is slice and index.start is None and index.step is None
        if (
            self.descends is not None
            and is_a_prefix
            and is_int(stop := getattr(index, "stop", None))
        ):
            return SortedPrefix(self, stop)
        if self.descends is None or not is_int(index):
            return self._listed()[index]
        go_through_all_nodes()
        size = self.rows.size()
        index = index + size if index < 0 else index
        if not all_of(index >= 0, index < size):
            raise IndexError("list index out of range")
        if isinstance(ends := self.descends, Ends):
            if index == size - 1:
                return ends.last()
            return ends.first() if index == 0 else refuse("this position among sorted records")
        above = index if self.descends else size - 1 - index
        value = now.run.new("sorted item", int)
        reaching = self.rows.each(None, lambda item: as_int(item) >= value).count()
        exceeding = sum(
            all_of(present, as_int(item) > value) for present, item in self.rows.cases()
        )
        now.run.define(all_of(exceeding <= above, above < reaching))
        return value

    def _listed(self) -> List:
        if not self.rows.cluster.is_bounded or isinstance(self.descends, Ends):
            refuse("a position in a list of nodes")
        if self.descends is None:
            return List(list(iter(self)))
        return sorted_list(self._present_items(), reverse=self.descends)


class SortedPrefix(OfAllNodes):
    """The first items of a sorted list, such as the result of `heapq.nlargest`."""

    __slots__ = ("_size", "_whole")
    stands_for = list

    def __init__(self, whole: PerNodeList, stop: int) -> None:
        super().__init__()
        if isinstance(whole.descends, Ends):
            refuse("a slice of sorted records")
        self._whole = PerNodeList(whole.rows)
        size = whole.rows.size()
        self._whole.descends = whole.descends
        self._size = ite(stop < 0, greatest(size + stop, 0), least(stop, size))

    def size(self) -> int:
        """The number of its items."""
        return self._size

    def __getitem__(self, index: object) -> object:
        place = as_int(index)
        place = place + self._size if place < 0 else place
        if not all_of(place >= 0, place < self._size):
            raise IndexError("list index out of range")
        return self._whole[place]

    def extreme(self, is_max: bool) -> object:
        """`max` or `min`."""
        if self._size == 0:
            raise ValueError("an empty sequence has no extreme")
        return self[0 if is_max is self._whole.descends else -1]


class PerNodeFrozenSet(PerNodeContainer):
    """A frozenset of ids."""

    __slots__ = ()
    stands_for: ClassVar[type] = frozenset

    def _other(self, given: object) -> Rows:
        if not isinstance(resolve(given), PerNodeFrozenSet | SetLike):
            refuse("this operation on sets")
        return as_set(self._rows_of(given))

    def _set_of(self, items: object) -> PerNodeSet:
        return PerNodeSet(as_set(self._rows_of(items)))

    def _made(
        self, left: object, right: object, connect: Callable[[bool, bool], bool]
    ) -> PerNodeContainer:
        is_frozen = type_of(left) is frozenset and type_of(right) in (set, frozenset)
        kind = PerNodeFrozenSet if is_frozen else PerNodeSet
        return kind(combined(connect, self._other(left), self._other(right)))

    def __and__(self, other: object) -> PerNodeContainer:
        return self._made(self, other, all_of)

    def __rand__(self, other: object) -> PerNodeContainer:
        return self._made(other, self, all_of)

    def __sub__(self, other: object) -> PerNodeContainer:
        return self._made(self, other, lambda a, b: all_of(a, not_(b)))

    def __rsub__(self, other: object) -> PerNodeContainer:
        return self._made(other, self, lambda a, b: all_of(a, not_(b)))

    def __le__(self, other: object) -> bool:
        return not_((self - other).is_filled())

    def __ge__(self, other: object) -> bool:
        return not_(self.__rsub__(other).is_filled())

    def __eq__(self, other: object) -> bool:
        return self.yielded().subset().equals(self._other(other).subset())

    __hash__ = PerNodeContainer.__hash__

    def __lt__(self, other: object) -> bool:
        return all_of(self <= other, self != other)

    def __gt__(self, other: object) -> bool:
        return all_of(self >= other, self != other)

    def copy(self) -> PerNodeContainer:
        return self.union()

    def union(self, *others: object) -> PerNodeContainer:
        result = self._made(self, Set({}), any_of)
        for other in others:
            result = self._made(result, self._set_of(other), any_of)
        return result

    def intersection(self, other: object) -> PerNodeContainer:
        return self & self._set_of(partly_read(other))

    def difference(self, other: object) -> PerNodeContainer:
        return type(self)(self.rows) - self._set_of(other)  # an iterator may change this set

    def isdisjoint(self, other: object) -> bool:
        return not_(self.intersection(other).is_filled())

    def issuperset(self, other: object) -> bool:
        return self >= self._set_of(partly_read(other))

    def issubset(self, other: object) -> bool:
        return self <= self._set_of(partly_read(other))

    def __or__(self, other: object) -> OfAllNodes:
        if isinstance(other, PerNodeSet) and other.rows.cluster.role != self.rows.cluster.role:
            return Union(self.yielded(), other.yielded())
        return self._made(self, other, any_of)

    def __ror__(self, other: object) -> PerNodeContainer:
        return self._made(other, self, any_of)


class PerNodeSet(PerNodeFrozenSet):
    """A set of ids."""

    __slots__ = ()
    stands_for = set

    def _in_place(self, result: object, operand: object) -> Self:
        # With the keys of a dict, Python would make a new set.
        if type(result) is not PerNodeSet or type_of(operand) not in (set, frozenset):
            refuse("this change of a set")
        self._become(result.rows)
        return self

    def __ior__(self, other: object) -> Self:
        return self._in_place(self | other, other)

    def __iand__(self, other: object) -> Self:
        return self._in_place(self & other, other)

    def __isub__(self, other: object) -> Self:
        return self._in_place(self - other, other)

    def update(self, items: object) -> None:
        self.__ior__(taken_for(self, lambda: self._set_of(items), items))

    def add(self, node: object) -> None:
        self._become(as_set(replace(self.rows, extra=((True, node),))))

    def discard(self, node: object) -> None:
        self._become((self - Set(members_of([node]))).rows)

    def remove(self, node: object) -> None:
        if not self.has(node):
            raise KeyError(node)
        self.discard(node)


class Union(OfAllNodes):
    """A set with the nodes of several roles. The code may only look a node up."""

    __slots__ = ("groups",)
    stands_for = Collection

    def __init__(self, *groups: Rows) -> None:
        super().__init__()
        self.groups = groups

    def __or__(self, other: object) -> Union:
        if not isinstance(other, PerNodeSet):
            refuse("this operation on sets")
        return Union(*self.groups, other.rows)

    def __ior__(self, other: object) -> NoReturn:
        refuse("this change of a set")

    def has(self, item: object) -> bool:
        """`item in self`, without a fork."""
        return any_of(*[rows.has_id(item) for rows in self.groups])


def size_of(values: Collection[object]) -> int:
    """`len(values)`, for a claim. It does not count as a quorum."""
    found: object = values
    return found.rows.size() if isinstance(found, PerNodeContainer) else length(values)


def all_members(ids: tuple[int, ...]) -> tuple[int, ...]:
    """The ids as the code gets them."""
    if not isinstance(ids, Cluster):
        return ids
    return cast("tuple[int, ...]", PerNodeTuple(Rows.of_members(ids)))


def ids_in(ids: tuple[int, ...], nodes: Subset) -> tuple[int, ...]:
    """The ids of some nodes, as the code gets them."""
    if not isinstance(ids, Cluster):
        return tuple(compress(ids, nodes.flags))
    return cast("tuple[int, ...]", PerNodeTuple(Rows.of_subset(ids, nodes)))
