"""What a node reads and sends if a peer is away, a disk is slow, or a caller insists."""

from math import inf
from random import Random

import pytest

from ionian.impl.raft import Entries, MemoryStorage, Role
from ionian.impl.raft.log import Log, size
from ionian.impl.raft.messages import AppendReply, InstallSnapshot
from tests.impl.raft.cluster import Cluster, node_with_log, persist

pytestmark = pytest.mark.inside

RARELY_LARGE = (1,) * 30 + (2000,)


@pytest.fixture
def bytes_read(monkeypatch):
    """The size of each read of a storage."""
    sizes = []
    entries = MemoryStorage.entries

    def counted(storage, first, last):
        run = entries(storage, first, last)
        sizes.append(size(run.commands))
        return run

    monkeypatch.setattr(MemoryStorage, "entries", counted)
    return sizes


@pytest.mark.parametrize("stretch", [1, 30, 300])
@pytest.mark.parametrize(
    "lengths", [(1,), (60,), (2000,), (0, 1, 400), (1, 20, 90, 2000), RARELY_LARGE]
)
def test_batches_are_full_and_read_the_log_at_most_twice(lengths, stretch, bytes_read):
    random = Random(stretch)
    drawn = random.choices(lengths, k=3000 // stretch)
    commands = [random.randbytes(length) for length in drawn for _ in range(stretch)]
    storage = MemoryStorage()
    storage.append(Entries(1, [1] * 2990, commands[:2990]))
    log = Log(storage, (), 1000)
    log.load(None)
    bytes_read.clear()
    log.append(1, commands[2990:])
    found = []
    while len(found) < len(commands):
        run = log.entries(len(found) + 1, log.last_index, 1000)
        assert len(run) == 1 or size(run.commands) <= 1000
        found += run.commands
        with_next = run.commands + commands[len(found) : len(found) + 1]
        assert len(found) == len(commands) or size(with_next) > 1000
    assert found == commands
    assert sum(bytes_read) <= 2 * size(commands)


def test_a_storage_that_returns_few_entries_at_a_time_is_not_searched_for_more(monkeypatch):
    asked = []
    entries = MemoryStorage.entries

    def at_most_ten(storage, first, last):
        asked.append(first)
        return entries(storage, first, min(last, first + 9))

    node, _ = node_with_log([1] * 500)
    monkeypatch.setattr(MemoryStorage, "entries", at_most_ten)
    assert (len(node.log.entries(1, 500, 10_000)), asked) == (10, [1])


def test_reads_fetch_no_entries_for_a_follower_that_is_down(bytes_read):
    c = Cluster()
    c.isolate(3)
    c.elect(1).propose(b"x")
    c.settle()
    bytes_read.clear()
    for number in range(20):
        c[1].read(b"%d" % number)
        c.tick(1)
    assert (len(c.reads[1]), bytes_read) == (20, [])


@pytest.mark.parametrize(
    ("silent_ticks", "is_down", "wanted"), [(0, True, 1), (10, True, 0), (0, False, 3)]
)
def test_a_failed_snapshot_needs_an_answer_and_a_heartbeat(silent_ticks, is_down, wanted):
    c = Cluster()
    c.isolate(3)
    leader = c.elect(1)
    c.tick(1, silent_ticks)
    c.storages[1].compact(1, b"")
    if not is_down:
        c.heal()
    sent = 0
    for number in range(30):
        if number % 10 == 0:
            leader.tick()
        leader.read(b"%d" % number)
        for n in c.ids:
            c.work(n)
            c.deliver(lambda m: type(m) is not InstallSnapshot)
        if c.network:
            sent += len(c.network)
            c.network.clear()
            leader.report_snapshot(3, delivered=False)
    assert sent == wanted
    c.heal()
    c.tick(1)
    assert c.storages[3].snapshot() is not None


@pytest.mark.parametrize("max_inflight", [256, inf])
def test_the_refusals_of_one_gap_repeat_the_pipeline_once(max_inflight):
    c = Cluster(max_batch_bytes=1, max_inflight=max_inflight)
    c.elect(1).propose_batch([b"x"] * 20)
    c.work(1)
    c.network = [m for m in c.network if m.receiver == 3][1:]
    c.deliver()
    repeated = 0
    for refusal in c.work(3).messages_after_write:
        c[1].step(refusal)
        c[1].step(AppendReply(1, 3, 1, True, 1, 0, 0, 0, 0))
        repeated += sum(len(m.entries) for m in c.work(1).messages)
    assert repeated == 20
    c.settle()
    assert len(c.applied[3]) == 20


def test_a_loss_on_an_ordered_link_is_repaired_with_the_whole_pipeline():
    c = Cluster(max_batch_bytes=1)
    c.elect(1).propose_batch([b"x"] * 20)
    c.work(1)
    c.network = [m for m in c.network if m.receiver == 3][1:]
    repeated = []
    for _ in range(2):
        c.deliver()
        c.work(3)
        c.deliver()
        repeated.append(0)
        while c[1].has_ready():
            repeated[-1] += sum(len(m.entries) for m in c.work(1).messages)
    assert repeated == [1, 19]


def test_a_repeated_transfer_keeps_its_deadline():
    c = Cluster()
    leader = c.elect(1)
    c.isolate(3)
    for _ in range(leader.config.election_ticks):
        leader.transfer_leadership(3)
        c.tick(1)
    assert leader.propose(b"x") == 2


@pytest.mark.parametrize("pre_vote", [True, False])
def test_an_only_voter_leads_however_slow_its_disk_is(pre_vote):
    node, storage = node_with_log([], size=1, pre_vote=pre_vote)
    for _ in range(2):
        persist(storage, node.ready())
        for _ in range(5 * node.config.election_ticks):
            node.tick()
        node.advance()
    assert (node.role, node.current_term) == (Role.LEADER, 1)


SMALL = b"s" * 10
LARGE = b"L" * 100_000


@pytest.mark.parametrize(
    "missed",
    [
        [LARGE] * 60,
        [SMALL] * 5000 + [LARGE] * 60,
        ([SMALL] * 200 + [LARGE] * 10) * 6,
        [bytes(size) for size in (100, 1000, 10_000, 60_000) for _ in range(300_000 // size)],
    ],
    ids=["large", "small, then large", "in turns", "growing"],
)
def test_catching_up_reads_at_most_four_bytes_for_each_one_sent(missed, bytes_read):
    c = Cluster(max_batch_bytes=105_000, max_inflight=1)
    leader = c.elect(1)
    c.isolate(3)
    last = leader.propose_batch(missed)
    c.settle()
    c.heal()
    leader.tick()
    read = sent = 0
    while c.storages[3].last_index() < last:
        leader.propose_batch([SMALL] * 200)
        bytes_read.clear()
        appends = c.work(1).messages
        read += sum(bytes_read)
        sent += sum(size(m.entries.commands) for m in appends if m.receiver == 3)
        c.deliver()
        c.work(2)
        c.work(3)
        c.deliver()
    assert read <= 4 * sent


def test_a_storage_that_returns_few_entries_at_a_time_still_serves_a_follower(monkeypatch):
    entries = MemoryStorage.entries
    c = Cluster()
    leader = c.elect(1)
    c.isolate(3)
    leader.propose_batch([SMALL] * 500)
    c.settle()
    monkeypatch.setattr(MemoryStorage, "entries", lambda s, a, b: entries(s, a, min(b, a + 9)))
    c.heal()
    leader.tick()
    for _ in range(3):
        leader.propose(SMALL)
        c.hop()
    c.settle()
    assert len(c.applied[3]) == 503
