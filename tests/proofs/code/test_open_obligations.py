"""An open obligation is announced at once, and is reported with its edit."""

import json
from functools import partial

import pytest

from ionian.checks.code_proofs import subject_of
from ionian.model_check.prove_code.proving import prover
from ionian.model_check.prove_code.proving.obligations import ANY_SIZE, Settings
from ionian.model_check.prove_code.proving.runner import prove_all
from ionian.report.implementations.code_proof import bars, count_of
from tests.conformance.refactor_check.repositories import Repository
from tests.proofs.code.editing import Edit, edited

pytestmark = [pytest.mark.inside, pytest.mark.slow]

ACCEPTOR = "impl/paxos/acceptor.py"
VOTE = "vote = self.state.max_vote\n        if"


def test_the_command_names_the_field_and_the_edit(tmp_path):
    copy = Repository(tmp_path / "copy")
    copy.edit(ACCEPTOR, VOTE, f"self.ignored_messages = None\n        {VOTE}")
    copy.edit("impl/paxos/learner.py", "self._votes.clear()", "self._votes = {}")
    found = copy.ionian("prove impl paxos --nodes 1 --workers 1 --json ../result.json")
    assert found.status == 3
    assert "warning: `acceptor, Prepare` is open so far" in found.errors
    assert "Acceptor.ignored_messages may hold" in found.text
    line = copy.line_of(ACCEPTOR, "ignored_messages")
    assert f"{ACCEPTOR}:{line} self.ignored_messages = None" in found.text
    assert "learner.py" not in found.text
    assert found.text.count("to do:") == 1
    assert found.fits_the_screen(), found.screen
    # Another obligation might have shown a bug.
    assert not json.loads((tmp_path / "result.json").read_text())["unfinished"]


def test_the_progress_has_the_doubt_before_the_outcome_and_never_counts_it():
    seen = []

    def note(proof):
        seen.append((proof.first_doubt is not None, len(proof.outcomes)))

    with edited(Edit("paxos.acceptor", VOTE, f"print(m)\n        {VOTE}")):
        proof = prove_all(partial(subject_of, "paxos", 1), Settings(calls=("Prepare",)), note)
    assert seen == [(False, 0), (True, 0), (True, 1)]
    assert count_of(proof).plain == "0 of 1 obligations done, 1 open"
    assert "] 0 of 1, 1 open; " in bars(proof).plain


@pytest.mark.parametrize("needs_joins", [False, True])
def test_only_a_doubt_that_recurs_without_joins_is_given_up(needs_joins, monkeypatch):
    run = prover._Prover._run
    later_paths = []

    def run_into_a_limit(self, body):
        is_whole = run(self, body)
        if not self._search.joins:
            later_paths.append(body)
        is_due = self.outcome.paths >= 3 if self._search.joins else not needs_joins
        if is_due:
            raise prover.Undecided("a limit", place="here")
        return is_whole

    monkeypatch.setattr(prover._Prover, "_run", run_into_a_limit)
    monkeypatch.setattr(prover, "_FEW_PATHS", 3)
    settings = Settings(calls=("tick, not leading",), stops_early=True)
    nodes = 1 if needs_joins else ANY_SIZE
    (outcome,) = prove_all(partial(subject_of, "raft", nodes), settings).outcomes
    assert (outcome.is_proved, outcome.is_given_up) == (needs_joins, not needs_joins)
    assert needs_joins or len(later_paths) <= 3
