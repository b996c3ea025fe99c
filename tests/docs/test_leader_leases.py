"""The model of leader leases has the verdicts and the counterexamples that its index describes."""

import re

import pytest

from ionian import assert_proved, check, prove
from ionian.cli.main import run
from tests.docs.test_example_protocols import FOLDER, INDEX, example

STORIES = {
    "no exception for the former leader": (
        r"(n.) holds a lease.*\1 steps down.*\1 campaigns.*votes for \1.*(n.) wins.*\2 holds"
    ),
    "let support catch up": r"(n.) holds a lease.*\1 changes.*\1 changes.*(n.) wins.*\2 holds",
    "de-fortify only after the lease": r"(n.) holds a lease.*\1 de-fortifies.*(n.) wins.*\2 holds",
}


def test_each_rule_has_a_story():
    assert {rule for _, rule in example("leader_leases.py").ir.rules} == set(STORIES)


@pytest.mark.slow
def test_leases_never_overlap():
    result = check(example("leader_leases.py"), symmetry=True)
    assert result.verdict == "holds"
    assert [caveat for caveat in result.caveats if not caveat.routine] == []
    assert f"its {result.distinct_states:,} states" in INDEX


@pytest.mark.long
@pytest.mark.parametrize("rule", STORIES)
def test_they_overlap_without_each_rule(rule, capsys):
    assert run(["check", str(FOLDER / "leader_leases.py"), "--without", rule]) == 1
    report = capsys.readouterr().out
    assert re.search(STORIES[rule], report, re.DOTALL)
    assert f"leases_never_overlap after {12 if rule in INDEX else 11} steps" in report


@pytest.mark.long
def test_the_proof_holds_for_any_size():
    proof = example("leader_leases_proof.py")
    assert "\nchecked: leases_never_overlap\n" in assert_proved(proof).report
    assert f"with {sum(bool(p.topic) for p in proof.ir.properties)} lemmas" in INDEX


@pytest.mark.long
@pytest.mark.parametrize("rule", STORIES)
def test_the_proof_needs_each_rule(rule):
    proof = example("leader_leases_proof.py")
    assert prove(proof, without=rule, lemmas=["promises_outlast_the_lease"], timeout=4).open
