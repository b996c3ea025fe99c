"""Kinds of quorum: their sizes in a scope, their axioms, and their meaning in each engine."""

import pytest

from ionian import Scope, ScopeError, SpecError, check, prove
from ionian.cli.main import run
from ionian.model_check.bounded.bmc import bmc
from ionian.model_check.explore.common.contract import Options
from ionian.spec.quorums import weighted
from tests.model_check.explore.native.differential import compare

SPEC = """
from ionian import *

class Node(Sort): pass
class Reading(Quorum[Node]): pass
class Writing(Quorum[Node]): pass

class Store(Protocol):
    default_scope = Scope(node=4)
    default_quorums = Writing
    meeting_quorums = ((Reading, Writing),)
    has: Set[Node]
    missed: bool

    def init(self) -> None:
        self.has = Set()
        self.missed = False

    @action
    def write(self, n: Node) -> None:
        self.has |= {n}

    @action
    def read(self, q: Reading) -> None:
        require(is_quorum(self.has, Node))
        self.missed = not q & self.has

    @invariant
    def reads_see_writes(self) -> bool:
        return not self.missed

    @witness
    def is_readable(self) -> bool:
        return any(all(n in self.has for n in q) for q in quorums(Reading))
"""
MEETING = "((Reading, Writing),)"


@pytest.mark.parametrize(
    ("meeting", "given", "sizes"),
    [
        (MEETING, {}, (3, 3)),
        (MEETING, {"writing": 1}, (5, 1)),
        (MEETING, {"reading": 2, "writing": 2}, (2, 2)),
        ("((Reading, Writing), (Reading, Reading))", {"writing": 5}, (3, 5)),
        ("((Reading, Writing, Writing),)", {"reading": 3}, (3, 4)),
        ("()", {}, (1, 1)),
    ],
)
def test_a_size_that_is_not_given_is_the_least_that_intersects(meeting, given, sizes, load_spec):
    spec = load_spec(SPEC.replace(MEETING, meeting))
    found = spec.Store(Scope(node=5, **given)).context.quorum_sizes
    assert (found[spec.Reading], found[spec.Writing]) == sizes


@pytest.mark.parametrize(("reading", "is_violated"), [(4, False), (3, True)])
def test_the_engines_agree(reading, is_violated, load_spec):
    protocol = load_spec(SPEC).Store(Scope(node=4, reading=reading, writing=1))
    assert (compare(protocol, Options())["violation"] is not None) == is_violated
    assert (bmc(protocol, depth=2).trace is not None) == is_violated
    caveats = check(protocol, engine="interpreter").caveats
    assert any("need not intersect" in str(caveat) for caveat in caveats) == is_violated


@pytest.mark.slow
@pytest.mark.parametrize(
    ("meeting", "is_proved"),
    [(MEETING, True), ("((Reading, Reading), (Writing, Writing))", False)],
)
def test_a_proof_assumes_only_what_is_declared(meeting, is_proved, load_spec):
    result = prove(load_spec(SPEC.replace(MEETING, meeting)).Store)
    assert bool(result) == (not result.open) == is_proved
    assert len(result.to_json()["assumed"]) == meeting.count("(") - 1


@pytest.mark.parametrize(
    ("old", "new", "words"),
    [
        (MEETING, "(Reading, Writing)", "must list groups of two or more kinds"),
        (MEETING, "((Reading, bool),)", "needs kinds of quorum of one sort"),
        ("= Writing", "= Node", "must be a kind of quorum"),
        ("    missed: bool", "    missed: bool\n    reading: Constant", "two sizes called"),
        ("    @witness", "class More(Store):\n    meeting_quorums = ()\n    @witness", "a variant"),
    ],
)
def test_a_wrong_declaration_is_refused(old, new, words, load_spec):
    with pytest.raises(SpecError, match=words):
        load_spec(SPEC.replace(old, new))


def test_the_export_defines_each_kind(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "store.py").write_text(SPEC)
    assert run(["export", "tla", "store.py", "--writing", "1", "-o", "out"]) == 0
    (module,) = (file.read_text() for file in tmp_path.rglob("*.tla"))
    assert "ReadingQuorum == {q \\in SUBSET Node : Cardinality(q) = 4}" in module
    assert "\\in WritingQuorum" in module


def test_a_wrong_scope_is_refused(load_spec):
    spec = load_spec(SPEC).Store
    with pytest.raises(ScopeError, match="cannot have 5 of 4 members"):
        spec(Scope(node=4, reading=5))
    with pytest.raises(ScopeError, match="give `writing` a size instead"):
        spec(quorums={"node": weighted([2, 1, 1, 1])})
