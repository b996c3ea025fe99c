"""The count of digests, without sockets: lags, lost reports, restarts and upgrades."""

from random import Random

import pytest

from ionian.impl.raft.quorum import Voters
from ionian.service.replica.machine.digests import Digests
from ionian.service.replica.member.divergence import tally
from ionian.service.replica.member.divergence.tally import Tally
from ionian.service.replica.network.frames import Report

pytestmark = pytest.mark.inside

THREE = Voters((1, 2, 3))


def node(n, applied, *, wrong_at=None, origin=0):
    found = Tally(n, Digests(origin, origin, [0]))
    advance(found, applied, wrong_at)
    return found


def advance(found, applied, wrong_at=None):
    for index in range(found.own.last.index + 1, applied + 1):
        found.own.add(index**3 if index == wrong_at else index)


def tell(sender, receiver, since=0):
    own = sender.own
    first = max(since, own.first_index)
    run = (own.last.origin, first, own.since(first))
    has_rival = sender.dispute is not None
    receiver.hear(sender._id, Report(1, sender.start, *run, sender.confirmed, has_rival, 0))


@pytest.mark.parametrize("seed", range(60))
def test_exactly_the_odd_nodes_stop_and_confirm_nothing_wrong(seed):
    random = Random(seed)
    voters = Voters(tuple(range(1, random.choice([3, 4, 5]) + 1)))
    learner = 9
    odd = [*random.sample(voters.nodes, (len(voters.nodes) - 1) // 2), learner]
    wrong_at = {n: random.randint(1, 4) * 10 for n in odd}
    running = {n: node(n, 0) for n in (*voters.nodes, learner)}
    for _ in range(1500):
        n, sender = random.sample(sorted(running), 2)
        own = running[n]
        advance(own, min(50, own.own.last.index + random.randrange(3)), wrong_at.get(n))
        tell(running[sender], own, running[sender].own.last.index - random.randrange(12))
        difference = own.count(voters)
        assert own.trusted < wrong_at.get(n, 99)
        if difference is not None:
            assert difference.index >= wrong_at[n]
            assert difference.index == wrong_at[n] or not difference.is_exact
            del running[n]
    assert running.keys() == set(voters.nodes) - set(odd)
    assert all(own.confirmed == 50 for own in running.values())


def test_a_joint_configuration_needs_both_majorities():
    own = node(1, 5)
    joint = Voters((1, 2, 3), old_voters=(1, 4, 5))
    for peer, confirmed in ((2, 0), (4, 5)):
        tell(node(peer, 5), own)
        own.count(joint)
        assert own.confirmed == confirmed


def test_a_node_that_stopped_long_ago_is_no_rival_in_a_later_dispute():
    own = node(1, 9)
    tell(node(2, 9, wrong_at=3), own)
    tell(node(3, 9, wrong_at=7), own)
    assert own.count(THREE) is None
    assert (own.trusted, own.dispute.peers, own.dispute.index) == (6, (3,), 7)


def test_a_peer_that_a_snapshot_has_healed_does_not_overrule_with_its_old_digests():
    own, peer = node(1, 5), node(2, 5, wrong_at=3)
    tell(peer, own)
    own.count(THREE)
    peer.begin(Digests(0, 9, [node(3, 9).own.last.digest]))
    tell(peer, own)
    assert own.count(THREE) is None
    assert own.dispute is None


def test_a_node_that_always_lags_gets_confirmed(monkeypatch):
    monkeypatch.setattr(tally, "_MAX_AHEAD", 10)
    own, peer = node(1, 0), node(2, 0)
    for index in range(1, 200):
        advance(peer, index)
        advance(own, index - 30)
        tell(peer, own, since=index - 1)
        own.count(THREE)
        assert len(own._witnesses[2].digests) <= 10
    assert own.confirmed > 100


def test_nodes_with_another_origin_abstain_until_there_is_a_rival():
    own = node(1, 5)
    tell(node(3, 5, origin=2), own)
    own.count(THREE)
    assert (own.trusted, own.confirmed) == (5, 0)
    tell(node(2, 5, wrong_at=4), own)
    assert own.count(THREE) is None
    assert (own.trusted, own.dispute.index) == (3, 4)


def test_a_node_with_an_old_snapshot_is_compared_from_there_on():
    own, peer = node(1, 9, origin=4, wrong_at=7), node(2, 9)
    tell(peer, own)
    own.count(THREE)
    assert (own.own.last.origin, own.dispute.index, own.dispute.is_exact) == (0, 7, True)


def test_the_origin_of_a_node_with_a_rival_is_not_adopted():
    own, odd = node(1, 9, origin=6), node(2, 9, wrong_at=3)
    tell(node(3, 9), odd)
    odd.count(THREE)
    tell(odd, own)
    own.count(THREE)
    assert own.own.last.origin == 6
