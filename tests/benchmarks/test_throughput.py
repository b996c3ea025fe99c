"""The benchmark of simulations, refinement checks and traces works: a small run of each kind."""

from __future__ import annotations

import re
from functools import partial

import pytest

from benchmarks import throughput
from impl.simulation.cluster import PROTOCOLS, SimulatedCluster


@pytest.mark.slow
@pytest.mark.parametrize("protocol", PROTOCOLS)
@pytest.mark.parametrize("faulty", [True, False])
def test_a_simulation_has_the_same_events_each_time(protocol, faulty):
    first, second = (
        throughput.rates(
            "", partial(throughput.simulate, SimulatedCluster(protocol), 1, faulty), 5, 1
        )
        .replace(",", "")
        .split()
        for _ in range(2)
    )
    assert int(first[-2]) == int(second[-2]) > 1_000
    assert int(first[0]) > 0


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["chaos", "simulation"])
@pytest.mark.parametrize("name", throughput.IMPLEMENTATIONS)
def test_a_checked_run_has_the_same_events_each_time(name, kind):
    first, second = (
        throughput.check(getattr(throughput.IMPLEMENTATIONS[name], kind), 3, 0) for _ in range(2)
    )
    assert first == second
    assert first["events"] > 300


def test_traces_are_written_and_validated():
    assert re.search(r" of \d+,\d{3} lines", throughput.traces(3, 1, 1))


def test_a_steady_cluster_commits_what_is_proposed():
    outcome = throughput.steady(0, 3)
    assert outcome.events > 10_000
    assert 0 <= outcome.steps - 7 * 1_000 < 10, (
        "of each command: taken, sent once, stored twice, acknowledged twice, committed"
    )
