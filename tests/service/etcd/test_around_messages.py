"""Compares with etcd what surrounds the messages: headers, versions of HTTP, ends and errors."""

import json
from http.client import HTTPResponse
from itertools import batched

import pytest
from h2 import events

from benchmarks.serve.clusters import ETCD, IONIAN, PATIENCE, Cluster, until
from tests.service.etcd.clients import Client, needs_etcd, pb, refusal
from tests.service.etcd.later_releases import in_any_release, is_later_than_3_4
from tests.service.etcd.raw import PUT, WATCH, WATCHERS, Call, connect, framed, watch_by_json

pytestmark = [needs_etcd, pytest.mark.slow]

KEY = b'{"key": "bm9uZQ=="}'
HEALTH = "/grpc.health.v1.Health"


@pytest.fixture(scope="module")
def both(node, tmp_path_factory):
    with Cluster(ETCD, tmp_path_factory.mktemp("etcd"), 1) as cluster:
        yield node, cluster.nodes[0]


def agreed(both, observe, *arguments):
    ours, theirs = (observe(node, *arguments) for node in both)
    assert ours == theirs
    return ours


def header_blocks(node, method, changed, message):
    """Ionian also names the encodings that it takes, and does not repeat a subtype."""
    blocks = []
    with Call(node, method, changed) as call:
        call.send(framed(message), ends=True)
        while not blocks or "grpc-status" not in blocks[-1]:
            event = call.next(
                events.ResponseReceived | events.TrailersReceived | events.StreamReset
            )
            blocks.append(dict(event.headers))
    blocks[0].pop("grpc-accept-encoding", None)
    blocks[0]["content-type"] = blocks[0]["content-type"].partition("+")[0]
    return blocks


@pytest.mark.parametrize(
    "changed",
    [
        *(
            {":authority": each}
            for each in (
                None,
                "",
                "http://a:1",
                "#initially=[a:1;b:2]",
                "a:1,b:2",
                "/run/é d",
                "u@a",
            )
        ),
        {":scheme": None},
        {":scheme": "https"},
        {":path": "etcdserverpb.KV/Put"},
        {"host": "http://another:1"},
        {"te": None},
        {"te": "trailers, deflate"},
        {"connection": "keep-alive"},
        {"content-type": "application/grpc+proto"},
        {"content-type": "application/grpc+protobuf"},
        {"content-type": "application/grpc; charset=utf-8"},
        {"content-length": "1"},
        {"user-agent": " spaces "},
        {"hasleader": "true", "client-api-version": "3.5", "trace-bin": "AAE"},
        {"grpc-timeout": "99999999H", "grpc-encoding": "identity"},
        {f"x-{number}": "y" for number in range(1200)},
    ],
    ids=lambda changed: str(changed)[:40],
)
def test_headers_that_decide_nothing(both, changed):
    if "connection" in changed and is_later_than_3_4():
        both = both[0], both[0]  # a newer gRPC resets such a stream
    assert agreed(both, header_blocks, "KV/Put", changed, PUT)[-1]["grpc-status"] == "0"


@pytest.mark.parametrize(
    ("method", "message", "code"),
    [
        ("KV/Put", pb.PutRequest(), "3"),
        ("KV/Put", pb.PutRequest(key=b"a", lease=404), "5"),
        ("KV/Range", pb.RangeRequest(key=b"a", revision=10**9), "11"),
    ],
)
def test_an_error_comes_in_one_block(both, method, message, code):
    (block,) = agreed(both, header_blocks, method, {}, message.SerializeToString())
    assert block["grpc-status"] == code


def test_health(both):
    def answers(node):
        with Client(node.client) as client:
            watch = client.channel.unary_stream(f"{HEALTH}/Watch")
            watched = [next(watch(request, timeout=PATIENCE)) for request in (b"", b"\n\1a")]
            return client.channel.unary_unary(f"{HEALTH}/Check")(b"", timeout=PATIENCE), *watched

    assert agreed(both, answers) == (b"\x08\1", b"\x08\1", b"\x08\3")
    (unknown,) = agreed(both, header_blocks, "", {":path": f"{HEALTH}/Check"}, b"\n\1a")
    assert unknown["grpc-status"] == "5"


def test_a_member_without_a_majority_keeps_serving(tmp_path_factory):
    def health(program):
        with Cluster(
            program, tmp_path_factory.mktemp("two"), 2, "--election-timeout=500"
        ) as cluster:
            node, other = cluster.nodes
            other.kill()
            until(lambda: not node.metric("etcd_server_has_leader"))
            with Client(node.client) as client:
                check = client.channel.unary_unary(f"{HEALTH}/Check")
                needing_leader = refusal(lambda: check(b"", metadata=[("hasleader", "true")]))
                return check(b"", timeout=PATIENCE), needing_leader

    assert agreed((IONIAN, ETCD), health) == (b"\x08\1", ("UNAVAILABLE", "etcdserver: no leader"))


def test_a_watch_outlives_cancelled_ones(both):
    def keys(node):
        with Call(node, "Watch/Watch") as call, Client(node.client) as client:
            call.send(framed(WATCH))
            with watch_by_json(connect(node)):
                others = [
                    call.another("Watch/Watch", framed(WATCH), ends=False) for _ in range(300)
                ]
                call.send(b"")
                for _ in range(301):
                    call.next(events.DataReceived)
                until(lambda: node.metric(WATCHERS) == 302)
            for stream in others:
                call.h2.reset_stream(stream, 8)
            call.send(b"")
            until(lambda: node.metric(WATCHERS) == 1)
            client.Put(key=b"a")
            response = pb.WatchResponse.FromString(call.next(events.DataReceived).data[5:])
            return [event.kv.key for event in response.events]

    assert agreed(both, keys) == [b"a"]


def post(path, body, *lines, version="1.1"):
    head = [f"POST {path} HTTP/{version}", "Host: a", f"Content-Length: {len(body)}", *lines]
    return "\r\n".join([*head, "", ""]).encode() + body


def without_header(fields):
    return fields | {"header": None}


def exchange(node, request):
    """The status and the JSON of two responses, or of one if the connection ends with it."""
    found = []
    with connect(node) as connection:
        for _ in range(2):
            connection.sendall(request)
            response = HTTPResponse(connection)
            response.begin()
            lines = [line for line in response.read().splitlines() if line.startswith(b"{")]
            found += [
                response.status,
                [json.loads(line, object_hook=without_header) for line in lines],
            ]
            if response.will_close:
                break
    return found


def comparable(responses):
    return [in_any_release(*response) for response in batched(responses, 2, strict=True)]


@pytest.mark.parametrize(
    ("sent", "status"),
    [
        (b"GET /health HTTP/1.0\r\n\r\n", 200),
        (b"GET /health HTTP/1.0\n\n\n\n", 200),
        (b"GET /health HTTP/1.1\r\nHost:\r\n\r\n", 200),
        (b"GET /health HTTP/1.1\r\n\r\n", 400),
        (b"GET http://a/health HTTP/1.1\r\nHost: a\r\n\r\n", 200),
        (b"OPTIONS / HTTP/1.0\r\n\r\n", 200),
        (b"OPTIONS * HTTP/1.1\r\nHost: a\r\n\r\n", 200),
        (b"GET /v3/kv/range HTTP/1.0\r\n\r\n", 405),
        (
            b"POST /v3/lease/leases HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n"
            b"1\r\n{\r\n1\r\n}\r\n0\r\n\r\n",
            200,
        ),
        (post("/nothing", KEY), 404),
        (post("/v3/kv/range", KEY, version="1.0"), 200),
        (post("/v3/kv/range", KEY) + b"\r\n", 200),
        (post("/v3/kv/range", KEY, "Connection: close"), 200),
        (post("/v3/kv/range", KEY, "Expect: 100-continue"), 200),
        (post("/v3/kv/range", KEY, "Connection: Upgrade", "Upgrade: h2c"), 200),
        (post("/v3/kv/range", KEY, *["X: y"] * 200, "Cookie: " + "x" * 40_000), 200),
        (post("/v3/kv/range", KEY, "Grpc-Timeout: 1n"), 504),
        (post("/v3/kv/range", b"{}"), 400),
        (post("/v3/kv/compaction", b'{"revision": 1000000}'), 400),
        (post("/v3/lease/revoke", b'{"ID": 404}'), 404),
        (post("/v3/maintenance/transfer-leadership", b'{"targetID": 1}'), 412),
        (post("/v3/lease/keepalive", b'{"ID": 404}', version="1.0"), 200),
    ],
    ids=lambda value: str(value)[:40],
)
def test_http_1(both, sent, status):
    ours, theirs = (exchange(node, sent) for node in both)
    assert ours[0] == status
    assert comparable(ours) == comparable(theirs)


def test_a_watch_over_http_1_ends_at_its_deadline(both):
    sent = post("/v3/watch", b'{"create_request": %b}' % KEY, "Grpc-Timeout: 1S", version="1.0")
    ours = exchange(both[0], sent)
    assert (ours[0], ours[1][-1]["error"]["http_code"]) == (200, 504)
    # On a busy machine, etcd sometimes reports the same deadline with status 500.
    assert comparable(ours) in (comparable(exchange(both[1], sent)) for _ in range(10))
