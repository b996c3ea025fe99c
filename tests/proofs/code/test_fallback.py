"""Membership code that has no model for any number of ids is proved for four, and says so."""

from dataclasses import replace

import pytest

from ionian.conformance.code_proofs import subject_of
from ionian.conformance.refactor_check.proof import summary_of
from ionian.model_check.symbolic.proving.obligations import ANY_SIZE, Settings
from ionian.model_check.symbolic.proving.runner import prove_all
from ionian.report.assertions.code_proof_result import CodeProofResult
from tests.proofs.code.editing import Edit, edited

pytestmark = pytest.mark.slow
CHECK = "    _check(node, voters, learners)\n"
NESTED = "if any(a == b for a in voters for b in learners): raise UsageError('twice')"


@pytest.fixture(autouse=True)
def own_cache(tmp_path, monkeypatch):
    monkeypatch.setenv("IONIAN_CACHE_DIR", str(tmp_path))


def prove(*, before="pass", after, **changes):
    whole = subject_of("raft", ANY_SIZE)
    calls = [each for each in whole.obligations if each.name == "change_members, not leading"]
    with edited(Edit("raft.membership", CHECK, f"    {before}\n{CHECK}    {after}\n")):
        return prove_all(lambda: replace(whole, obligations=calls, **changes), Settings())


@pytest.mark.parametrize(
    "line",
    [
        pytest.param(NESTED, marks=pytest.mark.long),
        "assert voters[0] > 0",
        "for i, n in enumerate(voters): assert n + i > 0",
    ],
)
def test_each_form_of_the_verdict_has_the_smaller_scope(line):
    for is_reused in (False, True):
        proof = prove(after=line)
        text, data = str(CodeProofResult(proof)), proof.to_json()
        assert proof, text
        assert proof.outcomes[0].is_reused == is_reused
        assert "for at most 4 ids" in text
        assert "membership.py:" in text
        assert not any([data["any_size"], data["any_changing_ids"], summary_of(proof).any_size])
        assert (data["changing_ids"], data["not_covered"][0]) == (4, "more than 4 ids")


def test_a_position_in_a_sorted_list_needs_no_fallback():
    proof = prove(after="lowest = sorted(voters)[0]")
    assert (proof.verdict, proof.is_for_any_size) == ("proved", True)


def test_a_bug_among_four_ids_is_refuted():
    proof = prove(after="node.commit_index += voters[0] > 0 and len(voters) == 4")
    assert (proof.verdict, proof.nodes) == ("refuted", 4)


@pytest.mark.long
def test_the_other_paths_must_hold_for_any_size():
    assert not prove(before="node.commit_index += len(set(learners)) > 9", after="voters[0]")


@pytest.mark.long
def test_other_modules_have_no_fallback():
    assert prove(after="voters[0]", may_fall_back=()).verdict == "inconclusive"
