"""One worker's part of a search. It is independent of the network and the other workers."""

import platform
import time
from collections.abc import Sequence
from dataclasses import dataclass, field
from itertools import chain
from pathlib import Path

import numpy as np
import numpy.typing as npt

from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.chunks import (
    FINGERPRINT,
    Chunk,
    Fingerprints,
    Links,
    Spilled,
    Words,
)
from ionian.model_check.explore.common.contract import Options, Outcome
from ionian.model_check.explore.saved.folder import Draft, File
from ionian.model_check.explore.search.boxes.store import BoxEngine
from ionian.model_check.explore.search.breadth_first.delayed_duplicates import (
    DelayedExplorer,
    digest,
)
from ionian.model_check.explore.search.storing.visited import BLOOM_BYTES, Visited, owners_of
from ionian.spec.language import IonianError, Protocol

type Bits = npt.NDArray[np.uint8]

_RECENT = 1 << 20
"""The number of fingerprints that a worker remembers of what it found, so that it does not send
them twice.
"""
_TURN = 5.0
"""A worker that expands reports back after about this time, in seconds."""
_EXCHANGE_BYTES = 34
"""What `send` and `claim` need for each state found."""


@dataclass
class Turn:
    """How far a worker has come in its part of a level, and any error that ended its work."""

    left: int
    generated: int
    memory: int
    error: IonianError | None


@dataclass
class Share:
    """What a part adds to the search in one level.

    `violated` numbers states within the part. The links are in `files`, if the search is saved.
    """

    outcome: Outcome
    totals: dict[str, Words]
    violated: tuple[str, int, tuple[int, ...]] | None
    links: Links = field(default_factory=Links)
    files: tuple[File, ...] = ()
    sample: list[Words] = field(default_factory=list)


def versions(explorer: DelayedExplorer | BoxEngine) -> dict[str, str]:
    """What all machines of a search must agree on.

    Ionian is compared by the text of its explorers, because two clones may have one version number.
    """
    sources = sorted(Path(__file__).parents[2].rglob("*.py"))
    return {
        "Python": ".".join(platform.python_version_tuple()[:2]),
        "Ionian": digest(source.read_bytes() for source in sources),
        "the spec": explorer.program_digest(),
    }


def demand_versions(explorer: DelayedExplorer | BoxEngine, expected: dict[str, str]) -> None:
    """Raise IonianError if this machine has other `versions`."""
    worker = f"the worker on {platform.node()}"
    for name, version in versions(explorer).items():
        if version != expected[name]:
            raise IonianError(
                f"{worker} has another version of {name}: {version}, not {expected[name]}; "
                "install the same one on all machines"
            )


class Part(DelayedExplorer):
    """The contiguous part `number` of each level, and the fingerprints that it owns.

    `table` only holds what this part has found lately.
    """

    def __init__(self, protocol: Protocol, options: Options, number: int, parts: int) -> None:
        super().__init__(protocol, options)
        self.number, self.parts = number, parts
        self.error: IonianError | None = None
        self.claimed: list[Fingerprints] = []

    def check(self, expected: dict[str, str]) -> None:
        """Raise IonianError if this worker cannot take part."""
        demand_versions(self, expected)
        if self.options.save and not self.options.save.about.exists():
            raise IonianError(
                f"the worker on {platform.node()} does not see {self.options.save.folder}; "
                "name a folder that all machines share"
            )

    def begin(
        self, frontier: list[Chunk | Spilled], first: Fingerprints, sealed: list[File]
    ) -> None:
        """Take over a part of a level, and the fingerprints that this worker owns.

        These come from the initial states and from the checkpoints.
        """
        self.frontier, self.first, self.sealed = (
            frontier,
            first[owners_of(first, self.parts) == self.number],
            sealed,
        )
        self._fill_table(0)

    def _fill_table(self, coming: int) -> None:
        self.own = Visited(1, self.code, self.number, self.parts)
        self.own.recall(self.sealed, self.memory_limit, coming)
        self.own.add(self.first)

    def reserve(self) -> int:
        """Also count the exchange at the end of the level."""
        return super().reserve() + _EXCHANGE_BYTES * self.outcome.distinct_states

    def make_room(self, needed: int) -> None:
        """Evict the oldest fingerprints, if they are on disk."""
        if self.sealed:
            self._fill_table(0)
            needed = memory.held() + self.reserve() + self.memory_limit // 20
        super().make_room(needed)

    def expand(self, depth: int) -> Turn:
        """Expand states of this part of the level at a depth, for one turn.

        An error is deferred, because an earlier part may find an earlier one.
        """
        self.outcome.depth, end = depth, time.monotonic() + _TURN
        while self.frontier:
            if self.table.count > _RECENT:
                self.table.hashes[:], self.table.count = 0, 0
            chunk, most = self.frontier.pop(0).load(), self.batch_limit.size
            if chunk.count > most:
                self.frontier.insert(0, chunk.between(most, chunk.count))
                chunk = chunk.between(0, most)
            try:
                self.consume(chunk)
            except IonianError as error:
                self.error, self.frontier = error, []
            if time.monotonic() > end:
                break
        return Turn(
            sum(chunk.count for chunk in self.frontier),
            self.outcome.generated_states,
            memory.held(),
            self.error,
        )

    def send(self) -> list[Fingerprints]:
        """The fingerprints found, for each owner, in order."""
        fingerprints = np.concatenate([np.zeros(0, FINGERPRINT), *self.fingerprints()])
        self.owners = owners_of(fingerprints, self.parts)
        ends = np.cumsum(np.bincount(self.owners, minlength=self.parts))
        return np.split(fingerprints.take(np.argsort(self.owners, kind="stable")), ends[:-1])

    def claim(self, *batches: Fingerprints) -> list[Bits]:
        """Enter fingerprints that this worker owns, in this order.

        Returns for each batch which of them were known.
        """
        count = sum(map(len, batches))

        def needed() -> int:
            return (
                memory.held()
                + self.own.growth_for(count)
                + (2 * FINGERPRINT.itemsize + BLOOM_BYTES) * count
            )

        if self.sealed and needed() > self.memory_limit:
            self._fill_table(0)
        memory.end_above(self.memory_limit, needed())
        known = [self.own.add(batch) for batch in batches]
        if self.own.forgotten:
            old = self.own.look_back(batches, count)
            known = [marks | old.holds(batch) for batch, marks in zip(batches, known, strict=True)]
        if self.options.save:
            self.claimed = [batch[~marks] for batch, marks in zip(batches, known, strict=True)]
        return [np.packbits(marks) for marks in known]

    def absorb(self, *answers: Bits) -> None:
        """Drop the states that their owners know."""
        known, counts = (
            np.empty(len(self.owners), np.bool_),
            np.bincount(self.owners, minlength=self.parts),
        )
        known[np.argsort(self.owners, kind="stable")] = np.concatenate(
            [np.unpackbits(bits)[:count] for bits, count in zip(answers, counts, strict=True)]
        )
        self.take_out(
            np.split(
                known, np.cumsum([len(found.actions) for found in self.found], dtype=np.int64)
            )[:-1]
        )

    def finish(self, checkpoint: Path | None) -> Share:
        """Make the remaining states this part of the next level, and write them to a checkpoint.

        The statistics then begin at 0 again.
        """
        share = Share(self.outcome, self.totals, self.violated, sample=self.sample.picked)
        self.sample.picked = []
        if checkpoint is None:
            share.links = Links(
                0, [f.children for f in self.found], [f.positions for f in self.found]
            )
            self.end_level()
        else:
            draft = self.write_level(Draft(checkpoint, self.number, self.parts), self.claimed)
            self.end_level()
            share.files = draft.finished(self.frontier)
            self.sealed = [
                *self.sealed,
                *(file for file in share.files if file.kind == "fingerprints"),
            ]
        self.outcome, self.consumed, self.claimed = (
            Outcome(witnesses=dict(self.outcome.witnesses)),
            0,
            [],
        )
        self.totals = {name: np.zeros_like(total) for name, total in self.totals.items()}
        return share

    def give(self, cuts: Sequence[int]) -> list[list[Chunk]]:
        """Keep this worker's states after new cuts, and return those of each other worker.

        The cuts count from the first state of this part.
        """
        given = dealt(self.frontier, cuts)
        self.frontier, given[self.number] = given[self.number], []
        return [[chunk.load() for chunk in chunks] for chunks in given]

    def take(self, *given: list[Chunk]) -> None:
        """Put the states of other workers before and after those that were kept."""
        self.frontier = [
            *chain(*given[: self.number]),
            *self.frontier,
            *chain(*given[self.number :]),
        ]


def dealt(chunks: Sequence[Chunk | Spilled], cuts: Sequence[int]) -> list[list[Chunk | Spilled]]:
    """The states between each cut and the next one.

    A chunk on disk stays there, unless a cut divides it.
    """
    parts: list[list[Chunk | Spilled]] = [[] for _ in cuts[1:]]
    first = 0
    for chunk in chunks:
        count = chunk.count
        for number, part in enumerate(parts):
            low, high = max(cuts[number] - first, 0), min(cuts[number + 1] - first, count)
            if low < high:
                part.append(chunk if high - low == count else chunk.load().between(low, high))
        first += count
    return parts
