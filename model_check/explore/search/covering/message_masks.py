"""Finds the dead messages of a set all at once, as bit masks.

A kept row has a *cover mask* of each word with messages: a bit is set if that message is in the
state or is dead there. So one operation compares 63 messages with a kept state.

The masks come from the tables of dead messages. For each receiver, key and contents of the cells,
`notes` has the mask of the live messages. Some pairs follow: the bit of an answer in the cover
mask, and the mask of the messages that are live without this answer.

Members of the tail have no bits, and some tables are too large. The cover mask is then not *exact*:
it has only the messages that are there, and a missing one is looked up in its table.
"""

import math
from contextlib import ExitStack
from dataclasses import dataclass

import numpy as np
import numpy.typing as npt

from ionian.language.types import RecordType
from ionian.model_check.explore.native.generating.actions import BEFORE, define
from ionian.model_check.explore.native.generating.emitter import Writer
from ionian.model_check.explore.native.generating.expressions import Translator
from ionian.model_check.explore.native.generating.layout import WORD_BITS, Slot
from ionian.model_check.explore.prepare.reduction.abstract_values import Free, values
from ionian.model_check.explore.prepare.reduction.messages import MessageReduction
from ionian.model_check.explore.prepare.reduction.receipts import ANSWERED, LIVE, Receipt
from ionian.model_check.explore.search.program.dead_messages import answer_code

type Numbers = npt.NDArray[np.int64]

MAX_LOOKUPS, MAX_WORK = 128, 1 << 26
"""The limits for one receipt: masks to look up for each state, and operations to make them."""


@dataclass(frozen=True)
class _Masks:
    """The masks of a receipt: a row for each situation, with this many pairs."""

    rows: Numbers
    pairs: int


def _keys(receipt: Receipt) -> tuple[Free, ...]:
    """The fields of a message that choose cells."""
    keys = (key for _, names in receipt.cells for key in names)
    return tuple(dict.fromkeys(key for key in keys if key not in receipt.parameters))


class CoverMasks:
    """The places of the cover masks, and the code that makes them."""

    def __init__(self, writer: Writer, reduction: MessageReduction) -> None:
        self.writer, self.layout, self.reduction = writer, writer.layout, reduction
        self.values = Translator(writer, BEFORE)
        self.words = sorted(self.layout.cover(reduction.sent))
        self.header = len(self.words) + 2
        """The words before a kept row: the cover masks, its link and its shape."""
        self.table: list[int] = []
        self.exact: list[str] = []
        """In the order in which they are made: an answer is always in a later variable."""
        for name in reversed([variable.name for variable in self.layout.protocol.ir.variables]):
            slot, receipts = self.layout.slots[name], reduction.receipts.get(name, ())
            has_bits = name in reduction.sent and slot.form != "tail"
            if has_bits and all(self._fits(slot, receipt) for receipt in receipts):
                self.exact.append(name)

    def cover_mask(self, word: int, further: str = "0") -> str:
        """Source of the cover mask of a fixed word of S."""
        return f"S[o - {self.header - self.words.index(word)} + {further}]"

    def test(self, slot: Slot, rank: str) -> str:
        """Source of a message's bit in the cover mask of S."""
        if slot.form == "fields":
            return f"({self.cover_mask(slot.word)} >> ({slot.shift} + {rank}) & 1)"
        word = self.cover_mask(slot.word, f"{rank} // {WORD_BITS}")
        return f"({word} >> {rank} % {WORD_BITS} & 1)"

    def write(self, offset: int) -> None:
        """Write `fill_cover_mask`: it builds the masks, and removes the dead messages in them.

        The notes will hold `table`, starting at `offset`.
        """
        line = self.writer.line
        dying = [self.layout.slots[name] for name in self.exact if name in self.reduction.receipts]
        for slot in dying:
            define(self.writer, f"gone_{slot.variable.name}(x, S, o, n, notes)")
            line(f"r = {self.values.rank(slot.member, 'x')}")
            line(f"return {self.test(slot, 'r')} != 0")
        define(self.writer, "fill_cover_mask(S, o, notes)")
        for word, mask in sorted(self.layout.cover(self.reduction.sent).items()):
            line(f"{self.cover_mask(word)} = S[o + {word}] & {mask}")
        for slot in dying:
            for i in range(slot.words):
                line(f"live{i} = 0")
            for receipt in self.reduction.receipts[slot.variable.name]:
                self._add_live(slot, receipt, offset)
            for word, mask in self.layout.cover({slot.variable.name}).items():
                line(f"dead = ~live{word - slot.word} & {mask}")
                line(f"{self.cover_mask(word)} |= dead")
                line(f"S[o + {word}] &= ~dead")
        line("return")

    def _add_live(self, slot: Slot, receipt: Receipt, offset: int) -> None:
        line, masks = self.writer.line, self._masks(slot, receipt)
        names = {free: f"q{i}" for i, free in enumerate((*receipt.parameters, *_keys(receipt)))}
        index = "0"
        with ExitStack() as loops:
            for free, name in names.items():
                loops.enter_context(self.writer.block(f"for {name} in range({self._size(free)}):"))
                index = f"({index} * {self._size(free)} + {name})"
            for (variable, keys), size in zip(receipt.cells, _cell_axes(receipt), strict=True):
                cell = self.layout.slots[variable]
                held = self.values.entry(BEFORE, cell, [names[key] for key in keys])
                index = f"({index} * {size} + {held})"
            line(f"a = {offset + len(self.table)} + {index} * {masks.rows.shape[1]}")
            for i in range(slot.words):
                line(f"live{i} |= notes[a + {i}]")
            with self.writer.block(f"for j in range({masks.pairs}):"):
                line(f"b = a + {slot.words} + j * {slot.words + 1}")
                line(f"lacks = (S[o - {self.header} + (notes[b] >> 6)] >> (notes[b] & 63) & 1) - 1")
                for i in range(slot.words):
                    line(f"live{i} |= notes[b + {1 + i}] & lacks")
        self.table += masks.rows.ravel().tolist()

    def _size(self, *frees: Free) -> int:
        return math.prod(self.layout.values(free.type) for free in frees)

    def _fits(self, slot: Slot, receipt: Receipt) -> bool:
        frees = (*receipt.parameters, *receipt.fields, *_keys(receipt))
        if any(self._size(free) != len(values(self.layout.protocol, free.type)) for free in frees):
            return False  # the masks would count a sort's headroom, and the table does not
        lookups = self._size(*receipt.parameters, *_keys(receipt))
        masks = lookups * math.prod(_cell_axes(receipt)) * (1 + len(receipt.answers))
        work = masks * slot.words * self.layout.values(slot.member)
        answers_have_bits = all(variable in self.exact for variable, _ in receipt.answers)
        return answers_have_bits and lookups <= MAX_LOOKUPS and work <= MAX_WORK

    def _combinations(self, slot: Slot, fields: tuple[Free, ...]) -> Numbers:
        """For each message by rank: the number of the combination of some of its fields."""
        record = slot.member
        assert isinstance(record, RecordType)
        sizes = [self.layout.values(type_) for _, type_ in record.fields]
        ranks = np.arange(math.prod(sizes), dtype=np.int64)
        digits = dict(zip(dict(record.fields), np.unravel_index(ranks, sizes), strict=True))
        numbers = np.zeros_like(ranks)
        for field in fields:
            numbers = numbers * self._size(field) + digits[field.key[1]]
        return numbers

    def _masks(self, slot: Slot, receipt: Receipt) -> _Masks:
        shape = self._size(*receipt.parameters), self._size(*receipt.fields), -1
        table = np.array(receipt.table).reshape(shape)
        statuses = table[:, self._combinations(slot, receipt.fields)]
        keys = self._combinations(slot, _keys(receipt))
        ranks = np.arange(len(keys), dtype=np.int64)
        bits = np.zeros((self._size(*_keys(receipt)), len(ranks), slot.words), np.int64)
        bits[keys, ranks, ranks // WORD_BITS] = 1 << (ranks % WORD_BITS + slot.shift)

        def with_status(status: int) -> Numbers:
            # Receiver q, rank r, contents c, key k, word w.
            masks: Numbers = np.einsum("qrc,krw->qkcw", (statuses == status).astype(np.int64), bits)
            return masks.reshape(-1, slot.words)

        live = with_status(LIVE)
        pairs = np.zeros((len(live), len(receipt.answers), 1 + slot.words), np.int64)
        used = np.zeros(len(live), np.int64)
        for i, (variable, message) in enumerate(receipt.answers):
            waiting = with_status(ANSWERED + i)
            rows = np.flatnonzero(waiting.any(axis=1))
            pairs[rows, used[rows], 0] = self._bit_of(self.layout.slots[variable], message)
            pairs[rows, used[rows], 1:] = waiting[rows]
            used[rows] += 1
        max_pairs = int(used.max())
        return _Masks(np.hstack([live, pairs[:, :max_pairs].reshape(len(live), -1)]), max_pairs)

    def _bit_of(self, slot: Slot, message: object) -> int:
        """The number of a message's cover mask << 6 | its bit there."""
        rank = self.layout.rank(slot.member, answer_code(self.layout, slot.member, message))
        word, bit = divmod(rank, WORD_BITS)
        return self.words.index(slot.word + word) << 6 | slot.shift + bit


def _cell_axes(receipt: Receipt) -> tuple[int, ...]:
    return receipt.axes[len(receipt.parameters) + len(receipt.fields) :]
