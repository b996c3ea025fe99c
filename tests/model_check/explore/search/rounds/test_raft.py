"""Raft and its variants, at scopes beyond the plain boxes."""

import json
import re

import pytest

from ionian import assert_holds, check, refine
from ionian.cli.main import run
from ionian.model_check.checking import check as check_module
from ionian.model_check.explore.choose import rounds as choice
from ionian.model_check.explore.search.walks import time_share
from ionian.spec.abstract.replicated_log import ReplicatedLog
from ionian.spec.language import Scope, SpecError
from ionian.spec.raft import Raft
from tests.model_check.explore.search.rounds.elections import by_rounds, election

pytestmark = pytest.mark.slow

VARIANT = """
from __future__ import annotations
from ionian.spec.language import *
from ionian.spec.raft import *

class Variant(Raft, variant=True):
"""
NO_OP = """
    @action
    def become_leader(self, n: Node, v: Value) -> None:
        super().become_leader(n)
        self.log[n] = self.log[n].append(Entry(self.current_term[n], v))
"""
RESIGNS = """
    @action
    def resign(self, n: Node) -> None:
        require(self.role[n] == Role.LEADER)
        self.step_down(n)
"""
STARTS_LATER = """
    def init(self) -> None:
        super().init()
        self.current_term = Map({n: Term(1) for n in Node})
"""
ASSERTS = """
    def store(self, n: Node, m: AppendEntries) -> None:
        assert self.commit_index[n] == 0 or all(
            m.entries[i] == self.log[n][i] for i in m.entries.indices()
        )
        super().store(n, m)
"""
FIGURE_8 = "commit only entries of the current term"


def scope(nodes, terms, entries, values=1):
    return Scope(node=nodes, term=terms, index=entries, value=values)


def searched(protocol, **options):
    return check(protocol, symmetry=True, boxes=True, rule_evidence=False, **options)


def assert_certified_by_rounds(result):
    assert (result.verdict, result.rounds, result.certified) == ("holds", True, True)


def test_five_nodes_need_few_boxes(tmp_path, capsys):
    command = "check raft --nodes 5 --terms 3 --index 2 --stats --json"
    assert run([*command.split(), str(tmp_path / "found.json")]) == 0
    found = json.loads((tmp_path / "found.json").read_text(encoding="utf-8"))
    assert (found["rounds"], found["certified"], found["distinct_states"]) == (True, True, 115)
    assert len(found["certified_properties"]) == len(Raft.ir.safety_properties)
    assert None not in found["witnesses"].values()
    assert all(count["enabled"] for count in found["coverage"].values())
    assert "round by round" in " ".join(capsys.readouterr().out.split())


def test_the_bug_of_figure_8_gets_a_real_run():
    result = searched(Raft(scope(3, 4, 2), without=(FIGURE_8,)))
    assert (result.verdict, result.rounds) == ("violated", True)
    assert result.trace.violates in ("leader_completeness", "state_machine_safety")
    assert len(result.trace.steps) < 40


@pytest.mark.parametrize(
    ("options", "reason"),
    [({"symmetry": False}, "they need symmetry"), ({"rounds": False}, "")],
)
def test_rounds_can_be_ruled_out(options, reason, load_spec):
    protocol = load_spec(election(nodes=2)).Election()
    result = check(protocol, **{"symmetry": True, "boxes": True, "rounds": True} | options)
    assert (result.rounds, result.no_rounds, result.certified) == (False, reason, True)


def test_a_default_scope_keeps_plain_boxes(load_spec):
    assert not searched(load_spec(election(nodes=2)).Election()).rounds


def test_plain_boxes_answer_if_they_are_few(load_spec):
    result = searched(load_spec(election(nodes=2)).Election(Scope(node=2, round=3, place=2)))
    assert (result.rounds, result.certified, result.fallbacks) == (False, True, ())


def test_plain_boxes_can_overtake_the_rounds(load_spec, monkeypatch):
    monkeypatch.setattr(choice, "_FEW_BOXES", 1)
    monkeypatch.setattr(choice, "_MANY_OF_ROUNDS", 1)
    result = searched(load_spec(election(nodes=2)).Election(Scope(node=2, round=3, place=2)))
    assert (result.rounds, result.certified) == (False, True)
    assert [each.search for each in result.fallbacks] == ["boxes, briefly", "rounds"]


@pytest.mark.usefixtures("brief_cross_check_of_rounds")
def test_the_command_can_turn_rounds_off(load_spec, tmp_path, monkeypatch):
    monkeypatch.setattr(choice, "_FEW_BOXES", 1)
    file, found = load_spec(election(nodes=2)).__file__, tmp_path / "found.json"
    command = ["check", file, "--symmetry", "--boxes", "--rounds", "3", "--json", str(found)]
    for more, expected in (([], True), (["--no-rounds"], False)):
        assert run([*command, *more]) == 0
        assert json.loads(found.read_text(encoding="utf-8"))["rounds"] is expected


@pytest.mark.usefixtures("brief_cross_check_of_rounds")
def test_a_witness_without_a_run_is_not_called_unreachable(load_spec):
    witness = "\n    @witness\n    def late(self) -> bool:\n        return len(self.wins) > 2\n"
    result = by_rounds(load_spec(election(nodes=2) + witness).Election())
    assert result.witnesses == {"late": None}
    said = [caveat.what for caveat in result.notes()]
    assert "no run was found that reaches" in said
    assert "never reached" not in said


@pytest.mark.usefixtures("brief_cross_check_of_rounds")
def test_a_late_step_is_found_although_no_sorted_run_has_it(load_spec):
    witness = """
    @witness
    def late(self, after: Election) -> bool:
        return any(w.round > v.round for w in self.wins for v in after.wins if v not in self.wins)
"""
    result = by_rounds(load_spec(election() + witness).Election())
    assert result.rounds
    assert result.witnesses["late"] is not None


@pytest.mark.usefixtures("brief_cross_check_of_rounds")
def test_assert_holds_lets_plain_boxes_decide_a_witness(load_spec, monkeypatch):
    monkeypatch.setattr(choice, "_FEW_BOXES", 1)
    monkeypatch.setattr(check_module, "with_witness_runs", lambda _, result: result)
    witness = "\n    @witness\n    def won(self) -> bool:\n        return len(self.wins) > 0\n"
    spec, larger = load_spec(election(nodes=2) + witness).Election, Scope(node=2, round=3, place=2)
    assert searched(spec(larger)).witnesses == {"won": None}
    assert assert_holds(spec, larger, symmetry=True, boxes=True).witnesses["won"] is not None


def test_a_true_assertion_survives_a_sweep_that_is_too_coarse(load_spec):
    assert_certified_by_rounds(by_rounds(load_spec(VARIANT + ASSERTS).Variant(scope(3, 2, 1))))


def test_a_false_invariant_that_was_not_requested_is_left_out(load_spec):
    other = "\n    @invariant\n    def other(self) -> bool:\n        return len(self.wins) < 9\n"
    result = by_rounds(
        load_spec(election(rounds=1, grants=2) + other).Election(), properties=("other",)
    )
    assert (result.verdict, result.rounds) == ("holds", True)
    assert result.certified
    assert "safe" not in result.certified_properties


def test_a_false_assertion_is_reported(load_spec):
    text = election(nodes=2, start="assert self.round[n] == 0")
    with pytest.raises(SpecError, match="this assertion fails"):
        by_rounds(load_spec(text).Election())


def test_an_alarm_without_a_run_names_its_invariant(load_spec):
    # A follower's note is at most its leader's, but the sets of a box are independent.
    safe = "all(self.note[n] <= self.note[p] for n in Node for p in Node if self.leads[p])"
    result = by_rounds(load_spec(election(safe, nodes=2, rounds=1)).Election())
    assert (result.verdict, result.rounds) == ("holds", False)
    assert re.search(r"\.py:\d+: `safe` fails in a box, but no run", result.no_rounds)


@pytest.mark.long
@pytest.mark.parametrize("body", [NO_OP, RESIGNS, STARTS_LATER], ids=["no-op", "resigns", "later"])
def test_a_variant_is_certified(body, load_spec):
    assert_certified_by_rounds(searched(load_spec(VARIANT + body).Variant(scope(5, 4, 2))))


@pytest.mark.long
def test_two_values():
    assert_certified_by_rounds(searched(Raft(scope(5, 3, 2, values=2))))


@pytest.mark.long
def test_one_property_and_the_mapping():
    protocol = Raft(scope(5, 3, 2))
    assert_certified_by_rounds(searched(protocol, properties=("log_matching",)))
    assert_certified_by_rounds(refine(protocol, ReplicatedLog, symmetry=True, boxes=True))


@pytest.mark.long
@pytest.mark.parametrize("rule", [rule for rule, _ in Raft.ir.rules])
def test_each_rule_is_needed_with_five_nodes(rule, monkeypatch):
    """Rounds rely on one of the rules. Without it, only the walks find a violation soon."""
    monkeypatch.setattr(time_share, "FIRST_TURN", 4)
    assert searched(Raft(scope(5, 4, 2), without=(rule,)), walks=True).verdict == "violated"
