"""A part of the grades never replaces those of a whole class."""

import json
import shutil
from pathlib import Path

import pytest

from ionian.cli.implementations import lab
from ionian.cli.main import run

COMMAND = ["lab", "grade-all", "paxos", "class", "--csv", "grades.csv", "--json", "grades.json"]
STORED = Path(__file__).parents[2] / "data/stored/26ffad75"
NAMES = ("=b,.py", "a.py", "c.py")


@pytest.fixture
def grade(tmp_path, monkeypatch):
    """Runs the command with a grader that gives one verdict, and may get Ctrl-C."""
    monkeypatch.chdir(tmp_path)
    Path("class").mkdir()
    for name in NAMES:
        Path("class", name).write_text("class Acceptor: pass")

    def graded(verdict, *options, interrupted_at=None):
        def grade_all(submissions, **_):
            for each in submissions:
                if each.name == interrupted_at:
                    raise KeyboardInterrupt
                each.end(verdict, "")

        monkeypatch.setattr(lab, "grade_all", grade_all)
        return run([*COMMAND, *options])

    return graded


def grades():
    """The first verdict of each submission, on which both files agree."""
    rows = json.loads(Path("grades.json").read_bytes())["submissions"]
    found = [row["stages"][0]["verdict"] for row in rows]
    lines = Path("grades.csv").read_text("utf-8-sig").splitlines()[1:]
    assert [line.split('","')[1] for line in lines] == found
    return found


def test_one_submission_keeps_the_grades_of_the_class(grade, capsys):
    assert grade("conforms") == 0
    capsys.readouterr()
    assert grade("diverges", "--submission", "a.py") == 1
    assert grades() == ["conforms"] * 3
    printed = capsys.readouterr()
    assert "DIVERGES" in printed.out
    assert "grades.csv is kept: it has the grades of 3 submissions" in printed.err


def test_one_submission_replaces_another(grade):
    grade("conforms", "--submission", "a.py")
    grade("diverges", "--submission", "c.py")
    assert grades() == ["diverges"]


def test_an_interrupted_run_loses_no_grade(grade):
    assert grade("conforms", interrupted_at="a.py") == 3
    assert grades() == ["conforms", "inconclusive", "inconclusive"]
    grade("diverges", interrupted_at="=b,.py")
    assert grades() == ["conforms", "inconclusive", "inconclusive"]
    grade("diverges", interrupted_at="c.py")
    assert grades() == ["diverges", "diverges", "inconclusive"]


def test_the_grades_of_an_earlier_release(grade):
    for name in ("grades.csv", "grades.json"):
        shutil.copy(STORED / name, name)
    grade("conforms", "--submission", "a.py")
    assert grades() == ["error"] * 2
    grade("conforms")
    assert grades() == ["conforms"] * 3
