"""What the compiled loops had before they had records. Nothing in Ionian uses it."""

from operator import attrgetter
from typing import Any

import numpy as np
import numpy.typing as npt

FOUND, FOUND_END, GENERATED, STEP_BAD, STEP_PROPERTY, STATE_BAD, STATE_PROPERTY = range(5, 12)
NEXT_PARENT, ACCEPTED, READ_AHEAD, EDGES = range(12, 16)
MOSTLY_NEW = ACCEPTED
tries = attrgetter("tries")


def padded(size: int) -> npt.NDArray[np.int64]:
    """Zeros that share no cache line with another array."""
    return np.zeros(size + 32, np.int64)[16 : 16 + size]


def doubled(array: npt.NDArray[Any]) -> npt.NDArray[Any]:
    """An array with the same contents and twice the room."""
    return np.concatenate([array, np.zeros_like(array)])
