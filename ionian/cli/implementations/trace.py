"""`ionian trace validate FILE...`: did an implementation follow the rules of Raft?"""

from pathlib import Path

import click

from ionian.cli.shared.command_kinds import UsualCommand
from ionian.cli.shared.error_message import report_error
from ionian.cli.shared.files import json_option, output_option, write_json
from ionian.cli.shared.help_with_pages import GroupedCommandWithPages
from ionian.cli.shared.questions import show_option
from ionian.model_check.shared.inputs.file import InputFile
from ionian.model_check.shared.inputs.input_lines import InputError
from ionian.model_check.shared.verdicts.verdict import EXIT_STATUS, worst_status
from ionian.model_check.traces.ionian.merge import merge as merged
from ionian.model_check.traces.validate import FORMATS, check_trace
from ionian.platforms.files import write_file
from ionian.platforms.progress import live_line
from ionian.report.counterexamples.page import write_recording
from ionian.report.counterexamples.questions import is_asking
from ionian.report.counterexamples.recording import SHOWN_STEPS
from ionian.report.implementations.answers import print_answers
from ionian.report.implementations.traces import (
    print_not_covered,
    print_trace_result,
    recording_of,
    shortened_logs,
)
from ionian.report.shared.output_kinds import PAGE
from ionian.report.shared.printing import console


@click.group(cls=UsualCommand)
def trace() -> None:
    """Check traces of your own Raft against the spec."""


@trace.command(cls=GroupedCommandWithPages)
@click.argument(
    "files", nargs=-1, required=True, type=click.Path(path_type=Path), metavar="FILE..."
)
@click.option(
    "--format",
    "format_name",
    type=click.Choice(list(FORMATS)),
    help="Default: detected from the contents.",
)
@click.option(
    "--continue",
    "keeps_going",
    is_flag=True,
    help="Continue after an invalid line, and list all of them by kind.",
)
@show_option
@output_option(
    "--html",
    "html_file",
    kind=PAGE,
    help_text="Write the run as a web page. Shows the last steps of one FILE.",
)
@json_option
def validate(
    *,
    files: tuple[Path, ...],
    format_name: str | None,
    keeps_going: bool,
    html_file: Path | None,
    json_file: Path | None,
) -> int:
    """Check whether each FILE shows a valid run of Raft. `-` is standard input.

    For an invalid trace, the report shows the first invalid line, what the node did wrong, and the
    rule of Raft that it broke. Files may be compressed (.gz). docs/reference/file-formats.md
    describes the format.

    \b
    Exit status:
      0  all traces are valid
      1  some trace is invalid
      2  some file is not a trace; it is reported and skipped
      3  undecided: a trace has no step, a limit was reached, or you interrupted
    """  # noqa: D301  # \b keeps the lines apart
    if html_file is not None and len(files) > 1:
        raise click.UsageError(f"--html shows one trace, got {len(files)} files")
    out = console()
    results = []
    statuses = set()
    most_steps = SHOWN_STEPS if html_file or is_asking() else 0
    for path in files:
        try:
            with live_line(console(stderr=True), f"checking {path}"):
                result = check_trace(path, format_name, most_steps, keeps_going)
        except InputError as fault:
            statuses.add(report_error(str(fault)))
            continue
        except KeyboardInterrupt:
            click.echo(f"interrupted: {path} and the files after it are not checked", err=True)
            statuses.add(EXIT_STATUS["undecided"])
            break
        if is_asking():
            print_answers(out, recording_of(result), note=shortened_logs(result))
        print_trace_result(out, result)
        if html_file is not None:
            write_file(html_file, write_recording(recording_of(result)))
        results.append(result)
        statuses.add(EXIT_STATUS[result.verdict])
    if statuses == {0}:
        print_not_covered(out)
    write_json(json_file, [result.to_json() for result in results])
    return worst_status(statuses)


@trace.command(cls=GroupedCommandWithPages)
@click.argument(
    "files", nargs=-1, required=True, type=click.Path(path_type=Path), metavar="FILE..."
)
def merge(*, files: tuple[Path, ...]) -> int:
    """Merge the FILEs of several nodes into one trace, and print it.

    Lines of a FILE keep their order, and a message is received after it was sent, so no clock is
    needed. If the log of a node was split, name its FILEs in their order.

    \b
    ionian trace merge a.ndjson b.ndjson c.ndjson | ionian trace validate -
    """  # noqa: D301  # \b keeps the example on its line
    for line in merged(files, _say_what_is_left_out):
        click.echo(line)
    return 0


def _say_what_is_left_out(file: InputFile) -> None:
    if file.skipped:
        click.echo(f"{file.path}: skipped {file.skipped}", err=True)
    if file.cut_off:
        click.echo(f"{file.path}: line {file.cut_off} is cut off and was left out", err=True)
