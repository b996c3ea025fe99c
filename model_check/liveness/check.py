"""Checks the temporal properties of a protocol, after its safety properties hold."""

import time
from collections.abc import Callable
from dataclasses import replace
from functools import partial

from ionian.model_check.explore.common.contract import Options, Outcome, end_after, ending_in_order
from ionian.model_check.explore.common.temporal import temporal
from ionian.model_check.explore.search import interpreter
from ionian.model_check.liveness.graph import Graph, interpreted_graph
from ionian.model_check.liveness.lasso import replay, taken
from ionian.model_check.liveness.search import Search
from ionian.model_check.shared.running.fairness import Fairness
from ionian.model_check.shared.running.lassos import instances
from ionian.platforms.progress import doing
from ionian.spec.language import Protocol


def check_liveness(protocol: Protocol, options: Options, names: tuple[str, ...]) -> Outcome:
    """Check safety.

    If it holds, look for a fair behaviour that violates one of the temporal properties. CPython
    replays it.
    """
    fairness = Fairness(protocol, options.unfair)

    def limit_time() -> None:
        end_after(options.max_time, time.perf_counter() - began)

    if options.engine == "interpreter":
        outcome = interpreter.explore(protocol, options)
        graph: Callable[[], Graph] = partial(interpreted_graph, protocol, fairness, limit_time)
    else:
        from ionian.model_check.liveness.compiled_graph import GraphExplorer  # noqa: PLC0415  # only native runs need LLVM

        explorer = GraphExplorer(protocol, options, fairness)
        outcome, graph = explorer.run(), explorer.graph
    began = time.perf_counter() - outcome.seconds
    if outcome.distinct_states and outcome.violation is None and not outcome.stopped:
        with ending_in_order(outcome), doing("looking for fair loops"):
            _find_lasso(fairness, graph(), names, outcome, limit_time)
    outcome.seconds = time.perf_counter() - began
    return outcome


def _find_lasso(
    fairness: Fairness,
    graph: Graph,
    names: tuple[str, ...],
    outcome: Outcome,
    limit_time: Callable[[], None],
) -> None:
    """Complete an outcome with the lasso of the first property that has one."""
    protocol, applied = fairness.protocol, set[str]()
    search = Search(graph, fairness.strong, [met - fairness.ignored for met in fairness.conditions])
    columns = instances(protocol, *temporal(protocol))
    for instance, truth in zip(columns, graph.truth.T, strict=True):
        prop, premise = instance.property, truth & 2 != 0
        if prop.premise is None or premise.any():
            applied.add(prop.name)
        if prop.name in names and outcome.lasso is None:
            limit_time()
            if (path := search.violation(prop.kind, truth & 1 != 0, premise)) is not None:
                outcome.lasso = replace(replay(protocol, fairness, graph, path), violates=prop.name)
            elif search.ends_of_scope and outcome.unjudged is None:
                path = search.unjudged(prop.kind, truth & 1 != 0, premise)
                assert path is not None
                trace = taken(protocol, fairness, graph, path)
                outcome.unjudged = replace(trace, violates=prop.name)
    outcome.temporal, outcome.endless_ends = names, search.ends_of_scope
    outcome.vacuous = tuple(name for name in names if name not in applied)
