"""One member, through gRPC and HTTP. These tests need no etcd."""

import asyncio
import json
import time
from dataclasses import replace
from urllib.error import HTTPError

import aetcd
import pytest
from aetcd.rpc import kv_pb2

from benchmarks.serve.clusters import PATIENCE, fetch, until
from ionian.service.etcd.api import messages
from tests.service.etcd.clients import EVERYTHING, METHODS, Client, Watch, pb, refusal

SERVED = {
    *("Range", "Put", "DeleteRange", "Txn", "Compact", "Watch", "Status", "MoveLeader", "Alarm"),
    *("LeaseGrant", "LeaseRevoke", "LeaseKeepAlive", "LeaseTimeToLive", "LeaseLeases"),
    *("MemberList", "MemberAdd", "MemberRemove", "MemberPromote", "MemberUpdate"),
    *("Defragment", "Hash", "HashKV", "Snapshot"),
}


def post(node, path, body, **headers):
    try:
        response = fetch(f"http://{node.http}{path}", body, **headers)
    except HTTPError as error:
        response = error
    with response:
        return response.status, json.load(response)


def shape(descriptor):
    def values(field):
        return field.enum_type and {value.name: value.number for value in field.enum_type.values}

    return {
        (field.name, field.number, field.type, str(values(field))) for field in descriptor.fields
    }


def test_the_messages_have_etcds_fields():
    theirs = {**pb.DESCRIPTOR.message_types_by_name, **kv_pb2.DESCRIPTOR.message_types_by_name}
    shared = [name for name in theirs if hasattr(messages, name)]
    assert len(shared) > 25
    for name in shared:
        assert shape(getattr(messages, name).DESCRIPTOR) == shape(theirs[name]), name


def test_revisions_order_all_changes(client):
    first = client.Put(key=b"a", value=b"1").header.revision
    assert client.Put(key=b"a", value=b"2", prev_kv=True).prev_kv.value == b"1"
    swap = {
        "compare": [{"key": b"a", "target": "MOD", "mod_revision": first}],
        "success": [{"request_put": {"key": b"a"}}],
    }
    assert not client.Txn(**swap).succeeded
    assert client.DeleteRange(key=b"a").header.revision == first + 2
    assert [client.Range(key=b"a", revision=first + n).kvs[0].value for n in (0, 1)] == [b"1", b"2"]
    client.Compact(revision=first + 1)
    assert refusal(client.Range, key=b"a", revision=first) == (
        "OUT_OF_RANGE",
        "etcdserver: mvcc: required revision has been compacted",
    )


def test_every_other_method_is_unimplemented_by_name(client):
    for name in METHODS.keys() - SERVED - {"Authenticate"}:
        code, text = refusal(getattr(client, name))
        assert code == "UNIMPLEMENTED"
        assert f"/{name} is not implemented" in text
    assert (
        "v3lockpb.Lock/Lock" in refusal(client.channel.unary_unary("/v3lockpb.Lock/Lock"), b"")[1]
    )


def test_no_field_is_ignored(client):
    put = pb.PutRequest.FromString(pb.PutRequest(key=b"a").SerializeToString() + b"\x78\x01")
    unknown = ("UNIMPLEMENTED", "ionian: field 15 of PutRequest is not implemented")
    assert refusal(client.stub("Put"), put) == unknown
    assert refusal(client.Txn, failure=[{"request_put": put}]) == unknown
    assert refusal(client.Range, key=b"a", sort_target=9) == (
        "UNIMPLEMENTED",
        "ionian: SortTarget 9 is not implemented",
    )
    assert "CompareResult -1" in refusal(client.Txn, compare=[{"key": b"a", "result": -1}])[1]
    assert "CORRUPT" in refusal(client.Alarm, action="ACTIVATE", alarm="CORRUPT")[1]
    assert (
        "second peer URL"
        in refusal(client.MemberAdd, peerURLs=["http://127.0.0.1:1", "http://127.0.0.1:2"])[1]
    )
    with Watch(client) as watch:
        assert "Filter 2" in refusal(watch.create, key=b"a", filters=[2])[1]
    assert (
        refusal(client.channel.unary_unary("/etcdserverpb.KV/Put"), b"\xff")[0]
        == "INVALID_ARGUMENT"
    )
    assert not client.Range(**EVERYTHING).kvs


def test_limits(client):
    assert refusal(client.Put, key=b"a", value=bytes(1536 << 10)) == (
        "INVALID_ARGUMENT",
        "etcdserver: request is too large",
    )
    assert refusal(client.Put, key=b"a", value=bytes(3 << 20))[0] == "RESOURCE_EXHAUSTED"
    assert "too many operations" in refusal(client.Txn, compare=[{"key": b"a"}] * 129)[1]
    nested = {}
    for _ in range(40):
        nested = {"success": [{"request_txn": nested}]}
    assert "too many operations" in refusal(client.Txn, **nested)[1]


def test_a_put_keeps_a_value_that_its_transaction_has_deleted(client):
    client.Put(key=b"a", value=b"kept")
    client.Txn(
        success=[
            {"request_delete_range": EVERYTHING},
            {"request_put": {"key": b"a", "ignore_value": True}},
        ]
    )
    (kv,) = client.Range(key=b"a").kvs
    assert (kv.value, kv.version) == (b"kept", 1)


def test_many_keys_at_once(client):
    """This many that each call is long work."""
    lease = client.LeaseGrant(TTL=1000).ID
    keys = [b"%04d" % number for number in range(2560)]
    for start in range(0, len(keys), 128):
        revision = client.Txn(
            success=[
                {"request_put": {"key": key, "lease": lease}} for key in keys[start : start + 128]
            ]
        ).header.revision
    assert [kv.key for kv in client.Range(**EVERYTHING, sort_order="DESCEND").kvs] == keys[::-1]
    assert list(client.LeaseTimeToLive(ID=lease, keys=True).keys) == keys
    with Watch(client) as watch:
        watch.create(**EVERYTHING, start_revision=revision - 19)
        client.LeaseRevoke(ID=lease)
        assert [event.kv.key for event in watch.events(2 * len(keys))] == keys * 2
    assert client.Range(**EVERYTHING, revision=revision, count_only=True).count == len(keys)


def test_a_large_answer_has_a_whole_header(client):
    for number in range(5):
        written = client.Put(key=b"%d" % number, value=bytes(1 << 20))
    found = client.Range(**EVERYTHING)
    assert (found.header, len(found.kvs)) == (written.header, 5)


def test_fragments(client):
    for key in (b"a", b"b", b"c"):
        client.Put(key=key, value=bytes(1 << 20))
    with Watch(client) as watch:
        watch.create(**EVERYTHING, prev_kv=True, fragment=True)
        client.DeleteRange(**EVERYTHING)
        responses = [watch.next() for _ in range(3)]
    assert [(len(response.events), response.fragment) for response in responses] == [
        (1, True),
        (1, True),
        (1, False),
    ]


def test_renewals_keep_their_order(client):
    leases = [client.LeaseGrant(TTL=1000 + number).ID for number in range(3)]
    answers = client.renew(*[*leases, 404] * 100)
    assert [answer.TTL for answer in answers] == [1000, 1001, 1002, 0] * 100


@pytest.mark.slow
def test_a_lease_ends_in_time_and_not_before(client):
    for _ in range(20):  # a busy machine may renew too late
        lease = client.LeaseGrant(TTL=3).ID
        revision = client.Put(key=b"a", lease=lease).header.revision
        time.sleep(1)
        renewed_at = time.monotonic()
        if client.renew(lease)[0].TTL:
            break
    else:
        pytest.fail("no renewal came in time")
    with Watch(client) as watch:
        watch.create(key=b"a", start_revision=revision + 1)
        assert watch.events(1)[0].type == kv_pb2.Event.DELETE
        assert time.monotonic() - renewed_at >= 3
    assert client.LeaseTimeToLive(ID=lease).TTL == -1


@pytest.mark.slow
def test_a_client_that_pauses_gets_every_event_and_delays_nobody(node, client):
    with Client(node.client, options=[("grpc.http2.bdp_probe", 0)]) as other, Watch(other) as slow:
        first = slow.create(key=b"a").header.revision + 1
        for _ in range(40):
            client.Put(key=b"a", value=bytes(1 << 20))
        until(lambda: node.metric("etcd_debugging_mvcc_slow_watcher_total") == 1)
        assert [event.kv.mod_revision - first for event in slow.events(40)] == list(range(40))
        client.Put(key=b"a")
        assert slow.events(1)[0].kv.mod_revision == first + 40
    client.Compact(revision=client.DeleteRange(key=b"a").header.revision)


def test_the_python_client(node):
    async def use():
        host, port = node.client.split(":")
        async with aetcd.Client(host, int(port), options={"grpc.enable_http_proxy": 0}) as etcd:
            await etcd.put(b"/config/a", b"1")
            watch = await etcd.watch_prefix(b"/config/")
            assert await etcd.replace(b"/config/a", b"1", b"2")
            assert not await etcd.replace(b"/config/a", b"1", b"3")
            lease = await etcd.lease(1000)
            await etcd.put(b"/config/b", b"leased", lease=lease)
            assert (await lease.refresh()).TTL == 1000
            assert [kv.value for kv in await etcd.get_prefix(b"/config/")] == [b"2", b"leased"]
            await lease.revoke()
            events = aiter(watch)
            assert [(await anext(events)).kind for _ in range(3)] == ["PUT", "PUT", "DELETE"]
            await watch.cancel()
            async with etcd.lock(b"job", ttl=1000) as lock:
                assert await lock.is_acquired()
                assert not await etcd.lock(b"job").acquire(timeout=0)
            assert (await etcd.status()).leader.name == "m1"

    asyncio.run(asyncio.wait_for(use(), PATIENCE))


def test_monitoring(node, client):
    assert post(node, "/health", None) == (200, {"health": "true"})
    assert post(node, "/version", None)[1]["etcdserver"] == client.Status().version
    calls = node.metric("grpc_server_handled_total")
    revision = client.Put(key=b"a").header.revision
    assert node.metric("grpc_server_handled_total") > calls
    assert node.metric("etcd_debugging_mvcc_current_revision") == revision
    assert (
        node.metric("etcd_debugging_mvcc_keys_total") == node.metric("etcd_server_is_leader") == 1
    )


def test_the_client_port_serves_json_and_monitoring_too(node, client):
    shared = replace(node, http=node.client)
    assert shared.is_healthy()
    assert shared.metric("etcd_server_is_leader") == 1
    assert post(shared, "/v3/kv/put", b'{"key": "YQ==", "value": "Yg=="}')[0] == 200
    assert client.Range(key=b"a").kvs[0].value == b"b"
    (member,) = post(shared, "/v3/cluster/member/list", b"")[1]["members"]
    assert member["clientURLs"] == [f"http://{node.client}"]
    assert post(shared, "/v3/kv/put", b'{"key": "YQ=="}', Origin="http://127.0.0.1")[0] == 403


def test_each_kind_of_client_is_told_its_own_port(node, client):
    assert client.MemberList().members[0].clientURLs == [f"http://{node.client}"]
    assert post(node, "/v3/cluster/member/list", b"")[1]["members"][0]["clientURLs"] == [
        f"http://{node.http}"
    ]


@pytest.mark.parametrize(
    ("path", "body", "status", "words"),
    [
        ("/v3/kv/put", b"{", 400, "line 1 column 2"),
        ("/v3/kv/put", b"\xff", 400, "decode"),
        ("/v3/kv/put", b"[]", 400, "takes a JSON object"),
        ("/v3/kv/put", b"[" * 100_000, 400, "recursion"),
        ("/v3/kv/put", b'{"key": "YQ=="} {}', 400, "takes one JSON object"),
        ("/v3/kv/put", b'{"key": "YQ==", "ttl": 5}', 400, 'no field named "ttl"'),
        ("/v3/kv/put", b'{"key": 5}', 400, "key"),
        ("/v3/kv/put", b'{"key": "no base64!"}', 400, "base64"),
        ("/v3/kv/put", b'{"key": "YQ==", "lease": 1e30}', 400, "lease"),
        ("/v3/kv/txn", b'{"success": [5]}', 400, "success"),
        ("/v3/kv/range", b'{"key": "YQ==", "sort_order": "UP"}', 400, "UP"),
        ("/v3/auth/enable", b"{}", 501, "/v3/auth/enable is not implemented"),
        ("/v2/keys/a", None, 501, "/v2/keys/a is not implemented"),
    ],
    ids=lambda value: str(value)[:30],
)
def test_bad_json(node, path, body, status, words):
    found, answer = post(node, path, body)
    assert found == status
    assert words in answer["message"]


def test_web_pages_cannot_write(node):
    assert post(node, "/v3/kv/put", b'{"key": "YQ=="}', Origin="http://127.0.0.1")[0] == 403


def test_a_watcher_ends_with_its_connection(node, client):
    with (
        fetch(f"http://{node.http}/v3/watch", b'{"create_request": {"key": "YQ=="}}') as response,
        Watch(client) as watch,
    ):
        assert json.loads(response.readline())["result"]["created"]
        watch.create(key=b"a")
        client.Put(key=b"a", value=b"b")
        assert json.loads(response.readline())["result"]["events"][0]["kv"]["value"] == "Yg=="
    until(lambda: node.metric("etcd_debugging_mvcc_watcher_total") == 0)
