"""Runs the `python`, `pytest` and `java` commands that the pages name, at a small size."""

import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from ionian.cli.main import run
from tests.docs.pages import DOCS
from tests.docs.test_index import FOLDERS, PAGES, ROOT
from tests.model_check.tlc import JAR

TEXT = "".join(page.read_text(encoding="utf-8") for page in (*PAGES, ROOT / "proofs/__init__.py"))
PROGRAMS = set(re.findall(r"`python (-m [^`]+|tests/[^`]+)`", TEXT))
SELECTIONS = sorted(set(re.findall(r"`(?:\w+=\S+ )?pytest ([^`]+)`", TEXT)))

QUICK = ["", ".against_tlc", ".commands checks", ".commands proofs", ".implementation"]
SMALLER = {
    **{f"-m benchmarks{name}": f"-m benchmarks{name} --quick" for name in QUICK},
    "-m benchmarks.mutation --again": "-m benchmarks.mutation --again --size 1 --seeds 1",
    "-m benchmarks.mutation.exhaustive raft": "-m benchmarks.mutation.exhaustive raft /quorum.",
    "-m benchmarks.mutation.scopes raft": "-m benchmarks.mutation.scopes paxos --mutants 2",
    "-m benchmarks.mutation.walk_seeds": "-m benchmarks.mutation.walk_seeds --edits 1 --seeds 1",
    "-m ionian.generate": "-m ionian.generate hints runs pages",
    "-m ionian.generate.proof_hints FILE": (
        "-m ionian.generate.proof_hints examples/protocols/fenced_lock_proof.py"
    ),
    "-m ionian.generate.proof_hints raft": "-m ionian.generate.proof_hints paxos",
    "-m tests.conformance.mutants.catalogue --write": (
        "-m tests.conformance.mutants.catalogue --write 'one vote too few'"
    ),
    "-m tests.model_check.all_methods --seed 5000 --minutes 60": (
        "-m tests.model_check.all_methods --seed 3 --minutes 0.1"
    ),
    "-m tests.model_check.explore.search.boxes.random_clusters 0 500": (
        "-m tests.model_check.explore.search.boxes.random_clusters 0 2"
    ),
    "-m tests.model_check.tlc": "-m tests.model_check.tlc consensus 3",
    "-m tests.model_check.traces.random_traces 10000": (
        "-m tests.model_check.traces.random_traces 30"
    ),
    "-m tests.proofs.code.generated.new_seeds --seed 1000 --minutes 60": (
        "-m tests.proofs.code.generated.new_seeds --seed 1000 --minutes 0.1"
    ),
    "tests/model_check/all_engines/compare_engines.py 0 1000 --log specs.ndjson": (
        "tests/model_check/all_engines/compare_engines.py 0 10 --log specs.ndjson"
    ),
    "tests/model_check/all_engines/compare_engines.py 20000 20500 --log specs.ndjson": (
        "tests/model_check/all_engines/compare_engines.py 20000 20010 --log specs.ndjson"
    ),
    "tests/model_check/all_engines/relations.py 0 3000": (
        "tests/model_check/all_engines/relations.py 0 10"
    ),
}
ELSEWHERE = {
    *(f"-m benchmarks.{name}" for name in ("serve rates", "serve stress")),
    "-m benchmarks.code_proofs",
    "-m benchmarks.runtime rate latency waiters",
    "-m benchmarks.runtime failover growth snapshot dicts link",
    *(f"-m ionian.generate.second_solver{option}" for option in ("", " --deployed", " --durable")),
    "-m tests.released.earlier_tests COMMIT",
}
"""tests/benchmarks, tests/ionian/generate and tests/released run these."""
EXTRAS = {
    ".mutation": ("mutmut", "mutation"),
    "--cvc5": ("cvc5", "second-solver"),
    "-m website": ("sphinx", "website"),
}
"""For a part of a command: the module that it needs, and the extra that has it."""
FEW_FILES = "tests/test_reference.py tests/docs/test_tutorials.py tests/proofs/code/test_mutants.py"
"""A selection without a path must find a test in these. To collect all takes half a minute."""
NO_TLC = f"set {JAR} to the path of tla2tools.jar to run TLC"


def test_the_tables_name_only_commands_that_are_shown():
    assert {*SMALLER, *ELSEWHERE, "-m ionian.generate"} <= PROGRAMS
    assert "-m mutants" in SELECTIONS


@pytest.fixture
def checkout(tmp_path):
    """A copy, because some programs rewrite pages and proof hints."""
    for folder in (*FOLDERS, ".github"):
        shutil.copytree(ROOT / folder, tmp_path / folder)
    others = "pyproject.toml", "setup.py", "LICENSE", ".pre-commit-config.yaml"
    for file in (*ROOT.glob("*.md"), *(ROOT / name for name in others)):
        shutil.copy(file, tmp_path)
    return tmp_path


@pytest.mark.long
@pytest.mark.parametrize("program", sorted(PROGRAMS - ELSEWHERE))
def test_a_program_works(program, checkout):
    for word, (module, extra) in EXTRAS.items():
        if word in program:
            pytest.importorskip(module, reason=f"needs pip install -e '.[{extra}]'")
    if program.endswith("tlc") and JAR not in os.environ:
        pytest.skip(NO_TLC)
    command = [sys.executable, *shlex.split(SMALLER.get(program, program))]
    settings = os.environ | {"PYTHONPATH": str(checkout)}
    done = subprocess.run(
        command, cwd=checkout, env=settings, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr
    results = "benchmarks/mutation/results.json"
    assert (checkout / results).read_text() == (ROOT / results).read_text(), (
        "a small run loses nothing"
    )


@pytest.mark.long
@pytest.mark.parametrize("selection", SELECTIONS)
def test_a_choice_of_tests_finds_some(selection):
    command = [sys.executable, "-m", "pytest", "--collect-only", "-q", *shlex.split(selection)]
    command += ["-o", f"testpaths={FEW_FILES}"]
    assert "::test_" in subprocess.check_output(command, cwd=ROOT, text=True)


@pytest.mark.needs("unix shell")
@pytest.mark.long
def test_the_hook_refuses_a_commit_that_ruff_refuses(tmp_path):
    """Only this hook: `.ci/run` has the other two, and they need the whole checkout."""
    pytest.importorskip("pre_commit", reason="needs pip install pre-commit")
    assert "`pip install pre-commit && pre-commit install`" in TEXT
    shutil.copy(ROOT / ".pre-commit-config.yaml", tmp_path)
    (tmp_path / "wrong.py").write_text("print(nothing)\n")
    settings = {
        "PATH": f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}",
        "HOME": str(tmp_path),
        "SKIP": "mypy,imports",
    }
    commit = "git -c user.name=test -c user.email=test@localhost commit -m test"
    script = (
        f"git init -q && pre-commit install && git add wrong.py .pre-commit-config.yaml && {commit}"
    )
    done = subprocess.run(
        script, shell=True, cwd=tmp_path, env=settings, capture_output=True, text=True, check=False
    )
    assert done.returncode == 1
    assert "Undefined name `nothing`" in done.stderr


@pytest.mark.long
@pytest.mark.skipif(JAR not in os.environ, reason=NO_TLC)
def test_tlc_checks_an_export_as_the_page_says(tmp_path, monkeypatch):
    page = (DOCS / "explanation/for-tla-users.md").read_text(encoding="utf-8")
    export, cd, java = map(
        str.split, re.findall(r"^    ((?:ionian|cd|java) .*)", page, re.MULTILINE)
    )
    monkeypatch.chdir(tmp_path)
    assert run(export[1:]) == 0
    command = [os.environ[JAR] if word.endswith(".jar") else word for word in java]
    printed = subprocess.check_output(command, cwd=cd[1], text=True)
    assert "No error has been found" in printed
    assert " 185369 distinct states found, 0 states left" in printed
