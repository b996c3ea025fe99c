"""The text of each method's program, for `--print-code`. Each raises if the method is unsuited."""

# ruff: noqa: PLC0415  # each program loads LLVM

from ionian.model_check.explore.common.contract import Options
from ionian.spec.language import Protocol


def of_states(protocol: Protocol, options: Options) -> str:
    """The program of breadth-first search."""
    from ionian.model_check.explore.native.generating.layout import Layout
    from ionian.model_check.explore.search.program.codegen import Program

    return Program(Layout(protocol), options, wide=options.save is not None).source


def of_diagrams(protocol: Protocol, _: Options) -> str:
    """The program for decision diagrams."""
    from ionian.model_check.explore.search.decision_diagrams.program import DiagramProgram

    return DiagramProgram(protocol).source


def of_covering(protocol: Protocol, options: Options) -> str:
    """The program of covering."""
    from ionian.model_check.explore.native.generating.layout import Layout
    from ionian.model_check.explore.search.covering.program import CoveringProgram

    return CoveringProgram(Layout(protocol), options).source


def of_boxes(protocol: Protocol, options: Options) -> str:
    """The program of plain boxes."""
    from ionian.model_check.explore.native.generating.layout import Layout
    from ionian.model_check.explore.search.boxes.program import BoxProgram

    return BoxProgram(Layout(protocol), options).source


def of_rounds(protocol: Protocol, options: Options) -> str:
    """The program of the search by rounds, which needs a plan from Z3."""
    from ionian.model_check.explore.search.rounds.search import RoundSearch

    return RoundSearch(protocol, options).program().code.source
