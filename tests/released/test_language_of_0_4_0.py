"""Specs for e79ec7dc write `@lane`, `@progress`, `Rung` and `scope_ladder`.

They may use the present names of these for something else.
"""

import pytest

import ionian
from ionian.model_check.explore.common.scope_lists import Ladder
from ionian.model_check.shared.verdicts.no_effect import misspelled_settings
from ionian.spec.language.live.reading import reading_of
from ionian.spec.language.protocol import refresh
from ionian.spec.paxos import Paxos
from model_check.behaviour.specs import find_protocol

LAMPS = """
def column(on: bool) -> bool:
    return not on

liveness = True

from {module} import *

class Node(Sort): pass

class Lamps(Protocol):
    default_scope = Scope(node=1)
    scope_ladder = (Rung(Scope(node=2)),)
    on: Map[Node, bool]

    def init(self) -> None:
        self.on = Map({{n: False for n in Node}})

    @action
    def thorough_scopes(self, n: Node) -> None:
        require(column(self.on[n]))
        self.on[n] = liveness

    @progress(weakly_fair=thorough_scopes)
    def lights(self, n: Node) -> tuple[bool, bool]:
        return True, self.on[n]

    @lane
    def cell(self, n: Node) -> str:
        return f"<{{self.on[n]}}>"
"""


@pytest.fixture
def load(tmp_path):
    def load(text):
        (tmp_path / "mine.py").write_text(text)
        spec = find_protocol(str(tmp_path / "mine.py"))
        refresh(spec)
        return spec

    return load


@pytest.mark.parametrize("module", ["ionian", "ionian.spec.language", "spec.language"])
def test_a_star_gives_the_former_names_and_replaces_none_of_the_specs_own(load, module):
    spec = load(LAMPS.format(module=module))
    assert spec.ir.lane[0] == "cell"
    assert [theorem.name for theorem in reading_of(spec).theorems] == ["lights"]
    assert [entry.scope.sizes for entry in Ladder.of(spec).rungs] == [{"node": 2}]
    assert len(spec().enabled(spec().initial_state())) == 1


@pytest.mark.parametrize("module", ["ionian", "ionian.spec.language", "ionian.spec.paxos"])
def test_a_star_gives_both_names(module):
    names = {}
    exec(f"from {module} import *", names)
    assert names["lane"] is names["column"] is ionian.column
    assert names["Rung"] is names["ThoroughScope"] is ionian.ThoroughScope


@pytest.mark.parametrize(
    ("member", "length"),
    [
        ("pass", 4),
        ("scope_ladder = ()", 0),
        ("scope_ladder = Paxos.scope_ladder[:2]", 2),
        ("thorough_scopes = Paxos.scope_ladder[:1]", 1),
        ("thorough_scopes = [Scope(ballot=9)]", 4),
        ("def thorough_scopes(self) -> bool: return True", 4),
    ],
)
def test_a_subclass_sets_and_reads_the_scope_list_by_its_former_name(load, member, length):
    spec = load(f"from ionian.spec.paxos import *\nclass Mine(Paxos):\n    {member}\n")
    assert spec.scope_ladder == spec().scope_ladder == Paxos.thorough_scopes[:length]
    assert len(Ladder.of(spec).rungs) == length


def test_the_scope_list_can_be_assigned_later_by_its_former_name(monkeypatch):
    monkeypatch.setattr(Paxos, "scope_ladder", Paxos.scope_ladder[:1])
    assert len(Ladder.of(Paxos).rungs) == 1
    assert ionian.Protocol.scope_ladder == ()


@pytest.mark.parametrize(
    ("member", "caveats"),
    [
        ("THOROUGH_SCOPE = Scope(ballot=9)", 0),
        ("thorough_scope = Paxos.scope_ladder", 1),
        ("scope_lader = Paxos.scope_ladder", 1),
    ],
)
def test_only_a_scope_list_counts_as_a_misspelled_one(load, member, caveats):
    spec = load(f"from ionian.spec.paxos import *\nclass Mine(Paxos):\n    {member}\n")
    found = ["thorough_scopes" in repr(caveat) for caveat in misspelled_settings(spec)]
    assert found == [True] * caveats
