"""The generated program of a search with covering."""

from __future__ import annotations

from model_check.explore.native import kernel
from model_check.explore.native.codegen import Program
from model_check.explore.native.covering import loops
from model_check.explore.native.covering.comparison import Comparison
from model_check.explore.native.covering.steps import CoveringAction, write_saturation


class CoveringProgram(Program):
    """A program with the loops of `loops.py`, and the functions that these call."""

    loops = (kernel, loops)
    translator = CoveringAction

    def _comparison(self, symmetry: bool) -> None:
        Comparison(self.writer, symmetry, self.reduction).write_all()
        write_saturation(self.writer, self.reduction.sent)
