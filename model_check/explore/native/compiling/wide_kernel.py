"""The loops that look up old fingerprints, for a search on disk or on many machines.

These fingerprints have 96 bits.

A *sieve* is a Bloom filter with three bits in one word. It holds the fingerprints of one level.
About one in a hundred others passes it.
"""

from __future__ import annotations

import numpy as np

from model_check.explore.native.compiling.runtime import (
    extra_at,
    holds_print,
    home,
    print_at,
    shard_of,
)

WIDE = 1


def sieve_bits(extra):
    """The bits of a fingerprint within its word of a sieve."""
    one, low = np.uint64(1), np.uint64(63)
    return (
        one << (extra & low)
        | one << (extra >> np.uint64(6) & low)
        | one << (extra >> np.uint64(12) & low)
    )


def fill_sieve(prints, count, sieve):
    """Add fingerprints to a sieve."""
    for k in range(count):
        sieve[home(print_at(prints, k, WIDE), sieve.size)] |= sieve_bits(extra_at(prints, k, WIDE))


def sift(prints, count, sieve, marks):
    """Mark the fingerprints that a sieve may hold."""
    for k in range(count):
        bits = sieve_bits(extra_at(prints, k, WIDE))
        marks[k] = sieve[home(print_at(prints, k, WIDE), sieve.size)] & bits == bits


def look_up(prints, count, table, shards, shard_size, marks):
    """Mark the fingerprints that a table holds."""
    for k in range(count):
        mark = print_at(prints, k, WIDE)
        marks[k] = holds_print(
            table, shard_of(mark, shards), shard_size, mark, extra_at(prints, k, WIDE), WIDE
        )
