import pytest

from ionian.conformance.campaign import Campaign
from ionian.conformance.labs import runs


@pytest.fixture
def unshortened(monkeypatch):
    monkeypatch.setattr(Campaign, "shorten_failure", lambda _: None)


@pytest.fixture
def few_runs(monkeypatch):
    """Only the first runs of each size, which include the scripted ones, and a short search."""
    monkeypatch.setattr(runs, "_EVENTS", dict.fromkeys(runs.SIZES, 0))
    monkeypatch.setattr(runs, "_EFFORT", dict.fromkeys(runs._EFFORT, 3_000))
