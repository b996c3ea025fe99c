"""Leases at a single node: the edges of their times, what is written when, and bad input."""

from math import inf, nan
from types import SimpleNamespace

import pytest

from ionian.impl.host import MultiPaxosHost
from ionian.impl.multi_paxos import (
    Accepted,
    Behind,
    Config,
    ConfigError,
    Interval,
    LeaseGrant,
    LeaseRequest,
    LeaseVote,
    Log,
    MemoryStorage,
    MessageError,
    Node,
    Promise,
    ReadState,
    Run,
    UsageError,
    weighted,
)
from tests.docs.pages import section
from tests.impl.multi_paxos.nodes import (
    FIRST,
    MEMBERS,
    SECOND,
    candidate,
    done,
    kinds,
    node,
    stored,
)
from tests.impl.pictures import picture


class Clock:
    now = Interval(98, 100)

    def __call__(self):
        return self.now


@pytest.fixture
def clock():
    return Clock()


def leased(n, clock, storage=None, **settings):
    return Node(Config(n, MEMBERS, lease_ticks=20, **settings), lambda _: 0, storage, clock=clock)


def elected(clock, storage=None, **settings):
    n = leased(1, clock, storage, **settings)
    n.step(Promise(candidate(n), 2, 1, n.commit_index + 1, []))
    return n


def holder(clock, until=120, **settings):
    n = elected(clock, **settings)
    done(n)
    n.step(LeaseGrant(n.max_bal, 2, 1, until))
    return n


def reads_alone(n):
    n.read(b"r")
    ready = done(n)
    assert bool(ready.read_states) != ("WhatWasVoted" in kinds(ready.messages))
    return ready.read_states


@pytest.mark.parametrize(("latest", "alone"), [(114.9, True), (115, False)])
def test_a_lease_ends_with_the_first_vote_of_its_quorum(clock, latest, alone):
    n = holder(clock, until=115)
    clock.now = Interval(100, latest)
    assert bool(reads_alone(n)) == alone


def test_a_lease_follows_the_quorum_system(clock):
    n = elected(clock, quorums=weighted({1: 1, 2: 3, 3: 1}))
    done(n)
    n.step(LeaseGrant(FIRST, 3, 1, 120))
    assert not reads_alone(n)
    n.step(LeaseGrant(FIRST, 2, 1, 120))
    assert reads_alone(n)


def test_the_own_vote_counts_once_it_is_written(clock):
    n = elected(clock)
    assert n.ready().lease_vote == LeaseVote(FIRST, 120)
    n.step(LeaseGrant(FIRST, 2, 1, 120))
    n.read(b"early")
    n.advance()
    assert not done(n).read_states
    assert reads_alone(n)


def test_nothing_is_proposed_before_a_lease_but_an_ended_one_is_enough(clock):
    n = elected(clock, stored(FIRST, Run(FIRST, 1, [b"old"]), commit_index=1))
    n.propose(b"new")
    n.step(Behind(n.max_bal, 2, 1, 0))
    n.step(LeaseGrant(FIRST, 2, 1, 120))  # for its earlier ballot
    assert "Accept" not in kinds(done(n).messages)
    assert not n.has_ready()
    clock.now = Interval(500, 502)
    n.step(LeaseGrant(n.max_bal, 2, 1, 120))
    assert kinds(done(n).messages) == ["Accept", "Accept"]


def test_a_successor_asks_a_quorum_until_the_reported_slots_are_chosen(clock):
    n = holder(clock, storage=stored(FIRST, Run(FIRST, 1, [b"old"])))
    assert not reads_alone(n)
    n.step(Accepted(n.max_bal, 2, 1, 1, 1, 0))
    assert reads_alone(n) == [ReadState(b"r", 1)]


@pytest.mark.parametrize(("latest", "renewed"), [(107, None), (108, LeaseVote(FIRST, 128))])
def test_only_some_heartbeats_cost_a_write(clock, latest, renewed):
    n = holder(clock)
    clock.now = Interval(100, latest)
    n.tick()
    n.tick()
    assert done(n).lease_vote == renewed


@pytest.mark.parametrize(("earliest", "replies"), [(119.9, []), (120, ["LeaseGrant"])])
def test_a_vote_binds_until_its_end_also_after_a_restart(clock, earliest, replies):
    n, disk = leased(3, clock), MemoryStorage()
    n.step(LeaseRequest(FIRST, 1, 3, 120))
    disk.write(done(n))
    n, clock.now = leased(3, clock, disk), Interval(earliest, 130)
    n.step(LeaseRequest(SECOND, 2, 3, 150))
    assert kinds(done(n).messages_after_write) == replies


def test_a_runaway_clock_binds_no_other_node_for_long(clock):
    n = leased(3, clock)
    n.step(LeaseRequest(FIRST, 1, 3, 10**15))
    assert done(n).messages_after_write == [LeaseGrant(FIRST, 3, 1, 120)]


def test_a_node_without_leases_refuses_their_messages():
    n = node()
    with pytest.raises(MessageError, match="set lease_ticks on all members"):
        n.step(LeaseRequest(FIRST, 1, 3, 120))
    assert not n.has_ready()


def test_a_storage_needs_a_lease_vote_only_for_leases(clock):
    storage = SimpleNamespace(max_bal=FIRST, log=Log())
    assert node(storage=storage).max_bal == FIRST
    with pytest.raises(ConfigError, match="lease_vote"):
        leased(1, clock, storage)


@pytest.mark.parametrize("ticks", [-1, 2, 7.5, None, "20"])
def test_a_wrong_length(ticks):
    with pytest.raises(ConfigError, match="lease_ticks"):
        Config(1, MEMBERS, lease_ticks=ticks)


@pytest.mark.parametrize("now", [5.0, Interval(2, 1), Interval(nan, 1), Interval(0, inf)])
def test_a_clock_that_shows_no_interval(clock, now):
    n = holder(clock)
    clock.now = now
    with pytest.raises(UsageError, match="return Interval"):
        n.read(b"r")


def test_a_call_whose_clock_fails_changes_nothing_and_can_be_repeated(clock):
    def retried(n, call, *arguments):
        before = picture(n)
        clock.now = None
        with pytest.raises(UsageError, match="return Interval"):
            call(*arguments)
        assert picture(n) == before
        clock.now = Clock.now
        call(*arguments)

    n = leased(1, clock, heartbeat_ticks=1)
    retried(n, n.step, Promise(candidate(n), 2, 1, 1, []))
    retried(n, n.tick)
    retried(n, n.step, LeaseRequest(SECOND, 2, 1, 120))
    assert n.leader == 2

    n = leased(1, clock, quorums=weighted({1: 3, 2: 1, 3: 1}))
    while not n.has_ready():
        n.tick()
    n.ready()
    retried(n, n.advance)
    assert done(n).lease_vote == LeaseVote(FIRST, 120)


@pytest.mark.parametrize("vote", [[FIRST, 120], LeaseVote(FIRST, "120")])
def test_a_malformed_lease_vote_is_refused_at_the_start(clock, vote):
    with pytest.raises(ConfigError, match=r"storage: lease_vote: .* is not a LeaseVote"):
        leased(1, clock, SimpleNamespace(max_bal=FIRST, log=Log(), lease_vote=vote))


def test_no_clock_is_taken_for_exact():
    with pytest.raises(ConfigError, match="clock: leases need one"):
        leased(1, None)
    with pytest.raises(ConfigError, match="max_clock_error"):
        MultiPaxosHost(Config(1, MEMBERS, lease_ticks=20), lambda _: 0)


def test_the_node_of_the_manual_asks_for_a_lease():
    page = section("reference/multi-paxos-core.md", "Leases")
    names = {}
    exec(page.partition("```python")[2].partition("```")[0], names)
    n = names["node"]
    n.step(Promise(candidate(n), 2, 1, 1, []))
    assert "LeaseRequest" in kinds(done(n).messages)
