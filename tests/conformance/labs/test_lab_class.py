"""`ionian lab grade-all` as a teacher meets it."""

import csv
import json
from pathlib import Path

import pytest

from ionian.cli.main import run
from tests.conformance.labs.lab_edits import MISTAKES
from tests.conformance.labs.lab_files import write
from tests.docs.pages import assert_shown, transcripts

pytestmark = [pytest.mark.slow, pytest.mark.inside]
COMMAND = ["lab", "grade-all", "raft", "submissions", "--csv", "g.csv", "--json", "g.json"]
COMMAND += ["--no-sandbox"]  # so that these tests run on every system
FEW_RUNS = """
from ionian.conformance.campaign import Campaign
from ionian.conformance.labs import runs

Campaign.shorten_failure = lambda _: None
runs._EVENTS = dict.fromkeys(runs.SIZES, 0)
runs._EFFORT = dict.fromkeys(runs._EFFORT, 3_000)
"""
"""The grader has a process of its own, so a submission does what the fixtures do elsewhere."""


@pytest.fixture
def submit(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("COLUMNS", "80")
    Path("submissions").mkdir()

    def submitted(name, edits=None, handlers="election"):
        (folder := Path("submissions", name)).mkdir(parents=True)
        with write(folder, "raft", edits, handlers).open("a") as file:
            file.write(FEW_RUNS)
        return folder

    return submitted


def first_stages():
    submissions = json.loads(Path("g.json").read_bytes())["submissions"]
    return {each["name"]: each["stages"][0] for each in submissions}


def test_no_submission_affects_another(submit, capsys):
    uses_a_module = {"import random": "import random, util", "len(self.nodes) / 2": "util.f(self)"}
    for name, half in (("right/src", "len(node.nodes) / 2"), ("wrong", "0")):
        (submit(name, uses_a_module) / "util.py").write_text(f"def f(node): return {half}")
    submit("hangs", {"self.current_term += 1": "while True: __import__('time').sleep(1)"})
    submit("exits", {"import random": "raise SystemExit"})
    submit("dies", {"import random": "import psutil; psutil.Process().kill()"})
    Path("submissions/=[b]é,1.py").write_text("def")
    Path("submissions/empty").mkdir()
    assert run(COMMAND) == 1
    expected = {
        "=[b]é,1.py": ("error", "=[b]é,1.py:1: invalid syntax"),
        "dies": ("error", "the process has ended"),
        "empty": ("error", "no file in this folder defines"),
        "exits": ("error", "my_raft.py:9: this line ends the process"),
        "hangs": ("error", "my_raft.py:94: this line sleeps"),
        "right": ("conforms", ""),
        "wrong": ("diverges", "n"),
    }
    found = first_stages()
    assert [*found] == [*expected]
    for name, (verdict, message) in expected.items():
        assert (found[name]["verdict"], found[name]["message"][: len(message)]) == (
            verdict,
            message,
        )
    assert "=[b]é,1.py  ERROR" in capsys.readouterr().out
    _, first, *others = csv.reader(Path("g.csv").read_text(encoding="utf-8-sig").splitlines())
    assert first == ["'=[b]é,1.py", *["error"] * 4, "0", "'=[b]é,1.py:1: invalid syntax"]
    assert others[-2][:6] == ["right", "conforms", "error", "error", "error", "1"]


def test_the_time_limit_ends_a_submission(submit):
    submit("slow", {"self.current_term += 1": "self.current_term += 1; sum(range(10**6))"})
    assert run([*COMMAND, "--max-time", "0.2"]) == 1
    assert first_stages()["slow"]["message"] == "stopped at the time limit of 0.2 s"


def test_a_folder_without_submissions_is_refused(submit, capsys):
    assert run(COMMAND) == 2
    assert "has no submission" in capsys.readouterr().err


@pytest.mark.long
@pytest.mark.needs("sandbox")
def test_the_page_for_teachers(submit, capsys):
    submit("group-1", handlers="raft")
    submit("group-2", MISTAKES["does not save its vote"].edits, "raft")
    Path("submissions/group-3.py").write_text("def")
    ((command, shown),) = transcripts("../proofs/labs/teachers.md")
    assert run(command.split()) == 1
    assert_shown(shown, capsys.readouterr().out)
