"""`assert_stage("my_raft.py", "elections")`, for a teacher's tests."""

import io
import os
from pathlib import Path

from ionian.conformance.labs.solution import Solution
from ionian.conformance.labs.stages import stage_named
from ionian.errors import IonianError
from ionian.model_check.shared.verdicts.verdict import EXIT_STATUS
from ionian.platforms.engine_lock import exclusive
from ionian.report.labs.grade import Request, grade
from ionian.report.shared.printing import console


@exclusive
def assert_stage(file: str | os.PathLike[str], stage: str, *, seed: int = 0) -> None:
    """Grade a stage of a lab, as `ionian lab grade` does.

    Raises AssertionError with the report unless the file passes, and IonianError for a wrong stage
    or seed. The file runs in this process, without a sandbox.
    """
    __tracebackhide__ = True
    found, report = stage_named(stage), io.StringIO()
    if type(seed) is not int or seed < 0:
        raise IonianError(f"the seed must be an int from 0 on; got {seed!r}")
    try:
        request = Request(Solution(Path(file)), found, seed, full=False)
        verdict = grade(console(report, width=80), request)
    except IonianError as error:
        raise AssertionError(str(error)) from None
    if EXIT_STATUS[verdict] != 0:
        raise AssertionError(report.getvalue())
