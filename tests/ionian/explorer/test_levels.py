"""Every level can be done, and those with a rule only without it."""

from __future__ import annotations

from dataclasses import replace

import networkx as nx
import pytest

from ionian.explorer.address import Address
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.levels import LEVELS
from ionian.explorer.play import Game, Task, take_captions
from ionian.explorer.view import view
from ionian.spec.language import IonianError
from ionian.spec.raft import Raft
from tests.ionian.explorer.solutions import SOLUTIONS


@pytest.mark.slow
@pytest.mark.parametrize("number", range(1, 11))
def test_a_level_is_done_by_its_solution_and_by_no_step_before(number: int) -> None:
    task = Game(Raft()).task(number)
    behaviours = Behaviours(Raft(task.level.scope))
    solution = SOLUTIONS[number - 1]
    if not task.rule:
        assert done_after(behaviours, task.start, task, solution) == len(solution)
        return
    with_the_rule = done_after(behaviours, task.start, task, solution)
    assert with_the_rule is None
    trace = behaviours.trace(task.start)
    address = behaviours.address_of(
        replace(task.start, path=(), at=0, without=(task.rule,)),
        trace.initial,
        (step for step, _ in trace.steps),
    )
    assert address.at == task.start.at, "the steps before are possible without the rule, too"
    assert done_after(behaviours, address, task, solution) == len(solution)


def done_after(
    behaviours: Behaviours, address: Address, task: Task, solution: list[str]
) -> int | None:
    """The number of steps after which the task is done; None if a step is not possible, or if they
    do not lead there.
    """
    assert not view(behaviours, address, task)["done"]
    for number, caption in enumerate(solution, start=1):
        try:
            address = take_captions(behaviours, address, (caption,))
        except IonianError:
            return None
        found = view(behaviours, address, task)
        assert not found["lost"]
        if found["done"]:
            return number
    return None


@pytest.mark.parametrize(
    "number", [1, *(pytest.param(number, marks=pytest.mark.long) for number in (2, 3, 5))]
)
def test_a_dead_end_is_named_exactly_if_the_goal_is_out_of_reach(number: int) -> None:
    """In the levels about elections, leaders stay silent here: their messages only end candidacies,
    as restarts do.
    """
    task = Game(Raft()).task(number)
    protocol = Raft(task.level.scope, without=(task.rule,) if task.rule else ())
    goal = next(prop for prop in Raft.ir.properties if prop.name == task.level.goal)
    states, graph = [Behaviours(Raft()).trace(task.start).states[-1]], nx.DiGraph()
    for state in states:
        if protocol.holds(goal, state) is (goal.kind == "witness"):
            graph.add_edge(state, "done")
            continue
        for step, after in protocol.successors(state):
            if number == 2 or step.action not in ("client_request", "append_entries"):
                states += [after] * (after not in graph)
                graph.add_edge(state, after)
    assert (
        {state for state in states if not task.level.dead_end(state)}
        == nx.ancestors(graph, "done")
        != set(states)
    )


def test_there_are_ten_levels_and_figure_8_is_the_last() -> None:
    assert len(LEVELS["Raft"]) == len(SOLUTIONS) == 10
    assert LEVELS["Raft"][-1].title == "Figure 8"
    assert {level.rule for level in LEVELS["Raft"] if level.rule} <= {
        written for _, written in Raft.ir.rules
    }
