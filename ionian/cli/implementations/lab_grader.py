"""Grades one submission for `lab grade-all`: `python -m ... FILE LAB SEED [--full]`.

It prints a line of JSON for each stage. The student's code runs in this process, and can print such
lines too. So the reader (`checks/grading/`) checks them, and never uses pickle.
"""

import io
import json
import os
import sys
import threading
from collections import deque
from dataclasses import asdict
from pathlib import Path
from typing import NoReturn

from ionian.checks.grading.submissions import ERROR, StageResult
from ionian.conformance.labs.solution import Solution
from ionian.conformance.labs.stages import stages_of
from ionian.errors import IonianError
from ionian.platforms.sandbox import limit_memory
from ionian.platforms.standard_output import disconnect_streams
from ionian.report.labs.grade import Request, graded
from ionian.report.shared.printing import console

_UNWRAPPED = 1_000
_MAX_GIB = 2
"""The memory of a submission, including the solver of the stage `proof`."""


def main(file: Path, lab: str, seed: int, *, full: bool) -> NoReturn:
    """Grade all stages, and end the process with any threads that the student has started."""
    limit_memory(_MAX_GIB << 30)
    threading.Thread(target=_exit_with_parent, args=(os.dup(0),), daemon=True).start()
    results = os.fdopen(os.dup(1), "w", encoding="ascii")
    disconnect_streams()
    remaining = deque(stages_of(lab))

    def as_at_home(text: str) -> str:
        for prefix in (f"{file.parent}{os.sep}", f"{file.parent.as_posix()}/"):
            text = text.replace(prefix, "")
        return text

    def send(verdict: str, message: str, report: str = "") -> None:
        stage = remaining.popleft().name
        if MemoryError.__name__ in message:
            message = f"{message.rstrip(': ')} (a submission may use {_MAX_GIB} GiB)"
        result = StageResult(stage, verdict, as_at_home(message), as_at_home(report))
        results.write(json.dumps(asdict(result)) + "\n")
        results.flush()

    def give_up(error: IonianError) -> NoReturn:
        """Another thread calls this while a handler blocks the main one."""
        while remaining:
            send(ERROR, str(error))
        os._exit(0)

    while remaining:
        report = io.StringIO()
        try:
            request = Request(
                Solution(file), remaining[0], seed, full, give_up=give_up, is_own_file=False
            )
            verdict, message = graded(console(report, width=_UNWRAPPED), request)
        except IonianError as error:
            verdict = ERROR
            message = str(error)
        except Exception as error:  # the other stages may still get a grade
            verdict = "inconclusive"
            message = f"the grader has failed: {error!r}"
        send(verdict, message, report.getvalue())
    os._exit(0)


def _exit_with_parent(pipe: int) -> NoReturn:
    """The parent writes nothing, so the read returns when the parent ends."""
    os.read(pipe, 1)
    os._exit(1)


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2], int(sys.argv[3]), full="--full" in sys.argv[4:])
