"""Turns a lasso of the graph into a trace.

CPython takes the steps, and checks that the loop is fair.
"""

from ionian.model_check.liveness.graph import Graph
from ionian.model_check.liveness.search import Path
from ionian.model_check.shared.running.evaluation import successors
from ionian.model_check.shared.running.fairness import Fairness
from ionian.model_check.shared.running.lassos import unfair
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.model_check.shared.verdicts.verdict import EngineError
from ionian.spec.language import Protocol, State, Step


def replay(protocol: Protocol, fairness: Fairness, graph: Graph, path: Path) -> Trace:
    """The trace of a fair lasso."""
    trace = taken(protocol, fairness, graph, path)
    if missed := unfair(protocol, fairness, trace):
        raise EngineError(
            f"internal error: the engine's lasso is not fair to {', '.join(missed)}; "
            "please report it with the command"
        )
    return trace


def taken(protocol: Protocol, fairness: Fairness, graph: Graph, path: Path) -> Trace:
    """The trace of a lasso. CPython takes the steps."""
    initial = state = next(s for s in protocol.initial_states() if graph.is_state(path.start, s))
    steps: list[tuple[Step, State]] = []
    for edge in path.steps:
        target, label = int(graph.targets[edge]), int(graph.labels[edge])
        for step, after in successors(protocol, state):
            if after != state and fairness.of(step) == label and graph.is_state(target, after):
                break
        else:
            raise EngineError(
                f"internal error: step {len(steps) + 1} of a lasso is not enabled under CPython; "
                "please report it with the command"
            )
        steps.append((step, after))
        state = after
    origin = Origin.of(protocol)
    return Trace(origin, initial, tuple(steps), loop=path.before, unfair=fairness.without)
