"""A field outside its shape keeps the proof from applying, but hides no claim that fails."""

import pytest

from ionian.checks.refactors.proof import Status, add_hidden_failures, summary_of
from tests.conformance.refactor_check.repositories import Repository
from tests.proofs.code.editing import Edit, edited, prove_calls

pytestmark = [pytest.mark.inside, pytest.mark.slow]

ACCEPTING = "self.phase = Phase.ACCEPTING"
MISFIT = Edit("paxos.proposer", ACCEPTING, f"{ACCEPTING}; self._refusals = -1")
NEW_FIELD = Edit("paxos.proposer", ACCEPTING, f"{ACCEPTING}; self._has_picked = True")
LOWEST_VOTE = Edit("paxos.proposer", "max(votes)", "min(votes)")


@pytest.mark.parametrize(
    ("edits", "status"),
    [
        ([MISFIT], Status.NOT_APPLICABLE),
        ([MISFIT, LOWEST_VOTE], Status.OPEN),
        ([NEW_FIELD], Status.NOT_APPLICABLE),
        ([NEW_FIELD, LOWEST_VOTE], Status.OPEN),
    ],
)
def test_the_claims_after_a_misfit_are_tried(edits, status):
    with edited(*edits):
        proof = prove_calls("paxos", "proposer, Promise", nodes=2)
        assert summary_of(proof).status is Status.NOT_APPLICABLE
        add_hidden_failures(proof)
    summary = summary_of(proof)
    assert (summary.status, summary.proved) == (status, 0)
    assert bool(summary.failed_claim) == (status is Status.OPEN)


@pytest.mark.long
def test_such_a_bug_does_not_conform_although_no_run_finds_it(tmp_path):
    repository, file = Repository(tmp_path / "clone"), "impl/paxos/proposer.py"
    repository.edit(file, MISFIT.old, MISFIT.new)
    repository.edit(file, "max(votes).value", "(self._value, max(votes).value)[self._wait >= 0]")
    found = repository.ionian("refine impl paxos --against HEAD --seeds 1 --nodes 1")
    assert found.status == 3
    assert "this claim fails in CPython" in found.text
