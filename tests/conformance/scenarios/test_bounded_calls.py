"""The refinement tests find a call that reads a long log at once."""

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS
from ionian.conformance.scenarios.recovery.bounded_calls import (
    long_log_cluster,
    long_log_is_read_in_batches,
    long_promise_is_read_in_pages,
    use_a_long_log,
)
from ionian.impl import multi_paxos, raft
from ionian.impl.multi_paxos import leadership
from ionian.impl.multi_paxos.report import Report
from tests.conformance.mutants.injection import Replacement
from tests.conformance.mutants.source_edits import edit

pytestmark = pytest.mark.inside


@pytest.mark.parametrize("core", ["raft", "multi_paxos"])
def test_each_node_applies_the_long_log_within_the_bound(core):
    runs = IMPLEMENTATIONS[core]
    assert long_log_is_read_in_batches in runs.scenarios[3]
    cluster, commands = long_log_cluster(runs.cluster(3))
    use_a_long_log(cluster, commands)
    applied = [len(host.machine.commands) for host in cluster.hosts.values()]
    assert applied == [len(commands) + 1] * 3


@pytest.mark.parametrize(
    ("function", "old", "new"),
    [
        (leadership.chosen_batch, "first_slot - 1 + _MAX_CAUGHT_UP", "log.last_slot"),
        (multi_paxos.Node._to_apply, "self._handed_index + _MAX_COMMITTED", "self.commit_index"),
        (multi_paxos.Node._stand, "self.commit_index + 1", "1"),
    ],
)
def test_a_call_of_multi_paxos_that_reads_the_whole_log_is_found(function, old, new, monkeypatch):
    edit(monkeypatch, function, old, new)
    failure = IMPLEMENTATIONS["multi_paxos"].scenario(long_log_is_read_in_batches, 3).failure
    assert failure.check.name == "bounded-calls"


@pytest.mark.parametrize(
    ("function", "old", "new"),
    [
        (Report.read_page, "self._next_slot - 1 + _PAGE_SLOTS", "log.last_slot"),
        (Report.read_page, "return last_slot == log.last_slot", "return True"),
        (
            multi_paxos.Node._answer,
            "report.votes, now",
            "self._log.votes_from(m.first_slot), now",
        ),
        (
            multi_paxos.Node._answer,
            "m.first_slot, report.votes",
            "m.first_slot, self._log.votes_from(m.first_slot)",
        ),
    ],
)
def test_a_promise_that_is_read_at_once_or_only_in_part_is_found(function, old, new, monkeypatch):
    runs = IMPLEMENTATIONS["multi_paxos"]
    assert long_promise_is_read_in_pages in runs.scenarios[3]
    edit(monkeypatch, function, old, new)
    assert runs.scenario(long_promise_is_read_in_pages, 3).failure.check.name == "bounded-calls"


def _reads_at_an_election(become_leader, node):
    for index in range(node.log.first_index(), node.log.last_index + 1):
        node.log.entries(index, index, 1)
    become_leader(node)


def test_a_new_leader_of_raft_that_reads_its_log_is_found():
    with Replacement("a scan", "election.become_leader", _reads_at_an_election).in_place():
        failure = IMPLEMENTATIONS["raft"].scenario(long_log_is_read_in_batches, 3).failure
    assert failure.check.name == "bounded-calls"


def test_a_start_of_raft_that_reads_its_log_in_one_page_is_found(monkeypatch):
    start = raft.Raft.__init__

    def with_a_scan(node, config, storage, *others, **options):
        storage.entries(storage.first_index(), storage.last_index())
        start(node, config, storage, *others, **options)

    monkeypatch.setattr(raft.Raft, "__init__", with_a_scan)
    failure = IMPLEMENTATIONS["raft"].scenario(long_log_is_read_in_batches, 3).failure
    assert failure.check.name == "bounded-calls"
