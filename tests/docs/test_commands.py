"""Runs the commands that pages and help name without output, unless a page's own test does."""

import re
import shlex
import subprocess
import sys
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.generate.commands import commands
from tests.docs import test_evidence, test_readme
from tests.docs.pages import DOCS, section
from tests.needs import link_or_copy

OTHER_PAGES = [
    DOCS.parent / page
    for page in (
        "examples/protocols/README.md",
        "proofs/README.md",
        "proofs/chapters/4-with-messages.md",
        "proofs/chapters/5-paxos.md",
        "proofs/code/README.md",
    )
]
TUTORIALS = {
    "how-to/explore-in-the-browser.md",
    "how-to/prove-a-spec.md",
    "how-to/serve-etcd-api.md",
    "how-to/test-another-system.md",
    "tutorials/change-the-protocol.md",
}
"""Their own tests follow these pages from top to bottom."""
SECTIONS_OF_TUTORIALS = [
    ("how-to/prove-a-spec.md", "Check a proof with another solver"),
    ("how-to/test-another-system.md", "Run refinement tests"),
]
"""The commands of these sections are run here as well."""
ELSEWHERE = {
    *test_readme.COMMANDS,
    *test_readme.ELSEWHERE,
    "ionian prove one-page-raft",  # a chapter shows it
    # tests/proofs has these proofs, and tests/spec/raft_family each rule of `durable-raft`.
    "ionian prove durable-raft",
    "ionian prove impl raft --nodes 3",
    *(f"ionian prove {spec} --liveness" for spec in ("raft", "paxos", "multi-paxos")),
    "ionian break durable-raft",
    "ionian break one-page-raft",  # see tests/proofs/raft/test_one_page.py
    *(f"ionian {command}" for command in test_evidence.CHECKED),
    "ionian check paxos --acceptors 3 --ballots 4 --values 2 --max-time 1 --save runs/paxos",
    # The user edits the file between these two; see tests/conformance/own_raft/test_harness.py.
    "ionian refine impl adapter.py:Node --skeleton",
    "ionian refine impl adapter.py:Node",
    # `.ci/ray` runs this, in a network of its own.
    "ionian check raft --on ray",
    "ionian latency --topology my-regions.toml --nodes 5 --json figures.json --plot figures.svg",
    "ionian trace merge a.ndjson b.ndjson c.ndjson | ionian trace validate -",
}
NAMES_ONLY = {"ionian prove impl", "ionian refine impl", "ionian trace validate"}
PLACEHOLDER = re.compile(r"\b(?!DIR)[A-Z]{3,}\b|\bN\b|[{*]")

FEWER_RUNS = {"--seeds 1000": "--seeds 2", "--runs 100": "--runs 3"}
NEEDS = {"history.ndjson": "run raft --history history.ndjson"}
VIOLATES = ("--unfair", "--without")
QUICK = ("ionian list", "ionian export")


def shown():
    texts = [section(page, heading) for page, heading in SECTIONS_OF_TUTORIALS]
    for page in [*sorted(DOCS.rglob("*.md")), *OTHER_PAGES]:
        if f"{page.parent.name}/{page.name}" not in TUTORIALS:
            texts.append(page.read_text(encoding="utf-8"))
    for text in texts:
        yield from re.findall(r"`(ionian \w+ [^`\n]+)`", text)
    for text in (*texts, *(command.help for _, command in commands())):
        # In help, a remark follows three spaces.
        yield from re.findall(
            r"^ *(?:Example: )?(ionian \w+ .+?)(?:   .*)?$", text, flags=re.MULTILINE
        )
    yield "ionian prove spec/paxos.py --suggest"  # a tutorial names it in passing
    (others,) = re.findall(
        r"Try\s+also\s[^.]*", (DOCS / "reference/specs.md").read_text(encoding="utf-8")
    )
    for rule in re.findall(r"`([a-z-]+)`", others):
        yield f"ionian break deployed-raft --rule {rule}"


COMMANDS = sorted({c for c in shown() if not PLACEHOLDER.search(c)} - ELSEWHERE - NAMES_ONLY)


def test_commands_are_found_in_prose_blocks_and_help():
    some = {"ionian list raft", "ionian check raft --thorough", "ionian run raft --runs 100"}
    assert some <= set(COMMANDS)


@pytest.mark.slow
@pytest.mark.parametrize(
    "command",
    [pytest.param(c, marks=() if c.startswith(QUICK) else pytest.mark.long) for c in COMMANDS],
)
def test_a_command_works(command, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    for folder in ("docs", "examples", "proofs", "spec"):
        link_or_copy(Path(folder), DOCS.parent / folder)
    expected = int(any(option in command for option in VIOLATES))
    for many, few in FEWER_RUNS.items():
        command = command.replace(many, few)
    words = shlex.split(command)[1:]
    if words[1] in NEEDS:
        assert run(NEEDS[words[1]].split()) == 0
    # In a process of its own, because --max-memory counts all of it.
    done = subprocess.run([sys.executable, "-m", "ionian", *words], check=False)
    assert done.returncode == expected
