"""Files of `ionian prove`: `--graph` as .dot and .json, and the queries of `--smt`."""

from __future__ import annotations

import json
from pathlib import Path

from ionian.former.dot import digraph, quoted
from ionian.model_check.prove.lemma_dependencies.graph import Graph, proof_graph, write_proof_graph
from ionian.model_check.prove.result import Proof
from ionian.model_check.prove.solving.prover import Prover
from ionian.model_check.shared.process.files import check_replaceable, write_file
from ionian.platforms.own_files import FileKind
from ionian.spec.language import IonianError

_QUERY = FileKind(beginning=rb"\(set-logic ALL\)\n; benchmark generated")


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


def write_queries(proof: Proof, folder: Path) -> None:
    """Write each query of each proved obligation as SMT-LIB: `ACTION.LEMMA.PATH.smt2`."""
    from ionian.generate.second_solver import script  # noqa: PLC0415  # it reads all shipped proofs

    try:
        folder.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        raise IonianError(f"{folder}: cannot be written: {error.strerror}") from None
    prover = Prover(proof.protocol, proof.without, proof.limits)
    for outcome in proof.outcomes:
        if not outcome.discharged:
            continue
        name = f"{outcome.obligation.action}.{outcome.obligation.lemma}"
        for path, query in enumerate(prover.encoding.queries(outcome.obligation)):
            file = folder / f"{name}.{path}.smt2"
            check_replaceable(file, _QUERY, "--smt")
            write_file(file, script(prover, query, outcome.support[path]))
