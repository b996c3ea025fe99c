"""Writes the functions that classify one message: its status at a node, and its kind."""

import itertools
from contextlib import ExitStack

from ionian.language import ir
from ionian.language.types import BOOL, RecordType
from ionian.model_check.explore.native.compiling.kernel import NOTES
from ionian.model_check.explore.native.generating.actions import BEFORE, define
from ionian.model_check.explore.native.generating.emitter import Writer, bits
from ionian.model_check.explore.native.generating.expressions import Translator
from ionian.model_check.explore.native.generating.layout import Layout
from ionian.model_check.explore.native.generating.signatures import members_of
from ionian.model_check.explore.prepare.reduction.locality import Locality, Term
from ionian.model_check.explore.prepare.reduction.observed_messages import NODE, Watch
from ionian.model_check.explore.prepare.reduction.receipts import ANSWERED, DEAD, LIVE, Receipt
from ionian.model_check.explore.search.program.dead_messages import (
    Receipts,
    _DeadTest,
    answer_code,
    word_of,
)

_MAX_KINDS = 62


def answer_words(layout: Layout, receipt: Receipt) -> list[int]:
    """The words of the answers for which dead messages may wait."""
    return [
        word_of(layout, name, answer_code(layout, layout.slots[name].member, fields))
        for name, fields in receipt.answers
    ]


def status_tables(layout: Layout, receipts: Receipts) -> list[int]:
    """For each receipt: the words of its answers, then its table."""
    every = itertools.chain(*receipts.values())
    return [word for receipt in every for word in (*answer_words(layout, receipt), *receipt.table)]


def write_statuses(writer: Writer, locality: Locality, receipts: Receipts) -> None:
    """Write `status_of`, for a row with one message and the local state of node p.

    It returns -1 if the message is live there. Else it lists the answers for which it waits.
    """
    define(writer, "status_of(S, o, n, p, notes, out)")
    writer.line("k = 0")
    offset = NOTES
    for name, group in receipts.items():
        readers = [owned for owned in locality.actions if name in ir.reads(owned.action)]
        status = _Status(writer, name, {})
        with status.translator.over(members_of(writer.layout.slots[name])):
            writer.line(f"x = {status.translator.names['x']}")
            for number, receipt in enumerate(group):
                owner = NODE if isinstance(receipt, Watch) else readers[number].owner
                status.write_for(receipt, offset, locality, owner)
                offset += len(receipt.answers) + len(receipt.table)
            writer.line("return k")
    writer.line("return -1")


class _Status(_DeadTest):
    def write_for(
        self, receipt: Receipt, offset: int, locality: Locality, owner: Term | None
    ) -> None:
        """Write the test of one receipt, for the arguments with which node p owns it."""
        writer = self.writer
        keys = [*receipt.parameters, *(key for _, keys in receipt.cells for key in keys)]
        # The parameter of a `Watch` may be of any sort. All rows of a term concern every node.
        if not any(key.key == owner and key.type == locality.node for key in keys):
            owner = None
        with ExitStack() as loops:
            for level, size in enumerate(receipt.axes[: len(receipt.parameters)]):
                loops.enter_context(writer.block(f"for q{level} in range({size}):"))
            if named := next((key for key in keys if key.key == owner), None):
                loops.enter_context(writer.block(f"if {self._named(named, receipt)} == p:"))
            if any(v not in locality.local or keys[0].key != owner for v, keys in receipt.cells):
                writer.line("return -1")  # the local state does not decide
                return
            index = "0"
            for part, size in zip(self._parts(receipt), receipt.axes, strict=True):
                index = f"({index}) * {size} + {part}"
            writer.line(f"status = notes[{offset + len(receipt.answers)} + {index}]")
            writer.when(f"status == {LIVE} or k == out.size", "return -1")
            answer = f"notes[{offset - ANSWERED} + status]"
            writer.when(f"status != {DEAD}", f"out[k] = {answer}", "k += 1")


def write_kinds(writer: Writer, sent: frozenset[str]) -> list[str]:
    """Write `kind_of`, and return the names of the kinds.

    The *kind* of a message is its set, and the value of its first truth field, if it has one.
    """
    define(writer, "kind_of(S, o, n, notes)")
    layout, kinds = writer.layout, list[str]()
    for name in [v.name for v in layout.protocol.ir.variables if v.name in sent][: _MAX_KINDS // 2]:
        slot, translator = layout.slots[name], Translator(writer, BEFORE)
        record, number, names = slot.member, str(len(kinds)), [name]
        with translator.over(members_of(slot)):
            if isinstance(record, RecordType):
                for field in [field for field, type_ in record.fields if type_ == BOOL][:1]:
                    shift, _ = layout.field_shift(record, field)
                    number += f" + {bits(translator.names['x'], shift, 1)}"
                    names = [f"{name} without {field}", f"{name} with {field}"]
            writer.line(f"return {number}")
        kinds += names
    writer.line(f"return {_MAX_KINDS}")
    return kinds


def kinds_of(sets: set[str], kinds: list[str]) -> int:
    """As bits: the kinds of the messages in some sets. Sets beyond the limit share the last."""
    variables = [kind.split()[0] for kind in kinds]
    mask = sum(1 << number for number, name in enumerate(variables) if name in sets)
    return mask if sets <= set(variables) else mask | 1 << _MAX_KINDS
