"""Every level can be done, and those with a rule only without it."""

from dataclasses import replace

import networkx as nx
import pytest

from ionian.explorer.address import Address
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.game.levels import LEVELS
from ionian.explorer.game.play import Game, Task, standing, take_captions
from ionian.explorer.view import view
from ionian.spec.language import IonianError
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft
from tests.ionian.explorer.solutions import PAXOS_SOLUTIONS, SOLUTIONS, asks, proposes, votes


@pytest.mark.slow
@pytest.mark.parametrize(
    ("spec", "number"), [*((Raft, n) for n in range(1, 11)), *((Paxos, n) for n in range(1, 7))]
)
def test_a_level_is_done_by_its_solution_and_by_no_step_before(spec, number: int) -> None:
    task = Game(spec()).task(number)
    behaviours = Behaviours(spec(task.level.scope))
    solution = (SOLUTIONS if spec is Raft else PAXOS_SOLUTIONS)[number - 1]
    if not task.rule:
        assert done_after(behaviours, task.start, task, solution) == len(solution)
        return
    with_the_rule = done_after(behaviours, task.start, task, solution)
    assert with_the_rule is None
    address = without_its_rule(behaviours, task)
    assert address.at == task.start.at, "the steps before are possible without the rule, too"
    assert done_after(behaviours, address, task, solution) == len(solution)


def without_its_rule(behaviours: Behaviours, task: Task) -> Address:
    trace = behaviours.trace(task.start)
    return behaviours.address_of(
        replace(task.start, path=(), at=0, without=(task.rule,) if task.rule else ()),
        trace.initial,
        (step for step, _ in trace.steps),
    )


def paxos_after(number: int, captions: list[str], *, has_rule: bool = False) -> dict:
    """The page of a level of Paxos after some steps."""
    task, behaviours = Game(Paxos()).task(number), Behaviours(Paxos())
    start = task.start if has_rule else without_its_rule(behaviours, task)
    return view(behaviours, take_captions(behaviours, start, tuple(captions)), task)


def done_after(
    behaviours: Behaviours, address: Address, task: Task, solution: list[str]
) -> int | None:
    """The number of steps after which the task is done; None if a step is not possible, or if they
    do not lead there.
    """
    assert not standing(task, behaviours, address).is_done
    for number, caption in enumerate(solution, start=1):
        try:
            address = take_captions(behaviours, address, (caption,))
        except IonianError:
            return None
        found = standing(task, behaviours, address)
        assert not found.dead_end
        if found.is_done:
            return number
    return None


@pytest.mark.parametrize(
    ("spec", "number"),
    [
        (Raft, 1),
        *(pytest.param(Raft, number, marks=pytest.mark.long) for number in (2, 3, 5)),
        *(pytest.param(Paxos, number, marks=pytest.mark.slow) for number in range(1, 6)),
    ],
)
def test_a_dead_end_is_named_exactly_if_the_goal_is_out_of_reach(spec, number: int) -> None:
    """In the levels about elections, leaders stay silent here: their messages only end candidacies,
    as restarts do.
    """
    task = Game(spec()).task(number)
    protocol = spec(task.level.scope, without=(task.rule,) if task.rule else ())
    states, graph = [Behaviours(spec()).trace(task.start).states[-1]], nx.DiGraph()
    for state in states:
        if task.level.goal(state):
            graph.add_edge(state, "done")
            continue
        for step, after in protocol.successors(state):
            if number == 2 or step.action not in ("client_request", "append_entries"):
                states += [after] * (after not in graph)
                graph.add_edge(state, after)
    alive = {state for state in states if not task.level.dead_end(state)}
    assert alive == nx.ancestors(graph, "done")
    assert (alive == set(states)) is (spec is Paxos and number in (1, 5))


DUEL = PAXOS_SOLUTIONS[5]
WRONG_RUNS = {
    "one vote is too few": (1, PAXOS_SOLUTIONS[0][:-1], ""),
    "the same value is chosen twice": (2, proposes(1, "v1", "a2", "a3"), "b1 has proposed v1"),
    "the late vote is missing": (5, votes(1, "v2", "a1", "a2", "a3"), ""),
    "no duel": (6, votes(0, "v1", "a1", "a2"), "A value is chosen"),
    "one leader skips ballots": (6, asks(2, "a1", "a2"), "b1 was outbid too early"),
    "a ballot has not proposed": (6, [step for step in DUEL if "1 proposes" not in step], ""),
    "one acceptor does not outbid": (6, DUEL[:-1], ""),
    "a voter does not outbid": (6, [*DUEL[:-2], "a2 votes for v1 in ballot 2", *DUEL[-2:]], ""),
    "the last ballot succeeds": (
        6,
        [*DUEL[:7], *DUEL[8:], *proposes(3, "v2", "a2", "a3"), DUEL[7]],
        "A value is chosen",
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize(("number", "captions", "hint"), WRONG_RUNS.values(), ids=WRONG_RUNS)
def test_a_wrong_run_does_not_finish_a_level_of_paxos(number, captions, hint) -> None:
    page = paxos_after(number, captions)
    assert not page["standing"].is_done
    assert hint in page["standing"].dead_end
    assert bool(page["standing"].dead_end) is bool(hint)


@pytest.mark.slow
def test_a_proposal_breaks_no_rule_if_any_majority_has_promised() -> None:
    """The first majority, a1 and a2, has not."""
    steps = asks(1, "a2", "a3")
    locked = paxos_after(2, steps, has_rule=True)["standing"].marked
    assert [step.caption for step in locked] == ["ballot 1 proposes v2"]
    offered = {step.caption: step.removed_rule for step in paxos_after(2, steps)["possible"]}
    assert offered["ballot 1 proposes v1"] == ""


def test_paxos_has_a_level_for_each_rule_and_a_duel() -> None:
    *rules, duel = (level.rule for level in LEVELS["Paxos"])
    assert sorted(rules) == sorted(written for _, written in Paxos.ir.rules)
    assert (duel, len(PAXOS_SOLUTIONS)) == ("", 6)


def test_there_are_ten_levels_and_figure_8_is_the_last() -> None:
    assert len(LEVELS["Raft"]) == len(SOLUTIONS) == 10
    assert LEVELS["Raft"][-1].title == "Figure 8"
    assert {level.rule for level in LEVELS["Raft"] if level.rule} <= {
        written for _, written in Raft.ir.rules
    }
