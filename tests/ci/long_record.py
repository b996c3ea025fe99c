"""The plugin of pytest for `.ci/long`: it orders and bounds the tests, and records their ends."""

import faulthandler
import json
import signal
from collections import defaultdict
from dataclasses import asdict, dataclass
from pathlib import Path

import pytest

FIRST = (
    "tests/model_check/all_methods/",
    "tests/model_check/all_engines/",
    "tests/model_check/explore/",
    "tests/conformance/mutants/",
    "tests/proofs/code/",
)
"""The tests of soundness, so that a run which its limit ends has done what matters most."""
_LIMIT_SECONDS = 30 * 60
"""For one test, with room for a slow machine."""
_GRACE_SECONDS = 60


@dataclass(frozen=True)
class Ended:
    test: str
    outcome: str
    """As in pytest: passed, failed or skipped."""
    seconds: float


class Record:
    """A folder with the tests that a run has selected, and one line for each that has ended."""

    def __init__(self, folder):
        self.selection_file = Path(folder, "selected.json")
        self.failures_file = Path(folder, "failures.txt")
        """pytest prints a failure only when it ends, hours later, and not again after a resume."""
        self._file = Path(folder, "ended.ndjson")

    def ended(self):
        text = self._file.read_text(encoding="utf-8") if self._file.exists() else ""
        *lines, _unfinished = text.split("\n")
        return [Ended(**json.loads(line)) for line in lines]

    def add(self, ended):
        with self._file.open("a", encoding="utf-8") as file:
            file.write(json.dumps(asdict(ended)) + "\n")

    def add_failure(self, test, text):
        with self.failures_file.open("a", encoding="utf-8") as file:
            file.write(f"=== {test}\n{text}\n")

    def keep_only(self, tests):
        draft = self._file.with_suffix(".draft")
        draft.write_text("".join(json.dumps(asdict(t)) + "\n" for t in tests), encoding="utf-8")
        draft.replace(self._file)


def rank(test):
    return next((n for n, folder in enumerate(FIRST) if test.startswith(folder)), len(FIRST))


def pytest_addoption(parser):
    parser.addoption("--long-record", metavar="FOLDER", help="the state of .ci/long")
    parser.addoption("--long-known", type=int, help="how many tests earlier runs have ended")
    parser.addoption("--long-limit", type=int, default=_LIMIT_SECONDS, help="seconds for each test")


def pytest_configure(config):
    if not hasattr(config, "workerinput"):
        config.pluginmanager.register(_Recorder(Record(config.option.long_record)))


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item):
    """A test fails at its limit. If it hangs outside Python, or continues, its worker ends."""
    seconds = item.config.option.long_limit

    def fail(*_):
        pytest.fail(f"the test has not ended within {seconds} s; make it smaller")

    signal.signal(signal.SIGALRM, fail)
    signal.alarm(seconds)
    faulthandler.dump_traceback_later(seconds + _GRACE_SECONDS, exit=True, file=2)
    try:
        return (yield)
    finally:
        signal.alarm(0)
        faulthandler.cancel_dump_traceback_later()


@pytest.hookimpl(trylast=True)  # after `-m` and `-k`
def pytest_collection_modifyitems(config, items):
    record = Record(config.option.long_record)
    if getattr(config, "workerinput", {}).get("workerid", "gw0") == "gw0":
        record.selection_file.write_text(json.dumps([i.nodeid for i in items]), encoding="utf-8")
    # A worker that replaces a crashed one must collect the same tests as the first ones did.
    done = {ended.test for ended in record.ended()[: config.option.long_known]}
    items[:] = sorted((i for i in items if i.nodeid not in done), key=lambda i: rank(i.nodeid))


class _Recorder:
    def __init__(self, record):
        self._record, self._reports = record, defaultdict(list)

    def pytest_runtest_logreport(self, report):
        self._reports[report.nodeid].append(report)
        if report.failed:
            self._record.add_failure(report.nodeid, report.longreprtext)
        if report.when in ("setup", "call"):  # otherwise the teardown, or the crash of a worker
            return
        reports = self._reports.pop(report.nodeid)
        outcomes = {each.outcome for each in reports}
        outcome = next(word for word in ("failed", "skipped", "passed") if word in outcomes)
        self._record.add(Ended(report.nodeid, outcome, sum(each.duration for each in reports)))
