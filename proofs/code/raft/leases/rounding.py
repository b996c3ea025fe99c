"""The obligation about floats: their error is small, and a little unused drift covers it."""

from __future__ import annotations

from fractions import Fraction
from itertools import product
from typing import Any

import z3

from ionian.impl.raft import Config, Entries, HardState, MemoryStorage, Raft
from ionian.model_check.symbolic.code.loaded_code import EVERYTHING
from ionian.model_check.symbolic.proving.obligations import run_test
from ionian.model_check.symbolic.values.reals import DRIFT, TICKS, always
from ionian.model_check.symbolic.values.run import now
from ionian.proofs.code.raft.leases.clock import needed_wait

ERROR = Fraction(1, 100)
"""In ticks. Floats move no deadline by more, while readings and waits are below LARGEST."""
LARGEST = 2**41

_READINGS = (0, 0.1, -1e6 / 3, 1e9 + 1 / 3, LARGEST - 2**30 - 1 / 3)
_TICKS = (1, 7, 10**6 + 1)
_DRIFTS = (0, 1e-9, 0.05, 1 / 3, 0.99)


def margin_covers_rounding(unused: Any) -> z3.BoolRef:
    """A wait that is too short by ERROR outlasts a lease that is too long by ERROR.

    The true drift is below `max_drift` by `unused`.
    """
    error, true = z3.RealVal(ERROR), z3.Real("true drift")
    is_long_enough = needed_wait(TICKS, DRIFT) - error >= needed_wait(TICKS + error, true)
    return z3.Implies(z3.And(true >= 0, true <= DRIFT - unused), is_long_enough)


def rounding(nodes: int) -> None:
    """A theorem about the margin, and a test of the code's floats against exact fractions."""
    if now.is_symbolic:
        now.path.search.dependencies.add(EVERYTHING)
    is_covered = always(margin_covers_rounding(z3.RealVal(ERROR) / TICKS))
    now.run.claim("The unused drift covers the rounding.", is_covered)
    run_test(_test_deadlines, reaches=False)


def _test_deadlines() -> None:
    for time, ticks, drift in product(_READINGS, _TICKS, _DRIFTS):
        wait = needed_wait(ticks, Fraction(drift))
        later = float(time + 2 * wait + 1)
        try:
            old_end, end = _deadlines(
                Config(1, (1,), lease_ticks=ticks, max_drift=drift), time, later
            )
        except Exception:  # the obligation of its call reports it
            continue
        is_long = old_end is not None and old_end >= Fraction(time) + wait - ERROR
        if not is_long or (end is not None and end > Fraction(later) + ticks + ERROR):
            now.run.show("clock", f"{time}, lease_ticks {ticks}, max_drift {drift}".__str__)
            now.run.claim("With floats, each deadline is within 0.01 ticks of a safe one.", False)


def _deadlines(config: Config, first: float, later: float) -> tuple[float | None, float | None]:
    """A single voter restarts and is elected, and later commits a command."""
    storage, readings = MemoryStorage(), [first]
    storage.set_hard_state(HardState(1, None))
    storage.append(Entries(1, [1], [b""]))
    node = Raft(config, storage, lambda _: 0, clock=lambda: readings[-1])
    for tick in range(config.election_ticks + 3):
        if tick == config.election_ticks + 2:
            readings.append(later)
            node.propose(b"command")
        node.tick()
        work = node.ready()
        if work.entries:
            storage.append(work.entries)
        node.advance()
    lease: Any = node.read_lease
    return lease.old_end, lease.end
