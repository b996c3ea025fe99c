"""Small models choose the lemmas of a hard query. They only suggest, and Z3 decides."""

import itertools
import random

import pytest
import z3

from ionian import prove
from ionian.model_check.bounded.circuit import Solver
from ionian.model_check.prove.proof_obligations.obligations import Obligation, obligations_of
from ionian.model_check.prove.solving import grounding
from ionian.model_check.prove.solving.processes import IN_THIS_PROCESS, Task, discharge_all
from ionian.model_check.prove.solving.prover import Limits, Postponed, Prover
from ionian.model_check.prove.solving.support_search import SupportSearch
from ionian.proofs.raft.proof import RaftProof
from tests.model_check.prove.test_false_lemmas import LOCK, NEEDED, lemmas

pytestmark = pytest.mark.slow

HARD = Obligation("acquire", "exclusion")
USELESS = "all(n in self.holders for n in self.holders)"
SORT = z3.DeclareSort("Thing")
NEXT = z3.Function("next", SORT, SORT)
EDGE = z3.Function("edge", SORT, SORT, z3.BoolSort())


def random_formula(dice, names, depth):
    def term():
        a, b = dice.choices(names, k=2)
        return dice.choice([a, a, NEXT(a), z3.If(EDGE(a, b), NEXT(b), a)])

    if depth == 0:
        return dice.choice([EDGE(term(), term()), term() == term(), term() != term()])
    if dice.random() < 0.5:
        new = z3.Consts(f"x{depth} y{depth}", SORT)
        body = random_formula(dice, [*names, *new], depth - 1)
        return dice.choice([z3.ForAll, z3.Exists])(new, body)
    a, b = (random_formula(dice, names, depth - 1) for _ in range(2))
    return dice.choice([z3.And(a, b), z3.Or(a, b), z3.Implies(a, b), a == b, z3.Not(a)])


def test_a_grounded_formula_has_a_model_exactly_if_z3_finds_one_of_that_size():
    answers = []
    for seed, size in itertools.product(range(20), (2, 3)):
        dice, x = random.Random(seed), z3.Const("x", SORT)
        formula = z3.And([random_formula(dice, [z3.Const("c", SORT)], 3) for _ in range(2)])
        elements = [z3.Const(f"e{i}", SORT) for i in range(size)]
        plain = z3.Solver()
        plain.add(formula, z3.Distinct(elements), z3.ForAll(x, z3.Or([x == e for e in elements])))
        structure = grounding.Grounding([], size)
        answers.append(Solver(structure.circuit).check(structure.holds(formula)).verdict)
        assert answers[-1] == str(plain.check()), (seed, size)
    assert min(answers.count("sat"), answers.count("unsat")) >= 5


def test_a_hard_obligation_of_raft_gets_its_lemmas_without_a_hint():
    prover = Prover(RaftProof, frozenset(), Limits())
    job = prover.work_on(Obligation("timeout", "choosable_is_in_candidates"), None, ())
    assert isinstance(job, Postponed)
    found = prover.work_on(job, None, ())
    assert found.discharged
    assert set(found.support[0][1:]) == {"choosable_stays_in_logs", "votes_within_terms"}


@pytest.fixture
def lock(load_spec, monkeypatch):
    """A spec in which the brief attempts fail for one obligation."""
    briefly = Prover._briefly
    monkeypatch.setattr(Prover, "_briefly", lambda *a: None if a[2] == HARD else briefly(*a))
    return load_spec(LOCK + lemmas(useless=USELESS, needed=NEEDED)).Lock


def in_order(spec):
    found, task = [], Task(lambda: spec, frozenset(), {}, Limits())
    discharge_all(task, obligations_of(spec), IN_THIS_PROCESS, found.append)
    return found


def test_a_hard_obligation_waits_for_the_others_but_a_false_one_does_not(lock, load_spec):
    *_, last = in_order(lock)
    assert (last.obligation, last.support) == (HARD, (("exclusion", "needed"),))
    *earlier, _ = in_order(load_spec(LOCK).Lock)
    assert [each.obligation for each in earlier if each.counterexample] == [HARD]


def test_wrong_suggestions_change_no_result(lock, load_spec, monkeypatch):
    monkeypatch.setattr(SupportSearch, "seems_false", lambda *_: False)
    monkeypatch.setattr(SupportSearch, "suggestions", lambda *_: iter([("exclusion",)]))
    assert in_order(lock)[-1].result == "unsat"
    assert in_order(load_spec(LOCK).Lock)[-1].result == "sat"


def test_formulas_that_are_too_large_to_expand_are_still_proved(lock, monkeypatch):
    monkeypatch.setattr(grounding, "_MAX_GATES", 1)
    assert all(each.discharged for each in in_order(lock))


def test_a_wrong_uses_loses_no_proof(load_spec):
    text = LOCK + lemmas(useless=USELESS, needed=NEEDED)
    text += (
        '\n    @lemma("again", uses=("useless",))\n'
        "    def again(self) -> bool:\n"
        "        return len(self.holders) <= 1\n"
    )
    found = in_order(load_spec(text).Lock)
    assert all(each.discharged for each in found)
    (again,) = [each for each in found if each.obligation == Obligation("acquire", "again")]
    assert "useless" not in again.support[0]


@pytest.mark.usefixtures("brief_cross_check")
def test_an_open_obligation_says_what_was_tried(lock, monkeypatch):
    monkeypatch.setattr(Prover, "_ask", lambda *_, **__: z3.unknown)
    result = prove(lock, actions="acquire", lemmas="exclusion", timeout=1)
    assert result.verdict == "inconclusive"
    tried = "tried: no other lemma, all lemmas, and 1 choice that small models suggest"
    assert f"{tried}, such as needed" in " ".join(result.report.split())
    advice = 'which lemmas exclusion needs, state it with @lemma("topic", uses=(...))'
    assert advice in " ".join(result.report.split())
    assert result.to_json()["obligations"][0]["tried_supports"] == [["exclusion", "needed"]]
