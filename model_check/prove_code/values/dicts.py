"""Models of dicts, and of their `keys()`, `values()` and `items()`.

A `Dict` has a few possible keys. Each has a formula that says whether it is present, and a value.
So one path covers a dict of promises, whichever of three acceptors have answered. Keys may be
symbolic too: two of them may then be equal, but at most one of those is present.

An `OpenDict` represents a dict of any size, of which the obligation lists a few keys. It refuses
each use of another key, and each read of all keys, so no result depends on an unlisted entry.
"""

import inspect
from collections.abc import Callable, Collection, Mapping, Sequence
from typing import Self, cast

from ionian.model_check.prove_code.values.choices import (
    Case,
    cases_of,
    distinct,
    joined,
    resolve,
    same,
    type_of,
)
from ionian.model_check.prove_code.values.containers import (
    OfAllNodes,
    iterated,
    taken_for,
)
from ionian.model_check.prove_code.values.records import is_compared_by_parts, parts_of
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.tables import (
    DICT_KEYS,
    Members,
    SetLike,
    Table,
    are_equal_keys,
    has_member,
    item_of_key,
    members_of,
    stored_key,
    to_iterate,
)
from ionian.model_check.prove_code.values.terms import (
    KINDS,
    Bool,
    Int,
    Opaque,
    all_of,
    any_of,
    implies,
    ite,
    key_of,
    not_,
)

_MISSING = object()


class Dict(Table):
    """A dict whose `entries` map each possible key to a pair: whether it is present, its value."""

    __slots__ = ("entries", "is_ordered", "removals")
    parts = __slots__
    stands_for = dict

    def __init__(self, entries: dict[object, Case[object]], is_ordered: bool = True) -> None:
        super().__init__()
        self.entries = entries
        self.is_ordered = is_ordered
        self.removals = 0

    def cases(self) -> list[Case[object]]:
        """Each possible key, with the condition under which it is present."""
        return [(present, item_of_key(key)) for key, (present, _) in self.entries.items()]

    def has_order(self) -> bool:
        """The order is known if each key was certainly inserted after the previous one."""
        return self.is_ordered

    def version(self) -> object:
        """A value that tells an iterator whether the keys may have changed.

        The code may give a present key a new value, but must not remove it first.
        """
        keys = [(key, key_of(present)) for key, (present, _) in self.entries.items()]
        return keys, self.removals

    def changes(self) -> None:
        """Announce a change, and copy the entries, because a join may restore the old ones."""
        super().changes()
        self.entries = dict(self.entries)

    def _slot(self, key: object) -> object:
        return stored_key(key)

    def _matches(self, key: object) -> Members:
        """For each entry that may have this key: whether it has."""
        slot = self._slot(key)
        conditions = {k: all_of(c, are_equal_keys(slot, k)) for k, (c, _) in self.entries.items()}
        return {k: matches for k, matches in conditions.items() if matches is not False}

    def has(self, key: object) -> bool:
        """`key in self`, without a fork."""
        return has_member(members_of(self), key)

    def __contains__(self, key: object) -> bool:
        return bool(self.has(key))

    def __getitem__(self, key: object) -> object:
        found = self.get(key, _MISSING)
        if found is _MISSING:
            raise KeyError(key)
        return found

    def __setitem__(self, key: object, value: object) -> None:
        slot = self._slot(key)
        others = self._matches(key)
        was_present = others.pop(slot, False)
        self.changes()
        entries = self.entries
        kind = KINDS.get(type(value))
        if now.path.knows(was_present):
            entries[slot] = was_present, value
            return
        # A symbolic key may equal a key that is present under another name. That entry then gets
        # the value, and no new one is added.
        is_elsewhere = False
        for other, matches in others.items():
            present, old = entries[other]
            if kind in (Int, Bool) and KINDS.get(type(old)) is kind:
                entries[other] = present, ite(matches, value, old)
                is_elsewhere = any_of(is_elsewhere, matches)
            elif matches:
                entries[other] = present, value
                return
        if was_present is False:
            entries.pop(slot, None)  # a new key is the last one
        else:
            self.is_ordered = False
        entries[slot] = not_(is_elsewhere), value

    def __delitem__(self, key: object) -> None:
        self.pop(key)

    def get(self, key: object, default: object = None) -> object:
        """As for a dict. So are the methods below."""
        cases = [(matches, self.entries[k][1]) for k, matches in self._matches(key).items()]
        if not any_of(*[matches for matches, _ in cases]):
            return default
        if len(cases) == 1:
            return cases[0][1]
        found = joined(cases)
        return resolve(distinct(cases)) if type(found) is Opaque else found

    def pop(self, key: object, default: object = _MISSING) -> object:
        value = self[key] if default is _MISSING else self.get(key, default)
        self._remove(self._matches(key))
        return value

    def _remove(self, keys: Members) -> None:
        self.changes()
        self.removals += 1
        for key, goes in keys.items():
            present, value = self.entries[key]
            self.entries[key] = all_of(present, not_(goes)), value

    def setdefault(self, key: object, default: object = None) -> object:
        if key not in self:
            self[key] = default
        return self[key]

    def clear(self) -> None:
        self._remove(dict.fromkeys(self.entries, True))

    def update(self, other: object = (), /) -> None:
        source = other if isinstance(other, Dict) else _pairs_in  # to unpack a pair may raise
        for key, value in taken_for(self, lambda: _pairs_in(other), source):
            self[key] = value

    def __ior__(self, other: object) -> Self:
        self.update(other)
        return self

    def __or__(self, other: object) -> Dict:
        if isinstance(resolve(other), OfAllNodes):
            return cast("Dict", NotImplemented)
        if type_of(other) is not dict:
            raise Undecided(f"a dict is combined with a {type_of(other).__name__}")
        union = self.copy()
        union.update(other)
        return union

    def __ror__(self, other: object) -> Dict:
        return Dict({}) | other | self

    def copy(self) -> Dict:
        self.cases()  # an open dict refuses
        return Dict(self.entries, self.is_ordered)

    def keys(self) -> Keys:
        return Keys(self)

    def values(self) -> View:
        return View(self, lambda _, value: value)

    def items(self) -> View:
        return View(self, lambda key, value: (key, value))


def _pairs_in(source: object) -> list[tuple[object, object]]:
    source = resolve(source)
    is_a_dict = type(source) in (Dict, dict)
    if not is_a_dict and inspect.getattr_static(source, "keys", _MISSING) is not _MISSING:
        raise Undecided("a dict of another mapping is not modelled")
    pairs = cast("Dict", source).items() if is_a_dict else to_iterate(source)
    return [(key, value) for key, value in map(iterated, iterated(pairs))]


def _check_key(key: object) -> None:
    """Refuse a key of an open dict unless Python compares it by exactly its fields.

    If keys with different fields could be equal, any entry that is not listed might be meant.
    """
    for _, case in cases_of(key):
        if case is None or type(case) in KINDS:
            continue
        if not is_compared_by_parts(case):
            reason = f"a {type_of(case).__name__} as a key of a dict is not modelled"
            raise Undecided(reason, "use a tuple, or a frozen dataclass that compares all fields")
        for part in parts_of(case):
            _check_key(part)


class OpenDict(Dict):
    """A dict with any number of keys. The code may use only those that the obligation lists."""

    __slots__ = ("listed",)

    def __init__(self, entries: Sequence[tuple[object, Case[object]]]) -> None:
        super().__init__({position: case for position, (_, case) in enumerate(entries)})
        self.listed = [key for key, _ in entries]

    def cases(self) -> list[Case[object]]:
        """Refuse, because the keys are unbounded."""
        raise Undecided("a use of all keys of a dict of any size is not modelled")

    def _slot(self, key: object) -> int:
        _check_key(key)
        for position, listed in enumerate(self.listed):
            if same(listed, key):
                return position
        raise Undecided("this key of a dict of any size is not modelled")

    def has(self, key: object) -> bool:
        """`key in self`."""
        return self.entries[self._slot(key)][0]


class _OfDict(Table):
    """A view of a dict."""

    __slots__ = ("of",)

    def __init__(self, of: Dict) -> None:
        super().__init__()
        self.of = of

    def has_order(self) -> bool:
        """Whether the order of the underlying dict is known."""
        return self.of.has_order()

    def version(self) -> object:
        """The version of the underlying dict, whose changes a view shows."""
        return self.of.version()


class Keys(_OfDict, SetLike):
    """`dict.keys()`."""

    __slots__ = ()
    stands_for = DICT_KEYS

    def cases(self) -> list[Case[object]]:
        """Each possible key, with the condition under which it is present."""
        return self.of.cases()


class View(_OfDict):
    """`dict.values()` or `dict.items()`."""

    __slots__ = ("pick",)
    stands_for = Collection
    may_repeat_items = True

    def __init__(self, of: Dict, pick: Callable[[object, object], object]) -> None:
        super().__init__(of)
        self.pick = pick

    def cases(self) -> list[Case[object]]:
        """Each possible value or pair, with the condition under which it is present."""
        pairs = zip(self.of.cases(), self.of.entries.values(), strict=True)
        return [(present, self.pick(key, value)) for (present, key), (_, value) in pairs]


def dict_of[K, V](entries: list[tuple[K, Case[V]]]) -> dict[K, V]:
    """A dict with those entries that are present, in any order. Their keys must be distinct."""
    if now.run.is_symbolic:
        stored: dict[object, Case[object]] = {stored_key(key): case for key, case in entries}
        return cast("dict[K, V]", Dict(stored, is_ordered=False))
    return {key: value for key, (present, value) in entries if present}


def open_dict_of[K, V](entries: list[tuple[K, Case[V]]]) -> dict[K, V]:
    """A dict with these entries, whose keys are symbolic and distinct, and with any others."""
    if now.run.is_symbolic:
        return cast("dict[K, V]", OpenDict(entries))
    return dict_of(entries)


def entries_of[K, V](mapping: Mapping[K, V]) -> list[tuple[K, Case[V]]]:
    """Each known key of a dict, whether it is present, and its value."""
    found: object = mapping
    entries: Sequence[tuple[object, Case[object]]]
    if isinstance(found, OfAllNodes):
        entries = found.watched_entries()
    elif type(found) is OpenDict:
        entries = [(key, found.entries[position]) for position, key in enumerate(found.listed)]
        if focus := now.path.focus:
            entries = entries[focus.key :: 2]
    elif type(found) is Dict:
        entries = [(item_of_key(key), case) for key, case in found.entries.items()]
    else:
        entries = [(key, (True, value)) for key, value in mapping.items()]
    return cast("list[tuple[K, Case[V]]]", entries)


def each_entry[K, V](mapping: Mapping[K, V], holds: Callable[[K, V], bool]) -> bool:
    """That each known entry of a dict has a property."""
    found = [(c, key, value) for key, (c, value) in entries_of(mapping) if c is not False]
    return all_of(*[implies(present, holds(key, value)) for present, key, value in found])
