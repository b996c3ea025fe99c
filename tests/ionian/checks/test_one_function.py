"""The command, `assert_holds` and `break` get their scopes and their verdict from one function."""

from dataclasses import FrozenInstanceError

import pytest

from ionian import Scope, assert_holds, check
from ionian.checks.check_spec import check_spec
from ionian.checks.request import CheckRequest
from ionian.cli.main import run
from ionian.model_check.explore.confirm import result as result_module
from tests.ionian.checks.proved_locks import ACCEPTS, FREE, LOCK, THIRD_WAITS, WEAK_LEMMA

pytestmark = pytest.mark.slow

NO_LEMMA = LOCK.partition("    @lemma")[0]
LISTED = "    thorough_scopes = (ThoroughScope(Scope(node=3), by_default=True),)\n"


def behind_a_switch(text, condition):
    switched = text.replace(FREE, f"{FREE} or (self.fast and {condition})")
    return switched.replace("    holder:", "    fast: Switch\n    holder:")


@pytest.mark.parametrize("text", [LOCK, NO_LEMMA], ids=["broken-proof", "no-proof"])
@pytest.mark.parametrize("options", [[], ["--no-proof"], ["--thorough"]])
def test_a_switch_is_searched_while_it_is_on(text, options, ionian_check):
    status, _, found = ionian_check(behind_a_switch(text, "True") + LISTED, *options)
    assert (status, found["scope"], found["found_by_walk"]) == (1, {"node": 2, "fast": 1}, False)


@pytest.mark.parametrize("text", [LOCK, NO_LEMMA], ids=["broken-proof", "no-proof"])
def test_a_switch_is_walked_while_it_is_on(text, ionian_check):
    status, _, found = ionian_check(behind_a_switch(text, THIRD_WAITS))
    assert (status, found["scope"], found["found_by_walk"]) == (1, {"node": 3, "fast": 1}, True)


def test_a_proof_covers_the_switches(ionian_check):
    status, report, found = ionian_check(behind_a_switch(LOCK, "self.holder == n"))
    assert (status, "PROVED" in report, found["further_scopes"]) == (0, True, [])


def test_a_searched_switch_is_not_called_off(ionian_check):
    text = behind_a_switch(WEAK_LEMMA, "self.holder == n") + ACCEPTS
    status, report, _ = ionian_check(text)
    assert (status, "--fast 1:" in report, "switched off" in report) == (0, True, False)


def test_break_searches_the_switches_too(load_spec):
    text = behind_a_switch(NO_LEMMA, "True").replace("is_free(n))", 'is_free(n), rule="wait")')
    assert run(["break", load_spec(text).__file__, "--engine", "interpreter"]) == 1


def test_an_object_without_sizes_gets_all_scopes(load_spec):
    guard = f'require(self.is_free(n) or ({THIRD_WAITS} and not in_force("always wait")))'
    spec = load_spec(NO_LEMMA.replace("require(self.is_free(n))", guard) + LISTED).Lock
    assert assert_holds(spec(), engine="interpreter")
    assert assert_holds(spec(Scope(node=2), without=("always wait",)), engine="interpreter")
    assert check(spec(without=("always wait",)), engine="interpreter")
    with pytest.raises(AssertionError, match=r"node=3.*violated"):
        assert_holds(spec(without=("always wait",)), engine="interpreter")


def test_the_json_always_has_the_same_keys(ionian_check):
    commands = [
        (LOCK + LISTED, []),
        (LOCK + LISTED, ["--nodes", "2"]),
        (LOCK + LISTED, ["--thorough"]),
        (LOCK, ["--no-proof"]),
        (LOCK, ["--witness", "len(self.waiting) == 1"]),
        (LOCK, ["--max-memory", "1"]),
        (LOCK.replace(FREE, "return True"), []),
        (WEAK_LEMMA, []),
    ]
    keys = {frozenset(ionian_check(text, *options)[2]) for text, options in commands}
    (same,) = keys
    assert {"proof", "further_scopes", "walked_scopes", "rungs", "conditions"} <= same


def test_the_verdict_is_computed_once(load_spec, monkeypatch):
    spec = load_spec(LOCK + LISTED).Lock
    settings = {"engine": "interpreter"}
    found = check_spec(CheckRequest(spec=spec, protocol=spec(), has_sizes=False, settings=settings))
    monkeypatch.delattr(result_module, "unchecked")
    assert found
    assert all(found.searches)
    with pytest.raises(FrozenInstanceError):
        found.verdict = "violated"


def test_a_changed_result_gets_a_new_verdict(load_spec):
    result = check(load_spec(LOCK).Lock, engine="interpreter")
    assert result
    result.checked = ()
    assert not result


def test_each_scope_has_one_aligned_line_with_the_nodes_first(capsys):
    assert run(["check", "paxos", "--no-proof", "--max-depth", "9"]) == 0
    rows = [line for line in capsys.readouterr().out.splitlines() if " states, " in line]
    assert [row.split()[0] for row in rows] == ["--acceptors"] * 2
    assert len({row.index(" states") for row in rows}) == 1
