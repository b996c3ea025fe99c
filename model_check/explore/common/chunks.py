"""What a search keeps of its states.

It keeps the rows of a level in chunks, and a link from each state to its parent.
"""

import uuid
import weakref
from concurrent.futures import Executor
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import numpy as np
import numpy.typing as npt

from ionian.spec.language import IonianError

type Words = npt.NDArray[np.int64]
type Positions = npt.NDArray[np.uint16]
type Marks = npt.NDArray[np.bool_]
FINGERPRINT = np.dtype("V12")
type Fingerprints = npt.NDArray[np.void]
"""Wide fingerprints, as they are in files and on the network. Compiled code sees three numbers of
32 bits for each.
"""

SLICE = 65_536
"""The maximum number of states that the explorer expands at a time."""


@dataclass
class Chunk:
    """Some states of a level: their rows in one array, and the offsets (one more than states)."""

    rows: Words
    offsets: Words

    @property
    def count(self) -> int:
        """Number of states."""
        return len(self.offsets) - 1

    @property
    def nbytes(self) -> int:
        """Bytes held."""
        return self.rows.nbytes + self.offsets.nbytes

    def load(self) -> Chunk:
        """The chunk itself, which is in memory."""
        return self

    def row(self, number: int) -> Words:
        """A copy of one state's row."""
        return self.rows[self.offsets[number] : self.offsets[number + 1]].copy()

    def between(self, low: int, high: int) -> Chunk:
        """The states low..high-1."""
        start = self.offsets[low]
        return Chunk(self.rows[start : self.offsets[high]], self.offsets[low : high + 1] - start)

    def without(self, known: Marks) -> Chunk:
        """The other states."""
        lengths = np.diff(self.offsets)
        return Chunk(self.rows[np.repeat(~known, lengths)], _offsets(lengths[~known]))


@dataclass
class OnDisk:
    """Items `start` to `start + count - 1` of a file.

    `np.asarray` reads them, and raises IonianError if they are gone.
    """

    path: Path
    dtype: np.dtype[Any]
    start: int
    count: int

    @classmethod
    def temporary(cls, array: npt.NDArray[Any], folder: Path) -> OnDisk:
        """An array in a file of its own, which is deleted with this object."""
        stored = cls(folder / uuid.uuid4().hex, array.dtype, 0, len(array))
        weakref.finalize(stored, stored.path.unlink, missing_ok=True)
        folder.mkdir(exist_ok=True)
        stored.path.write_bytes(array.view(np.uint8).data)
        return stored

    def __len__(self) -> int:
        return self.count

    def __array__(self, dtype: None = None, copy: bool | None = None) -> npt.NDArray[Any]:
        try:
            items = np.fromfile(
                self.path, self.dtype, self.count, offset=self.start * self.dtype.itemsize
            )
        except OSError as error:
            raise IonianError(f"cannot read {self.path}: {error.strerror}; try --resume") from None
        if len(items) < self.count:
            raise IonianError(f"{self.path} is truncated; try --resume")
        return items


@dataclass
class Spilled:
    """A chunk on disk: its rows and their lengths. The states that `known` marks do not count."""

    rows: OnDisk
    lengths: OnDisk
    known: Marks | None = None

    @property
    def count(self) -> int:
        """Number of states."""
        return len(self.lengths) - (0 if self.known is None else int(np.count_nonzero(self.known)))

    def load(self) -> Chunk:
        """The chunk, read from its files."""
        chunk = Chunk(np.asarray(self.rows), _offsets(np.asarray(self.lengths)))
        return chunk if self.known is None else chunk.without(self.known)

    def without(self, known: Marks) -> Spilled:
        """The other states. The files stay as they are."""
        return Spilled(self.rows, self.lengths, known)


def _offsets(lengths: Words) -> Words:
    return np.concatenate([[0], np.cumsum(lengths, dtype=np.int64)])


def coalesced(chunks: list[Chunk | Spilled], pool: Executor | None = None) -> list[Chunk | Spilled]:
    """The same states in fewer chunks, taken out of the list.

    Neighbours are joined up to about half a slice, so no round is nearly empty, and few rows are
    copied. The threads of a `pool` copy side by side, up to a whole slice.
    """
    chunks.reverse()
    groups: list[list[Chunk] | Spilled] = []
    while chunks:
        first = chunks.pop()
        if isinstance(first, Spilled):
            groups.append(first)
            continue
        group, room = [first], (SLICE if pool else SLICE // 2) - first.count
        while chunks and isinstance(following := chunks[-1], Chunk) and following.count <= room:
            room -= following.count
            group.append(following)
            chunks.pop()
        groups.append(group)
    return list(pool.map(_as_one, groups) if pool and groups[1:] else map(_as_one, groups))


def _as_one(group: list[Chunk] | Spilled) -> Chunk | Spilled:
    """One chunk for a group. The group is emptied, to free its memory."""
    if isinstance(group, Spilled):
        return group
    whole = group[0] if len(group) == 1 else joined(group)
    group.clear()
    return whole


def joined(chunks: list[Chunk]) -> Chunk:
    """All states in one chunk."""
    ends = np.cumsum([0, *(int(c.offsets[-1]) for c in chunks)])
    offsets = [c.offsets[:-1] + end for c, end in zip(chunks, ends, strict=False)]
    return Chunk(
        np.concatenate([np.zeros(0, np.int64), *(c.rows for c in chunks)]),
        np.concatenate([*offsets, ends[-1:]]),
    )


@dataclass
class Links:
    """Each state's number of children, and its position among its parent's successors.

    The states are in breadth-first order.
    """

    first: int = 0
    children: list[Positions | OnDisk] = field(default_factory=list)
    positions: list[Positions | OnDisk] = field(default_factory=list)

    def path(self, state: int) -> tuple[int, ...]:
        """The number of the first state, then the position of each step up to this state."""
        steps: list[int] = []
        bounds = np.cumsum([0, *(len(p) for p in self.positions)])
        sums = np.cumsum([0, *(int(np.asarray(c).sum(dtype=np.int64)) for c in self.children)])
        starts = np.cumsum([0, *(len(c) for c in self.children)])
        while state >= self.first:
            child = state - self.first
            part = int(np.searchsorted(bounds, child, "right")) - 1
            steps.append(int(np.asarray(self.positions[part])[child - bounds[part]]))
            block = int(np.searchsorted(sums, child, "right")) - 1
            within = np.cumsum(np.asarray(self.children[block]), dtype=np.int64)
            state = int(starts[block] + np.searchsorted(within, child - sums[block], "right"))
        return (state, *reversed(steps))
