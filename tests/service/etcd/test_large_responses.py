"""Responses count in bytes: who builds them, where they are refused, and how they are sent."""

import json
import re
import sys
import tracemalloc
from base64 import b64encode
from copy import deepcopy
from random import Random

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from benchmarks.serve.clusters import IONIAN, Cluster, fetch, until
from ionian import LongWork
from ionian.service.etcd.api import checks, long_responses
from ionian.service.etcd.api import messages as pb
from ionian.service.etcd.api.errors import EtcdError
from ionian.service.etcd.api.long_responses import LongResponse, to_json
from ionian.service.etcd.services.response_header import HeaderFields
from ionian.service.etcd.store import commands, ranges
from ionian.service.etcd.store import store as stores
from ionian.service.etcd.store.store import Store
from ionian.service.replica.machine.long_work import result_of
from tests.service.etcd import strategies
from tests.service.etcd.clients import EVERYTHING, Client, Watch, refusal
from tests.service.etcd.test_store import apply, put, view, whole

READ_ALL = {"request_range": EVERYTHING}


def txn(*operations):
    return commands.Txn(pb.TxnRequest(success=operations).SerializeToString())


def filled(random):
    store = Store()
    for lease in strategies.LEASES:
        apply(store, commands.Grant(lease, 5, 0))
    for key in random.choices(strategies.KEYS, k=9):
        value = random.randbytes(random.choice([0, 3, 120, 200]))
        apply(store, put(key, value=value, lease=random.choice([0, *strategies.LEASES])))
    return store


@settings(max_examples=60, deadline=None, derandomize=True, database=None)
@given(strategies.txns, st.integers(0, 99))
def test_all_ways_to_apply_and_encode_a_transaction_agree(fields, seed):
    fields["success"] = [{"request_put": {"key": b"c", "prev_kv": True}}, *fields["success"]]
    fields["failure"] = [*fields["failure"], READ_ALL]
    request = pb.TxnRequest(**strategies.resolved(fields, 10))
    try:
        checks.check_txn(request, 128)
    except EtcdError:
        request = pb.TxnRequest(success=[{"request_delete_range": {"key": b"a"}}, READ_ALL])
    write = commands.Txn(request.SerializeToString())
    plain, long, answering, silent, refusing = (filled(Random(seed)) for _ in range(5))
    before = deepcopy(view(refusing))
    expected = apply(plain, write)
    place = answering.awaited[7] = []
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(long_responses, "RUN_BYTES", 0)
        assert apply(long, write) == expected
        result = apply(answering, commands.Bounded(7, write))
        assert apply(silent, commands.Bounded(7, write)) == result
        assert view(plain) == view(long) == view(answering) == view(silent)
        if not isinstance(result, int):
            assert (result, place) == (expected, [])
            return
        sign = HeaderFields(1, 2, 3).sign
        response = sign(place[0])
        assert (whole(response), len(response)) == (sign(expected), len(sign(expected)))
        assert b"".join(response.json_pieces()) == to_json(pb.TxnResponse, sign(expected))
        patch.setattr(stores, "MAX_RECORD_BYTES", result - 1)
        assert apply(refusing, commands.Bounded(7, write)) == "RESPONSE_TOO_LARGE"
        assert view(refusing) == before
        patch.setattr(stores, "MAX_RECORD_BYTES", result)
        assert apply(refusing, commands.Bounded(7, write)) == result
        assert view(refusing) == view(plain)


def test_a_refusal_gives_the_keys_back_to_their_leases(monkeypatch):
    monkeypatch.setattr(stores, "MAX_RECORD_BYTES", 0)
    for seed in range(20):
        store = filled(Random(seed))
        before = deepcopy(view(store))
        changes = [
            {"request_delete_range": {"key": b"b", "range_end": b"\0"}},
            *({"request_put": {"key": key, "lease": 1}} for key in (b"a", b"c", b"new")),
        ]
        assert apply(store, commands.Bounded(7, txn(*changes, READ_ALL))) == "RESPONSE_TOO_LARGE"
        assert view(store) == before


@pytest.fixture
def large():
    """A store of 10 MB in 10 records."""
    store = Store()
    apply(store, commands.Grant(1, 5, 0))
    for number in range(10):
        apply(store, put(b"%d" % number, value=bytes(1_000_000), lease=1))
    return store


def test_only_the_member_that_answers_builds_a_response(large, monkeypatch):
    monkeypatch.setattr(stores, "completed", None)
    assert apply(large, commands.Bounded(7, txn(*[READ_ALL] * 64))) > 640_000_000


def test_a_response_shares_its_records_with_the_store(large):
    place = large.awaited[7] = []
    tracemalloc.start()
    try:
        apply(large, commands.Bounded(7, txn(*[READ_ALL] * 8)))
        sizes = list(map(len, place[0].pieces()))
        _, peak = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    assert sum(sizes) == len(place[0]) > 80_000_000
    assert peak < 5_000_000


def test_a_snapshot_discards_the_responses_of_the_state_before_it(large):
    place = large.awaited[7] = []
    apply(large, commands.Bounded(7, txn(READ_ALL)))
    large.restore(large.snapshot().state)
    assert not place


def test_reads_beyond_the_limit_are_refused(large, monkeypatch):
    with pytest.raises(EtcdError, match="ionian: the response would exceed 1 GiB"):
        result_of(large.read_txn(pb.TxnRequest(success=[READ_ALL] * 108)))
    assert len(result_of(large.read_txn(pb.TxnRequest(success=[READ_ALL] * 107))).state) > 1e9
    monkeypatch.setattr(long_responses, "MAX_RECORD_BYTES", 9_500_000)
    with pytest.raises(EtcdError, match="would exceed"):
        ranges.answer(large.keyspace, pb.RangeRequest(**EVERYTHING))
    fitting = ranges.answer(large.keyspace, pb.RangeRequest(**EVERYTHING, limit=9))
    assert isinstance(fitting, LongResponse)


def test_work_on_a_few_large_records_goes_to_a_thread(large):
    for reading in ({"keys_only": True}, {"sort_target": "VALUE"}, {"min_mod_revision": 3}):
        for revision in (0, 9):
            request = pb.RangeRequest(**EVERYTHING, **reading, revision=revision)
            assert isinstance(large.range(request), LongWork)
    keeping = [{"request_put": {"key": b"%d" % n, "ignore_value": True}} for n in range(10)]
    for command in (
        commands.DeleteRange(pb.DeleteRangeRequest(**EVERYTHING).SerializeToString()),
        commands.Txn(pb.TxnRequest(compare=[EVERYTHING]).SerializeToString()),
        commands.Revoke(1),
        txn(READ_ALL),
        txn(*keeping),
    ):
        assert isinstance(large.apply(commands.encode(command)), LongWork)


def gateway(node, path, **fields):
    return fetch(f"http://{node.http}/v3/{path}", json.dumps(fields).encode())


@pytest.mark.needs("replicas")
def test_long_responses_arrive_whole_by_both_protocols(client, node):
    values = [Random(number).randbytes(700_000) for number in range(4)]
    texts = [b64encode(value).decode() for value in values]
    for number, value in enumerate(values):
        revision = client.Put(key=b"%d" % number, value=value).header.revision
    assert [kv.value for kv in client.Range(**EVERYTHING).kvs] == values
    span = {"key": "AA==", "range_end": "AA=="}
    with gateway(node, "kv/range", **span) as response:
        found = json.load(response)
    assert ([kv["value"] for kv in found["kvs"]], found["count"]) == (texts, "4")
    assert found["header"].keys() == {"cluster_id", "member_id", "revision", "raft_term"}
    deleted = client.DeleteRange(**EVERYTHING, prev_kv=True)
    assert [kv.value for kv in deleted.prev_kvs] == values
    with Watch(client) as watch:
        watch.create(**EVERYTHING, prev_kv=True, start_revision=revision + 1)
        assert [event.prev_kv.value for event in watch.next().events] == values
    create = span | {"prev_kv": True, "start_revision": revision + 1}
    with gateway(node, "watch", create_request=create) as lines:
        assert json.loads(next(lines))["result"]["created"]
        events = json.loads(next(lines))["result"]["events"]
    assert [event["prev_kv"]["value"] for event in events] == texts


HUGE = [{"request_put": {"key": b"new"}}, *[READ_ALL] * 127]


def fill(client):
    for number in range(9):
        client.Put(key=b"%d" % number, value=bytes(1_000_000))


@pytest.mark.slow
@pytest.mark.needs("replicas")
def test_a_cluster_refuses_a_huge_write_alike_even_with_a_member_down(tmp_path):
    with Cluster(IONIAN, tmp_path, 3) as cluster:
        first, second, third = cluster.nodes
        with Client(first.client) as client:
            fill(client)
            client.Put(key=b"a", prev_kv=True)  # it asks all members for their versions
            third.kill()
            cluster.leader()
            until(first.is_healthy)
            revision = client.Range(key=b"new").header.revision
            code, text = refusal(client.Txn, success=HUGE)
        assert (code, "would exceed 1 GiB" in text) == ("RESOURCE_EXHAUSTED", True)
        cluster.start(third)
        until(third.is_healthy)
        for node in (second, third):
            with Client(node.client) as client:
                found = client.Range(key=b"new")
                assert (found.count, found.header.revision) == (0, revision)


@pytest.mark.slow
@pytest.mark.needs("replicas")
def test_writes_take_the_old_commands_until_all_members_have_reported_their_version(tmp_path):
    cluster = Cluster(IONIAN, tmp_path, 3)
    absent = cluster.nodes.pop()
    with cluster, Client(cluster.nodes[0].client) as client:
        client.Put(key=b"a", value=b"first")
        assert client.Put(key=b"a", prev_kv=True).prev_kv.value == b"first"
        assert absent.process is None


OUT_OF_MEMORY = """
from ionian.__main__ import main
from ionian.service.etcd.store.store import Store

def apply(self, encoded, apply=Store.apply):
    if b"fatal" in encoded:
        raise MemoryError
    return apply(self, encoded)

Store.apply = apply
main()
"""


@pytest.mark.slow
@pytest.mark.needs("replicas")
def test_an_entry_that_stops_every_member_is_skipped_as_the_error_says(tmp_path):
    with Cluster((sys.executable, "-c", OUT_OF_MEMORY, "serve"), tmp_path, 1) as cluster:
        (node,) = cluster.nodes
        with Client(node.client) as client:
            client.Put(key=b"a")
            refusal(client.Put, key=b"fatal")
        assert node.process.wait() == 2
        cluster.start(node)
        assert node.process.wait() == 2
        log = node.log.read_text()
        assert not re.search(r"skip=|fix apply|--max-memory", log)
        advice = " ".join(log.rpartition("MemoryError")[2].split())
        assert "add memory, and start the member again" in advice
        cluster.start(node, *re.search(r"--skip \S+", advice)[0].split())
        until(node.is_healthy)
        with Client(node.client) as client:
            client.Defragment()
        node.kill()
        cluster.start(node)
        until(node.is_healthy)
        with Client(node.client) as client:
            assert [kv.key for kv in client.Range(**EVERYTHING).kvs] == [b"a"]
