"""The store alone, and on simulated clusters."""

import sys
from itertools import count
from random import Random
from zlib import crc32

import pytest
from msgspec import msgpack

from ionian import LongWork, assert_replicates
from ionian.service.etcd.api import long_responses
from ionian.service.etcd.api import messages as pb
from ionian.service.etcd.store import commands, incremental, ranges
from ionian.service.etcd.store import keyspace as keyspaces
from ionian.service.etcd.store.keyspace import Keyspace
from ionian.service.etcd.store.store import Store
from ionian.service.replica.machine import chunking

KEYS = [b"a", b"b", b"c", b"d"]


def put(key, **fields):
    return commands.Put(pb.PutRequest(key=key, **fields).SerializeToString())


def apply(store, command):
    result = store.apply(commands.encode(command))
    return result.result() if isinstance(result, LongWork) else result


def whole(response):
    return response if isinstance(response, bytes) else b"".join(response.pieces())


def draw(random):
    key, other = random.sample(KEYS, 2)
    lease = random.randint(1, 2)
    txn = pb.TxnRequest(
        compare=[{"key": key, "result": "GREATER", "version": 1}],
        success=[
            {"request_delete_range": {"key": key, "prev_kv": True}},
            {"request_put": {"key": other}},
        ],
        failure=[
            {"request_range": {"key": b"a", "range_end": b"\0", "revision": random.randrange(30)}},
            {"request_put": {"key": key}},
        ],
    )
    choices = [
        *[put(key, value=random.randbytes(2), lease=random.randint(0, 2))] * 5,
        *[commands.Txn(txn.SerializeToString())] * 2,
        commands.Bounded(1, commands.Txn(txn.SerializeToString())),
        commands.DeleteRange(pb.DeleteRangeRequest(key=key, range_end=other).SerializeToString()),
        commands.Compact(random.randrange(30)),
        *[commands.Grant(lease, 5, random.random())] * 2,
        commands.Renew(lease, random.random()),
        commands.Revoke(lease),
        commands.Lead(random.randrange(3), random.random()),
        commands.Expire(lease, random.randrange(6), 2),
        commands.SetAlarm(1, random.random() < 0.1),
        commands.Describe(lease, "name", ("url",)),
        commands.WantVoter(lease),
    ]
    return commands.encode(random.choice(choices))


def view(store):
    keyspace = store.keyspace
    history = keyspace.history
    changes = (list(history.revisions), history.keys, history.records, history.earlier)
    leases = (list(store.leases.by_id), store.leases)
    ordered = list(keyspace.records(b"", b"\0"))
    return (
        keyspace.revision,
        keyspace.compacted,
        store.size,
        ordered,
        changes,
        leases,
        msgpack.encode(store.members),
        store.wanted_voters,
        store.alarms,
    )


@pytest.mark.slow
def test_on_simulated_clusters():
    coverage = assert_replicates(Store, draw, view=view, runs=2, steps=80, seed=2)
    assert coverage.restores
    assert coverage.other_processes
    assert not coverage.raised


def test_every_old_revision_is_what_it_was():
    random = Random(1)
    store = Store()
    states = {}
    for _ in range(300):
        store.apply(draw(random))
        keyspace = store.keyspace
        states[keyspace.revision] = list(keyspace.records(b"a", b"d"))
        restored = Store()
        restored.restore(chunking.join(chunking.split(store.snapshot().state)))
        assert view(restored) == view(store)
    assert 1 < keyspace.compacted < keyspace.revision - 20
    for revision in range(keyspace.compacted, keyspace.revision + 1):
        assert list(keyspace.records_at(revision, b"a", b"d")) == states[revision]


def test_old_ranges_stay_right_while_writes_and_compactions_continue():
    random = Random(2)
    keyspace = Keyspace()
    keys = [b"%c" % letter for letter in b"abcdefgh"]
    states = {1: {}}
    for revision in range(2, 400):
        for key in random.choices(keys, k=3):
            deletes = key in keyspace.live and random.random() < 0.5
            keyspace.write(revision, key, b"" if deletes else random.randbytes(4))
        states[revision] = dict(keyspace.live)
        if revision % 40 == 0:
            keyspace.compact(revision - random.randrange(5))
            restored = Keyspace.restored(keyspace.snapshot())
            assert (restored.live, restored.history) == (keyspace.live, keyspace.history)
        for _ in range(10):
            old = random.randint(max(keyspace.compacted, 1), revision)
            span = random.choice(keys), random.choice([b"", b"\0", b"f"])
            state = states[old]
            expected = [state[key] for key in sorted(state) if keyspaces.covers(*span, key)]
            assert list(keyspace.records_at(old, *span)) == expected
            assert keyspace.count_at(old, *span) == len(expected)


def lines_run(work):
    """A measure of cost that a busy machine does not change."""
    lines = count()

    def trace(*_):
        next(lines)
        return trace

    earlier = sys.gettrace()
    sys.settrace(trace)
    try:
        work()
    finally:
        sys.settrace(earlier)
    return next(lines)


@pytest.mark.parametrize(
    ("changed", "record"),
    [(b"other%d", b"new"), (b"k%04d", b"new"), (b"k%04d", b""), (b"k%04d+", b"new")],
    ids=["elsewhere", "rewritten", "deleted", "between"],
)
def test_pages_at_an_old_revision_take_linear_time(changed, record):
    def cost(size):
        keyspace = Keyspace()
        keys = [b"k%04d" % number for number in range(size)]
        for key in keys:
            keyspace.write(2, key, pb.KeyValue(key=key).SerializeToString())
        for number in range(size):
            keyspace.write(3, changed % number, record)

        def read_pages():
            for first in range(0, size, 10):
                request = pb.RangeRequest(key=keys[first], range_end=b"l", limit=10, revision=2)
                page = pb.RangeResponse.FromString(ranges.answer(keyspace, request))
                assert [kv.key for kv in page.kvs] == keys[first : first + 10]
                assert page.count == size - first
                keyspace.write(keyspace.revision + 1, keys[-1], b"meanwhile")

        return lines_run(read_pages)

    assert cost(800) < 5 * cost(200)


def test_no_later_command_changes_a_snapshot():
    random = Random(3)
    store = Store()
    for _ in range(200):
        state = store.snapshot().state
        before = list(chunking.split(state))
        store.apply(draw(random))
        assert list(chunking.split(state)) == before


@pytest.mark.parametrize("value", [b"", bytes(1000)], ids=["small", "large"])
def test_a_compaction_frees_what_the_last_revision_has_deleted(value):
    keyspace = Keyspace()
    keys = [b"%d" % number for number in range(10)]
    for revision, record in ((2, b"record" + value), (3, b"")):
        for key in keys:
            keyspace.write(revision, key, record)
    keyspace.compact(3)
    assert keyspace.size == Keyspace.restored(keyspace.snapshot()).size == 0
    assert keyspace.history.keys == keys, "a watcher may still ask for the deletions"
    assert sum(map(len, keyspace.history.earlier)) <= 2 * len(keys)
    keyspace.write(4, b"a", b"record")
    size = keyspace.size
    keyspace.compact(4)
    assert keyspace.size == size > 0


@pytest.mark.parametrize(
    ("later", "survives"),
    [(commands.Renew(2, 0), False), (commands.Renew(1, 0), True), (commands.Lead(2, 0), True)],
)
def test_a_renewal_or_a_new_leader_voids_an_expiry(later, survives):
    store = Store()
    for command in (
        commands.Lead(1, 0),
        commands.Grant(1, 5, 0),
        put(b"a", lease=1),
        later,
        commands.Lead(1, 0),
        commands.Expire(1, 1, 1),
    ):
        apply(store, command)
    assert (b"a" in store.keyspace.live) == (1 in store.leases.by_id) == survives


def test_work_on_many_keys_goes_to_a_thread():
    store = Store()
    apply(store, commands.Grant(1, 5, 0))
    for number in range(2100):
        apply(store, put(b"%d" % number, lease=1))
    everything = {"key": b"\0", "range_end": b"\0"}
    for long in (
        {},
        {"limit": 1, "sort_order": "DESCEND"},
        {"limit": 1, "min_mod_revision": 3},
        {"count_only": True, "revision": 2},
    ):
        assert isinstance(store.range(pb.RangeRequest(**everything, **long)), LongWork)
    for short in ({"limit": 10}, {"count_only": True}):
        assert isinstance(store.range(pb.RangeRequest(**everything, **short)).state, bytes)
    deletion = commands.DeleteRange(pb.DeleteRangeRequest(**everything).SerializeToString())
    comparison = commands.Txn(
        pb.TxnRequest(success=[{"request_txn": {"compare": [everything]}}]).SerializeToString()
    )
    for command in (deletion, comparison, commands.Revoke(1), commands.Compact(2000)):
        assert isinstance(store.apply(commands.encode(command)), LongWork)


def test_sorting_in_runs_is_stable(monkeypatch):
    monkeypatch.setattr(long_responses, "_RUN_ITEMS", 7)
    items = list(zip(Random(1).choices(range(5), k=50), count()))
    for reverse in (False, True):
        assert incremental.sorted_in_runs(items, lambda item: item[0], reverse) == sorted(
            items, key=lambda item: item[0], reverse=reverse
        )


STORED_COMMANDS = {
    "9201c4030a0161": put(b"a"),
    "9202c400": commands.DeleteRange(b""),
    "9203c400": commands.Txn(b""),
    "920407": commands.Compact(7),
    "9405010200": commands.Grant(1, 2, 0),
    "93060100": commands.Renew(1, 0),
    "920701": commands.Revoke(1),
    "93080100": commands.Lead(1, 0),
    "9409010203": commands.Expire(1, 2, 3),
    "930a01c3": commands.SetAlarm(1, True),
    "950b01a16d91a17590": commands.Describe(1, "m", ("u",)),
    "920c01": commands.WantVoter(1),
    "930d079203c400": commands.Bounded(7, commands.Txn(b"")),
}


def test_stored_commands_and_snapshots_keep_opening():
    for stored, command in STORED_COMMANDS.items():
        assert commands.decode(bytes.fromhex(stored)) == command
    record = b"\n\x01a\x10\x02\x18\x02 \x010\x07"
    store = Store()
    store.restore(
        {
            "format": 1,
            "keyspace": {
                "compacted": -1,
                "base": {},
                "revisions": [2],
                "keys": [b"a"],
                "records": [record],
            },
            "leases": [(7, 5, 1, 0.0, {b"a"})],
            "timing": (1, 1, 0.0),
            "members": b"\x80",
            "wanted_voters": set(),
            "alarms": set(),
        }
    )
    apply(store, commands.Expire(7, 1, 1))
    assert (store.keyspace.revision, store.keyspace.record_at(2, b"a")) == (3, record)


def test_a_command_of_a_later_release_stops_the_member():
    with pytest.raises(SystemExit, match="later release"):
        Store().apply(msgpack.encode([99]))


def test_old_commands_keep_the_results_of_0_13_0():
    """Members of that release compare the checksums of these bytes."""
    everything = {"key": b"\0", "range_end": b"\0"}
    deletion = everything | {"prev_kv": True}
    inner = [{"request_range": everything | {"limit": 2}}, {"request_txn": {}}]
    operations = [
        {"request_put": {"key": b"a", "ignore_value": True, "prev_kv": True}},
        {"request_txn": {"success": inner}},
        {"request_range": everything | {"keys_only": True, "sort_order": "DESCEND"}},
        {"request_delete_range": {"key": b"b", "prev_kv": True}},
        {"request_range": {"key": b"b"}},
    ]
    store = Store()
    checksum = 0
    for size in (3, 700_000):
        for command in (
            *[put(key, value=key * size, prev_kv=True) for key in KEYS * 2],
            commands.Txn(pb.TxnRequest(success=operations).SerializeToString()),
            commands.DeleteRange(pb.DeleteRangeRequest(**deletion).SerializeToString()),
        ):
            checksum = crc32(apply(store, command), checksum)
    assert checksum == 3887222275
