"""DIVERGES lists the uncommitted changes whose functions ran, and no others."""

import json
from types import SimpleNamespace

import pytest

from ionian.conformance.counterexamples.entered_changes import entered_changes
from ionian.conformance.counterexamples.line_trace import Line
from ionian.conformance.refactor_check.source_diff.line_changes import line_changes
from ionian.conformance.refactor_check.source_diff.statements import Version
from ionian.conformance.scenarios.outcome import Failure
from ionian.folders import folder_of
from ionian.report.implementations.uncommitted import CHANGES, change_rows
from tests.conformance.refactor_check.repositories import Repository

pytestmark = pytest.mark.inside

FILE = "impl/toy/__init__.py"
CODE = """\
LIMIT = 1
UNUSED = 1
class Node:
    def __init__(self):
        self.votes = 1
    @property
    def term(self):
        def called():
            return LIMIT + 1
        def never_called():
            return 1
        return called() + 1
    @term.setter
    def term(self, term):
        self.votes = term + 1
"""


def entered(old, new, scenario, named=()):
    """The changes that a scripted run enters, if its cluster is one `Node`."""
    names = {}
    exec(compile(new, str(folder_of("impl").parent / FILE), "exec"), names)
    versions = [Version({FILE: code.encode()}, "ionian.impl.toy", "") for code in (old, new)]
    failure = Failure(Exception(), SimpleNamespace(cluster=names["Node"]), 0, scenario=scenario)
    return entered_changes(failure, line_changes(*versions), named)


def test_a_setter_a_nested_function_and_a_constant_count_only_if_they_are_used():
    found = entered(CODE, CODE.replace("1", "2"), lambda node: node.term)
    assert sorted(change.line for change in found) == [1, 5, 9, 12]


@pytest.mark.parametrize("slip", ["", "self.count = 8"], ids=["deleted", "changed"])
def test_the_odd_change_of_a_large_refactor_comes_first(slip):
    methods = "".join(f"    def m{n}(self):\n        self.x{n} = {n}\n" for n in range(40))
    old = f"class Node:\n    def __init__(self):\n        self.inner = self\n{methods}"
    old = old.replace("x7 = 7", "x7 = 7\n        self.count = 0")
    new = old.replace("self.x", "self.inner.x").replace("self.count = 0", slip)
    found = entered(old, new, lambda node: [getattr(node, f"m{n}")() for n in range(40)])
    heading, *rows = change_rows(found, 4, 80)
    assert heading == f"{CHANGES} (4 of 41):"
    assert len(rows) == 3
    assert max(map(len, rows)) <= 80
    assert "in Node.m7: " in rows[0]
    assert "self.count" in rows[0]
    assert "\n".join(change_rows(found, None, 80)).count("+ self.inner.x") == 40


CALLS = """\
class Node:
    def handle(self):
        self.a = 1
        self.first()
        self.second()
        self.begin()
        self.padding()
        self.padding()
        self.last()
    def first(self):
        self.b = self.gone = 1
        self.c = 1
    def second(self):
        self.d = 1
    def begin(self):
        self.e = 1
        self.answer()
    def answer(self):
        self.f = 1
    def padding(self):
        pass
    def last(self):
        self.g = 1
"""


def test_the_named_function_comes_first_then_its_callers_then_what_ran_closest():
    new = CALLS.replace("        self.c = 1\n", "")
    for value, name in enumerate("adefg", 2):
        new = new.replace(f"self.{name} = 1", f"self.{name} = {value}")
    file, line = str(folder_of("impl").parent / FILE), None
    for function in ("handle", "begin", "answer"):
        line = Line(file, 0, f"Node.{function}", line)
    found = entered(CALLS, new, lambda node: node.handle(), [line])
    order = [change.function.removeprefix("Node.") for change in found]
    assert order == ["answer", "begin", "handle", "second", "first", "last"]


@pytest.mark.parametrize("room", [4, 5, 8])
@pytest.mark.parametrize("words", [5, 12])
def test_the_first_change_is_shown_whole(room, words):
    slip = f"self.c = {' + '.join(['1000'] * words)}"
    new = CALLS.replace("self.c = 1", f"{slip}\n        self.x = 0").replace("self.g = 1", "pass")
    found = entered(CALLS, new, lambda node: node.handle())
    found.sort(key=lambda change: change.new != slip)
    rows = change_rows(found, room, 80)
    assert f"+ {slip}" in " ".join(" ".join(rows).split())
    assert len(rows) <= room
    assert max(map(len, rows)) <= 80


@pytest.mark.slow
@pytest.mark.parametrize(
    ("core", "file", "deleted", "verdict"),
    [
        ("paxos", "impl/paxos/proposer.py", "self._wait -= 1", "gets stuck"),
        ("multi-paxos", "impl/multi_paxos/node.py", "self._awaited = 0", "raises an error"),
    ],
)
def test_each_form_of_the_report_names_a_deletion(core, file, deleted, verdict, tmp_path):
    """The test of the tutorial does so for Raft, and for a step that the spec forbids."""
    repository = Repository(tmp_path / "my clone")
    repository.edit(file, f"        {deleted}\n", "")
    (repository.folder / file).with_name("new.py").write_text("def unused():\n    return 1\n")
    files = "--json ../result.json --html ../page.html"
    found = repository.ionian(f"refine impl {core} --quick --workers 1 {files}")
    (change,) = json.loads((tmp_path / "result.json").read_text())["uncommitted_changes"]
    place = f"{file}:{change['line']}, in {change['function']}:"
    assert (change["kind"], change["old"]) == ("deleted", deleted)
    assert verdict in found.text
    assert f"{CHANGES}: {place} - {deleted}" in found.text
    assert found.fits_the_screen(), found.screen
    assert rf"{place}\n  - {deleted}" in (tmp_path / "page.html").read_text("utf-8")
