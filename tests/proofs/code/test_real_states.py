"""The random runs evaluate the invariant of the proof in real states."""

from dataclasses import replace

import pytest

from ionian.cli.main import run
from ionian.conformance.campaign import IMPLEMENTATIONS
from ionian.conformance.oracles.invariant_sampling import FAILED, HELD, Sampler
from ionian.model_check.prove_code.values.signals import Claim
from ionian.proofs.code.raft.invariant import INVARIANT
from tests.conformance.single_runs import random_events
from tests.proofs.code.editing import Edit, edited

pytestmark = pytest.mark.inside

# The invariant of Raft reads the fields of a plain storage, so a lax run does not evaluate it.
RUNS = {**IMPLEMENTATIONS, "raft": replace(IMPLEMENTATIONS["raft"], has_lax_callers=False)}


def findings(name, seeds):
    outcomes = [random_events(RUNS[name], seed, 3) for seed in seeds]
    assert not any(outcome.failure for outcome in outcomes)
    return {found for outcome in outcomes for found in outcome.covered if "invariant" in found}


@pytest.fixture
def often(monkeypatch):
    monkeypatch.setattr(Sampler, "moments", range(1, 10**6, 3))


@pytest.fixture
def early(monkeypatch):
    """One state is enough to show a false clause."""
    monkeypatch.setattr(Sampler, "moments", range(1, 200, 3))


@pytest.mark.slow
@pytest.mark.usefixtures("often")
@pytest.mark.parametrize("seeds", [1, pytest.param(15, marks=pytest.mark.long)])
@pytest.mark.parametrize("name", ["raft", "paxos"])
def test_the_invariant_holds_in_real_states(name, seeds):
    assert findings(name, range(seeds * (1 if name == "raft" else 4))) == {HELD}


@pytest.mark.slow
@pytest.mark.usefixtures("early")
def test_a_clause_that_real_states_break_is_named(monkeypatch):
    monkeypatch.setitem(
        INVARIANT.clauses, lambda w: w.is_idle, Claim("No node writes.", place="here")
    )
    assert findings("raft", [0]) == {HELD, FAILED + "No node writes. (here)"}


@pytest.mark.slow
@pytest.mark.usefixtures("early")
def test_a_node_that_forgets_its_write_is_noticed():
    with edited(
        Edit("raft.core", "log.unchanged = log.last_index", "log.unchanged = log.last_index + 1")
    ):
        outcome = random_events(RUNS["raft"], 0, 3)
    assert any(
        found.startswith(FAILED + "Up to the spec's `unchanged`") for found in outcome.covered
    )


def test_the_command_says_whether_it_held(capsys):
    assert run(["refine", "impl", "paxos", "--seeds", "2", "--stats"]) == 0
    assert "the invariant of `ionian prove impl paxos` held in " in capsys.readouterr().out
    with edited(Edit("paxos.proposer", 'self._proposed = b""', "self._proposed = 0.0")):
        assert run(["refine", "impl", "paxos", "--seeds", "2"]) == 0
    said = " ".join(capsys.readouterr().out.split())
    assert "fails in a real state: Proposer._proposed may hold a value" in said
