"""Fixtures for the proofs of the code."""

import pytest


@pytest.fixture(autouse=True)
def own_cache(tmp_path, monkeypatch):
    """No test reads or fills the user's cache."""
    monkeypatch.setenv("IONIAN_CACHE_DIR", str(tmp_path / "cache"))


@pytest.fixture
def copy(tmp_path):
    from tests.conformance.refactor_check.repositories import Repository

    return Repository(tmp_path / "copy")


@pytest.fixture
def unshortened_counterexamples(request, monkeypatch):
    """For a test that reads no report. To drop needless inputs takes a third of a refutation."""
    from ionian.model_check.prove_code.proving.results import Counterexample

    def as_found(_, found, __):
        return Counterexample(found.broken, found.run.used, found.run.lines)

    if not request.node.get_closest_marker("long"):
        monkeypatch.setattr("ionian.model_check.prove_code.proving.prover.explained", as_found)
