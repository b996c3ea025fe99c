"""The result does not depend on the number of workers, and no worker outlives its campaign."""

import multiprocessing
import os
import signal
import time
from dataclasses import replace

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS, Campaign
from ionian.conformance.scenarios.outcome import Failure, Outcome
from ionian.conformance.scenarios.replay import Play
from ionian.conformance.scenarios.runs import Runs
from ionian.spec.language import IonianError

PAXOS = replace(IMPLEMENTATIONS["paxos"], brief_runs=1, quick_extras={})
"""The seeds 2 to 4 have no runs of the short test, so each of them is one job."""
PASSED = Outcome(1, 1)
FAILED = Outcome(1, 1, Failure(ValueError("wrong"), Play(PAXOS.cluster, 3, 0, {}), 0))


def campaign_with(workers):
    before, campaign = {*multiprocessing.active_children()}, Campaign(PAXOS, workers=workers)
    try:
        campaign.go(range(2, 5))
    finally:
        assert {*multiprocessing.active_children()} <= before
    return campaign


@pytest.fixture
def each_seed(monkeypatch):
    return lambda run: monkeypatch.setattr(Runs, "run", lambda _, seed, nodes: run(seed))


def test_workers_change_no_count():
    alone, shared = (campaign_with(workers).to_json() | {"seconds": 0} for workers in (None, 3))
    assert alone == shared
    assert shared["verdict"] == "conforms"


def test_the_first_failing_seed_is_reported_although_a_later_one_is_faster(each_seed):
    each_seed(lambda seed: time.sleep(0.1 * (seed == 3)) or (FAILED if seed > 2 else PASSED))
    campaign = campaign_with(3)
    assert (campaign.seed, campaign.runs, str(campaign.failure.error)) == (3, 2, "wrong")


@pytest.mark.needs("fork")
@pytest.mark.parametrize("workers", [1, 2])
def test_no_seed_sees_the_state_of_another(workers, each_seed):
    seen = []
    each_seed(lambda seed: seen.append(seed) or Outcome(len(seen), 1))
    assert campaign_with(workers).events == 3


@pytest.mark.needs("fork")
def test_a_failure_that_cannot_be_repeated_stays_a_failure(each_seed):
    parent = os.getpid()
    each_seed(lambda _: PASSED if os.getpid() == parent else FAILED)
    assert "could not be repeated" in campaign_with(2).to_json()["divergence"]["error"]


@pytest.mark.needs("fork")
@pytest.mark.parametrize(("deaths", "verdict"), [(1, "conforms"), (2, "inconclusive")])
def test_a_dead_workers_seed_is_tried_once_more(deaths, verdict, each_seed, tmp_path):
    def run(seed):
        if seed == 3 and len([*tmp_path.iterdir()]) < deaths:
            (tmp_path / str(os.getpid())).touch()
            signal.raise_signal(signal.SIGKILL)
        return PASSED

    each_seed(run)
    campaign = campaign_with(2)
    assert (campaign.verdict, campaign.runs) == (verdict, 3 if deaths == 1 else 1)


def test_an_interrupt_ends_busy_workers(each_seed, monkeypatch):
    each_seed(lambda seed: time.sleep(60 * (seed > 2)) or PASSED)
    monkeypatch.setattr(Campaign, "count", lambda *_: signal.default_int_handler(2, None))
    assert campaign_with(3).stopped == "interrupted"


def test_a_workers_refusal_reaches_the_user(each_seed):
    def refuse(seed):
        raise IonianError(f"seed {seed}")

    each_seed(refuse)
    with pytest.raises(IonianError, match="seed 2"):
        campaign_with(3)
