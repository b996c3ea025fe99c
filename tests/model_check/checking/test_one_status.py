"""A violation in any searched scope is the verdict. Only `init` or a size leaves a scope out."""

import json
import shlex
from dataclasses import replace
from types import SimpleNamespace

import pytest

from ionian import Scope, ScopeError, assert_holds, check
from ionian.cli.main import run
from ionian.model_check.prove.counterexamples.finite_models import SmallStep
from ionian.report.proofs.counterexample_sizes import options_for_counterexample
from ionian.spec.raft import Raft

pytestmark = pytest.mark.slow

DOOR = """
from ionian import *

class Node(Sort): pass

class Round(Ordered): pass

class Door(Protocol):
    default_scope = Scope(node=2, round=2)
    thorough_scopes = (
        ThoroughScope(Scope(node=3, round=4), shows=("one at a time",), by_default=True),
        ThoroughScope(Scope(round=3), by_default=True),
    )
    inside: Set[Node]
    round: Round

    def init(self) -> None:
        self.inside = Set()
        self.round = Round(0)

    def is_unlocked(self) -> bool:
        return False

    @action
    def enter(self, n: Node) -> None:
        require(self.is_unlocked() or len(self.inside) == 0, rule="one at a time")
        self.inside |= {n}

    @action
    def clear(self) -> None:
        self.inside = Set()

    @action
    def tick(self) -> None:
        self.round += 1

    @invariant
    def exclusive(self) -> bool:
        return len(self.inside) <= 1

class Variant(Door, variant=True):
    pass
"""
DECLARED = "    default_scope = Scope(node=2, round=2)\n"
AFTER = "sum(1 for r in Round if r < self.round) >= {}"


def unlocked_if(condition):
    return f"\n    def is_unlocked(self) -> bool:\n        return {condition}\n"


WRONG_FOR_THREE = unlocked_if("len(Node) == 3")
WRONG_IN_ROUND_2 = unlocked_if(AFTER.format(2))
WRONG_IN_ROUND_3 = unlocked_if(AFTER.format(3))
OWN_PROPERTY = f"""
    @invariant
    def is_early(self) -> bool:
        return not {AFTER.format(1)} or not {AFTER.format(2)}
"""
ASSERTS_TWO = """
    @action
    def tick(self) -> None:
        assert len(Node) == 2
        super().tick()
"""


ONLY_TWO = """
    def init(self) -> None:
        require(len(Node) == 2)
        super().init()
"""
WAY_OUT = "is not meant for this scope, add to `init`: "


@pytest.fixture
def ionian(tmp_path, capsys, monkeypatch):
    """Run a command for a variant, and return its status and its report on one line."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("COLUMNS", "1000")
    monkeypatch.setenv("IONIAN_PROGRAM", "python")

    def ran(command, members=None):
        if members is not None:
            (tmp_path / "door.py").write_text(DOOR + members)
        return run(shlex.split(command)), "".join(capsys.readouterr())

    return ran


@pytest.mark.parametrize("command", ["check", "check --thorough", "break"])
@pytest.mark.parametrize(
    ("members", "status"),
    [
        (DECLARED + WRONG_FOR_THREE, 1),
        (DECLARED + OWN_PROPERTY, 1),
        (DECLARED + ONLY_TWO + WRONG_FOR_THREE, 0),
        (DECLARED + ONLY_TWO + WRONG_IN_ROUND_3, 1),
    ],
    ids=["nodes", "own", "excluded", "behind-excluded"],
)
def test_a_violation_in_any_allowed_scope_is_the_verdict(command, members, status, ionian):
    found, report = ionian(f"{command} door.py:Variant --workers 1", members)
    assert (found, "VIOLATED" in report) == (status, bool(status))


@pytest.mark.parametrize("command", ["check", "break"])
def test_the_suggested_guard_is_a_way_out(command, ionian):
    report = ionian(f"{command} door.py:Variant", DECLARED + WRONG_FOR_THREE)[1]
    advice = report.partition(WAY_OUT)[2].partition("\n")[0]
    guard, _, rest = advice.partition(" or ")
    assert guard == "require(len(Node) == 2)"
    assert rest == "require(len(Round) == 2); it is unknown which of these sizes the failure needs"
    assert guard in ONLY_TWO


def test_the_guard_for_an_ordered_sort_admits_the_default_scope(ionian):
    report = ionian("check door.py:Door", "")[1]
    assert WAY_OUT not in report
    members = "    thorough_scopes = (ThoroughScope(Scope(node=3, round=4)),)\n"
    members += DECLARED + WRONG_IN_ROUND_2
    guard = ionian("check door.py:Variant", members)[1].partition(WAY_OUT)[2].partition("\n")[0]
    assert guard.startswith("require(len(Round) ==")
    guarded = members + ONLY_TWO.replace("require(len(Node) == 2)", guard)
    assert ionian("check door.py:Variant", guarded)[0] == 0


def test_the_report_lists_the_excluded_scopes(ionian, tmp_path):
    status, report = ionian("check door.py:Variant --json result.json", ONLY_TWO)
    assert (status, "excluded by `init`: --nodes 3 --rounds 4" in report) == (0, True)
    found = json.loads((tmp_path / "result.json").read_text())
    assert found["excluded_scopes"] == [{"node": 3, "round": 4}]
    assert {"node": 2, "round": 4} in [each["scope"] for each in found["further_scopes"]]


def test_an_excluded_default_scope_leaves_the_others(ionian):
    status, report = ionian("check door.py:Variant", ONLY_TWO.replace("== 2", "== 3"))
    assert (status, "excluded by `init`: --nodes 2 --rounds 2" in report) == (0, True)


@pytest.mark.parametrize("option", ["", "--thorough"])
def test_a_check_of_no_scope_is_no_pass(option, ionian):
    assert ionian(f"check door.py:Variant {option}", ONLY_TWO.replace("== 2", "== 7"))[0] == 2


def test_an_error_beyond_the_default_scope_has_the_way_out(ionian):
    status, report = ionian("check door.py:Variant", DECLARED + ASSERTS_TWO)
    assert (status, f"{WAY_OUT}require(len(Node) == 2)" in report) == (2, True)


def test_an_assertion_has_the_same_verdict(load_spec):
    for options in ({}, {"max_time": 600}, {"engine": "interpreter", "properties": ("exclusive",)}):
        with pytest.raises(AssertionError, match="violated, exclusive"):
            assert_holds(load_spec(DOOR + DECLARED + WRONG_FOR_THREE).Variant, **options)
    spec = load_spec(DOOR + DECLARED + ONLY_TWO + WRONG_FOR_THREE).Variant
    assert assert_holds(spec, engine="interpreter").warnings == []


COUNTING = """
class Attempt(Ordered): pass

class Counting(Door, variant=True):
    tries: Attempt
    default_scope = Scope(attempt=2)

    def init(self) -> None:
        super().init()
        self.tries = Attempt(0)
"""


def test_a_scope_sizes_only_the_new_sorts(load_spec):
    spec = load_spec(DOOR + COUNTING).Counting
    assert spec.default_scope == Scope(node=2, round=2, attempt=2)
    assert spec(Scope(attempt=3)).scope == spec.default_scope.replace(attempt=3)
    with pytest.raises(ScopeError, match="no size for `round`"):
        spec(Scope(node=3, attempt=3))


def test_a_question_tries_each_size_raised_by_one(ionian):
    unlisted = DECLARED + "    thorough_scopes = ()\n"
    check = "check door.py:Variant --engine interpreter"
    status, report = ionian(f"{check} --witness '{AFTER.format(2)}'", unlisted)
    assert status == 0
    status, report = ionian(f"{check} --witness '{AFTER.format(4)}'")
    assert (status, "\n--nodes 3 --rounds 2: " in report) == (1, True)
    assert ionian(f"{check} --nodes 2 --witness '{AFTER.format(2)}'")[0] == 1


def test_an_invariant_that_fails_only_with_a_raised_size_is_violated(ionian):
    command = "check door.py:Variant --engine interpreter --invariant 'len(Round) == 2'"
    members = DECLARED + "    thorough_scopes = (ThoroughScope(Scope(node=3, round=4)),)\n"
    status, report = ionian(command, members)
    assert (status, WAY_OUT in report) == (1, True)


def test_a_raised_size_that_does_not_finish_is_named(ionian, monkeypatch):
    monkeypatch.setattr("ionian.model_check.checking.default_check.SECONDS_FOR_LARGER", 0)
    status, report = ionian("check door.py:Door --engine interpreter --witness False", "")
    assert status == 1
    assert "not covered: --nodes 3 (the effort for this scope is used up)" in report


@pytest.mark.parametrize("question", ["--witness False", "--invariant True", ""])
def test_a_search_that_the_users_limit_stops_gives_no_answer(question, ionian, monkeypatch):
    limits = []

    def stopping(protocol, **options):
        limits.append(options["max_time"])
        result = check(protocol, **options)
        return replace(result, stopped="time limit of 60 s") if len(limits) == 2 else result

    monkeypatch.setattr("ionian.checks.scope_search.check", stopping)
    status, report = ionian(f"check door.py:Door --max-time 60 --workers 1 {question}", "")
    assert (status, set(limits), len(limits) > 2) == (3, {60}, True)
    assert report.count("; not finished") == 1


def test_a_shipped_spec_fails_with_a_raised_size(ionian):
    assert ionian("check consensus --engine interpreter --invariant 'len(Value) == 3'")[0] == 1


def test_removing_a_rule_removes_no_scope_from_a_question(ionian, tmp_path):
    searched = []
    for option in ("", "--without one"):
        ionian(f"check door.py:Door --witness False --json result.json {option}", "")
        found = json.loads((tmp_path / "result.json").read_text())
        searched.append({Scope(**each["scope"]) for each in (found, *found["further_scopes"])})
    assert searched[0] == searched[1]
    assert Scope(node=2, round=2) in searched[1]


def test_a_question_about_a_part_that_is_off_names_its_switch(ionian):
    command = "check multi-paxos --invariant 'len(self.lease_grants) == 0'"
    status, report = ionian(command)
    assert (status, "lease_grants; add --leases 1" in report) == (2, True)
    status, report = ionian(f"{command} --times 2 --ballots 1 --slots 1 --engine interpreter")
    assert (status, "switched off: lease_grants (add --leases 1)" in report) == (0, True)


@pytest.mark.parametrize(
    ("sizes", "options"),
    [
        ({"node": 1, "term": 2, "index": 1, "value": 1}, ""),
        (
            {"node": 3, "term": 1, "index": 1, "value": 2},
            "--nodes 3 --terms 2 --index 2 --values 2",
        ),
        (
            {"node": 2, "term": 2, "index": 1, "value": 1},
            "--nodes 4 --terms 2 --index 2 --values 1",
        ),
    ],
    ids=["fits", "two-values", "even"],
)
def test_prove_takes_the_sizes_from_its_counterexample(sizes, options):
    proof = SimpleNamespace(open=[SimpleNamespace(counterexample=SmallStep(sizes, {}))])
    assert options_for_counterexample(proof, Raft, [Raft.default_scope]).strip() == options
