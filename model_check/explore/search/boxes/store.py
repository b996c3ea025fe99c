"""A heap as Python sees it: describes the spec to the loops, calls them, and reads records."""

import functools
import itertools
from collections.abc import Iterable, Iterator, Sequence
from typing import Any

import numpy as np
import numpy.typing as npt

from ionian.model_check.explore.common.chunks import Words
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.native.compiling.compiler import (
    NUMBER,
    WORDS,
    Level,
    address_of,
    compile_ahead,
    shared_loops,
)
from ionian.model_check.explore.native.compiling.kernel import Notes
from ionian.model_check.explore.native.compiling.pages import discard, new_heap
from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import Items, List
from ionian.model_check.explore.prepare.reduction.locality import NotLocal
from ionian.model_check.explore.search.boxes.kernel import commands
from ionian.model_check.explore.search.boxes.kernel.commands import Command
from ionian.model_check.explore.search.boxes.kernel.records import (
    MAX_WORDS,
    UNDECIDED,
    Box,
    BoxRow,
    Joint,
    Label,
    Local,
    Memory,
    Set,
    Shared,
    Task,
    Test,
)
from ionian.model_check.explore.search.boxes.program import BoxProgram, TestGroup
from ionian.model_check.explore.search.breadth_first.delayed_duplicates import digest
from ionian.model_check.explore.search.program.engine import Engine, generating
from ionian.model_check.explore.search.storing.heap import MAX_HEAP, Failure, Vector, as_array
from ionian.model_check.shared.running.evaluation import guarded
from ionian.spec.language import Protocol, State

type Rows = npt.NDArray[np.int32]
"""Boxes in the form that all heaps can read (`kernel/catalog.py`)."""
NO_ROWS: Rows = np.zeros(0, np.int32)
FIRST_CAPACITY = 8
_ANSWER = (WORDS, *[NUMBER] * 4)
_RUN = (WORDS, (NO_ROWS.dtype, True), *[NUMBER] * 4)
_SECONDS_PER_ANSWER = 0.3e-6


class ManyMessages(Exception):
    """A heap has no number left for a message. The work must be repeated in a wider one."""


class BoxEngine(Engine):
    """A protocol with its program, and the compiled loops. Raises NotLocal."""

    program_class = BoxProgram
    program: BoxProgram

    def __init__(self, protocol: Protocol, options: Options, level: Level = Level.QUICK) -> None:
        # The loops suit every spec, so they are compiled while this one is analyzed.
        self.loops = shared_loops(commands.run)
        with generating():
            compile_ahead(self.loops, _RUN, level)
        super().__init__(protocol, options)
        with guarded(protocol, "init", None):
            self.first = options.start or tuple(protocol.initial_states())
        if not self.first:
            raise NotLocal("there is no initial state")
        self.base = self.rows_of(self.first)[0][: self.layout.fixed_words]
        with generating():
            # The loops remember each answer, so only a long search repays better code for it.
            compile_ahead(self.code.answer, _ANSWER, Level.QUICK)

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


class Heap:
    """The memory of one worker."""

    def __init__(self, engine: BoxEngine, catalog_id: int, capacity: int) -> None:
        self.engine, self.nodes, self.capacity = engine, engine.program.nodes, capacity
        self.words, self.memory = new_heap(Memory, MAX_HEAP)
        memory, size = self.memory, (len(self.words) - Memory.SIZE) // 2
        for arena, start in (memory.permanent, Memory.SIZE), (memory.per_task, Memory.SIZE + size):
            arena.start, arena.next, arena.limit = start, start, start + size // 3
            arena.checked = memory.commit(start - Task.SIZE, start)
        memory.task = Task(memory, memory.per_task.start - Task.SIZE)
        memory.nodes, memory.fixed = self.nodes, engine.layout.fixed_words
        memory.capacity, memory.width, memory.permits = capacity, 1, 1
        memory.box_size, memory.catalog_id = Box.SIZE + 2 * capacity, catalog_id
        self._places_of_catalogs: dict[int, slice] = {}
        self._describe_rows()
        self._describe_tests()
        self.link()

    @property
    def message_words(self) -> list[int]:
        """The word of each message, by its number."""
        return self.items(self.memory.messages)

    def link(self) -> None:
        """Point the loops to the program, which is optimized once it has been called often."""
        seconds, self.memory.questions = self.memory.questions * _SECONDS_PER_ANSWER, 0
        self.memory.program = address_of(self.engine.code.answer, _ANSWER, seconds)

    def run(
        self, command: int, first: int = 0, second: int = 0, third: int = 0, rows: Rows = NO_ROWS
    ) -> int:
        """Run a `Command`. After an exception, the heap is unusable."""
        result = self.engine.loops(self.words, rows.ravel(), command, first, second, third)
        if self.memory.has_raised:
            raise MemoryError
        match self.memory.failure:
            case 0:
                return int(result)
            case Failure.NO_MEMORY:
                raise MemoryError
            case Failure.MANY_MESSAGES if self.capacity < MAX_WORDS:
                raise ManyMessages
            case Failure.MANY_MESSAGES:
                raise NotLocal(f"there are more than {64 * MAX_WORDS:,} different messages")
        raise NotLocal("a box has too many local states")

    def discard_old_copy(self, catalog_id: int) -> None:
        """A catalog moves as it grows, and its old copies would take more memory than itself."""
        catalog = self.memory.catalogs[catalog_id]
        place = slice(catalog.start.address, catalog.start.address + catalog.room)
        if (old := self._places_of_catalogs.get(catalog_id, place)) != place:
            discard(self.words[old])
        self._places_of_catalogs[catalog_id] = place

    def new_list(self, items: Sequence[Any] | Words) -> List[Any]:
        """A new list of numbers or records."""
        new = List[Any](self.memory, self.memory.permanent.new_list(List.HEADER, len(items)))
        as_array(new, len(items))[:] = list(map(int, items))
        return new

    def items(self, items: List[Word]) -> list[int]:
        """The numbers of a list."""
        numbers: list[int] = as_array(items, items.count).tolist()
        return numbers

    def vector(self, vector: Vector[Items[Word]]) -> Words:
        """The contents of a vector, until it grows."""
        return as_array(vector.start, vector.count)

    def rows(self, vector: Vector[Items[Word]]) -> Rows:
        """A copy of the rows in a vector."""
        return self.vector(vector).astype(np.int32).reshape(-1, BoxRow.SETS + self.nodes)

    def messages(self, bits: Items[Word], width: int | None = None) -> int:
        """A set of messages, as the bits of one number."""
        words = as_array(bits, width or self.capacity)
        return int.from_bytes(words.astype("<i8").tobytes(), "little")

    def label(self, label: Label) -> tuple[Shared | None, int]:
        """The new shared value, and the messages."""
        if not label:
            return None, 0
        return label.shared or None, sum(1 << message for message in self.items(label)[1:])

    def sets(self, box: Box) -> list[Set[Local]]:
        """The set of each node."""
        return list(box.sets[: self.nodes])

    def box_of(self, state: State) -> Box:
        """A new box with one state."""
        row = self.new_list(self.engine.layout.pack(state))
        return Box(self.memory, self.run(Command.BOX_OF_STATE, row.address))

    def state_of(self, parts: Iterable[List[Word]], messages: int) -> State:
        """The state with a shared value, a local state of each node, and some messages."""
        row = [sum(words) for words in zip(*map(self.items, parts), strict=True)][:-1]
        for message in numbers_in(messages):
            if (word := int(self.memory.messages[message])) < 0:
                row[~word >> 6] |= 1 << (~word & 63)
            else:
                row.append(word)
        return self.engine.layout.unpack_state(row)

    def _new_lists(self, lists: Iterable[Sequence[Any]]) -> List[Any]:
        return self.new_list([self.new_list(items) for items in lists])

    def _new_zeros(self, lists: int, length: int) -> List[Any]:
        return self.new_list([self.memory.permanent.zeros(length) for _ in range(lists)])

    def _describe_rows(self) -> None:
        engine, memory, program = self.engine, self.memory, self.engine.program
        layout, locality = engine.layout, program.locality
        memory.notes = Notes(memory, self.new_list(engine.first_notes).address)
        memory.notes.size = len(engine.first_notes)
        memory.base = self.new_list(engine.base & ~np.array(layout.mask_of(locality.sent)))
        memory.message_mask = self.new_list(layout.mask_of(locality.sent))
        memory.shared_mask = self.new_list(layout.mask_of(locality.shared))
        mask_of_node = functools.partial(layout.mask_of_key, locality.local)
        memory.node_masks = self._new_lists(map(mask_of_node, range(self.nodes)))
        memory.orders = self._new_lists(list(itertools.chain(*o)) for o in program.orders)
        memory.message_images = self._new_zeros(len(program.orders), 64 * self.capacity)
        memory.sent_by = self._new_zeros(self.nodes, self.capacity)
        receipts = (owned.action for owned in locality.actions if owned.receives)
        memory.has_shared_receipts = any(map(locality.touches_shared, receipts))
        memory.counted_kinds = program.counted_kinds
        memory.messages.count = 1 + len(locality.joint)

    def _new_test(self, number: int, flags: int, view: int, group: TestGroup) -> Test:
        test = Test(self.memory, self.memory.permanent.allocate(Test.SIZE))
        test.number, test.flags, test.view, test.nodes = number, flags, view, group.nodes
        test.reads_shared, test.on_step = group.reads_shared, group.on_step
        test.reads_messages = group.reads_messages
        return test

    def _describe_tests(self) -> None:
        memory, program = self.memory, self.engine.program
        receipts = itertools.chain(*program.reduction.receipts.values())
        cells = frozenset(name for receipt in receipts for name, _ in receipt.cells)
        wide = TestGroup(0, False, True, [p for t in program.tests if t.on_step for p in t.members])
        views = [cells, wide.view]  # STATUS_VIEW and STEP_VIEW

        def view(names: frozenset[str]) -> int:
            if names not in views:
                views.append(names)
            return views.index(names)

        memory.wide_step_flags = wide.flags
        tests = [self._new_test(i, t.flags, view(t.view), t) for i, t in enumerate(program.tests)]
        memory.tests = self.new_list(tests)
        joints = []
        for permit, owned in enumerate(program.locality.joint, 1):
            joints.append(joint := Joint(memory, memory.permanent.allocate(Joint.SIZE)))
            joint.permit, joint.view = permit, view(owned.foreign)
            joint.is_relaxed = owned.relaxed is not None
            if not owned.owner:
                whole = TestGroup(self.nodes, reads_shared=True, on_step=False)
                number = -program.joint_group(permit)
                joint.test = self._new_test(number, UNDECIDED, joint.view, whole)
        memory.joints = self.new_list(joints)
        memory.view_masks = self._new_lists(map(self.engine.layout.mask_of, views))


def numbers_in(bits: int) -> Iterator[int]:
    """The numbers of the bits that are set."""
    while bits:
        yield (bits & -bits).bit_length() - 1
        bits &= bits - 1
