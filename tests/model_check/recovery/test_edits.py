"""The shipped specs recover, and each edit gets the finding that its docstring begins with."""

import inspect
from dataclasses import replace

import pytest

from ionian import Protocol
from ionian.language.parsing.recovery import checks_recovery, opts_out
from ionian.model_check.checking.scope_plan import scopes_for_recovery
from ionian.model_check.recovery.check import check_recovery
from ionian.model_check.recovery.result import STUCK, Finding
from ionian.model_check.shared.loading.specs import SHIPPED, find_protocol
from ionian.model_check.shared.running.trace import first_invalid_step
from ionian.spec.raft import Raft, Role
from ionian.spec.raft_family.pre_vote import RaftWithPreVote
from tests.model_check.recovery import edits

pytestmark = pytest.mark.slow

IN_EVERY_RUN = ("SilentFollower", "RefusesDuplicates", "PromisesOnce", "CrashesThenRestarts")
EDITS = [
    pytest.param(cls, id=name, marks=() if name in IN_EVERY_RUN else pytest.mark.long)
    for name, cls in vars(edits).items()
    if inspect.isclass(cls) and issubclass(cls, Protocol) and cls.__module__ == edits.__name__
]


class KeepsItsTerm(RaftWithPreVote, variant=True):
    dropped_actions = ("refuse_pre_vote",)


class ReadOnly(Raft, variant=True):
    dropped_actions = ("client_request",)


def results_of(spec):
    return [check_recovery(protocol) for protocol in scopes_for_recovery(spec())]


def test_which_shipped_specs_are_checked():
    specs = {name: find_protocol(name) for name in SHIPPED}
    checked = {name for name, spec in specs.items() if checks_recovery(spec)}
    opted_out = {name for name, spec in specs.items() if opts_out(spec)}
    assert checked == {"raft", "paxos", "flexible-paxos", "multi-paxos"}
    assert opted_out == {"deployed-raft", "any-raft", "durable-raft"}


@pytest.mark.parametrize(
    ("name", "starts"),
    [("raft", [10_956]), ("paxos", [563]), ("multi-paxos", [13_353, 563, 19_572])],
)
def test_a_shipped_spec_recovers(name, starts):
    results = results_of(find_protocol(name))
    assert [(each.finding, each.starts) for each in results] == [
        (Finding.RECOVERS, count) for count in starts
    ]
    assert {(each.max_down, each.assumed) for each in results} == {(1, ())}


@pytest.mark.long
def test_pre_vote_recovers_within_the_effort():
    off, on = results_of(RaftWithPreVote)
    assert on.origin.scope.sizes["pre_vote"] == 1
    assert (off.finding, on.finding) == (Finding.RECOVERS, Finding.RECOVERS)


@pytest.mark.parametrize("edit", EDITS)
def test_an_edit(edit):
    protocol = scopes_for_recovery(edit())[0]
    result = check_recovery(protocol)
    assert result.finding == edit.__doc__.partition(":")[0], result.reason
    if result.alarm is not None:
        assert first_invalid_step(protocol, result.alarm.trace) == ""
        assert result.alarm.trace.violates == STUCK
        assert len(result.alarm.trace.steps) <= 14


@pytest.mark.long
def test_a_new_guard_is_explained_at_the_leader():
    (result,) = results_of(edits.WaitsForOldEntries)
    refusal = result.alarm.blocked[0].refusal
    assert refusal.step.action == "client_request"
    roles = result.alarm.trace.states[-1]["role"]
    assert roles[dict(refusal.step.arguments)["n"]] is Role.LEADER


@pytest.mark.long
def test_each_switch_is_also_checked_while_it_is_on():
    off, on = results_of(edits.StuckWithSwitch)
    assert (off.finding, on.finding) == (Finding.RECOVERS, Finding.NEVER)


def test_multi_paxos_is_also_checked_with_two_values():
    one, two = results_of(edits.KeepsItsFirstValue)
    assert (one.finding, two.finding) == (Finding.RECOVERS, Finding.NOT_WITHIN_BOUNDS)


@pytest.mark.long
def test_a_step_that_polls_all_nodes_hears_only_the_live_ones():
    result = check_recovery(scopes_for_recovery(KeepsItsTerm())[1])
    assert result.finding is Finding.NEVER
    assert "timeout" in [each.action for each in result.alarm.blocked]


def test_an_edit_in_place_that_outdates_the_declaration_is_no_error(monkeypatch):
    monkeypatch.setattr(Raft, "recovery_check", replace(Raft.recovery_check, faults=("crash",)))
    (result,) = results_of(Raft)
    assert result.finding is Finding.NOT_COVERED
    assert "names `crash`, which is not an action" in result.reason


def test_a_variant_without_the_request_is_not_covered():
    (result,) = results_of(ReadOnly)
    assert result.finding is Finding.NOT_COVERED
    assert "other than client_request, which is dropped" in result.reason
