"""Notes when nodes start elections, so that a report can show their timeouts."""

from __future__ import annotations

from collections import Counter
from itertools import pairwise

_MANY, _SHOWN = 8, 4


class Elections:
    """The elections since a leader last ticked. It is true if many of them have failed."""

    def __init__(self) -> None:
        self._ticks: Counter[int] = Counter()
        self._starts: dict[int, list[int]] = {}
        self._terms: dict[int, object] = {}

    def tick(self, n: int, role: str, node: object) -> None:
        """A node's clock has ticked."""
        self._ticks[n] += 1
        # A node that does not show its timer has at least a new term for each election.
        elapsed = getattr(node, "election_elapsed", getattr(node, "_elapsed", None))
        before, self._terms[n] = self._terms.get(n), getattr(node, "current_term", None)
        has_timed_out = self._terms[n] != before if elapsed is None else elapsed == 0
        if role == "leader":
            self._starts.clear()
        elif has_timed_out and role.endswith("candidate"):
            self._starts.setdefault(n, []).append(self._ticks[n])

    def timeouts(self, n: int) -> list[int]:
        """The ticks from each election of a node to its next one."""
        return [later - earlier for earlier, later in pairwise(self._starts.get(n, ()))]

    def __bool__(self) -> bool:
        return any(len(starts) >= _MANY for starts in self._starts.values())

    def __str__(self) -> str:
        last = ", ".join(f"n{n} {self.timeouts(n)[-_SHOWN:]}" for n in sorted(self._ticks))
        failed = sum(map(len, self._starts.values()))
        return f"{failed:,} elections failed; the last timeouts in ticks were {last}"
