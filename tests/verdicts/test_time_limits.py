"""`--max-time` also ends the audit, one costly state and an explanation.

No test measures time. Without the limit, each would run for minutes or for years.
"""

import time

import pytest

from ionian import Scope, check, reach, simulate
from ionian.model_check.explore.confirm.result import UNAUDITED
from ionian.model_check.explore.search import endings
from ionian.model_check.explore.search.decision_diagrams import search as diagrams
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.verdicts import verdict
from ionian.platforms import time_limit
from ionian.spec.abstract.consensus import Consensus

FOUR_SETS = {
    "for b in": "for c in subsets(Node) for d in subsets(Node) for b in",
    "a & b !=": "(a | c) & (b | d) !=",
}
IN_A_GUARD = {"require(True)": "require(self.meet())", "return self.meet()": "return True"}
BROKEN = Consensus(without=("choose only once",))


@pytest.fixture(autouse=True)
def _impatient(monkeypatch):
    monkeypatch.setattr(time_limit, "GRACE", 0.1)
    monkeypatch.setattr(time_limit, "LEAST_PREPARATION", 0)


def for_ever(*_, **__):
    while True:
        pass


def test_the_audit_prices_an_invariant_by_its_loops():
    spec = find_protocol("majorities_meet.py")
    result = check(spec(Scope(node=7)), deadlock=False)
    assert (result.verdict, result.distinct_states) == ("holds", 128)
    assert 0 < result.audited_states < 4


@pytest.mark.slow
def test_a_state_that_is_too_costly_for_cpython_is_not_audited_and_the_verdict_says_so():
    protocol = find_protocol("majorities_meet.py")(Scope(node=11))
    for result in (check(protocol, max_depth=1), simulate(protocol, walks=1, steps=2)):
        assert (bool(result), result.audited_states, UNAUDITED in result.caveats) == (True, 0, True)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "changes"),
    [
        ("", {}),
        ("--engine interpreter", {}),
        ("--workers 2", IN_A_GUARD),
        ("--save {}", {}),
        ("--estimate", {}),
    ],
)
def test_the_limit_ends_one_costly_state(command, changes, ionian, changed, tmp_path, monkeypatch):
    # The optimizer must keep the test in the loop.
    monkeypatch.setenv("IONIAN_PROGRAM", "optimized")
    path = changed("majorities_meet.py", FOUR_SETS | changes)
    status, text = ionian(
        f"check {path} --nodes 12 --max-time 2 {command.format(tmp_path / 'saved')}"
    )
    assert (status, "stopped: time limit of 2 s" in text) == (3, True)


def test_the_limit_ends_the_audit(monkeypatch):
    monkeypatch.setattr(endings, "audit_search", for_ever)
    result = check(Consensus, engine="interpreter", max_time=0.2)
    assert (result.verdict, result.stopped) == ("inconclusive", "time limit of 0.2 s")
    assert "its audit by CPython did not finish" in result.caveats[0].fix


@pytest.mark.slow
def test_the_limit_ends_an_explanation_and_the_verdict_stays(monkeypatch):
    monkeypatch.setattr("ionian.model_check.shared.explaining.explain.narrow", for_ever)
    result = check(BROKEN, engine="interpreter", max_time=1)
    assert (result.verdict, result.explanation.conjunct) == ("violated", "agreement")
    assert "time limit" in result.warnings[0]


@pytest.mark.slow
def test_a_violation_is_not_reported_before_it_is_confirmed(monkeypatch):
    monkeypatch.setattr(verdict, "violation", for_ever)
    result = check(BROKEN, engine="interpreter", max_time=1)
    assert (result.verdict, result.trace) == ("inconclusive", None)
    assert "no time to confirm" in result.warnings[0]


@pytest.mark.slow
@pytest.mark.parametrize("options", [{"engine": "interpreter"}, {"diagrams": True}])
def test_a_stopped_search_for_a_witness_speaks_of_no_violation(options, monkeypatch):
    def interrupted(*_):
        raise KeyboardInterrupt

    monkeypatch.setattr(verdict, "violation", for_ever)
    monkeypatch.setattr(diagrams, "shortest_violation", interrupted)
    limit = None if "diagrams" in options else 1
    answer = reach(Consensus, "len(self.chosen) == 1", max_time=limit, **options)
    assert answer.verdict == "inconclusive"
    assert answer.checked.searches[0].warnings[0].startswith("the witness seems reachable")
    assert answer.caveats[0].fix == "no run to the witness so far"


@pytest.mark.slow
@pytest.mark.parametrize("options", [{}, {"boxes": True}, {"boxes": True, "rounds": True}])
def test_the_preparation_ends_without_a_timer(options, monkeypatch):
    monkeypatch.setattr(time_limit.TimeLimit, "_watch", lambda *_: None)
    raft = find_protocol("raft")(Scope(node=5, term=4, index=3, value=1))
    result = check(raft, symmetry=True, max_time=0.001, **options)
    assert (result.stopped, result.distinct_states) == ("time limit of 0.001 s", 0)
    assert not result.compile_seconds


def test_all_searches_of_a_command_share_one_clock():
    with time_limit.one_clock():
        time.sleep(0.3)
        assert check(Consensus, engine="interpreter", max_time=0.2).stopped == "time limit of 0.2 s"


@pytest.mark.parametrize("command", ["bmc --max-depth 2", "induct"])
def test_the_timeout_ends_the_writing_of_a_formula(command, with_caveats, changed):
    path = changed("majorities_meet.py", FOUR_SETS)
    status, _, caveats = with_caveats(f"{command} {path} --nodes 8 --max-time 0.2")
    assert (status, "stopped: timeout" in caveats) == (3, True)


@pytest.mark.parametrize("command", ["bmc --max-depth 2", "induct"])
def test_the_timeout_ends_the_search_by_cpython(command, with_caveats, monkeypatch):
    monkeypatch.setattr("ionian.model_check.cross_check._Search.run", for_ever)
    status, _, caveats = with_caveats(f"{command} lock.py --max-time 0.3")
    assert (status, "stopped: timeout" in caveats) == (3, True)
