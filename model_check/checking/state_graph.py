"""The reachable states as a networkx graph, for analysis in Python.

networkx also draws the graph, and writes it for other programs.
"""

from collections.abc import Callable
from typing import TYPE_CHECKING

from ionian.model_check.shared.loading.scope_limits import searchable
from ionian.model_check.shared.running.evaluation import successors
from ionian.platforms.engine_lock import exclusive, may_wait
from ionian.spec.language import IonianError, Protocol, State

if TYPE_CHECKING:
    import networkx as nx

type Graph = nx.MultiDiGraph[int]


@exclusive
def state_graph(
    protocol: Protocol | type[Protocol],
    limit: int = 200_000,
    progress: Callable[[int], None] | None = None,
) -> Graph:
    """All reachable states, numbered in breadth-first order, and all steps between them.

    A node has `state`, `depth` and `initial`. An edge has `action` (its name), `step` and `label`.
    Raises IonianError if there are more than `limit` states. `progress` is called with the number
    of states so far.
    """
    protocol = searchable(protocol)
    import networkx as nx  # noqa: PLC0415  # slow to import, and no check needs it

    graph: Graph = nx.MultiDiGraph(name=repr(protocol), protocol=protocol)
    numbers: dict[State, int] = {}

    def enter(state: State, depth: int) -> int:
        if state not in numbers:
            if len(numbers) >= limit:
                raise IonianError(
                    f"{protocol!r} has more than {limit:,} states, too many for this graph; "
                    "choose a smaller scope"
                )
            numbers[state] = len(numbers)
            graph.add_node(numbers[state], state=state, depth=depth, initial=depth == 0)
            waiting.append(state)
        return numbers[state]

    waiting: list[State] = []
    for state in protocol.initial_states(any_history=True):
        enter(state, 0)
    depth = 0
    while waiting:
        level, waiting = waiting, []
        depth += 1
        for state in level:
            if progress is not None:
                may_wait(progress)(len(numbers))
            for step, after in successors(protocol, state):
                graph.add_edge(
                    numbers[state],
                    enter(after, depth),
                    action=step.action,
                    step=step,
                    label=str(step),
                )
    return graph
