"""The README, done as a reader would do it: every command that it shows is run, and what it shows
is what is printed.
"""

import ast
import json
import os
import re
import shlex
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

import pytest

from ionian.folders import FOLDERS
from ionian.platforms.cache_folder import cache_root
from tests.docs.pages import assert_shown, text_of, transcripts
from tests.needs import link_or_copy

ROOT = Path(__file__).parents[2]
README = (ROOT / "README.md").read_text(encoding="utf-8")
BLOCKS = re.findall(r"^```(\w+)\n(.*?)^```", README, flags=re.DOTALL | re.MULTILINE)
(FOR_WINDOWS,) = re.findall(r"```powershell\n(.*?)```", text_of("how-to/install.md"), re.DOTALL)
QUICK_START = [
    f"python3 -m venv .venv && .venv/bin/pip install -q --prefer-binary -e {rest}"
    for rest in (". && .venv/bin/ionian check raft", "'.[test]' && .venv/bin/pytest")
]


SHOWN = {
    **dict.fromkeys(re.findall(r"`(ionian [a-z]+ [^`]+|ionian list)`", README), ""),
    **{f"ionian {command}": shown for command, shown in transcripts("../README.md")},
}
"""The commands of the README, with the output that it shows for each."""
REFINE = "ionian refine impl raft --nodes 3 --seeds 1"


@dataclass(frozen=True)
class Command:
    """How a command is run: its exit status, and whether it takes long."""

    status: int = 0
    long: bool = False
    prints: str = ""
    """A part of its output, if the README shows none."""


# The README's commands, and the main ones of the pages that it leads to.
COMMANDS = {
    "ionian check elections": Command(),
    "ionian break raft": Command(long=True),
    "ionian check raft": Command(long=True),
    "ionian check paxos": Command(),
    "ionian prove raft": Command(long=True),
    "ionian prove paxos": Command(long=True),
    "ionian check raft --nodes 3 --terms 2": Command(),
    'ionian break raft --rule "vote once per term"': Command(),
    "ionian check paxos --acceptors 5 --ballots 2": Command(prints="\nHOLDS  "),
    "ionian refine impl raft --quick": Command(),
    "ionian refine impl paxos --nodes 5 --seeds 1": Command(
        prints="CONFORMS  67 runs match the spec"
    ),
    'ionian check raft --witness "sum(self.role[n] == Role.LEADER for n in Node) == 2"': Command(),
    'ionian why "Leader Completeness"': Command(),
    "ionian why agreement --spec paxos": Command(
        prints="2. An acceptor that has promised a ballot never votes in a lower one.\n"
        "   [promises_bind, votes_bind]"
    ),
    'ionian why "vote once per term" --full': Command(),
    "ionian refine impl raft": Command(long=True),
    "ionian prove deployed-raft": Command(long=True),
    "ionian prove any-raft": Command(long=True),
}
ELSEWHERE = {
    "ionian prove impl raft",  # `.ci/run` runs these two
    "ionian prove impl paxos",
    "ionian prove multi-paxos",  # tests/proofs/paxos/test_multi_paxos.py
}
"""They take minutes, and the README shows none of their output."""


@pytest.fixture
def ionian(tmp_path: Path):
    """Run a command of the README in a folder that looks like the checkout and may be
    written to.
    """
    for package in (*FOLDERS, "tests"):
        link_or_copy(tmp_path / package, ROOT / package)

    def run(command: str) -> tuple[int, str]:
        environment = {
            **os.environ,
            "PYTHONPATH": str(tmp_path),
            "IONIAN_CACHE_DIR": str(cache_root()),
            "COLUMNS": "80",
        }
        program = [sys.executable, "-m", "ionian", *shlex.split(command)[1:]]
        done = subprocess.run(
            program, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False
        )
        # On a slow machine a run says every 30 seconds how far it is.
        progress = r"( so far| done( .*)?|/s|busiest action \w+| of disk| in all, .*)$"
        assert [line for line in done.stderr.splitlines() if not re.search(progress, line)] == []
        return done.returncode, done.stdout

    return run


@pytest.mark.needs("unix shell")
def test_the_quick_start_is_two_lines_and_the_job_reads_them() -> None:
    block = README.split("<!-- quick start -->\n", 1)[1]
    language, text = re.findall(r"\A```(\w+)\n(.*?)^```", block, flags=re.DOTALL | re.MULTILINE)[0]
    assert (language, text.splitlines()) == ("sh", QUICK_START)
    script = (ROOT / ".ci" / "run").read_text(encoding="utf-8")
    (program,) = re.findall(r"awk '([^']+)' \"\$root/README.md\"", script)
    read = subprocess.run(
        ["awk", program, str(ROOT / "README.md")], capture_output=True, text=True, check=True
    )
    assert read.stdout.splitlines() == QUICK_START


def test_windows_gets_the_same_two_lines() -> None:
    translated = "\n".join(QUICK_START).replace("python3", "py").replace(" &&", ";")
    assert FOR_WINDOWS.strip() == translated.replace("/bin/", "\\Scripts\\").replace("'", '"')


def test_the_workflow_runs_the_quick_start_on_macos_and_windows() -> None:
    workflow = (ROOT / ".github" / "workflows" / "ci.yml").read_text(encoding="utf-8")
    for line in (*QUICK_START, *FOR_WINDOWS.splitlines()):
        assert f"- run: {line}\n" in workflow


def test_the_other_ways_to_install_are_tried_by_the_job() -> None:
    script = (ROOT / ".ci" / "run").read_text(encoding="utf-8")
    for command in ("uv tool install -e .", "pipx install -e ."):
        assert f"`{command}`" in text_of("how-to/install.md")
        assert f"/{command}\n" in script.replace('/"', "/")


def test_every_command_is_run() -> None:
    assert set(SHOWN) <= {*COMMANDS, *ELSEWHERE}
    assert not any(map(SHOWN.get, ELSEWHERE))


def test_the_spec_is_the_real_one_without_its_docstrings() -> None:
    (shown,) = (ast.parse(text) for language, text in BLOCKS if language == "python")
    spec = ast.parse((ROOT / "spec" / "raft.py").read_text(encoding="utf-8"))
    methods = {node.name: node for node in ast.walk(spec) if isinstance(node, ast.FunctionDef)}
    for method in shown.body:
        del methods[method.name].body[0]
        assert ast.unparse(method) == ast.unparse(methods[method.name])


@pytest.mark.slow
@pytest.mark.parametrize(
    "command",
    [pytest.param(c, marks=pytest.mark.long if how.long else ()) for c, how in COMMANDS.items()],
)
def test_a_command_prints_what_is_shown(ionian, command: str) -> None:
    status, printed = ionian(command)
    assert status == COMMANDS[command].status, printed
    assert COMMANDS[command].prints in printed
    if shown := SHOWN.get(command):
        assert_shown(shown, printed)


@pytest.mark.slow
def test_an_implementation_that_conforms(ionian, tmp_path: Path) -> None:
    status, printed = ionian(f"{REFINE} --json r.json")
    assert status == 0
    lines = printed.splitlines()
    assert len(lines) <= 12
    result = json.loads((tmp_path / "r.json").read_text())
    assert lines[0] == f"CONFORMS  {result['runs']} runs match the spec"
    assert lines[1].startswith(
        f"checked: impl/raft against deployed_raft.py, {result['events']:,} events, "
    )
    assert lines[2] == f"  runs: {result['runs']} with 3 nodes"
    assert "not covered: 1, 2, 4, 5, 6, 7 nodes; " in "\n".join(lines)
    assert lines[-1] == "next: ionian refine impl raft --nodes 3 --seeds 10"
    assert (result["verdict"], result["implementation"], result["spec"], result["nodes"]) == (
        "conforms",
        "raft",
        "DeployedRaft",
        {"3": result["runs"]},
    )
    assert min(result["situations"].values()) > 0
    assert result["events"] > 1_000


@pytest.mark.parametrize(
    ("in_readme", "measured"),
    [
        (r"entries\) in about (\d+) s", r"--terms 5 --index 3` \| ([\d.]+)"),
        (r"ballots in about ([\d.]+) s", r"--acceptors 5 --ballots 4` \| ([\d.]+)"),
        (r"about ([\d,]+) commands", r"\| 64 outstanding \| ([\d,]+)"),
    ],
)
def test_a_headline_figure_is_the_measured_one(in_readme: str, measured: str) -> None:
    performance = (ROOT / "docs" / "reference" / "performance.md").read_text(encoding="utf-8")
    (rounded,), (exact,) = re.findall(in_readme, README), re.findall(measured, performance)
    assert float(rounded.replace(",", "")) == pytest.approx(float(exact.replace(",", "")), rel=0.15)


if __name__ == "__main__":  # `.ci/run` has the output already, and need not search again
    assert_shown(SHOWN["ionian check raft"], sys.stdin.read())
