"""A native search that also keeps the graph for liveness.

The graph is the same as the interpreter's (`model_check/liveness/graph.py`).
"""

from __future__ import annotations

import numpy as np
import numpy.typing as npt

from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.contract import NotCompilable, Options
from ionian.model_check.explore.common.temporal import temporal
from ionian.model_check.explore.native.compiling import kernel
from ionian.model_check.explore.search.breadth_first.buffers import Buffers
from ionian.model_check.explore.search.breadth_first.explorer import Explorer
from ionian.model_check.explore.search.program.codegen import Program
from ionian.model_check.explore.search.program.engine import generating
from ionian.model_check.explore.search.storing.chunks import Chunk, Positions
from ionian.model_check.explore.search.storing.table import Hashes, Words
from ionian.model_check.liveness import cycles
from ionian.model_check.liveness.graph import Graph
from ionian.model_check.shared.running.fairness import Fairness
from ionian.model_check.shared.running.lassos import instances
from ionian.spec.language import Protocol, State


class _GraphProgram(Program):
    libraries = (cycles, *Program.libraries)


class GraphExplorer(Explorer):
    """One search for safety and liveness.

    Safety comes first: an error in building the graph is raised by `graph`, not by `run`.
    """

    program_class = _GraphProgram

    def __init__(self, protocol: Protocol, options: Options, fairness: Fairness) -> None:
        if len(fairness.conditions) > kernel.MAX_SUCCESSORS:
            raise NotCompilable(
                f"there are more than {kernel.MAX_SUCCESSORS:,} fairness conditions, "
                "the limit of the native engine"
            )
        super().__init__(protocol, options, fairness)
        for b in self.buffers:
            b.edges = np.zeros(1 << 21, np.uint64)
        self.instances = instances(protocol, *temporal(protocol))
        self.states: list[tuple[Hashes, npt.NDArray[np.uint8]]] = []
        self.edges: list[tuple[Hashes, int]] = []
        """The steps of each slice, with the number of the first state of its chunk."""
        self.edge_count = 0
        self.needed = 0
        """If the graph was given up: the memory that it would have needed, in bytes."""
        self.without_value: tuple[Words, State] | None = None

    def enter(self) -> None:
        """Also keep the initial states."""
        super().enter()
        self.states.append(self._describe(self.frontier[0].load()))

    def keep(self, b: Buffers, children: Positions, found: Chunk | None) -> None:
        """Also keep the steps and the new states of a slice."""
        super().keep(b, children, found)
        if not self.needed:
            self.edges.append((b.edges[: b.notes[kernel.EDGES]].copy(), self.base))
            self.edge_count += int(b.notes[kernel.EDGES]) // 2
            self.states += [] if found is None else [self._describe(found)]

    def _describe(self, chunk: Chunk) -> tuple[Hashes, npt.NDArray[np.uint8]]:
        """The fingerprints of some states, and their rows of `Graph.truth`."""
        hashes, truth, notes = (
            np.zeros(chunk.count, np.uint64),
            np.zeros((chunk.count, len(self.instances)), np.uint8),
            self.notes_of_its_own(),
        )
        self.clear(notes)
        with generating():
            self.code.describe(chunk.rows, chunk.offsets, hashes, truth.reshape(-1), notes)
        if notes[kernel.UNDEFINED] and self.without_value is None:
            self.without_value = (
                notes,
                self.state_of(
                    chunk.between(notes[kernel.NEXT_PARENT], notes[kernel.NEXT_PARENT] + 1).rows
                ),
            )
        return hashes, truth

    def audit(self) -> None:
        """Also compare the predicates of the temporal properties."""
        probe = self.probe()

        def compare_truth(state: State, row: Words) -> None:
            _, truth = self._describe(Chunk(row, np.array([0, len(row)], np.int64)))
            probe.audit.compare_truth(state, truth[0].tolist())

        self.outcome.sample = probe.run(None if self.without_value else compare_truth)

    def reserve(self) -> int:
        """The memory to keep free, including that for the end of the search.

        Numbering the steps then takes as much room again, and the search for loops needs some for
        each state.
        """
        return super().reserve() + (
            0 if self.needed else 16 * self.edge_count + 128 * self.table.count
        )

    def make_room(self, needed: int) -> None:
        """Discard the graph, and continue to check safety alone."""
        self.needed, self.edges, self.states = needed, [], []
        super().make_room(memory.held() + self.reserve())

    def graph(self) -> Graph:
        """The graph of a completed search.

        Raises Stopped at the memory limit, and SpecError if a predicate is undefined.
        """
        memory.end_above(self.memory_limit, self.needed)
        if self.without_value is not None:
            # The interpreter evaluates the same predicates in the same order, and raises the error.
            for instance in self.instances:
                instance.truth(self.without_value[1])
            raise self.undefined(*self.without_value)
        hashes, truth = map(np.concatenate, zip(*self.states, strict=True))
        pairs = np.zeros(6 * len(hashes), np.uint64)
        self.code.number_states(hashes, pairs)
        steps, ends = np.empty((3, self.edge_count), np.int32), np.array([0, self.edge_count])
        while self.edges:
            self.code.number_edges(*self.edges.pop(0), pairs, *steps, ends)
        (sources, targets, labels), limits = steps[:, : ends[0]], steps[::2, ends[0] :].T

        def is_state(number: int, state: State) -> bool:
            return bool(self._describe(Chunk(*self.rows_of([state])))[0] == hashes[number])

        return Graph(self.links.first, sources, targets, labels, limits, truth, is_state, self.code)
