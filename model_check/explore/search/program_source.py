"""The text of the generated program, for `--print-code`."""

from __future__ import annotations

from contextlib import suppress

from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.native.generating.layout import Layout
from ionian.model_check.explore.prepare.normal_form.steps import normalized
from ionian.model_check.explore.prepare.reduction.locality import NotLocal
from ionian.model_check.explore.search.boxes.program import BoxProgram
from ionian.model_check.explore.search.covering.program import CoveringProgram
from ionian.model_check.explore.search.decision_diagrams.program import DiagramProgram
from ionian.model_check.explore.search.decision_diagrams.split import Unsuited
from ionian.model_check.explore.search.program.codegen import Program
from ionian.model_check.explore.search.program.engine import generating
from ionian.spec.language import Protocol


def source(
    protocol: Protocol,
    symmetry: bool = False,
    eager: bool = False,
    cover: bool = False,
    boxes: bool = False,
    diagrams: bool | None = False,
) -> str:
    """The generated program of a search, as `--print-code` shows it."""
    with generating():
        cover = cover or boxes
        options = Options(symmetry=symmetry, eager=eager or cover, cover=cover)
        protocol = normalized(protocol, cover)
        if diagrams and not (symmetry or options.eager):
            with suppress(Unsuited):
                return DiagramProgram(protocol).source
        if boxes:
            with suppress(NotLocal):
                return BoxProgram(Layout(protocol), options).source
        return (CoveringProgram if cover else Program)(Layout(protocol), options).source
