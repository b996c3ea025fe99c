"""`.ci/long` resumes, remembers failures, and counts no test that it has cut off."""

import os
import shlex
import signal
import subprocess
import sys
import time

import pytest

from tests import seeds
from tests.ci.times import read_junit, time_by_folder
from tests.tiers import ROOT

TOOLS = ("times.py", "long_run.py", "long_record.py", "rotation.py", "errata.toml")
TESTS = """
import os, pathlib, time, pytest
(pytestmark := pytest.mark.long)  # `tiers.py` would read a plain assignment as that of this file

@pytest.fixture(autouse=True)
def noted(request):
    with open("log", "a") as log:
        print(request.node.name, file=log)
"""
SOUND = "def test_sound(): pass\n"
OTHERS = """
@pytest.mark.parametrize("case", ["it's a b"])
def test_wrong(case): assert os.environ["IONIAN_SEED"] != "5"

def test_waits():
    try:
        pathlib.Path("waiting").touch()
        while not os.path.exists("may-end"):
            time.sleep(0.05)
    except KeyboardInterrupt:
        assert False, "as an engine would report an interrupt"
"""


class Project:
    def __init__(self, folder):
        self.folder = folder
        self.write("pytest.ini", "[pytest]\naddopts = --import-mode=importlib\nmarkers = long\n")
        self.write(".gitignore", "log\nwaiting\nmay-end\n.long-tests\n__pycache__\n")
        self.write("tests/a/test_others.py", TESTS + OTHERS)
        self.write("tests/proofs/code/test_sound.py", TESTS + SOUND)
        self.write("conftest.py", "pytest_plugins = ['tests.ci.rotation']\n")
        for name in ("seeds.py", *(f"ci/{name}" for name in TOOLS)):
            self.write(f"tests/{name}", (ROOT / "tests" / name).read_text())
        who = "-c user.name=test -c user.email=test@localhost"
        script = f"git init -q && git add . && git {who} commit -qm test"
        subprocess.run(script, shell=True, cwd=folder, check=True)

    def write(self, name, text):
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / name).write_text(text)

    def start(self, *words, seed=5):
        self.write("log", "")
        command = [sys.executable, "-m", "tests.ci.long_run", *words]
        settings = os.environ | {"IONIAN_SEED": str(seed)}
        return subprocess.Popen(
            command, cwd=self.folder, env=settings, stdout=subprocess.PIPE, text=True
        )

    def finish(self, process):
        """The status, and the tests that have begun."""
        self.output = process.communicate()[0]
        return process.returncode, (self.folder / "log").read_text().splitlines()

    def run(self, *words, seed=5):
        return self.finish(self.start(*words, seed=seed))


@pytest.fixture
def project(tmp_path):
    return Project(tmp_path)


@pytest.mark.long
@pytest.mark.needs("unix shell")
def test_a_run_resumes_and_remembers_its_failures(project):
    process = project.start("-n0")
    while not (project.folder / "waiting").exists() and process.poll() is None:
        time.sleep(0.05)
    process.send_signal(signal.SIGTERM)
    assert project.finish(process) == (1, ["test_sound", "test_wrong[it's a b]", "test_waits"])
    assert "1 passed, 1 failed, 0 skipped, 1 left" in project.output

    project.write("may-end", "")
    assert project.run() == (1, ["test_waits"])
    assert "2 passed, 1 failed, 0 skipped, 0 left" in project.output
    assert "  tests/a\n" in project.output
    (failures,) = project.folder.glob(".long-tests/*/failures.txt")
    assert "assert '5' != '5'" in failures.read_text()
    variable, _, *words = shlex.split(project.output.splitlines()[-1])
    command = ["env", variable, sys.executable, "-m", "pytest", *words]
    repeated = subprocess.run(command, cwd=project.folder, capture_output=True, check=False)
    assert b" 1 failed in " in repeated.stdout
    assert project.run() == (1, [])
    assert project.run("-n0", "tests/proofs") == (0, [])


@pytest.mark.long
@pytest.mark.needs("unix shell")
def test_another_seed_or_other_code_starts_again(project):
    only = "-n0", "-k", "sound"
    assert project.run(*only) == (0, ["test_sound"])
    assert project.run(*only, seed=6) == (0, ["test_sound"])
    project.write("new.py", "")
    assert project.run(*only) == (0, ["test_sound"])


@pytest.mark.long
@pytest.mark.needs("unix shell")
def test_a_sample_has_each_function_and_a_larger_one_extends_it(project):
    many = "@pytest.mark.parametrize('n', range(120))\ndef test_many(n): pass\n"
    project.write("tests/a/test_others.py", TESTS + many)
    project.write("tests/a/test_quick.py", TESTS.replace("pytestmark", "_") + SOUND)
    status, first = project.run("-n0", "--sample", "2")
    assert (status, len(first), first.count("test_sound")) == (0, 4, 2)
    assert project.run("-n0", "--sample", "2", seed=6)[1] != first
    status, (further,) = project.run("-n0", "--sample", "3")
    assert further not in first
    assert "5 passed, 0 failed, 0 skipped, 0 left" in project.output


@pytest.mark.long
@pytest.mark.needs("unix shell")
def test_the_limit_leaves_the_run_unfinished(project):
    assert project.run("--minutes", "0.1", "-k", "waits")[0] == 3


@pytest.mark.long
@pytest.mark.needs("unix shell")
def test_a_test_that_does_not_end_fails(project):
    assert project.run("--long-limit=1", "-k", "waits") == (1, ["test_waits"])
    assert "the test has not ended within 1 s" in project.output


@pytest.mark.long
@pytest.mark.needs("unix shell")
def test_a_crash_is_a_failure_and_a_broken_file_is_an_error(project):
    crashes = "def test_crash(): os._exit(1)\n@pytest.mark.parametrize('n', range(9))\n"
    project.write("tests/b/test_more.py", TESTS + crashes + "def test_later(n): time.sleep(0.3)\n")
    assert project.run("tests/b")[0] == 1
    assert "9 passed, 1 failed, 0 skipped, 0 left" in project.output
    assert project.run("-k", "no_such_test") == (2, [])
    project.write("tests/b/test_more.py", "import no_such_module\n")
    assert project.run("-k", "sound")[0] == 2


def test_the_slowest_folder_comes_first(tmp_path):
    (tmp_path / "tier.xml").write_text("""<testsuites><testsuite>
        <testcase classname="tests.a.test_x" name="test_1" time="100"/>
        <testcase classname="tests.b.c.test_y.TestIt" name="test_2[0.5]" time="150"/>
        <testcase classname="tests.b.c.test_z" name="test_3" time="50"/>
        <testcase classname="" name="tests.d.test_skipped" time="1"/>
    </testsuite></testsuites>""")
    assert time_by_folder(read_junit(tmp_path / "tier.xml")) == [
        " seconds  tests  folder",
        "     200      2  tests/b/c",
        "     100      1  tests/a",
        "       1      1  other folders",
        "     301      4  total",
    ]


def test_each_value_of_the_variable_has_seeds_of_its_own(monkeypatch):
    found = []
    for value in (0, 1, 2):
        monkeypatch.setattr(seeds, "SEED", value)
        found += seeds.shifted(range(0, 40_000, 1_000))
        assert seeds.shifted(39_000) == found[-1]
    assert found[:40] == [*range(0, 40_000, 1_000)]
    assert len(set(found)) == 120
