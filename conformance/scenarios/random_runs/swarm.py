"""Gives each run its own mix of events (swarm testing: Groce et al., 2012).

With one mix for all runs, events undo each other: restarts hide what a long uptime would show, and
compactions hide long logs. So the weights differ widely, and some kinds do not happen at all.
"""

from collections.abc import Collection, Mapping
from random import Random

_OFF = 0.2
"""The probability that a kind of event does not happen in a run."""
_WIDE = 6.0
_NARROW = 2.0
"""A weight is multiplied or divided by up to this factor."""


def varied(weights: Mapping[str, float], random: Random, needed: Collection[str]) -> list[float]:
    """The weights of one run, in the same order. The needed kinds stay on, and vary less."""
    found = []
    for kind, weight in weights.items():
        if kind in needed:
            found.append(weight * _NARROW ** random.uniform(-1, 1))
        elif random.random() < _OFF:
            found.append(0.0)
        else:
            found.append(weight * _WIDE ** random.uniform(-1, 1))
    return found
