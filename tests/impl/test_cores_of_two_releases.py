"""Earlier cores and present ones form one cluster, although their flow control differs.

Each stored archive has its commit's `impl/`, as `git archive` wrote it. Never write it again.
"""

import tarfile
from importlib import import_module
from random import Random

import pytest

from ionian.conformance.against.loading import Copy
from ionian.impl.host import CommandLog
from tests.released.surface import STORED
from tests.released.test_cores_of_0_3_0 import Mixed, translated

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module", params=["3925216b", "a765f0b5"], ids=["0.10.0", "0.11.0"])
def old(request):
    with tarfile.open(STORED.with_name(request.param) / "impl.tar.xz") as archive:
        members = [m for m in archive if m.isfile() and m.name.startswith("impl/")]
        files = {m.name: archive.extractfile(m).read() for m in members}
    module = Copy(files).module
    assert not hasattr(module("ionian.impl.host"), "EarlyBatches"), "this is no stored release"
    return module


class Unreliable(Mixed):
    """Its links reorder messages, and lose the share `loss` of them. A batch has one command."""

    def __init__(self, protocol, old, upgraded, **settings):
        self.modules = {n: import_module if n in upgraded else old for n in (1, 2, 3, 4)}
        self.hosts = {}
        for n, module in self.modules.items():
            simulated = module("ionian.impl.simulation.cluster").SimulatedCluster
            cluster = simulated(protocol, 4, settings | {"max_batch_bytes": 1})
            self.hosts[n] = cluster.hosts(0, CommandLog)[n]
        self.away = set()
        self.random = Random(0)
        self.loss = 0
        self.commands = []
        self.snapshots = 0

    def settle(self):
        while busy := [host for host in self.hosts.values() if host.has_work()]:
            sent = [m for host in busy for m in host.begin_write() + host.finish_write()]
            self.random.shuffle(sent)
            for m in sent:
                self.deliver(m)

    def deliver(self, m):
        arrives = not {m.sender, m.receiver} & self.away and self.random.random() >= self.loss
        if arrives:
            self.hosts[m.receiver].receive(translated(m, self.modules[m.receiver]))
        if type(m).__name__ == "InstallSnapshot":
            self.snapshots += arrives
            self.hosts[m.sender].report_snapshot(m.receiver, arrives)

    def elect_first_node(self):
        while self.hosts[1].node.leader != 1:
            self.hosts[1].tick()
            self.settle()

    def commit_a_burst(self):
        burst = [b"%d" % (len(self.commands) + number) for number in range(20)]
        self.commands += burst
        self.hosts[self.leader()].propose_batch(burst)
        self.loss = 0.3
        self.run(2)
        self.loss = 0
        self.run(30)

    def up_to_date(self):
        return {n for n, host in self.hosts.items() if host.machine.commands == self.commands}


MIXES = pytest.mark.parametrize("upgraded", [(1,), (4,), (1, 2, 3), (2, 3, 4), (1, 4)], ids=str)


@MIXES
@pytest.mark.parametrize("protocol", ["raft", "multi-paxos"])
def test_a_lagging_node_is_needed_after_a_failover(old, protocol, upgraded):
    c = Unreliable(protocol, old, upgraded)
    c.elect_first_node()
    c.away = {4}
    c.commit_a_burst()
    assert c.up_to_date() == {1, 2, 3}
    c.away = {1}
    c.run(100)
    c.commit_a_burst()
    assert c.up_to_date() == {2, 3, 4}
    c.away = set()
    c.run(100)
    assert c.up_to_date() == {1, 2, 3, 4}
    for host in c.hosts.values():
        host.read(b"read")
        c.run(1)
        assert host.answered == [b"read"]


@MIXES
def test_a_node_that_was_away_gets_one_snapshot(old, upgraded):
    c = Unreliable("raft", old, upgraded)
    c.elect_first_node()
    c.away = {4}
    c.commit_a_burst()
    c.hosts[1].compact(c.hosts[1].applied_index)
    c.commit_a_burst()
    c.away = set()
    c.run(30)
    assert (c.up_to_date(), c.snapshots) == ({1, 2, 3, 4}, 1)


@pytest.mark.parametrize(("removed", "away"), [(1, set()), (4, set()), (4, {4})])
def test_the_only_upgraded_node_learns_that_it_may_stop(old, removed, away):
    c = Unreliable("raft", old, [removed], dynamic_members=True)
    c.elect_first_node()
    staying = c.hosts.keys() - {removed}
    c.away = away
    c.hosts[1].node.change_members(staying)
    assert not c.hosts[removed].node.may_stop
    c.run(5)
    c.away = set()
    c.run(60)
    assert c.hosts[removed].node.may_stop
    c.away = {removed}
    c.commit_a_burst()
    assert c.up_to_date() == staying
