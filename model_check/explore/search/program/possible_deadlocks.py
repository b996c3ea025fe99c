"""Marks the states without steps where only CPython can tell a deadlock from the scope's end.

In such a state, each step that leaves the scope still has a guard ahead (`running/scope_bounds.py`).
The marks are bits at the end of a worker's notes, one for each state of a slice.
"""

from __future__ import annotations

import numpy as np
import numpy.typing as npt

MARKS = 1 << 16
"""At least the number of states in a slice."""
_BITS = 32
MARK_WORDS = MARKS // _BITS
MARK_DOUBTFUL_END = f"notes[notes.size - {MARK_WORDS} + p % {MARKS} // {_BITS}] |= 1 << p % {_BITS}"
"""The generated line that marks the state `p`."""


def doubtful_ends(notes: npt.NDArray[np.int64], low: int, high: int) -> list[int]:
    """The marked states among low..high-1."""
    assert high - low <= MARKS
    states = np.arange(low, high)
    words = notes[-MARK_WORDS:][states % MARKS // _BITS]
    return [int(state) for state in states[words >> states % _BITS & 1 != 0]]
