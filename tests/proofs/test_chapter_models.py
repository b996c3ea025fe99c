"""What the chapters on membership changes, reads and progress say about their models' runs."""

from dataclasses import replace

import pytest

from ionian.cli.main import run
from ionian.generate.chapters import FOLDER
from ionian.impl.raft.config import Config
from ionian.impl.raft.lease import Lease
from ionian.model_check.explain_proofs.property_record import Phase
from ionian.proofs.chapters.runs import RUNS, Run
from ionian.spec.language import IonianError, Scope

pytestmark = [pytest.mark.inside, pytest.mark.slow]


def ends_in_a_violation(shown):
    cluster, trace = shown.replay()
    *_, before, last = trace.states
    (stated,) = (p for p in cluster.ir.properties if p.name == shown.watched[-1])
    return not cluster.holds(stated, *((before, last) if stated.on_step else (last,)))


def unshown(model, scope, rule, broken, *steps):
    return Run(model, scope, (Phase("", steps),), (rule,), (broken,))


def two_leaders(rule, *steps):
    """n1 shrinks the voters and wins term 2 alone. The other two elect n2 in the same term."""
    return unshown(
        "membership:Membership",
        Scope(node=3, term=2, index=4),
        rule,
        "election_safety",
        "elect(n=n1, t=1, q={n1, n2})",
        "copy(n=n2, leader=n1)",
        "commit(n=n1, q={n1, n2})",
        *steps,
        "elect(n=n1, t=2, q={n1})",
        "elect(n=n2, t=2, q={n2, n3})",
    )


WRONG_RUNS = [
    *(shown for shown in RUNS.values() if shown.watched),
    two_leaders("a simple change concerns one voter", "change(n=n1, voters={n1}, joint=False)"),
    two_leaders(
        "one change at a time",
        "change(n=n1, voters={n1, n2}, joint=False)",
        "change(n=n1, voters={n1}, joint=False)",
    ),
    two_leaders(
        "a joint configuration needs both majorities", "change(n=n1, voters={n1}, joint=True)"
    ),
    unshown(
        "reads:ReadIndex",
        Scope(node=3, term=2, index=1, value=1),
        "read at an entry of the term",
        "no_stale_read",
        *RUNS["deposed"].phases[0].steps,
        "elect(n=n2, t=2, q={n2, n3})",
        "begin_read(n=n2)",
        "confirm(v=n3)",
        "answer",
    ),
]


@pytest.mark.parametrize("wrong", WRONG_RUNS, ids=lambda wrong: wrong.without[0])
def test_a_run_goes_wrong_only_without_its_rule(wrong):
    assert ends_in_a_violation(wrong)
    with pytest.raises(IonianError, match="refuses the step"):
        replace(wrong, without=()).replay()


@pytest.mark.parametrize("name", ["rival_blocked", "joint_rivals"])
def test_n1_can_win_until_n2_has_committed_with_three_nodes(name):
    cluster, trace = RUNS[name].replay()

    def can_win(state):
        return any(str(step).startswith("elect(n=n1") for step in cluster.enabled(state))

    elected = next(state for step, state in trace.steps if str(step).startswith("elect(n=n2"))
    assert can_win(elected)
    assert not can_win(trace.states[-1])


@pytest.mark.parametrize("name", ["duel", "stale_candidate"])
def test_a_loop_is_fair_and_needs_its_rule_removed(name):
    cluster, trace = RUNS[name].replay()
    loop = trace.states[1:]
    assert loop[0] == loop[-1]
    assert not any(state["has_won"] for state in loop)
    always_possible = set.intersection(*({str(s) for s in cluster.enabled(at)} for at in loop))
    assert always_possible <= {str(step) for step, _ in trace.steps[1:]}
    with pytest.raises(IonianError, match="refuses the step"):
        replace(RUNS[name], without=()).replay()


def test_the_table_of_timers_has_the_wait_of_the_code():
    config = Config(1, (1, 2, 3), lease_ticks=9, max_drift=0.1)
    wait = Lease(config, lambda: 0.0).wait
    text = (FOLDER / "7-reads.md").read_text(encoding="utf-8")
    for length, rate in [(9, 0.9), (9, 1.1), (wait, 1.1)]:
        assert f"| {length:.2g} s | {rate} | {length / rate:.2g} s" in text


@pytest.mark.long
def test_the_log_stays_safe_whatever_the_clocks_do():
    only_the_log = ["--property", "leader_completeness", "--workers", "1"]
    leases = f"{FOLDER / 'reads.py'}:Leases"
    assert run(["prove", leases, "--without", "clock drift is bounded", *only_the_log]) == 0
