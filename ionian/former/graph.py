"""`ionian graph SPEC -o FILE`: writes the result of `state_graph` as a picture or as data."""

from __future__ import annotations

import json
from collections import Counter, defaultdict
from io import StringIO
from pathlib import Path
from typing import TYPE_CHECKING

import click
import networkx as nx

from ionian.cli.shared.command_kinds import SpecCommand
from ionian.cli.shared.files import writable
from ionian.former.dot import digraph, quoted
from ionian.model_check.checking.state_graph import state_graph
from ionian.model_check.shared.process.extras import install_command
from ionian.model_check.shared.process.files import write_file
from ionian.model_check.shared.process.progress import live_line
from ionian.model_check.shared.verdicts.verdict import as_json
from ionian.report.shared.printing import console
from ionian.spec.language import IonianError, Protocol

if TYPE_CHECKING:
    from ionian.model_check.checking.state_graph import Graph

_MAX_DRAWN, _MAX_WRITTEN = 400, 200_000


@click.command(cls=SpecCommand, hidden=True)
@click.option("-o", "--output", type=click.Path(path_type=Path), callback=writable, required=True)
def graph(protocol: Protocol, output: Path) -> None:
    """Write all states and steps of a small scope as .svg, .dot, .graphml or .json."""
    writers = {".svg": _svg, ".dot": _dot, ".graphml": _graphml, ".json": _json}
    if output.suffix not in writers:
        raise click.UsageError(f"{output}: the file name must end in one of {', '.join(writers)}")
    limit = _MAX_DRAWN if output.suffix in (".svg", ".dot") else _MAX_WRITTEN
    with live_line(console(stderr=True), "exploring") as show:
        states = state_graph(protocol, limit, lambda count: show(f"{count:,} states so far"))
    write_file(output, writers[output.suffix](states))
    click.echo(f"{output}: {len(states):,} states, {states.number_of_edges():,} steps")


def _json(states: Graph) -> str:
    nodes = [{"id": number, **as_json(data)} for number, data in states.nodes(data=True)]
    edges = [
        {"source": source, "target": target, **as_json(step)}
        for source, target, step in states.edges(data="step")
    ]
    return json.dumps({"name": states.name, "nodes": nodes, "edges": edges}, indent=1) + "\n"


def _graphml(states: Graph) -> str:
    plain: Graph = nx.MultiDiGraph(name=states.name)
    for number, data in states.nodes(data=True):
        label = repr(data["state"])
        plain.add_node(number, label=label, depth=data["depth"], initial=data["initial"])
    for source, target, data in states.edges(data=True):
        plain.add_edge(source, target, action=data["action"], label=data["label"])
    return "\n".join(nx.generate_graphml(plain)) + "\n"


def _dot(states: Graph) -> str:
    """Steps between the same two states share an edge. Stutters are left out."""
    statements = []
    for number, data in states.nodes(data=True):
        style = ", style=bold" if data["initial"] else ""
        statements.append(f"{number} [label={quoted(repr(data['state']))}{style}]")
    labels = defaultdict(list)
    for source, target, label in states.edges(data="label"):
        if source != target:
            labels[f"{source} -> {target}"].append(label)
    for edge, steps in labels.items():
        label = quoted("\n".join(steps))
        statements.append(f"{edge} [label={label}]")
    return digraph(states.name, statements)


def _svg(states: Graph) -> str:
    """One row for each depth, and one colour for each action."""
    try:
        from matplotlib import figure, rc_context  # noqa: PLC0415  # an extra
    except ImportError:
        raise IonianError(f"drawing needs matplotlib: {install_command('graph')}") from None
    rows = Counter(depth for _, depth in states.nodes(data="depth"))
    picture = figure.Figure(figsize=(max([6, *rows.values()]), max(4, len(rows))))
    axes = picture.subplots()
    places = nx.multipartite_layout(states, subset_key="depth", align="horizontal", scale=-1)
    nx.draw(states, places, axes, edgelist=[], with_labels=True, node_color="0.9", font_size=7)
    moves = defaultdict(list)
    for source, target, action in states.edges(data="action"):
        if source != target:
            moves[action].append((source, target))
    for number, (action, edges) in enumerate(moves.items()):
        nx.draw_networkx_edges(nx.DiGraph(edges), places, ax=axes, edge_color=f"C{number}")
        axes.plot([], [], color=f"C{number}", label=action)
    if moves:
        axes.legend(fontsize=8)
    axes.set_title(states.name, fontsize=9)
    text = StringIO()
    with rc_context({"svg.hashsalt": "ionian"}):  # equal graphs give equal files
        picture.savefig(text, format="svg", bbox_inches="tight", metadata={"Date": None})
    return text.getvalue()
