"""A heap as Python sees it: describes the spec to the loops, calls them, and reads records."""

from __future__ import annotations

import functools
import itertools
import os
from collections.abc import Callable, Iterable, Iterator, Sequence

import numpy as np
import numpy.typing as npt

from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.native.compiling.compiler import (
    NUMBER,
    WORDS,
    Level,
    address_of,
    compile_ahead,
    compiled,
)
from ionian.model_check.explore.native.compiling.pages import reserved
from ionian.model_check.explore.prepare.reduction.locality import NotLocal
from ionian.model_check.explore.search.boxes.kernel import commands
from ionian.model_check.explore.search.boxes.kernel.commands import Command
from ionian.model_check.explore.search.boxes.kernel.heap import MOST_HEAP
from ionian.model_check.explore.search.boxes.kernel.records import (
    MOST_WORDS,
    UNDECIDED,
    Arena,
    At,
    Box,
    Failure,
    Item,
    Long,
    Vector,
)
from ionian.model_check.explore.search.boxes.program import BoxProgram, TestGroup
from ionian.model_check.explore.search.breadth_first.delayed_duplicates import digest
from ionian.model_check.explore.search.program.engine import Engine, generating
from ionian.model_check.explore.search.storing.table import Words
from ionian.model_check.shared.running.evaluation import guarded
from ionian.spec.language import Protocol, State

Rows = npt.NDArray[np.int32]
"""Boxes in the form that all heaps can read (`kernel/catalog.py`)."""
NO_ROWS: Rows = np.zeros(0, np.int32)
FIRST_CAPACITY = 8
_ANSWER = (WORDS, *[NUMBER] * 4)
_RUN = (WORDS, (NO_ROWS.dtype, True), *[NUMBER] * 4)
_SECONDS_PER_ANSWER = 0.3e-6


class ManyMessages(Exception):
    """A heap has no number left for a message. The work must be repeated in a wider one."""


@functools.cache
def loops(_mode: str | None) -> Callable[..., int]:
    """The compiled loops, for a value of IONIAN_PROGRAM. All searches of a process share them."""
    return compiled(commands.run)


class BoxEngine(Engine):
    """A protocol with its program, and the compiled loops. Raises NotLocal."""

    program_class = BoxProgram
    program: BoxProgram

    def __init__(self, protocol: Protocol, options: Options, level: Level = Level.QUICK) -> None:
        # The loops suit every spec, so they are compiled while this one is analyzed.
        self.loops = loops(os.environ.get("IONIAN_PROGRAM"))
        with generating():
            compile_ahead(self.loops, _RUN, level)
        super().__init__(protocol, options)
        with guarded(protocol, "init", None):
            self.first = options.start or tuple(protocol.initial_states())
        if not self.first:
            raise NotLocal("there is no initial state")
        self.base = self.rows_of(self.first)[0][: self.layout.fixed_words]
        with generating():
            compile_ahead(self.code.answer, _ANSWER, level)

    def await_code(self) -> None:
        """Wait for the compiler. Raises NotCompilable if it has failed."""
        self.compile(lambda: address_of(self.loops, _RUN, 0))
        self.compile(lambda: address_of(self.code.answer, _ANSWER, 0))

    @property
    def compile_seconds(self) -> float:
        """A clock that runs while the program or the loops are compiled."""
        return self.code.compile_seconds + getattr(self.loops, "compile_seconds", 0.0)

    def program_digest(self) -> str:
        """Differs between two searches if their steps or properties do."""
        return digest([self.program.source.encode(), repr(self.masks).encode()])

    def mask(self, names: frozenset[str]) -> list[int]:
        """The bits of some variables in a row."""
        found = self.layout.cover(names)
        return [found.get(word, 0) for word in range(self.layout.fixed_words)]

    def mask_of_node(self, node: int) -> list[int]:
        """The bits of a node's local state."""
        return self.layout.mask_of_key(self.program.locality.local, node)


class Heap:
    """The memory of one worker. `heap[address]` is a word."""

    def __init__(self, engine: BoxEngine, catalog_id: int, capacity: int) -> None:
        self.engine, self.nodes, self.capacity = engine, engine.program.nodes, capacity
        self.words = words = reserved(MOST_HEAP, Long.END)
        size = (len(words) - Long.END) // 2
        for arena, start in ((Arena.PERMANENT, Long.END), (Arena.PER_TASK, Long.END + size)):
            words[arena : arena + 3] = start, start, start + size // 3
        words[At.NODES], words[At.FIXED] = self.nodes, engine.layout.fixed_words
        words[At.CAPACITY], words[At.WIDTH], words[At.PERMITS] = capacity, 1, 1
        words[At.BOX_SIZE], words[At.CATALOG_ID] = Box.MESSAGES + 2 * capacity, catalog_id
        self._describe_rows()
        self._describe_tests()
        self.link()

    def __getitem__(self, address: int) -> int:
        return self.words.item(address)

    def link(self) -> None:
        """Point the loops to the program, which is optimized once it has been called often."""
        seconds, self.words[At.QUESTIONS] = self[At.QUESTIONS] * _SECONDS_PER_ANSWER, 0
        self.words[At.PROGRAM] = address_of(self.engine.code.answer, _ANSWER, seconds)

    def run(
        self, command: int, first: int = 0, second: int = 0, third: int = 0, rows: Rows = NO_ROWS
    ) -> int:
        """Run a `Command`. After an exception, the heap is unusable."""
        result = self.engine.loops(self.words, rows.ravel(), command, first, second, third)
        match self[At.FAILURE]:
            case 0:
                return int(result)
            case Failure.NO_MEMORY:
                raise MemoryError
            case Failure.MANY_MESSAGES if self.capacity < MOST_WORDS:
                raise ManyMessages
            case Failure.MANY_MESSAGES:
                raise NotLocal(f"there are more than {64 * MOST_WORDS:,} different messages")
        raise NotLocal("a box has too many local states")

    def new_list(self, items: Sequence[int] | Words) -> int:
        """The address of a new list."""
        at = self._allocate(1 + len(items)) + 1
        self.words[at + Item.COUNT], self.words[at : at + len(items)] = len(items), items
        return at

    def items(self, at: int, count: int | None = None) -> list[int]:
        """The contents of a list or a record, or a given number of words."""
        end = at + (self[at + Item.COUNT] if count is None else count)
        found: list[int] = self.words[at:end].tolist()
        return found

    def vector(self, at: int) -> Words:
        """The contents of a vector, until it grows."""
        return self.words[self[at + Vector.START] :][: self[at + Vector.COUNT]]

    def rows(self, vector: int) -> Rows:
        """A copy of the rows in a vector."""
        return self.vector(vector).astype(np.int32).reshape(-1, Box.SETS + self.nodes)

    def messages(self, at: int, width: int | None = None) -> int:
        """A set of messages, as the bits of one number."""
        words = self.words[at : at + (width or self.capacity)]
        return int.from_bytes(words.astype("<i8").tobytes(), "little")

    def label(self, label: int) -> tuple[int, int]:
        """The new shared value or 0, and the messages."""
        shared, *messages = self.items(label) if label else [0]
        return shared, sum(1 << message for message in messages)

    def sets(self, box: int) -> list[int]:
        """The set of each node."""
        return self.items(box + Box.SETS, self.nodes)

    def box_of(self, state: State) -> int:
        """A new box with one state."""
        row = self.engine.layout.pack(state)
        return self.run(Command.BOX_OF_STATE, self.new_list(row), len(row))

    def state_of(self, parts: Iterable[int], messages: int) -> State:
        """The state with a shared value, a local state of each node, and some messages."""
        values = (self.items(part, self.engine.layout.fixed_words) for part in parts)
        row = [sum(words) for words in zip(*values, strict=True)]
        for message in numbers_in(messages):
            if (word := self[Long.MESSAGES + message]) < 0:
                row[~word >> 6] |= 1 << (~word & 63)
            else:
                row.append(word)
        return self.engine.layout.unpack_state(row)

    def _allocate(self, count: int) -> int:
        self.words[Arena.PERMANENT + Arena.NEXT] += count
        return self[Arena.PERMANENT + Arena.NEXT] - count

    def _new_lists(self, lists: Iterable[Sequence[int]]) -> int:
        return self.new_list([self.new_list(items) for items in lists])

    def _describe_rows(self) -> None:
        engine, words, program = self.engine, self.words, self.engine.program
        locality, notes = program.locality, engine.notes_of_its_own()
        engine.clear(notes)
        words[At.NOTES] = self.new_list(notes)
        words[At.BASE] = self.new_list(engine.base & ~np.array(engine.mask(locality.sent)))
        words[At.MESSAGE_MASK] = self.new_list(engine.mask(locality.sent))
        words[At.SHARED_MASK] = self.new_list(engine.mask(locality.shared))
        words[At.NODE_MASKS] = self._new_lists(map(engine.mask_of_node, range(self.nodes)))
        words[At.ORDERS] = self._new_lists(list(itertools.chain(*o)) for o in program.orders)
        words[At.MESSAGE_IMAGES] = self._allocate(64 * self.capacity * len(program.orders))
        receipts = (owned.action for owned in locality.actions if owned.receives)
        words[At.HAS_SHARED_RECEIPTS] = any(map(locality.touches_shared, receipts))
        words[At.COUNTED_KINDS] = program.counted_kinds
        words[Long.MESSAGES + Item.COUNT] = 1 + len(locality.joint)

    def _describe_tests(self) -> None:
        words, program = self.words, self.engine.program
        receipts = itertools.chain(*program.reduction.receipts.values())
        cells = frozenset(name for receipt in receipts for name, _ in receipt.cells)
        wide = TestGroup(0, False, True, [p for t in program.tests if t.on_step for p in t.members])
        views = [cells, wide.view]  # STATUS_VIEW and STEP_VIEW

        def view(names: frozenset[str]) -> int:
            if names not in views:
                views.append(names)
            return views.index(names)

        words[At.WIDE_STEP_FLAGS] = wide.flags
        words[At.TESTS] = self._new_lists(
            (number, t.flags, view(t.view), t.nodes, t.reads_shared, t.on_step, t.reads_messages)
            for number, t in enumerate(program.tests)
        )
        joints = []
        for permit, owned in enumerate(program.locality.joint, 1):
            seen = view(owned.foreign)
            is_enabled = (
                -program.joint_group(permit),
                UNDECIDED,
                seen,
                self.nodes,
                True,
                False,
                False,
            )
            test = 0 if owned.owner else self.new_list(is_enabled)
            joints.append((permit, seen, owned.relaxed is not None, test))
        words[At.JOINTS] = self._new_lists(joints)
        words[At.VIEW_MASKS] = self._new_lists(map(self.engine.mask, views))


def numbers_in(bits: int) -> Iterator[int]:
    """The numbers of the bits that are set."""
    while bits:
        yield (bits & -bits).bit_length() - 1
        bits &= bits - 1
