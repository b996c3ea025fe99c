"""Distributions of latencies, in whole microseconds of virtual time."""

from dataclasses import dataclass
from math import log1p
from random import Random

MILLISECOND = 1_000
SECOND = 1_000_000
"""Virtual time is a whole number of microseconds, so that sums are exact."""


@dataclass(frozen=True)
class Constant:
    """Always the same time."""

    time: int

    def draw(self, random: Random) -> int:
        """The fixed time."""
        return self.time


@dataclass(frozen=True)
class Exponential:
    """`low` plus an exponentially distributed time with the given `mean`.

    Most times are short, and a few are long.
    """

    low: int
    mean: int

    def draw(self, random: Random) -> int:
        """The sum, rounded down."""
        return self.low + int(-self.mean * log1p(-random.random()))


@dataclass(frozen=True)
class Uniform:
    """Any time from `low` to `high`, all equally likely."""

    low: int
    high: int

    def draw(self, random: Random) -> int:
        """A time of the range, both ends included."""
        return self.low + int(random.random() * (self.high - self.low + 1))


type Latency = Constant | Uniform | Exponential
"""A distribution of times."""
