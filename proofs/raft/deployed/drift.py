"""The margin for clock drift: why real timers end in the order that `reads.py` requires.

`deployed-raft` has no clocks, and only requires that a new leader's wait ends after the old leases.
`durable-raft` derives this order from two guards: in true time, no lease is longer than
`lease / (1 - drift)`, and no wait is shorter. This module proves both over the real numbers.
"""

from collections.abc import Callable

import z3


def lease_ends_first(wait: Callable[[z3.ArithRef, z3.ArithRef], z3.ArithRef]) -> z3.BoolRef:
    """The claim that a lease has ended when a later leader has waited `wait(lease, drift)`.

    The leader that created an entry times the lease from when it `made` the entry. The later leader
    times its wait from when it had `seen` the entry. Each reads only its own clock.
    """
    made, seen, now, lease, drift = z3.Reals("made seen now lease drift")
    on_old_clock, on_new_clock = z3.Reals("on_old_clock on_new_clock")
    given = [
        z3.And(lease > 0, drift >= 0, drift < 1),
        z3.And(made <= seen, seen <= now),
        on_old_clock >= (1 - drift) * (now - made),
        on_new_clock <= (1 + drift) * (now - seen),
        on_new_clock >= wait(lease, drift),
    ]
    return z3.Implies(z3.And(given), on_old_clock >= lease)


def margin_covers_drift() -> z3.BoolRef:
    """A wait of lease * (1 + drift) / (1 - drift) is long enough."""
    return lease_ends_first(lambda lease, drift: lease * (1 + drift) / (1 - drift))


def timers_keep_their_bounds(wait: Callable[[z3.ArithRef, z3.ArithRef], z3.ArithRef]) -> z3.BoolRef:
    """The two bounds of `durable_raft.py`, for a timer that has run for `age` in true time."""
    age, shown, lease, drift = z3.Reals("age shown lease drift")
    given = [
        z3.And(lease > 0, drift >= 0, drift < 1, age >= 0),
        z3.And((1 - drift) * age <= shown, shown <= (1 + drift) * age),
    ]
    is_old = age * (1 - drift) >= lease
    bounds = [z3.Implies(is_old, shown >= lease), z3.Implies(shown >= wait(lease, drift), is_old)]
    return z3.Implies(z3.And(given), z3.And(bounds))


def rates_bound_the_timers() -> z3.BoolRef:
    """No lease lasts longer than lease / (1 - drift) in true time, and no wait is shorter."""
    return timers_keep_their_bounds(lambda lease, drift: lease * (1 + drift) / (1 - drift))
