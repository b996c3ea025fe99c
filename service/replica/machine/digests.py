"""The running digest of a node's command results, after each log entry.

It is the sum of the checksums of all entries after an index, its origin. So two nodes that differ
at one entry differ at all later ones, and a snapshot needs to carry only one digest.

The origin is 0, unless the node began from a backup, or from an old snapshot without a
digest. Nodes then have different origins, until they `adopt` the earliest one.
"""

from array import array
from collections.abc import Iterable

from msgspec import Struct

_MODULUS = 2**32


class Mark(Struct, frozen=True, array_like=True, gc=False):
    """The digest of the entries after `origin`, up to `index`."""

    origin: int
    index: int
    digest: int


class Digests:
    """The digests at consecutive indexes, from `first_index` on. There is always at least one."""

    def __init__(self, origin: int, first_index: int, digests: Iterable[int]) -> None:
        self.first_index = first_index
        self._digests = array("I", digests)
        self.last = Mark(origin, first_index + len(self._digests) - 1, self._digests[-1])
        """The latest digest. It is replaced as a whole, so the snapshot thread may read it."""
        self.lineage = object()
        """A token that is replaced when earlier states can no longer be confirmed."""

    def __len__(self) -> int:
        return len(self._digests)

    def at(self, index: int) -> Mark | None:
        """The digest at an index; None if it is not kept here."""
        if not self.first_index <= index <= self.last.index:
            return None
        return Mark(self.last.origin, index, self._digests[index - self.first_index])

    def since(self, index: int) -> list[int]:
        """The digests from a kept index on."""
        return self._digests[index - self.first_index :].tolist()

    def shared_with(self, other: Digests) -> range:
        """The indexes at which both have a digest."""
        first = max(self.first_index, other.first_index)
        return range(first, min(self.last.index, other.last.index) + 1)

    def add(self, checksum: int) -> None:
        """The next entry was applied."""
        last = self.last
        self.last = Mark(last.origin, last.index + 1, (last.digest + checksum) % _MODULUS)
        self._digests.append(self.last.digest)

    def extend(self, digests: list[int]) -> None:
        """Append the digests of the next entries."""
        self._digests.extend(digests)
        self.last = Mark(self.last.origin, self.last.index + len(digests), self._digests[-1])

    def forget_before(self, index: int) -> None:
        """Drop earlier digests, but never the last one."""
        index = min(index, self.last.index)
        if index > self.first_index:
            del self._digests[: index - self.first_index]
            self.first_index = index

    def adopt(self, mark: Mark) -> None:
        """Continue from another node's digest at a kept index. Later differences still show."""
        self.forget_before(mark.index)
        shift = mark.digest - self._digests[0]
        self._digests = array("I", [(digest + shift) % _MODULUS for digest in self._digests])
        self.last = Mark(mark.origin, self.last.index, self._digests[-1])
