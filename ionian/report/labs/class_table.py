"""The grades of a class, for a terminal, a spreadsheet and a program."""

import csv
import io
from collections.abc import Sequence
from dataclasses import asdict
from pathlib import Path

from rich.console import Console
from rich.table import Table
from rich.text import Text

from ionian.checks.grading.submissions import Submission
from ionian.model_check.shared.words.wording import counted
from ionian.report.shared.printing import put
from ionian.report.shared.terminal import visible

_BYTE_ORDER_MARK = "\ufeff"
"""Without it, Excel does not read names as UTF-8."""
_MAX_INDENT = 8


def print_grades(out: Console, submissions: Sequence[Submission], seed: int) -> None:
    """The table, the reason for each submission's first failure, and the other files."""
    others = _other_files(submissions)
    submissions = _students(submissions)
    table = Table(box=None, pad_edge=False)
    table.add_column("submission", overflow="fold")
    for stage in submissions[0].stages:
        table.add_column(stage.name, no_wrap=True)
    for each in submissions:
        cells = [Text(r.verdict.upper(), "green" if r.passed else "red") for r in each.results]
        table.add_row(Text(_one_line(each.name)), *cells)
    out.print(table)
    out.print()
    failed = [(each, failure) for each in submissions if (failure := each.first_failure)]
    for each, failure in failed:
        put(out, _one_line(f"{each.name}, {failure.stage}: {failure.message}"), 0)
    for each in submissions:
        if each.note:
            put(out, _one_line(f"{each.name}: {each.note}"), 0)
    for file, reason in others.items():
        put(out, _one_line(f"not graded: {file.name}: {reason}"), 0)
    total, passed = counted(len(submissions), "submission"), len(submissions) - len(failed)
    put(out, f"checked: {total} with seed {seed}, of which {passed} passed all stages", 0)
    put(out, "not covered: other runs; CONFORMS is a test, and no proof", 0)


def print_report(out: Console, submission: Submission) -> None:
    """The report of a submission's first failure.

    The student's code could have written it, so it is indented, and shown as plain text.
    """
    failure = submission.first_failure
    if failure is not None and failure.report:
        for line in failure.report.splitlines():
            put(out, _one_line(line).lstrip(), 2 + min(len(line) - len(line.lstrip()), _MAX_INDENT))
        out.print()


def as_json(submissions: Sequence[Submission], seed: int) -> dict[str, object]:
    """All results, with their reports."""
    rows = [
        {
            "name": each.name,
            "file": str(each.file),
            "note": each.note,
            "stages": [asdict(result) | {"passed": result.passed} for result in each.results],
        }
        for each in _students(submissions)
    ]
    others = [
        {"name": file.name, "file": str(file), "reason": reason}
        for file, reason in _other_files(submissions).items()
    ]
    lab = submissions[0].stages[0].lab
    return {"lab": lab, "seed": seed, "submissions": rows, "other_files": others}


def as_csv(submissions: Sequence[Submission], *, for_excel: bool = True) -> str:
    """One row for each submission."""
    text = io.StringIO()
    writer = csv.writer(text, lineterminator="\n", quoting=csv.QUOTE_NONNUMERIC)
    stages = [stage.name for stage in submissions[0].stages]
    writer.writerow(["submission", *stages, "stages passed", "first failure"])
    for each in _students(submissions):
        verdicts = [result.verdict for result in each.results]
        passed = sum(result.passed for result in each.results)
        message = each.first_failure.message if each.first_failure else ""
        writer.writerow([text_cell(each.name), *verdicts, passed, text_cell(message)])
    return (_BYTE_ORDER_MARK if for_excel else "") + text.getvalue()


def _students(submissions: Sequence[Submission]) -> list[Submission]:
    return [each for each in submissions if not each.is_document]


def _other_files(submissions: Sequence[Submission]) -> dict[Path, str]:
    """Each file that has nothing to grade, with the reason."""
    return {each.file: each.results[0].message for each in submissions if each.is_document}


def _one_line(text: str) -> str:
    """A file's name need not be valid Unicode."""
    return visible(" ".join(text.splitlines())).encode(errors="backslashreplace").decode()


def text_cell(text: str) -> str:
    """A spreadsheet would evaluate a cell that begins like a formula."""
    return f"'{_one_line(text)}" if text.lstrip().startswith(tuple("=+-@")) else _one_line(text)
