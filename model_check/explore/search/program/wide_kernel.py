"""The loops that look up old fingerprints, for a search on disk or on many machines.

These fingerprints have 96 bits.

A *sieve* is a Bloom filter with three bits in one word. It holds the fingerprints of one level.
About one in a hundred others passes it.
"""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.runtime import (
    extra_at,
    holds_print,
    home,
    print_at,
    shard_of,
)
from ionian.model_check.explore.native.kernel_types import Array, Hash, UInt32, Word

WIDE = 1


def sieve_bits(extra: Hash) -> Hash:
    """The bits of a fingerprint within its word of a sieve."""
    one, low = Hash(1), Hash(63)
    return one << (extra & low) | one << (extra >> Hash(6) & low) | one << (extra >> Hash(12) & low)


def fill_sieve(prints: Array[UInt32], count: Word, sieve: Array[Hash]) -> None:
    """Add fingerprints to a sieve."""
    for k in range(count):
        sieve[home(print_at(prints, k, WIDE), sieve.size)] |= sieve_bits(extra_at(prints, k, WIDE))


def sift(prints: Array[UInt32], count: Word, sieve: Array[Hash], marks: Array[bool]) -> None:
    """Mark the fingerprints that a sieve may hold."""
    for k in range(count):
        bits = sieve_bits(extra_at(prints, k, WIDE))
        marks[k] = sieve[home(print_at(prints, k, WIDE), sieve.size)] & bits == bits


def look_up(
    prints: Array[UInt32],
    count: Word,
    table: Array[UInt32],
    shards: Word,
    shard_size: Word,
    marks: Array[bool],
) -> None:
    """Mark the fingerprints that a table holds."""
    for k in range(count):
        mark = print_at(prints, k, WIDE)
        marks[k] = holds_print(
            table, shard_of(mark, shards), shard_size, mark, extra_at(prints, k, WIDE), WIDE
        )
