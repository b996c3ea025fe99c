"""A proof in a cell: its report, and the graph of its lemmas."""

from ionian.model_check.prove.lemma_dependencies.graph import OWN, Graph, proof_graph, topics_of
from ionian.model_check.prove.lemma_dependencies.picture import draw
from ionian.model_check.prove.result import Proof
from ionian.report.notebook.cell import Cell

_GOALS, _OPEN = "what is to be proved", "open: an obligation is not proved"


def proof_as_html(proof: Proof, drawn: tuple[str, ...], report: str) -> str:
    """The graph comes last, because it can be several screens long."""
    cell = Cell(drawn)
    if not drawn:  # a program has built the result
        cell.print(report)
    if graph := _graph(proof):
        present = {topic for _, topic in graph.nodes(data="topic")}
        order = dict.fromkeys([OWN, _GOALS, _OPEN, *topics_of(graph)])
        cell.draw_picture(draw(graph, [topic for topic in order if topic in present], {}))
    return cell.html()


def _graph(proof: Proof) -> Graph:
    """Only the lemmas that this proof has tried or used. No heading claims more than it shows."""
    unproved = {found.obligation for found in proof.open}
    supports = {
        found.obligation: () if found.obligation in unproved else found.support
        for found in proof.outcomes
    }
    graph = proof_graph(proof.protocol, supports)
    tried = {obligation.lemma for obligation in supports}
    open_lemmas = {obligation.lemma for obligation in unproved}
    for name, lemma in list(graph.nodes(data=True)):
        if name not in tried and not graph.in_degree(name):
            graph.remove_node(name)
        elif name in open_lemmas:
            lemma["topic"] = _OPEN
        elif lemma["topic"] == OWN and not proof:
            lemma["topic"] = _GOALS
    return graph
