"""Random runs find bugs that need a rare situation, or that break a promise of `Config`."""

from dataclasses import fields, replace
from random import Random

import pytest

from ionian.conformance.campaign import MIX, SEEDS, Campaign
from ionian.conformance.oracles.liveness import Stuck, World
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.raft import RaftCluster
from ionian.conformance.raft.refinement import sendable_messages
from ionian.conformance.raft.refinement.rules import (
    candidates,
    flow_control,
    leases,
    options,
    replies,
    timers,
)
from ionian.conformance.raft.scenarios import RUNS
from ionian.conformance.scenarios.limits import limits_restored
from ionian.conformance.scenarios.random_runs.swarm import varied
from ionian.impl.raft import Config, RaftError, StorageError
from tests.conformance.mutants.injection import Replacement
from tests.conformance.mutants.rare_mutants import (
    INTERRUPTED_CHANGES,
    OPERATOR_CALLS,
    OPTIONS,
    RARE_CALLS,
    REPLACED_WRITES,
)
from tests.conformance.single_runs import focused, random_events

pytestmark = pytest.mark.inside

RULES = {
    "election_ticks": [timers.MUST],
    "heartbeat_ticks": [flow_control.HEARTBEATS] * 2,
    "pre_vote": [options.PRE_VOTE, "only if a quorum would vote for it"],
    "check_quorum": [timers.CHECK_QUORUM, candidates.STICKS],
    "max_batch_bytes": [flow_control.BATCHES, options.WHOLE, options.WHOLE],
    "max_inflight": [flow_control.WINDOW],
    "max_inflight_bytes": [flow_control.BYTES_IN_FLIGHT] * 2,
    "max_uncommitted_bytes": [options.UNCOMMITTED] * 3,
    "forward_proposals": [options.FORWARDS] * 2,
    "dynamic_members": [options.FIXED],
    "lease_ticks": [options.LEASE],
    "max_drift": [leases._WAIT],
}
"""The rule that the report cites for each bug of OPTIONS."""
FOUND_LATE = {
    "entries behind a newer snapshot count as written",
    "a demoted candidate skips its own vote",
    "a log that is longer by 200 wins",
    "a snapshot of an earlier entry has the members of the last applied one",
    "a Ready without work repeats an entry",
    "a leader hands over to a learner",
    "check_quorum is always on",
    "a leader takes what fits",
    "only the own clock may drift",
}


def case(mutant, *more):
    marks = [pytest.mark.long] if mutant.name in FOUND_LATE else []
    return pytest.param(mutant, *more, id=mutant.name, marks=[pytest.mark.mutants, *marks])


def first_failure(*kinds):
    """Of the runs of the plain command. No scripted run is among them."""
    counts = {"diverge_logs": 25, "propose": 12, "interrupt_changes": 8}
    sizes = {"diverge_logs": (5, 7), "propose": MIX, "interrupt_changes": (2, 3, 4)}
    for seed in range(SEEDS):
        nodes = MIX[seed % len(MIX)]
        for kind in kinds:
            if kind == "single events":
                outcomes = [random_events(RUNS, seed, nodes)]
            elif kind == "operator calls":
                outcomes = [RUNS.with_operator_calls(seed, nodes)]
            elif nodes in sizes[kind]:
                outcomes = (focused(RUNS, kind, k, seed, nodes) for k in range(counts[kind]))
            else:
                continue
            if failure := next(filter(None, (outcome.failure for outcome in outcomes)), None):
                return failure
    return None


def assert_is_found(mutant, *kinds):
    with mutant.in_place():
        failure = first_failure(*kinds)
        assert failure is not None
        with limits_restored(), pytest.raises(type(failure.error)):
            exec(failure.as_code(), {})
    return failure


def test_correct_code_passes_diverging_logs_and_gets_offers():
    outcomes = [focused(RUNS, "diverge_logs", number, 1, 5) for number in range(10)]
    assert [outcome.failure for outcome in outcomes if outcome.failure] == []
    assert sum(outcome.covered["send_snapshot"] for outcome in outcomes) > 2


@pytest.mark.slow
@pytest.mark.parametrize("mutant", [case(mutant) for mutant in REPLACED_WRITES])
def test_a_bug_with_a_replaced_write_is_found(mutant):
    failure = assert_is_found(mutant, "diverge_logs")
    assert type(failure.error) in (RefinementViolation, StorageError)
    assert failure.play.replay()[0] is None


@pytest.mark.slow
@pytest.mark.parametrize("mutant", [case(mutant) for mutant in INTERRUPTED_CHANGES])
def test_a_bug_in_an_interrupted_change_is_found(mutant):
    failure = assert_is_found(mutant, "interrupt_changes")
    assert type(failure.error) is Stuck
    assert failure.play.replay()[0] is None


@pytest.mark.slow
@pytest.mark.parametrize("mutant", [case(mutant) for mutant in RARE_CALLS])
def test_a_bug_in_a_rare_call_is_found(mutant):
    kinds = ["diverge_logs"] if "longer" in mutant.name else ["single events", "propose"]
    failure = assert_is_found(mutant, *kinds)
    if "keeps a learner's read" in mutant.name or "goes to the first voter" in mutant.name:
        assert failure.error.reason.rule == replies.TO_THE_ASKER
    if "learner drops" in mutant.name:
        assert type(failure.error) is Stuck
        assert "accepted a read" in str(failure.error)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("mutant", "rule"),
    [
        case(mutant, rule)
        for option, mutants in OPTIONS.items()
        for mutant, rule in zip(mutants, RULES[option], strict=True)
    ],
)
def test_a_broken_promise_of_an_option_is_named(mutant, rule):
    is_of_operators = rule is flow_control.BYTES_IN_FLIGHT
    kinds = ["operator calls"] if is_of_operators else ["single events", "propose"]
    assert rule in assert_is_found(mutant, *kinds).error.reason.rule


@pytest.mark.slow
@pytest.mark.parametrize("mutant", [case(mutant) for mutant in OPERATOR_CALLS])
def test_a_bug_in_an_operators_call_is_found(mutant):
    error = assert_is_found(mutant, "operator calls").error
    assert isinstance(error, RefinementViolation | RaftError)  # the host may notice a wrong start


@pytest.mark.long
@pytest.mark.mutants
@pytest.mark.parametrize("mutant", [*REPLACED_WRITES, RARE_CALLS[0]], ids=lambda m: m.name)
def test_the_plain_command_finds_it_without_a_scripted_run(mutant):
    campaign = Campaign(replace(RUNS, scenarios={}))
    with mutant.in_place():
        campaign.go(range(SEEDS))
    assert campaign.verdict == "diverges"
    assert len(campaign.failure.play.moves) < 100


def keeping_answers(part):
    def confirm(confirm_reads, node):
        confirm_reads(node)
        node.read_states = sorted(node.read_states, key=lambda answer: answer.context)[part]

    return Replacement("some answers", "reads.confirm_reads", confirm)


@pytest.mark.parametrize("part", [slice(2), slice(1, None)], ids=["the last", "the first"])
def test_a_leader_must_not_forget_a_read(part):
    with keeping_answers(part).in_place(), pytest.raises(Stuck, match="has not answered it"):
        all(RaftCluster(3, seed).recover(World(requests=("reads",))) for seed in range(5))


def test_a_leader_may_answer_reads_in_any_order():
    c = RaftCluster(3, 1)
    with keeping_answers(slice(None, None, -1)).in_place():
        assert c.recover(World(requests=("reads",)))
    assert sum(len(host.answered) for host in c.hosts.values()) > 10


def test_each_option_has_a_mutant():
    """The scripted run `any_ids` checks the two that name nodes."""
    assert {field.name for field in fields(Config)} == {"id", "voters", *OPTIONS}


def test_weights_differ_widely_and_kinds_are_off():
    drawn = [varied({"write": 1, "crash": 1}, Random(seed), ["write"]) for seed in range(200)]
    writes, crashes = zip(*drawn, strict=True)
    assert min(writes) >= 0.5
    assert 0 in crashes
    assert max(crashes) > 25 * min(filter(None, crashes))


def test_a_late_compaction_stores_the_earlier_state():
    c = RaftCluster(1)
    c.elect(1)
    c.propose_batch(1, 3)
    c.calm(2)
    c.compact(1, 2)
    snapshot = c.hosts[1].disk.storage.snapshot()
    assert (snapshot.last_index, snapshot.state) == (2, b"command 1")


def test_a_heartbeat_that_is_due_outlives_the_report_of_a_snapshot():
    c = RaftCluster(3, pre_vote=False)
    c.campaign(1)
    c.talk([1, 2], 6)
    c.compact(1)
    c.tick(1)
    c.work(1)
    c.cut(1, 3)
    c.tick(1)
    c.report(1, 3)
    c.work(1)
    assert [type(m).__name__ for m in c.links[1, 3]] == ["AppendEntries"]


def test_offers_that_cannot_be_made_are_listed_as_off(monkeypatch):
    monkeypatch.setattr(sendable_messages, "AppendEntries", lambda: None)
    monkeypatch.setattr(sendable_messages, "InstallSnapshot", lambda: None)
    outcome = focused(RUNS, "diverge_logs", 0, 1, 5)
    assert outcome.failure is None
    assert sendable_messages.UNMADE in Campaign(RUNS, covered=outcome.covered).checks_off
