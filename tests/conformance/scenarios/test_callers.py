"""The scripted runs for failing calls and for stopping nodes find their mutants."""

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS
from ionian.conformance.multi_paxos.failing_calls import clock_fails
from ionian.conformance.raft.scripted_runs.failing_calls import storage_or_clock_fails
from ionian.conformance.raft.scripted_runs.stopping_nodes import removed_nodes_stop
from ionian.impl.multi_paxos.leadership import Leadership
from tests.conformance.mutants import caller_mutants as mutants

pytestmark = [pytest.mark.inside, pytest.mark.mutants, pytest.mark.slow]
FAILING = {"raft": storage_or_clock_fails, "multi_paxos": clock_fails}


@pytest.mark.parametrize(
    ("mutant", "script", "check"),
    [
        *[(mutant, FAILING[mutant.package], "failed-calls") for mutant in mutants.HALF_CALLS],
        (mutants.STOPS_EARLY, removed_nodes_stop, "change-time"),
        (mutants.STOPS_BEFORE_IT_JOINS, removed_nodes_stop, "may-stop"),
        (mutants.NEVER_STOPS, removed_nodes_stop, "removal-time"),
    ],
    ids=lambda value: getattr(value, "name", ""),
)
def test_a_mutant_fails_its_check(mutant, script, check):
    runs = IMPLEMENTATIONS[mutant.package]
    assert script in runs.scenarios[3]
    assert runs.scenario(script, 3).failure is None
    with mutant.in_place():
        assert runs.scenario(script, 3).failure.check.name == check


def test_a_kept_list_is_not_blamed_on_a_failed_call(monkeypatch):
    take = Leadership.take

    def keeps_the_list(self, commands):
        was_empty = not self.queue
        last_slot = take(self, commands)
        self.queue = commands if was_empty else self.queue
        return last_slot

    monkeypatch.setattr(Leadership, "take", keeps_the_list)
    assert IMPLEMENTATIONS["multi_paxos"].scenario(clock_fails, 3).failure is None
