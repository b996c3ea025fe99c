"""Grades the submissions of a class, each as a copy, in a process and a sandbox of its own.

The process is no fork, because a fork would have the teacher's variables and the other students'
grades in its memory.
"""

import json
import os
import shutil
import subprocess
import tempfile
import time
from collections import deque
from collections.abc import Callable, Sequence
from contextlib import ExitStack, suppress
from pathlib import Path

import psutil

from ionian.checks.grading.submissions import ERROR, StageResult, Submission
from ionian.checks.grading.uploads import is_visible
from ionian.errors import IonianError
from ionian.model_check.shared.verdicts.verdict import EXIT_STATUS
from ionian.platforms import sandbox

_LOOK_EVERY = 0.05
_MEASURE_EVERY = 0.5
"""Measuring a submission's time reads the system's whole list of processes."""
_SLOWEST_MACHINE = 20
"""A process that only waits is ended after this multiple of the limit, in real time."""
_MAX_OUTPUT = 1 << 24


def grade_all(
    submissions: Sequence[Submission],
    *,
    grader: str,
    seed: int,
    workers: int,
    seconds: float,
    progress: Callable[[str], None],
    in_sandbox: bool = True,
    full: bool = False,
) -> None:
    """Fill in the results. `seconds` limits the processor time of each submission.

    `grader` is the module that grades one. Raises IonianError if a sandbox is needed, and the
    system offers none.
    """
    waiting = deque(each for each in submissions if each.remaining)
    if waiting and in_sandbox and (reason := sandbox.why_unavailable()):
        raise IonianError(
            f"cannot start a sandbox: {reason}\n"
            "Only if the submissions may use all your files and the network, add --no-sandbox"
        )
    running: list[_Grading] = []
    try:
        while waiting or running:
            while waiting and len(running) < workers:
                running.append(_Grading(waiting.popleft()))
                running[-1].start(grader, seed, in_sandbox=in_sandbox, full=full)
            done = len(submissions) - len(waiting) - len(running)
            progress(f"{done} of {len(submissions)} submissions graded")
            time.sleep(_LOOK_EVERY)
            for each in [*running]:
                if each.finishes(seconds):
                    running.remove(each)
    finally:
        for each in running:
            each.stop()


class _Grading:
    """The process of one submission, and its temporary folder."""

    def __init__(self, submission: Submission) -> None:
        self._submission = submission
        self._began = time.monotonic()
        self._measured = self._began
        self._opened = ExitStack()
        self._process: subprocess.Popen[bytes] | None = None
        self._other_output = ""

    def start(self, grader: str, seed: int, *, in_sandbox: bool, full: bool) -> None:
        """Copy the submission, and start its grader. Raises IonianError."""
        try:
            temporary = tempfile.TemporaryDirectory(prefix="ionian-", ignore_cleanup_errors=True)
            folder = Path(self._opened.enter_context(temporary)).resolve()
            # The output is outside the sandbox, so that no link or pipe can take its place.
            output = folder / "output"
            writable = folder / "sandbox"
            home = writable / "home"
            home.mkdir(parents=True)
            file = _copy(self._submission, writable / "submission")
            arguments = ["-m", grader, str(file), self._submission.stages[0].lab, str(seed)]
            arguments += ["--full"] if full else []
            with output.open("wb") as written:
                self._opened.callback(self._read, output)
                self._process = subprocess.Popen(
                    sandbox.python_command(*arguments, sandbox=writable if in_sandbox else None),
                    cwd=home,
                    env=sandbox.minimal_environment(home),
                    stdin=subprocess.PIPE,
                    stdout=written,
                    stderr=written,
                    start_new_session=True,  # Ctrl-C is for the parent
                )
        except OSError as error:
            raise IonianError(f"cannot grade {self._submission.name}: {error}") from None
        self._opened.enter_context(self._process)
        self._opened.callback(self._process.kill)

    def finishes(self, limit: float) -> bool:
        """Whether the process has ended, or used up its time. If so, all stages get a result."""
        assert self._process is not None, "it has started"
        if self._process.poll() is not None:
            self.stop()
            said = f": {self._other_output}" if self._other_output else ""
            self._submission.end(ERROR, f"the process has ended without a verdict{said}")
            return True
        now = time.monotonic()
        if now - self._measured < _MEASURE_EVERY:
            return False
        self._measured = now
        waited = (now - self._began) / _SLOWEST_MACHINE
        if max(waited, _processor_time(self._process.pid)) > limit:
            self.stop()
            self._submission.end("inconclusive", f"stopped at the time limit of {limit:g} s")
            return True
        return False

    def stop(self) -> None:
        """End the process, take its results so far, and delete its folder."""
        self._opened.close()

    def _read(self, output: Path) -> None:
        submission = self._submission
        with output.open("rb") as file:
            lines = file.read(_MAX_OUTPUT).decode(errors="replace").splitlines()
        for line in lines:
            result = _result_in(line)
            if result and submission.remaining and result.stage == submission.remaining[0].name:
                submission.results.append(result)
            else:
                self._other_output = line[:200]  # Python says here why it could not start


def _result_in(line: str) -> StageResult | None:
    try:
        result = StageResult(**json.loads(line))
    except TypeError, ValueError, RecursionError:
        return None
    is_text = all(isinstance(field, str) for field in vars(result).values())
    return result if is_text and result.verdict in (ERROR, *EXIT_STATUS) else None


def _processor_time(pid: int) -> float:
    """The seconds of a process and its descendants. In a sandbox, the grader is one of those."""
    seconds = 0.0
    with suppress(psutil.Error):
        first = psutil.Process(pid)
        for process in (first, *first.children(recursive=True)):
            times = process.cpu_times()
            seconds += times.user + times.system
    return seconds


def _copy(submission: Submission, target: Path) -> Path:
    """Copy a student's file or subfolder, and return the path of the solution in the copy.

    A link within a subfolder stays a link, because it may lead to a file of the teacher. A file
    that cannot be read is left out, which the grader reports if it needs that file.
    """
    target.mkdir()
    if submission.folder is None:
        with suppress(PermissionError, FileNotFoundError):
            _copy_file(submission.file, target / submission.file.name)
        return target / submission.file.name
    with suppress(shutil.Error, PermissionError):
        shutil.copytree(
            submission.folder,
            target,
            symlinks=True,
            ignore=_not_by_the_student,
            copy_function=_copy_file,
            dirs_exist_ok=True,
        )
    return target / submission.file.relative_to(submission.folder)


def _copy_file(source: str | Path, target: str | Path) -> None:
    if os.path.isfile(source):  # a pipe or a device may never end
        shutil.copyfile(source, target)


def _not_by_the_student(_folder: str, names: list[str]) -> list[str]:
    return [name for name in names if not is_visible(name) and name != "__init__.py"]
