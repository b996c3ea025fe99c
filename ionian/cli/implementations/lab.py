"""`ionian lab`: copy a lab, and grade its stages."""

import os
from collections.abc import Sequence
from pathlib import Path

import click
from rich.console import Console

from ionian.checks.grading.grader_process import grade_all
from ionian.checks.grading.submissions import (
    INTERRUPTED,
    Submission,
    submission_named,
    submissions_in,
)
from ionian.cli.shared.error_message import report_error
from ionian.cli.shared.files import html_option, output_option, write_json
from ionian.cli.shared.help_with_pages import GroupedCommandWithPages
from ionian.cli.shared.overwriting import say_kept
from ionian.cli.shared.search_options import workers_option
from ionian.cli.shared.seconds import Seconds
from ionian.cli.shared.short_help import CommandGroup
from ionian.conformance.labs.solution import Solution
from ionian.conformance.labs.stages import FIRST_STAGES, PAGES, SKELETONS, STAGES, stage_named
from ionian.errors import IonianError
from ionian.model_check.shared.verdicts.verdict import EXIT_STATUS
from ionian.page_paths import with_paths
from ionian.platforms.files import write_file
from ionian.platforms.progress import live_line
from ionian.platforms.shell import joined, quoted
from ionian.report.labs.class_table import as_csv, as_json, print_grades, print_report
from ionian.report.labs.earlier_grades import why_grades_stay
from ionian.report.labs.grade import Request, grade
from ionian.report.shared.output_kinds import GRADES_AS_CSV, GRADES_AS_JSON
from ionian.report.shared.printing import console, print_next

_seed_option = click.option(
    "--seed",
    type=click.IntRange(min=0),
    default=0,
    show_default=True,
    metavar="N",
    help="Random seed. Selects the runs.",
)
_full_option = click.option(
    "--full", is_flag=True, help="Show more detail. Lists all messages and prints."
)
_MAX_TIME = 600


@click.group(cls=CommandGroup)
def lab() -> None:
    """Write Raft or Paxos yourself, and have it graded."""


@lab.command("copy", cls=GroupedCommandWithPages)
@click.argument("name", type=click.Choice([*FIRST_STAGES]), metavar="NAME")
@click.argument("folder", type=click.Path(file_okay=False, path_type=Path), default=".")
def copy_lab(name: str, folder: Path) -> int:
    """Copy a lab's skeleton into a folder.

    NAME is raft or paxos. FOLDER is the current one by default. No file is overwritten.
    """
    file = folder / f"my_{name}.py"
    skeleton = Path(with_paths(SKELETONS[name])).read_bytes()
    try:
        folder.mkdir(parents=True, exist_ok=True)
        with file.open("xb") as copy:
            copy.write(skeleton)
    except FileExistsError as error:
        raise IonianError(f"{error.filename} exists, and is kept; name another folder") from None
    except OSError as error:
        raise IonianError(f"{file} cannot be written: {error.strerror}") from None
    click.echo(f"wrote {file}")
    click.echo(f"read: {with_paths(PAGES[name])}")
    print_next(console(), f"next: ionian lab grade {quoted(file)} {FIRST_STAGES[name].name}")
    return 0


@lab.command("grade", cls=GroupedCommandWithPages)
@click.argument("file", type=click.Path(path_type=Path))
@click.argument("stage")
@_seed_option
@_full_option
@html_option
def grade_stage(
    file: Path, stage: str, seed: int, full: bool, html_file: Path | None = None
) -> int:
    """Grade one stage of your solution.

    For Raft, STAGE is elections, replication, crashes or figure-8 (proofs/labs/raft.md). For Paxos,
    it is acceptor, proposer, learner or proof (proofs/labs/paxos.md).

    Exit status: 0 conforms or proved, 1 diverges or refuted, 2 the file is unfinished or cannot
    run, 3 interrupted or inconclusive.
    """
    names = [each.name for each in STAGES]
    if str(file) in names and stage not in names:
        raise IonianError(f"the file comes before the stage; swap {file} and {stage}")
    found = stage_named(stage)
    if html_file is not None and html_file.resolve() == file.resolve():
        raise IonianError(f"the page would replace your solution {file}; give it another name")
    request = Request(Solution(file), found, seed, full, html_file=html_file, give_up=_exit_with)
    return EXIT_STATUS[grade(console(), request)]


def _exit_with(error: IonianError) -> None:
    """Another thread calls this while a handler blocks the main one."""
    console(stderr=True).show_cursor()
    os._exit(report_error(str(error)))


@lab.command("grade-all", cls=GroupedCommandWithPages)
@click.argument("name", type=click.Choice([*FIRST_STAGES]), metavar="NAME")
@click.argument("folder", type=click.Path(exists=True, file_okay=False, path_type=Path))
@click.option(
    "--submission",
    "only",
    metavar="NAME",
    help="Grade only this file or subfolder. Shows the report of its first failure.",
)
@_seed_option
@_full_option
@workers_option
@click.option(
    "--max-time",
    type=Seconds(),
    default=_MAX_TIME,
    show_default=True,
    metavar="SECONDS",
    help="Stop after this time. Counts the processor time of each submission.",
)
@click.option(
    "--no-sandbox",
    is_flag=True,
    help="Run without a sandbox. Submissions can then use all your files, and the network.",
)
@output_option("--json", "json_file", kind=GRADES_AS_JSON, help_text="Write the result as JSON.")
@output_option(
    "--csv", "csv_file", kind=GRADES_AS_CSV, help_text="Write the table as CSV; `-` prints it."
)
def grade_class(
    *,
    name: str,
    folder: Path,
    only: str | None,
    seed: int,
    full: bool,
    workers: int,
    max_time: float,
    no_sandbox: bool,
    json_file: Path | None,
    csv_file: Path | None,
) -> int:
    """Grade all stages for a whole class.

    NAME is raft or paxos. For each student, FOLDER has a Python file, or a subfolder with one.
    Unpack archives first. Each submission runs in a sandbox, which needs Linux and the program
    bwrap (proofs/labs/teachers.md).

    Exit status: 0 all pass every stage, 1 some do not, 2 usage error, 3 interrupted.
    """
    prints_csv = csv_file == Path("-")
    if prints_csv and json_file == csv_file:
        raise IonianError("the CSV and the JSON cannot both be printed; give one of them a file")
    outputs = [file for file in (json_file, csv_file) if file is not None]
    submissions = submissions_in(folder, name, outputs=outputs)
    if only is not None:
        submissions = [submission_named(submissions, only)]
    try:
        with live_line(console(stderr=True), "grading") as progress:
            grade_all(
                submissions,
                grader=f"{__package__}.lab_grader",
                seed=seed,
                workers=workers,
                seconds=max_time,
                progress=progress,
                in_sandbox=not no_sandbox,
                full=full,
            )
        status = int(any(each.first_failure for each in submissions if not each.is_document))
    except KeyboardInterrupt:
        for each in submissions:
            each.end("inconclusive", INTERRUPTED)
        status = EXIT_STATUS["inconclusive"]
    if not _stays(json_file, submissions, only):
        write_json(json_file, as_json(submissions, seed))
    if prints_csv:
        click.echo(as_csv(submissions, for_excel=False).encode(), nl=False)
    elif csv_file is not None and not _stays(csv_file, submissions, only):
        write_file(csv_file, as_csv(submissions))
    out = console(stderr=prints_csv)
    if only is not None:
        print_report(out, submissions[0])
    print_grades(out, submissions, seed)
    same = [name, str(folder), *_changed_options(seed, max_time, no_sandbox=no_sandbox)]
    if not (full and only):
        _suggest_a_report(out, submissions, same, full=only is not None)
    return status


def _stays(file: Path | None, submissions: Sequence[Submission], only: str | None) -> bool:
    """Whether an output file has more grades than this run. If so, the user is told."""
    if file is None or file == Path("-"):
        return False
    reason = why_grades_stay(file, submissions, is_one=only is not None)
    if reason is not None:
        say_kept(file, reason)
    return reason is not None


def _changed_options(seed: int, max_time: float, *, no_sandbox: bool) -> list[str]:
    return [
        *(["--seed", str(seed)] if seed else []),
        *(["--max-time", f"{max_time:g}"] if max_time != _MAX_TIME else []),
        *(["--no-sandbox"] if no_sandbox else []),
    ]


def _suggest_a_report(
    out: Console, submissions: Sequence[Submission], arguments: Sequence[str], *, full: bool
) -> None:
    """Never suggest `lab grade` here: it would run a student's code with the teacher's rights."""
    for each in submissions:
        if each.first_failure and each.first_failure.report:
            words = [*arguments, "--submission", each.name, *(["--full"] if full else [])]
            print_next(out, f"next: ionian lab grade-all {joined(words)}")
            return
