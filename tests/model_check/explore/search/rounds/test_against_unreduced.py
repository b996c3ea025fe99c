"""The boxes of a search by rounds contain the states that CPython reaches without reductions."""

import itertools
import random

import pytest

from ionian.model_check.explore.certify.checker.kernel.memory import ADDRESS_BITS
from ionian.model_check.explore.certify.checker.rounds.boxes import Boxes
from ionian.model_check.explore.certify.checker.rounds.graph import Graph
from ionian.model_check.explore.certify.checker.rounds.invariants import Invariants
from ionian.model_check.explore.certify.checker.rounds.node_steps import NodeSteps
from ionian.model_check.explore.certify.checker.rounds.program import Program
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.search.rounds.applicability import structure_of
from ionian.model_check.explore.search.rounds.kernel import explore
from ionian.model_check.explore.search.rounds.planning import plan_for
from ionian.model_check.explore.search.rounds.route import Routes
from ionian.model_check.explore.search.rounds.sweep import Sweep
from ionian.spec.language import Scope
from ionian.spec.raft import Raft
from tests.model_check.explore.search.rounds.elections import election
from tests.tiers import long_except

pytestmark = pytest.mark.slow


def sorted_walk(protocol, rank, chance):
    """The states of a random run that takes the rounds in order, each with its round."""
    (state,) = protocol.initial_states()
    for now in range(protocol.scope.sizes[rank.value_type.name.lower()] + 1):
        for _ in range(chance.randrange(5, 40)):
            by_action = {}
            for step, after in protocol.successors(state):
                (node,) = (value for name, value in step.arguments if name == "n")
                if after != state and after[rank.name][node] == now:
                    by_action.setdefault(step.action, []).append(after)
            if by_action:
                weights = [0.1 if name == "restart" else 1 for name in by_action]
                state = chance.choice(*chance.choices(list(by_action.values()), weights))
                yield now, state


def is_in_a_box(sweep, routes, now, row):
    """Tries all renamings, where the search itself compares few."""
    graph, boxes = sweep.graph, sweep.boxes
    own = (graph.local_in(row, n) for n in range(graph.nodes))
    locals_ = [routes._local_in_round(each, now) for each in own]
    shared = boxes.without_old(row & graph.shared_mask, now)
    for names in itertools.permutations(range(graph.nodes)):
        for box in sweep.rounds[now].boxes:
            if box.shared == graph.renamed(shared, names, graph.shared_mask):
                sets = (graph.array(box.sets[name].members) >> ADDRESS_BITS for name in names)
                if all(local in each for local, each in zip(locals_, sets, strict=True)):
                    return True
    return False


def assert_boxes_have_sorted_runs(protocol, joined, walks):
    structure = structure_of(protocol, Options())
    boxes = Boxes(Graph(Program(structure, plan_for(structure)), explore))
    sweep, routes = Sweep(boxes, Invariants(boxes), joined), Routes(boxes)
    assert not list(sweep.violations(lambda: None))
    rank, steps, shared = protocol.ir.variable(boxes.plan.rank), NodeSteps(boxes.graph), set()
    for seed in range(walks):
        for now, state in sorted_walk(protocol, rank, random.Random(seed)):
            row = steps.packed(state).row
            assert is_in_a_box(sweep, routes, now, row), state
            shared.add(row & boxes.graph.shared_mask)
    assert len(shared) > 5


@pytest.mark.parametrize("joined", [(), ("win",)])
@pytest.mark.parametrize("nodes", long_except([3], [2, 3, 4, 5]))
def test_the_boxes_have_every_state_of_sorted_runs(nodes, joined, load_spec):
    protocol = load_spec(election("True", nodes, rounds=2, records=1)).Election()
    assert_boxes_have_sorted_runs(protocol, joined, walks=8)


@pytest.mark.long
@pytest.mark.parametrize("nodes", [3, 4, 5])
def test_the_boxes_of_raft_have_every_state_of_sorted_runs(nodes):
    protocol = Raft(Scope(node=nodes, term=3, index=2, value=1))
    assert_boxes_have_sorted_runs(protocol, ("become_leader",), walks=10)
