"""Each rule of the definition, on a small design, and the setting that each alarm suggests."""

import inspect
from dataclasses import replace

import pytest

from ionian import Protocol, Recovery, Scope
from ionian.model_check.explore.common import effort
from ionian.model_check.explore.common.contract import Stopped
from ionian.model_check.recovery import alarms, check
from ionian.model_check.recovery.check import check_recovery
from ionian.model_check.recovery.result import STUCK, Finding
from ionian.model_check.recovery.stuck_starts import StartSearch
from ionian.model_check.run_check import RunChecker
from ionian.model_check.shared.running.trace import Trace, first_invalid_step
from tests.model_check.recovery import designs

pytestmark = pytest.mark.slow

DESIGNS = {
    name: cls
    for name, cls in vars(designs).items()
    if inspect.isclass(cls) and issubclass(cls, Protocol) and cls.__module__ == designs.__name__
}


@pytest.mark.parametrize("name", DESIGNS)
def test_a_design(name):
    protocol = DESIGNS[name]()
    result = check_recovery(protocol)
    assert result.finding == DESIGNS[name].__doc__.partition(":")[0], result.reason
    assert (result.verdict == "holds") == (result.finding is Finding.RECOVERS)
    if result.is_stuck:
        run = result.alarm.trace
        assert first_invalid_step(protocol, run) == ""
        # A run from a file brings no finding along, and must get the same one.
        from_file = Trace(run.origin, run.initial, run.steps)
        assert RunChecker(protocol).violation(from_file, STUCK).stuck.finding is result.finding


@pytest.mark.parametrize(
    ("name", "findings"),
    [
        ("Deposes", {'actors=("depose()",)': "recovers"}),
        ("VotesOnce", {'durable=("votes",)': "recovers"}),
        ("UndeclaredVotes", {'messages=("votes",)': "never", 'durable=("votes",)': "recovers"}),
        ("UndeclaredWire", {'messages=("wire",)': "never", 'durable=("wire",)': "recovers"}),
        ("UndeclaredInbox", {'messages=("inbox",)': "never", 'durable=("inbox",)': "recovers"}),
        ("Crashes", {'down="not is_up"': "recovers"}),
        ("Reboots", {'down="status == DOWN"': "recovers"}),
        ("Forgets", {"spare=Scope(shard=0)": "never"}),
        ("TellsOne", {}),
    ],
)
def test_the_suggested_settings(name, findings, monkeypatch):
    spec = DESIGNS[name]
    settings = [remedy.setting for remedy in check_recovery(spec()).alarm.remedies]
    assert sorted(settings) == sorted(findings)
    own = vars(spec).get("recovery_check", Recovery())
    for setting, finding in findings.items():
        added = eval(f"dict({setting})", {"Scope": Scope})
        monkeypatch.setattr(spec, "recovery_check", replace(own, **added), raising=False)
        assert check_recovery(spec()).finding == finding


def test_an_alarm_names_what_the_user_has_chosen_and_edited():
    alarm = check_recovery(designs.TellsOne()).alarm
    assert [name for name, _ in alarm.init_arguments] == ["source", "favourite"]
    assert [edit.method for edit in alarm.edits] == ["tell"]


@pytest.mark.parametrize(
    ("name", "names"),
    [
        ("Votes", []),
        ("CountsInTwoBranches", [("count",)]),
        ("SkipsAGuard", [("count",)]),
        ("RepeatsItsVote", []),
        ("RepeatsWithoutAName", [("served",), ("repeat",)]),
        ("ForgetsItsVote", [("vote",)]),
        ("TakesOnlyItsOwn", [("take",)]),
        ("TellsUnlessSent", [("news",), ("tell",)]),
        ("AMinorityCrashes", [()]),
    ],
)
def test_a_pass_names_what_it_does_not_cover(name, names):
    assert [caveat.names for caveat in check_recovery(DESIGNS[name]()).assumed] == names


def out_of_effort(*_):
    raise Stopped(effort.EFFORT_SPENT)


def test_a_stuck_start_is_no_pass_if_the_effort_ends_in_its_confirmation(monkeypatch):
    monkeypatch.setattr(alarms, "is_certified", out_of_effort)
    result = check_recovery(designs.VotesOnce())
    assert (result.finding, result.verdict) == (Finding.UNCONFIRMED, "inconclusive")
    assert [step.action for step, _ in result.alarm.trace.steps] == ["vote"]


def test_a_stuck_start_is_no_pass_without_a_run(monkeypatch):
    monkeypatch.setattr(StartSearch, "run_to", out_of_effort)
    result = check_recovery(designs.VotesOnce())
    assert (result.finding, result.verdict) == (Finding.UNCONFIRMED, "inconclusive")
    assert result.alarm is None


def test_the_run_of_an_alarm_needs_no_second_search(monkeypatch):
    protocol = designs.VotesOnce()
    run = check_recovery(protocol).alarm.trace
    assert RunChecker(protocol).violation(run.until(0), STUCK) is None
    monkeypatch.setattr(check, "check_recovery", lambda *_, **__: pytest.fail("a second search"))
    assert RunChecker(protocol).violation(run, STUCK).stuck.finding is Finding.NEVER
