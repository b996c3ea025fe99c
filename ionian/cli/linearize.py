"""`ionian linearize FILE...`: are recorded histories of client operations linearizable?"""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

import click
from rich.console import Console

from ionian.cli.files import output_option, write_json
from ionian.report.check import console, put
from ionian.report.histories import is_about_first_value, print_result
from model_check.behaviour.progress import live_line
from model_check.behaviour.verdict import EXIT_STATUS, worst_status
from model_check.behaviour.wording import counted, duration, number
from model_check.histories import FORMATS, MODELS, Result, check_history, read_history
from model_check.histories.first_value import FirstValue
from model_check.histories.history import shown


@click.command()
@click.argument("files", nargs=-1, required=True, type=click.Path(path_type=Path), metavar="FILE...")
@click.option("--model", "model_name", type=click.Choice(list(MODELS)), required=True, help="register: read, write and cas. kv: get, put and append.")
@click.option("--format", "format_name", type=click.Choice(list(FORMATS)), help="The files' format (default: the contents tell; docs/histories.md).")
@click.option(
    "--first-values",
    type=click.Choice(["unknown", "empty"]),
    help="What keys held before the history: any value, or no data. Default: unknown for the format ionian, empty for the formats of tests.",
)
@click.option("--timeout", type=click.FloatRange(min=0, min_open=True), default=None, metavar="SECONDS", help="Stop each search after this time, undecided.")
@output_option("--json", "json_file", help_text="Write the verdicts.")
def linearize(
    *, files: tuple[Path, ...], model_name: str, format_name: str | None, first_values: str | None, timeout: float | None, json_file: Path | None
) -> int:
    """Check recorded client histories for linearizability.

    A history lists the operations of clients: when each started and ended, and what it returned. It is linearizable if the
    clients could have seen the same with a single copy of the data. If not, the first response that does not fit is shown.
    Files may be compressed (.gz), and `-` is standard input.

    \b
    ionian run raft --history history.ndjson
    ionian linearize history.ndjson --model register --format ionian

    Exit status: 0 all files are linearizable, 1 one is not, 2 usage error or invalid file, 3 undecided.
    """  # noqa: D301  # \b is for click
    model, out = MODELS[model_name], console()
    results: list[Result] = []
    err = console(stderr=True)
    with live_line(err, "reading the histories"):
        histories = [read_history(path, format_name, model) for path in files]
    for history in histories:
        existing_data = (first_values or ("unknown" if history.format == "ionian" else "empty")) == "unknown"
        interrupted = bool(results) and results[-1].stopped == "interrupted"
        with live_line(err, f"checking {history.file}"):
            if interrupted:
                result = Result(history, model, "undecided", 0.0, stopped="interrupted")
            else:
                result = check_history(history, model, timeout, existing_data=existing_data)
        print_result(out, result)
        if result.violation is not None and not existing_data and is_about_first_value(result.violation):
            put(out, "next: if the key had a value before the history began, add --first-values unknown", 0)
        results.append(result)
    write_json(json_file, [result.to_json() for result in results])
    found = {EXIT_STATUS[result.verdict] for result in results}
    if found == {0}:
        _print_coverage(out, results)
    return worst_status(found)


def _print_coverage(out: Console, results: Sequence[Result]) -> None:
    """Print what was checked in the histories that are linearizable."""
    outcomes = [operation.outcome for result in results for operation in result.history.operations]
    unknown = outcomes.count("unknown")
    open_end = f"; {number(unknown)} had no reply, so both cases were allowed: effect or no effect" if unknown else ""
    put(out, f"covered: {counted(len(outcomes), 'operation')} in {duration(sum(result.seconds for result in results))}{open_end}", 0)
    if first := [value for result in results for value in result.first_values]:
        put(out, f"assumed: {_described(first)}", 0)


def _described(first: Sequence[FirstValue]) -> str:
    """The values that keys had before the history began, of which one is shown."""
    key, place = first[0].key, first[0].operation.place
    name = "the register" if key is None else f"key {shown(key)}"
    others = f", and {counted(len(first) - 1, 'other key')} had a value, too" if len(first) > 1 else ""
    return f"{name} held {shown(first[0].value)} before the history began ({place}){others}"
