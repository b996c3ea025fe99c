"""The generated program of a search with covering."""

from __future__ import annotations

from functools import partial

from ionian.model_check.explore.native.compiling import kernel
from ionian.model_check.explore.native.generating.actions import write_actions
from ionian.model_check.explore.search.covering import loops
from ionian.model_check.explore.search.covering.comparison import Comparison
from ionian.model_check.explore.search.covering.shadows import Shadows
from ionian.model_check.explore.search.covering.steps import CoveringAction, write_saturation
from ionian.model_check.explore.search.program.codegen import Program
from ionian.model_check.explore.search.program.dead_messages import (
    Receipts,
    tables,
    write_forgetting,
)
from ionian.model_check.shared.running.fairness import Fairness


class CoveringProgram(Program):
    """A program with the loops of `loops.py`, and the functions that these call."""

    loops = (loops,)

    @property
    def fates(self) -> list[int]:
        """The tables of dead messages that are looked up one by one, then the masks."""
        return [*tables(self.layout, self._one_by_one), *self.shadows.table]

    @property
    def _one_by_one(self) -> Receipts:
        receipts = self.reduction.receipts
        return {name: receipts[name] for name in receipts if name not in self.shadows.exact}

    def _actions(self, fairness: Fairness | None) -> None:
        self.shadows = Shadows(self.writer, self.reduction)
        self.writer.lines.append(f"HEADER = {self.shadows.header}")
        self.writer.lines.append(f"WATCHES = {int(bool(self.reduction.watchers))}")
        write_actions(self.writer, "", fairness, partial(CoveringAction, self.shadows))

    def _reductions(self, symmetry: bool) -> None:
        write_forgetting(self.writer, self._one_by_one, self.reduction.receipts)
        self.shadows.write(kernel.NOTES + len(self.fates))
        Comparison(self.writer, symmetry, self.shadows).write_all()
        write_saturation(self.writer, self.reduction.sent)
