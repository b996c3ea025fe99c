"""Converts between the rows of a certificate and CPython's values.

A *part* is a `State` with only some variables. A local state is the part with the local variables,
whose maps have only the keys of node 0. Unlike a row, a part has no zeros for what it leaves out,
so renaming it cannot change anything else.
"""

import functools
import itertools
import math
import random
from collections.abc import Callable, Hashable, Iterable, Mapping, Sequence
from typing import Any

import numpy as np

from ionian.language.types import elements_of, sorts_of
from ionian.model_check.explore.certify.cross_check.effort import Effort
from ionian.model_check.explore.common.round_certificate import LABEL_BITS, RoundCertificate
from ionian.model_check.explore.interpreted.permutations import Permutation, permute
from ionian.model_check.explore.native.generating.layout import Layout
from ionian.spec.language import Map, Sort, State

_WORK_PER_ENTRY = 5


class Contents:
    """The boxes of one certificate, in the layout of its rows."""

    def __init__(
        self, certificate: RoundCertificate, layout: Layout, initial: State, effort: Effort
    ) -> None:
        self.certificate, self.layout, self.effort = certificate, layout, effort
        self.hidden = {name: initial[name] for name in certificate.plan.hidden}
        """The values that the hidden variables have in every box."""
        spec, sizes, node = layout.protocol.ir, layout.protocol.context.sizes, certificate.node
        self.nodes: list[Sort] = elements_of(node, sizes)
        variables = [v for v in spec.variables if v.name not in certificate.message_sets]
        local = [v for v in variables if v.keys[:1] == (node,)]
        self.local = tuple(v.name for v in local)
        self.shared = tuple(v.name for v in variables if v.name not in self.local)
        self._naming_nodes = [
            v.name for v in local if node in v.keys[1:] or node in sorts_of(v.value_type)
        ]
        self._entries = {v.name: math.prod(map(layout.size, v.keys)) for v in variables}
        self.rows_in = functools.cache(self._rows_in)
        self.local_at = functools.cache(self._local_at)
        self._peer_orders = functools.cache(self._rows_of_peer_orders)

    def charge(self, names: Iterable[str], share: float = 1.0) -> None:
        """Count the work of renaming or converting some variables, or a share of their entries."""
        self.effort.spend(_WORK_PER_ENTRY * sum(2 + share * self._entries[x] for x in names))

    # --- From rows to values

    def _rows_in(self, members: int) -> frozenset[int]:
        """The rows of the local states of a set."""
        count = self.certificate.data.item(members - 1)
        self.effort.spend(20 + count)
        return frozenset(self._rows_of_members(members, count))

    def any_row_in(self, members: int, chance: random.Random) -> int:
        """The row of a random local state of a set."""
        position = members + chance.randrange(self.certificate.data.item(members - 1))
        return self._rows_of_members(position, 1)[0]

    def _rows_of_members(self, first: int, count: int) -> list[int]:
        data = self.certificate.data
        positions = data[first : first + count] >> LABEL_BITS
        rows = data[positions[:, None] + np.arange(self.layout.fixed_words)].astype("<i8")
        return [int.from_bytes(row.tobytes(), "little") for row in rows]

    def part_at(self, row: int, names: Sequence[str]) -> State:
        """Some variables of a row."""
        self.charge(self._entries)
        words = [row >> 64 * j & (1 << 64) - 1 for j in range(self.layout.fixed_words)]
        return part_of(self.layout.unpack_state(words), names)

    def _local_at(self, row: int) -> State:
        """The local state with a row."""
        return self.local_of(self.part_at(row, self.local), self.nodes[0])

    def joined(self, local_states: Iterable[tuple[State, Permutation]]) -> dict[str, Map[Any, Any]]:
        """The local variables of all nodes. Each renaming gives node 0 the name of its owner."""
        entries: dict[str, dict[Any, Any]] = {name: {} for name in self.local}
        self.charge(self.local)
        for local, renaming in local_states:
            for name, values in local.items():
                entries[name] |= permute_entries(values.items(), renaming)
        return {name: Map(entries[name]) for name in self.local}

    # --- From values to rows

    def local_of(self, state: State, node: Sort) -> State:
        """What a box has of a node, after it has exchanged names with node 0."""
        self.charge(self.local, 1 / len(self.nodes))
        swap, values = {node: self.nodes[0], self.nodes[0]: node}, []
        for name in self.local:
            entries = self.hidden.get(name, state[name]).items()
            own = (entry for entry in entries if owner_of(entry[0]) == node)
            values.append(Map(permute_entries(own, swap)))
        return State(self.local, tuple(values))

    def row_of(self, part: State) -> int:
        """The row of a part without messages."""
        return number_of(self.layout.pack(part))

    def rows_of(self, local: State) -> frozenset[int]:
        """The rows of a local state under all renamings of its peers. A set lists one of them."""
        self.charge(self.local, 1 / len(self.nodes))
        rest = self.row_of(part_of(local, [x for x in self.local if x not in self._naming_nodes]))
        orders = self._peer_orders(part_of(local, self._naming_nodes))
        return frozenset(rest | row for row in orders)

    def _rows_of_peer_orders(self, part: State) -> list[int]:
        def renamed(each: State, renaming: Permutation) -> State:
            self.charge(self._naming_nodes, 1 / len(self.nodes))
            image: State = permute(each, renaming)
            return image

        return [self.row_of(each) for each in images_of(part, self.nodes[1:], renamed)]


def images_of[T: Hashable](
    value: T, nodes: Sequence[Sort], renamed: Callable[[T, Permutation], T]
) -> list[T]:
    """A value under all renamings of some nodes. One swap and one rotation generate them."""
    swap = dict(zip(nodes[:2], reversed(nodes[:2]), strict=True))
    rotation = dict(itertools.pairwise([*nodes, nodes[0]]))
    found, seen = [value], {value}
    for each in found:
        for image in (renamed(each, swap), renamed(each, rotation)):
            if image not in seen:
                seen.add(image)
                found.append(image)
    return found


def part_of(state: State, names: Sequence[str]) -> State:
    """Some variables of a state."""
    return State(tuple(names), tuple(state[name] for name in names))


def replaced(state: State, values: Mapping[str, Any]) -> State:
    """A state in which some variables have other values."""
    names, new = zip(*((x, values.get(x, old)) for x, old in state.items()), strict=True)
    return State(names, new)


def permute_entries(entries: Iterable[tuple[Any, Any]], renaming: Permutation) -> dict[Any, Any]:
    """Some entries of a map after a renaming."""
    return {permute(key, renaming): permute(value, renaming) for key, value in entries}


def owner_of(key: Any) -> Sort:
    """The node to which an entry of a local variable belongs."""
    node: Sort = key[0] if isinstance(key, tuple) else key
    return node


def number_of(words: Sequence[int]) -> int:
    """The words of a row as one number, with the first word lowest."""
    return sum(word << 64 * j for j, word in enumerate(words))
