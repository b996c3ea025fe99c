"""The focuses of random runs that do not depend on the implementation. `draws.py` has the rest."""

from random import Random
from typing import Any

from ionian.conformance.scenarios.random_runs.generator import Focus, LivenessCheck

ANY = Focus("propose", 1)
ROOMY = Focus("propose", 1, features=0, settings=lambda random, drawn: random.choice([{}, drawn]))
"""Half of these runs have the default limits, with which each command is accepted."""
WITH_IDS = Focus("elect", 1, (8,), (1, 3), (LivenessCheck.ALL_NODES,), features=0.5, stabilized=0)
"""Ids matter most where nodes are counted, so these runs have many elections."""
WITH_ROLES = Focus(
    "elect",
    1,
    repeats=(0, 0, 2),
    endings=(LivenessCheck.NONE, LivenessCheck.ALL_NODES, LivenessCheck.BARE_MAJORITY),
    stabilized=0,
)


def _long_timeouts(random: Random, drawn: dict[str, Any]) -> dict[str, Any]:
    """Messages can take ticks. Half of the runs have the default limits."""
    timers = {"election_ticks": 20, "heartbeat_ticks": random.choice([1, 1, 2])}
    return random.choice([{}, drawn]) | timers


def few_spares(nodes: int, random: Random, drawn: dict[str, Any]) -> dict[str, Any]:
    """Members can change, and mostly a quorum can do without one of them."""
    settings = random.choice([{}, drawn]) | {"election_ticks": 5, "heartbeat_ticks": 1}
    return settings | {"spares": random.choice([0, 0, nodes // 2])}


LOADED = Focus(
    "propose",
    0,
    others=(0, 0, 3, 8),
    endings=(LivenessCheck.STEADY_LOAD,),
    features=0.6,
    settings=_long_timeouts,
    boost=2,
)
