"""Files of `ionian prove`: `--graph` as .dot and .json."""

from __future__ import annotations

import json
from pathlib import Path

from ionian.former.dot import digraph, quoted
from ionian.model_check.prove.lemma_dependencies.graph import Graph, proof_graph, write_proof_graph
from ionian.model_check.prove.result import Proof
from ionian.model_check.shared.process.files import write_file


def write_graph(proof: Proof, path: Path) -> None:
    """Write the graph of lemmas in the format that the file's name asks for."""
    supports = {one.obligation: one.support for one in proof.outcomes if one.discharged}
    writers = {".dot": _dot, ".json": _json}
    if path.suffix in writers:
        write_file(path, writers[path.suffix](proof_graph(proof.protocol, supports)))
    else:
        write_proof_graph(proof.protocol, supports, path)


def _json(graph: Graph) -> str:
    lemmas = [{"lemma": name, **data} for name, data in graph.nodes(data=True)]
    edges = [
        {"lemma": name, "needs": other, **data} for name, other, data in graph.edges(data=True)
    ]
    return json.dumps({"name": graph.name, "lemmas": lemmas, "edges": edges}, indent=1) + "\n"


def _dot(graph: Graph) -> str:
    topics: dict[str, list[str]] = {}
    for name, data in graph.nodes(data=True):
        topics.setdefault(data["topic"], []).append(
            f"{quoted(name)} [tooltip={quoted(data['doc'])}]"
        )
    clusters = [
        f"subgraph cluster_{number} {{ label={quoted(topic)}; {'; '.join(lemmas)} }}"
        for number, (topic, lemmas) in enumerate(topics.items())
    ]
    edges = [f"{quoted(name)} -> {quoted(other)}" for name, other in graph.edges]
    return digraph(graph.name, clusters + edges)
