"""The content of a container that has an item for each of some nodes, in a cluster of any size.

`Rows` has one *row* for each watched node: whether that node has an item, and the item. Of the
unseen nodes, it knows how many have one. Take `[p for p in followers if p.active]`. Each watched
row gets `p.active` as a further condition, and the unseen count becomes an arbitrary number up to
the old one. So the real result is always among those allowed.

The comprehension never runs for an unseen node. That is sound because it is refused if it could
raise or have an effect for a watched node, and the last watched node is arbitrary (`clusters.py`).
"""

from collections.abc import Callable
from contextlib import nullcontext, suppress
from dataclasses import dataclass, replace
from typing import NoReturn

import z3

from ionian.model_check.prove_code.values.choices import (
    Case,
    cases_of,
    choice,
    is_int,
    joined,
    resolve,
    same,
    type_of,
)
from ionian.model_check.prove_code.values.clusters import (
    Cluster,
    Subset,
    Tally,
    at_most,
    is_zero,
    watched_members,
)
from ionian.model_check.prove_code.values.records import are_alike_records, parts_of, with_parts
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import NeedsASize, Unmergeable
from ionian.model_check.prove_code.values.terms import (
    Bool,
    Opaque,
    all_of,
    any_of,
    implies,
    least,
    make,
    not_,
)


def refuse(what: str) -> NoReturn:
    """Leave the proof open, because `what` is modelled only for a fixed number of nodes."""
    advice = (
        "use a comprehension over the nodes, with `len`, `sum`, `any`, `all`, `min` or `max`; "
        "`max(items, key=...)` picks a record, as does one end of a sorted list"
    )
    raise NeedsASize(f"{what} is not modelled for any number of nodes", advice)


def demand(condition: bool, otherwise: str) -> None:
    """Refuse unless a condition holds. If it mentions each watched node, it then holds for all."""
    if condition is not True and now.run.may_be(not_(condition)):
        refuse(otherwise)


def go_through_all_nodes() -> None:
    """Call this before an operation on all nodes. It stops one that is nested in another.

    The outer one already uses the arbitrary watched node, and pairs of nodes would need two.
    """
    if now.path.is_merging:
        raise Unmergeable
    if now.path.loops.is_in_a_round:
        refuse("iterating over all nodes within a loop over them")


@dataclass(frozen=True, eq=False)
class Rows:
    """The content of a container at one time."""

    cluster: Cluster
    watched: tuple[Case[object], ...]
    """The item of each watched node."""
    unseen: int
    """How many of the other nodes have an item."""
    extra: tuple[Case[object], ...] = ()
    """Items that belong to no node, and the second copy of a watched node's item."""
    repeats: int = 0
    """The number of all further copies of items. Rows that may have some also have `extra`."""
    which: int | None = None
    """The number of the set of the unseen nodes with an item (`Subset`), if it is known."""
    among: Subset | None = None
    """The group that these rows were selected from. It says which quorum a count is for."""

    @classmethod
    def of_subset(cls, cluster: Cluster, nodes: Subset) -> Rows:
        """The id of each of some nodes."""
        watched = tuple(zip(nodes.flags, cluster, strict=True))
        return cls(cluster, watched, nodes.unseen, which=nodes.which, among=nodes)

    def subset(self) -> Subset:
        """The nodes that have an item."""
        flags = tuple(present for present, _ in self.watched)
        which = self.which
        if which is None:
            which = 0 if is_zero(self.unseen) else now.run.new("unseen set", int)
        return Subset(flags, self.unseen, which)

    @classmethod
    def of_members(cls, cluster: Cluster) -> Rows:
        """The id of each member."""
        return cls(cluster, tuple(zip(cluster.present, cluster, strict=True)), cluster.unseen)

    @property
    def is_whole(self) -> bool:
        """Whether each unseen node is known to have an item."""
        return self.unseen is self.cluster.unseen

    def cases(self) -> list[Case[object]]:
        """The watched and the extra items, each with the condition under which it is present."""
        return [case for case in (*self.watched, *self.extra) if case[0] is not False]

    def in_focus(self) -> Rows:
        """Without the items of the nodes that a clause may not see now."""
        focus = now.path.focus
        if focus is None or self.cluster.is_bounded:
            return self
        kept = [x if i == focus.node else (False, None) for i, x in enumerate(self.watched)]
        return replace(self, watched=tuple(kept))

    def size(self) -> int:
        """The number of all items."""
        return sum(present for present, _ in self.cases()) + self.unseen + self.repeats

    def count(self) -> int:
        """Like `size`, for a count that the code makes.

        If it has selected these nodes, the path notes them as a `Tally`, which the proof can later
        offer to the spec as a quorum.
        """
        if not self.is_whole and self.which is None:
            go_through_all_nodes()
            has_the_last, _ = self.watched[-1]
            now.path.tallies.append(
                Tally(self.cluster.role, has_the_last, self.unseen, self.size(), self.among)
            )
        return self.size()

    def some_unseen(self) -> int:
        """The number of those unseen nodes with an item that pass some test."""
        return at_most("unseen nodes that pass", self.unseen)

    def each(
        self,
        make: Callable[[object], object] | None,
        keep: Callable[[object], object] | None = None,
    ) -> Rows:
        """A comprehension. For no node may its functions have an effect, or raise an error."""
        go_through_all_nodes()

        def made(item: object) -> list[object]:
            if keep is not None and not keep(item):
                return []
            return [item if make is None else make(item)]

        watched = tuple(_through(made, *case) for case in self.watched)
        extra = tuple(_through(made, *case) for case in self.extra)
        mapped = replace(self, watched=watched, extra=extra)
        if keep is None:
            return mapped
        repeats = at_most("copies that pass", self.repeats)
        return replace(mapped, unseen=self.some_unseen(), repeats=repeats, which=None)

    def by_node(self, make: Callable[[int, object], object]) -> Rows:
        """Replace each watched item by `make(node, item)`, which must run none of the code."""
        pairs = zip(self.cluster, self.watched, strict=True)
        made = [(c, None if c is False else make(n, item)) for n, (c, item) in pairs]
        return replace(self, watched=tuple(made))

    def of_ids(self) -> Rows:
        """Require that each item is its node's id.

        Otherwise an unseen item could equal a watched one.
        """
        for node, (present, item) in zip(self.cluster, self.watched, strict=True):
            is_own = present is False or (type_of(item) is int and same(node, item))
            demand(implies(present, is_own), "a set of values other than the nodes' ids")
        return self

    def has_id(self, given: object) -> bool:
        """Whether the rows contain an id. Their items must be ids."""
        node = resolve(given)
        if node is None:
            return any_of(*[all_of(present, same(item, None)) for present, item in self.extra])
        if not is_int(node):
            refuse(f"looking for a {type_of(node).__name__} among ids")
        for own, (present, _) in zip(self.cluster, self.watched, strict=True):
            if own is node:
                return any_of(present, *[all_of(c, _equal(node, n)) for c, n in self.extra])
        hidden = self.cluster.hides(node)
        if self.which is not None:
            hidden = all_of(hidden, self.unseen > 0, make(Bool, _is_in, node, self.which))
        elif not self.is_whole:
            demand(not_(hidden), "looking for a node that the call does not name")
        return any_of(hidden, *[all_of(c, _equal(node, n)) for c, n in self.cases()])


def _is_in(node: z3.ExprRef, which: z3.ExprRef) -> z3.ExprRef:
    return z3.Function("is in", z3.IntSort(), z3.IntSort(), z3.BoolSort())(node, which)


def _equal(a: object, b: object) -> bool:
    found = same(a, b)
    return not now.path.knows(not_(found)) and found


def _through(made: Callable[[object], list[object]], present: bool, item: object) -> Case[object]:
    """One row after a comprehension. `made` returns the new item in a list, or an empty list."""
    outcomes = now.path.outcomes(lambda: made(item) if present else [])
    if outcomes is None:
        refuse("a comprehension with an effect")
    if outcomes.raises:
        with nullcontext() if now.path.view.is_running else suppress(Exception):
            made(item)  # if it is not modelled, this says why
        refuse("a comprehension that may raise an error")
    cases = [(when, values[0]) for when, values in outcomes.cases if values]
    if len(cases) < 2:
        return cases[0] if cases else (False, None)
    value = _joined_by_parts(cases) if now.path.view.is_running else joined(cases)
    if type(value) is Opaque:
        value = choice(cases)
        if not all(x is None or isinstance(x, tuple) for _, x in cases_of(value)):
            # It forks. If no earlier case holds, the last one alone says whether there is an item.
            return next(((True, made) for when, made in cases[:-1] if when), cases[-1])
    return any_of(*[when for when, _ in cases]), value


def _joined_by_parts(cases: list[Case[object]]) -> object:
    """Like `joined`, but it also combines frozen records, field by field.

    This loses their identity, so it is only for the functions of a `view.py`.
    """
    if type(value := joined(cases)) is not Opaque:
        return value
    flat = cases_of(choice(cases))
    records = [(when, x) for when, x in flat if x is not None]
    first = records[0][1]
    is_frozen = isinstance(first, tuple) or type(first).__setattr__ is not object.__setattr__
    if not is_frozen or not all(are_alike_records(first, x) for _, x in records):
        return value
    columns = zip(*[[(when, part) for part in parts_of(x)] for when, x in records], strict=True)
    parts = [_joined_by_parts(list(column)) for column in columns]
    if Opaque in map(type, parts):
        return value
    made = with_parts(type(first), parts)
    if not isinstance(made, tuple):
        now.run.writes.allow(made, ())
    is_missing = any_of(*[when for when, x in flat if x is None])
    return choice([(is_missing, None), (not_(is_missing), made)])


def as_set(rows: Rows) -> Rows:
    """The same ids, each in the row of its node."""
    cluster = rows.of_ids().cluster
    for present, item in rows.extra:
        is_member = type_of(item) is int and any_of(
            *[all_of(c, n == item) for c, n in watched_members(cluster)]
        )
        demand(implies(present, is_member), "a set with a node that the call does not name")
    watched = tuple((rows.has_id(node), node) for node in cluster)
    return replace(rows, watched=watched, extra=(), repeats=0)


def combined(connect: Callable[[bool, bool], bool], a: Rows, b: Rows) -> Rows:
    """An operation on two sets of ids. `connect` says whether the result has a node."""
    pairs = zip(a.cluster, a.watched, b.watched, strict=True)
    watched = tuple((connect(x, y), node) for node, (x, _), (y, _) in pairs)
    for rows, other, order in ((a, b, 1), (b, a, -1)):
        if rows.is_whole or is_zero(rows.unseen):  # it has all of the unseen nodes, or none
            results = [connect(*(rows.is_whole, has)[::order]) for has in (False, True)]
            if results == [False, True]:
                return Rows(a.cluster, watched, other.unseen, which=other.which, among=other.among)
            if results == [False, False]:
                return Rows(a.cluster, watched, 0)
    shared = _shared_unseen(a, b)
    parts = {
        (True, True): shared,
        (True, False): a.unseen - shared,
        (False, True): b.unseen - shared,
    }
    unseen = sum(count for sides, count in parts.items() if connect(*sides))
    return Rows(a.cluster, watched, unseen, among=a.among or b.among)


def _shared_unseen(a: Rows, b: Rows) -> int:
    """An arbitrary number for how many unseen nodes are in both sets."""
    shared = at_most("unseen nodes in both", least(a.unseen, b.unseen))
    if a.which is not None and b.which is not None:
        share_all = all_of(shared == a.unseen, shared == b.unseen)
        now.run.define(share_all == a.subset().has_the_unseen_of(b.subset()))
    return shared


def concatenated(a: Rows, b: Rows) -> Rows:
    """The ids of two sequences. A node that is in both has a second copy."""
    union = combined(any_of, a.of_ids(), b.of_ids())
    pairs = zip(a.cluster, a.watched, b.watched, strict=True)
    second_copies = [(all_of(x, y), node) for node, (x, _), (y, _) in pairs]
    repeats = a.repeats + b.repeats + a.unseen + b.unseen - union.unseen
    return replace(union, extra=(*a.extra, *b.extra, *second_copies), repeats=repeats)
