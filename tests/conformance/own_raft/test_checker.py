"""A user's Raft is accepted if it is correct, however it is written, and refused with the rule that
it breaks.
"""

import pytest

from ionian.cli.main import run
from ionian.conformance.oracles.liveness import Stuck, World
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.own_raft import OwnRaftCluster
from ionian.conformance.own_raft.runs import runs_of
from ionian.conformance.scenarios.families import UNDECIDED
from ionian.model_check.shared.given_steps.run import Run
from tests.conformance.own_raft.changed_rafts import (
    BUGS,
    CORRECT,
    EXAMPLE,
    RARE,
    AcknowledgesLess,
    AnswersEachReplyTwice,
    CommitsByHeartbeat,
    CommitsByVote,
    DeletesTheConflictWhenItRefuses,
    DoesNotSaveItsVote,
    NeedsAllCopies,
    SendsBeforeItCommits,
    reference,
)
from tests.conformance.single_runs import random_events, with_situation
from tests.model_check.violations import violations


@pytest.mark.slow
def test_the_example_conforms() -> None:
    """tests/docs/test_check_your_own_raft.py has three and five nodes."""
    runs = runs_of(f"{EXAMPLE}:Node")
    for nodes in (1, 2):
        outcome = random_events(runs, nodes, nodes)
        assert outcome.failure is None
        assert outcome.steps > 20


@pytest.mark.long
@pytest.mark.parametrize("variant", CORRECT)
def test_correct_rafts_may_differ(variant: type) -> None:
    runs = runs_of(reference(variant))
    assert [random_events(runs, seed, 3).failure for seed in range(3)] == [None] * 3


@pytest.mark.slow
@pytest.mark.parametrize("variant", BUGS)
def test_a_bug_is_refused_with_its_rule(variant: type) -> None:
    seeds, rule = BUGS[variant]
    runs = runs_of(reference(variant))
    failures = [
        failure
        for seed in range(seeds)
        if (failure := random_events(runs, seed, 3).failure) is not None
    ]
    rules = [
        failure.error.reason.rule
        for failure in failures
        if isinstance(failure.error, RefinementViolation) and failure.error.reason is not None
    ]
    assert any(rule in found for found in rules), rules


@pytest.mark.parametrize("variant", RARE)
def test_a_bug_that_chance_rarely_shows_is_found_in_a_situation(variant: type) -> None:
    situation, rule = RARE[variant]
    correct, wrong = runs_of(f"{EXAMPLE}:Node"), runs_of(reference(variant))
    number = wrong.situations.index(situation)
    assert [with_situation(correct, number, seed, 5).failure for seed in range(4)] == [None] * 4
    errors = [
        failure.error
        for seed in range(4)
        if (failure := with_situation(wrong, number, seed, 5).failure) is not None
    ]
    assert any(
        isinstance(error, RefinementViolation)
        and error.reason is not None
        and error.reason.rule.startswith(rule)
        for error in errors
    )


def test_a_bare_majority_must_commit() -> None:
    assert OwnRaftCluster(3, make_node=reference(NeedsAllCopies)).recover(World())
    with pytest.raises(Stuck, match="n1 and n2 were up and could talk"):
        OwnRaftCluster(3, make_node=reference(NeedsAllCopies)).recover(World(down=(3,)))


def test_nodes_that_send_more_and_more_cannot_flood_a_run() -> None:
    c = OwnRaftCluster(2, make_node=reference(AnswersEachReplyTwice))
    c.pass_time([1, 2], 15)
    assert 10 < max(map(len, c.links.values())) < 100
    assert c.recover()


def test_too_many_messages_leave_progress_undecided(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("ionian.conformance.own_raft.cluster._MAX_EVENTS", 1)
    outcome = random_events(runs_of(f"{EXAMPLE}:Node"), 0, 3, count=10)
    assert (outcome.failure, outcome.covered[UNDECIDED]) == (None, 1)


def test_the_same_seed_gives_the_same_run() -> None:
    runs = runs_of(f"{EXAMPLE}:Node")
    assert random_events(runs, 5, 3) == random_events(runs, 5, 3)


def test_the_properties_of_raft_hold_with_what_only_other_rafts_do() -> None:
    """The steps that AnyRaft adds are taken here, and break nothing."""
    taken: set[str] = set()
    for variant in (AcknowledgesLess, DeletesTheConflictWhenItRefuses, SendsBeforeItCommits):
        runs = runs_of(reference(variant))
        cluster = runs.cluster(3, 1, make_node=runs.name)
        for number in range(60):
            for n in cluster.hosts:
                cluster.tick(n)
                cluster.propose(n)
            if number % 15 == 14:  # a leader has entries that no other node gets
                cluster.links = {link: [] for link in cluster.links}
            else:
                cluster.calm()
        followed: Run = cluster.checker.run
        taken |= {step.action for step in followed.steps}
        assert not violations(followed, followed.mark())
    assert {"send_any_entries", "acknowledge_less"} <= taken


def test_a_vote_that_was_never_stored_is_not_said_to_be_on_the_disk() -> None:
    c = OwnRaftCluster(3, make_node=reference(DoesNotSaveItsVote))
    while c.role(1) == "follower":
        c.tick(1)
    c.crash(1)
    with pytest.raises(RefinementViolation) as refused:
        c.restart(1)
    why = "n1 comes up with voted_for null, but before the crash it had voted_for n1"
    assert refused.value.reason.why == why


@pytest.mark.slow
def test_conforms_counts_nothing_that_is_not_checked(capsys) -> None:
    assert run(["refine", "impl", f"{EXAMPLE}:Node", "--seed", "0", "--nodes", "2", "--stats"]) == 0
    found = " ".join(capsys.readouterr().out.split())
    situations = found.rpartition("situations:")[2].partition("steps of the spec:")[0]
    assert "many commands" in situations
    assert not [word for word in ("read", "write", "disk") if word in situations]
    assert "reads; crashes within a write" in found.partition("not covered:")[2]


@pytest.mark.parametrize("variant", [CommitsByVote, CommitsByHeartbeat])
def test_the_habits_of_raft_rs_need_their_step(variant: type) -> None:
    for seed in range(1, 9):
        outcome = random_events(runs_of(reference(variant)), seed, 3)
        assert outcome.failure is None
        if outcome.covered["learn_commit"]:
            break
    assert outcome.covered["learn_commit"]
