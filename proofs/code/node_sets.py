"""Evaluates a variant's statements about sets of nodes, such as `len(a & b) >= 2`, on a path.

That is hard in a cluster of any size. A path has the items of only three *watched* nodes, and just
counts the *unseen* others (`model_check/prove_code/values/clusters.py`). So each set here also has
bounds on the number of its unseen nodes, and its size is any number that these allow. The real size
is among them. Hence a formula means the same when it is assumed and when it is claimed, under `not`
and `or` too. With the watched nodes alone, `a <= b or b <= a` would be proved of any two sets.

Bounds alone would not even show that a clause survives a call that changes nothing. But the last
watched node is arbitrary, so each claim may choose it to be the worst one. If even that node is in
each set just as before the call, so are all unseen nodes, and their numbers are the same. A claim
has one such choice. A `for` statement spends it on its own node, so it gets only the bounds.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple

from ionian.conformance.mappings.evaluation import Logic
from ionian.conformance.mappings.node_sets import Item, Nodes, Sets
from ionian.model_check.prove_code.spec.values import Members
from ionian.model_check.prove_code.values.choices import (
    as_int,
    cases_of,
    choice,
    resolve,
    same,
    type_of,
)
from ionian.model_check.prove_code.values.clusters import Cluster, is_zero, unseen_in
from ionian.model_check.prove_code.values.dicts import Dict, entries_of
from ionian.model_check.prove_code.values.per_node_containers import PerNodeContainer
from ionian.model_check.prove_code.values.per_node_dicts import PerNodeDict
from ionian.model_check.prove_code.values.rows import as_set, demand, go_through_all_nodes, refuse
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.tables import elements_of
from ionian.model_check.prove_code.values.terms import (
    all_of,
    any_of,
    greatest,
    implies,
    least,
    not_,
)


class Unseen(NamedTuple):
    """Bounds on the number of the unseen nodes in a set."""

    cluster: Cluster
    at_least: int
    at_most: int

    def __invert__(self) -> Unseen:
        everyone = self.cluster.unseen
        return Unseen(self.cluster, everyone - self.at_most, everyone - self.at_least)

    def __and__(self, other: Unseen) -> Unseen:
        if is_zero(self.at_most) or is_zero(other.at_most):
            return Unseen(self.cluster, 0, 0)
        overlap = self.at_least + other.at_least - self.cluster.unseen
        return Unseen(self.cluster, greatest(overlap, 0), least(self.at_most, other.at_most))


@dataclass(frozen=True, eq=False)
class OpenNodes(Nodes):
    """A set that may have unseen nodes. These are not among its items."""

    unseen: Unseen


class Count(NamedTuple):
    """A set whose size a function has asked for, and the number of its unseen nodes."""

    nodes: Nodes
    unseen: int


def _hides(cluster: Cluster, node: object) -> bool:
    numbers = [(c, each) for c, each in cases_of(node) if type_of(each) in (int, bool)]
    return any_of(*[all_of(when, cluster.hides(as_int(each))) for when, each in numbers])


class SymbolicSets(Sets):
    """For one evaluation of a function.

    Args:
        logic: The operations on formulas.
        ids: The nodes that a set of the spec may hold.
        before: The counts of the same function in an earlier state of this path.
    """

    pairs_states = True

    def __init__(self, logic: Logic, ids: Sequence[int] = (), before: Sequence[Count] = ()) -> None:
        super().__init__(logic)
        self._ids = ids
        self._before = before
        self.counts: list[Count] = []
        """The sizes taken outside of loops, in order. No path skips one, so two states pair up."""
        self._outer: list[int] = []
        """The positions of those that are in no assertion, such as the test of an `if`."""
        self._begin = self._end = 0

    def held(self, container: Any) -> Nodes:
        """The content of a field, or of a variable of the spec."""
        found = resolve(container)
        if isinstance(found, Members):
            if found.rest is None:
                return self.listed(found.known)
            items = [Item(found.has(n), n) for n in self._ids]
            return _with_unseen(items, self._ids, 0, unseen_in(self._ids))
        if isinstance(found, PerNodeContainer):
            rows = found.with_values() if isinstance(found, PerNodeDict) else as_set(found.rows)
            pairs = zip(rows.cluster, rows.watched, strict=True)
            items = [Item(is_there, n, value) for n, (is_there, value) in pairs]
            return _with_unseen(items, rows.cluster, rows.unseen, rows.unseen)
        if type(found) in (Dict, dict):
            return Nodes([Item(c, node, value) for node, (c, value) in entries_of(found)])
        if found is not None and type_of(found) not in (set, frozenset, tuple):
            raise Undecided(f"a clause about this {type_of(found).__name__} is not modelled")
        return self.listed([] if found is None else elements_of(found))

    def _opened(self, a: Nodes, b: Nodes) -> tuple[OpenNodes, OpenNodes] | None:
        """Both sets with the unseen nodes of one cluster; None if neither has such nodes."""
        clusters = [each.unseen.cluster for each in (a, b) if isinstance(each, OpenNodes)]
        if not clusters:
            return None
        if clusters[0].role != clusters[-1].role:
            refuse("this operation on the nodes of two roles")
        return _within(clusters[0], a), _within(clusters[0], b)

    def selected(self, whole: Nodes, passes: Sequence[bool]) -> Nodes:
        """The nodes of a set that pass a filter. Any number of the unseen ones may pass."""
        found = super().selected(whole, passes)
        if not isinstance(whole, OpenNodes):
            return found
        return OpenNodes(found.items, whole.unseen._replace(at_least=0))

    def intersection(self, a: Nodes, b: Nodes) -> Nodes:
        """`a & b`."""
        if (both := self._opened(a, b)) is None:
            return super().intersection(a, b)
        return OpenNodes(super().intersection(*both).items, both[0].unseen & both[1].unseen)

    def difference(self, a: Nodes, b: Nodes) -> Nodes:
        """`a - b`."""
        if (both := self._opened(a, b)) is None:
            return super().difference(a, b)
        return OpenNodes(super().difference(*both).items, both[0].unseen & ~both[1].unseen)

    def union(self, a: Nodes, b: Nodes) -> Nodes:
        """`a | b`."""
        if (both := self._opened(a, b)) is None:
            return super().union(a, b)
        return OpenNodes(super().union(*both).items, ~(~both[0].unseen & ~both[1].unseen))

    def size(self, nodes: Nodes) -> int:
        """`len`."""
        unseen = _any_within(nodes.unseen) if isinstance(nodes, OpenNodes) else 0
        if not self.depth:
            self.counts.append(Count(nodes, unseen))
        return super().size(nodes) + unseen

    def has(self, nodes: Nodes, node: object) -> bool:
        """`in`. The node may be unseen."""
        return self.size(self.intersection(self.listed([(True, node)]), nodes)) > 0

    def value_at(self, nodes: Nodes, node: object, default: object) -> object:
        """`get`. A path has no value of an unseen node."""
        if isinstance(nodes, OpenNodes):
            is_unknown = all_of(_hides(nodes.unseen.cluster, node), nodes.unseen.at_most > 0)
            demand(not_(is_unknown), "the value of a node that the call does not name")
        cases = [(all_of(each.is_there, same(each.node, node)), each.value) for each in nodes.items]
        return choice([*cases, (not_(any_of(*[when for when, _ in cases])), default)])

    # --- The choice of the last watched node

    def begin_assertion(self) -> None:
        """Note that an `assert` of the function begins.

        The counts so far may decide whether the assertion applies.
        """
        self._begin = len(self.counts)
        self._outer += range(self._end, self._begin)

    def end_assertion(self, says_empty: bool) -> bool:
        """What is true of the unseen nodes if the last watched node is the worst for this claim."""
        self._end = len(self.counts)
        if any(isinstance(each.nodes, OpenNodes) for each in self.counts):
            go_through_all_nodes()
        if self.depth:
            return True
        own = range(self._begin, self._end)
        if says_empty and not self._outer:
            return self._are_empty([self.counts[i] for i in own])
        places = [*self._outer, *own] if self._before else []
        return self._are_unchanged([(self._before[i], self.counts[i]) for i in places])

    def _are_empty(self, counts: Sequence[Count]) -> bool:
        """The formula "if the last watched node is in none of these sets, no unseen node is".

        A claim may assume it, by choosing as that node one that is in a set, if there is any.
        """
        lasts = [nodes.unseen.cluster[-1] for nodes, _ in counts if isinstance(nodes, OpenNodes)]
        are_without = [not_(self._is_among(nodes.items, n)) for nodes, _ in counts for n in lasts]
        return implies(all_of(*are_without), all_of(*[each.unseen == 0 for each in counts]))

    def _are_unchanged(self, pairs: Sequence[tuple[Count, Count]]) -> bool:
        """The formula "if the last watched node has stayed in or out, the unseen counts stay".

        A claim may assume it, by choosing as that node one that has entered or left a set.
        """
        of_the_last = []
        of_the_unseen = []
        for old, new in pairs:
            if isinstance(old.nodes, OpenNodes) and (both := self._opened(old.nodes, new.nodes)):
                last = old.nodes.unseen.cluster[-1]
                of_the_last.append(same(*[self._is_among(each.items, last) for each in both]))
                unseen = new.unseen if both[1] is new.nodes else both[1].unseen.at_most
                of_the_unseen.append(old.unseen == unseen)
        return implies(all_of(*of_the_last), all_of(*of_the_unseen))


def _with_unseen(items: Sequence[Item], ids: Sequence[int], at_least: int, at_most: int) -> Nodes:
    if not isinstance(ids, Cluster) or ids.is_bounded:
        return Nodes(items)
    return OpenNodes(items, Unseen(ids, at_least, at_most))


def _within(cluster: Cluster, nodes: Nodes) -> OpenNodes:
    """A set that lists its nodes may name unseen ones, such as the leader. These get counted."""
    if isinstance(nodes, OpenNodes):
        return nodes
    hidden = [all_of(each.is_there, _hides(cluster, each.node)) for each in nodes.items]
    pairs = zip(nodes.items, hidden, strict=True)
    items = [each._replace(is_there=all_of(each.is_there, not_(c))) for each, c in pairs]
    count = sum(hidden)
    return OpenNodes(items, Unseen(cluster, count, count))


def _any_within(bounds: Unseen) -> int:
    """An arbitrary number of unseen nodes within these bounds."""
    if bounds.at_least is bounds.at_most:
        return bounds.at_most
    found = now.run.new("unseen nodes of a clause", int)
    now.run.assume(all_of(bounds.at_least <= found, found <= bounds.at_most))
    return found
