"""A rule counts as tested only if a run of this very spec shows it."""

import json
import random
import time
from dataclasses import replace
from pathlib import Path

import pytest

from ionian import check
from ionian.cli.main import run
from ionian.generate.scope_runs import SPECS, lacking
from ionian.model_check.checking import rule_evidence, smaller_searches
from ionian.model_check.checking.stored_runs import replay, texts_of, with_more_nodes
from ionian.model_check.explore.saved.spec_digest import original_ir
from ionian.model_check.shared.running.evaluation import successors
from ionian.model_check.shared.verdicts.verdict import Bounds
from ionian.platforms import progress
from ionian.spec import raft
from ionian.spec.language import Scope
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Node, Raft, Term
from tests.model_check.checking.test_thorough import FIGURE_8, ROOM
from tests.model_check.explore.search.rounds.elections import election

KNOCK, THREE = "knock-first", "three-at-most"
NO_OP = """
from __future__ import annotations
from ionian import *
from ionian.spec.raft import Node, Raft, Value

class NoOp(Raft, variant=True):
    dropped_actions = ("become_leader",)

    @action
    def win(self, n: Node, v: Value) -> None:
        super().become_leader(n)
        super().client_request(n, v)
"""
RESERVED = """
class Reserved(Room, variant=True):
    @action
    def knock(self, n: Node) -> None:
        require(len(self.knocked) < 3 or len(Set({p for p in Node})) > 4)
        self.knocked |= {n}
"""
"""Only with five nodes can the room get crowded."""


@pytest.fixture(autouse=True)
def _no_known_failures(monkeypatch, tmp_path):
    monkeypatch.setattr(smaller_searches, "_FOLDER", str(tmp_path / "searched"))


@pytest.fixture
def no_search(monkeypatch):
    monkeypatch.setattr(rule_evidence, "explore_with_liveness", pytest.fail)


def checked(protocol, **options):
    return check(protocol, engine="interpreter", deadlock=False, **options)


@pytest.mark.parametrize(
    ("nodes", "options", "tested"),
    [
        (2, {}, (KNOCK,)),
        (4, {}, (KNOCK, THREE)),
        (4, {"max_depth": 7}, (KNOCK,)),
        (4, {"max_depth": 8}, (KNOCK, THREE)),
        (4, {"properties": ("type_invariant",)}, ()),
    ],
)
def test_the_evidence_is_within_the_check(nodes, options, tested, load_spec):
    room = load_spec(ROOM).Room
    checked(room(Scope(node=4)))  # its runs are now in the cache, and must not be trusted
    found = checked(room(Scope(node=nodes)), **options)
    assert found.tested_rules == tested
    assert sorted(found.tested_rules + found.untested_rules) == [KNOCK, THREE]


def test_a_variant_does_not_inherit_the_evidence(load_spec):
    reserved = load_spec(ROOM + RESERVED).Reserved
    found = checked(reserved(Scope(node=4)))
    assert found.untested_rules == (THREE,)
    assert 'no evidence that the check exercises the rule "three at most" (try --nodes 5)' in map(
        str, found.caveats
    )
    assert checked(reserved(Scope(node=5))).untested_rules == ()


@pytest.mark.parametrize("seed", range(4))
def test_the_evidence_agrees_with_a_plain_search_after_each_edit(seed, load_spec, monkeypatch):
    """All versions share their cached runs, as those of one file do."""
    monkeypatch.setattr(rule_evidence, "_cache_key", lambda _, rule: f"edited room without {rule}")
    draw = random.Random(seed)
    for _ in range(3):
        limit, nodes = draw.randint(1, 4), draw.randint(1, 4)
        text = ROOM.replace("< 3", f"< {limit}").replace("<= 3", f"<= {limit + draw.randint(0, 1)}")
        room = load_spec(text.replace("node=4", "node=1")).Room
        broken = {rule: room(Scope(node=nodes), without=(rule,)) for rule in (KNOCK, THREE)}
        plain = [rule for rule in broken if not checked(broken[rule], rule_evidence=False)]
        assert list(checked(room(Scope(node=nodes))).tested_rules) == plain


def test_a_found_run_saves_the_next_search(load_spec, request):
    room = load_spec(ROOM).Room(Scope(node=4))
    checked(room)
    request.getfixturevalue("no_search")
    assert checked(room).tested_rules == (KNOCK, THREE)


def test_so_does_a_failure(load_spec, request):
    reserved = load_spec(ROOM + RESERVED).Reserved(Scope(node=4))
    assert checked(reserved).untested_rules == (THREE,)
    request.getfixturevalue("no_search")
    assert checked(reserved).untested_rules == (THREE,)


def test_a_failure_at_a_limit_of_the_user_is_not_cached(load_spec, monkeypatch):
    room, explore = load_spec(ROOM).Room(Scope(node=4)), rule_evidence.explore_with_liveness

    def without_memory(request):
        return explore(replace(request, options=replace(request.options, max_memory=1)))

    with monkeypatch.context() as patch:
        patch.setattr(rule_evidence, "explore_with_liveness", without_memory)
        assert checked(room).tested_rules == ()
    assert checked(room).tested_rules == (KNOCK, THREE)


def test_the_listed_scope_is_searched_first_and_no_clock_ends_that(load_spec, monkeypatch):
    room, explore, sizes = load_spec(ROOM).Room, rule_evidence.explore_with_liveness, []

    def noted(request):
        sizes.append(request.protocol.scope.sizes["node"])
        return explore(request)

    monkeypatch.setattr(rule_evidence, "explore_with_liveness", noted)
    for clock in ("perf_counter", "monotonic"):
        monkeypatch.setattr(time, clock, lambda: 1e4 * time.time())
    assert checked(room(Scope(node=5))).tested_rules == (KNOCK, THREE)
    assert sorted(sizes) == [1, 4]


@pytest.mark.slow
@pytest.mark.parametrize(("seconds", "keeps"), [(0.2, [True]), (0, [True, False])])
def test_only_a_short_search_does_without_tables(seconds, keeps, load_spec, monkeypatch):
    listed = 'thorough_scopes = (ThoroughScope(Scope(node=2, round=1), shows=("majority",)),)'
    text = election(nodes=2, wins='True); require(len(self.votes[n]) > 1, rule="majority"')
    protocol = load_spec(text.replace("    round: Map", f"    {listed}\n    round: Map")).Election
    explore, searches = rule_evidence.explore_with_liveness, []

    def noted(request):
        searches.append(request.options.keeps_dead_messages)
        return explore(request)

    monkeypatch.setattr(rule_evidence, "explore_with_liveness", noted)
    monkeypatch.setattr(rule_evidence, "_WITHOUT_TABLES", seconds)
    assert checked(protocol, eager=True).tested_rules == ("majority",)
    assert searches == keeps


@pytest.mark.slow
@pytest.mark.parametrize(
    ("spec", "scope", "rule"),
    [
        (Raft, Scope(node=7, term=2, index=1, value=1), "vote-once-per-term"),
        (Raft, Scope(node=7, term=2, index=1, value=1), "truncate-on-conflict"),
        (Raft, Scope(node=6, term=4, index=1, value=1), FIGURE_8),
        (Paxos, Scope(acceptor=6, ballot=2, value=2), "keep-the-promise"),
    ],
)
def test_further_nodes_join_a_stored_run(spec, scope, rule):
    broken = spec(scope, without=(rule,))
    stored = rule_evidence.shipped_runs()[rule]
    # A newer property may fail before any quorum is needed.
    names = tuple(claim.name for claim in original_ir(broken).safety_properties)
    assert not any(rule_evidence.is_evidence(steps, broken, names, Bounds()) for steps in stored)
    runs = (run for steps in stored for run in with_more_nodes(broken, steps))
    found = next(run for run in runs if rule_evidence._violates(run, broken, names, Bounds()))
    for before, (step, after) in zip(found.states, found.steps, strict=False):
        assert broken.step(before, step) == after


def test_a_search_for_evidence_announces_no_verdict(load_spec, monkeypatch):
    early = progress._EarlyVerdict(is_wanted=True)
    monkeypatch.setattr(progress, "_verdicts", [early])
    assert checked(load_spec(ROOM).Room()).tested_rules == (KNOCK,)
    assert early.text == ""


def test_an_unfinished_check_tests_no_rule(load_spec):
    found = checked(load_spec(ROOM).Room(Scope(node=4)), max_memory=1)
    assert (found.verdict, found.untested_rules) == ("inconclusive", (KNOCK, THREE))


def test_thorough_counts_only_the_rules_that_it_has_shown(load_spec, capsys, tmp_path):
    file = load_spec(ROOM + RESERVED).__file__
    options = ["--thorough", "--engine", "interpreter", "--no-deadlock"]
    assert run(["check", f"{file}:Reserved", *options, "--json", f"{tmp_path}/out.json"]) == 0
    report = capsys.readouterr().out
    assert (
        report.count("tests 1 new rule")
        == report.count("no evidence that the check exercises")
        == 1
    )
    assert "each named rule" not in report
    found = json.loads((tmp_path / "out.json").read_text())
    assert found["untested_rules"] == [THREE]
    assert [entry["shows"] for entry in found["rungs"]] == [[KNOCK], [], []]


def test_a_violated_scope_shows_no_rule(load_spec, tmp_path):
    file = load_spec(ROOM.replace("<= 3", "<= 0")).__file__
    options = ["--thorough", "--engine", "interpreter", "--no-deadlock"]
    assert run(["check", f"{file}:Room", *options, "--json", f"{tmp_path}/out.json"]) == 1
    assert [e["shows"] for e in json.loads((tmp_path / "out.json").read_text())["rungs"]] == [[]]


def test_a_replay_takes_exactly_the_stored_steps():
    rule = "vote-once-per-term"
    stored = rule_evidence.shipped_runs()[rule][0]
    broken = Raft(Scope(node=3, term=2, index=1, value=1), without=(rule,))
    assert texts_of(replay(broken, stored)) == stored
    assert texts_of(replay(broken, ["timeout(n=n4)", "become_leader(n=n1)", *stored])) == stored


def test_a_replay_skips_the_steps_that_a_variant_lacks(load_spec):
    rule = "vote-once-per-term"
    stored = rule_evidence.shipped_runs()[rule][0]
    protocol = load_spec(NO_OP).NoOp(Scope(node=3, term=2, index=1, value=1), without=(rule,))
    found = replay(protocol, stored)
    assert texts_of(found) == [text for text in stored if "become_leader" not in text] != stored
    for before, taken in zip(found.states, found.steps, strict=False):
        assert taken in successors(protocol, before)


@pytest.mark.slow
@pytest.mark.parametrize("name", SPECS)
def test_a_shipped_spec_has_a_stored_run_for_each_listed_scope(name):
    assert not list(lacking(name)), "run: python -m ionian.generate"


@pytest.mark.slow
@pytest.mark.usefixtures("no_search")
@pytest.mark.parametrize("scope", [Paxos.default_scope, Scope(acceptor=4, ballot=2, value=2)])
def test_a_shipped_spec_needs_no_search(scope):
    assert check(Paxos(scope), symmetry=True).tested_rules


@pytest.mark.slow
@pytest.mark.usefixtures("no_search")
def test_a_copy_of_raft_uses_the_stored_runs(load_spec):
    copy = load_spec(Path(raft.__file__).read_text(encoding="utf-8")).Raft
    found = check(copy(Scope(node=3, term=2, index=1, value=1)), symmetry=True, boxes=True)
    assert found.untested_rules == (FIGURE_8,)


@pytest.mark.long
def test_a_no_op_entry_keeps_four_terms_from_testing_figure_8(load_spec, capsys, monkeypatch):
    monkeypatch.setattr(rule_evidence, "MAX_SECONDS", 600.0)
    monkeypatch.setattr("ionian.model_check.checking.default_check.MAX_SECONDS", 900.0)
    assert run(["check", f"{load_spec(NO_OP).__file__}:NoOp", "--workers", "1"]) == 0
    report = " ".join(capsys.readouterr().out.split())
    assert "test all" not in report
    assert 'of the current term" (try --index 2 --nodes 3 --terms 4 --values 1)' in report
    assert "never reached with --index 1 --nodes 3 --terms 4 --values 1: client_request" in report


class StartsInTermOne(Raft, variant=True):
    def init(self) -> None:
        super().init()
        self.current_term = {n: Term(1) for n in Node}


@pytest.mark.long
def test_a_search_finds_the_evidence_if_no_stored_run_fits():
    """The listed scopes are too small for this variant, so their searches fail first."""
    rule, scope = "truncate-on-conflict", Scope(node=3, term=3, index=1, value=1)
    broken = StartsInTermOne(scope, without=(rule,))
    runs = rule_evidence.shipped_runs()[rule]
    assert not any(rule_evidence.is_evidence(steps, broken, None, Bounds()) for steps in runs)
    assert check(StartsInTermOne(scope), symmetry=True, boxes=True).untested_rules == (FIGURE_8,)
