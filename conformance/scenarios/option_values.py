"""Completes the drawn settings of a run, and records the values that its nodes really had."""

import re
from collections import Counter
from collections.abc import Iterator, Mapping
from random import Random
from typing import Any

from ionian.impl.options import Option, draw_tested, lowered, options_of
from ionian.impl.simulation.cluster import CONFIGS

_VALUE = "an option's value: "
"""Counted in `Outcome.covered`, followed by NAME=VALUE."""
_ADDRESS = re.compile(r" at 0x\w+")
"""Two objects that differ only in their addresses are not two values."""
_SWITCHES = {"members": "spares", "quorums": "quorums"}
"""The setting that turns each feature on. That of leases is drawn together with their options."""


def with_feature_options(
    random: Random, protocol: str, settings: Mapping[str, Any]
) -> dict[str, Any]:
    """The settings of a run, and values for the options of each feature that they turn on."""
    completed = {**settings}
    if protocol not in CONFIGS:  # a user's Raft has no Config
        return completed
    for feature, switch in _SWITCHES.items():
        if switch in settings:
            completed |= draw_tested(random, CONFIGS[protocol], feature)
    return lowered(CONFIGS[protocol], completed)


def values_in(protocol: str, config: object) -> Iterator[str]:
    """What a run counts for the Config of its nodes."""
    for name, option in options_of(CONFIGS[protocol]).items() if protocol in CONFIGS else ():
        value = repr(getattr(config, name, option.default))
        yield f"{_VALUE}{name}={_ADDRESS.sub('', value)}"


def unvaried(protocol: str, covered: Counter[str]) -> list[Option]:
    """The options that had one value in all these runs."""
    values = [key.removeprefix(_VALUE) for key in +covered if key.startswith(_VALUE)]
    counts = Counter(value.partition("=")[0] for value in values)
    options = options_of(CONFIGS[protocol]).values() if values else ()
    return [option for option in options if counts[option.name] < 2]
