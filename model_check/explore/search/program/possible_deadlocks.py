"""Marks terminal states for which CPython must decide: a deadlock, or the bounds of the scope?

In such a state, each step that leaves the scope still has a guard ahead
(`running/scope_bounds.py`). A worker has one bit for each state of a slice.
"""

import numpy as np
import numpy.typing as npt

MARKS = 1 << 16
"""At least the number of states in a slice."""
_BITS = 32
MARK_WORDS = MARKS // _BITS
MARK_POSSIBLE_DEADLOCK = f"marks[p % {MARKS} // {_BITS}] |= 1 << p % {_BITS}"
"""The generated line that marks the state `p`."""


def possible_deadlocks(marks: npt.NDArray[np.int64], low: int, high: int) -> list[int]:
    """The marked states among low..high-1."""
    assert high - low <= MARKS
    states = np.arange(low, high)
    words = marks[states % MARKS // _BITS]
    return [int(state) for state in states[words >> states % _BITS & 1 != 0]]
