"""No call reads more than a few batches from the storage, whatever the sizes of the commands."""

from random import Random

import pytest

from ionian.impl.raft import Config, Entries, HardState, MemoryStorage, Raft, Role
from ionian.impl.raft.messages import AppendEntries
from tests.impl.raft.cluster import Cluster, finish

pytestmark = pytest.mark.inside

BATCH = 1000
LENGTHS = {
    "large": [900] * 300,
    "small, then large": [1] * 900 + [900] * 300,
    "large, then small": [900] * 300 + [1] * 900,
    "mixed": Random(1).choices([1, 1, 1, 30, 400, 1000], k=900),
}


class Counting:
    """A storage that notes the bytes of each read."""

    def __init__(self, lengths=()):
        self.stored = MemoryStorage()
        self.stored.set_hard_state(HardState(1, None))
        self.stored.append(Entries(1, [1] * len(lengths), [b"x" * n for n in lengths]))
        self.reads = []

    def __getattr__(self, name):
        return getattr(self.stored, name)

    def entries(self, first, last):
        run = self.stored.entries(first, last)
        self.reads.append(sum(map(len, run.commands)))
        return run

    def take(self):
        reads, self.reads = self.reads, []
        return reads


@pytest.mark.parametrize("lengths", LENGTHS.values(), ids=LENGTHS)
def test_a_new_leader_brings_empty_followers_up_to_date(lengths):
    c = Cluster(max_batch_bytes=BATCH)
    storage = c.storages[1] = Counting(lengths)
    c.restart(1)
    storage.take()
    c[1].campaign()
    while c[1].role is not Role.LEADER:
        c.hop()
    assert storage.take() == []
    while c.hop():
        reads = storage.take()
        assert len(reads) <= 1 + 2 * 4
        assert max(reads, default=0) <= 2 * BATCH
    assert [*map(len, c.applied[3])] == lengths


@pytest.mark.parametrize(("name", "most"), [("large", 900), ("small, then large", 64 * 900)])
def test_a_start_reads_each_entry_once_in_small_pages(name, most):
    storage = Counting(LENGTHS[name])
    Raft(Config(1, (1,), max_batch_bytes=BATCH), storage, lambda _: 0)
    assert sum(storage.reads) == sum(LENGTHS[name])
    assert max(storage.reads) <= most


@pytest.mark.parametrize("seed", range(20))
def test_the_bound_survives_conflicts_compactions_and_partial_writes(seed):
    random, storage, commands, terms = Random(seed), Counting(), [], []
    node = Raft(Config(1, (1, 2), max_batch_bytes=BATCH), storage, lambda _: 0)
    for term in range(1, 40):
        kept = random.randint(max(node.commit_index, len(terms) - 12), len(terms))
        new = [b"x" * n for n in random.choices([1, 30, 400, 1000], k=random.randint(1, 20))]
        before = terms[kept - 1] if kept else 0
        commands[kept:], terms[kept:] = new, [term] * len(new)
        run = Entries(kept + 1, terms[kept:], new)
        node.step(AppendEntries(term, 2, 1, kept, before, run, kept // 2, 0))
        while node.has_ready() and random.random() < 0.8:
            finish(node, storage)
        applied = node.status().applied_index
        if storage.first_index() <= applied and random.random() < 0.2:
            storage.compact(applied, b"")
            node.tick()
        for first in range(storage.first_index(), len(terms) + 1):
            found = node.entries(first, len(terms)).commands
            assert found == commands[first - 1 :][: len(found)] != []
            assert sum(map(len, found)) <= BATCH
        assert max(storage.take(), default=0) <= 2 * BATCH


@pytest.mark.parametrize("limit", [1, 100, 1200])
def test_a_limit_on_bytes_in_flight_changes_no_local_read(limit):
    """Those of a start, of applying, and of `entries`. Some entries are written after the start."""
    stored, later = LENGTHS["mixed"][:100], [b"x" * n for n in LENGTHS["mixed"][100:200]]

    def reads_with(limit):
        storage = Counting(stored)
        config = Config(1, (1,), max_batch_bytes=BATCH, max_inflight_bytes=limit)
        node = Raft(config, storage, lambda _: 0)
        node.campaign()
        finish(node, storage)
        node.propose_batch(later)
        while node.has_ready():
            finish(node, storage)
        assert node.status().applied_index == 201
        return [len(node.entries(first, 201)) for first in range(1, 202)], storage.reads

    assert reads_with(limit) == reads_with(0)


def test_a_small_batch_for_a_follower_needs_only_a_small_read():
    storage = Counting([10] * 300)
    config = Config(1, (1,), max_batch_bytes=BATCH, max_inflight_bytes=100)
    log = Raft(config, storage, lambda _: 0).log
    storage.take()
    assert {len(log.entries(first, 300, log.batch_bytes)) for first in range(1, 290)} == {5}
    assert max(storage.take()) <= 100
