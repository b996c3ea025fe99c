"""A model of a dict from node ids to values, in a cluster of any size.

An example is a leader's progress for each follower. The model holds `Rows`: the entries of the
watched nodes, and the number of unseen nodes that have one. The code may read, set and remove the
entry of a watched node, such as the sender of a message.

Setting or removing one unseen node's entry is refused, because the model could not remember that
change. So is reading it, unless the obligation supplies an arbitrary value (`of_unseen`).
"""

from collections.abc import Callable, Collection
from dataclasses import replace
from itertools import chain
from typing import ClassVar, Self, cast

from ionian.model_check.prove_code.values.choices import (
    Case,
    as_int,
    resolve,
    type_of,
)
from ionian.model_check.prove_code.values.containers import (
    OfAllNodes,
)
from ionian.model_check.prove_code.values.dicts import Dict, entries_of
from ionian.model_check.prove_code.values.per_node_containers import (
    PerNodeContainer,
    PerNodeFrozenSet,
)
from ionian.model_check.prove_code.values.rows import (
    Rows,
    refuse,
)

_MISSING = object()


class PerNodeDict(PerNodeContainer):
    """A dict from ids. The rows have its values; an extra row is a key whose value is unknown."""

    __slots__ = ("of_unseen",)
    stands_for = dict

    def __init__(self, rows: Rows, of_unseen: Callable[[int], object] | None = None) -> None:
        super().__init__(rows)
        self.of_unseen = of_unseen
        """Makes an arbitrary value, which the code may only read."""

    def yielded(self) -> Rows:
        """The keys, which are what a loop over a dict gets."""
        return self.rows.by_node(lambda node, _: node)

    def with_values(self) -> Rows:
        """The rows of the values. Refuses if the value of some key is unknown."""
        if self.rows.extra:
            refuse("a value of this dict")
        return self.rows

    def watched_entries(self) -> list[tuple[int, Case[object]]]:
        """The watched nodes' entries, for a claim about each entry."""
        entries = zip(self.rows.cluster, self.with_values().in_focus().watched, strict=True)
        return [(node, case) for node, case in entries if case[0] is not False]

    def _place(self, key: object) -> int | None:
        """The position of a key among the watched nodes, or None. This may fork."""
        places = [i for i, node in enumerate(self.rows.cluster) if key is node]
        return next(chain(places, (i for i, n in enumerate(self.rows.cluster) if key == n)), None)

    def get(self, key: object, default: object = None) -> object:
        if not self.has(key):
            return default
        place = self._place(key)
        if place is not None:
            return self.with_values().watched[place][1]
        if self.of_unseen is None:
            refuse("looking up a node that the call does not name")
        return self.of_unseen(as_int(key))

    def __getitem__(self, key: object) -> object:
        found = self.get(key, _MISSING)
        if found is _MISSING:
            raise KeyError(key)
        return found

    def __setitem__(self, key: object, value: object) -> None:
        place = self._place(key) if type_of(key) is int else None
        if place is None or not self.rows.cluster.present[place]:
            refuse("setting the value of a node that the call does not name")
        watched = list(self.with_values().watched)
        watched[place] = True, value
        self._become(replace(self.rows, watched=tuple(watched)))

    def setdefault(self, key: object, default: object = None) -> object:
        if not self.has(key):
            self[key] = default
        return self[key]

    def pop(self, key: object, default: object = _MISSING) -> object:
        if not self.has(key):
            return self[key] if default is _MISSING else default
        place = self._place(key)
        if place is None:
            refuse("removing a node that the call does not name")
        watched = list(self.with_values().watched)
        _, value = watched[place]
        watched[place] = False, value
        self._become(replace(self.rows, watched=tuple(watched)))
        return value

    def __delitem__(self, key: object) -> None:
        self.pop(key)

    def copy(self) -> PerNodeDict:
        return PerNodeDict(self.rows, self.of_unseen)

    def update(self, other: object, /) -> None:
        if type(resolve(other)) not in (Dict, dict):
            refuse("updating a dict of nodes with anything but a few entries")
        for key, (present, value) in entries_of(cast("dict[object, object]", resolve(other))):
            if present:
                self[key] = value

    def __ior__(self, other: object) -> Self:
        self.update(other)
        return self

    def __or__(self, other: object) -> PerNodeDict:
        union = self.copy()
        union.update(other)
        return union

    def __ror__(self, other: object) -> PerNodeDict:
        if type(other) not in (Dict, dict):
            refuse("this `|`")
        union = self.copy()
        for key, (present, value) in entries_of(cast("dict[object, object]", other)):
            if present and not self.has(key):
                union[key] = value
        return union

    def keys(self) -> PerNodeKeys:
        return PerNodeKeys(self, lambda node, _: node)

    def values(self) -> PerNodeView:
        return PerNodeView(self, lambda _, value: value)

    def items(self) -> PerNodeView:
        return PerNodeView(self, lambda node, value: (node, value))


class PerNodeView(PerNodeContainer):
    """A view of a dict. As in Python, it shows later changes."""

    __slots__ = ("of", "pick")
    stands_for: ClassVar[type] = Collection

    def __init__(self, of: PerNodeDict, pick: Callable[[int, object], object]) -> None:
        OfAllNodes.__init__(self)
        self.of = of
        self.pick = pick

    @property
    def rows(self) -> Rows:  # type: ignore[override]  # nothing sets those of a view
        """The rows of the dict."""
        return self.of.with_values().by_node(self.pick)

    def version(self) -> object:
        """The version of the dict."""
        return self.of.rows


class PerNodeKeys(PerNodeView, PerNodeFrozenSet):
    """`dict.keys()`."""

    __slots__ = ()
    stands_for: ClassVar[type] = type({}.keys())
