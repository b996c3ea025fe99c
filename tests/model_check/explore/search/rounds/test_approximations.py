"""What breaks a condition is over-approximated. That must keep each step, and each violation."""

import random

import pytest

from ionian import Scope, SpecError, check
from ionian.model_check.explore.certify import stage
from ionian.model_check.explore.certify.checker.claim import Rejected
from ionian.model_check.explore.certify.checker.rounds.approximation import Approximation
from ionian.model_check.explore.certify.checker.rounds.conditions import Conditions
from ionian.model_check.explore.certify.checker.rounds.graph import Graph
from ionian.model_check.explore.certify.checker.rounds.node_steps import NodeSteps
from ionian.model_check.explore.certify.checker.rounds.program import Program
from ionian.model_check.explore.certify.checker.rounds.structure import Unmet
from ionian.model_check.explore.common.contract import AuditError, Options
from ionian.model_check.explore.prepare import stage as preparation
from ionian.model_check.explore.search import endings
from ionian.model_check.explore.search.rounds import planning, search, suspicions, witnesses
from ionian.model_check.explore.search.rounds.applicability import structure_of
from ionian.model_check.explore.search.rounds.kernel import explore
from ionian.model_check.explore.search.rounds.planning import plan_for
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.spec.raft_family import pre_vote
from tests.model_check.explore.search.boxes.test_box_mutants import mutate
from tests.model_check.explore.search.rounds import variants
from tests.model_check.explore.search.rounds.elections import (
    NOTES_ARE_PAST,
    by_rounds,
    election,
    was_rejected,
)
from tests.tiers import long_except

pytestmark = pytest.mark.slow

VARIANT = """
@record
class Hint:
    round: Round
    node: Node
    to: Node

@record
class Wake:
    node: Node

class Variant(Election, variant=True):
    hints: Set[Hint]
    wakes: Set[Wake]
    backers: Map[Node, Set[Node]]
    seen: Map[Node, Option[Node]]

    def init(self) -> None:
        super().init()
        self.hints = Set()
        self.wakes = Set()
        self.backers = {n: Set() for n in Node}
        self.seen = {n: None for n in Node}
"""
WAKE = """
    @action
    def wake(self, n: Node) -> None:
        self.wakes |= {Wake(n)}

    @action
    def awake(self, m: Wake) -> None:
        require(m in self.wakes)
        self.wakes -= {m}
        self.leads[m.node] = False
        BUG
"""
REQUEST = """
    @action
    def submit(self, r: Round, p: Node) -> None:
        self.hints |= {Hint(r, p, p)}

    @action
    def serve(self, n: Node, m: Hint) -> None:
        require(m in self.hints)
        self.seen[n] = m.node
        BUG
"""
TRANSFER = """
    @action
    def transfer(self, n: Node, p: Node) -> None:
        require(self.leads[n] and p != n)
        self.hints |= {Hint(self.round[n], n, p)}

    @action
    def take_over(self, n: Node, m: Hint) -> None:
        require(m in self.hints)
        require(m.to == n and m.round == self.round[n])
        super().start(n)
        BUG
"""
OFFER = """
    @action
    def offer(self, n: Node, p: Node) -> None:
        require(p != n and not self.leads[n])
        self.hints |= {Hint(self.round[n] + 1, n, p)}
"""
PRE_VOTE = f"""{OFFER}
    @action
    def collect(self, n: Node, m: Hint) -> None:
        require(m in self.hints)
        require(m.to == n and m.round == self.round[n] + 1)
        self.backers[n] |= {{m.node}}

    @action
    def start(self, n: Node) -> None:
        require(is_quorum(self.backers[n] | {{n}}, Node))
        super().start(n)
        BUG
        self.backers[n] = Set()
"""
COUNTED = f"""{OFFER}
    @action
    def start(self, n: Node) -> None:
        offers = {{m.node for m in self.hints if m.to == n and m.round > self.round[n]}}
        require(is_quorum(offers | {{n}}, Node))
        super().start(n)
        BUG
"""
PEER = """
    @action
    def catch_up(self, n: Node, p: Node) -> None:
        require(self.round[n] < self.round[p] and self.note[p] <= self.round[p])
        self.enter(n, self.round[p])
        self.seen[n] = self.vote[p]
        BUG
"""
FORMS = {
    "a message has no round, and is consumed": (WAKE, "self.vote[m.node] = None", {"wakes"}),
    "no node sends a message": (REQUEST, "self.vote[n] = None", {"hints"}),
    "a receipt begins a round": (TRANSFER, "self.votes[n] |= {m.node}", {"hints"}),
    "pre-votes are collected": (PRE_VOTE, "self.votes[n] |= self.backers[n]", {"hints", "backers"}),
    "pre-votes are counted": (COUNTED, "self.votes[n] |= offers", {"hints"}),
    "a peer is read": (PEER, "self.votes[n] = self.votes[p] | {n}", set()),
}
"""The further actions, a line that lets two nodes win a round, and what the plan hides."""
QUICK = ["a receipt begins a round", "pre-votes are collected", "a peer is read"]


def variant(load_spec, form, line="pass", **parts):
    return load_spec(election(**parts) + VARIANT + FORMS[form][0].replace("BUG", line)).Variant()


def broken(load_spec, form):
    return variant(load_spec, form, FORMS[form][1])


@pytest.mark.parametrize("form", long_except(QUICK[:2], FORMS))
def test_a_harmless_addition_is_certified(form, load_spec):
    result = by_rounds(variant(load_spec, form, nodes=4))
    assert (result.verdict, result.rounds, result.certified) == ("holds", True, True)
    assert all(count.enabled for count in result.coverage.values())


@pytest.mark.parametrize("form", long_except(QUICK[1:], FORMS))
def test_a_harmful_one_gets_a_real_run(form, load_spec):
    result = by_rounds(broken(load_spec, form))
    assert (result.verdict, result.rounds, result.trace.violates) == ("violated", True, "safe")


@pytest.mark.parametrize("form", FORMS)
def test_the_code_has_every_step_of_cpython(form, load_spec):
    protocol = variant(load_spec, form)
    structure = structure_of(protocol, Options())
    plan = plan_for(structure)
    assert plan.hidden == FORMS[form][2]
    steps, chance = NodeSteps(Graph(Program(structure, plan), explore)), random.Random(0)
    left = {action.name for action in protocol.ir.actions}
    for _ in range(40):
        (state,) = protocol.initial_states()
        for _ in range(20 if left else 0):
            successors = list(protocol.successors(state))
            assert steps.are_exactly(state, {after for _, after in successors})
            step, state = max(successors, key=lambda x: (x[0].action in left, chance.random()))
            left.discard(step.action)
    assert not left


@pytest.mark.parametrize(
    ("form", "line"),
    [
        ("a peer is read", "assert self.round[p] < 2"),
        ("pre-votes are collected", "assert len(self.backers[n]) < 2"),
    ],
)
def test_no_assertion_is_dropped(form, line, load_spec):
    with pytest.raises(SpecError, match="this assertion fails"):
        by_rounds(variant(load_spec, form, line))


def test_a_false_alarm_names_the_condition_that_caused_it(load_spec, monkeypatch):
    monkeypatch.setattr(search, "FIRST_ATTEMPTS", 5)
    learns = "require(m.round <= self.round[n]); self.vote[n] = None if m.round == 0 else n"
    safe = "all(self.vote[n] is not None for n in Node if self.leads[n])"
    text = election(safe, nodes=2, learns=learns)
    result = by_rounds(load_spec(text).Election())
    assert (result.verdict, result.rounds) == ("holds", False)
    assert "`learn` may act on a message of an earlier round" in result.no_rounds
    assert "`safe` fails in a box, but no run" in result.no_rounds
    assert result.rounds_fix.startswith("check a smaller scope first")
    assert "if none is found, leave a node unchanged" in result.rounds_fix


def test_attempts_pay_for_the_steps_that_cpython_confirms(load_spec, monkeypatch):
    """Otherwise they would keep the exact search and its walks waiting."""
    paid, run_to = [], suspicions._run_to

    def fruitless(alarm, runner, checks):
        run_to(alarm, runner, checks)
        paid.append(runner.effort)

    monkeypatch.setattr(suspicions, "_run_to", fruitless)
    monkeypatch.setattr(search, "FIRST_ATTEMPTS", 20)
    monkeypatch.setattr(search, "further_attempts", lambda *_: iter(()))
    assert by_rounds(broken(load_spec, "a peer is read")).verdict == "violated"
    assert len(paid) < 20
    assert paid[-1] >= 20 * suspicions.PRICE_OF_ATTEMPT


MUTANTS = {
    "an unknown guard fails": (
        "a receipt begins a round",
        (Approximation._weakened, "value=True", "value=False"),
    ),
    "a free set is always empty": (
        "a peer is read",
        (
            Approximation._as_parameters,
            "self._parameter(e, ir.SubsetDomain(sort))",
            "ir.SetExpr(type=e.type, elements=())",
        ),
    ),
    "a branch is lost": (
        "a peer is read",
        (Approximation._sliced, "then=then, ", "then=(), "),
    ),
}


@pytest.mark.parametrize("name", MUTANTS)
def test_z3_refuses_an_approximation_that_loses_steps(name, load_spec, monkeypatch):
    form, mutant = MUTANTS[name]
    mutate(monkeypatch, *mutant)
    with pytest.raises(Unmet, match="has a step that its approximation lacks"):
        plan_for(structure_of(broken(load_spec, form), Options()))


@pytest.fixture
def lossy(load_spec, monkeypatch):
    """A wrong spec whose approximation is safe, and a planner that does not notice."""
    form, mutant = MUTANTS["an unknown guard fails"]
    mutate(monkeypatch, *mutant)
    skipping = type("Skipping", (Conditions,), {"approximations_keep_steps": lambda *_: None})
    monkeypatch.setattr(planning, "Conditions", skipping)
    monkeypatch.setattr(witnesses, "ATTEMPTS", 0)
    return broken(load_spec, form)


def test_the_checker_alone_refuses_it(lossy, monkeypatch):
    monkeypatch.setattr(preparation, "is_affordable", lambda *_: False)
    result = by_rounds(lossy)
    assert (result.verdict, was_rejected(result)) == ("violated", True)


def test_the_cross_check_alone_refuses_it(lossy, monkeypatch):
    cross_check, findings = stage._cross_check_rounds, []

    def noting(*arguments):
        with pytest.raises(AuditError) as error:
            cross_check(*arguments)
        findings.append(error.value.finding)
        raise KeyboardInterrupt  # the interpreter would search next

    monkeypatch.setattr(endings, "audit_search", lambda *_: None)
    monkeypatch.setattr(stage, "_cross_check_rounds", noting)
    assert by_rounds(lossy, certify=False).verdict == "inconclusive"
    assert "no box of round" in findings[0]


@pytest.mark.parametrize("name", ["wins", "note"])
def test_nothing_that_is_shared_or_checked_can_be_hidden(name, load_spec):
    structure = structure_of(load_spec(election(NOTES_ARE_PAST)).Election(), Options())
    with pytest.raises(Rejected, match="hides a variable"):
        structure.hiding(frozenset({name}))


@pytest.mark.long
@pytest.mark.parametrize("spec", [variants.Transfer, variants.WithPreVotes, variants.WithBoth])
def test_a_variant_of_raft_needs_no_more_boxes(spec):
    result = by_rounds(spec(Scope(node=5, term=3, index=2, value=1)), rule_evidence=False)
    assert (result.verdict, result.rounds, result.certified) == ("holds", True, True)
    assert result.distinct_states == 115
    assert None not in result.witnesses.values()
    assert all(count.enabled for count in result.coverage.values())


@pytest.mark.long
@pytest.mark.parametrize("rule", ["vote once per term", "commit only entries of the current term"])
def test_a_bug_of_raft_is_found_behind_the_pre_votes(rule):
    result = by_rounds(variants.WithBoth(Scope(node=5, term=4, index=2, value=1), without=(rule,)))
    assert result.verdict == "violated"
    assert "handle_pre_vote_reply" in {step.action for step, _ in result.trace.steps}


@pytest.mark.long
def test_a_rule_of_raft_is_tested_behind_the_pre_votes():
    protocol = variants.WithPreVotes(Scope(node=3, term=2, index=1, value=1))
    found = check(protocol, symmetry=True, boxes=True)
    assert found.untested_rules == ("commit-only-entries-of-the-current-term",)


@pytest.mark.long
def test_deployed_raft_with_the_switch_for_pre_vote():
    spec = find_protocol(f"{pre_vote.__file__}@deployed-raft")
    result = by_rounds(spec(Scope(node=5, term=3, index=2, value=1, pre_vote=1)))
    assert (result.verdict, result.rounds, result.certified) == ("holds", True, True)
