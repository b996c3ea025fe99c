"""Random runs change members and drift clocks, and are checked against the spec that is proved."""

from itertools import chain, product

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS, MIX, SEEDS
from ionian.conformance.counterexamples.reason import reason_of
from ionian.conformance.counterexamples.repeat import Step, renamed
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.raft import RaftCluster
from ionian.conformance.raft.scenarios import RUNS
from ionian.conformance.scenarios.limits import limits_restored
from ionian.conformance.scenarios.outcome import Outcome
from ionian.proofs import shipped_proof
from tests.conformance.mutants.injection import Replacement, setting
from tests.conformance.mutants.reported_mutants import MEMBERS_AND_LEASES, UNFINISHED_WORK
from tests.conformance.single_runs import focused

pytestmark = pytest.mark.inside

REPORTED = (
    "but its log has voters",
    "appended a configuration before the last one was committed",
    "before a majority was known to hold it",
    "membership change",
    "The lease had ended",
    "The lease had ended",
)


def outcomes(seeds):
    for seed, number in product(range(seeds), range(12)):
        yield focused(RUNS, "propose", number, seed, MIX[seed % len(MIX)])


def first_failure(sentence):
    """A mutant may break other rules, too."""
    featured = [number for number, r in enumerate(RUNS.routes) if r.members or r.leases]
    model_based = (RUNS.routed(number, 0, max(3, RUNS.routes[number].nodes)) for number in featured)
    failures = (
        outcome.failure for outcome in chain(model_based, outcomes(SEEDS)) if outcome.failure
    )
    return next(failure for failure in failures if sentence in said(failure.error))


def said(error):
    return reason_of(error) if type(error) is RefinementViolation else str(error)


def test_correct_code_takes_the_steps_of_members_reads_and_leases():
    total = sum(outcomes(1), Outcome(0, 0))
    assert total.failure is None
    assert {"bootstrap", "change_members", "answer_read", "read_by_lease"} <= {*total.covered}


@pytest.mark.slow
@pytest.mark.parametrize(("mutant", "sentence"), [*zip(MEMBERS_AND_LEASES, REPORTED, strict=False)])
def test_a_reported_bug_is_found_by_random_runs(mutant, sentence):
    with mutant.in_place():
        failure = first_failure(sentence)
        error, code = failure.error, failure.as_code()
        with limits_restored(), pytest.raises(type(error)):
            exec(code, {})
    assert failure.play.replay()[0] is None


@pytest.mark.long
@pytest.mark.mutants
@pytest.mark.parametrize("mutant", MEMBERS_AND_LEASES[len(REPORTED) :], ids=lambda m: m.name)
def test_a_sibling_is_found_by_random_runs(mutant):
    with mutant.in_place():
        assert any(RUNS.run(seed, MIX[seed % len(MIX)]).failure for seed in range(SEEDS))


def first_failure_in_leader_changes(seeds, feature="election_ticks"):
    """Among the runs of the plain command whose settings have this key."""
    planned = (run for seed in range(seeds) for run in RUNS.plan(seed, MIX[seed % len(MIX)]))
    schedules = (run.args[0] for run in planned if run.func == RUNS.generated)
    changes = (s for s in schedules if s.actions[-1].kind == "change_leader")
    found = (RUNS.generated(s) for s in changes if feature in s.settings)
    return next((outcome.failure for outcome in found if outcome.failure), None)


def test_correct_code_passes_quick_leader_changes():
    assert first_failure_in_leader_changes(1) is None


@pytest.mark.slow
@pytest.mark.parametrize("mutant", UNFINISHED_WORK, ids=lambda m: m.name)
def test_a_bug_with_unfinished_work_is_found(mutant):
    with mutant.in_place():
        failure = first_failure_in_leader_changes(
            SEEDS, "lease_ticks" if "lease" in mutant.name else "spares"
        )
        assert type(failure.error) is RefinementViolation
    assert failure.play.replay()[0] is None


@pytest.mark.slow
@pytest.mark.parametrize(("name", "factor"), [("wait", 2), ("duration", 0.5)])
def test_a_more_careful_lease_passes(name, factor):
    change = setting(name, lambda lease, *_: factor * getattr(lease, name))
    with Replacement(name, "lease.Lease.__init__", change).in_place():
        assert not any(outcome.failure for outcome in outcomes(1))
        assert first_failure_in_leader_changes(1) is None


def test_the_spec_ends_the_lease_of_a_deposed_leader_before_the_next_commit():
    c = RaftCluster(3, lease_ticks=50, pre_vote=False, check_quorum=False)
    c.elect(1)
    c.calm(2)
    c.campaign(2)
    c.talk([2, 3], 5)
    c.read(1)
    c.pause(60)
    c.tick(2)
    c.work(2)
    wanted = ["read_by_lease", "expire_lease", "advance_commit"]
    assert [step.action for step in c.checker.run.steps if step.action in wanted][1:4] == wanted


def test_a_change_keeps_its_meaning_in_a_smaller_cluster():
    steps = [Step(0, ("change_members", 3, (1, 3), (2, 4))), Step(1, ("pause", 1))]
    moves = [step.move for step in renamed(steps, {1: None, 2: 1, 3: 2, 4: 2})]
    assert moves == [("change_members", 2, (2,), (1,)), ("pause", 1)]


@pytest.mark.parametrize("name", ["raft", "paxos"])
def test_the_named_proof_is_about_the_class_that_is_checked(name):
    runs = IMPLEMENTATIONS[name]
    assert type(runs.cluster().checker.run.protocol) is runs.spec
    assert issubclass(shipped_proof(runs.proof), runs.spec)
