"""History that no checked property reads does not multiply states, and ignoring it changes no
verdict.
"""

import sys
from collections import Counter
from pathlib import Path

import pytest

from ionian import Scope, check, refine
from ionian.cli.main import run
from ionian.model_check.explore.common.contract import ENGINES
from ionian.model_check.shared.running.trace import first_invalid_step
from tests.model_check import token_history
from tests.model_check.token_history import BlinkingLift, Counted, Fuse, Lift, LoggedLift, Token

sys.path.insert(0, str(Path(__file__).parents[2] / "native"))
from differential import figures
from random_history import pairs

from tests.seeds import shifted


@pytest.mark.parametrize("engine", ENGINES)
@pytest.mark.parametrize(("symmetry", "states"), [(False, 3), (True, 1)])
def test_only_the_holder_counts(engine, symmetry, states):
    assert (
        check(Token(), engine=engine, symmetry=symmetry, properties=("deadlock",)).distinct_states
        == states
    )


@pytest.mark.parametrize("engine", ENGINES)
def test_a_property_keeps_what_flows_into_it_and_its_counterexample_has_all_history(engine):
    result = check(Token(), engine=engine)
    assert (result.ignored, result.property, len(result.trace.steps)) == (
        ("origin", "moves", "gave"),
        "never_back",
        2,
    )
    assert first_invalid_step(Token(), result.trace) == ""


@pytest.mark.parametrize("engine", ENGINES)
def test_counters_and_logs_are_ignored_for_safety_liveness_and_refinement(engine):
    assert check(Counted(), engine=engine, properties=("deadlock",)).distinct_states == 3
    for result in (
        check(LoggedLift(), engine=engine, properties=("stays_low", "starts")),
        refine(LoggedLift(), Lift, engine=engine),
    ):
        assert (result.verdict, result.distinct_states, result.ignored, result.warnings) == (
            "holds",
            3,
            ("log", "balance"),
            [],
        )


@pytest.mark.parametrize("engine", ENGINES)
@pytest.mark.parametrize(("floors", "name"), [(3, "arrives"), (4, "stays_low")])
def test_the_history_of_a_counterexample_may_exceed_the_scope(engine, floors, name):
    protocol = LoggedLift(Scope(floor=floors, index=2))
    result = check(protocol, engine=engine, properties=(name,))
    assert (result.property, result.ignored) == (name, ("log", "balance"))
    assert first_invalid_step(protocol, result.trace) == ""


def test_a_full_counter_does_not_hide_a_deadlock():
    full, roomy = (check(Fuse(Scope(count=count)), engine="interpreter") for count in (2, 3))
    assert (full.property, full.needs_history, roomy.property) == ("deadlock", "", "deadlock")


def test_a_loop_repeats_until_its_history_does():
    trace = check(BlinkingLift(), engine="interpreter").trace
    assert (trace.violates, trace.loop, [step.action for step, _ in trace.steps]) == (
        "arrives",
        0,
        ["up", "down"] * 2,
    )


def test_a_search_may_begin_at_a_state_with_history():
    protocol = LoggedLift(Scope(floor=4, index=3))
    trace = check(protocol, engine="interpreter").trace
    assert len(trace.states[-1].log) == 3
    assert check(protocol, engine="interpreter", start=trace.until(2)).trace == trace


@pytest.mark.slow
@pytest.mark.parametrize(
    "seeds", [range(8), pytest.param(range(300), marks=pytest.mark.long)], ids=["some", "many"]
)
def test_random_protocols_with_history(seeds, tmp_path):
    """The oracle is the same text without its history."""
    seeds = shifted(seeds)
    met = Counter()
    for plain, recording in pairs(seeds, tmp_path):
        expected = check(plain, engine="interpreter")
        result, compiled = (check(recording, engine=engine) for engine in reversed(ENGINES))
        assert (result.trace, figures(result)) == (compiled.trace, figures(compiled))
        assert (result.property, figures(result)) == (expected.property, figures(expected))
        assert result.trace is None or first_invalid_step(recording, result.trace) == ""
        met["lasso" if result.lasso else result.verdict] += 1
    assert set(met) >= ({"holds", "violated", "lasso"} if len(seeds) > 100 else {"holds"}), met


def test_the_report_names_what_was_ignored(capsys):
    run(["check", f"{token_history.__file__}:Token", "--stats"])
    assert "unread history ignored (origin, moves, gave)" in " ".join(
        capsys.readouterr().out.split()
    )
