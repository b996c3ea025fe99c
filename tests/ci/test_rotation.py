"""Every case gets its turn, and the regression test of every erratum runs in each."""

import os
import re
import subprocess
import sys
import tomllib
from collections import Counter

import pytest

from tests.ci import rotation
from tests.ci.rotation import Period, function_of, missing_from, period_of, selection
from tests.tiers import ROOT

CASES = {
    f"test_{count}_{period.name}[{n}]": period
    for period in Period
    for count in (1, 5, 250)
    for n in range(count)
}
WITH_SNAPSHOTS = """
import pytest

@pytest.mark.slow
@pytest.mark.parametrize("n", range(12))
def test_number(n, snapshot):
    assert n == snapshot
"""


def test_each_case_is_due_once_in_its_period():
    runs = Counter(test for turn in range(7, 7 + Period.LONG) for test in selection(CASES, turn))
    assert runs == {test: Period.LONG // period for test, period in CASES.items()}


def test_a_turn_has_an_even_share_of_a_family_whatever_else_is_collected():
    family = {test: period for test, period in CASES.items() if "250_SLOW" in test}
    for turn in range(Period.SLOW):
        assert len(selection(family, turn)) - 250 // Period.SLOW in (0, 1)
        assert selection(family, turn) == selection(CASES, turn) & family.keys()


def test_a_sample_has_the_turn_and_every_function():
    sample = selection(CASES, 3, sample=1)
    assert sample > selection(CASES, 3)
    assert set(map(function_of, sample)) == set(map(function_of, CASES))


def test_verdicts_and_errata_do_not_rotate(monkeypatch):
    monkeypatch.setattr(rotation, "regression_tests", lambda: {"a.py::all", "a.py::one[1]"})
    for test in ("tests/verdicts/a.py::any", "a.py::all[2]", "a.py::one[1]"):
        assert period_of(test, {"slow"}) is Period.ALWAYS
    assert period_of("a.py::one[1]", {"long"}) is Period.ALWAYS
    assert period_of("a.py::one[2]", {"slow"}) is Period.SLOW
    assert period_of("a.py::quick", {"second_tier"}) is Period.ALWAYS
    assert missing_from({"a.py::all[2]": Period.LONG}) == {"a.py::all", "a.py::one[1]"}


def test_every_erratum_names_its_tests():
    changes = (ROOT / "CHANGELOG.md").read_text(encoding="utf-8")
    counts = {}
    for release in changes.split("\n## ")[1:]:
        if errata := release.partition("\n### Errata\n")[2].partition("\n#")[0]:
            counts[release.split()[0]] = len(re.findall("^- ", errata, re.MULTILINE))
    listed = tomllib.loads(rotation.ERRATA.read_text(encoding="utf-8"))
    assert {release: sum(map(bool, each.values())) for release, each in listed.items()} == counts


def test_the_tests_of_the_errata_exist(pytestconfig):
    files = {test.partition("::")[0] for test in rotation.regression_tests()}
    assert {file for file in files if not (ROOT / file).is_file()} == set()
    assert pytestconfig.stash[rotation.MISSING] == set()


@pytest.mark.slow
def test_the_snapshots_of_other_turns_are_not_taken_for_unused(tmp_path):
    """Otherwise a turn fails although all its tests pass, and an update deletes those snapshots."""
    (tmp_path / "test_numbers.py").write_text(WITH_SNAPSHOTS, encoding="utf-8")
    (tmp_path / "pytest.ini").write_text("[pytest]\nmarkers = slow", encoding="utf-8")

    def pytest_with(*options):
        # As in `.ci/run`, it names no file: syrupy would then count in another way.
        command = [sys.executable, "-m", "pytest", "-q", "-p", "tests.ci.rotation", *options]
        # With xdist's variables, syrupy would take it for a worker, and count nothing.
        own = {name: value for name, value in os.environ.items() if not name.startswith("PYTEST_")}
        environment = own | {"PYTHONPATH": str(ROOT)}
        done = subprocess.run(
            command, cwd=tmp_path, env=environment, check=False, capture_output=True, text=True
        )
        assert done.returncode == 0, done.stdout
        return done.stdout

    pytest_with("--snapshot-update")
    assert "1 passed, 11 deselected" in pytest_with("--turn=0", "-m", "slow")
    pytest_with("--turn=0", "--snapshot-update")
    assert "12 snapshots passed" in pytest_with()
