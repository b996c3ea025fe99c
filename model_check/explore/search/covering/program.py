"""The generated program of a search with covering."""

from functools import partial

from ionian.language import ir
from ionian.model_check.explore.native.compiling import kernel
from ionian.model_check.explore.native.generating.actions import BEFORE, define, write_actions
from ionian.model_check.explore.native.generating.expressions import Translator
from ionian.model_check.explore.search.covering import export, loops
from ionian.model_check.explore.search.covering.comparison import Comparison
from ionian.model_check.explore.search.covering.message_masks import CoverMasks
from ionian.model_check.explore.search.covering.steps import CoveringAction, write_saturation
from ionian.model_check.explore.search.program import workspace
from ionian.model_check.explore.search.program.codegen import Program
from ionian.model_check.explore.search.program.dead_messages import (
    Receipts,
    tables,
    write_forgetting,
)
from ionian.model_check.shared.running.fairness import Fairness


class CoveringProgram(Program):
    """A program with the loops of `loops.py`, and the functions that these call."""

    loops = (workspace, loops, export)
    sent_table = 0
    """Where the notes have the table of `export.py`; 0 if no certificate is wanted."""

    @property
    def statuses(self) -> list[int]:
        """The tables of dead messages that are looked up one by one, then the masks."""
        sent = [0] * (export.SENT_SLOTS + 1) if self.sent_table else []
        return [*tables(self.layout, self._one_by_one), *self.cover_masks.table, *sent]

    @property
    def _one_by_one(self) -> Receipts:
        receipts = self.reduction.receipts
        return {name: receipts[name] for name in receipts if name not in self.cover_masks.exact}

    def _actions(self, fairness: Fairness | None) -> None:
        self.cover_masks = CoverMasks(self.writer, self.reduction)
        self.writer.lines.append(f"HEADER = {self.cover_masks.header}")
        self.writer.lines.append(f"WATCHES = {int(bool(self.reduction.watchers))}")
        write_actions(self.writer, "", fairness, partial(CoveringAction, self.cover_masks))

    def _reductions(self, symmetry: bool) -> None:
        write_forgetting(self.writer, self._one_by_one, self.reduction.receipts)
        self.cover_masks.write(kernel.NOTES + len(self.statuses))
        Comparison(self.writer, symmetry, self.cover_masks).write_all()
        write_saturation(self.writer, self.reduction.sent)
        if self.options.certify:
            self._write_export()

    def _write_export(self) -> None:
        writer, layout, sent = self.writer, self.layout, self.reduction.sent
        define(writer, "is_sent_or_dead(number, x, S, o, n, notes)")
        for number, name in enumerate(sorted(sent), 1):
            with writer.block(f"if number == {number}:"):
                members = ir.Read(type=layout.slots[name].variable.type, variable=name)
                writer.when(Translator(writer, BEFORE).contains(members, "x"), "return True")
                if name in self.reduction.receipts:
                    writer.line(f"return gone_{name}(x, S, o, n, notes)")
        writer.line("return False")
        self.sent_table = kernel.NOTES + len(self.statuses)
        writer.lines += [f"SENT = {self.sent_table}", f"MESSAGE_TAGS = {self.message_tags}"]
        writer.table("CORE_MASK", [~mask for mask in layout.mask_of(sent)])
