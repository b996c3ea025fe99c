"""Arguments that are declared as `Iterable`: the caller may pass any kind of collection.

The kinds differ in a second reading, in their truth value and in their class. So such an argument
is a choice, and the path forks where the code uses it. Only the first complete reading needs no
fork, because it yields the same items for each kind.

For example, code that reads `voters` twice works for a list, but finds an iterator empty the second
time. A proof that passed only lists would miss that bug.
"""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from itertools import compress
from typing import cast

from ionian.model_check.prove_code.values.choices import cases_of, one_of
from ionian.model_check.prove_code.values.clusters import Cluster, Subset
from ionian.model_check.prove_code.values.per_node_containers import (
    PerNodeFrozenSet,
    PerNodeList,
    PerNodeSet,
    PerNodeTuple,
)
from ionian.model_check.prove_code.values.rows import Rows, as_set
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.streams import Stream
from ionian.model_check.prove_code.values.terms import all_of, any_of, flag, implies, not_, number


@dataclass(frozen=True)
class Listed:
    """Any sequence of the ids of a cluster. It may be empty, and may name a node many times."""

    ids: tuple[int, ...]
    name: str
    nodes: Subset
    twice: tuple[bool, ...]
    """For each watched node: whether it is named more than once."""

    @classmethod
    def any(cls, ids: tuple[int, ...], name: str) -> Listed:
        """An arbitrary sequence of these ids. `name` labels its inputs."""
        nodes = Subset.any(ids, name)
        twice = [all_of(c, flag(f"{i} twice in {name}")) for i, c in enumerate(nodes.flags, 1)]
        return cls(ids, name, nodes, tuple(twice))

    def as_list(self) -> list[int]:
        """A new list, with its items in any order."""
        if not isinstance(self.ids, Cluster):
            return [*compress(self.ids, self.nodes.flags), *compress(self.ids, self.twice)]
        second_copies = tuple(zip(self.twice, self.ids, strict=True))
        repeats = number(f"copies in {self.name}")
        now.run.define(any_of(repeats == 0, self.nodes.unseen > 0, *self.twice))
        rows = Rows.of_subset(self.ids, self.nodes)
        return cast(
            "list[int]",
            PerNodeList(replace(rows, extra=second_copies, repeats=repeats, among=None)),
        )

    def as_any_iterable(self) -> Iterable[int]:
        """An iterator, a tuple, a list or a set. The code must not change it."""
        label = f"class of {self.name}"
        items = self.as_list()
        if not now.is_symbolic:
            return one_of(label, iter(items), tuple(items), items, set(items), frozenset(items))
        rows = cast("PerNodeList", items).rows
        sets = PerNodeSet(as_set(rows)), PerNodeFrozenSet(as_set(rows))
        collections = PerNodeTuple(rows), PerNodeList(rows), *sets
        for each in collections:
            each.is_constant = True
        argument: object = one_of(label, Stream(items), *collections)
        for is_a_set, _ in cases_of(argument)[-len(sets) :]:
            now.run.define(implies(is_a_set, rows.repeats == 0, not_(any_of(*self.twice))))
        now.path.iterables.append(argument)
        return cast("Iterable[int]", argument)


def for_one_reading(values: object) -> object:
    """For a function that reads all items: the iterator of such an argument, if it is unread."""
    if any(values is each for each in now.path.iterables):
        _, iterator = cases_of(values)[0]
        if not cast("Stream", iterator).has_changed:
            return iterator
    return values
