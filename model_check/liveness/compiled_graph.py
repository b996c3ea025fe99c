"""A native search that also keeps the graph for liveness.

The graph is the same as the interpreter's (`model_check/liveness/graph.py`).
"""

import numpy as np
import numpy.typing as npt

from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.chunks import Chunk, Positions, Words
from ionian.model_check.explore.common.contract import NotCompilable, Options
from ionian.model_check.explore.common.temporal import temporal
from ionian.model_check.explore.native.compiling import kernel
from ionian.model_check.explore.native.generating.layout import Layout
from ionian.model_check.explore.search.breadth_first.buffers import Buffers
from ionian.model_check.explore.search.breadth_first.explorer import Explorer
from ionian.model_check.explore.search.program.arena import Arena
from ionian.model_check.explore.search.program.codegen import Program
from ionian.model_check.explore.search.program.engine import generating
from ionian.model_check.explore.search.program.search_kernel import Edge
from ionian.model_check.explore.search.program.workspace import Workspace
from ionian.model_check.explore.search.storing.table import Hashes
from ionian.model_check.liveness import cycles, graph_kernel
from ionian.model_check.liveness.graph import Graph
from ionian.model_check.shared.running.fairness import Fairness
from ionian.model_check.shared.running.lassos import instances
from ionian.spec.language import Protocol, State


class _GraphProgram(Program):
    libraries = (cycles, *Program.libraries)
    loops = (*Program.loops, graph_kernel)


def graph_source(protocol: Protocol, options: Options) -> str:
    """The text of the program of a `GraphExplorer`."""
    fairness = Fairness(protocol, options.unfair)
    return _GraphProgram(Layout(protocol), options, fairness=fairness).source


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
        self._arena = Arena()
        self._describer = self.new_worker(self._arena, Workspace)
        self.instances = instances(protocol, *temporal(protocol))
        self.states: list[tuple[Hashes, npt.NDArray[np.uint8]]] = []
        self.edges: list[tuple[Words, int]] = []
        """The steps of each slice, with the number of the first state of its chunk."""
        self.edge_count = 0
        self.needed = 0
        """If the graph was given up: the memory that it would have needed, in bytes."""
        self.without_value: tuple[int, State] | None = None
        """The first expression of a predicate that is undefined, and the state."""

    def enter(self) -> None:
        """Also keep the initial states."""
        super().enter()
        self.states.append(self._describe(self.frontier[0].load()))

    def keep(self, b: Buffers, children: Positions, new: Chunk | None) -> None:
        """Also keep the steps and the new states of a slice."""
        super().keep(b, children, new)
        if not self.needed:
            edges = b.arena.view(b.worker.edges, b.worker.edge_count * Edge.SIZE)
            self.edges.append((edges.copy(), self.base))
            self.edge_count += b.worker.edge_count
            self.states += [] if new is None else [self._describe(new)]

    def _describe(self, chunk: Chunk) -> tuple[Hashes, npt.NDArray[np.uint8]]:
        """The fingerprints of some states, and their rows of `Graph.truth`."""
        hashes = np.zeros(chunk.count, np.uint64)
        truth = np.zeros((chunk.count, len(self.instances)), np.uint8)
        worker, states = self._describer, (chunk.rows, chunk.offsets)
        worker.clear()
        with generating():
            self.code.describe(self._arena.words, worker.address, *states, hashes, truth.ravel())
        if worker.notes.undefined and self.without_value is None:
            state = self.state_of(chunk.row(worker.next_parent))
            self.without_value = worker.notes.undefined, state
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
        for_graph = 0 if self.needed else 16 * self.edge_count + 128 * self.table.count
        return super().reserve() + for_graph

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
            raise self.undefined(self.without_value[0])
        hashes, truth = map(np.concatenate, zip(*self.states, strict=True))
        pairs = np.zeros(6 * len(hashes), np.uint64)
        self.code.number_states(hashes, pairs)
        steps = np.empty((3, self.edge_count), np.int32)
        front, left = 0, self.edge_count
        while self.edges:
            words, base = self.edges.pop(0)
            front = self.code.number_edges(words, base, pairs, *steps, front, front + left)
            left -= len(words) // Edge.SIZE
        (sources, targets, labels), limits = steps[:, :front], steps[::2, front:].T

        def is_state(number: int, state: State) -> bool:
            return bool(self._describe(Chunk(*self.rows_of([state])))[0] == hashes[number])

        return Graph(self.links.first, sources, targets, labels, limits, truth, is_state, self.code)
