"""The clocks of a cluster with leases. They begin anywhere, and drift as far as they may."""

from collections.abc import Iterable


class Clocks:
    """One clock for each node, in ticks."""

    def __init__(self, nodes: Iterable[int], max_drift: float) -> None:
        self.readings = {n: 1000.0 * (n % 3) for n in nodes}
        self._rates = dict.fromkeys(self.readings, 1.0)
        self._max_drift = max_drift

    def drift(self, n: int, fast: bool) -> None:
        """From now on, a clock is as fast or as slow as it may be."""
        self._rates[n] = 1 + self._max_drift if fast else 1 - self._max_drift

    def advance(self, ticks: float) -> None:
        """True time passes."""
        for n, rate in self._rates.items():
            self.readings[n] += rate * ticks
