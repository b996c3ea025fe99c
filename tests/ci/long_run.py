"""Runs the long tests on two cores, and resumes where the last run of this code has stopped.

Other arguments go to pytest, to choose some of the tests. The status is 0 if all have passed,
1 if one has failed, also in an earlier run, 2 if pytest could not run them, and 3 if some are left.
"""

import argparse
import hashlib
import json
import os
import shlex
import signal
import subprocess
import sys
from collections import Counter
from contextlib import suppress
from pathlib import Path, PurePosixPath

import pytest

from tests.ci.long_record import Record
from tests.ci.times import time_by_folder
from tests.seeds import SEED

PASSED, FAILED, ERROR, UNFINISHED = range(4)
_TEARDOWN_SECONDS = 30
"""Tests that are cut off get this time to stop their servers."""


def _git(*words):
    return subprocess.run(["git", *words], stdout=subprocess.PIPE, check=True).stdout


def state_folder():
    """Results count only for the commit, the uncommitted changes and the seed that gave them."""
    name = _git("rev-parse", "--short=12", "HEAD").decode().strip()
    new = _git("ls-files", "-z", "--others", "--exclude-standard").split(b"\0")
    files = [path for path in (Path(os.fsdecode(each)) for each in new) if path.is_file()]
    changes = _git("diff", "--binary", "HEAD") + b"".join(bytes(f) + f.read_bytes() for f in files)
    if changes:
        name += f"-changed-{hashlib.sha256(changes).hexdigest()[:8]}"
    return Path(".long-tests", f"{name}-seed-{SEED}")


def run_pytest(record, folder, seconds, arguments):
    """pytest's status; None if the limit, Ctrl-C or SIGTERM has ended it."""
    known = record.ended()
    record.keep_only(known)  # a run that was killed may have left half a line
    record.selection_file.unlink(missing_ok=True)
    command = [sys.executable, "-m", "pytest", "-n2", "-p", "tests.ci.long_record"]
    command += [f"--long-record={folder}", f"--long-known={len(known)}", *arguments]
    process = subprocess.Popen(command, stdin=subprocess.DEVNULL, start_new_session=True)
    try:
        return process.wait(seconds)
    except subprocess.TimeoutExpired, KeyboardInterrupt:
        # An engine catches the interrupt, and its test then fails. That must not count.
        in_time = record.ended()
        _stop(process)
        record.keep_only(in_time)
        return None


def _stop(process):
    with suppress(subprocess.TimeoutExpired, KeyboardInterrupt, ProcessLookupError):
        os.killpg(process.pid, signal.SIGINT)
        process.wait(_TEARDOWN_SECONDS)
    with suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()


def report(ended, left, folder):
    yield from time_by_folder((str(PurePosixPath(_file_of(e)).parent), e.seconds) for e in ended)
    counts = Counter(each.outcome for each in ended)
    outcomes = ", ".join(f"{counts[word]} {word}" for word in ("passed", "failed", "skipped"))
    yield f"{outcomes}, {left} left; to start again, delete {folder}"
    if counts["failed"]:
        yield f"{Record(folder).failures_file} has the failures. These commands repeat them:"
    for test in (each.test for each in ended if each.outcome == "failed"):
        yield f"IONIAN_SEED={SEED} .venv/bin/pytest -n0 -m '' {shlex.quote(test)}"


def _file_of(ended):
    return ended.test.partition("::")[0]


def main():
    parser = argparse.ArgumentParser(prog=".ci/long", description=__doc__, allow_abbrev=False)
    parser.add_argument("--minutes", type=float, default=240, help="the time limit (default: 240)")
    parser.add_argument(
        "--sample", type=int, metavar="N", help="N cases of every test function, long or not"
    )
    options, for_pytest = parser.parse_known_args()
    if options.sample is None:
        # The usual distribution would let the second worker begin in the middle of the order.
        choice = ["-m", "long", "--dist=load", "--maxschedchunk=1"]
    elif options.sample >= 1:
        choice = [f"--turn={SEED}", f"--sample={options.sample}"]
    else:
        parser.error(f"--sample must be at least 1; got {options.sample}")
    if not options.minutes > 0:
        parser.error(f"--minutes must be above 0; got {options.minutes:g}")
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, signal.default_int_handler)
    folder = state_folder()
    folder.mkdir(parents=True, exist_ok=True)
    record = Record(folder)
    known = len(record.ended())
    status = run_pytest(record, folder, options.minutes * 60, [*choice, *for_pytest])

    is_collected = record.selection_file.exists()
    selected = set(json.loads(record.selection_file.read_bytes()) if is_collected else ())
    ended = [each for each in record.ended() if each.test in selected or not is_collected]
    left = len(selected) - len(ended) if is_collected else "an unknown number"
    sys.stdout.writelines(f"{line}\n" for line in report(ended, left, folder))
    has_new_failure = any(each.outcome == "failed" for each in record.ended()[known:])
    is_usual = status in (None, pytest.ExitCode.OK, pytest.ExitCode.NO_TESTS_COLLECTED)
    if not (is_usual or has_new_failure) or (status is not None and not selected):
        sys.stderr.write("error: pytest could not run the tests, or found none; see its output\n")
        return ERROR
    if any(each.outcome == "failed" for each in ended):
        return FAILED
    return UNFINISHED if left else PASSED


if __name__ == "__main__":
    sys.exit(main())
