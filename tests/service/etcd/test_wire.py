"""Each response has one whole header, and no singular field twice. These tests need no etcd."""

import pytest

from ionian.service.etcd.services.response_header import HeaderFields
from tests.service.etcd import wire
from tests.service.etcd.clients import EVERYTHING, Watch, pb

WHOLE = ["header.cluster_id", "header.member_id", "header.revision", "header.raft_term"]
WITHOUT_REVISION = [path for path in WHOLE if path != "header.revision"]


@pytest.fixture
def client(node):
    with wire.Client(node.client) as client:
        client.DeleteRange(**EVERYTHING)
        yield client


def header(response):
    """The paths of the fields in its header."""
    (found,) = (field for field in response.fields() if field.path == "header")
    return [field.path for field in found.value]


def test_keys(client):
    operations = [
        {"request_put": {"key": b"a", "prev_kv": True}},
        {"request_range": EVERYTHING},
        {"request_delete_range": {"key": b"b", "prev_kv": True}},
    ]
    written = client.Put(key=b"b")
    assert header(written) == WHOLE
    assert header(client.Range(key=b"b")) == WHOLE
    assert header(client.Txn(success=[{"request_txn": {"success": operations}}])) == WHOLE
    assert header(client.Txn(success=[{"request_range": EVERYTHING}])) == WHOLE
    assert header(client.DeleteRange(key=b"a", prev_kv=True)) == WHOLE
    assert header(client.Compact(revision=written.message.header.revision)) == WHOLE


def test_leases(client):
    assert header(client.LeaseGrant(ID=1, TTL=1000)) == WHOLE
    assert [header(renewed) for renewed in client.renew(1, 404)] == [WHOLE, WHOLE]
    assert header(client.LeaseTimeToLive(ID=1)) == WHOLE
    assert header(client.LeaseLeases()) == WHOLE
    assert header(client.LeaseRevoke(ID=1)) == WHOLE


def test_watches(client):
    with Watch(client) as watch:
        assert header(watch.create(key=b"a", watch_id=1)) == WHOLE
        assert header(watch.create(key=b"a", watch_id=1)) == WHOLE  # refused
        revision = client.Put(key=b"a").message.header.revision
        assert header(watch.next()) == WHOLE
        for request in ({"progress_request": {}}, {"cancel_request": {"watch_id": 1}}):
            watch.send(**request)
            assert header(watch.next()) == WHOLE
        client.Compact(revision=revision)
        watch.create(key=b"a", start_revision=1)
        assert header(watch.next()) == WITHOUT_REVISION


def test_members_and_maintenance(client):
    status = client.Status()
    assert header(status) == WHOLE
    assert header(client.Alarm()) == WHOLE
    assert header(client.Alarm(action="DEACTIVATE", alarm="NOSPACE")) == WHOLE
    assert header(client.MemberList()) == WITHOUT_REVISION
    assert client.MoveLeader(targetID=status.message.leader).fields() == []


@pytest.mark.parametrize("size", [0, 200, 1 << 20])
@pytest.mark.parametrize("revision", [0, 1, 2**63 - 1])
def test_signing_gives_the_bytes_of_protobuf(revision, size):
    largest = 2**64 - 1
    value = (bytes(range(251)) * (size // 251 + 1))[:size]
    response = pb.RangeResponse(header={"revision": revision}, kvs=[{"value": value}], count=1)
    signed = HeaderFields(largest, largest - 1, largest - 2).sign(response.SerializeToString())
    response.header.cluster_id = largest
    response.header.member_id = largest - 1
    response.header.raft_term = largest - 2
    assert signed == response.SerializeToString()


def read(data):
    return wire.Response(pb.TxnResponse.FromString(data), data).fields()


@pytest.mark.parametrize(
    ("data", "words"),
    [
        ("0a00 1001 0a00", "header occurs twice"),
        ("0a04 1801 1802", "header.revision occurs twice"),
        ("1a06 1204 0a00 0a00", "responses.response_put.header occurs twice"),
        ("1a04 0a00 1200", "responses.response occurs twice"),
        ("0a02 7801", "etcd has no field header.15"),
    ],
)
def test_the_reader_refuses_what_decoding_hides(data, words):
    with pytest.raises(AssertionError, match=words):
        read(bytes.fromhex(data))


def test_a_mask_hides_only_the_value():
    def masked(data):
        return wire.masked(read(bytes.fromhex(data)), {"header.raft_term"})

    assert masked("0a02 2001") == masked("0a02 2002")
    assert masked("0a02 2001") != masked("0a02 2000") != masked("0a00") != masked("")
