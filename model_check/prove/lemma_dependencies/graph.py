"""The proof as a graph: each property and lemma points to the lemmas that its obligations need."""

from collections.abc import Mapping, Sequence
from pathlib import Path
from types import MappingProxyType

import networkx as nx

from ionian.model_check.prove.lemma_dependencies.picture import draw
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import Obligation
from ionian.model_check.shared.words.wording import summary_of
from ionian.platforms.files import write_file
from ionian.spec.language import Protocol

type Graph = nx.DiGraph[str]
type Supports = Mapping[Obligation, Sequence[Sequence[str]]]
"""For each obligation, the lemmas that each of its paths uses."""

OWN = "what is proved"
"""The heading for the protocol's own properties, which have no topic."""


def proof_graph(protocol: type[Protocol], supports: Supports) -> Graph:
    """The graph of all invariants, action properties, lemmas, refinement mappings and definedness.

    An edge leads from each to the lemmas that it needs.

    A node has `topic` and `doc`. An edge has `actions`: the actions whose obligations need the
    lemma (`implied` for a proof within one state). If a lemma is needed for its own preservation,
    it has no edge to itself.
    """
    graph: Graph = nx.DiGraph(name=protocol.__name__)
    for prop in protocol.ir.safety_properties:
        graph.add_node(prop.name, topic=prop.topic or OWN, doc=summary_of(prop.doc))
    for mapping in protocol.ir.refinements:
        graph.add_node(mapping.name, topic=OWN, doc=summary_of(mapping.doc))
    if any(obligation.lemma == DEFINED for obligation in supports):
        graph.add_node(
            DEFINED, topic=OWN, doc="Every expression has a value where it is evaluated."
        )
    for obligation, paths in supports.items():
        for other in sorted({name for path in paths for name in path}):
            # A support also names variables. Their types imply that each has a value, so they are
            # not lemmas.
            if other in graph and other != obligation.lemma:
                if not graph.has_edge(obligation.lemma, other):
                    graph.add_edge(obligation.lemma, other, actions=[])
                graph.edges[obligation.lemma, other]["actions"].append(obligation.action)
    return graph


def write_proof_graph(protocol: type[Protocol], supports: Supports, path: Path) -> None:
    """Draw the proof graph as SVG. Raises IonianError if the file cannot be written."""
    write_file(path, to_svg(proof_graph(protocol, supports)))


def topics_of(graph: Graph) -> list[str]:
    """The topics from top to bottom.

    A proof is written from the bottom up, and the protocol's own properties come first in the
    picture.
    """
    found = list(dict.fromkeys(topic for _, topic in graph.nodes(data="topic")))
    return [OWN, *(t for t in reversed(found) if t != OWN)]


def to_svg(graph: Graph, links: Mapping[str, str] = MappingProxyType({})) -> str:
    """The graph as an SVG picture. `links` maps a lemma to the address that its box links to."""
    return draw(graph, topics_of(graph), links)
