"""Cores of d62713c0 and present ones form one cluster."""

import tarfile
from importlib import import_module

import pytest

from ionian.conformance.against.loading import Copy
from ionian.conformance.against.outputs import fields_of
from ionian.impl.host import CommandLog
from tests.released.surface import STORED


@pytest.fixture(scope="module")
def old():
    with tarfile.open(STORED.with_name("d62713c0") / "impl.tar.xz") as archive:
        files = {m.name: archive.extractfile(m).read() for m in archive if m.isfile()}
    return Copy(files).module


def translated(value, module):
    """A message in the classes of a release, as a transport would make it."""
    if type(value) is list:
        return [translated(item, module) for item in value]
    package, _, name = type(value).__module__.removeprefix("ionian.").partition(".")
    if not package.startswith("impl"):
        return value
    parts = {field: translated(part, module) for field, part in fields_of(value).items()}
    return getattr(module(f"impl.{name}"), type(value).__name__)(**parts)


class Mixed:
    """Four nodes. Messages to and from the nodes in `away` are lost."""

    def __init__(self, protocol, old, upgraded, **settings):
        self.modules = {n: import_module if n in upgraded else old for n in (1, 2, 3, 4)}
        self.hosts = {
            n: module("ionian.impl.simulation.cluster")
            .Cluster(protocol, 4, settings)
            .hosts(0, CommandLog)[n]
            for n, module in self.modules.items()
        }
        self.away = set()

    def run(self, ticks):
        for _ in range(ticks):
            for host in self.hosts.values():
                host.tick()
            self.settle()

    def settle(self):
        while busy := [host for host in self.hosts.values() if host.has_work()]:
            for m in [m for host in busy for m in host.begin_write() + host.finish_write()]:
                if not {m.sender, m.receiver} & self.away:
                    self.hosts[m.receiver].receive(translated(m, self.modules[m.receiver]))

    def leader(self):
        (found,) = {host.node.leader for n, host in self.hosts.items() if n not in self.away}
        return found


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


@pytest.mark.parametrize(("upgraded", "learns"), [((4,), False), ((3, 4), True)])
def test_a_removed_node_learns_of_it_from_any_upgraded_member(old, upgraded, learns):
    c = Mixed("raft", old, upgraded, dynamic_members=True)
    c.away = {4}
    c.run(60)
    leader = c.hosts[c.leader()].node
    leader.change_members([1, 2, 3])
    c.run(5)
    term, c.away = leader.current_term, set()
    c.run(60)
    assert c.hosts[4].node.is_member is not learns
    assert (leader.leader, leader.current_term) == (leader.id, term)
    assert not c.hosts[4]._reads, "the question is no read of its caller"


@pytest.mark.parametrize("upgraded", [(), (1, 2, 3, 4)], ids=str)
def test_ticking_one_node_of_multi_paxos_alone_elects_it(old, upgraded):
    c = Mixed("multi-paxos", old, upgraded)
    for n in (1, 2, 3, 4, 1):
        while c.hosts[n].node.role.value != "candidate":
            c.hosts[n].tick()
        c.settle()
        assert c.leader() == n
