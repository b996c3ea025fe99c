"""Programs that import modules by their former paths keep working."""

from importlib import import_module
from inspect import unwrap
from operator import attrgetter

import pytest

RELEASED = {
    "campaign": "Campaign",
    "chaos": "Chaos",
    "checker": "RefinementChecker",
    "cluster": "Play",
    "describe": "describe_event",
    "duties": "demand",
    "limits": "set_limit",
    "progress": "World",
    "quorums": "Weighted",
    "reads": "Reads",
    "reason": "reason_of",
    "repeat": "Repetition",
    "runs": "Runs",
    "schedules": "Guide",
    "search": "StepSearch",
    "shorten": "shorten",
    "shrink": "shrink",
    "situations": "talk",
    "views": "describe_node",
    "violation": "Failure",
}


@pytest.mark.parametrize(("module", "name"), [*RELEASED.items(), ("violation", "BrokenDuty")])
def test_a_former_path_gives_the_present_object(module, name):
    found = getattr(import_module(f"conformance.{module}"), name)
    present = attrgetter(found.__qualname__)(import_module(found.__module__))
    assert unwrap(found) is unwrap(present)  # some functions are now methods of the cluster


def test_a_moved_module_exists_once():
    from conformance import progress

    assert progress is import_module("conformance.judging.progress")


def test_the_abstract_state_is_that_of_0_3_0():
    from conformance.paxos import PaxosCluster
    from conformance.raft import RaftCluster

    def state_after_talks(cluster):
        for _ in range(40):
            cluster.tick(1)
            cluster.talk([1, 2])
        return cluster.checker.abstract_state()

    nodes = (False, 0, 0, False), (False, 1, 1, False), (True, 1, 1, False)
    assert state_after_talks(RaftCluster(nodes=3, seed=0)) == (*nodes, False)
    paxos = PaxosCluster(nodes=3, seed=0)
    paxos.propose(1, b"a")
    assert state_after_talks(paxos) == ((0, False, True), (0, True, True), 0, 1)


def test_renamed_members_keep_their_former_names():
    from dataclasses import replace

    from ionian.conformance.campaign import RAFT, Campaign

    runs = replace(RAFT, strained_runs=1, rivalry=None)
    assert (runs.outage_runs, runs.strained_runs, runs.diverge_logs) == (1, 1, None)
    campaign = Campaign(subject=RAFT)
    campaign.subject = runs
    assert campaign.system is campaign.subject is runs
    cluster = RAFT.cluster(1)
    cluster.stand(1)
    assert cluster.role(1) != "follower"
