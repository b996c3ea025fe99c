"""Looks for a box that has a given state of a sorted run, under any renaming of the nodes."""

import functools
from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass

from ionian.model_check.explore.certify.cross_check.contents import (
    Contents,
    images_of,
    part_of,
    replaced,
)
from ionian.model_check.explore.certify.cross_check.steps import Round
from ionian.model_check.explore.common.round_certificate import Box
from ionian.model_check.explore.interpreted.permutations import Permutation, permute
from ionian.spec.language import Map, Sort, State


@dataclass(frozen=True)
class _Naming:
    """A shared value after a renaming.

    Nodes are of one *kind* if swapping them leaves the value as it is. `kinds` has the kind of the
    node that has got each name, so one naming represents all orders within the kinds.
    """

    shared: State
    kinds: tuple[int, ...]


class Containment:
    """Tests states against the boxes of one certificate."""

    def __init__(self, contents: Contents, initial: State) -> None:
        self.contents, self.plan = contents, contents.certificate.plan
        self._first_local = contents.local_of(initial, contents.nodes[0])
        self._by_shared = functools.cache(self._boxes_by_shared)
        self._kinds = functools.cache(self._kinds_in)
        self._candidates = functools.cache(self._candidates_for)
        self._rows = functools.cache(self._rows_seen)

    def has(self, now: Round, shared: State, local_states: Sequence[State]) -> bool:
        """Whether a box of a round has what the round sees of a state."""
        contents, shared = self.contents, self._shared_seen(now, shared)
        rows, own_kinds = [self._rows(now, each) for each in local_states], self._kinds(shared)
        candidates = self._candidates(now.number, shared)
        for position, (box, kinds) in enumerate(candidates):
            contents.effort.spend(len(rows))
            # The sets of nodes that can take the first names, in some order.
            chosen = {frozenset[int]()}
            for node_set, kind in zip(box.sets, kinds, strict=True):
                members = contents.rows_in(node_set.members)
                alike = (node for node, own in enumerate(own_kinds) if own == kind)
                fitting = [node for node in alike if not rows[node].isdisjoint(members)]
                chosen = {some | {n} for some in chosen for n in fitting if n not in some}
                if not chosen:
                    break
            if chosen:
                # The next state of the run is probably in the same box.
                candidates.insert(0, candidates.pop(position))
                return True
        return False

    def _rows_seen(self, now: Round, local: State) -> frozenset[int]:
        """A node that is behind has the rank of the round before, and has forgotten."""
        node = self.contents.nodes[0]
        if local[self.plan.rank][node] < now.rank:
            blank = {name: self._first_local[name] for name in self.plan.forgotten}
            local = replaced(local, blank | {self.plan.rank: Map({node: now.previous_rank})})
        return self.contents.rows_of(local)

    def _shared_seen(self, now: Round, shared: State) -> State:
        """Dated sets have lost the members of earlier rounds."""
        recent = {
            dated.name: frozenset(
                member for member in shared[dated.name] if getattr(member, dated.rank) >= now.rank
            )
            for dated in self.plan.dated
        }
        return replaced(shared, recent) if recent else shared

    def _boxes_by_shared(self, number: int) -> dict[int, list[Box]]:
        found = defaultdict[int, list[Box]](list)
        for box in self.contents.certificate.rounds[number].boxes:
            found[box.shared].append(box)
        return dict(found)

    def _kinds_in(self, shared: State) -> tuple[int, ...]:
        """For each node, the number of the first one of its kind."""
        nodes = self.contents.nodes

        def are_alike(one: Sort, other: Sort) -> bool:
            return one == other or self._renamed(shared, {one: other, other: one}) == shared

        return tuple(next(k for k, x in enumerate(nodes) if are_alike(x, node)) for node in nodes)

    def _candidates_for(self, number: int, shared: State) -> list[tuple[Box, tuple[int, ...]]]:
        """The boxes with a renaming of a shared value, each with the kinds of that renaming."""
        contents, boxes = self.contents, self._by_shared(number)
        first = _Naming(shared, self._kinds(shared))
        return [
            (box, naming.kinds)
            for naming in images_of(first, contents.nodes, self._renamed_naming)
            for box in boxes.get(contents.row_of(naming.shared), ())
        ]

    def _renamed_naming(self, naming: _Naming, renaming: Permutation) -> _Naming:
        nodes = self.contents.nodes
        kinds = {renaming.get(n, n): kind for n, kind in zip(nodes, naming.kinds, strict=True)}
        return _Naming(self._renamed(naming.shared, renaming), tuple(kinds[n] for n in nodes))

    def _renamed(self, shared: State, renaming: Permutation) -> State:
        self.contents.charge(self.contents.shared)
        return part_of(permute(shared, renaming), self.contents.shared)
