"""`status`, `entries`, `campaign`, `applied` and `max_inflight_bytes`."""

from dataclasses import FrozenInstanceError

import pytest

from ionian.impl.raft import (
    ChangeInProgress,
    Config,
    ConfigError,
    Event,
    FollowerStatus,
    Raft,
    Role,
    UsageError,
)
from tests.impl.raft.cluster import Cluster, node_with_log

pytestmark = pytest.mark.inside


def resumed(c, n, applied):
    c.nodes[n] = Raft(c[n].config, c.storages[n], lambda _: 0, applied=applied)
    return c[n]


def with_commands(*commands, **settings):
    c = Cluster(**settings)
    c.elect(1).propose_batch([*commands])
    c.settle()
    return c


def test_the_status_shows_a_follower_that_is_behind_and_is_a_copy():
    c = with_commands(b"a")
    c.isolate(3)
    c[1].propose(b"b")
    c.tick(1, 10)
    c.tick(1)
    status = c[1].status()
    assert status.followers == {
        2: FollowerStatus(match_index=3, next_index=4, flow="replicate", is_active=True),
        3: FollowerStatus(match_index=2, next_index=4, flow="replicate", is_active=False),
    }
    assert (status.term_start, status.commit_index, status.applied_index) == (1, 3, 3)
    with pytest.raises(FrozenInstanceError):
        status.followers[3].match_index = 3
    status.followers.clear()
    assert len(c[1].status().followers) == 2
    assert c[2].status().followers == {}


def test_the_status_shows_what_is_not_written_yet():
    leader = with_commands(b"a")[1]
    leader.propose(b"bc")
    leader.transfer_leadership(2)
    status = leader.status()
    assert (status.stable_index, status.last_index, status.uncommitted_bytes) == (2, 3, 2)
    assert status.transfer_target == 2
    assert leader.entries(2, 3).commands == [b"a", b"bc"]


@pytest.mark.parametrize(("first", "last"), [(0, 1), (2, 1), (2, 3)])
def test_entries_outside_of_the_log_are_refused(first, last):
    with pytest.raises(UsageError, match=r"the log has 1\.\.2"):
        with_commands(b"a")[1].entries(first, last)


@pytest.mark.parametrize("pre_vote", [True, False])
def test_a_campaign_needs_no_tick(pre_vote):
    c = Cluster(pre_vote=pre_vote)
    c[2].campaign()
    c.settle()
    assert (c[2].role, c[2].current_term) == (Role.LEADER, 1)


def test_a_campaign_deposes_no_healthy_leader():
    c = with_commands(b"a")
    for n in (1, 2):
        c[n].campaign()
        c.tick(1)
        assert [(c[n].leader, c[n].current_term) for n in c.ids] == [(1, 1)] * 3


@pytest.mark.parametrize("pre_vote", [True, False])
@pytest.mark.parametrize("callers", [(1,), (1, 2, 3), (3,)], ids=["one", "all", "a stale one"])
def test_a_campaign_at_each_tick_prevents_no_election(callers, pre_vote):
    """A round trip takes two ticks, and n3 lacks an entry unless all call."""
    c = Cluster(pre_vote=pre_vote)
    for n in (1, 2) if len(callers) == 1 else ():
        c.nodes[n], c.storages[n] = node_with_log([1], n, pre_vote=pre_vote)
    for _ in range(60):
        for n in c.ids:
            c[n].tick()
            if n in callers and c[n].leader is None:
                c[n].campaign()
        c.hop()
    assert {c[n].leader for n in c.ids} in ({1}, {2}, {3})
    assert c[1].current_term <= 5


def test_a_repeated_campaign_asks_again_and_keeps_the_pre_votes():
    c = Cluster(5)
    for voter in (2, 3):
        c.network.clear()
        c[1].campaign()
        c.work(1)
        c.deliver(lambda m, voter=voter: m.receiver == voter)
        c.work(voter)
        c.deliver(lambda m: m.receiver == 1)
    assert c[1].role is Role.CANDIDATE


def test_a_voter_may_campaign_again_once_it_has_known_a_leader():
    c = Cluster(pre_vote=False, check_quorum=False)
    c.isolate(3)
    c[1].campaign()
    c.settle()
    c[2].campaign()
    c.settle()
    assert (c[2].role, c[2].current_term) == (Role.LEADER, 2)


def test_a_repeated_change_does_not_keep_a_new_voter_from_catching_up():
    c = with_commands(b"a", dynamic_members=True)
    c[1].change_members([1, 2])
    c.settle()
    c.isolate(3)
    index = c[1].change_members([1, 2, 3])
    c.settle()
    with pytest.raises(ChangeInProgress) as refusal:
        c[1].change_members([3, 2, 1])
    assert refusal.value.index == c[1].status().last_index == index
    assert c[1].change_members([1, 3]) == index + 1


def test_a_tracer_sees_the_end_of_a_campaign():
    seen = []
    node = Cluster(pre_vote=False)[1]
    node.tracer = lambda event, node, _: seen.append((event, node.role))
    node.campaign()
    assert seen == [(Event.DONE, Role.CANDIDATE)]


def test_a_learner_may_not_campaign():
    c = with_commands(b"a", dynamic_members=True)
    c[1].change_members([1, 2], [3])
    c.settle()
    with pytest.raises(UsageError, match="node 3 is not a voter"):
        c[3].campaign()
    assert c[3].leader == 1


def test_applied_entries_are_not_repeated_and_may_be_compacted_at_once():
    c = with_commands(b"a", b"b", b"c")
    node = resumed(c, 2, applied=3)
    c.applied[2] = []
    c.storages[2].compact(3, node.snapshot_data(3, b"a b"))
    c.tick(1)
    assert c.applied[2] == [b"c"]


def test_a_later_snapshot_comes_before_an_earlier_state_machine():
    c = with_commands(b"a", b"b")
    c.storages[2].compact(3, b"a b")
    assert resumed(c, 2, applied=2).commit_index == 3


def test_the_members_at_the_applied_entry_are_known_at_the_start():
    c = with_commands(b"a", dynamic_members=True)
    for voters in ([1, 2], [1, 2, 3]):
        c[1].change_members(voters)
        c.settle()
    status = resumed(c, 2, applied=4).status()
    assert (status.applied_members.voters, status.members.voters) == ((1, 2), (1, 2, 3))


@pytest.mark.parametrize("applied", [-1, 3, True])
def test_an_applied_entry_must_be_stored(applied):
    with pytest.raises(ConfigError, match=rf"applied: {applied} is not an index in 0\.\.2"):
        resumed(with_commands(b"a"), 2, applied)


@pytest.mark.parametrize(("limit", "sent"), [(0, 300), (1, 10), (100, 100), (119, 100)])
def test_the_bytes_in_flight_are_limited_and_all_arrive(limit, sent):
    c = with_commands(b"a", max_inflight_bytes=limit)
    c[1].propose_batch([b"x" * 10] * 30)
    for _ in range(3):
        c[1].tick()
        c.work(1)
    commands = [x for m in c.network if m.receiver == 2 for x in m.entries.commands]
    assert sum(map(len, commands)) == sent
    c.settle()
    assert len(c.applied[2]) == 31


def test_a_negative_limit_is_refused():
    with pytest.raises(ConfigError, match="max_inflight_bytes: -1"):
        Config(1, (1,), max_inflight_bytes=-1)
