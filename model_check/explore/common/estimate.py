"""Estimates how many states a search will find, from the sizes of its levels so far.

Levels first grow and then shrink. The logarithm of the ratio between consecutive levels falls
almost linearly, so a line fitted to the last ratios predicts the remaining levels. Fits over more
and over fewer ratios give the range of the estimate. On 20 scopes of the shipped specs with up to 8
million states, the range was right after 148 of 151 levels. After as many others it was too early
to say.
"""

from collections.abc import Sequence
from itertools import pairwise
from math import exp, log
from statistics import linear_regression

DISK_BYTES = 16
"""What a saved search keeps on disk for each state."""

_FEWEST_LEVELS = 10
_SHARES = (0.3, 0.4, 0.5, 0.6, 0.75)
"""The fractions of the ratios to which lines are fitted."""
_MAX_SPREAD, _MARGIN = 5, 2
_LARGEST = 1e18


def estimate(levels: Sequence[int], max_depth: int | None = None) -> tuple[int, int] | None:
    """The minimum and the maximum number of states to expect, in all or up to a depth.

    Returns None if it is too early to say.
    """
    if len(levels) < _FEWEST_LEVELS or 0 in levels:
        return None
    growth = [log(later / earlier) for earlier, later in pairwise(levels)]
    totals = [
        _total(levels, growth, max(4, int(len(growth) * share)), max_depth) for share in _SHARES
    ]
    if max(totals) > min(_LARGEST, _MAX_SPREAD * min(totals)):
        return None
    return max(sum(levels), int(min(totals) / _MARGIN)), int(max(totals) * _MARGIN)


def _total(
    levels: Sequence[int], growth: Sequence[float], count: int, max_depth: int | None
) -> float:
    """The total number of states, extrapolated from the last `count` growth rates."""
    slope, start = linear_regression(range(len(growth) - count, len(growth)), growth[-count:])
    total, size, step = float(sum(levels)), float(levels[-1]), len(growth)
    while 1 < size < _LARGEST and (max_depth is None or step < max_depth):
        if max_depth is None and slope >= 0 and slope * step + start >= 0:
            return _LARGEST * 2
        size *= exp(slope * step + start)
        total, step = total + size, step + 1
    return total
