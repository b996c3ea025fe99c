"""Compares the fields of an old and a new node, so that a forgotten reset shows before it harms.

Suppose that a leader now reuses its `Progress` objects, and forgets to clear `doubted_index`. No
output differs until a rare sequence of faults makes use of the stale number. But the field differs
from the old code's as soon as the node wins its second election.

Correct code may differ too, for example if it no longer clears a field that it always writes before
reading it. So a difference is only a warning. A field is compared if both versions store it, with
the same annotation and the same class of value.
"""

import ast
from collections import defaultdict, deque
from collections.abc import Callable, Collection, Iterator
from enum import Enum
from reprlib import repr as abridged_repr
from typing import Any, NamedTuple

from ionian.conformance.refactor_check.source_diff.statements import Version

_NOT_STATE = ("Config", "MemoryStorage", "LaxStorage", "EventClock")
"""The caller makes these objects. Its writes are compared as outputs."""
_SEQUENCES = (list, tuple, deque)
_VALUES = (bool, int, float, bytes, str, set, frozenset)
_UNSET = object()


class FieldDifference(NamedTuple):
    """The first call of a run after which a field differs."""

    field: str
    """With its class, as in `Progress.doubted_index`."""
    event: str
    old: str
    new: str


class _Field(NamedTuple):
    """A field that two classes have in common."""

    label: str
    old_name: str
    name: str
    is_annotated: bool
    """If so, None and a value are two states of one type, and no change of the type."""


class _Unequal(NamedTuple):
    field: _Field
    old: object
    new: object


class SharedFields:
    """The fields of two versions. `renamed` gives the new name for an old one."""

    def __init__(self, old: Version, new: Version, renamed: Callable[[str], str]) -> None:
        self._renamed = renamed
        self._old_types = _annotations(old, renamed)
        self._new_types = _annotations(new, str)
        self._classes = {
            node.name
            for tree in new.trees.values()
            for node in ast.walk(tree)
            if isinstance(node, ast.ClassDef) and node.name not in _NOT_STATE
        }
        self._fields: dict[tuple[type, type], list[_Field]] = {}

    def differences(
        self, old: object, new: object, known: Collection[str], event: Callable[[], str]
    ) -> Iterator[FieldDifference]:
        """The fields of two nodes and of their parts that differ, except the `known` ones."""
        found: list[_Unequal] = []
        self._compare_objects(old, new, set(), found)
        for field, before, after in found:
            if field.label not in known:
                yield FieldDifference(field.label, event(), _shown(before), _shown(after))

    def _compare_objects(
        self, old: object, new: object, seen: set[int], found: list[_Unequal]
    ) -> None:
        fields = self._fields.get((type(old), type(new)))
        if fields is None:
            fields = self._fields[type(old), type(new)] = self._in_common(old, new)
        if id(new) in seen:
            return
        seen.add(id(new))
        for field in fields:
            before = getattr(old, field.old_name, _UNSET)
            after = getattr(new, field.name, _UNSET)
            if before is not after and self._differs(field, before, after, seen, found):
                found.append(_Unequal(field, before, after))

    def _differs(
        self, field: _Field, old: Any, new: Any, seen: set[int], found: list[_Unequal]
    ) -> bool:
        """Whether two values differ. An object adds its own fields to `found` instead."""
        kind = type(new)
        if type(old) is not kind:
            if old is None or new is None:
                return field.is_annotated
            if isinstance(old, Enum) and isinstance(new, Enum):
                return self._renamed(old._name_) != new._name_
            self._compare_objects(old, new, seen, found)
            return False
        if kind in _VALUES:
            return bool(old != new)
        if kind is dict and old.keys() == new.keys():
            return any(self._differs(field, old[key], new[key], seen, found) for key in new)
        if kind is dict:
            return {*map(repr, old)} != {*map(repr, new)}  # a key's class may be the version's own
        if kind not in _SEQUENCES or old == new:
            return False
        pairs = zip(old, new, strict=False)
        return len(old) != len(new) or any(self._differs(field, *p, seen, found) for p in pairs)

    def _in_common(self, old: object, new: object) -> list[_Field]:
        owner = type(new).__name__
        if owner not in self._classes or self._renamed(type(old).__name__) != owner:
            return []
        stored = _stored_in(new)
        fields = []
        for old_name in _stored_in(old):
            name = self._renamed(old_name)
            before = _annotation_of(old, name, self._old_types, self._renamed)
            after = _annotation_of(new, name, self._new_types, str)
            if name in stored and before == after:
                fields.append(_Field(f"{owner}.{name}", old_name, name, bool(after)))
        return fields


def _stored_in(thing: object) -> list[str]:
    """No property is among these names, so reading them runs no code of the core."""
    slots = [name for cls in type(thing).__mro__ for name in vars(cls).get("__slots__", ())]
    own = [name for name in slots if not name.startswith("__")]
    return [*getattr(thing, "_fields", ()), *own, *getattr(thing, "__dict__", ())]


def _annotations(version: Version, renamed: Callable[[str], str]) -> dict[str, dict[str, str]]:
    """For each class: the annotation of each field that has one, all under their new names."""
    found: dict[str, dict[str, str]] = defaultdict(dict)
    trees = version.trees.values()
    for cls in (node for tree in trees for node in ast.walk(tree) if type(node) is ast.ClassDef):
        for node in ast.walk(cls):
            match node:
                case ast.AnnAssign(ast.Attribute(_, name), annotation):
                    pass
                case ast.AnnAssign(ast.Name(name), annotation) if node in cls.body:
                    pass
                case _:
                    continue
            found[renamed(cls.name)][renamed(name)] = renamed(ast.unparse(annotation))
    return found


def _annotation_of(
    thing: object, name: str, types: dict[str, dict[str, str]], renamed: Callable[[str], str]
) -> str:
    declared = (types[renamed(cls.__name__)].get(name) for cls in type(thing).__mro__)
    return next(filter(None, declared), "")


def _shown(value: object) -> str:
    if isinstance(value, Enum):
        return value.name
    if type(value).__repr__ is object.__repr__:
        return f"a {type(value).__name__}"
    return abridged_repr(value)
