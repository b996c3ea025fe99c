"""Chooses the explorer and the program for some options."""

from __future__ import annotations

from contextlib import suppress

from ionian.model_check.explore.common.contract import Options, Outcome
from ionian.model_check.explore.native.generating.layout import Layout
from ionian.model_check.explore.prepare.normal_form.steps import respelled
from ionian.model_check.explore.prepare.reduction.locality import NotLocal
from ionian.model_check.explore.search.boxes.program import BoxProgram
from ionian.model_check.explore.search.boxes.search import BoxSearch
from ionian.model_check.explore.search.breadth_first.explorer import Explorer
from ionian.model_check.explore.search.breadth_first.on_disk import SavedExplorer
from ionian.model_check.explore.search.covering.program import CoveringProgram
from ionian.model_check.explore.search.covering.search import CoveringSearch
from ionian.model_check.explore.search.diagrams.handover import explore_with_diagrams
from ionian.model_check.explore.search.diagrams.program import DiagramProgram
from ionian.model_check.explore.search.diagrams.split import Unsuited
from ionian.model_check.explore.search.program.codegen import Program
from ionian.model_check.explore.search.program.engine import generating
from ionian.spec.language import Protocol, State


def explore(protocol: Protocol, options: Options) -> Outcome:
    """Breadth-first search with compiled code, in the order of `explore/common/contract.py`.

    Raises ScopeError if the scope does not fit the layout, and IonianError if an expression has no
    value.
    """
    if options.boxes:
        return BoxSearch(protocol, options).run()
    if options.cover and not options.save:
        return CoveringSearch(protocol, options).run()
    if options.save:
        return SavedExplorer(protocol, options).run()
    if options.diagrams is not False:
        return explore_with_diagrams(protocol, options)
    return Explorer(protocol, options).run()


def explore_for(protocol: Protocol, options: Options, state: State) -> tuple[Outcome, bool]:
    """The same search, and whether it visited a state (or, with symmetry, a permutation of it).

    States are compared by fingerprint.
    """
    explorer = Explorer(protocol, options)
    outcome = explorer.run()
    return outcome, explorer.visited(state)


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
        protocol = respelled(protocol, cover)
        if diagrams and not (symmetry or options.eager):
            with suppress(Unsuited):
                return DiagramProgram(protocol).source
        if boxes:
            with suppress(NotLocal):
                return BoxProgram(Layout(protocol), options).source
        return (CoveringProgram if cover else Program)(Layout(protocol), options).source
