"""A Python call without options ends, and keeps the plain search wherever that ends too."""

import inspect
import re

import pytest

from ionian import IonianError, Scope, action, assert_holds, check, require
from ionian.language import errors
from ionian.model_check.checking import default_reductions
from ionian.model_check.explore.common.scope_lists import is_only_slow_unreduced, needs_reductions
from ionian.model_check.explore.search.decision_diagrams import handover
from ionian.model_check.shared.running import python_advice
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Node, Raft
from ionian.spec.raft_family.deployed_raft import DeployedRaft
from ionian.spec.raft_family.durable_raft import DurableRaft
from tests.tiers import long_except

SMALL = Scope(node=3, term=2, index=1, value=1)


class Stuck(Raft, variant=True):
    dropped_actions = ("restart",)

    @action
    def timeout(self, n: Node) -> None:
        require(self.current_term[n] > 0)
        super().timeout(n)


class Unchanged(Raft, variant=True):
    pass


def figures(result):
    return result.verdict, result.property, result.distinct_states, result.properties


def test_only_a_listed_scope_and_larger_ones_need_reductions():
    assert all(map(needs_reductions, [Raft(), Raft(SMALL.replace(node=5)), DeployedRaft()]))
    assert needs_reductions(DurableRaft())
    assert not needs_reductions(DeployedRaft(SMALL.replace(node=2)))
    smaller = [Raft(SMALL.replace(term=1)), Raft(SMALL.replace(node=2, index=2)), Paxos()]
    assert not any(map(needs_reductions, smaller))


def test_the_plain_search_ends_for_two_nodes_with_disks():
    larger = DurableRaft(DurableRaft.default_scope.replace(index=2))
    assert is_only_slow_unreduced(DurableRaft())
    assert not any(map(is_only_slow_unreduced, [larger, Raft(), DeployedRaft()]))


@pytest.mark.long
def test_durable_raft_keeps_its_plain_search():
    result = check(DurableRaft)
    assert (result.verdict, result.eager, result.symmetry) == ("holds", False, False)
    assert "deadlock" in result.properties


@pytest.mark.slow
def test_a_large_scope_is_reduced_and_says_what_that_leaves_out():
    result = check(Raft(SMALL), max_time=300)
    assert result
    assert (result.symmetry, result.boxes, result.certified) == (True, True, True)
    assert any("deadlocks" in caveat.names for caveat in result.caveats)
    assert re.findall(r"--[a-z]+", str(result).split("\n", 1)[1]) == []


@pytest.mark.slow
@pytest.mark.parametrize("spec", long_except([Raft], [Raft, Unchanged]))
def test_four_nodes_are_not_taken_for_a_small_scope(spec):
    def stop(now):
        if now.distinct_states > 3_000_000:
            raise KeyboardInterrupt

    result = check(spec(SMALL.replace(node=4)), progress=stop, deadlock=False, rule_evidence=False)
    assert (result.verdict, result.eager) == ("holds", True)


@pytest.mark.slow
def test_a_variant_keeps_its_deadlock(monkeypatch):
    # Even in `spec/`, a new text must not get the brief trial, which could miss a deadlock.
    monkeypatch.setattr(errors, "_is_among_the_shipped", lambda _: True)
    monkeypatch.delattr(default_reductions, "_BRIEF_TRIAL_SECONDS")
    assert check(Stuck).property == "deadlock"


@pytest.mark.slow
@pytest.mark.parametrize("trial", [0.001, default_reductions.TRIAL_SECONDS])
def test_a_shallow_violation_keeps_its_counts(trial, monkeypatch):
    monkeypatch.setattr(default_reductions, "TRIAL_SECONDS", trial)
    broken = Raft(SMALL, without=("vote once per term",))
    assert figures(check(broken)) == figures(check(broken, eager=False))


@pytest.mark.slow
@pytest.mark.parametrize("options", [{"eager": False}, {"properties": ("deadlock",)}])
def test_a_caller_can_insist_on_the_plain_search(options):
    def stop(now):
        if now.distinct_states > 200_000:
            raise KeyboardInterrupt

    result = check(Raft(SMALL), progress=stop, **options)
    assert (result.stopped, result.eager, result.fallbacks) == ("interrupted", False, ())


@pytest.mark.slow
def test_diagrams_answer_only_a_huge_search(monkeypatch):
    monkeypatch.setattr(handover._PausingExplorer, "_is_large", lambda _: True)
    protocol = Paxos(Scope(acceptor=4, ballot=2, value=2))
    plain = check(protocol, rule_evidence=False)
    monkeypatch.setattr(default_reductions, "MAX_STATES", plain.distinct_states - 1)
    huge = check(protocol, rule_evidence=False)
    assert (plain.diagrams, huge.diagrams, figures(huge)) == (False, True, figures(plain))
    assert not check(protocol, diagrams=False, rule_evidence=False).diagrams


def test_a_failed_assertion_advises_arguments():
    with pytest.raises(AssertionError, match="symmetry=True") as raised:
        assert_holds(Paxos, engine="interpreter", max_memory=1)
    assert "--symmetry" not in str(raised.value)


def test_an_error_advises_arguments():
    with pytest.raises(IonianError, match="In Python: eager=True and `max_depth` cannot"):
        check(Paxos, eager=True, max_depth=3)


@pytest.mark.parametrize(
    ("advice", "expected"),
    [
        ("add --no-eager", "add eager=False"),
        ("try --index 1 --terms 1", "try Scope(index=1, node=3, term=1, value=1)"),
        ("raise --nodes or --max-time", "raise the scope's `node` or `max_time`"),
        ("use --engine interpreter", 'use engine="interpreter"'),
        ("run ionian check raft --nodes 3", "run ionian check raft --nodes 3"),
        ("--eagerly --other 3", "--eagerly --other 3"),
    ],
)
def test_options_become_arguments(advice, expected):
    assert python_advice.in_python(advice, Raft()) == expected


def test_an_advised_switch_is_part_of_a_scope_that_works():
    scope = eval(python_advice.in_python("--members 1 --reads 1", DeployedRaft()))
    assert DeployedRaft(scope).scope.sizes["members"] == 1


def test_each_advised_argument_exists():
    names = re.findall(r"^`?(\w+)[=`]", "\n".join(python_advice._ARGUMENTS.values()), re.MULTILINE)
    known = {*inspect.signature(check).parameters, *inspect.signature(assert_holds).parameters}
    assert {"eager", "start"} <= set(names) <= known
