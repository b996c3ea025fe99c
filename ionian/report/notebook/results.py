"""The report of each public result, as text and as a cell."""

import io
from dataclasses import replace

from rich.console import Console

from ionian.checks.questions import Answer
from ionian.model_check.explore.confirm.refinement import RefinementResult
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.histories.checker import Result as HistoryResult
from ionian.model_check.shared.explaining.columns import diagram
from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.shared.words.shown import Shown
from ionian.model_check.simulation.simulate import Simulation
from ionian.model_check.traces.verdict import Result as TraceResult
from ionian.report.counterexamples.columns import print_columns
from ionian.report.counterexamples.counterexample import print_trace
from ionian.report.counterexamples.lemma_lookup import print_lemmas_along
from ionian.report.counterexamples.recording import renamed
from ionian.report.implementations import histories, traces
from ionian.report.model_checking import check
from ionian.report.model_checking.answer import print_answer
from ionian.report.notebook.cell import Cell
from ionian.report.shared.printing import advice_in_python, console, print_origin, put


def as_text(result: Shown) -> str:
    """What `print` shows."""
    text = io.StringIO()
    _print(console(text), result)
    return text.getvalue().rstrip("\n")


def as_html(result: Shown) -> str:
    """What a cell shows."""
    cell = Cell()
    _print(cell, result)
    return cell.html()


def _print(out: Console, result: Shown) -> None:
    match result:
        case RefinementResult():
            with advice_in_python(result.origin.protocol):
                check.print_refinement(out, result, full=False, stats=False)
        case Result():
            with advice_in_python(result.origin.protocol):
                check.print_result(out, result)
        case Answer():
            with advice_in_python(result.origin.protocol):
                print_answer(out, result)
        case Simulation():
            check.print_simulation(out, result)
        case Trace():
            _print_run(out, result)
        case TraceResult():
            _print_last_steps(out, result)
            traces.print_trace_result(out, result)
            if result:
                traces.print_not_covered(out)
        case HistoryResult():
            histories.print_result(out, _with_python_advice(result), with_coverage=True)
        case _:
            raise TypeError(f"{type(result).__name__} has no report")
    if isinstance(result, Result | Simulation):
        print_lemmas_along(out, result.trace)


def _with_python_advice(result: HistoryResult) -> HistoryResult:
    """`check_history` has an argument where the command has an option."""

    def in_python(fix: str) -> str:
        fix = fix.replace("--initial-values unknown", "existing_data=True")
        return fix.replace("--initial-values empty", "existing_data=False")

    caveats = tuple(replace(each, fix=in_python(each.fix)) for each in result.caveats)
    return result if caveats == result.caveats else replace(result, caveats=caveats)


def _print_run(out: Console, run: Trace) -> None:
    print_origin(out, run.origin)
    print_trace(out, run)
    if run.violates:
        put(out, f"This run violates {run.violates}.", 0, style="bold")


def _print_last_steps(out: Console, result: TraceResult) -> None:
    """The steps of the spec for the last valid lines, if the check has kept them."""
    if result.behaviour is None:
        return
    recording = traces.recording_of(result)
    table = renamed(diagram(recording.protocol, recording.trace), recording.names)
    if isinstance(out, Cell):
        out.draw_columns(table, recording.beside())
    else:
        print_columns(out, table)
    if result.left_out:
        put(out, f"These logs leave out {result.left_out:,} entries that no line shows.", 0)
    out.print()
