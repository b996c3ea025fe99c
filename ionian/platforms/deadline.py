"""A deadline for work with Z3, which `prove --suggest --max-time` sets.

An interrupt from a timer could hit Z3's bindings between two of their reference counts, and would
not end a running query. So this work polls the clock, and gives each query the remaining time.
"""

import math
import time
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar

from ionian.platforms.time_limit import poll

_MARGIN = 0.05
"""A query ends this many seconds after the deadline, so that `check_deadline` then raises."""

_deadline: ContextVar[float] = ContextVar("deadline", default=math.inf)


class TimeIsUpError(Exception):
    """The deadline has passed."""


@contextmanager
def deadline(seconds: float) -> Iterator[None]:
    """Within this context, `check_deadline` raises after the given number of seconds."""
    token = _deadline.set(time.monotonic() + seconds)
    try:
        yield
    finally:
        _deadline.reset(token)


def check_deadline() -> None:
    """Raise TimeIsUpError if the deadline has passed. It also polls the limit of a check."""
    poll()
    if time.monotonic() > _deadline.get():
        raise TimeIsUpError


def seconds_for_query() -> float:
    """The most time for one query of a solver; infinite without a deadline."""
    check_deadline()
    return _deadline.get() - time.monotonic() + _MARGIN
