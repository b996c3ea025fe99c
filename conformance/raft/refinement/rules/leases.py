"""The clocks of leases. The spec has only their order: old leases end before a new leader commits.

Each node is checked against its own clock, as if the other clocks drifted as badly as `max_drift`
allows. So a wait that is a little too short is found without a run in which it does harm.
"""

from math import inf

from ionian.conformance.oracles.checker import WrongEvent
from ionian.conformance.oracles.checks import (
    safety,
)
from ionian.conformance.raft.refinement.mapping import View
from ionian.impl.raft import Config
from ionian.spec.raft import Role

_WAIT = safety(
    "lease-wait",
    "A new leader waits lease_ticks * (1 + max_drift) / (1 - max_drift) for old leases.",
)
_ROUNDING = 1e-9


class Lease:
    """What the clock of one node says about leases, from its start to its crash."""

    def __init__(self, config: Config) -> None:
        self._name = f"n{config.id}"
        self._duration = config.lease_ticks
        self._wait = config.lease_ticks * (1 + config.max_drift) / (1 - config.max_drift)
        self._made: dict[tuple[int, int], float] = {}
        """When the node made each of its entries, by term and index."""
        self._last_entry = (0, 0)
        self._received = -inf
        """When it received its last entry of another leader, or found it on its disk."""

    def observe(self, now: float, before: View, after: View) -> None:
        """Follow an event. Raises WrongEvent if the node commits while an old lease may last."""
        last_entry, self._last_entry = self._last_entry, (after.last_term, after.last_index)
        if after.role is not Role.LEADER:
            if last_entry != self._last_entry:
                self._received = now
            return
        for index in range(before.last_index + 1, after.last_index + 1):
            self._made[after.current_term, index] = now
        waited = now - self._received
        # A leader decides only entries of its term. A variant may let it learn of earlier commits,
        # which the old leader's reads see anyway. The spec's guards check those.
        is_own = (after.current_term, after.commit_index) in self._made
        if is_own and after.commit_index > before.commit_index and waited < self._wait - _ROUNDING:
            wrong = f"{self._name} commits {waited:.2f} ticks after it saw its last old entry"
            raise WrongEvent(
                f"{wrong}, whose lease may last for {self._wait:.2f}",
                _WAIT,
                variable="commit_index",
            )

    def left(self, now: float, view: View, decided: int = 0) -> float:
        """For how many ticks a leader's lease lasts. It is negative if there is none.

        A leader that has committed in its term may renew its lease by a later entry that a quorum
        holds, up to `decided`, before it raises its commit index. Every later leader has it.
        """
        made = self._made.get((view.current_term, view.commit_index), -inf)
        if made > -inf:
            made = max(made, self._made.get((view.current_term, decided), -inf))
        return made + self._duration - now
