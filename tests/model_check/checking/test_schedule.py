"""One check: which search goes first, what it keeps, its clock, and the runs to witnesses."""

import time
from dataclasses import replace

import pytest

from ionian import Scope, check, refine
from ionian.checks.check_spec import check_spec
from ionian.checks.request import CheckRequest
from ionian.cli.main import run
from ionian.model_check.checking import check as check_module
from ionian.model_check.checking import default_check, smaller_searches, witness_runs
from ionian.model_check.checking.scope_plan import ScopePlan
from ionian.model_check.explore.choose import rounds as choice
from ionian.model_check.explore.choose.methods import METHODS
from ionian.model_check.explore.choose.stage import choose
from ionian.model_check.explore.common.certificate import TooLarge
from ionian.model_check.explore.common.contract import AuditError, Options
from ionian.model_check.explore.common.effort import EFFORT_SPENT
from ionian.model_check.explore.common.method import Method
from ionian.model_check.explore.common.stages import Request
from ionian.model_check.explore.native.compiling.compiler import Compiled
from ionian.model_check.explore.prepare.stage import prepare
from ionian.model_check.explore.search.rounds import witnesses
from ionian.model_check.explore.search.rounds.sweep import Invariants
from ionian.spec.abstract.replicated_log import ReplicatedLog
from ionian.spec.raft import Raft
from ionian.spec.raft_family.deployed_raft import DeployedRaft
from tests.model_check.checking.test_thorough import ROOM
from tests.model_check.explore.search.rounds.elections import by_rounds, election

BOXES = {"symmetry": True, "boxes": True, "rule_evidence": False}
WITNESSES = """
    @witness
    def won(self) -> bool:
        return len(self.wins) > 0

    @witness
    def wins_round_3(self, after: Election) -> bool:
        return any(w.round > 2 and w not in self.wins for w in after.wins)

    @witness
    def leads_few(self) -> bool:
        return len(Node) < 4 and len(self.wins) > 0
"""
LARGER = Scope(node=4, round=3, place=2)


@pytest.fixture(autouse=True)
def _nothing_cached(monkeypatch, tmp_path):
    monkeypatch.setattr(smaller_searches, "_FOLDER", str(tmp_path / "searched"))


@pytest.fixture
def watched(load_spec):
    return load_spec(election() + WITNESSES).Election


def reached(result):
    return [name for name, depth in result.witnesses.items() if depth is not None]


@pytest.mark.parametrize("method", Method)
def test_the_flags_of_a_method_name_it(method):
    everything = Options(eager=True, cover=True, boxes=True, rounds=None, diagrams=None)
    assert Method.of(everything.at(method)) is method
    assert method in METHODS
    assert method in everything.methods()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("spec", "sizes", "first"),
    [
        (Raft, (3, 2, 2), "boxes"),
        (Raft, (2, 3, 2), "boxes, briefly"),
        (Raft, (5, 3, 2), "rounds"),
        (DeployedRaft, (5, 3, 2), "rounds"),
    ],
)
def test_the_cheapest_search_goes_first(spec, sizes, first):
    scope = Scope(**dict(zip(("node", "term", "index"), sizes, strict=True)), value=1)
    options = Options(symmetry=True, boxes=True, rounds=None).with_implied_flags()
    assert choose(prepare(Request(spec(scope), options)))[0].name == first


@pytest.mark.slow
def test_a_small_scope_pays_for_no_rounds():
    raft = Raft(Scope(node=3, term=1, index=1, value=2))
    for found in (check(raft, **BOXES), refine(raft, ReplicatedLog, symmetry=True, boxes=True)):
        assert (found.verdict, found.method, found.fallbacks) == ("holds", Method.BOXES, ())


@pytest.mark.slow
@pytest.mark.usefixtures("brief_cross_check_of_rounds")
def test_what_an_unfinished_search_has_confirmed_is_kept(load_spec, monkeypatch):
    protocol = load_spec(election(nodes=2) + WITNESSES).Election(Scope(node=2, round=3, place=2))
    monkeypatch.setattr("ionian.model_check.explore.search.boxes.search.small_protocol_of", none)
    boxes = check(protocol, rounds=False, **BOXES).distinct_states
    monkeypatch.setattr(choice, "_FEW_BOXES", boxes - 1)
    monkeypatch.setattr(check_module, "with_witness_runs", lambda _, result: result)
    found = check(protocol, **BOXES)
    assert (found.method, found.fallbacks[0].search) == (Method.ROUNDS, "boxes, briefly")
    assert "won" in reached(found)
    assert found.coverage["win"].enabled


def none(*_):
    return None


def test_one_clock_covers_all_parts_of_a_check(load_spec, monkeypatch):
    now = [1.0]

    def slow_evidence(_, result):
        now[0] += 60
        return result

    monkeypatch.setattr(time, "perf_counter", lambda: now[0])
    monkeypatch.setattr(check_module, "with_rule_evidence", slow_evidence)
    assert check(load_spec(ROOM).Room, engine="interpreter", deadlock=False).total_seconds == 60


def test_the_limit_of_a_further_scope_is_counted(load_spec, monkeypatch):
    room = load_spec(ROOM).Room

    monkeypatch.setattr(default_check, "MAX_SECONDS", 0.002)
    plan = ScopePlan((Scope(node=2), Scope(node=5)))
    monkeypatch.setattr("ionian.checks.searches.plan_for", lambda *_, **__: plan)
    settings = {"engine": "interpreter", "deadlock": False}
    request = CheckRequest(spec=room, protocol=room(), has_sizes=False, settings=settings)
    found = check_spec(request).searched
    assert (found.first.verdict, found.further[0].stopped) == ("holds", EFFORT_SPENT)


@pytest.mark.slow
@pytest.mark.parametrize("steps", [100, 40_000], ids=["by boxes", "by width"])
@pytest.mark.usefixtures("brief_cross_check_of_rounds")
def test_witnesses_are_replayed_in_the_requested_scope_and_cached(steps, watched, monkeypatch):
    monkeypatch.setattr(witnesses, "ATTEMPTS", 0)
    monkeypatch.setattr(witness_runs, "MAX_STEPS", steps)
    first = by_rounds(watched(LARGER))
    assert (first.rounds, reached(first)) == (True, ["won", "wins_round_3"])
    assert first.coverage["win"].enabled
    monkeypatch.setattr(witness_runs._Runs, "find", pytest.fail)
    again = by_rounds(watched(LARGER))
    assert (again.witnesses, again.coverage) == (first.witnesses, first.coverage)


@pytest.mark.slow
def test_the_cache_seeks_what_only_an_earlier_search_had_reached(watched):
    protocol = watched(Scope(node=2, round=1, place=2))
    result = check(protocol, engine="interpreter", deadlock=False)
    result = replace(result, guided_runs=lambda _: iter(()))
    request, known = Request(protocol, Options()), dict.fromkeys(result.witnesses, 1)
    for depths in (known, known | {"won": None}):
        completed = witness_runs.with_witness_runs(request, replace(result, witnesses=depths))
        assert "won" in reached(completed)


@pytest.mark.slow
@pytest.mark.usefixtures("brief_cross_check_of_rounds")
def test_the_boxes_of_rounds_guide_a_run_to_a_late_state(load_spec, monkeypatch):
    body = "any(w.round > 2 for w in self.wins)"
    late = f"\n    @witness\n    def late(self) -> bool:\n        return {body}\n"
    monkeypatch.setattr(witness_runs._Runs, "_by_boxes", lambda *_: ())
    monkeypatch.setattr(witness_runs, "MAX_STEPS", 0)
    assert reached(by_rounds(load_spec(election() + late).Election(LARGER))) == ["late"]


@pytest.mark.slow
def test_a_graph_without_room_for_runs_keeps_the_verdict(watched, monkeypatch):
    def no_room(*_):
        raise TooLarge("the local states are too many")

    monkeypatch.setattr(witnesses.Runner, "attempt", no_room)
    found = by_rounds(watched(Scope(node=2, round=1, place=2)))
    assert (found.verdict, found.rounds, found.certified) == ("holds", True, True)


@pytest.mark.slow
def test_a_run_to_a_witness_exposes_a_violation_that_the_boxes_miss(load_spec, monkeypatch):
    monkeypatch.setattr(Invariants, "violation_in", none)
    monkeypatch.setattr("ionian.model_check.explore.prepare.stage.is_affordable", none)
    protocol = load_spec(election("len(self.wins) == 0") + WITNESSES).Election()
    with pytest.raises(AuditError, match="the boxes miss a violation of `safe`"):
        by_rounds(protocol, certify=False)


@pytest.mark.slow
@pytest.mark.parametrize(
    "options",
    [
        "--no-deadlock",
        "--no-deadlock --diagrams",
        "--cover --no-boxes",
        "--symmetry --boxes --rounds 3",
        "--symmetry --boxes --rounds 3 --nodes 3",
    ],
)
@pytest.mark.usefixtures("brief_cross_check_of_rounds")
def test_print_code_prints_the_program_that_runs(options, load_spec, monkeypatch, capsys):
    command, compiled = ["check", load_spec(election(nodes=2, rounds=1)).__file__], []
    if "--nodes" in options:
        monkeypatch.setattr(choice, "_FEW_BOXES", 1)
    assert run([*command, *options.split(), "--print-code"]) == 0
    printed, create = capsys.readouterr().out, Compiled.__init__

    def noted(program, source):
        compiled.append(f"{source}\n")
        create(program, source)

    monkeypatch.setattr(Compiled, "__init__", noted)
    assert run([*command, *options.split()]) == 0
    assert printed in compiled
    assert ("rounds.kernel" in printed) == ("--nodes" in options)


@pytest.mark.long
def test_a_witness_that_needs_a_late_step_and_a_long_log(load_spec):
    text = """
from __future__ import annotations
from ionian import witness
from ionian.spec.raft import Node, Raft

class Watched(Raft):
    @witness
    def replaces_three(self, after: Watched) -> bool:
        long = {n for n in Node if self.log[n].last == 3 and after.log[n].last == 3}
        return any(after.log[n][1] != self.log[n][1] for n in long)
"""
    found = check(load_spec(text).Watched(Scope(node=5, term=3, index=3, value=1)), **BOXES)
    assert (found.rounds, None in found.witnesses.values()) == (True, False)
