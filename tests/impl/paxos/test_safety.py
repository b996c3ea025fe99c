"""Agreement, validity and stability on hostile networks."""

import sys
from collections.abc import Callable
from pathlib import Path

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

sys.path.insert(0, str(Path(__file__).parent))
from paxos_network import Network

from ionian.impl.paxos import (
    Config,
    explicit,
    weighted,
)

EVENTS = 400


@pytest.mark.parametrize("size", [1, 2, 3, 5])
def test_at_most_one_value_is_chosen_and_it_stays(size: int) -> None:
    for seed in range(40):
        Network(seed, size).run(EVENTS)


def test_once_the_network_is_well_everybody_learns_one_value() -> None:
    for seed in range(30):
        network = Network(seed)
        network.run(EVENTS)
        network.heal()
        assert len(network.chosen) == 1


@given(seed=st.integers(0, 1 << 32), size=st.integers(1, 5))
@settings(max_examples=50)
def test_a_seed_is_a_run(seed: int, size: int) -> None:
    copies = Network(seed, size), Network(seed, size)
    for network in copies:
        network.run(100)
    assert copies[0].flying == copies[1].flying
    assert copies[0].votes == copies[1].votes


@pytest.mark.parametrize(
    "quorums",
    [weighted({1: 3, 2: 1, 3: 1}), explicit([1, 2], [2, 3])],
    ids=["weighted", "explicit"],
)
def test_any_quorum_system_will_do(quorums: Callable[..., bool]) -> None:
    for seed in range(20):
        network = Network(seed)
        for host in network.hosts.values():
            c = host.config
            host.config = Config(c.id, c.proposers, c.acceptors, c.learners, quorums, 3, 4)
            host.restart()
        network.trouble = False
        for _ in range(5000):
            network.event()
        values = {h.proposer.chosen.value for h in network.hosts.values() if h.proposer.chosen}
        assert len(values) == 1
