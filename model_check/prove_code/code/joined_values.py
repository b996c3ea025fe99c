"""Combines the values that two branches of an `if` or a call have left, for `joins.py`.

If one branch leaves 1 in a field and the other 2, the result is the term `1 if is_a else 2`.
Records and containers are combined part by part. Where no single value can represent both, as for
plain lists of different lengths, `Unlike` is raised, and the branches stay separate paths.

The difficulty is aliasing. If each branch has made an object, the two become *partners*, and one
new object replaces both. An object may have only one partner. So two names share an object after
the join exactly if they do on the branch that is taken. No container is ever part of a choice.
"""

import dataclasses
import enum
from typing import Any, cast

from ionian.model_check.prove_code.values.choices import Case, Choice, cases_of, distinct, joined
from ionian.model_check.prove_code.values.containers import (
    Mutable,
    OfAllNodes,
)
from ionian.model_check.prove_code.values.dicts import Dict
from ionian.model_check.prove_code.values.lists import Deque, Items, List, as_items, either_item
from ionian.model_check.prove_code.values.reals import Real
from ionian.model_check.prove_code.values.records import (
    are_alike_records,
    is_record,
    parts_of,
    records_in,
    with_parts,
)
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Unlike
from ionian.model_check.prove_code.values.tables import Set
from ionian.model_check.prove_code.values.terms import (
    INDEX,
    KINDS,
    Opaque,
    Term,
    fits_a_term,
    ite,
    not_,
)
from ionian.model_check.prove_code.values.writes import fields_of


def _form(item: object) -> object:
    """The kinds of a term, or of a record of terms."""
    if is_record(item):
        return type(item), *map(_form, parts_of(item))
    if not fits_a_term(item):
        raise Unlike
    return KINDS[type(item)]


def _fields(thing: object) -> dict[str, Any]:
    if type(thing).__new__ is not object.__new__:
        raise Unlike
    return fields_of(thing)


def _is_immutable(thing: object) -> bool:
    options = getattr(type(thing), "__dataclass_params__", None)
    is_a_value = thing is None or isinstance(thing, enum.Enum | float | Real)
    return is_a_value or bool(options and options.frozen)


class ValueJoiner:
    """Gives `a if is_a else b`. It changes no object. Each method raises Unlike."""

    def __init__(self, is_a: bool, began: int) -> None:
        self._is_a = is_a
        self._began = began
        self._partners: dict[int, object] = {}
        """The partner of each new object; None if it stays unchanged."""
        self._made: dict[int, object] = {}

    def _is_new(self, thing: object) -> bool:
        """Whether an object was made within a branch."""
        writes = now.run.writes
        is_known = isinstance(thing, Mutable) or writes.knows(thing)
        return is_known and writes.birth_of(thing) >= self._began

    def value(self, a: Any, b: Any) -> Any:
        """Merge a result, a field or an item."""
        if a is b:
            return a
        if isinstance(a, tuple) and are_alike_records(a, b):
            return with_parts(type(a), map(self.value, a, b))
        if type(a) is type(b) and self._is_new(a) and self._is_new(b):
            return self._pair(a, b)
        cases = [(self._is_a, a), (not_(self._is_a), b)]
        if type(found := joined(cases)) is not Opaque:
            return found
        for _, option in [*cases_of(a), *cases_of(b)]:
            if not _is_immutable(option):
                raise Unlike
            self._keep(option)
        return distinct(cases)

    def _keep(self, thing: Any) -> None:
        """Let an immutable value be a case of a choice. None of its parts may get a partner."""
        if type(thing) is Choice:
            for _, option in cases_of(thing):
                self._keep(option)
        elif dataclasses.is_dataclass(thing):
            self._leave_unpaired(thing)
            for part in _fields(thing).values():
                self._keep(part)
        elif not (thing is None or isinstance(thing, Term | int | float | bytes | enum.Enum)):
            raise Unlike

    def _leave_unpaired(self, *things: object) -> None:
        for thing in filter(self._is_new, things):
            if self._partners.setdefault(id(thing)) is not None:
                raise Unlike

    def _pair(self, a: Any, b: Any) -> Any:
        """Make two new objects partners, and return the one object that replaces both."""
        partners = self._partners
        if partners.setdefault(id(a), b) is not b or partners.setdefault(id(b), a) is not a:
            raise Unlike
        if id(a) in self._made:
            return self._made[id(a)]
        if isinstance(a, Deque) and isinstance(b, Deque) and a.bound != b.bound:
            raise Unlike
        made: object
        if isinstance(a, List | Set | Dict):
            container: Mutable = a.copy()
            container.is_constant = a.is_constant or cast("Mutable", b).is_constant
            made = container
            mine, theirs = ({name: getattr(x, name) for name in a.parts} for x in (a, b))
        elif isinstance(a, Mutable):
            raise Unlike
        else:
            mine = _fields(a)
            theirs = _fields(b)
            made = object.__new__(type(a))
            now.path.writes.allow(made)
        if mine.keys() != theirs.keys():
            raise Unlike
        self._made[id(a)] = made
        for name, value in mine.items():
            object.__setattr__(made, name, self.part(a, name, value, theirs[name]))
        return made

    def part(self, thing: object, name: str, a: Any, b: Any) -> Any:
        """Merge a field of an object, or the content of a container."""
        if a is b or not isinstance(thing, Mutable):
            return self.value(a, b)
        if type(a) is Opaque or type(b) is Opaque:
            raise Unlike
        if name == "has_changed":
            return True
        if name == "members":
            return {k: ite(self._is_a, a.get(k, False), b.get(k, False)) for k in a | b}
        if name in ("is_ordered", "has_order"):
            return False
        if name == "earlier":
            return self.value(a, b)
        if isinstance(thing, OfAllNodes):
            if name != "rows" or a.unseen is not b.unseen or a.extra or b.extra:
                raise Unlike
            if a.which is not b.which or a.among is not b.among:
                raise Unlike
            return dataclasses.replace(a, watched=self.value(a.watched, b.watched))
        if name == "removals":
            return max(a, b)
        if name == "entries":
            return self._entries(a, b)
        if type(a) is type(b) is list:
            if len(a) != len(b):
                raise Unlike
            return list(map(self.value, a, b))
        return self._items(a, b)

    def _entries(
        self, a: dict[object, Case[object]], b: dict[object, Case[object]]
    ) -> dict[object, Case[object]]:
        if any(x != y for x, y in zip(a, b, strict=False)):  # the order counts
            raise Unlike
        entries = {}
        for key, (_, value) in (a | b).items():
            if key not in a or key not in b:
                _form(value)  # an object would have no partner
                self._leave_unpaired(*records_in([value]))
            absent = False, value
            entries[key] = self.value(a.get(key, absent), b.get(key, absent))
        return entries

    def _items(self, *contents: Any) -> Items[Any]:
        """Combine the contents of two lists, of which at least one has any length."""
        samples = [x for c in contents for x in (c if type(c) is list else [c.read(INDEX)])]
        if len(set(map(_form, samples))) != 1:
            raise Unlike
        self._leave_unpaired(*records_in(samples))
        is_a = self._is_a
        (a, b) = [as_items(c) if type(c) is list else c for c in contents]
        size = ite(is_a, a.size, b.size)
        for content, other in zip(contents, (b, a), strict=True):
            if type(content) is list and not content:
                return Items(size, other.read)
        return Items(size, lambda i: either_item(is_a, a.read(i), b.read(i)))
