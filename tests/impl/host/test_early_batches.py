"""Batches that overtake others reach the node again, once the gap has closed."""

from random import Random

import pytest

from ionian.impl.host import EarlyBatches, RaftHost, events
from ionian.impl.raft import Config, Entries, MemoryStorage, Raft, Snapshot
from ionian.impl.raft.messages import AppendEntries, InstallSnapshot

NARROW = {"max_inflight": 4, "max_batch_bytes": 1, "max_uncommitted_bytes": 4}


def batch(index, term=1, sender=2):
    entries = Entries(index, [term], [b"%d" % index])
    return AppendEntries(term, sender, 1, index - 1, term if index > 1 else 0, entries, 0, 0)


def last_index_after(messages, **settings):
    node = Raft(Config(1, (1, 2, 3), **settings), MemoryStorage(), lambda _: 0)
    early = EarlyBatches(node)
    for message in messages:
        early.step(message)
    return node.log.last_index


@pytest.mark.parametrize("seed", range(5))
def test_a_shuffled_pipeline_is_stored_whole(seed):
    assert last_index_after(map(batch, Random(seed).sample(range(1, 51), 50))) == 50


def test_at_most_max_inflight_batches_are_held():
    assert last_index_after(map(batch, [2, 3, 4, 5, 1]), max_inflight=2) == 3


@pytest.mark.parametrize(
    ("indexes", "stored"), [([11, 12, 13], 12), ([11, 11, 11, 12, 13], 12), ([13, 12, 11], 10)]
)
def test_the_held_commands_have_at_most_the_bytes_of_a_full_pipeline(indexes, stored):
    messages = map(batch, [*range(1, 10), *indexes, 10])
    assert last_index_after(messages, **NARROW) == stored


def test_a_window_of_commands_that_are_larger_than_a_batch_is_held():
    messages = map(batch, [*range(1, 10), 11, 12, 13, 14, 10])
    assert last_index_after(messages, max_inflight=4, max_batch_bytes=1) == 14


def test_handed_over_batches_make_room_in_bytes():
    messages = map(batch, [*range(1, 10), 11, 12, 10, 14, 15, 13])
    assert last_index_after(messages, **NARROW) == 15


@pytest.mark.parametrize(
    "useless",
    [
        [batch(9)],
        [batch(9, term=2, sender=7)],
        [AppendEntries(2, 3, 1, 8, 2, Entries(9, [], []), 0, 0)],
        [batch(9, term=2, sender=3), batch(9)],
    ],
)
def test_only_entries_of_the_present_leader_take_room(useless):
    term = 3 if len(useless) > 1 else 2
    later = [batch(2, term, sender=3), batch(1, term, sender=3)]
    assert last_index_after([*useless, *later], max_inflight=1) == 2


def test_a_snapshot_makes_room():
    snapshot = InstallSnapshot(1, 2, 1, Snapshot(5, 1, b""), 0)
    assert last_index_after([batch(20), snapshot, batch(7), batch(6)], max_inflight=1) == 7


def deliveries(indexes, **options):
    seen = []
    config = Config(1, (1, 2, 3), max_inflight=5000, lease_ticks=5)
    host = RaftHost(config, lambda _: 0, observer=seen.append, **options)
    for index in indexes:
        host.handle(events.Deliver(1, batch(index), now=0))
    return [event.message.entries.first_index for event in seen]


def test_a_host_shows_each_repetition_to_its_observer():
    assert deliveries([3, 2, 1]) == [3, 2, 1, 2, 3]
    assert deliveries([3, 2, 1], holds_early_batches=False) == [3, 2, 1]


def test_a_host_repeats_a_long_pipeline():
    assert deliveries(range(600, 0, -1))[600:] == [*range(2, 601)]
