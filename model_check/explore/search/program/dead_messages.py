"""Writes the functions that remove dead messages from a row.

`model_check/explore/prepare/reduction/dead_messages.py` finds out which messages are dead.

The tables depend on the rules removed. So they are data in `notes`, after the masks, and one
program serves all rules. For each receipt in order, `notes` has its answers (the number of the
variable and the message's code), then its table.
"""

from collections.abc import Mapping
from typing import Any

from ionian.language import ir
from ionian.language.types import RecordType, Type
from ionian.model_check.explore.native.compiling.kernel import NOTES
from ionian.model_check.explore.native.compiling.runtime import TAG_SHIFT
from ionian.model_check.explore.native.generating.actions import BEFORE, NEXT, define
from ionian.model_check.explore.native.generating.emitter import Writer, bits
from ionian.model_check.explore.native.generating.expressions import Translator
from ionian.model_check.explore.native.generating.layout import WORD_BITS, Layout, Slot
from ionian.model_check.explore.prepare.reduction.abstract_values import Free, values
from ionian.model_check.explore.prepare.reduction.receipts import ANSWERED, DEAD, LIVE, Receipt

type Receipts = Mapping[str, tuple[Receipt, ...]]


def tables(layout: Layout, receipts: Receipts) -> list[int]:
    """The words of `notes` after the masks."""
    names = list(layout.slots)
    words: list[int] = []
    for receipt in (r for group in receipts.values() for r in group):
        for variable, message in receipt.answers:
            code = answer_code(layout, layout.slots[variable].member, message)
            words += [names.index(variable), code]
        words += receipt.table
    return words


def word_of(layout: Layout, variable: str, code: int) -> int:
    """The word of a message in a row's tail, or the complement of the number of its bit."""
    slot = layout.slots[variable]
    if slot.form == "tail":
        return slot.tag << TAG_SHIFT | code
    rank = layout.rank(slot.member, code)
    word, bit = (
        layout.position(slot, rank) if slot.form == "bits" else (slot.word, slot.shift + rank)
    )
    return ~(word << 6 | bit)


def answer_code(layout: Layout, type_: Type, value: Any) -> int:
    """The code of a message that is given by its fields' values.

    For a small type, this is the message's number among all values.
    """
    if not isinstance(type_, RecordType):
        return values(layout.protocol, type_).index(value)
    return sum(
        answer_code(layout, t, v) << layout.field_shift(type_, name)[0]
        for (name, t), v in zip(type_.fields, value, strict=True)
    )


def write_forgetting(writer: Writer, receipts: Receipts, others: Receipts | None = None) -> None:
    """Write `forget(C, c, m, th, notes)`, which removes dead messages from a row.

    That function returns the tail's new length and hash.

    Answers may also be in the `others`, whose functions `gone_VARIABLE` the caller writes.
    """
    offset = NOTES
    for variable, group in receipts.items():
        define(writer, f"gone_{variable}(x, S, o, n, notes)")
        for receipt in group:
            _DeadTest(writer, variable, {**receipts, **(others or {})}).write(receipt, offset)
            offset += 2 * len(receipt.answers) + len(receipt.table)
        writer.line("return True")
    define(writer, "forget(C, c, m, th, notes)")
    for variable in receipts:
        _take_out(writer, writer.layout.slots[variable])
    writer.line("return m, th")


class _DeadTest:
    """Writes the body of `gone_VARIABLE(x, S, o, n, notes)`.

    That function says whether the message with code x is dead.
    """

    def __init__(self, writer: Writer, variable: str, receipts: Receipts) -> None:
        self.writer, self.layout = writer, writer.layout
        self.variable, self.receipts = variable, receipts
        self.translator = Translator(writer, BEFORE)

    def write(self, receipt: Receipt, offset: int, level: int = 0) -> None:
        """Write the test for one receipt. A message is dead if it is dead for all receivers."""
        if level < len(receipt.parameters):
            size = len(values(self.layout.protocol, receipt.parameters[level].type))
            with self.writer.block(f"for q{level} in range({size}):"):
                self.write(receipt, offset, level + 1)
            return
        index = "0"
        for part, size in zip(self._parts(receipt), receipt.axes, strict=True):
            index = f"({index}) * {size} + {part}" if index != "0" else part
        self.writer.line(f"status = notes[{offset + 2 * len(receipt.answers)} + {index}]")
        self.writer.when(f"status == {LIVE}", "return False")
        if receipt.answers:
            with self.writer.block(f"if status != {DEAD}:"):
                self._answered(receipt, offset)

    def _answered(self, receipt: Receipt, offset: int) -> None:
        """Write the case ANSWERED: the message is live unless its answer is sent or dead."""
        self.writer.line(f"a = {offset} + 2 * (status - {ANSWERED})")
        names = list(self.layout.slots)
        for variable in dict.fromkeys(v for v, _ in receipt.answers):
            slot = self.layout.slots[variable]
            with self.writer.block(f"if notes[a] == {names.index(variable)}:"):
                self.writer.line("y = notes[a + 1]")
                sent = ir.Read(type=slot.variable.type, variable=variable)
                missing = f"not {self.translator.contains(sent, 'y')}"
                if variable in self.receipts:
                    missing += f" and not gone_{variable}(y, S, o, n, notes)"
                self.writer.when(missing, "return False")

    def _parts(self, receipt: Receipt) -> list[str]:
        """The digits of the place in the table."""
        digits = [self._named(p, receipt) for p in (*receipt.parameters, *receipt.fields)]
        for variable, keys in receipt.cells:
            slot, named = self.layout.slots[variable], [self._named(k, receipt) for k in keys]
            digits.append(self.translator.entry(BEFORE, slot, named))
        return digits

    def _named(self, free: Free, receipt: Receipt) -> str:
        if free in receipt.parameters:
            return f"q{receipt.parameters.index(free)}"
        record = self.layout.slots[self.variable].member
        assert isinstance(record, RecordType)
        shift, type_ = self.layout.field_shift(record, free.key[1])
        return bits("x", shift, self.layout.width(type_))


def _take_out(writer: Writer, slot: Slot) -> None:
    """Write the removal of a variable's dead messages from the row."""
    gone, fixed = f"gone_{slot.variable.name}", writer.layout.fixed_words
    if slot.form == "tail":
        writer.line("k = 0")
        with writer.block("for j in range(m):"):
            writer.line(f"w = C[c + {fixed} + j]")
            is_gone = f"{gone}(w & {(1 << TAG_SHIFT) - 1}, C, c, m, notes)"
            with writer.block(f"if w >> {TAG_SHIFT} == {slot.tag} and {is_gone}:"):
                writer.line("th -= mix(w)")
            with writer.block("else:"):
                writer.line(f"C[c + {fixed} + k] = w")
                writer.line("k += 1")
        writer.line("m = k")
        return
    translator = Translator(writer, NEXT)
    for word, mask in writer.layout.cover({slot.variable.name}).items():
        writer.line(f"w = (C[c + {word}] & {mask}) >> {slot.shift}")
        with writer.block("while w != 0:"):
            writer.line("r = lowest_bit(w)")
            writer.line("w &= w - 1")
            message = translator.unrank(slot.member, f"(r + {(word - slot.word) * WORD_BITS})")
            removal = f"C[c + {word}] &= ~(1 << (r + {slot.shift}))"
            writer.when(f"{gone}({message}, C, c, m, notes)", removal)
