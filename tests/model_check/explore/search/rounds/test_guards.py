"""Guards that read another node, or that ask for a message."""

import random

import pytest

from ionian import check
from ionian.model_check.explore.certify.checker.rounds import program
from ionian.model_check.explore.certify.checker.rounds.boxes import Boxes
from ionian.model_check.explore.certify.checker.rounds.graph import Graph
from ionian.model_check.explore.certify.checker.rounds.invariants import Invariants
from ionian.model_check.explore.certify.checker.rounds.node_steps import NodeSteps
from ionian.model_check.explore.certify.checker.rounds.structure import Unmet
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.search.rounds.applicability import structure_of
from ionian.model_check.explore.search.rounds.kernel import explore
from ionian.model_check.explore.search.rounds.planning import plan_for
from ionian.model_check.explore.search.rounds.sweep import Sweep
from ionian.spec.language import Scope
from ionian.spec.raft_family.deployed_raft import DeployedRaft
from tests.model_check.explore.search.boxes.test_box_mutants import mutate
from tests.model_check.explore.search.rounds.elections import PARTS, by_rounds, election, unreduced
from tests.tiers import long_except

pytestmark = pytest.mark.slow

GUARDS = range(1, len(PARTS["tells"]))


def graph_of(protocol):
    structure = structure_of(protocol, Options())
    return Graph(program.Program(structure, plan_for(structure)), explore)


@pytest.mark.parametrize("guard", long_except([1, 4], GUARDS))
def test_the_code_has_every_step_of_cpython(guard, load_spec):
    protocol = load_spec(election("True", tells=guard)).Election()
    steps, chance, taken = NodeSteps(graph_of(protocol)), random.Random(guard), set()
    for walk in range(60):
        if walk >= 6 and "tell" in taken:
            break
        (state,) = protocol.initial_states()
        for _ in range(30):
            successors = list(protocol.successors(state))
            assert steps.are_exactly(state, {after for _, after in successors})
            actions = sorted({step.action for step, _ in successors})
            action = min(actions, key=lambda name: chance.random() + 0.6 * (name == "start"))
            state = chance.choice([after for step, after in successors if step.action == action])
            taken.add(action)
    assert "tell" in taken


@pytest.mark.parametrize(
    ("guard", "reason"),
    [
        (
            "for p in Node:\n            if self.leads[p]: self.tells |= {Tell(self.round[n])}",
            "reads another node",
        ),
        (
            "assert self.round[n] > 0; require(any(m.to == n for m in self.grants))",
            "does more than receive one message",
        ),
        ("require(not any(m.to == n for m in self.grants))", "does more than receive one message"),
    ],
)
def test_no_effect_and_no_assertion_is_dropped(guard, reason, load_spec):
    with pytest.raises(Unmet, match=f"`tell` {reason}"):
        structure_of(load_spec(election(tells=guard)).Election(), Options())


def test_a_violation_that_only_the_dropped_guard_prevents_is_not_reported(load_spec):
    never = "require(any(self.round[p] > self.round[p] for p in Node))"
    text = election("all(self.note[n] == 0 for n in Node)", nodes=2, rounds=1, tells=never)
    protocol = load_spec(text).Election()
    result = by_rounds(protocol)
    assert (result.verdict, unreduced(protocol).verdict) == ("holds", "holds")
    assert "`safe` fails in a box, but no run" in result.no_rounds
    assert result.total_seconds > result.abandoned_seconds > 0


def test_plain_boxes_go_first_unless_they_are_known_to_be_slow():
    scope = Scope(node=3, term=3, index=1, value=1)
    result = check(DeployedRaft(scope), symmetry=True, boxes=True, rule_evidence=False)
    assert (result.rounds, result.certified, result.fallbacks) == (False, True, ())


def boxes_of(protocol):
    """The boxes of all rounds, without any address."""
    boxes = Boxes(graph_of(protocol))
    sweep, graph = Sweep(boxes, Invariants(boxes), joined=("win",)), boxes.graph
    assert not list(sweep.violations(lambda: None))
    sizes = ([len(graph.array(each.members)) for each in x.box.sets] for x in sweep.visits)
    return sorted(zip((x.box.shared for x in sweep.visits), sizes, strict=True))


@pytest.mark.parametrize("nodes", long_except([3], [2, 3, 4]))
@pytest.mark.parametrize("wins", long_except([0], [0, 1, 2]))
def test_the_first_guards_of_an_exit_change_no_box(nodes, wins, load_spec, monkeypatch):
    protocol = load_spec(election("True", nodes, wins=wins, records=1)).Election()
    filtered = boxes_of(protocol)
    monkeypatch.setattr(program, "only_first_guards", lambda *_: None)
    assert boxes_of(protocol) == filtered


@pytest.mark.parametrize("nodes", long_except([4], [2, 3, 4, 5]))
@pytest.mark.parametrize("grants", long_except([0], [0, 1, 2]))
def test_the_cached_order_of_peers_changes_no_box(nodes, grants, load_spec, monkeypatch):
    protocol = load_spec(election("True", nodes, grants=grants, records=1)).Election()
    cached = boxes_of(protocol)
    mutate(monkeypatch, Graph._describe_rows, "self.mask_of(naming, 0)", "self.local_mask")
    assert boxes_of(protocol) == cached


@pytest.mark.long
def test_deployed_raft_is_certified_with_five_nodes():
    result = by_rounds(DeployedRaft(Scope(node=5, term=3, index=2, value=1)))
    assert (result.verdict, result.rounds, result.certified) == ("holds", True, True)
    assert None not in result.witnesses.values()
    assert all(count.enabled for count in result.coverage.values())


@pytest.mark.long
def test_deployed_raft_needs_the_rule_for_the_copy_of_the_leader():
    scope = Scope(node=5, term=3, index=1, value=1)
    result = by_rounds(DeployedRaft(scope, without=("leader counts what it has written",)))
    assert (result.verdict, result.rounds) == ("violated", True)
