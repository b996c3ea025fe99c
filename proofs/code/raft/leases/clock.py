"""A node's clock, and the part of the spec's state that holds moments.

`Lease` calls `self._clock()` in four places, and any time may pass between two of these calls, even
within one `step`. `__init__.py` says how the readings relate to the spec's true time.
"""

from dataclasses import dataclass
from typing import Any, cast

from ionian.impl.raft import Config
from ionian.model_check.prove_code.code import hooks
from ionian.model_check.prove_code.shapes import TIME
from ionian.model_check.prove_code.spec.state import State
from ionian.model_check.prove_code.values import reals
from ionian.model_check.prove_code.values.ratios import Ratio, rank_of
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.terms import all_of, any_of, ite, number


def needed_wait(ticks: Any, drift: Any) -> Any:
    """The time on the fastest clock in which a lease ends on the slowest.

    The proof has its own copy of this formula, so that it can check the one in `Lease.__init__`.
    """
    return ticks * (1 + drift) / (1 - drift)


_NEEDED = needed_wait(reals.TICKS, reals.DRIFT)


@dataclass
class Time:
    """What a node's clock shows, and what its Config says of leases.

    The clauses compare `Lease.end` and `Lease.old_end` with these values, and not with the lease's
    own `duration` and `wait`. Otherwise a `Lease` that computes too short a wait would be measured
    against itself, and be proved.
    """

    latest: float = 0.0
    """The last reading, or the time at the start of the call."""
    lease: int = 0
    wait: float = 0.0
    """The shortest wait that is safe."""

    @classmethod
    def any(cls, config: Config) -> Time:
        """Any time, at a node with this Config."""
        ticks = config.lease_ticks
        drift = config.max_drift
        if not now.is_symbolic:
            return cls(TIME.any("time"), ticks, needed_wait(ticks, drift))
        timing = now.path.timing = reals.Timing(ticks, _NEEDED, cast("Ratio", drift).name)
        made = cls(TIME.any("time"), ticks, timing.needed)
        now.run.define(made.wait >= ticks)
        now.run.wish(lambda _: made._usual(drift))
        now.run.writes.allow(made, {"latest"})
        return made

    def _usual(self, drift: Any) -> list[bool]:
        """A counterexample has leases only if it needs them."""
        wait = needed_wait(reals.USUAL_TICKS, reals.USUAL_DRIFT)
        has_the_drift = drift.rank == rank_of(reals.USUAL_DRIFT)
        is_usual = all_of(self.lease == reals.USUAL_TICKS, has_the_drift, self.wait == wait)
        return [any_of(is_usual, all_of(self.lease == 0, drift.rank == 0)), self.lease == 0]

    @property
    def has_leases(self) -> bool:
        """Whether the cluster uses leases."""
        return self.lease > 0

    def pass_on(self) -> None:
        """Any amount of time passes, perhaps none."""
        elapsed = TIME.any("time that passes")
        now.run.define(elapsed >= 0)
        if now.is_symbolic:
            now.run.writes.field(self, "latest")
        self.latest += elapsed


class Clock(hooks.Trusted):
    """The `clock` that the node gets. Each reading is any time from the last one on.

    `Lease.covers_read` asks the clock for each read, because the process may have been paused. With
    a clock that stood still within a call, code that reuses an earlier reading could not be told
    from code that asks again.

    All paths share this object, and each gives it its own Time.
    """

    time: Time

    def __call__(self) -> float:
        """The time in ticks."""
        self.time.pass_on()
        return self.time.latest


class StateWithLeases(State):
    """The spec's state, with the start of the lease of one arbitrary entry.

    The spec notes a moment for each entry in `lease_began`, while `Lease.record_append` notes one
    for a whole batch. A path keeps the spec's moment for one *watched* entry of this node. That
    entry is arbitrary, so the claims hold for all. If it were always the last one, a lease that
    counts from a later batch than the committed one would be proved.
    """

    watched_entry = 0
    lease_began = 0.0

    def watch_an_entry(self, time: Time) -> None:
        """Choose that entry, and the moments at the start of a call."""
        self.watched_entry = number("watched.entry")
        self.lease_began = TIME.any("spec.lease_began")
        self.switch("leases", time.has_leases)
        self.write("true_time", (), time.latest)
        self.write("wait_began", (self.universe.own,), TIME.any("spec.wait_began"))

    def read(self, variable: str, keys: tuple[int, ...] = ()) -> Any:
        """A step reads `lease_began` only to keep it while leases are off."""
        return self.lease_began if variable == "lease_began" else super().read(variable, keys)

    def write(self, variable: str, keys: tuple[int, ...], value: Any) -> None:
        """The other entries of `lease_began` are those of other paths."""
        if variable == "lease_began":
            self.lease_began = ite(keys[1] == self.watched_entry, value, self.lease_began)
        else:
            super().write(variable, keys, value)
