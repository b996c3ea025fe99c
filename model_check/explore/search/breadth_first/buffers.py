"""The memory of one worker of a breadth-first search."""

import numpy as np

from ionian.model_check.explore.common.chunks import Chunk, Positions
from ionian.model_check.explore.native.records import Packed
from ionian.model_check.explore.search.program.arena import Arena
from ionian.model_check.explore.search.program.engine import Engine
from ionian.model_check.explore.search.program.possible_deadlocks import MARK_WORDS
from ionian.model_check.explore.search.program.search_kernel import Edge, Searcher
from ionian.model_check.explore.search.storing.table import Hashes, Table

RECENT = 65_536
"""The number of fingerprints that a worker remembers in a slice: more than it finds in one, and few
enough for a core's cache.
"""
STEPS, CANDIDATES, EDGES = 1 << 16, 1 << 19, 1 << 20
"""The first sizes of the buffers, which have 16 words for each row."""


class Buffers:
    """A `Searcher`, its arrays of other types than words, and the loops that work on them."""

    def __init__(self, engine: Engine) -> None:
        self.arena = arena = Arena()
        self.code, self._is_wide, self._has_edges = engine.code, engine.wide, engine.program.graph
        self.worker = worker = engine.new_worker(arena, Searcher)
        worker.enabled, worker.new = (arena.new_list(len(engine.actions)) for _ in range(2))
        worker.possible_deadlocks = arena.new_list(MARK_WORDS if engine.program.doubtful else 0)
        self.recent = self._new_fingerprints(RECENT)
        self._kept_words, self._scale = arena.size, 1
        self._allocate()

    def _new_fingerprints(self, count: int) -> Hashes:
        return np.zeros(3 * count, np.uint32) if self._is_wide else np.zeros(count, np.uint64)

    def _allocate(self) -> None:
        arena, worker = self.arena, self.worker
        steps, candidates = self._scale * STEPS, self._scale * CANDIDATES
        worker.edge_room = self._scale * EDGES if self._has_edges else 0
        arena.move(self._kept_words, 19 * (steps + candidates) + worker.edge_room * Edge.SIZE)
        arena.give_room(worker.steps, 16 * steps, steps)
        arena.give_room(worker.candidates, 16 * candidates, candidates)
        worker.edges = arena.new(Packed[Edge], worker.edge_room * Edge.SIZE)
        self.fingerprints = self._new_fingerprints(candidates)
        self.accepted = np.ones(candidates, np.bool_)
        self.positions = np.zeros(candidates, np.uint16)
        self.evaluated, self.seen = arena.view(worker.evaluated), arena.view(worker.seen)
        self.enabled, self.new = arena.view(worker.enabled), arena.view(worker.new)

    def grow(self) -> None:
        """Double the room, for states with very many successors. The buffers are empty then."""
        self._scale *= 2
        self._allocate()

    def _reset(self) -> None:
        worker = self.worker
        worker.clear()
        worker.candidate_count = worker.accepted_count = worker.edge_count = 0
        self.recent[:] = self.evaluated[:] = self.enabled[:] = self.new[:] = 0
        self.arena.view(worker.possible_deadlocks)[:] = 0

    def enter(self, states: Chunk, table: Table) -> None:
        """Make initial states the candidates, and accept those that are new in a table."""
        candidates = self.worker.candidates
        while states.count >= candidates.row_room or len(states.rows) > candidates.word_room:
            self.grow()
        self._reset()
        self.arena.fill(candidates, states.rows, states.offsets)
        self.worker.candidate_count = states.count
        self.code.enter(self.arena.words, self.worker.address, self.accepted, *table.arguments)

    def expand(
        self, chunk: Chunk, low: int, high: int, table: Table, is_mostly_new: bool = False
    ) -> None:
        """Phase 1 for the states low..high-1."""
        self._reset()
        self.worker.is_mostly_new = is_mostly_new
        parents = chunk.rows, chunk.offsets, low, high
        fingerprints = self.fingerprints, self.recent, *table.arguments
        self.code.expand(self.arena.words, self.worker.address, *parents, *fingerprints)
        self.accepted[: self.worker.candidate_count] = True

    def claim(self, shard: int, table: Table) -> None:
        """Phase 2 for the candidates of one shard. Other threads may claim other shards."""
        count = self.worker.candidate_count
        self.code.claim(self.fingerprints, self.accepted, count, shard, *table.arguments)

    def absorb(self, low: int, high: int) -> tuple[Positions, Chunk]:
        """Phase 3. Returns the number of children of the parents low..high-1, and the children."""
        arena, worker, children = self.arena, self.worker, np.zeros(high - low, np.uint16)
        self.code.absorb(arena.words, worker.address, self.accepted, low, children, self.positions)
        starts = arena.view(worker.candidates.starts, worker.accepted_count + 1).copy()
        return children, Chunk(arena.view(worker.candidates.words, starts[-1]).copy(), starts)
