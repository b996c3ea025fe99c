"""Every event enters by `handle`. The disk and the observers are the caller's."""

from random import Random

import pytest

from ionian.impl.host import HostDown, MemoryDisk, RaftHost
from ionian.impl.host.events import (
    BeginWrite,
    Compact,
    Crash,
    Event,
    FinishWrite,
    Propose,
    ProposeBatch,
    Tick,
)
from ionian.impl.raft import Config, MemoryStorage, NotLeader
from tests.impl.host.hosts import Hosts


def candidate(**given):
    host = RaftHost(Config(1, (1, 2), pre_vote=False), Random(0).randrange, **given)
    while not host.has_work():
        host.handle(Tick(1))
    return host


def test_the_observer_sees_each_event_with_its_messages():
    seen = []
    host = candidate(observer=seen.append)
    assert host.handle(BeginWrite(1)) == []
    (request,) = host.handle(FinishWrite(1))
    assert seen[-3:] == [Tick(1), BeginWrite(1, []), FinishWrite(1, [request])]


@pytest.mark.parametrize(
    ("event", "error", "words"),
    [
        (Propose(1, b"x"), NotLeader, "no leader"),
        (Tick(2), ValueError, "for n2, but this is n1"),
        (Event(1), ValueError, "RaftHost has no event Event"),
        (FinishWrite(1), ValueError, "no write"),
    ],
)
def test_an_event_that_raises_is_reported_as_a_failure(event, error, words):
    seen, failed = [], []
    host = candidate(observer=seen.append, on_failure=lambda *failure: failed.append(failure))
    with pytest.raises(error, match=words) as raised:
        host.handle(event)
    assert failed == [(event, raised.value)]
    assert event not in seen


def test_a_new_host_starts_from_a_given_disk():
    c = Hosts()
    c.change(1, (1, 2))
    assert c.commits(1)
    c.compact(2)
    c.do(Crash, 2)
    host = RaftHost(c.hosts[2].config, Random(0).randrange, disk=c.hosts[2].disk)
    assert host.machine.commands == [b"x"]
    assert host.applied_members.voters == (1, 2)


def test_a_failed_sync_stops_the_host():
    def full(storage, write):
        raise OSError("no space left")

    host = candidate(disk=MemoryDisk(MemoryStorage(), full, lambda write: [write]))
    host.handle(BeginWrite(1))
    with pytest.raises(OSError, match="no space"):
        host.handle(FinishWrite(1))
    with pytest.raises(HostDown):
        host.handle(FinishWrite(1))


def test_a_snapshot_that_was_taken_earlier_gets_the_members_of_its_index():
    c = Hosts()
    c.change(1, (1, 2))
    c.do(ProposeBatch, 1, [b"a", b"b"])
    c.settle()
    host = c.hosts[1]
    index, state = host.proposed_index, host.machine.snapshot()
    c.change(1, (1, 4))
    c.do(Compact, 1, index, state)
    snapshot = host.disk.storage.snapshot()
    assert (snapshot.state, snapshot.members.voters) == (b"a\nb", (1, 2))
