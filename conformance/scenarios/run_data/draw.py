"""Draws the settings for the data of a run."""

from random import Random
from typing import Any

from ionian.conformance.scenarios.run_data.commands import draw_patterns
from ionian.conformance.scenarios.run_data.first_state import STARTS, draw_start


def draw_data(random: Random, protocol: str, *, starts_at_zero: bool = False) -> dict[str, Any]:
    """Each dimension is drawn by itself, and often stays plain: zero is a special value too."""
    data: dict[str, Any] = {}
    if random.random() < 0.6:
        data["commands"] = draw_patterns(random, protocol)
    if random.random() < 0.3 and protocol != "paxos":
        data["reserved"] = True
    if random.random() < 0.4:
        data["encoded"] = True
    if random.random() < 0.5 and not starts_at_zero:
        names = [name for name in STARTS[protocol] if random.random() < 0.8]
        data |= {name: draw_start(random, protocol, name) for name in names}
    return data
