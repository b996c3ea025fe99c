"""The submissions in the folder of a class, and their grades."""

import os
from collections.abc import Collection, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from ionian.checks.grading.archives import is_unpacked
from ionian.checks.grading.uploads import is_document, is_visible, solution_in
from ionian.conformance.labs.stages import Stage, stages_of
from ionian.errors import IonianError
from ionian.language.errors import nearest_or
from ionian.model_check.shared.verdicts.verdict import EXIT_STATUS

ERROR = "error"
"""In place of a verdict, if the file cannot run."""
INTERRUPTED = "interrupted"
"""The message of each stage that Ctrl-C has prevented."""


@dataclass(frozen=True)
class StageResult:
    """The grade of one stage, with a short reason, and the report that the student would get."""

    stage: str
    verdict: str
    message: str
    report: str = ""

    @property
    def passed(self) -> bool:
        """Whether the verdict is CONFORMS or PROVED."""
        return EXIT_STATUS.get(self.verdict) == 0


@dataclass
class Submission:
    """The work of one student."""

    name: str
    file: Path
    stages: Sequence[Stage]
    results: list[StageResult] = field(default_factory=list)
    folder: Path | None = field(default=None, kw_only=True)
    """The student's subfolder; None for a single file."""
    note: str = field(default="", kw_only=True)
    """Names the other files that could have been the solution."""
    is_document: bool = field(default=False, kw_only=True)
    """It has nothing to grade, like a note or an unpacked archive, so it is listed apart."""

    @property
    def remaining(self) -> Sequence[Stage]:
        """The stages without a result."""
        return self.stages[len(self.results) :]

    @property
    def first_failure(self) -> StageResult | None:
        """None if all stages have passed."""
        return next((result for result in self.results if not result.passed), None)

    @property
    def is_interrupted(self) -> bool:
        """Whether Ctrl-C has left some stages without a grade."""
        return any(result.message == INTERRUPTED for result in self.results)

    def end(self, verdict: str, message: str) -> None:
        """Give the remaining stages one result."""
        self.results += [StageResult(stage.name, verdict, message) for stage in self.remaining]


def submissions_in(folder: Path, lab: str, *, outputs: Collection[Path] = ()) -> list[Submission]:
    """One for each file and each subfolder, so that no student is overlooked.

    `outputs` are the grader's own files, which an earlier call may have left in the folder.
    Raises IonianError if the folder has no code or cannot be read.
    """
    try:
        uploads = sorted(path for path in folder.iterdir() if is_visible(path.name))
    except OSError as error:
        raise IonianError(f"{folder} cannot be read: {error.strerror}") from None
    own = set(map(os.path.realpath, outputs))
    found = [_submission(path, lab) for path in uploads if os.path.realpath(path) not in own]
    if all(each.is_document for each in found):
        fix = "give each student a Python file there, or a subfolder"
        raise IonianError(f"{folder} has no submission; {fix}")
    return found


def submission_named(submissions: Sequence[Submission], name: str) -> Submission:
    """The submission with a name from the table. Raises IonianError if there is none."""
    students = {each.name: each for each in submissions if not each.is_document}
    if name not in students:
        hint = nearest_or(name, students, "write a name from the first column of the table")
        raise IonianError(f"there is no submission `{name}`; {hint}")
    return students[name]


def _submission(upload: Path, lab: str) -> Submission:
    try:
        choice = solution_in(upload, lab)
    except IonianError as error:
        ungraded = Submission(upload.name, upload, stages_of(lab))
        reason = str(error)
        if is_document(upload, lab):
            ungraded.is_document = True
        elif is_unpacked(upload):
            ungraded.is_document = True
            reason = "this archive is already unpacked"
        ungraded.end(ERROR, reason)
        return ungraded
    folder = upload if upload.is_dir() else None
    return Submission(upload.name, choice.file, stages_of(lab), folder=folder, note=choice.note)
