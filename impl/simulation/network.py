"""The network between the hosts: links with latency, loss, duplication and reordering."""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from random import Random

from ionian.impl.simulation.latency import Constant, Exponential, Latency

type Way = tuple[int, int]
"""A directed link: sender and receiver."""

_DETOUR = 8


@dataclass(frozen=True)
class Link:
    """How messages travel from one host to another.

    The probabilities are independent for each message.
    """

    latency: Latency = Exponential(400, 200)
    """Each message gets its own random latency, so messages can overtake each other."""
    loss: float = 0.0
    duplication: float = 0.0
    """The probability that a message arrives a second time, with its own latency."""
    reordering: float = 0.0
    """The probability that a message is delayed by eight latencies instead of one, so that later
    messages overtake it.
    """
    cut: bool = False
    """If true, nothing arrives."""

    def arrivals(self, random: Random) -> list[int]:
        """The delays after which a message arrives: none, one or two."""
        if self.cut or (self.loss and random.random() < self.loss):
            return []
        first = self._time(random)
        return (
            [first, self._time(random)]
            if self.duplication and random.random() < self.duplication
            else [first]
        )

    def _time(self, random: Random) -> int:
        if self.reordering and random.random() < self.reordering:
            return sum(self.latency.draw(random) for _ in range(_DETOUR))
        return self.latency.draw(random)

    @property
    def is_plain(self) -> bool:
        """Whether every message arrives exactly once, after a single latency."""
        return not (self.cut or self.loss or self.duplication or self.reordering)

    def worse(self, loss: float, duplication: float, reordering: float) -> Link:
        """The link with additional loss, duplication and reordering."""
        return replace(
            self,
            loss=_either(self.loss, loss),
            duplication=_either(self.duplication, duplication),
            reordering=_either(self.reordering, reordering),
        )


def _either(a: float, b: float) -> float:
    return a + b - a * b


LOOPBACK = Link(Constant(0))
"""The link from a host to itself. It has no delay, and no fault affects it."""


def full_mesh(hosts: tuple[int, ...], link: Link, links: Mapping[Way, Link]) -> dict[Way, Link]:
    """The links between all hosts: those in `links`, and `link` for all others."""
    return {(a, b): LOOPBACK if a == b else links.get((a, b), link) for a in hosts for b in hosts}
