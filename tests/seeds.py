"""IONIAN_SEED gives generated tests other seeds. The scheduled run of `.ci/long` sets it.

A test keeps its name, so the variable and that name repeat a failure.
"""

import os

import pytest

_SEEDS_EACH = 1_000_000
"""No test has this many seeds, so two values of the variable share none."""


def _chosen():
    text = os.environ.get("IONIAN_SEED") or "0"
    try:
        return int(text)
    except ValueError:
        raise pytest.UsageError(f"IONIAN_SEED must be an integer; got {text!r}") from None


SEED = _chosen()


def shifted(seeds):
    """A seed, or a range of seeds, for a test that must pass with any."""
    offset = SEED * _SEEDS_EACH
    if isinstance(seeds, range):
        return range(seeds.start + offset, seeds.stop + offset, seeds.step)
    return seeds + offset
