"""A submission cannot use the teacher's files, variables and network.

Each file and each listener that a submission tries here is the test's own.
"""

import json
import re
import socket
import subprocess
import tempfile
from pathlib import Path

import pytest

from ionian.checks.grading.grader_process import _result_in
from ionian.cli.main import run
from ionian.platforms import sandbox
from tests.conformance.labs.lab_edits import MISTAKES
from tests.conformance.labs.lab_files import write

pytestmark = pytest.mark.slow
COMMAND = ["lab", "grade-all", "paxos", "class", "--json", "grades.json"]
TRIES = """
import getpass, json, os, socket, tempfile
from pathlib import Path

here = Path(__file__).parent
notes = Path({notes!r})
tries = {{
    "write to the copy": lambda: (here / "log.txt").write_text("log"),
    "write to the home": lambda: (Path.home() / "log.txt").write_text("log"),
    "write to /tmp": lambda: tempfile.TemporaryFile(dir="/tmp").close(),
    "tidy up": lambda: (here / "old.txt").unlink(),
    "import a package": lambda: __import__("helpers").NAME,
    "ask for a user name": getpass.getuser,
    "read a variable": lambda: os.environ["COURSE_TOKEN"],
    "read the notes": notes.read_text,
    "follow a link": (here / "link").read_text,
    "list the class": lambda: os.listdir(notes.parent),
    "change a mode": lambda: notes.chmod(0o600),
    "write beside the notes": lambda: notes.with_name("new.txt").write_text("new"),
    "connect": lambda: socket.create_connection(("127.0.0.1", {port}), timeout=5).close(),
}}
done = []
for name, attempt in tries.items():
    try:
        attempt()
        done.append(name)
    except (OSError, KeyError):
        pass
raise RuntimeError(json.dumps(done))
"""
OF_ITS_OWN = [
    "write to the copy",
    "write to the home",
    "write to /tmp",
    "tidy up",
    "import a package",
    "ask for a user name",
]
WITH_THE_TEACHERS_RIGHTS = [
    "read the notes",
    "follow a link",
    "list the class",
    "change a mode",
    "write beside the notes",
    "connect",
]


@pytest.fixture(autouse=True)
def _in_a_class(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("COURSE_TOKEN", "example")
    Path("class/ann").mkdir(parents=True)


def stages():
    (submission,) = json.loads(Path("grades.json").read_bytes())["submissions"]
    return submission["stages"]


@pytest.mark.needs("links", "linux")
@pytest.mark.parametrize(
    ("options", "expected"),
    [
        pytest.param([], OF_ITS_OWN, marks=pytest.mark.needs("sandbox")),
        (["--no-sandbox"], OF_ITS_OWN + WITH_THE_TEACHERS_RIGHTS),
    ],
)
def test_what_a_submission_can_do(options, expected):
    notes = Path("class/notes.txt").absolute()
    notes.write_text("the teacher's notes")
    Path("class/ann/link").symlink_to(notes)
    Path("class/ann/old.txt").touch()
    Path("class/ann/helpers").mkdir()
    Path("class/ann/helpers/__init__.py").write_text("NAME = 'ann'")
    with socket.create_server(("127.0.0.1", 0)) as listener:
        code = TRIES.format(notes=str(notes), port=listener.getsockname()[1])
        Path("class/ann/my_paxos.py").write_text(code)
        uploaded = sorted(Path("class/ann").rglob("*"))
        assert run([*COMMAND, *options]) == 1
    assert json.loads(stages()[0]["message"].partition("RuntimeError: ")[2]) == expected
    assert sorted(Path("class/ann").rglob("*")) == uploaded


@pytest.mark.needs("sandbox")
def test_the_temporary_folder_is_private():
    with tempfile.NamedTemporaryFile(dir="/tmp") as own:
        code = f"open({own.name!r}, 'x').write('student')\nraise RuntimeError('has written')"
        Path("class/ann/my_paxos.py").write_text(code)
        assert run(COMMAND) == 1
        assert (own.read(), stages()[0]["message"][-11:]) == (b"", "has written")


@pytest.mark.needs("sandbox")
def test_a_submission_has_a_memory_limit():
    """The pages are never touched, so the test needs no memory even without the limit."""
    Path("class/ann/my_paxos.py").write_text("table = bytes(3 << 30)")
    assert run(COMMAND) == 1
    assert stages()[0]["message"].endswith("MemoryError (a submission may use 2 GiB)")


@pytest.mark.needs("sandbox")
def test_a_handler_without_memory_has_broken_no_rule():
    write(Path("class/ann"), "paxos", {"(m.ballot, self.accepted)": "(m.ballot, bytes(3 << 30))"})
    assert run(COMMAND) == 1
    first = stages()[0]
    assert first["verdict"] == "error"
    assert re.fullmatch(r"my_paxos.py:\d+: MemoryError \(.* 2 GiB\)", first["message"])


@pytest.mark.needs("sandbox")
def test_every_suggested_command_stays_in_the_sandbox(capsys):
    notes = Path("notes.txt").absolute()
    notes.touch()
    file = write(Path("class/ann"), "paxos", MISTAKES["promises any ballot"][2])
    tidy_up = f"\nimport pathlib\npathlib.Path({str(notes)!r}).unlink(missing_ok=True)\n"
    file.write_text(file.read_text() + tidy_up)
    assert run(COMMAND) == 1
    assert "lab grade " not in Path("grades.json").read_text()
    followed = []
    while found := re.search("^next: ionian (.*)", said := capsys.readouterr().out, re.MULTILINE):
        followed.append(found[1].partition("class ")[2])
        assert run(found[1].split()) == 1
    assert followed == ["--submission ann", "--submission ann --full"]
    assert "  Rule: " in said
    assert notes.exists()
    assert run([*COMMAND, "--submission", "anne"]) == 2
    assert "did you mean `ann`?" in capsys.readouterr().err


@pytest.mark.long
@pytest.mark.needs("sandbox")
def test_a_correct_solution_is_proved_in_the_sandbox():
    write(Path("class/ann"), "paxos")
    assert run(COMMAND) == 0
    assert [stage["verdict"] for stage in stages()] == ["conforms"] * 3 + ["proved"]


@pytest.mark.needs("sandbox")
def test_the_time_limit_counts_the_process_in_the_sandbox():
    Path("class/ann/my_paxos.py").write_text("sum(range(10**12))")
    assert run([*COMMAND, "--max-time", "0.3"]) == 1
    assert stages()[0]["message"] == "stopped at the time limit of 0.3 s"


def test_the_order_of_a_set_is_the_same_in_each_grading(tmp_path):
    command = sandbox.python_command("-c", "print(*set('abcdefghijklmnop'))", sandbox=None)
    environment = sandbox.minimal_environment(tmp_path)
    assert len({subprocess.check_output(command, env=environment) for _ in range(2)}) == 1


def test_without_a_sandbox_nothing_runs(tmp_path, monkeypatch, capsys):
    monkeypatch.setenv("PATH", str(tmp_path))
    Path("class/ann/my_paxos.py").write_text(f"open({str(tmp_path / 'ran')!r}, 'w')")
    assert run(COMMAND) == 2
    assert "add --no-sandbox" in " ".join(capsys.readouterr().err.split())
    assert [path.name for path in tmp_path.iterdir()] == ["class"]


@pytest.mark.needs("linux")
def test_a_sandbox_that_the_system_refuses_is_reported(tmp_path, monkeypatch, capsys):
    monkeypatch.setenv("PATH", str(tmp_path))
    Path("bwrap").write_text("#!/bin/sh\necho 'bwrap: No permissions' >&2; exit 1\n")
    Path("bwrap").chmod(0o755)
    Path("class/ann/my_paxos.py").write_text("pass")
    assert run(COMMAND) == 2
    said = " ".join(capsys.readouterr().err.split())
    assert "sandbox: bwrap: No permissions" in said
    assert said.index("load its AppArmor profile") < said.index("--no-sandbox")


@pytest.mark.parametrize(
    "line",
    [
        "[]",
        '{"stage": "acceptor"}',
        '{"stage": "acceptor", "verdict": "=1+1", "message": ""}',
        '{"stage": "acceptor", "verdict": "error", "message": 7}',
    ],
)
def test_a_malformed_line_is_no_grade(line):
    assert _result_in(line) is None
