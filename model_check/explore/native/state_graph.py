"""The native engine's way to make the graph for liveness (`model_check/explore/liveness/graph.py`): the same graph as the interpreter's."""

from __future__ import annotations

import time
from collections.abc import Callable

import numpy as np
import numpy.typing as npt

from model_check.behaviour.endless import instances
from model_check.behaviour.evaluation import guarded
from model_check.behaviour.fairness import Fairness
from model_check.explore import memory
from model_check.explore.contract import Options, Progress
from model_check.explore.liveness.graph import Graph, Numbers, temporal
from model_check.explore.native import kernel
from model_check.explore.native.chunks import SLICE, Chunk
from model_check.explore.native.engine import PROGRESS_SECONDS, BatchLimit, Engine, Prints, Table, doubled
from model_check.explore.native.explorer import RECENT, Buffers
from spec.language import Protocol, State


def native_graph(protocol: Protocol, fairness: Fairness, options: Options, limit_time: Callable[[], None] = lambda: None) -> Graph:
    """The graph, made by compiled code. Raises Stopped at the limit of memory, and SpecError if an expression has no value."""
    return _Maker(protocol, fairness, options).run(limit_time)


class _Maker(Engine):
    """Makes one graph, level by level."""

    def __init__(self, protocol: Protocol, fairness: Fairness, options: Options) -> None:
        super().__init__(protocol, Options(properties=(), max_memory=options.max_memory), fairness)
        self.progress, self.began = options.progress, time.perf_counter()
        self.told = self.began
        self.buffers = Buffers(self.notes_of_its_own(), self.tries_of_its_own(), len(self.actions), 0)
        self.edge_source, self.edge_label = np.zeros(1 << 20, np.int32), np.zeros(1 << 20, np.int32)
        self.edge_print = np.zeros(1 << 20, np.uint64)
        self.prints: list[Prints] = []
        self.instances = instances(protocol, *temporal(protocol))
        self.truths: list[npt.NDArray[np.uint8]] = []
        self.edges: list[tuple[Numbers, Prints, Numbers]] = []
        self.limits = [np.zeros((0, 2), np.int64)]
        self.table = Table(1, self.code)
        self.batch_limit = BatchLimit(SLICE)

    def _spread(self, chunk: Chunk, low: int, high: int) -> None:
        b = self.buffers
        self.clear(b.notes)
        b.recent[:RECENT] = 0
        self.code.spread(
            chunk.rows, chunk.offsets, low, high, b.cand, b.cand_at, b.cand_tail, b.cand_meta, b.found, b.found_at, b.found_print, b.found_meta, b.recent,
            self.table.prints, 1, self.table.shard_size, b.notes, b.evaluated, b.saved, self.edge_source, self.edge_print, self.edge_label,
        )  # fmt: skip

    def _judge(self, chunk: Chunk) -> None:
        truth = np.zeros((chunk.count, len(self.instances)), np.uint8)
        self.clear(self.buffers.notes)
        self.code.judge(chunk.rows, chunk.offsets, chunk.count, truth.reshape(-1), self.buffers.notes)
        if self.buffers.notes[kernel.UNDEFINED]:
            # The interpreter evaluates the same predicates in the same order, and words the error.
            k = self.buffers.notes[kernel.NEXT_PARENT]
            state = self.state_of(chunk.rows[chunk.offsets[k] : chunk.offsets[k + 1]])
            for instance in self.instances:
                instance.truth(state)
            raise self.undefined(self.buffers.notes, state)
        self.truths.append(truth)

    def run(self, limit_time: Callable[[], None]) -> Graph:
        """Make the whole graph."""
        with guarded(self.protocol, "init", None):
            initial = list(dict.fromkeys(self.protocol.initial_states()))
        rows, offsets = self.rows_of(initial)
        b, first = self.buffers, Chunk(rows, offsets)
        self.table.room_for(first.count, lambda work: work(0))
        accepted, meta = np.ones(first.count, np.bool_), np.zeros(first.count, np.int64)
        self.code.enter(rows, offsets, first.count, self.table.prints, 1, self.table.shard_size, accepted, meta)
        self.prints.append(np.array([self._print(s) for s in initial], np.uint64))
        self.table.count = first.count
        self._judge(first)
        level, done = [first], 0
        while level:
            following: list[Chunk] = []
            for chunk in level:
                low = 0
                while low < chunk.count:
                    began = time.perf_counter()
                    self.table.room_for(len(b.found_print), lambda work: work(0))
                    self._spread(chunk, low, min(chunk.count, low + self.batch_limit.size))
                    reached = int(b.notes[kernel.NEXT_PARENT])
                    self._take(chunk, following, done)
                    if reached == low:
                        self._grow()
                    self.batch_limit.took(reached - low, time.perf_counter() - began)
                    low = reached
                    limit_time()
                    self._look(len(self.prints))
                done += chunk.count
            level = following
        return self._graph(first.count)

    def _take(self, chunk: Chunk, following: list[Chunk], done: int) -> None:
        """Keep what a slice has found: new states, and steps. `done` is the number of states before the chunk."""
        b = self.buffers
        if b.notes[kernel.UNDEFINED]:
            parent = int(b.notes[kernel.NEXT_PARENT])
            for state in range(parent + 1):
                self.interpret((self.state_of(chunk.rows[chunk.offsets[state] : chunk.offsets[state + 1]]),), 1)
            raise self.undefined(b.notes, self.state_of(chunk.rows[chunk.offsets[parent] : chunk.offsets[parent + 1]]))
        self.refuse_many_steps(b.notes)
        found, edges = int(b.notes[kernel.FOUND]), int(b.notes[kernel.GENERATED])
        if found:
            following.append(Chunk(b.found[: b.found_at[found]].copy(), b.found_at[: found + 1].copy()))
            self.prints.append(b.found_print[:found].copy())
            self.table.count += found
            self._judge(following[-1])
        sources, marks, labels = self.edge_source[:edges] + done, self.edge_print[:edges].copy(), self.edge_label[:edges].copy()
        if (beyond := marks == 0).any():
            self.limits.append(np.stack([sources[beyond], labels[beyond]], 1))
            sources, marks, labels = sources[~beyond], marks[~beyond], labels[~beyond]
        self.edges.append((sources, marks, labels))

    def _grow(self) -> None:
        self.buffers.grow()
        self.edge_source, self.edge_print, self.edge_label = doubled(self.edge_source), doubled(self.edge_print), doubled(self.edge_label)

    def _look(self, depth: int) -> None:
        """Report progress, and check the memory limit."""
        now = time.perf_counter()
        if now - self.told < PROGRESS_SECONDS:
            return
        self.told = now
        steps = sum(len(source) for source, _, _ in self.edges)
        held = memory.held()
        # At the end, joining the steps takes as much room again, and the search needs some for each state.
        memory.end_above(self.memory_limit, held + 16 * steps + 128 * self.table.count)
        if self.progress is not None:
            self.progress(Progress(depth, self.table.count, steps, now - self.began, held, 0, "liveness"))

    def _graph(self, starts: int) -> Graph:
        prints = np.concatenate(self.prints)
        pairs = np.zeros(6 * len(prints), np.uint64)
        self.code.number_states(prints, pairs)
        end = sum(len(marks) for _, marks, _ in self.edges)
        sources, targets, labels = np.empty((3, end), np.int32)
        while self.edges:
            start = end - len(self.edges[-1][0])
            sources[start:end], marks, labels[start:end] = self.edges.pop()
            self.code.number_targets(pairs, marks, targets[start:end])
            end = start
        limits, truth = np.concatenate(self.limits), np.concatenate(self.truths)
        return Graph(starts, sources, targets, labels, limits, truth, lambda number, state: self._print(state) == prints[number], self.code)

    def _print(self, state: State) -> int:
        """The fingerprint of a state."""
        row = np.array(self.layout.pack(state), np.int64)
        fixed = self.layout.fixed_words
        b = self.buffers
        b.found_print[0] = 0
        self.code.mark(row, len(row) - fixed, b.found_print)
        return int(b.found_print[0])
