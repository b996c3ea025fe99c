"""What native search and random walks share: the compiled program, and the decoding of rows."""

import itertools
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from functools import partial
from weakref import WeakValueDictionary

import numpy as np

from ionian.language.errors import short_path
from ionian.model_check.explore.common import effort, memory
from ionian.model_check.explore.common.chunks import Words
from ionian.model_check.explore.common.contract import ActionCoverage, NotCompilable, Options
from ionian.model_check.explore.common.method import Method
from ionian.model_check.explore.native.compiling import kernel
from ionian.model_check.explore.native.compiling.compiler import Compiled
from ionian.model_check.explore.native.generating.emitter import SWITCHES
from ionian.model_check.explore.native.generating.layout import Layout
from ionian.model_check.explore.search import interpreter
from ionian.model_check.explore.search.program.arena import Arena
from ionian.model_check.explore.search.program.codegen import Program
from ionian.model_check.explore.search.program.workspace import Workspace
from ionian.model_check.shared.running.evaluation import guarded, well_typed
from ionian.model_check.shared.running.fairness import Fairness
from ionian.platforms.progress import doing
from ionian.platforms.time_limit import stop_with
from ionian.spec.language import IonianError, Protocol, State

PROGRESS_SECONDS = 0.5
FIRST_SLICE = 16


@contextmanager
def generating() -> Iterator[None]:
    """Turn any failure to generate or compile code into NotCompilable.

    The interpreter then answers instead.
    """
    try:
        yield
    except IonianError, MemoryError:
        raise
    except Exception as error:
        raise NotCompilable(
            f"the native engine cannot compile this spec ({type(error).__name__})"
        ) from error


class Engine:
    """A protocol with its compiled program.

    Raises ScopeError if the scope does not fit the layout.
    """

    wide = False
    """Whether fingerprints have 96 bits."""
    program_class = Program

    def __init__(
        self, protocol: Protocol, options: Options, fairness: Fairness | None = None
    ) -> None:
        self.protocol, self.options = protocol, options
        with generating():
            # The rows of a search that an earlier release has saved have no headroom.
            coded = dict(protocol.context.sizes) if options.as_written and options.save else {}
            self.layout = Layout(protocol, coded=coded)
            self.program = self.program_class(self.layout, options, self.wide, fairness)
            self.code = Compiled(self.program.source)
        self.actions = [a.name for a in protocol.ir.actions]
        self.masks = (*self._masks(), *self.program.statuses)
        self.first_notes = np.zeros(kernel.REMOVED_RULES + len(self.masks), np.int64)
        """The words with which each worker's `Notes` begin."""
        self.first_notes[kernel.REMOVED_RULES :] = self.masks
        self.memory_limit = memory.limit_of(options.max_memory)
        self._workers = WeakValueDictionary[int, Workspace]()
        stop_with(partial(_stop, self._workers))

    def compile(self, loops: Callable[[], object]) -> None:
        """Run the loops once on empty input, so that the search begins with machine code."""
        with doing(f"compiling {self.protocol.ir.name}"), generating():
            loops()

    def _masks(self) -> tuple[int, ...]:
        """The bit masks of what is removed and what is wanted.

        They select the removed rules, then the wanted state properties, step properties and
        constraints. Each has the bit of its number in the program.
        """

        def mask(names: Sequence[str], wanted: Collection[str] | None) -> int:
            first = enumerate(names[:SWITCHES])
            return sum(1 << i for i, name in first if wanted is None or name in wanted)

        program, options = self.program, self.options
        return (
            mask([rule for rule, _ in self.protocol.ir.rules], self.protocol.without),
            mask(program.state_names, options.properties) | options.deadlock << SWITCHES,
            mask([p.name for p in program.action_properties], options.properties),
            mask([c.name for c in program.constraints], options.constraints),
        )

    def new_worker[W: Workspace](self, arena: Arena, kind: type[W]) -> W:
        """A record with the fields of a `Workspace` set, except for `steps`.

        The time limit stops its loops for as long as the caller keeps the result.
        """
        worker, size = arena.new(kind), len(self.first_notes)
        worker.notes = arena.new(kernel.Notes, size - kernel.Notes.SIZE)
        arena.view(worker.notes.array, size)[:] = self.first_notes
        worker.notes.size = size
        worker.evaluated = arena.new_list(self.evaluated_size)
        worker.evaluated_before = arena.new_list(self.evaluated_size)
        worker.seen = arena.new_list(len(self.program.witnesses))
        worker.clear()
        self._workers[id(worker)] = worker
        return worker

    @property
    def evaluated_size(self) -> int:
        """The length of `Workspace.evaluated`."""
        return 2 * len(self.actions) + 2

    def initial_states(self) -> Sequence[State]:
        """The states at which the search begins."""
        if self.options.start is not None:
            return self.options.start
        with guarded(self.protocol, "init", None):
            return self.protocol.initial_states()

    def rows_of(self, states: Sequence[State]) -> tuple[Words, Words]:
        """The states' rows in one array, and their offsets (one more than states)."""
        if not all(well_typed(self.protocol, state) for state in states):
            raise NotCompilable("an initial state has a value outside the scope")
        rows = [self.layout.pack(s) for s in states]
        offsets = np.cumsum([0, *map(len, rows)], dtype=np.int64)
        return np.array([word for row in rows for word in row], np.int64), offsets

    def state_of(self, row: Words) -> State:
        """The state of a row."""
        return self.layout.unpack_state(row.tolist())

    def bad(self, worker: Workspace) -> tuple[int, str] | None:
        """The place and the property of a worker's first violation.

        A place has the step's position in its low 16 bits, and the parent above them. Steps come
        before states.
        """
        kinds = (
            (worker.bad_step, self.program.step_names),
            (worker.bad_state, self.program.state_names),
        )
        violations = [
            (failure.origin >> 24, names[failure.number])
            for failure, names in kinds
            if failure.origin != kernel.NONE
        ]
        return min(violations, key=lambda violation: violation[0], default=None)

    def refuse_many_steps(self, worker: Workspace) -> None:
        """Raise NotCompilable if a state has more steps than positions can number."""
        if worker.notes.position > kernel.MAX_SUCCESSORS:
            raise NotCompilable(
                f"a state has more than {kernel.MAX_SUCCESSORS:,} enabled steps, "
                "the limit of the native engine"
            )

    def interpret(self, states: tuple[State, ...], depth: int) -> None:
        """Run the interpreter from some states.

        It raises SpecError at the first undefined expression.
        """
        unlimited = replace(self.options, max_memory=None, progress=None)
        plain = replace(unlimited, start=states, max_depth=depth, symmetry=False)
        if plain.cover:
            plain = plain.at(Method.STATES)
        with effort.only(()):
            interpreter.explore(self.protocol, plain)

    def undefined(self, number: int) -> IonianError:
        """The error for the expression in `Notes.undefined`, if CPython finds it defined."""
        place = self.program.places[number - 1]
        reason = "undefined in the native engine, but not in CPython"
        if self.layout.tight:
            reason = "the native engine cannot represent this value beyond the scope"
        return NotCompilable(f"{short_path(str(place))}: {reason}")

    def witnesses(self, reached: Words) -> dict[str, int | None]:
        """The least depth at which each witness was reached, by name."""
        return {
            w.name: None if depth == kernel.NEVER else int(depth)
            for w, depth in zip(self.program.witnesses, reached, strict=True)
        }

    def left_scope(self, evaluated: Words) -> set[str]:
        """The actions that would have left the scope somewhere."""
        return set(itertools.compress(self.actions, evaluated[len(self.actions) :]))

    def coverage(self, evaluated: Words, enabled: Words, new: Words) -> dict[str, ActionCoverage]:
        """The counts of each action, by name."""
        return {
            name: ActionCoverage(int(evaluated[i]), int(enabled[i]), int(new[i]))
            for i, name in enumerate(self.actions)
        }


def _stop(workers: WeakValueDictionary[int, Workspace]) -> None:
    """Let compiled code return. The thread of the time limit calls this."""
    for reference in workers.valuerefs():
        if (worker := reference()) is not None:
            worker.notes.undefined = kernel.STOPPED


class BatchLimit:
    """The number of states that compiled code processes in one call.

    It has an upper limit, and is chosen so that a call takes about half a second.

    During a call, nothing handles Ctrl-C, progress or the memory limit. At a large scope, a single
    state may take a worker long.
    """

    def __init__(self, max_size: int) -> None:
        self.max_size, self.size = max_size, min(max_size, FIRST_SLICE)

    def took(self, states: int, seconds: float) -> None:
        """Choose the next number from the time of the last states.

        It grows at most fourfold, because the next states may take longer.
        """
        if states:
            in_time = int(states * PROGRESS_SECONDS / max(seconds, 1e-6))
            self.size = max(1, min(self.max_size, 4 * self.size, in_time))
