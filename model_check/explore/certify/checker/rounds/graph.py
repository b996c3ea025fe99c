"""The heap of the loops in `kernel/`, for the Python code that handles whole boxes.

That code knows a set, a list or a local state by its address, and a row as one large number.
"""

import functools
from collections.abc import Callable, Iterable, Sequence
from typing import Any

import numpy as np
import numpy.typing as npt

from ionian.language.types import RecordType, sorts_of
from ionian.model_check.explore.certify.checker.claim import Rejected
from ionian.model_check.explore.certify.checker.kernel.memory import MAX_WORDS, ROOM, Failure
from ionian.model_check.explore.certify.checker.rounds.fixes import Fix
from ionian.model_check.explore.certify.checker.rounds.kernel.commands import Command
from ionian.model_check.explore.certify.checker.rounds.kernel.records import (
    MAX_FIXED,
    Local,
    Memory,
    Question,
)
from ionian.model_check.explore.certify.checker.rounds.program import Program
from ionian.model_check.explore.certify.checker.rounds.structure import Unmet
from ionian.model_check.explore.common.certificate import TooLarge
from ionian.model_check.explore.common.round_certificate import Delivery
from ionian.model_check.explore.native.compiling import compiler
from ionian.model_check.explore.native.compiling.pages import new_heap
from ionian.model_check.explore.native.generating.emitter import SWITCHES
from ionian.model_check.explore.native.records import List, array_of

type Names = tuple[int, ...]
"""A renaming: the new name of each node."""

_REASONS = {
    Failure.MALFORMED: "it is malformed",
    Failure.NOT_CONTAINED: "a step leaves the set of its node",
    Failure.EFFECTS: "a local state owes a message that it need not have received",
}
ANSWER_TYPES = (compiler.WORDS, *[compiler.NUMBER] * 4)
_RESERVED = 3 * MAX_WORDS // 2
"""A heap fails once a third of it is used, which is then half of the possible addresses."""
_SECONDS_PER_ANSWER = 0.1e-6
_ANSWERS_PER_UPDATE = 100_000
_QUESTIONS = Memory.LAYOUT["questions"].offset
_HAS_RAISED = Memory.LAYOUT["has_raised"].offset


class UndefinedInBox(Unmet):
    """The generated code has met an undefined expression. The heap is of no further use."""


class Graph:
    """The local states of one spec, and their steps.

    Its methods raise Rejected, TooLarge or MemoryError.
    """

    def __init__(
        self, program: Program, loop: Callable[..., Any], *arrays: npt.NDArray[np.int64]
    ) -> None:
        self.program, self.layout = program, program.layout
        self.structure, self.plan = program.structure, program.plan
        self.nodes, self.fixed = self.structure.nodes, self.layout.fixed_words
        if self.fixed >= MAX_FIXED:
            raise TooLarge("a single state is too large")
        self.words, memory = new_heap(Memory, _RESERVED)
        self.memory, memory.top = memory, Memory.SIZE
        memory.lists.header, memory.locals.header = List.HEADER, Local.HEADER
        self._call = compiler.with_arrays(compiler.shared_loops(loop), self.words, *arrays)
        self._given = np.asarray(array_of(memory.given, ROOM))
        self._given_count, self._image = memory.given.address - 1, memory.image.address
        self.row = functools.cache(self._row)
        self.number = functools.cache(self._number)
        self.renamed = functools.cache(self._renamed)
        self.renamed_message = functools.cache(self._renamed_message)
        self.swap = functools.cache(self._swap)
        self.is_subset = functools.cache(self._is_subset)
        self._names = functools.cache(self.address_of)
        self._update_program()
        self._describe_rows()
        self._describe_messages()

    def _describe_rows(self) -> None:
        memory, layout, structure = self.memory, self.layout, self.structure
        protocol = structure.protocol
        for bit, (rule, _) in enumerate(protocol.ir.rules[:SWITCHES]):
            memory.notes.masks[0] |= (rule in protocol.without) << bit
        memory.fixed, memory.nodes = self.fixed, self.nodes
        self.initial = as_number(layout.pack(structure.initial))
        self.local_mask = self.mask_of(structure.local, 0)
        self.shared_mask = as_number(layout.mask_of(structure.shared))
        self._node_masks = [self.mask_of(structure.local, node) for node in range(self.nodes)]
        self.whole_mask = self.shared_mask + sum(self._node_masks)
        self.set_field("local_mask", self.row(self.local_mask))
        naming = filter(structure.names_peers, structure.local)
        self.set_field("peers_mask", self.row(self.mask_of(naming, 0)))
        self.set_field("shared_mask", self.row(self.shared_mask))
        self.set_field("identity", self._names(self.swap(0, 0)))
        self.set_field("nothing", self.address_of(()))
        swaps = [self._names(self.swap(k, k + 1)) for k in range(self.nodes - 1)]
        self.set_field("swaps", self.address_of(swaps))
        slot = layout.slots[self.plan.rank]
        memory.rank_word, self._rank_shift = layout.position(slot, 0)
        memory.rank_mask = (1 << slot.width) - 1 << self._rank_shift
        self.rank_mask = self.mask_of({self.plan.rank}, 0)

    def _describe_messages(self) -> None:
        tags = len(self.layout.tagged) + 1
        flags, deliveries = [0] * tags, [Delivery.ASSUMED] * (2 * tags)
        omitted = [0] * tags
        for messages in self.plan.messages:
            tag, record = (
                self.layout.slots[messages.name].tag,
                self.structure.record_of(messages.name),
            )
            if messages.flag:
                flags[tag] = 1 << self.layout.field_shift(record, messages.flag)[0]
            deliveries[2 * tag : 2 * tag + 2] = messages.delivery
            omitted[tag] = self._bits_of(record, messages.omitted)
        self.set_field("flags", self.address_of(flags))
        self.set_field("deliveries", self.address_of(deliveries))
        self.set_field("omitted", self.address_of(omitted))

    def _bits_of(self, record: RecordType, omitted: frozenset[str]) -> int:
        bits = 0
        for name in omitted.intersection(dict(record.fields)):
            shift, type_ = self.layout.field_shift(record, name)
            if self.structure.node in sorts_of(type_):  # its zeros would be read as node 0
                raise Rejected("its plan omits a node from the debts")
            bits |= (1 << self.layout.width(type_)) - 1 << shift
        return bits

    def set_field(self, name: str, address: int) -> None:
        """Let a field of the heap refer to a list."""
        setattr(self.memory, name, address)

    def enter(self, rank: int, always: int) -> None:
        """Make a round the current one. `always` is its `Memory.always`."""
        self.memory.round, self.memory.rank_bits = rank, rank << self._rank_shift
        self.set_field("always", always)

    def run(self, command: int, a: int = 0, b: int = 0, c: int = 0, d: int = 0) -> int:
        """Execute a command."""
        result = int(self._call(command, a, b, c, d))
        if self.words.item(_HAS_RAISED):
            raise MemoryError
        if result < 0:
            if self.memory.top > self.memory.size // 3 and self.memory.size < _RESERVED:
                raise MemoryError  # the system has granted only some of the addresses
            if self.memory.failure == Failure.TOO_LARGE:
                raise TooLarge("the local states and their steps are too many")
            if self.memory.failure == Failure.UNDEFINED:
                place = self.program.places[self.memory.notes.undefined - 1]
                raise UndefinedInBox(
                    "this is undefined in a box, perhaps in no real run", place, Fix.GUARD
                )
            raise Rejected(_REASONS[self.memory.failure])
        if self.words.item(_QUESTIONS) > _ANSWERS_PER_UPDATE:
            self._update_program()
        return result

    def _update_program(self) -> None:
        """The program is optimized once it has been called often."""
        memory = self.memory
        seconds, memory.questions = memory.questions * _SECONDS_PER_ANSWER, 0
        memory.program = compiler.address_of(self.program.code.answer, ANSWER_TYPES, seconds)

    # --- Lists and rows

    def give(self, items: Sequence[int] | npt.NDArray[np.int64]) -> None:
        """Put some words into `Memory.given`, for the next command."""
        if len(items) > ROOM:
            raise TooLarge("a list is too long")
        self._given[: len(items)] = items
        self.words[self._given_count] = len(items)

    def address_of(self, items: Sequence[int] | npt.NDArray[np.int64]) -> int:
        """The address of the list with some words."""
        self.give(items)
        return self.run(Command.ADDRESS_OF)

    def array(self, address: int) -> npt.NDArray[np.int64]:
        """The words of a list, without a copy."""
        return self.words[address : address + self.words.item(address - 1)]

    def items(self, address: int) -> list[int]:
        """The words of a list."""
        items: list[int] = self.array(address).tolist()
        return items

    def words_of(self, row: int) -> list[int]:
        """The fixed words of a row."""
        return [row >> 64 * j & (1 << 64) - 1 for j in range(self.fixed)]

    def _row(self, row: int) -> int:
        """The address of a row."""
        if row < 0 or any(word >> 63 for word in self.words_of(row)):
            raise Rejected(_REASONS[Failure.MALFORMED])
        return self.address_of(self.words_of(row))

    def _number(self, address: int) -> int:
        """The row at an address."""
        return self.number_at(address)

    def number_at(self, address: int) -> int:
        """The row that is now at an address."""
        return int.from_bytes(self.words[address : address + self.fixed].astype("<i8"), "little")

    def mask_of(self, variables: Iterable[str], node: int) -> int:
        """The bits of some local variables of a node."""
        return as_number(self.layout.mask_of_key(frozenset(variables), node))

    def with_rank(self, rank: int) -> int:
        """The row that has nothing but a rank of node 0."""
        return rank * (self.rank_mask & -self.rank_mask)

    def rank_in(self, row: int) -> int:
        """The rank of node 0."""
        return (row & self.rank_mask) // self.with_rank(1)

    # --- Renamings

    def _swap(self, one: int, other: int) -> Names:
        """The renaming that exchanges two nodes."""
        exchanged = {one: other, other: one}
        return tuple(exchanged.get(node, node) for node in range(self.nodes))

    def _renamed(self, row: int, names: Names, mask: int) -> int:
        """Some bits of a row after a renaming. The mask says where the given part ends up.

        A partial row has zeros for all other variables. But 0 is also the code of node 0, so a
        renaming would write that node's new name into every absent variable that holds a node.
        """
        self.run(
            Command.ASK, Question.RENAME_ROW, self.row(row), self._names(names), self.row(mask)
        )
        return self.number_at(self._image)

    def local_in(self, row: int, node: int) -> int:
        """The local state of a node in a whole row, with that node named 0."""
        return self.renamed(row, self.swap(0, node), self.local_mask)

    def joined(self, shared: int, local_states: Iterable[int]) -> int:
        """The whole row with a shared value and a local state for each node, named 0."""
        row = shared
        for node, local in enumerate(local_states):
            row |= self.renamed(local, self.swap(0, node), self._node_masks[node])
        return row

    def _renamed_message(self, word: int, names: Names) -> int:
        return self.run(Command.ASK, Question.RENAME_MESSAGE, 0, word, self._names(names))

    def peer_swaps(self, first: int = 1) -> list[Names]:
        """Swaps that together give every renaming of the nodes from `first` on."""
        return [self.swap(k, k + 1) for k in range(first, self.nodes - 1)]

    def _is_subset(self, some: int, members: int) -> bool:
        return some == members or bool(self.run(Command.IS_SUBSET, some, members))


def as_number(words: Sequence[int]) -> int:
    """Some words as one number, with the first word lowest."""
    return sum(word << 64 * j for j, word in enumerate(words))
