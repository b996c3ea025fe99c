"""Says when a value that a builder has made equals the value of a real field.

The next call is proved with the built value in place of the real one. So the two must be equal in
all that code can observe. `1` differs from `True`, and a list from a deque with the same items.
Where this file has no rule, two values are equal only if they are the same object.
"""

import enum
from collections import deque
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from ionian.model_check.prove_code.code.allowed_classes import is_python
from ionian.model_check.prove_code.code.attributes import Trusted
from ionian.model_check.prove_code.shapes.constants import alike
from ionian.model_check.prove_code.values import dicts, lists, tables
from ionian.model_check.prove_code.values.choices import Case, cases_of, same, type_of
from ionian.model_check.prove_code.values.clusters import is_zero
from ionian.model_check.prove_code.values.per_node_containers import (
    PerNodeContainer,
    PerNodeFrozenSet,
    PerNodeList,
    PerNodeSet,
    PerNodeTuple,
)
from ionian.model_check.prove_code.values.per_node_dicts import PerNodeDict
from ionian.model_check.prove_code.values.reals import Real
from ionian.model_check.prove_code.values.records import are_alike_records, is_record, parts_of
from ionian.model_check.prove_code.values.rows import refuse
from ionian.model_check.prove_code.values.run import Fact, now
from ionian.model_check.prove_code.values.terms import (
    INDEX,
    Bool,
    Bytes,
    Int,
    Opaque,
    Symbolic,
    all_of,
    any_of,
    implies,
    not_,
)
from ionian.model_check.prove_code.values.writes import fields_of

type Goals = Iterator[bool | Fact]
_SCALARS = (int, bool, bytes, float, str, Int, Bool, Bytes, Real)
_SEQUENCES = (lists.List, lists.Deque, PerNodeList, PerNodeTuple, list, deque)
_SETS = (tables.Set, tables.FrozenSet, PerNodeSet, PerNodeFrozenSet, set, frozenset)
_DICTS = (dicts.Dict, PerNodeDict, dict)


class Pair(NamedTuple):
    """A container or an object that a builder has made, and the real one in its place."""

    when: bool
    built: object
    real: object


class Comparison:
    """Compares the contents of values, and collects the pairs for a comparison of their sharing.

    Args:
        is_new: Whether an object belongs to the built value. Any other one, such as the list of
            a stored field, must be the real one itself.
    """

    def __init__(self, is_new: Callable[[object], bool]) -> None:
        self._is_new = is_new
        self.pairs: list[Pair] = []

    def goals(self, when: bool, built: object, real: object) -> Goals:
        """What must hold for the values to be equal, if a condition holds."""
        for is_this, mine in cases_of(built):
            if type(mine) is Opaque:
                yield implies(all_of(when, is_this), _is_an_extreme(mine, real))
                continue
            for is_that, theirs in cases_of(real):
                holds = all_of(when, is_this, is_that)
                if holds is not False and mine is not theirs:
                    yield from self._of_cases(holds, mine, theirs)

    def _of_cases(self, when: bool, built: Any, real: Any) -> Goals:
        kinds = {type(built), type(real)}
        if isinstance(built, tuple) and are_alike_records(built, real):
            for mine, theirs in zip(built, real, strict=True):  # the code may not ask for `is`
                yield from self.goals(when, mine, theirs)
        elif kinds <= {*_SCALARS} or (compare := self._rule_for(built, real)) is None:
            yield implies(when, _are_equal_scalars(built, real))
        elif self._is_new(built):
            self.pairs.append(Pair(when, built, real))
            yield from compare(when, built, real)
        else:
            yield not_(when)

    def _rule_for(self, built: Any, real: Any) -> Callable[[bool, Any, Any], Goals] | None:
        rules = {_SEQUENCES: self._of_sequences, _SETS: _of_sets, _DICTS: self._of_dicts}
        for classes, rule in rules.items():
            if type(built) in classes and type(real) in classes:
                if now.is_symbolic and now.path.loops.is_in_a_round and _are_per_node(built, real):
                    refuse("comparing two containers of nodes within a loop over the nodes")
                return rule if type_of(built) is type_of(real) else None
        is_special = isinstance(built, Symbolic | Trusted | enum.Enum | type | tuple)
        is_an_object = not (is_special or is_python(type(built).__module__))
        return self._of_objects if is_an_object and type(built) is type(real) else None

    def _of_objects(self, when: bool, built: object, real: object) -> Goals:
        mine = fields_of(built)
        theirs = fields_of(real)
        yield implies(when, mine.keys() == theirs.keys())
        for name in sorted(mine.keys() & theirs.keys()):
            yield from self.goals(when, mine[name], theirs[name])

    def _of_sequences(self, when: bool, built: Any, real: Any) -> Goals:
        if _are_per_node(built, real):
            yield from self._of_rows(when, built, real)
            return
        bounds = [each.bound if type(each) is lists.Deque else None for each in (built, real)]
        yield implies(when, bounds[0] == bounds[1], lists.length(built) == lists.length(real))
        mine = lists.content_of(built)
        theirs = lists.content_of(real)
        if isinstance(mine, list) and isinstance(theirs, list):
            # A replay also stands for a list of nodes, whose order a path leaves open.
            if now.is_symbolic or not all(item in theirs for item in mine):
                for item, other in zip(mine, theirs, strict=False):
                    yield from self.goals(when, item, other)
        elif isinstance(mine, list):
            for place, item in enumerate(mine):
                yield from self.goals(when, item, lists.items_in(real).read(place))
        elif theirs != []:
            read = mine.read
            other = lists.items_in(real).read
            yield implies(when, not _share_an_object(read(INDEX), read(INDEX)))
            yield now.run.for_all(
                0, mine.size - 1, lambda i: implies(when, _are_equal_values(read(i), other(i)))
            )

    def _of_rows(self, when: bool, built: Any, real: Any) -> Goals:
        """Compare two lists with an item for each node, node by node.

        The order is ignored, because a path gives a list of nodes every order.
        """
        if not (isinstance(built, PerNodeContainer) and isinstance(real, PerNodeContainer)):
            yield implies(when, _is_empty(built), _is_empty(real))
            return
        mine = built.rows
        theirs = real.rows
        is_sorted = getattr(built, "descends", None) in (None, getattr(real, "descends", None))
        are_simple = is_zero(mine.repeats) and is_zero(theirs.repeats)
        have_one_form = (mine.cluster.role, len(mine.extra)) == (
            theirs.cluster.role,
            len(theirs.extra),
        )
        yield implies(when, is_sorted, are_simple, have_one_form)
        rows = zip(mine.watched + mine.extra, theirs.watched + theirs.extra, strict=False)
        for (has, item), (has_too, other) in rows:
            yield implies(when, has is has_too or has == has_too)
            yield from self.goals(all_of(when, has, has_too), item, other)

    def _of_dicts(self, when: bool, built: Any, real: Any) -> Goals:
        """Compare two dicts, key by key.

        The order is ignored, because a pre-state gives a dict that is built every order.
        """
        mine = dicts.entries_of(built)
        theirs = dicts.entries_of(real)
        keys = [[(has, key) for key, (has, _) in entries] for entries in (mine, theirs)]
        yield implies(when, _have_one_role(built, real), _are_equal_sets(*keys))
        for key, (has, value) in mine:
            for other_key, (has_too, other) in theirs:
                yield from self.goals(
                    all_of(when, has, has_too, same(key, other_key)), value, other
                )


def _of_sets(when: bool, built: Any, real: Any) -> Goals:
    members = tables.elements_of(built), tables.elements_of(real)
    yield implies(when, _have_one_role(built, real), _are_equal_sets(*members))


def _are_equal_sets(a: list[Case[Any]], b: list[Case[Any]]) -> bool:
    """Whether two sets have the same members.

    As a claim, this covers the unseen nodes too: each is the last watched one on some path.
    """
    return all_of(
        *[
            implies(has, any_of(*[all_of(c, same(key, k)) for c, k in others]))
            for own, others in ((a, b), (b, a))
            for has, key in own
        ]
    )


def _are_per_node(*values: object) -> bool:
    return any(isinstance(value, PerNodeContainer) for value in values)


def _have_one_role(*values: object) -> bool:
    return len({v.rows.cluster.role for v in values if isinstance(v, PerNodeContainer)}) < 2


def _is_empty(values: object) -> bool:
    if isinstance(values, PerNodeContainer):
        return not_(any_of(*[has for has, _ in values.watched_items()]))
    return lists.is_empty(values)


def _are_equal_scalars(a: object, b: object) -> bool:
    if type(a) in _SCALARS and type(b) in _SCALARS:
        return type_of(a) is type_of(b) and alike(a, b)
    return a is b


def _are_equal_values(a: object, b: object, objects: bool = True) -> bool:
    """For values without containers. Unless `objects`, a dataclass must be the same object."""
    found = []
    for is_this, mine in cases_of(a):
        for is_that, theirs in cases_of(b):
            if are_alike_records(mine, theirs) and (objects or isinstance(mine, tuple)):
                parts = zip(parts_of(mine), parts_of(theirs), strict=True)
                equal = all_of(*[_are_equal_values(x, y, objects) for x, y in parts])
            else:
                equal = _are_equal_scalars(mine, theirs)
            found.append(all_of(is_this, is_that, equal))
    return any_of(*found)


def _share_an_object(a: object, b: object) -> bool:
    """Whether two reads of a list have given one object, so that its items are aliases.

    A list of any length usually gives a new record for each read. `[record] * n` does not.
    """
    if not is_record(a) or not are_alike_records(a, b):
        return not (type(a) in _SCALARS or a is None or isinstance(a, enum.Enum))
    is_shared = a is b and not isinstance(a, tuple)
    return is_shared or any(map(_share_an_object, parts_of(a), parts_of(b)))


def _is_an_extreme(result: object, real: object) -> bool:
    """Whether a value may be the result of a `max` or `min` over the nodes.

    Some item must equal it, and none may beat it. The pre-state takes each such item as the
    result (`code/per_node_calls.py`). That is one choice, so only one field may use it.
    """
    _, candidates = (now.path.view.extremes or {}).pop(id(result), (None, []))
    return any_of(*[all_of(wins, _are_equal_values(x, real, False)) for wins, x in candidates])
