"""Draws a proof.

The protocol's properties are at the top, and each topic has a band. Lines lead from each lemma down
to those that it needs.
"""

import itertools
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from html import escape
from typing import TYPE_CHECKING

import networkx as nx

if TYPE_CHECKING:
    from ionian.model_check.prove.lemma_dependencies.graph import Graph

_WIDTH, _TOP, _LABEL, _ROW, _BOX, _BEND, _GAP = 1000, 36, 18, 48, 24, 2, 12
_CHARACTER, _PADDING = 6.7, 14
_SWEEPS, _SMOOTHING = 24, 60
_COLOURS = ("#607d8b", "#d0672a", "#b04fab", "#3f83d1", "#22997a", "#a88710", "#8f6a50", "#cf4a58")
_STYLE = """\
text{font-family:ui-monospace,monospace;font-size:11px;fill:#1f2328} .paper{fill:#fff}
.title,.topic{font-family:sans-serif;font-weight:bold} .title{font-size:15px} .topic{font-size:12px}
path{fill:none;stroke-width:1.3;stroke-opacity:.75} .up{stroke-dasharray:5 3} a:hover rect,g:hover \
path{stroke-width:3;stroke-opacity:1}
@media (prefers-color-scheme:dark){text{fill:#e6edf3} .paper{fill:#0d1117}}"""


@dataclass(frozen=True)
class _Bend:
    """The point where lines to a lemma pass through a row. All lines from one side share it."""

    target: str
    row: int
    upwards: bool


type _Item = str | _Bend


def _levels(graph: Graph, order: Sequence[str]) -> dict[str, int]:
    """The height of each lemma above those that need nothing.

    If lemmas need each other, the first in the order is above the others.
    """
    level: dict[str, int] = {}
    entered: set[str] = set()

    def visit(node: str) -> int:
        if node not in level:
            entered.add(node)
            level[node] = 1 + max(
                (visit(b) for b in graph[node] if b in level or b not in entered), default=-1
            )
        return level[node]

    for node in order:
        visit(node)
    return level


def _rows(graph: Graph, topics: Sequence[str]) -> list[tuple[str, list[str]]]:
    """The rows of boxes, each with its topic.

    Within a topic, a lemma is above those that it needs.
    """
    rows = []
    for topic in topics:
        # Add the nodes one by one, because a subgraph of networkx has no fixed order.
        inner: Graph = nx.DiGraph()
        inner.add_nodes_from(n for n, t in graph.nodes(data="topic") if t == topic)
        inner.add_edges_from((a, b) for a, b in graph.edges if a in inner and b in inner)
        # The main lemma of a topic comes last in the proof. The main properties of a protocol come
        # first.
        level = _levels(inner, list(inner) if topic == topics[0] else list(reversed(list(inner))))
        for at in sorted(set(level.values()), reverse=True):
            row: list[str] = []
            for name in (n for n in graph if level.get(n) == at):
                if row and sum(_width(n) + _GAP for n in (*row, name)) > _WIDTH * 0.8:
                    rows.append((topic, row))
                    row = []
                row.append(name)
            rows.append((topic, row))
    return rows


def _visible_edges(graph: Graph, row_of: Mapping[str, int]) -> list[tuple[str, str]]:
    """The edges to draw.

    An edge that leads down is left out if a longer path connects the same lemmas.
    """
    down = nx.DiGraph((a, b) for a, b in graph.edges if row_of[a] < row_of[b])
    shown = nx.transitive_reduction(down)
    return [(a, b) for a, b in graph.edges if shown.has_edge(a, b) or not down.has_edge(a, b)]


def _way(a: str, b: str, row_of: Mapping[str, int]) -> list[_Item]:
    """The items that the line from a to b passes, row by row."""
    start, end = row_of[a], row_of[b]
    between = range(start + 1, end) if start < end else range(start - 1, end, -1)
    return [a, *(_Bend(b, row, start > end) for row in between), b]


def _width(item: _Item) -> float:
    return _BEND if isinstance(item, _Bend) else _CHARACTER * len(item) + _PADDING


def _spread(row: Sequence[_Item], wanted: Mapping[_Item, float]) -> dict[_Item, float]:
    """The centres of a row's items, as close to the wanted ones as they can be without overlap.

    This is isotonic regression.
    """
    offsets = [0.0]
    for left, right in itertools.pairwise(row):
        offsets.append(offsets[-1] + (_width(left) + _width(right)) / 2 + _GAP)
    blocks: list[tuple[float, int]] = []
    for item, offset in zip(row, offsets, strict=True):
        mean, count = wanted[item] - offset, 1
        while blocks and blocks[-1][0] > mean:
            before, size = blocks.pop()
            mean, count = (before * size + mean * count) / (size + count), size + count
        blocks.append((mean, count))
    low, high = _width(row[0]) / 2 + _GAP, _WIDTH - _width(row[-1]) / 2 - offsets[-1] - _GAP
    moved = [min(max(mean, low), high) for mean, count in blocks for _ in range(count)]
    return {item: start + offset for item, start, offset in zip(row, moved, offsets, strict=True)}


def _columns(rows: list[list[_Item]], ways: Sequence[Sequence[_Item]]) -> dict[_Item, float]:
    """The horizontal position of each item.

    Each row in turn moves towards the mean position of its neighbours, from top to bottom and back.
    """
    lines: nx.Graph[_Item] = nx.Graph()
    lines.add_nodes_from(item for row in rows for item in row)
    lines.add_edges_from(pair for way in ways for pair in itertools.pairwise(way))
    height = {item: number for number, row in enumerate(rows) for item in row}
    place: dict[_Item, float] = {}
    for row in rows:
        place.update(_spread(row, dict.fromkeys(row, _WIDTH / 2)))
    for sweep in range(_SWEEPS + _SMOOTHING):
        upwards, last = sweep % 2 == 1, sweep >= _SWEEPS
        for number in reversed(range(len(rows))) if upwards else range(len(rows)):
            wanted = {}
            for item in rows[number]:
                near = [
                    o
                    for o in lines[item]
                    if last or (height[o] > number if upwards else height[o] < number)
                ]
                # A straight line matters more than a line that meets its box in the middle.
                weight = {
                    o: 6 if isinstance(o, _Bend) and isinstance(item, _Bend) else 1 for o in near
                }
                wanted[item] = (
                    sum(place[o] * weight[o] for o in near) / sum(weight.values())
                    if near
                    else place[item]
                )
            if not last:
                rows[number].sort(key=wanted.__getitem__)
            place.update(_spread(rows[number], wanted))
    return place


def draw(graph: Graph, topics: Sequence[str], links: Mapping[str, str]) -> str:
    """The picture as SVG. `links` maps a lemma to the address that its box links to.

    Lines that follow from others are left out, and lines to one lemma join. A dashed line leads up:
    the two lemmas need each other. The tooltip of a box shows its lemma's text and the lemmas that
    it needs.
    """
    boxes = _rows(graph, topics)
    row_of = {name: number for number, (_, row) in enumerate(boxes) for name in row}
    ways = [_way(a, b, row_of) for a, b in _visible_edges(graph, row_of)]
    rows: list[list[_Item]] = [[*row] for _, row in boxes]
    for bend in dict.fromkeys(item for way in ways for item in way if isinstance(item, _Bend)):
        rows[bend.row].append(bend)
    x = _columns(rows, ways)
    colour = {topic: _COLOURS[number % len(_COLOURS)] for number, topic in enumerate(topics)}
    bands, heights, height = [], [], float(_TOP)
    for topic in topics:
        count = sum(t == topic for t, _ in boxes)
        bands += _band(topic, colour[topic], height, _LABEL + count * _ROW)
        heights += [height + _LABEL + (number + 0.5) * _ROW for number in range(count)]
        height += _LABEL + count * _ROW + _GAP / 2
    place = {item: (x[item], heights[number]) for number, row in enumerate(rows) for item in row}
    segments = dict.fromkeys(
        (one, other, way[-1]) for way in ways for one, other in itertools.pairwise(way)
    )
    return "\n".join(
        [
            f'<svg xmlns="http://www.w3.org/2000/svg" width="{_WIDTH}" height="{height:.0f}" '
            f'viewBox="0 0 {_WIDTH} {height:.0f}">',
            f"<style>{_STYLE}</style>",
            '<rect class="paper" width="100%" height="100%"/>',
            f'<text class="title" x="12" y="24">{escape(graph.graph["name"])}: '
            "each lemma, and the lemmas that it uses</text>",
            *bands,
            *(
                _line(
                    place[one], place[other], other == target, colour[graph.nodes[target]["topic"]]
                )
                for one, other, target in segments
            ),
            *(
                _box(
                    graph,
                    place[name],
                    name,
                    colour[graph.nodes[name]["topic"]],
                    links.get(name, ""),
                )
                for name in graph
            ),
            "</svg>\n",
        ]
    )


def _band(topic: str, colour: str, top: float, height: float) -> list[str]:
    return [
        f'<rect x="4" y="{top:.0f}" width="{_WIDTH - 8}" height="{height:.0f}" rx="6" '
        f'fill="{colour}" fill-opacity="0.1"/>',
        f'<text class="topic" x="12" y="{top + 17:.0f}" '
        f'style="fill:{colour}">{escape(topic)}</text>',
    ]


def _line(start: tuple[float, float], end: tuple[float, float], arrives: bool, colour: str) -> str:
    """A line from row to row.

    It is vertical within the height of a box at both ends, and has an arrowhead if it arrives at a
    lemma.
    """
    (x, y), (u, v), half = start, end, _BOX / 2
    side = 1 if y <= v else -1
    middle = (y + v) / 2 if y != v else y + _ROW / 2
    tip = v - side * half if y != v else v + half
    kind = "" if y < v else ' class="up"'
    path = (
        f'<path{kind} d="M{x:.0f},{y:.0f} v{side * half:.0f} C{x:.0f},{middle:.0f} '
        f'{u:.0f},{middle:.0f} {u:.0f},{tip:.0f} V{v:.0f}" stroke="{colour}"/>'
    )
    back = tip - side * 7 if y != v else tip + 7
    return path + (
        f'<polygon points="{u - 4:.0f},{back:.0f} {u + 4:.0f},{back:.0f} {u:.0f},{tip:.0f}" '
        f'fill="{colour}"/>'
        if arrives
        else ""
    )


def _box(graph: Graph, place: tuple[float, float], name: str, colour: str, link: str) -> str:
    (x, y), width = place, _width(name)
    needs = ", ".join(graph[name]) or "no other lemma"
    shown = (
        f"<title>{escape(graph.nodes[name]['doc'])}&#10;Uses {escape(needs)}.</title>"
        f'<rect class="paper" x="{x - width / 2:.0f}" y="{y - _BOX / 2:.0f}" width="{width:.0f}" '
        f'height="{_BOX}" rx="5" stroke="{colour}" stroke-width="1.4"/>'
        f'<text x="{x:.0f}" y="{y + 4:.0f}" text-anchor="middle">{escape(name)}</text>'
    )
    return f'<a href="{escape(link)}">{shown}</a>' if link else f"<g>{shown}</g>"
