"""Cores of 0.12.0 and those of this tree form one cluster."""

import tarfile
from importlib import import_module
from random import Random

import pytest

from benchmarks.archives import RELEASE_ARCHIVE
from ionian.conformance.refactor_check.differential.loading import Copy
from ionian.conformance.refactor_check.differential.outputs import fields_of
from ionian.impl.host import CommandLog

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def old():
    with tarfile.open(RELEASE_ARCHIVE) as archive:
        members = [m for m in archive if m.isfile() and m.name.startswith("impl/")]
        files = {m.name: archive.extractfile(m).read() for m in members}
    files["impl/__init__.py"] = b""  # it imports a part of 0.12.0 that is outside `impl/`
    module = Copy(files).module
    assert hasattr(module("ionian.impl.raft.removal"), "QUESTION"), "this is not the release"
    return module


def translated(value, module):
    """A message in the classes of a release, as a transport would make it."""
    if type(value) is list:
        return [translated(item, module) for item in value]
    package, _, name = type(value).__module__.removeprefix("ionian.").partition(".")
    if not package.startswith("impl"):
        return value
    parts = {field: translated(part, module) for field, part in fields_of(value).items()}
    return getattr(module(f"ionian.impl.{name}"), type(value).__name__)(**parts)


class Mixed:
    """Four nodes. Messages to and from the nodes in `away` are lost. A batch has one command.

    The links reorder messages, and lose the share `loss` of them.
    """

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

    def run(self, ticks):
        for _ in range(ticks):
            for host in self.hosts.values():
                host.tick()
            self.settle()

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

    def leader(self):
        (found,) = {host.node.leader for n, host in self.hosts.items() if n not in self.away}
        return found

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


@pytest.mark.parametrize("upgraded", [(1,), (2, 3), (1, 2, 4)], ids=str)
@pytest.mark.parametrize("protocol", ["raft", "multi-paxos"])
def test_leaders_of_both_releases_last_and_commit(old, protocol, upgraded):
    c = Mixed(protocol, old, upgraded, **({"dynamic_members": True} if protocol == "raft" else {}))
    commands, releases = [], set()
    while len(releases) < 2 and len(commands) < 20:
        c.run(80)
        leader = c.leader()
        for _ in range(30):
            c.run(1)
            assert c.leader() == leader
        releases.add(leader in upgraded)
        commands.append(b"%d" % len(commands))
        c.hosts[leader].propose(commands[-1])
        c.run(1)
        c.away = {leader}
    c.away = set()
    c.run(80)
    assert len(releases) == 2
    assert all(host.machine.commands == commands for host in c.hosts.values())
    assert not any(host.answered for host in c.hosts.values())


@pytest.mark.inside
@pytest.mark.parametrize("upgraded", [(4,), (1, 2, 3)], ids=str)
def test_a_removed_node_learns_of_it_from_the_other_release(old, upgraded):
    c = Mixed("raft", old, upgraded, dynamic_members=True)
    c.away = {4}
    c.run(60)
    leader = c.hosts[c.leader()].node
    leader.change_members([1, 2, 3])
    c.run(5)
    term, c.away = leader.current_term, set()
    c.run(60)
    assert not c.hosts[4].node.is_member
    assert (leader.leader, leader.current_term) == (leader.id, term)
    assert not c.hosts[4]._reads, "the question is no read of its caller"


MIXES = pytest.mark.parametrize("upgraded", [(1,), (4,), (1, 2, 3), (2, 3, 4), (1, 4)], ids=str)


@MIXES
@pytest.mark.parametrize("protocol", ["raft", "multi-paxos"])
def test_a_lagging_node_is_needed_after_a_failover(old, protocol, upgraded):
    c = Mixed(protocol, old, upgraded)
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
    c = Mixed("raft", old, upgraded)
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
    c = Mixed("raft", old, [removed], dynamic_members=True)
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


@pytest.mark.parametrize("upgraded", [(), (1, 2, 3, 4)], ids=str)
def test_ticking_one_node_of_multi_paxos_alone_elects_it(old, upgraded):
    c = Mixed("multi-paxos", old, upgraded)
    for n in (1, 2, 3, 4, 1):
        while c.hosts[n].node.role.value != "candidate":
            c.hosts[n].tick()
        c.settle()
        assert c.leader() == n


@MIXES
@pytest.mark.parametrize("protocol", ["raft", "multi-paxos"])
def test_a_follower_that_forwards_is_understood_by_either_leader(old, protocol, upgraded):
    c = Mixed(protocol, old, upgraded, forward_proposals=True)
    c.elect_first_node()
    c.commands.append(b"forwarded")
    c.hosts[4].propose(b"forwarded")
    c.run(3)
    assert c.up_to_date() == {1, 2, 3, 4}


@pytest.mark.parametrize("upgraded", [(4,), (1, 2, 3)], ids=str)
def test_a_removed_node_that_restarts_may_stop_with_the_other_release(old, upgraded):
    c = Mixed("raft", old, upgraded, dynamic_members=True)
    c.elect_first_node()
    c.hosts[1].node.change_members([1, 2, 3])
    c.run(5)
    c.hosts[4].compact(c.hosts[4].applied_index)
    c.hosts[4].crash()
    c.hosts[4].restart()
    c.run(30)
    assert c.hosts[4].node.may_stop
