"""Lease reads. A lease of 6 ticks and a drift of 25 % make a new leader wait for 10 ticks."""

import pytest

from ionian.impl.host.events import Deliver, Propose, Read, Transfer
from ionian.impl.raft import Config, ConfigError, Role
from ionian.impl.raft.messages import ReadReply
from tests.impl.host.hosts import Hosts


@pytest.fixture
def c():
    return Hosts(lease_ticks=6, max_drift=0.25)


def test_leases_are_off_by_default():
    assert not Hosts().reads_alone(1)


def test_a_lease_ends_by_the_clock_although_no_tick_comes(c):
    """As in sofa-jraft's report 34."""
    c.clocks[1] = 5.9
    assert c.reads_alone(1)
    c.clocks[1] = 6
    assert not c.reads_alone(1)


@pytest.mark.parametrize("transfer", [False, True])
def test_a_new_leader_commits_nothing_while_the_old_one_may_read(c, transfer):
    """As in sofa-jraft's report 25. The old clock is slowest, the new one fastest."""
    if transfer:
        c.do(Transfer, 1, 2)
        c.hop()
    c.away = {1}
    c.elect(2)
    for time in range(10):
        c.clocks.update({1: 0.75 * time, 2: 1.25 * time})
        assert c[1].role is Role.LEADER
        assert c.reads_alone(1) == (time < 8)
        assert c.commits(2) == (time >= 8)


def test_a_lease_begins_when_its_entry_is_made(c):
    c.clocks[1] = 10
    c.do(Propose, 1, b"slow")
    c.clocks[1] = 16
    c.settle()
    assert not c.reads_alone(1)


def test_an_uncommitted_entry_gives_no_lease(c):
    c.do(Propose, 1, b"early")
    c.hop()
    c.clocks[1] = 10
    c.do(Propose, 1, b"late")
    c.until(lambda: c[1].commit_index == 2)
    assert not c.reads_alone(1)


@pytest.mark.parametrize("since", ["nothing", "restart", "entry", "snapshot"])
def test_the_wait_runs_while_a_node_follows_and_begins_anew(c, since):
    c.tick(2)
    c.clocks[2] = 10
    if since == "restart":
        c.restart(2)
    if since == "snapshot":
        c.away = {2}
    if since in ("entry", "snapshot"):
        assert c.commits(1)
        c.compact(1)
        c.away = set()
        c.tick(1)
    c.away = {1}
    c.elect(2)
    assert c.reads_alone(2) == (since == "nothing")
    c.clocks[2] = 20
    c.tick(2)
    assert c[2].commit_index == c[2].log.last_index


def test_reads_renew_a_lease_with_few_entries(c):
    for time in range(40):
        c.clocks[1] = time
        assert c.reads_alone(1)
        c.tick(1)
    assert c[1].log.last_index == 10
    assert c.hosts[2].machine.commands == []


def test_without_a_lease_a_quorum_confirms_the_read(c):
    c.clocks[1] = 100
    c.do(Read, 1, b"r")
    c.settle()
    assert c.hosts[1].answered == [b"r"]
    assert c.reads_alone(1)


def test_a_followers_read_needs_only_the_leader(c):
    c.do(Read, 2, b"r")
    c.do(Deliver, 1, *c.work(2))
    assert c.work(1) == [ReadReply(1, 1, 2, b"r", 1)]


@pytest.mark.parametrize(
    ("name", "value"), [("lease_ticks", -1), ("max_drift", 5), ("max_drift", -0.1)]
)
def test_a_wrong_setting_is_named(name, value):
    with pytest.raises(ConfigError, match=name):
        Config(1, (1,), **{name: value})
