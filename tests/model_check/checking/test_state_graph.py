"""State graphs: all states and all steps."""

import networkx as nx
import pytest

from ionian import check, state_graph
from ionian.spec.language import IonianError, Scope
from ionian.spec.paxos import Paxos


@pytest.fixture(scope="module")
def graph():
    return state_graph(Paxos(Scope(acceptor=2, ballot=2, value=1)))


def test_it_has_the_states_and_steps_of_a_check(graph):
    result = check(Paxos(Scope(acceptor=2, ballot=2, value=1)), engine="interpreter")
    assert graph.number_of_nodes() == result.distinct_states
    assert graph.number_of_edges() == result.generated_states
    assert max(nx.get_node_attributes(graph, "depth").values()) == result.depth
    # Depths are distances from the initial states.
    (initial,) = (n for n, d in graph.nodes(data=True) if d["initial"])
    assert nx.single_source_shortest_path_length(graph, initial) == nx.get_node_attributes(
        graph, "depth"
    )


def test_each_edge_is_a_step_between_its_states(graph):
    protocol = Paxos(Scope(acceptor=2, ballot=2, value=1))
    for source, target, data in graph.edges(data=True):
        assert (
            protocol.step(graph.nodes[source]["state"], data["step"])
            == graph.nodes[target]["state"]
        )
        assert data["label"].startswith(data["action"])


def test_too_many_states_are_refused():
    with pytest.raises(
        IonianError, match="more than 80 states, too many for this graph; choose a smaller scope$"
    ):
        state_graph(Paxos(Scope(acceptor=2, ballot=2, value=1)), limit=80)
    assert len(state_graph(Paxos(Scope(acceptor=2, ballot=2, value=1)), limit=81)) == 81
