"""The loops that look up old fingerprints, for a search on disk or on many machines.

These fingerprints have 96 bits.

A Bloom filter with three bits in one word holds the fingerprints of one level. Its false-positive
rate is about 1 %.
"""

from ionian.model_check.explore.native.compiling.runtime import (
    extra_at,
    fingerprint_at,
    has_fingerprint,
    home,
    shard_of,
)
from ionian.model_check.explore.native.kernel_types import Array, Hash, UInt32, Word

WIDE = 1


def bloom_bits(extra: Hash) -> Hash:
    """The bits of a fingerprint within its word of a Bloom filter."""
    one, low = Hash(1), Hash(63)
    return one << (extra & low) | one << (extra >> Hash(6) & low) | one << (extra >> Hash(12) & low)


def fill_bloom(hashes: Array[UInt32], count: Word, bloom: Array[Hash]) -> None:
    """Add fingerprints to a Bloom filter."""
    for k in range(count):
        bloom[home(fingerprint_at(hashes, k, WIDE), bloom.size)] |= bloom_bits(
            extra_at(hashes, k, WIDE)
        )


def probe_bloom(hashes: Array[UInt32], count: Word, bloom: Array[Hash], marks: Array[bool]) -> None:
    """Mark the fingerprints that a Bloom filter may hold."""
    for k in range(count):
        bits = bloom_bits(extra_at(hashes, k, WIDE))
        marks[k] = bloom[home(fingerprint_at(hashes, k, WIDE), bloom.size)] & bits == bits


def look_up(
    hashes: Array[UInt32],
    count: Word,
    table: Array[UInt32],
    shards: Word,
    shard_size: Word,
    marks: Array[bool],
) -> None:
    """Mark the fingerprints that a table holds."""
    for k in range(count):
        mark = fingerprint_at(hashes, k, WIDE)
        marks[k] = has_fingerprint(
            table, shard_of(mark, shards), shard_size, mark, extra_at(hashes, k, WIDE), WIDE
        )
