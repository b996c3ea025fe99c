"""Reads the grades that an output file already has, so that a part does not replace the whole."""

import csv
import io
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ionian.checks.grading.submissions import INTERRUPTED, Submission
from ionian.model_check.shared.inputs.file import read_text
from ionian.model_check.shared.words.wording import counted
from ionian.platforms.overwriting import has_contents
from ionian.report.labs.class_table import text_cell
from ionian.report.shared.output_kinds import GRADES_AS_CSV, GRADES_AS_JSON, json_in


@dataclass(frozen=True)
class _Row:
    name: str
    """As the CSV has it."""
    is_finished: bool


def why_grades_stay(file: Path, submissions: Sequence[Submission], *, is_one: bool) -> str | None:
    """Why the grades of these submissions must not replace a file. None if they may.

    `is_one` says that the user has selected a single submission. Its grades may replace those of
    another single one, so that a script can use one file for each student in turn.
    """
    unfinished = {text_cell(each.name) for each in submissions if each.is_interrupted}
    rows = _rows_in(file) if (is_one or unfinished) and has_contents(file) else []
    if is_one and len(rows) > 1:
        return f"it has the grades of {counted(len(rows), 'submission')}"
    if any(row.is_finished and row.name in unfinished for row in rows):
        return "it has grades that this interrupted run lacks"
    return None


def _rows_in(file: Path) -> list[_Row]:
    if GRADES_AS_CSV.includes(file):
        text = read_text(file)
        csv.field_size_limit(max(len(text), csv.field_size_limit()))  # a student wrote the message
        _, *table = csv.reader(io.StringIO(text))
        return [_Row(cells[0], cells[-1] != INTERRUPTED) for cells in table if cells]
    if GRADES_AS_JSON.includes(file):
        document: Any = json_in(file)
        return list(map(_row_of, document["submissions"]))
    return []


def _row_of(submission: Any) -> _Row:
    """A script may have removed some keys. Then the grades count as finished."""
    match submission:
        case {"name": str(name), "stages": [*_, {"message": message}]}:
            return _Row(text_cell(name), message != INTERRUPTED)
        case {"name": str(name)}:
            return _Row(text_cell(name), is_finished=True)
    return _Row("", is_finished=True)
