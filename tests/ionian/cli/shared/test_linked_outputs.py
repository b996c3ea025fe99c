"""An output goes through a symbolic link, which stays.

Each link is in the test's own folder, and none leads to an entry of `/dev`. So even if these tests
fail, no link of the system is replaced.
"""

import json
import os
import subprocess
import sys
from pathlib import Path
from subprocess import PIPE

import pytest

from ionian.cli.main import run
from ionian.platforms.files import write_file
from tests.ionian.cli.shared.input_files import BROKEN, HISTORY, INPUTS, SIMULATED

pytestmark = pytest.mark.needs("links")

LINEARIZE = ["linearize", "--model", "register", "history.ndjson"]


@pytest.fixture(autouse=True)
def _in_a_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("history.ndjson").write_text(HISTORY)
    Path("published").mkdir()


def link(name, target):
    Path(name).symlink_to(target)
    return Path(name)


def error_of(arguments, capsys):
    assert run(arguments) == 2
    return " ".join(capsys.readouterr().err.split())


@pytest.mark.parametrize(
    ("command", "status"),
    [
        ("linearize --model register history.ndjson --json", 0),
        (f"check {BROKEN} --itf", 1),
        (f"check {BROKEN} --html", 1),
        (f"{SIMULATED} --history", 0),
    ],
)
def test_the_target_is_written(command, status):
    Path("published/target").touch()
    output = link("output", "published/target")
    assert run([*command.split(), "output"]) == status
    assert output.is_symlink()
    assert Path("published/target").stat().st_size > 0
    assert os.listdir("published") == ["target"]


def test_a_chain_of_relative_links_may_end_at_a_new_file():
    second = link("published/latest", "../new")
    first = link("output", "published/latest")
    write_file(first, "text")
    assert first.is_symlink()
    assert second.is_symlink()
    assert Path("new").read_text() == "text"


def test_an_export_keeps_a_link_in_its_folder():
    module = link("published/Consensus.tla", "../Linked.tla")
    assert run(["export", "tla", "consensus", "-o", "published"]) == 0
    assert module.is_symlink()
    assert "MODULE Consensus" in Path("Linked.tla").read_text()


@pytest.mark.parametrize("name", INPUTS)
def test_an_input_behind_a_link_is_kept(name, capsys):
    Path(name).write_bytes(INPUTS[name])
    link("result.json", name)
    assert "would overwrite" in error_of([*LINEARIZE, "--json=result.json"], capsys)
    assert Path(name).read_bytes() == INPUTS[name]


@pytest.mark.parametrize("target", ["output", "missing/file", "published"])
def test_a_link_that_leads_to_no_file_is_refused(target, capsys):
    output = link("output", target)
    assert "cannot be written" in error_of([*LINEARIZE, "--json", "output"], capsys)
    assert output.is_symlink()


@pytest.mark.needs("linux")
@pytest.mark.parametrize("mode", ["w", "a"])
def test_redirected_standard_output_gets_the_result_and_the_report(mode):
    output = link("output", "/proc/self/fd/1")
    with open("log", mode) as log:
        print("before", file=log, flush=True)
        command = [sys.executable, "-m", "ionian", *LINEARIZE, "--json", "output"]
        subprocess.run(command, stdout=log, check=True, timeout=100)
        print("after", file=log)
    assert output.is_symlink()
    text = Path("log").read_text()
    start = text.index("[\n")
    results, end = json.JSONDecoder().raw_decode(text, start)
    assert results[0]["verdict"] == "linearizable"
    rest = text[:start] + text[end:]
    assert rest.startswith("before\n")
    assert "LINEARIZABLE" in rest
    assert rest.endswith("after\n")


@pytest.mark.needs("linux")
def test_the_log_of_another_process_is_appended_to():
    Path("log").write_text("before\n")
    command = [sys.executable, "-c", "import sys; sys.stdin.read()"]
    with open("log", "a") as log, subprocess.Popen(command, stdin=PIPE, stdout=log) as other:
        write_file(link("output", f"/proc/{other.pid}/fd/1"), "text")
    assert Path("log").read_text() == "before\ntext"


@pytest.mark.needs("linux")
def test_a_descriptor_for_reading_is_refused(capsys):
    with open("history.ndjson") as history:
        link("output", f"/proc/self/fd/{history.fileno()}")
        assert "cannot be written" in error_of([*LINEARIZE, "--json", "output"], capsys)
    assert Path("history.ndjson").read_text() == HISTORY
