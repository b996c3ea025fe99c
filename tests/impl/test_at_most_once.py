"""With the default Config, one proposal takes effect once, although each message arrives twice."""

from contextlib import suppress
from random import Random

import pytest

from ionian.impl import multi_paxos, raft
from ionian.impl.host import MultiPaxosHost, RaftHost

IDS = (1, 2, 3)
CORES = pytest.mark.parametrize(
    ("core", "make"), [(raft, RaftHost), (multi_paxos, MultiPaxosHost)], ids=["raft", "multi-paxos"]
)


def applied_after_a_proposal_at_each_node(core, make, **options):
    hosts = {n: make(core.Config(n, IDS, **options), Random(n).randrange) for n in IDS}

    def settle():
        while busy := [host for host in hosts.values() if host.has_work()]:
            for host in busy:
                for m in 2 * (host.begin_write() + host.finish_write()):
                    hosts[m.receiver].receive(m)

    while hosts[2].node.leader is None:
        hosts[1].tick()
        settle()
    for n, host in hosts.items():
        with suppress(core.NotLeader):
            host.propose(b"%d" % n)
    settle()
    return sorted(hosts[1].machine.commands)


@CORES
def test_only_the_leader_accepts_by_default(core, make):
    assert applied_after_a_proposal_at_each_node(core, make) == [b"1"]


@CORES
def test_forwarding_commits_each_copy_as_its_documentation_warns(core, make):
    applied = applied_after_a_proposal_at_each_node(core, make, forward_proposals=True)
    assert applied == [b"1", b"2", b"2", b"3", b"3"]
