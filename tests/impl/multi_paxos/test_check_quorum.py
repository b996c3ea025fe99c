"""Acceptors ignore candidates while they hear a leader, unless the caller ticks only those."""

import pytest

from ionian.conformance.multi_paxos import MultiPaxosCluster


def campaign(c, n):
    c.tick_until(n, lambda: c.role(n) == "candidate" and c.hosts[n].has_work())


def test_a_new_leader_is_protected_before_the_next_tick():
    c = MultiPaxosCluster(3)
    c.tick(3)
    for n in (1, 2):
        campaign(c, n)
    c.talk([1, 3], 4)
    c.replicate(1, [1, 3], 4)
    c.talk([2, 3], 4)
    assert (c.role(1), c.role(2), c.hosts[3].node.leader) == ("leader", "candidate", 1)


@pytest.mark.parametrize("nodes", [2, 3, 5])
def test_a_caller_that_ticks_only_one_node_elects_it_at_once(nodes):
    c = MultiPaxosCluster(nodes)
    for n in c.ids * 2:
        campaign(c, n)
        c.calm(4)
        c.replicate(n, c.ids, 4)
        assert c.role(n) == "leader"


def test_a_caller_that_has_ticked_all_nodes_before_needs_a_second_request():
    c = MultiPaxosCluster(3)
    c.call([("tick", n) for n in c.ids])
    campaign(c, 1)
    c.calm(4)
    roles = []
    for _ in range(2):
        campaign(c, 2)
        c.talk([2, 3], 4)
        roles.append(c.role(2))
    assert roles == ["candidate", "leader"]
