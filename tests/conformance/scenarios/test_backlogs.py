"""The runs on links with a capacity: the cores recover, and wasteful mutants do not."""

from math import inf
from random import Random

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS
from ionian.conformance.multi_paxos import MultiPaxosCluster
from ionian.conformance.oracles.promises import promises_of
from ionian.conformance.oracles.timed_network import TimedNetwork
from ionian.conformance.oracles.violation import ContractViolation
from ionian.conformance.raft import RaftCluster
from ionian.conformance.scenarios.cluster import hurried
from ionian.conformance.scenarios.recovery.disturbances import burst_under_load
from tests.conformance.mutants.backlog_mutants import WASTEFUL
from tests.conformance.mutants.injection import Replacement
from tests.seeds import shifted

pytestmark = [pytest.mark.inside, pytest.mark.slow]

RUNS = [
    pytest.param(runs, happens, id=f"{core}-{happens.__name__}")
    for core, runs in IMPLEMENTATIONS.items()
    for happens in runs.disturbances
]


def test_a_message_waits_for_the_bytes_before_it():
    c = MultiPaxosCluster(2, max_batch_bytes=100)
    leader = c.elect_among(c.ids)
    links = TimedNetwork(c, Random(0), capacity=100, delay=1, steps=1)
    for letter in (b"a", b"b", b"c"):
        c.propose(leader, letter * 100)
    applied = []
    for _ in range(6):
        links.step()
        applied.append(len(c.hosts[leader].machine.commands))
    assert applied == [0, 0, 0, 1, 2, 3]


def longest_wait(c, leader, links, rate):
    """In ticks, if the leader gets `rate` commands of one byte in each of 60 ticks."""
    backlog = 0
    for proposed in range(1, 60 * rate + 1):
        assert c.propose(leader, b"x")
        for _ in range(links.steps // rate):
            links.step()
        backlog = max(backlog, proposed - len(c.hosts[leader].machine.commands))
    return backlog / rate


def test_raft_commits_promptly_on_a_fast_link_that_shuffles_small_batches():
    waits = []
    for seed in range(3):
        with hurried():
            c = RaftCluster(3, seed, max_batch_bytes=4)
        leader = c.elect_among(c.ids)
        links = TimedNetwork(c, Random(seed), capacity=inf, delay=1, steps=100)
        links.jitter = 0.5
        waits.append(longest_wait(c, leader, links, rate=10))
    assert sum(waits) / len(waits) < 15


def test_multi_paxos_does_not_stall_on_a_lossy_link_while_a_node_is_down():
    waits = []
    for seed in range(8):
        with hurried():
            c = MultiPaxosCluster(3, seed)
        leader = c.elect_among(c.ids)
        c.crash(c.others(leader)[0])
        links = TimedNetwork(c, Random(seed), capacity=inf, delay=1, steps=4)
        links.loss = 0.2
        waits.append(longest_wait(c, leader, links, rate=4))
    assert sum(waits) / len(waits) < 15


@pytest.mark.parametrize(("runs", "happens"), RUNS)
def test_a_core_recovers(runs, happens):
    assert runs.scenario(happens, 3).failure is None


@pytest.mark.long
@pytest.mark.parametrize(("runs", "happens"), RUNS)
def test_a_core_recovers_with_other_sizes(runs, happens):
    for seed in shifted(range(50)):
        assert runs.disturbed(happens, seed, 3 + seed % 3).failure is None


@pytest.mark.mutants
@pytest.mark.parametrize("mutant", WASTEFUL, ids=lambda mutant: mutant.name)
def test_a_mutant_breaks_a_promise_that_can_be_waived(mutant):
    happens, name = WASTEFUL[mutant]
    c = IMPLEMENTATIONS[mutant.package].cluster_for(happens, 3)
    c.promises.waived = promises_of(c.protocol)
    with mutant.in_place():
        happens(c)
    assert name in c.promises.broken


def test_a_wrong_command_fails_the_run_and_its_code_repeats_that():
    def loses_large_commands(to_apply, node):
        chosen = to_apply(node)
        if chosen and node.config.id == 1:
            chosen.commands[:] = [c if len(c) < 1000 else b"wrong" for c in chosen.commands]
        return chosen

    mutant = Replacement("", "node.Node._to_apply", loses_large_commands, package="multi_paxos")
    with mutant.in_place():
        failure = IMPLEMENTATIONS["multi_paxos"].disturbed(burst_under_load, 0, 3).failure
        assert failure.check.name == "same-commands"
        with pytest.raises(ContractViolation, match="have applied different commands"):
            exec(failure.as_code(), {})


def test_no_other_implementation_has_these_promises():
    for protocol in ("paxos", "your-raft"):
        assert not {"backlog-time", "storage-reads"} & {*promises_of(protocol)}
