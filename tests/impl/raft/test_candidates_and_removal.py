"""Who may start an election during a membership change, and how members learn of their removal."""

import pytest

from ionian.impl.host.events import BeginWrite, ChangeMembers, Read, Tick
from ionian.impl.raft import Members, Role, UsageError, removal
from tests.impl.host.hosts import Hosts

pytestmark = pytest.mark.inside


def run(c, ticks=60):
    for _ in range(ticks):
        for n in c.hosts:
            c.tick(n)


def leader(c):
    (found,) = [n for n in c.hosts if n not in c.away and c[n].role is Role.LEADER]
    return found


@pytest.mark.parametrize(
    ("second_goal", "members"),
    [
        (None, Members((1, 2, 3, 4))),
        ((1, 2, 3), Members((1, 2, 3))),
        ((1, 2, 3, 5), Members((1, 2, 3), next_voters=(1, 2, 3, 5))),
    ],
    ids=["open", "called off", "replaced by one that stays open"],
)
def test_a_quorum_elects_the_new_voter_that_has_the_newest_log(second_goal, members):
    c = Hosts()
    c.away = {4}
    c.change(1, (1, 2, 3, 4))
    c.away = {2, 3}
    c.do(Tick, 1)
    c.until(lambda: c[1].progress[4].match_index == c[1].log.last_index)
    c.work(1)  # only n1 holds the joint configuration
    assert c[1].members.old_voters
    c.restart(1)

    c.away = {1}
    while c[2].role is not Role.CANDIDATE:
        c.do(Tick, 2)
    c.until(lambda: c[2].role is Role.LEADER)
    if second_goal:
        c.do(ChangeMembers, 2, second_goal)
    c.away = {1, 3, 5}
    c.hop()
    assert c[4].log.last_term == 2
    assert not c[4].members.old_voters

    c.away = {2, 5}
    run(c, 150)
    assert c.commits(leader(c))
    assert c[leader(c)].members == members
    assert leader(c) in members.voters


@pytest.mark.parametrize("gone", [3, 4], ids=["voter", "learner"])
@pytest.mark.parametrize("pre_vote", [True, False])
def test_a_member_learns_of_a_removal_whatever_it_has_missed(gone, pre_vote):
    c = Hosts(pre_vote=pre_vote)
    c.change(1, (1, 2, 3), (4,))
    c.away = {gone}
    c.change(1, (5, 6), (2,))  # it knows none of the new voters
    run(c)
    for n in (2, 5, 6):
        c.compact(n)
        c.restart(n)
    run(c)
    assert c[gone].is_member
    c.away = {1, 3, 4} - {gone}
    term = c[leader(c)].current_term
    run(c)
    assert (c[gone].is_member, c[gone].role) == (False, Role.FOLLOWER)
    assert c[gone].may_stop
    assert c[leader(c)].current_term == term

    c.change(leader(c), (5, 6, gone))
    run(c, 100)
    c.change(leader(c), (5, 6, gone))
    assert c[gone].is_member
    assert gone in c.hosts[gone].applied_members.voters


def test_a_member_that_has_missed_an_addition_removes_nobody():
    c = Hosts()
    c.away = {3}
    c.change(1, (1, 2, 3, 4))
    c.away = {1, 2}
    c.tick(4, 60)
    assert c[4].removed_index > 0, "n3 has answered"
    assert c[4].is_member


@pytest.mark.parametrize("then", [Hosts.compact, Hosts.restart])
def test_a_node_that_joined_later_may_stop_after_its_removal(then):
    c = Hosts()
    c.change(1, (1, 2, 3, 4))
    c.change(1, (1, 2, 3))
    then(c, 4)
    run(c)
    assert [n for n in c.hosts if c[n].may_stop] == [4]


@pytest.mark.parametrize("away", [{1}, {1, 2}], ids=["the leader", "all"])
@pytest.mark.parametrize("compacts", [False, True])
def test_a_node_that_was_added_again_while_it_was_down_never_may_stop(compacts, away):
    c = Hosts()
    c.change(1, (1, 2))
    if compacts:
        c.compact(3)
    c.away = {3}
    c.change(1, (1, 2, 3))
    c.restart(3)
    c.away = away
    for _ in range(60):
        c.tick(3)
        assert not c[3].may_stop


def test_a_removed_node_that_restarts_may_stop_once_a_member_has_confirmed_that():
    c = Hosts()
    c.change(1, (1, 2))
    c.compact(3)
    c.restart(3)
    c.away = {1, 2}
    c.tick(3, 60)
    assert not c[3].may_stop
    c.away = {1}
    c.tick(3, 30)
    assert c[3].may_stop


def test_a_removed_leader_may_stop_only_after_it_has_handed_over():
    c = Hosts()
    c.do(ChangeMembers, 1, (2, 3))
    c.until(lambda: not c[1].is_member and c[1].commit_index == c[1].log.last_index)
    assert not c[1].may_stop
    c.settle()
    c.away = {1}
    c.tick(1, 30)
    assert c[1].may_stop


def test_a_node_that_has_missed_the_commit_of_its_addition_may_stop_after_its_removal():
    c = Hosts()
    c.away = {2, 3}
    c.change(1, (1, 2, 3), (4,))
    c.away = {4}
    c.tick(1)
    c.change(1, (1, 2, 3))
    c.away = set()
    run(c)
    assert c[4].may_stop


def test_a_snapshot_without_a_change_brings_no_members():
    c = Hosts()
    c.compact(1)
    c.do(ChangeMembers, 1, (1, 2, 3, 4))
    c.until(lambda: c[4].commit_index > 0)
    ready = c[4].ready()
    assert (ready.snapshot.last_index, ready.members) == (1, None)


def test_a_snapshot_brings_its_members_but_does_not_stop_a_joining_node():
    c = Hosts()
    c.change(1, (1, 2))
    c.compact(1)
    c.do(ChangeMembers, 1, (1, 2, 4))
    c.until(lambda: c[4].commit_index > 0)
    c.do(BeginWrite, 4)
    assert c.hosts[4].writing.members == Members((1, 2))
    c.tick(4, 60)
    assert (c[4].is_member, c[4].leader, c[4].may_stop) == (False, None, False)


def test_a_joining_node_with_a_part_of_the_log_does_not_take_itself_for_removed():
    c = Hosts(max_batch_bytes=1, max_inflight=1)
    c.change(1, (1, 2))
    assert c.commits(1)
    c.away = {2}
    c.do(ChangeMembers, 1, (1, 2, 4))
    c.until(lambda: c[4].members == Members((1, 2)))
    c.work(4)
    c.restart(4)
    c.away = {1}
    c.tick(4, 60)
    assert not c[4].may_stop


def test_a_node_whose_addition_is_lost_waits_for_the_next_attempt():
    c = Hosts()
    c.away = {2, 3}
    c.change(1, (1, 2, 3, 4))
    assert c[4].is_member
    c.away = {1, 4}
    c.elect(2)
    c.away = {1}
    run(c)
    assert (c[4].is_member, c[4].may_stop) == (False, False)


@pytest.mark.parametrize("context", removal.CONTEXTS)
def test_a_client_cannot_use_a_reserved_context(context):
    with pytest.raises(UsageError, match="is reserved"):
        Hosts().do(Read, 2, context)
