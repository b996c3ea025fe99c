"""Runs of Paxos with drawn roles and interrupted ballots, and the slips that need them."""

from collections import Counter, defaultdict
from itertools import product
from random import Random

import pytest

from ionian.conformance.campaign import Campaign
from ionian.conformance.counterexamples.shorten import shorten
from ionian.conformance.oracles.liveness import Stuck, World
from ionian.conformance.paxos import PaxosCluster
from ionian.conformance.paxos.checker import Checker
from ionian.conformance.paxos.scenarios import RUNS
from ionian.conformance.scenarios.random_runs.roles import draw_roles
from ionian.impl.host import events
from ionian.impl.paxos import Accepted, Nack, Phase, Promise
from ionian.spec.language import IonianError
from tests.conformance.mutants.injection import REPOSITORY
from tests.conformance.mutants.role_mutants import BY_CHECK, FIRST_RECEIVERS

pytestmark = [pytest.mark.inside, pytest.mark.slow]


def outcomes():
    """Of the short test's runs with roles."""
    campaign = Campaign(RUNS)
    runs = campaign.tolerant_runs
    for seed in runs.quick_runs:
        plan = runs.plan(seed, campaign.nodes_of(seed))
        yield from (planned() for planned in plan if planned.func == runs.with_any_roles)


def test_separate_roles_choose_and_learn_a_value():
    c = PaxosCluster(6, proposers=(2, 1), acceptors=(3, 4, 5), learners=(6,))
    assert [c.propose(n) for n in (1, 2, 3)] == [True, True, False]
    c.talk([2, 3, 4], 6)
    assert c.recover(World(down=(3,), in_flight_lost=True, brief=True))
    machines = [c.hosts[1].node.proposer, c.hosts[2].node.proposer, c.hosts[6].node.learner]
    assert {machine.chosen.value for machine in machines} == {b"command 2"}


@pytest.mark.parametrize(
    ("settings", "message"),
    [
        ({"learners": (4,)}, r"learners: give some of the nodes \(1, 2, 3\); got \(4,\)"),
        ({"proposers": ()}, "proposers: give some of the nodes"),
        (
            {"acceptors": (1,), "variant": REPOSITORY / "examples/first_ballot/variant.py"},
            "leave `proposers` and `acceptors` out",
        ),
    ],
)
def test_impossible_roles_are_refused(settings, message):
    with pytest.raises(IonianError, match=message):
        PaxosCluster(3, **settings)


@pytest.mark.parametrize("nodes", [2, 3, 7])
def test_a_node_gets_each_combination_of_roles(nodes):
    drawn = [draw_roles(Random(seed), range(nodes)).values() for seed in range(500)]
    seen = {tuple(0 in role for role in roles) for roles in drawn}
    assert seen == {*product([False, True], repeat=3)} - {(False, False, False)}


def test_each_kind_of_pending_work_meets_each_ending_in_several_runs(monkeypatch):
    pending = defaultdict(set)
    ballots = {}
    pairs = set()
    check = Checker.check

    def count(checker, event):
        check(checker, event)
        n = event.host
        host = checker.hosts[n]
        if isinstance(event, events.Crash):
            pairs.update(product(pending.pop(n, ()), ["restart"]))
            return
        proposer = host.node.proposer
        m = getattr(event, "message", None)
        kind = type(m) if m and m.ballot == proposer.ballot else None
        if ballots.get(n) != proposer.ballot:
            pairs.update(product(pending.pop(n, ()), ["new ballot"]))
            ballots[n] = proposer.ballot
        if kind is Nack:
            pairs.update(product(pending[n], ["refusal"]))
        pending[n] |= {kind} & {Promise, Accepted}
        if proposer.phase in (Phase.ACCEPTING, Phase.DONE):
            pending[n].discard(Promise)
        if proposer.phase is Phase.DONE:
            pending[n].discard(Accepted)
        pending[n].discard("unwritten")
        disk = host.disk.storage
        if (host.node.acceptor.state, proposer.state) != (disk.acceptor, disk.proposer):
            pending[n].add("unwritten")

    monkeypatch.setattr(Checker, "check", count)
    runs = Counter()
    for outcome in outcomes():
        assert not outcome.failure
        runs.update(pairs)
        pairs.clear()
        pending.clear()
    wanted = product([Promise, Accepted, "unwritten"], ["new ballot", "refusal", "restart"])
    assert [pair for pair in wanted if runs[pair] < 5] == []


@pytest.mark.parametrize(
    ("check", "mutant"),
    [pytest.param(check, m, id=m.name) for check, mutants in BY_CHECK.items() for m in mutants],
)
def test_a_slip_fails_its_check(check, mutant):
    with mutant.in_place():
        findings = (each for o in outcomes() for each in (o.failure, *o.broken) if each)
        assert any(each.check.name == check for each in findings)


def test_a_shortened_run_keeps_the_roles_that_it_needs():
    with FIRST_RECEIVERS.in_place():
        failures = (outcome.failure for outcome in outcomes() if outcome.failure)
        failure = shorten(next(each for each in failures if each.play.nodes == 3), RUNS, haste=20)
        assert failure.play.nodes == 2
        with pytest.raises(Stuck):
            exec(failure.as_code(), {})
    exec(failure.as_code(), {})
