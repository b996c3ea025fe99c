"""Turns a lasso of the graph into a trace.

CPython takes the steps, and checks that the loop is fair.
"""

from ionian.model_check.liveness.graph import Graph
from ionian.model_check.liveness.search import Path
from ionian.model_check.shared.running.evaluation import successors
from ionian.model_check.shared.running.fairness import Fairness, moves_from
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
    return Trace(Origin.of(protocol), initial, tuple(steps), loop=path.before)


def unfair(protocol: Protocol, fairness: Fairness, trace: Trace) -> list[str]:
    """The fairness conditions that a lasso does not meet."""
    assert trace.loop is not None
    taken = {number for step, _ in trace.steps[trace.loop :] for number in fairness.met_by(step)}
    possible = [
        {number for move in moves_from(protocol, state) for number in fairness.met_by(move.step)}
        for state in trace.states[trace.loop :]
    ]
    missed = []
    for number, name in enumerate(fairness.names):
        is_enabled = [number in here for here in possible]
        is_due = any(is_enabled) if fairness.strong[number] else all(is_enabled)
        if is_due and number not in taken and number not in fairness.ignored:
            missed.append(name)
    return missed
