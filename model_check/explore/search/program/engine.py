"""What native search and random walks share: the compiled program, and the decoding of rows."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from functools import partial
from typing import Any
from weakref import WeakValueDictionary

import numpy as np
import numpy.typing as npt

from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.contract import ActionCoverage, NotCompilable, Options
from ionian.model_check.explore.common.time_limit import stop_with
from ionian.model_check.explore.native.compiling import kernel
from ionian.model_check.explore.native.compiling.compiler import Compiled
from ionian.model_check.explore.native.generating.emitter import SWITCHES
from ionian.model_check.explore.native.generating.layout import Layout
from ionian.model_check.explore.search import interpreter
from ionian.model_check.explore.search.program.codegen import Program
from ionian.model_check.explore.search.program.possible_deadlocks import MARK_WORDS
from ionian.model_check.explore.search.storing.table import Words
from ionian.model_check.shared.process.progress import doing
from ionian.model_check.shared.running.evaluation import well_typed
from ionian.model_check.shared.running.fairness import Fairness
from ionian.spec.language import IonianError, Protocol, State
from ionian.spec.language.errors import short_path

PROGRESS_SECONDS = 0.5
FIRST_SLICE = 16


@contextmanager
def generating() -> Iterator[None]:
    """Turn any failure to generate or compile code into NotCompilable.

    The interpreter then answers instead.
    """
    try:
        yield
    except (IonianError, MemoryError):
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
        self._mask_words = np.array(self.masks, np.int64)
        self.memory_limit = memory.limit_of(options.max_memory)
        self._notes = WeakValueDictionary[int, Words]()
        stop_with(partial(_stop, self._notes))

    def compile(self, loops: Callable[[], object]) -> None:
        """Run the loops once on empty input, so that the search begins with machine code."""
        with doing(f"compiling {self.protocol.ir.name}"), generating():
            loops()

    def _masks(self) -> tuple[int, ...]:
        """The bit masks of what is removed and what is wanted.

        They select the removed rules, then the wanted state properties, step properties and
        constraints. Each has the bit of its number in the program.
        """

        def mask(names: list[str], wanted: Callable[[str], bool]) -> int:
            return sum(1 << i for i, name in enumerate(names[:SWITCHES]) if wanted(name))

        chosen = self.options.properties
        return (
            mask(
                [rule for rule, _ in self.protocol.ir.rules], lambda r: r in self.protocol.without
            ),
            mask(self.program.state_names, lambda p: chosen is None or p in chosen)
            | self.options.deadlock << SWITCHES,
            mask(
                [p.name for p in self.program.action_properties],
                lambda p: chosen is None or p in chosen,
            ),
            mask(
                [c.name for c in self.program.constraints], lambda c: c in self.options.constraints
            ),
        )

    def notes_of_its_own(self) -> Words:
        """New notes for a worker."""
        marks = MARK_WORDS if self.program.doubtful else 0
        notes = padded(kernel.REMOVED_RULES + len(self.masks) + marks)
        self._notes[id(notes)] = notes
        return notes

    def tries_of_its_own(self) -> Words:
        """New counts of argument tuples for a worker, with room after them for `kernel.py`."""
        return padded(2 * len(self.actions) + 2)

    def clear(self, notes: Words) -> None:
        """Reset the notes before a run of the loops."""
        notes[:] = 0
        notes[kernel.REMOVED_RULES :][: len(self.masks)] = self._mask_words
        notes[[kernel.STEP_BAD, kernel.STATE_BAD]] = kernel.NONE

    def rows_of(self, states: Sequence[State]) -> tuple[Words, Words]:
        """The states' rows in one array, and their offsets (one more than states)."""
        if not all(well_typed(self.protocol, state) for state in states):
            raise NotCompilable("an initial state has a value outside the scope")
        rows = [self.layout.pack(s) for s in states]
        return np.array([w for r in rows for w in r], np.int64), np.cumsum(
            [0, *map(len, rows)], dtype=np.int64
        )

    def state_of(self, row: Words) -> State:
        """The state of a row."""
        return self.layout.unpack_state([int(x) for x in row])

    def bad(self, notes: Words) -> tuple[int, str] | None:
        """The place and the property of the first violation in the notes.

        A place has the step's position in its low 16 bits, and the parent above them. Steps come
        before states.
        """
        found: list[tuple[int, int, str]] = []
        if notes[kernel.STEP_BAD] != kernel.NONE:
            found.append(
                (
                    int(notes[kernel.STEP_BAD]) >> 24,
                    0,
                    self.program.step_names[notes[kernel.STEP_PROPERTY]],
                )
            )
        if notes[kernel.STATE_BAD] != kernel.NONE:
            found.append(
                (
                    int(notes[kernel.STATE_BAD]) >> 24,
                    1,
                    self.program.state_names[notes[kernel.STATE_PROPERTY]],
                )
            )
        if not found:
            return None
        where, _, name = min(found)
        return where, name

    def refuse_many_steps(self, notes: Words) -> None:
        """Raise ScopeError if a state has more steps than positions can number."""
        if notes[kernel.POSITION] > kernel.MAX_SUCCESSORS:
            raise NotCompilable(
                f"a state has more than {kernel.MAX_SUCCESSORS:,} enabled steps, "
                "the limit of the native engine"
            )

    def interpret(self, states: tuple[State, ...], depth: int) -> None:
        """Run the interpreter from some states.

        It raises SpecError at the first undefined expression.
        """
        plain = replace(
            self.options,
            start=states,
            max_depth=depth,
            symmetry=False,
            max_memory=None,
            progress=None,
        )
        if plain.cover:
            plain = replace(plain, eager=False, cover=False)
        interpreter.explore(self.protocol, plain)

    def undefined(self, notes: Words, state: State) -> IonianError:
        """The error for an undefined expression that CPython did not find."""
        place = self.program.places[int(notes[kernel.UNDEFINED]) - 1]
        if self.layout.tight:
            found = "the native engine cannot represent this value beyond the scope"
            return NotCompilable(f"{short_path(str(place))}: {found}")
        return NotCompilable(
            f"{short_path(str(place))}: undefined in the native engine, but not in CPython"
        )

    def witnesses(self, reached: Words) -> dict[str, int | None]:
        """The least depth at which each witness was reached, by name."""
        return {
            w.name: None if depth == kernel.NEVER else int(depth)
            for w, depth in zip(self.program.witnesses, reached, strict=True)
        }

    def left_scope(self, evaluated: Words) -> set[str]:
        """The actions that would have left the scope somewhere."""
        return {
            name
            for name, left in zip(self.actions, evaluated[len(self.actions) :], strict=False)
            if left
        }

    def coverage(self, evaluated: Words, enabled: Words, new: Words) -> dict[str, ActionCoverage]:
        """The counts of each action, by name."""
        return {
            name: ActionCoverage(int(evaluated[i]), int(enabled[i]), int(new[i]))
            for i, name in enumerate(self.actions)
        }


def _stop(of_workers: WeakValueDictionary[int, Words]) -> None:
    """Let compiled code return. The thread of the time limit calls this."""
    for reference in of_workers.valuerefs():
        if (notes := reference()) is not None:
            notes[kernel.UNDEFINED] = kernel.STOPPED


class BatchLimit:
    """The number of states that compiled code processes in one call.

    It has an upper limit, and is chosen so that a call takes about half a second.

    During a call, nothing handles Ctrl-C, progress or the memory limit. At a large scope, a single
    state may take a worker long.
    """

    def __init__(self, most: int) -> None:
        self.most, self.size = most, min(most, FIRST_SLICE)

    def took(self, states: int, seconds: float) -> None:
        """Choose the next number from the time of the last states.

        It grows at most fourfold, because the next states may take longer.
        """
        if states:
            self.size = max(
                1,
                min(self.most, 4 * self.size, int(states * PROGRESS_SECONDS / max(seconds, 1e-6))),
            )


class Batch:
    """Buffers for the successors of one or more states.

    They hold rows, offsets, hashes of the tails and origins. Fingerprints later replace the hashes.
    """

    def __init__(self, words: int, rows: int) -> None:
        self.cand = np.zeros(words, np.int64)
        self.cand_at = np.zeros(rows, np.int64)
        self.cand_tail = np.zeros(rows, np.uint64)
        self.cand_meta = np.zeros(rows, np.int64)

    def grow(self) -> None:
        """Double the room."""
        for name, old in vars(self).items():
            setattr(self, name, doubled(old))


def padded(size: int) -> Words:
    """Zeros that share no cache line with another worker's."""
    return np.zeros(size + 32, np.int64)[16 : 16 + size]


def doubled(array: npt.NDArray[Any]) -> npt.NDArray[Any]:
    """An array with the same contents and twice the room."""
    return np.concatenate([array, np.zeros_like(array)])
