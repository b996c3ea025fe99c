"""A report names every invariant that is false in the last state."""

from pathlib import Path

import pytest

from ionian.cli.main import run

pytestmark = pytest.mark.slow

SPEC = """from ionian import *

class Node(Sort): pass

class Mine(Protocol):
    default_scope = Scope(node=2)
    x: bool
    nodes: Set[Node]
    def init(self) -> None:
        self.x = False
        self.nodes = Set()
    @action
    def flip(self) -> None:
        self.x = True
    @invariant
    def one(self) -> bool: return not self.x
    @invariant
    def true(self) -> bool: return not self.nodes
    @invariant
    def two(self) -> bool: return not self.x
    @invariant
    def three(self) -> bool: return not self.x
"""
AWKWARD = """
    @invariant
    def undefined(self) -> bool: return max(1 for n in self.nodes) == 0
    @invariant
    def slow(self) -> bool:
        return all(a <= a | b for a in subsets(Node) for b in subsets(Node))
"""
LINE = "also false in the last state: two, three"
CHECK = "check mine.py --engine interpreter"


@pytest.fixture
def report(tmp_path, monkeypatch, capsys):
    def lines(command, text=SPEC):
        Path("mine.py").write_text(text, "utf-8")
        assert run(command.split()) == (0 if command.startswith("replay") else 1)
        return capsys.readouterr().out.splitlines()

    monkeypatch.chdir(tmp_path)
    return lines


@pytest.mark.parametrize(
    "command",
    [
        CHECK,
        "simulate mine.py --engine interpreter",
        "bmc mine.py --max-depth 1",
        "prove mine.py --workers 1",
    ],
)
def test_each_engine_names_them(command, report):
    assert LINE in report(command)


def test_so_do_the_page_and_the_replay(report):
    report(f"{CHECK} --html run.html --itf run.json")
    assert LINE in Path("run.html").read_text("utf-8")
    assert LINE in report("replay run.json")


def test_an_unrequested_invariant_cannot_stop_the_report(report):
    lines = report(f"{CHECK} --property one --nodes 12", SPEC + AWKWARD)
    assert LINE in lines
    assert "too slow to evaluate in the last state: slow" in lines
