"""Grades the submissions of a class, each in a process of its own."""

from __future__ import annotations

import io
import os
import tempfile
import time
from collections import deque
from collections.abc import Callable, Collection, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from multiprocessing.connection import Connection, wait
from pathlib import Path

import psutil

from ionian.conformance.labs.solution import Solution
from ionian.conformance.labs.stages import Stage, stages_of
from ionian.errors import IonianError
from ionian.model_check.shared.verdicts.verdict import EXIT_STATUS
from ionian.platforms.children import Child, start_method
from ionian.platforms.standard_output import disconnect_streams
from ionian.report.labs.archives import is_unpacked
from ionian.report.labs.grade import Request, graded
from ionian.report.labs.uploads import is_document, is_visible, solution_in
from ionian.report.shared.printing import console

ERROR = "error"
"""In place of a verdict, if the file cannot run."""
_LOOK_EVERY = 0.2
_SLOWEST_MACHINE = 20
"""A process that only waits is ended after this multiple of the limit, in real time."""
_UNWRAPPED = 1_000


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
    return Submission(upload.name, choice.file, stages_of(lab), note=choice.note)


def grade_all(
    submissions: Sequence[Submission],
    *,
    seed: int,
    workers: int,
    seconds: float,
    progress: Callable[[str], None],
) -> None:
    """Fill in the results. `seconds` limits the processor time of each submission."""
    waiting = deque(each for each in submissions if each.remaining)
    running: list[_Grading] = []
    try:
        while waiting or running:
            while waiting and len(running) < workers:
                running.append(_Grading(waiting.popleft(), seed))
            done = len(submissions) - len(waiting) - len(running)
            progress(f"{done} of {len(submissions)} submissions graded")
            wait([each.child.pipe for each in running], _LOOK_EVERY)
            for each in [*running]:
                each.collect(seconds)
                if not each.submission.remaining:
                    each.stop()
                    running.remove(each)
    finally:
        for each in running:
            each.stop()


class _Grading:
    """A process. It has an empty working folder, because two students may write the same file."""

    def __init__(self, submission: Submission, seed: int) -> None:
        self.submission, self._began = submission, time.monotonic()
        self._folder = tempfile.TemporaryDirectory(ignore_cleanup_errors=True)
        file, lab = submission.file.absolute(), submission.stages[0].lab
        self.child = Child(partial(_work, file, lab, seed, self._folder.name), start_method())

    def collect(self, limit: float) -> None:
        submission, pipe = self.submission, self.child.pipe
        try:
            while submission.remaining and pipe.poll():
                result = pipe.recv()
                if isinstance(result, StageResult):
                    submission.results.append(result)
                else:
                    submission.end(ERROR, str(result))
        except (EOFError, OSError):
            submission.end(ERROR, "the process has ended without a verdict")
        used = (time.monotonic() - self._began) / _SLOWEST_MACHINE
        with suppress(psutil.Error):
            times = psutil.Process(self.child.process.pid).cpu_times()
            used = max(used, times.user + times.system)
        if used > limit:
            submission.end("inconclusive", f"stopped at the time limit of {limit:g} s")

    def stop(self) -> None:
        self.child.stop()
        self._folder.cleanup()


def _work(file: Path, lab: str, seed: int, folder: str, pipe: Connection) -> None:
    """Send a result for each stage, or the error of a handler that cannot be stopped."""
    os.chdir(folder)
    disconnect_streams()

    def as_at_home(text: object) -> str:
        for prefix in (f"{file.parent}{os.sep}", f"{file.parent.as_posix()}/"):
            text = str(text).replace(prefix, "")
        return str(text)

    def give_up(error: IonianError) -> None:
        pipe.send(IonianError(as_at_home(error)))

    for stage in stages_of(lab):
        report = io.StringIO()
        try:
            request = Request(Solution(file), stage, seed, full=False, give_up=give_up)
            verdict, message = graded(console(report, width=_UNWRAPPED), request)
        except IonianError as error:
            verdict, message = ERROR, str(error)
        except Exception as error:  # the other stages may still get a grade
            verdict, message = "inconclusive", f"the grader has failed: {error!r}"
        texts = as_at_home(message), as_at_home(report.getvalue())
        pipe.send(StageResult(stage.name, verdict, *texts))
