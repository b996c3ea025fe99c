"""Chooses the boxes with which a round begins: those that no renaming of another one contains."""

import functools
from collections import defaultdict
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from ionian.model_check.explore.certify.checker.rounds.boxes import Boxes
from ionian.model_check.explore.certify.checker.rounds.graph import Names
from ionian.model_check.explore.common.round_certificate import Box, Link


@dataclass(frozen=True)
class Start:
    """A first box of a round: what it sees of the box with number `source`, after a renaming."""

    box: Box
    source: int
    names: Names


@dataclass(frozen=True)
class _Contents:
    """The sets of a box, and their union, with one bit for each local state."""

    sets: tuple[int, ...]
    union: int


class Boundary:
    """The `starts` of a round, and the link from each box of the round before."""

    def __init__(self, boxes: Boxes, carried: Sequence[Box], look: Callable[[], None]) -> None:
        self.boxes = boxes
        self.starts: list[Start] = []
        self._numbers: dict[int, int] = {}
        self._bits = functools.cache(self._bits_of)
        self._kept = defaultdict[int, list[tuple[int, _Contents]]](list)
        sources = {box: number for number, box in reversed(list(enumerate(carried)))}
        links, ordered = {}, dict[Box, Link]()
        # Only a box with at least as many local states can contain another one.
        for box in sorted(sources, key=lambda box: (-self._size(box), sources[box])):
            look()
            names = self._order(box)
            sorted_box = boxes.renamed(box, names)
            if sorted_box not in ordered:
                ordered[sorted_box] = self._place(Start(sorted_box, sources[box], names))
            number, then = ordered[sorted_box]
            links[box] = Link(number, tuple(then[name] for name in names))
        self.links = [links[box] for box in carried]

    def _bits_of(self, members: int) -> int:
        items = self.boxes.graph.items(members)
        return sum(1 << self._numbers.setdefault(item, len(self._numbers)) for item in items)

    def _size(self, box: Box) -> int:
        return sum(self._bits(each.members).bit_count() for each in box.sets)

    def _order(self, box: Box) -> Names:
        """The renaming that sorts the sets of the nodes that the shared value treats alike."""
        kinds, nodes = self.boxes.shared_kinds(box.shared), range(len(box.sets))
        places = sorted(nodes, key=kinds.__getitem__)
        movers = sorted(nodes, key=lambda node: (kinds[node], box.sets[node].members))
        return tuple(places[movers.index(node)] for node in nodes)

    def _place(self, start: Start) -> Link:
        sets = tuple(self._bits(each.members) for each in start.box.sets)
        own = _Contents(sets, functools.reduce(int.__or__, sets))
        kinds, kept = self.boxes.shared_kinds(start.box.shared), self._kept[start.box.shared]
        for number, other in kept:
            if not own.union & ~other.union and (names := _matching(own, other, kinds)):
                return Link(number, names)
        kept.append((len(self.starts), own))
        self.starts.append(start)
        return Link(len(self.starts) - 1, tuple(range(len(sets))))


def _matching(some: _Contents, more: _Contents, kinds: Names) -> Names | None:
    """A renaming that puts each set within one of another box (Kuhn's algorithm).

    It is called for most pairs of boxes, on a handful of nodes. Building a graph for networkx
    would take far longer than the matching.
    """
    nodes, fits = range(len(kinds)), []
    for node, own in enumerate(some.sets):
        fits.append([n for n in nodes if not own & ~more.sets[n] and kinds[n] == kinds[node]])
        if not fits[-1]:
            return None
    holders: dict[int, int] = {}

    def place(node: int, tried: set[int]) -> bool:
        for name in (name for name in fits[node] if name not in tried):
            tried.add(name)
            if name not in holders or place(holders[name], tried):
                holders[name] = node
                return True
        return False

    if not all(place(node, set()) for node in nodes):
        return None
    return tuple(sorted(holders, key=holders.__getitem__))
