"""Raises the fencing tokens and revisions of a restored cluster above those of the old one.

The old cluster has counted on after its backup, and nobody knows how far. A fixed step would not
do: two restores of one backup would take the same step. So the first leader logs the time in
microseconds as the *base*, and counting continues there. No cluster issues a million values a
second, so each counter stays behind the clock, and the next base lies above it.

An object takes part through a method `_raise_counters`, which gets a function from a counter's
value to its new one.
"""

from collections.abc import Callable
from functools import partial

from ionian.service.replica.system.current import system

_METHOD = "_raise_counters"
_MAX_BASE = 2**53 - 2**48
"""Clients may keep a counter in a float. The clock gets here in the year 2246."""
_STEP = 2**32
"""For a clock that is behind the counter, and therefore wrong."""


def has_counters(machine: object) -> bool:
    """Whether the object needs a base after a restore."""
    return hasattr(type(machine), _METHOD)


def new_base() -> int:
    """The base for a cluster that begins now."""
    return max(0, min(system().microseconds(), _MAX_BASE))


def raise_counters(machine: object, base: int) -> None:
    """Apply a base. This may take as long as a snapshot."""
    if has_counters(machine):
        method: Callable[[Callable[[int], int]], None] = getattr(machine, _METHOD)
        method(partial(_raised, base))


def _raised(base: int, counter: int) -> int:
    return base if base > counter else counter + _STEP
