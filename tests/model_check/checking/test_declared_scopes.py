"""What a variant declares decides whether a violation in its parent's scopes fails it."""

import json
import shlex
from types import SimpleNamespace

import pytest

from ionian import Scope, assert_holds
from ionian.cli.main import run
from ionian.model_check.checking.declared_scopes import DeclaredScopes, node_sorts
from ionian.model_check.prove.counterexamples.finite_models import SmallStep
from ionian.platforms import progress
from ionian.report.proofs.counterexample_sizes import options_for_counterexample
from ionian.spec.paxos import Paxos
from ionian.spec.paxos_family.flexible_paxos import FlexiblePaxos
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


@pytest.fixture
def ionian(tmp_path, capsys, monkeypatch):
    """Run a command for a variant, and return its status and its report on one line."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("COLUMNS", "1000")

    def ran(command, members=None):
        if members is not None:
            (tmp_path / "door.py").write_text(DOOR + members)
        return run(shlex.split(command)), "".join(capsys.readouterr())

    return ran


@pytest.mark.parametrize("command", ["check", "break"])
@pytest.mark.parametrize(
    ("members", "status", "warning"),
    [
        (DECLARED + WRONG_FOR_THREE, 0, "warning: exclusive is violated with --nodes 3"),
        (DECLARED + OWN_PROPERTY, 0, "warning: is_early is violated with --rounds 4"),
        (DECLARED + WRONG_IN_ROUND_2, 1, ""),
        (DECLARED + WRONG_IN_ROUND_2 + OWN_PROPERTY, 1, ""),
        (DECLARED + WRONG_IN_ROUND_3, 1, ""),
        (WRONG_FOR_THREE, 1, ""),
        (OWN_PROPERTY, 1, ""),
    ],
    ids=["nodes", "own", "inherited", "behind-own", "behind-nodes", "any-nodes", "any-own"],
)
def test_the_status_follows_the_declaration(command, members, status, warning, ionian, monkeypatch):
    # A slow report announces its verdict first.
    monkeypatch.setattr(progress, "BLINK", 0)
    monkeypatch.setattr(progress, "_REFRESH", 0.001)
    found, report = ionian(f"{command} door.py:Variant --workers 1", members)
    assert found == status
    assert warning in report
    assert ("VIOLATED" in report) == bool(status)


@pytest.mark.parametrize("members", [WRONG_FOR_THREE, OWN_PROPERTY], ids=["nodes", "own"])
def test_a_warning_has_the_command_that_shows_its_run(members, ionian, tmp_path):
    report = ionian("check door.py:Variant --json result.json", DECLARED + members)[1]
    assert "HOLDS  but a further scope has a warning\n" in report
    command = report.partition("to see it: ionian ")[2].partition("\n")[0]
    assert ionian(command)[0] == 1
    found = json.loads((tmp_path / "result.json").read_text())
    assert found["scope_warnings"][0]["scope"] == {"node": 3, "round": 4}
    assert found["caveats"][0]["fix"].endswith(command)
    assert ionian("check door.py:Variant --strict")[0] == 1
    assert ionian("check door.py:Variant --thorough")[0] == 1


def test_an_error_with_other_nodes_is_a_warning(ionian):
    status, report = ionian("check door.py:Variant", DECLARED + ASSERTS_TWO)
    assert status == 0
    assert "warning: the spec has an error with --nodes 3" in report
    assert ionian("check door.py:Variant --strict")[0] == 2


def test_a_scope_of_the_own_list_is_declared(ionian):
    listed = "    thorough_scopes = (ThoroughScope(Scope(node=3), by_default=True),)\n"
    assert ionian("check door.py:Variant", DECLARED + listed + WRONG_FOR_THREE)[0] == 1


def test_an_assertion_warns_or_fails_like_the_command(load_spec, capsys):
    (warning,) = assert_holds(load_spec(DOOR + DECLARED + WRONG_FOR_THREE).Variant).warnings
    assert warning.startswith("exclusive is violated with --nodes 3")
    assert warning in capsys.readouterr().err
    with pytest.raises(AssertionError, match="violated, exclusive"):
        assert_holds(load_spec(DOOR + DECLARED + WRONG_IN_ROUND_2 + OWN_PROPERTY).Variant)


def test_a_shipped_spec_vouches_for_every_scope():
    assert DeclaredScopes.of(FlexiblePaxos).scopes == ()
    assert (node_sorts(Raft), node_sorts(Paxos)) == (("node",), ("acceptor",))


def test_a_question_tries_each_size_raised_by_one(ionian):
    unlisted = DECLARED + "    thorough_scopes = ()\n"
    check = "check door.py:Door --engine interpreter"
    status, report = ionian(f"{check} --witness '{AFTER.format(2)}'", unlisted)
    assert (status, "scope: 2 nodes, 3 rounds" in report) == (0, True)
    status, report = ionian(f"{check} --witness '{AFTER.format(3)}'")
    assert (status, "likewise with one size raised: --nodes 3, --rounds 3" in report) == (1, True)
    assert "door.py:Door --thorough --witness" in report
    assert ionian(f"{check} --nodes 2 --witness '{AFTER.format(2)}'")[0] == 1


def test_an_invariant_that_fails_only_with_a_raised_size_gets_a_warning(ionian):
    command = "check door.py:Variant --engine interpreter --invariant 'len(Node) == 2'"
    status, report = ionian(command, DECLARED)
    assert status == 0
    assert "warning: your_invariant is violated with --nodes 3" in report
    assert ionian(report.partition("to see it: ionian ")[2].partition("\n")[0])[0] == 1
    assert ionian(f"{command} --strict")[0] == 1


def test_a_raised_size_that_does_not_finish_is_named(ionian, monkeypatch):
    monkeypatch.setattr("ionian.model_check.checking.default_check.SECONDS_FOR_LARGER", 0)
    status, report = ionian("check door.py:Door --engine interpreter --witness False", "")
    assert (status, "one size raised" in report) == (1, False)
    assert "not covered: --rounds 3 (the effort for this scope is used up)" in report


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
