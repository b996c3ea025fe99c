"""Draws the states that follow a state.

The drawing has one column for each number of steps, and shows the shortest path between two states.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from itertools import accumulate, pairwise
from statistics import fmean
from typing import Any, NamedTuple

import networkx as nx

from ionian.explorer.address import Address, read_number
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.cluster import draw_cluster
from ionian.explorer.witness_paths import WitnessPath, witness_paths
from ionian.model_check.run_check import RunChecker, RunViolation
from ionian.model_check.shared.explaining.columns import Columns, legend
from ionian.model_check.shared.running.evaluation import DEADLOCK, successors
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.report.counterexamples.columns import readable
from ionian.report.counterexamples.plain_words import words
from ionian.spec.language import Protocol, State

MAX_STATES, _PART = 200, 60
"""A graph up to the first size is drawn whole.
Of a larger one, the first columns are drawn, up to the second size.
"""
_MAX_NUMBER = 10**6
_LETTER, _LINE, _PADDING, _GAP, _LONGEST = 7.3, 16, 8, 64, 34
"""Sizes in pixels, and the longest line of a label in letters."""


@dataclass(frozen=True)
class Box:
    """A state in the drawing.

    `broken` names the false invariants and a deadlock, `reaches` a witness that becomes true.
    """

    number: int
    lines: tuple[str, ...]
    broken: str
    reaches: str
    x: int
    y: int
    width: int
    height: int


def graph_view(
    behaviours: Behaviours, address: Address, source: str, target: str
) -> dict[str, Any]:
    """The contents of the graph's template.

    `source` and `target` are the numbers of two states; `target` may be empty.
    """
    protocol, trace = behaviours.protocol(address), behaviours.trace(address).until(address.at)
    graph, columns = _neighbourhood(protocol, trace.states[-1]), Columns(protocol)
    graph.nodes[0]["arrival"] = trace
    marks: dict[str, int] = {}
    if not graph.graph["complete"]:
        marks = _add_paths(protocol, graph, witness_paths(protocol, trace.states[-1]))
    culprit = _mark_broken(behaviours.checker(address), graph, trace)
    first, last, missing = _chosen(graph, source, target)
    is_asked = last is not None
    path = []
    if last is not None and nx.has_path(graph, first, last):
        path = nx.shortest_path(graph, first, last)
    if culprit and not is_asked and not first:
        path, last = [*nx.shortest_path(graph, 0, culprit[0]), culprit[1]], culprit[1]
    elif marks and not is_asked and not first and not graph.nodes[0]["broken"]:
        last = next(iter(marks.values()))
        path = nx.shortest_path(graph, 0, last)
    boxes = _boxes(graph, columns, trace.initial, path)
    captions = {
        (a, b): readable(columns.caption(step, graph.nodes[a]["state"], graph.nodes[b]["state"]))
        for a, b, step in graph.edges(data="step")
    }
    on_path, approach = list(pairwise(path)), list(pairwise(nx.shortest_path(graph, 0, first)))
    steps = [
        *(step for step, _ in trace.steps),
        *(graph.edges[edge]["step"] for edge in approach + on_path),
    ]
    return {
        "address": address,
        "boxes": boxes,
        # The path comes last, so that it is drawn on top.
        "arrows": sorted(
            ((a, b) in on_path, graph.edges[a, b]["broken"], _curve(boxes[a], boxes[b]), caption)
            for (a, b), caption in captions.items()
        ),
        "width": max(box.x + box.width for box in boxes) + _GAP,
        "height": max(box.y + box.height for box in boxes) + _LINE,
        "complete": graph.graph["complete"],
        "legend": legend(protocol),
        "longest": _LONGEST,
        "source": first,
        "target": last,
        "path": path,
        "asked": is_asked or not culprit,
        "missing": missing,
        "marks": marks,
        "already_broken": graph.nodes[0]["broken"],
        "broken": next(filter(None, (graph.edges[edge]["broken"] for edge in on_path)), ""),
        "captions": [captions[edge] for edge in on_path],
        "walk": behaviours.address_of(address, trace.initial, steps).go(address.at + len(approach)),
    }


class _Chosen(NamedTuple):
    """The ends of the path that a link asks for, or else a state that the graph lacks."""

    source: int = 0
    target: int | None = None
    missing: int | None = None


def _chosen(graph: nx.DiGraph[int], source: str, target: str) -> _Chosen:
    """An edit of the spec may have left fewer states than the link knew."""
    first = read_number("source", source or "0", 0, _MAX_NUMBER)
    last = read_number("target", target, 0, _MAX_NUMBER) if target else None
    highest = max(first, last or 0)
    return _Chosen(first, last) if highest in graph else _Chosen(missing=highest)


def _neighbourhood(protocol: Protocol, start: State) -> nx.DiGraph[int]:
    """The nearest states in breadth-first order, with all steps between them.

    `complete` says that no other state can follow.
    """
    graph: nx.DiGraph[int] = nx.DiGraph(complete=True)
    graph.add_node(0, state=start)
    states, numbers = [start], {start: 0}
    for number, state in enumerate(states):
        for step, after in successors(protocol, state):
            if after not in numbers and len(states) < MAX_STATES:
                numbers[after] = len(states)
                graph.add_node(
                    len(states),
                    state=after,
                    arrival=Trace(Origin.of(protocol), state, ((step, after),)),
                )
                states.append(after)
            if after not in numbers:
                graph.graph["complete"] = False
            elif after != state and not graph.has_edge(number, numbers[after]):
                graph.add_edge(number, numbers[after], step=step)
        if number >= _PART and not graph.graph["complete"]:
            break
    if not graph.graph["complete"]:
        sizes = accumulate(map(len, nx.bfs_layers(graph, 0)))
        graph.remove_nodes_from(
            range(max((size for size in sizes if 1 < size <= _PART), default=_PART), len(graph))
        )
    return graph


def _add_paths(
    protocol: Protocol, graph: nx.DiGraph[int], found: tuple[WitnessPath, ...]
) -> dict[str, int]:
    """Add the states on the paths to some witnesses. Returns the number of the state for each."""
    numbers = {state: number for number, state in graph.nodes(data="state")}
    marks = {}
    for to_witness in found:
        number = 0
        for step, after in to_witness.steps:
            if after not in numbers:
                numbers[after] = len(graph)
                arrival = Trace(Origin.of(protocol), graph.nodes[number]["state"], ((step, after),))
                graph.add_node(numbers[after], state=after, arrival=arrival)
            graph.add_edge(number, numbers[after], step=step)
            number = numbers[after]
        marks[words(to_witness.witness)] = number
        graph.nodes[number].setdefault("reaches", words(to_witness.witness))
    return marks


def _mark_broken(checker: RunChecker, graph: nx.DiGraph[int], run: Trace) -> tuple[int, int] | None:
    """Note the properties that are false in each state, and those that each step breaks.

    State 0 has all that the `run` to it has broken. If there are none, this returns the nearest
    step that breaks one.
    """

    def broken(part: Trace) -> list[RunViolation]:
        deadlock = checker.violation(part, DEADLOCK)
        return checker.safety_violations(part) or ([deadlock] if deadlock else [])

    def names(found: Iterable[RunViolation]) -> str:
        return ", ".join(words(each.property) for each in found)

    for number, node in graph.nodes(data=True):
        node["broken"] = names(broken(Trace(run.origin, node["state"]) if number else run))
    for a, b, edge in graph.edges(data=True):
        step = (edge["step"], graph.nodes[b]["state"])
        found = broken(Trace(run.origin, graph.nodes[a]["state"], (step,)))
        edge["broken"] = names(each for each in found if each.is_at(1))
    if graph.nodes[0]["broken"]:
        return None
    return next(((a, b) for a, b, names in graph.edges(data="broken") if names), None)


def _boxes(graph: nx.DiGraph[int], columns: Columns, initial: State, path: list[int]) -> list[Box]:
    """The states with their places, by number.

    The path runs along the top. Any other state is placed near the states that lead to it.
    """
    boxes: dict[int, Box] = {}
    x = _LINE
    for column in nx.bfs_layers(graph, 0):
        labels = {n: _label(columns, initial, graph.nodes[n]["arrival"]) for n in column}
        y, width = (
            _LINE,
            round(
                min(_LONGEST, max(len(line) for lines in labels.values() for line in lines))
                * _LETTER
            )
            + 2 * _PADDING,
        )
        for n in sorted(
            column,
            key=lambda n: (
                -1
                if n in path
                else fmean(
                    [boxes[before].y for before in graph.predecessors(n) if before in boxes] or [0]
                )
            ),
        ):
            node = graph.nodes[n]
            boxes[n] = Box(
                n,
                labels[n],
                node["broken"],
                node.get("reaches", ""),
                x,
                y,
                max(width, 2 * _GAP),
                (len(labels[n]) + 1) * _LINE + _PADDING,
            )
            y += boxes[n].height + _PADDING
        x += boxes[column[0]].width + _GAP
    return [boxes[n] for n in graph]


def _label(columns: Columns, initial: State, arrival: Trace) -> tuple[str, ...]:
    """What a state is: its nodes and shared variables.

    Messages would take too much room, so the last step represents them.
    """
    state = arrival.states[-1]
    picture = draw_cluster(columns.protocol, columns, state)
    cells = [cell or "-" for cell in columns.cells(initial, state)]
    lines = (
        [" | ".join(cells)]
        if len(" | ".join(cells)) <= _LONGEST
        else [f"{node.name} {cell}" for node, cell in zip(picture.nodes, cells, strict=True)]
    )
    lines += [
        f"{fact.label}: {fact.value}" for fact in picture.shared if not fact.empty or not cells
    ]
    if picture.messages and arrival.steps:
        lines.append(readable(columns.caption(arrival.steps[-1][0], arrival.states[-2], state)))
    return tuple(filter(None, lines)) or ("-",)


def _curve(a: Box, b: Box) -> str:
    """The path of an arrow in SVG. Within one column, it bends out to the right."""
    (x1, out), (x2, into) = (
        (box.x, -1) if box.x > other.x else (box.x + box.width, 1)
        for box, other in ((a, b), (b, a))
    )
    # A backward arrow runs a little lower than the forward one.
    y1, y2 = (box.y + box.height // 2 + _PADDING * (a.x >= b.x) for box in (a, b))
    return f"M{x1} {y1}C{x1 + out * _GAP // 2} {y1} {x2 + into * _GAP // 2} {y2} {x2} {y2}"
