"""A needless election or delay is a failure, and its report leads to the cause."""

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS
from ionian.conformance.counterexamples.reason import reason_of
from ionian.conformance.oracles.liveness import Stuck, World
from ionian.conformance.raft import RaftCluster
from ionian.conformance.scenarios.outcome import Failure
from ionian.report.implementations.conformance import text
from tests.conformance.mutants.injection import Replacement
from tests.conformance.mutants.timing_mutants import NEEDLESS

pytestmark = [pytest.mark.inside, pytest.mark.slow, pytest.mark.mutants]


@pytest.mark.parametrize("mutant", NEEDLESS, ids=lambda mutant: mutant.name)
def test_a_scripted_run_refuses_the_mutant(mutant):
    runs = IMPLEMENTATIONS[mutant.package]
    with mutant.in_place():
        failures = (runs.scenario(happens, 3).failure for happens in reversed(runs.scenarios[3]))
        assert any(NEEDLESS[mutant] in reason_of(f.error) for f in failures if f)


def test_without_faults_the_liveness_check_asks_for_a_transfer_once():
    asked = []

    def ignores_the_second(transfer, node, target):
        asked.append(target)
        if len(asked) != 2:
            transfer(node, target)

    with Replacement("", "transfer.transfer_leadership", ignores_the_second).in_place():
        with pytest.raises(Stuck, match="no message was lost, but"):
            RaftCluster(3).recover(World())
        asked.clear()
        assert RaftCluster(3).recover(World(down=(3,), lasting=True))


def test_after_failed_elections_the_report_shows_each_nodes_timeouts():
    with Replacement("", "election.handle_vote_reply", lambda *_: None).in_place():
        c = RaftCluster(2, election_ticks=2)
        c.patience = 40
        with pytest.raises(Stuck) as stuck:
            c.recover(World())
        report = text(Failure(stuck.value, c.play(), 1))
    for n in c.hosts:
        assert {*c.elections.timeouts(n)} == {2, 3}
        assert f"n{n} {c.elections.timeouts(n)[-4:]}" in report
