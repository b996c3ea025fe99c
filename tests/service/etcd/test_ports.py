"""gRPC's own features, and each limit on clients. The member has small limits here."""

import ctypes
import gzip
import re
import shutil
import signal
import socket
import ssl
import struct
import subprocess
import sys
import time
import zlib
from contextlib import ExitStack

import pytest
from h2 import events
from h2.settings import SettingCodes

from benchmarks.serve.clusters import IONIAN, PATIENCE, Cluster, environment, until
from ionian.platforms import open_files
from ionian.service.etcd.ports import port
from ionian.service.etcd.ports.http.connection import PREFACE
from ionian.service.etcd.services.member import Limits
from ionian.service.etcd.services.urls import Url
from tests.service.etcd.clients import Client, Watch, grpc, pb, refusal
from tests.service.etcd.raw import (
    CALLS,
    PUT,
    UNFINISHED,
    WATCH,
    WATCHERS,
    Call,
    connect,
    framed,
    member,
    until_closed,
    watch_by_json,
)
from tests.service.etcd.test_api import post
from tests.service.etcd.test_kubernetes import ISOLATED

SERVING, NOT_SERVING = b"\x08\x01", b"\x08\x02"


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    root = tmp_path_factory.mktemp("small")
    with member(root, connections=10, calls=5, unfinished_bytes=40_000) as node:
        yield node


@pytest.fixture(scope="module")
def hasty(tmp_path_factory):
    with member(tmp_path_factory.mktemp("hasty"), patience=2, idle_seconds=3) as node:
        yield node


@pytest.mark.parametrize("compression", [grpc.Compression.Gzip, grpc.Compression.Deflate])
def test_compressed_requests(client, compression):
    value = compression.name.encode() * 100_000
    client.stub("Put")(pb.PutRequest(key=b"a", value=value), compression=compression)
    assert client.Range(key=b"a").kvs[0].value == value


@pytest.mark.parametrize(
    ("headers", "body", "status"),
    [
        ({}, framed(PUT), "0 OK"),
        ({"encoding": "gzip"}, framed(PUT), "0 OK"),
        ({"encoding": "gzip"}, framed(gzip.compress(PUT), True), "0 OK"),
        ({}, b"", "3 ionian: the call of Put has no request"),
        ({}, framed(PUT)[:3], "3 ionian: the request ends within a message"),
        ({}, framed(PUT)[:-1], "3 ionian: the request ends within a message"),
        ({}, b"\0\xff\xff\xff\xff", "8 grpc: received message larger than max"),
        ({"timeout": "soon"}, framed(PUT), "3 ionian: grpc-timeout must be"),
        ({"encoding": "snappy"}, framed(PUT, True), "12 ionian: compression by 'snappy' is not"),
        ({"encoding": "gzip"}, framed(PUT, True), "3 ionian: the request is not valid gzip"),
        ({"encoding": "deflate"}, framed(zlib.compress(PUT)[:-1], True), "3 ionian: the request"),
        ({"encoding": "deflate"}, framed(zlib.compress(bytes(3 << 20)), True), "8 grpc: received"),
    ],
    ids=lambda value: value[:20] if isinstance(value, str) else "",
)
def test_good_and_bad_messages_in_small_frames(node, headers, body, status):
    with Call(node, "KV/Put", **headers) as call:
        call.send(body, ends=True, frame_bytes=2 + len(body) // 20)
        assert call.status().startswith(status)


@pytest.mark.parametrize(("method", "body"), [("KV/Put", b""), ("Watch/Watch", framed(WATCH))])
def test_the_member_keeps_a_deadline(node, method, body):
    began = time.monotonic()
    with Call(node, method, timeout="200m") as call:
        call.send(body)
        assert call.status() == "4 context deadline exceeded"
        assert time.monotonic() - began > 0.15
        until(lambda: node.metric(CALLS) == node.metric(WATCHERS) == 0)


@pytest.mark.parametrize("ends", [False, True])
def test_a_cancelled_call_ends(node, ends):
    with Call(node, "Watch/Watch") as call:
        call.send(framed(WATCH), ends=ends)
        until(lambda: node.metric(WATCHERS) == 1)
        call.h2.reset_stream(1)
        call.send(b"")
        until(lambda: node.metric(CALLS) == node.metric(WATCHERS) == 0)


def test_cancellations_have_no_limit(node):
    until(lambda: node.metric(CALLS) == 0)
    with Call(node, "KV/Put") as call:
        until(lambda: node.metric(CALLS) == 1)
        for _ in range(1500):
            stream = call.h2.get_next_available_stream_id()
            call.h2.send_headers(stream, call.headers)
            call.h2.reset_stream(stream)
        call.send(framed(PUT), ends=True)
        assert call.status() == "0 OK"
    until(lambda: node.metric(CALLS) == 0)


@pytest.mark.slow
def test_an_ended_watch_needs_no_collector(tmp_path):
    """A full collection is rare, so cycles would add up to hundreds of megabytes."""
    count = "lambda *_: print('garbage', gc.collect(), flush=True)"
    prelude = f"import gc, signal; gc.disable(); signal.signal(signal.SIGUSR1, {count})"
    with member(tmp_path, prelude=prelude) as node:
        with Call(node, "Watch/Watch") as call:
            streams = [call.another("Watch/Watch", framed(WATCH), ends=False) for _ in range(200)]
            call.send(b"")
            until(lambda: node.metric(WATCHERS) == 200)
            for stream in streams[:100]:  # the others end with their connection
                call.h2.reset_stream(stream)
            call.send(b"")
            until(lambda: node.metric(WATCHERS) == 100)
        until(lambda: node.metric(CALLS) == 0)
        node.process.send_signal(signal.SIGUSR1)
        assert int(until(lambda: re.search(r"garbage (\d+)\n", node.log.read_text()))[1]) < 1000


def test_the_limit_on_calls(node, client):
    until(lambda: node.metric(CALLS) == 0)
    with ExitStack() as opened:
        for _ in range(5):
            opened.enter_context(Watch(client)).create(key=b"a")
        too_many = ("RESOURCE_EXHAUSTED", "etcdserver: too many requests")
        assert refusal(client.Range, key=b"a") == too_many
        assert post(node, "/v3/kv/range", b'{"key": "YQ=="}')[0] == 429
        assert node.is_healthy()
    until(lambda: node.metric(CALLS) == 0)
    client.Range(key=b"a")


def test_the_limit_on_unfinished_requests(node, client):
    body = framed(pb.PutRequest(key=b"a", value=bytes(35_000)).SerializeToString())
    with Call(node, "KV/Put") as first, Call(node, "KV/Put") as second:
        first.send(body[:30_000])
        until(lambda: node.metric(UNFINISHED) == 30_000)
        second.send(body[:30_000])
        assert second.status() == "8 etcdserver: too many requests"
        client.Put(key=b"small")
        first.send(body[30_000:], ends=True)
        assert first.status() == "0 OK"
    assert node.metric(UNFINISHED) == 0


def test_the_limit_on_connections(node):
    def ask(opened):
        connection = opened.enter_context(connect(node))
        connection.sendall(b"GET /livez HTTP/1.1\r\nHost: member\r\n\r\n")
        return connection

    with ExitStack() as opened:
        served = [ask(opened) for _ in range(10)]
        assert all(b"200 OK" in connection.recv(1000) for connection in served)
        waiting = ask(opened)
        waiting.settimeout(0.3)
        with pytest.raises(TimeoutError):
            waiting.recv(1000)
        served[0].close()
        waiting.settimeout(PATIENCE)
        assert b"200 OK" in waiting.recv(1000)


def test_clients_leave_descriptors_to_the_replica(monkeypatch, caplog):
    monkeypatch.setattr(open_files.resource, "getrlimit", lambda _: (1024, 1024))
    urls = [Url.parse("http://127.0.0.1:1"), Url.parse("https://127.0.0.1:2")]
    assert port.connections_per_port(Limits(), urls) == (1024 - 128) // 2
    assert "448 connections instead of 10,000" in caplog.text


@pytest.mark.parametrize(("size", "status"), [(65_536, 200), (65_537, 431), (3_000_000, 431)])
def test_the_limit_on_headers(node, size, status):
    head = b"GET /livez HTTP/1.1\r\nHost: member\r\n"
    large = (head + b"Connection: close\r\nX: ").ljust(size - 4, b"x") + b"\r\n\r\n"
    with connect(node) as connection:
        connection.sendall(head + b"\r\n" + large)
        assert re.findall(rb"HTTP/1.1 (\d+)", until_closed(connection)) == [b"200", b"%d" % status]


def test_large_headers_end_only_their_call(node):
    with Call(node, "KV/Put") as call:
        call.h2.send_headers(3, call.headers + 70 * [("x", "y" * 1000)], end_stream=True)
        call.send(b"")
        assert (":status", "431") in call.next(events.ResponseReceived).headers
        call.send(framed(PUT), ends=True)
        assert call.status() == "0 OK"


@pytest.mark.parametrize("cancels", [False, True])
def test_unread_requests_give_their_window_back(node, cancels):
    with Call(node, "KV/Put") as call:
        for _ in range(20):  # more than twice the window
            while call.h2.outbound_flow_control_window < 500_000:
                call.next(events.WindowUpdated)
            stream = call.another("KV/Unknown", bytes(500_000), ends=not cancels)
            if cancels:
                call.h2.reset_stream(stream)
            call.send(b"")
        call.send(framed(PUT), ends=True)
        assert call.status() == "0 OK"


def test_a_large_response_does_not_hold_back_a_small_one(hasty):
    with Client(hasty.client) as client, Call(hasty, "KV/Range") as call:
        client.Put(key=b"large", value=bytes(900_000))
        call.h2.update_settings({SettingCodes.INITIAL_WINDOW_SIZE: 1 << 20})
        call.send(framed(pb.RangeRequest(key=b"large").SerializeToString()), ends=True)
        call.next(events.ResponseReceived)
        small = call.another("KV/Put", framed(PUT))
        call.send(b"")
        call.next(events.ResponseReceived)
        call.h2.increment_flow_control_window(100_000)
        call.send(b"")
        assert call.next(events.StreamEnded | events.StreamReset).stream_id == small


@pytest.mark.parametrize(
    ("changed", "status"),
    [
        ({"content-type": None}, "0 OK"),
        ({"content-type": "text/plain", "origin": "https://page.example"}, None),
        ({":path": None}, None),
    ],
)
def test_which_requests_are_calls(node, changed, status):
    with Call(node, "KV/Put", changed) as call:
        call.send(framed(PUT), ends=True)
        assert call.status() == status


def test_a_client_that_has_closed_its_half_gets_its_response(node):
    with connect(node) as connection:
        connection.sendall(
            b'POST /v3/lease/keepalive HTTP/1.0\r\nContent-Length: 8\r\n\r\n{"ID":5}'
        )
        connection.shutdown(socket.SHUT_WR)
        assert b'"ID":"5"' in until_closed(connection)


@pytest.mark.slow
def test_a_stop_is_announced_and_calls_finish(tmp_path):
    with (
        member(tmp_path) as node,
        Call(node, "KV/Put") as idle,
        Call(node, "KV/Put") as unfinished,
        Client(node.client) as client,
    ):
        idle.send(framed(PUT), ends=True)
        assert idle.status() == "0 OK"
        health = client.channel.unary_stream("/grpc.health.v1.Health/Watch")(b"", timeout=PATIENCE)
        assert next(health) == SERVING
        node.process.terminate()
        goodbye = idle.next(events.ConnectionTerminated)
        unfinished.send(framed(PUT), ends=True)
        assert (goodbye.error_code, goodbye.last_stream_id) == (0, 1)
        assert next(health) == NOT_SERVING
        # h2 takes no frame after GOAWAY. These are the type, the flags and the stream of trailers.
        assert b"\1\5\0\0\0\1" in until_closed(unfinished.socket)
        node.process.wait(PATIENCE)


@pytest.mark.slow
def test_a_member_that_waits_for_its_majority(tmp_path):
    cluster = Cluster(IONIAN, tmp_path, 2)
    first, second = cluster.nodes
    with ExitStack() as opened, Client(first.client) as client:
        opened.push(cluster)
        cluster.start(first)
        until(first.status)
        with Call(first, "KV/Put") as call:
            call.send(framed(PUT), ends=True)
            until(lambda: first.metric(CALLS) == 1)
            call.h2.reset_stream(1)
            call.send(b"")
            until(lambda: first.metric(CALLS) == 0)
        assert first.metric("grpc_server_handled_total", grpc_code="Canceled") == 1
        assert client.channel.unary_unary("/grpc.health.v1.Health/Check")(b"") == NOT_SERVING
        health = client.channel.unary_stream("/grpc.health.v1.Health/Watch")(b"", timeout=PATIENCE)
        assert next(health) == NOT_SERVING
        cluster.start(second)
        assert next(health) == SERVING
        assert not client.Range(key=b"a").kvs


BOTH_FAMILIES = """
import socket, sys, pathlib
from benchmarks.serve.clusters import IONIAN, Cluster
urls = "http://0.0.0.0:1,http://[::]:2,http://0.0.0.0:3,http://[::]:3"
with Cluster(IONIAN, pathlib.Path(sys.argv[1]), 1, "--insecure", f"--listen-client-urls={urls}"):
    for host in ("127.0.0.1", "::1"):
        for port in (1, 2, 3):
            socket.create_connection((host, port)).close()
"""


@pytest.mark.slow
def test_a_wildcard_covers_both_families(tmp_path):
    probe = [*ISOLATED, "grep", "-q", "lo", "/proc/net/if_inet6"]
    if not shutil.which("unshare") or subprocess.call(probe):
        pytest.skip("it needs a network namespace of its own, with IPv6")
    command = [*ISOLATED, sys.executable, "-c", BOTH_FAMILIES, tmp_path]
    assert subprocess.call(command, env=environment(), timeout=PATIENCE) == 0


@pytest.mark.slow
def test_clients_that_stop_halfway_are_dropped(hasty):
    head = b"POST /v3/kv/put HTTP/1.1\r\nHost: member\r\nContent-Length: 2\r\n\r\n"
    with ExitStack() as opened:
        connections = []
        whole = head + b"{}"  # after it, the connection is only idle
        unwanted = head.replace(b"/v3/kv/put", b"/")
        for sent in (
            b"",
            b"PRI *",
            PREFACE,
            head[:30],
            head + b"{",
            whole,
            whole + head[:30],
            unwanted,
        ):
            connections.append(opened.enter_context(connect(hasty)))
            connections[-1].sendall(sent)
        silent = opened.enter_context(Call(hasty, "KV/Put"))
        halfway = opened.enter_context(Call(hasty, "Watch/Watch"))
        halfway.send(framed(WATCH)[:-1])
        torn = opened.enter_context(Call(hasty, "Watch/Watch"))
        torn.socket.sendall(b"\0\0\1\1\0\0\0\0\3\x83")  # headers without their end
        idle = opened.enter_context(Call(hasty, "KV/Put"))
        idle.send(framed(PUT), ends=True)
        assert torn.status() is None
        assert idle.next(events.ConnectionTerminated).error_code == 0
        assert halfway.status() == "4 ionian: the request did not arrive within 2 s"
        assert silent.status() != "0 OK"
        for connection in connections:
            assert b"200 OK" not in until_closed(connection)
        until(lambda: hasty.metric(CALLS) == hasty.metric(UNFINISHED) == 0)


@pytest.mark.slow
def test_an_unread_response_is_dropped_but_watchers_stay(hasty):
    with (
        Client(hasty.client) as client,
        Watch(client) as idle,
        Call(hasty, "Watch/Watch") as paused,
        watch_by_json(connect(hasty)),
    ):
        paused.send(framed(WATCH))
        idle.create(key=b"b")
        until(lambda: hasty.metric(WATCHERS) == 3)
        client.Put(key=b"a", value=bytes(100_000))  # beyond the window, which `Call` never renews
        with Call(hasty, "KV/Range") as unread:
            unread.send(framed(pb.RangeRequest(key=b"a").SerializeToString()), ends=True)
            assert unread.status() is None
        with connect(hasty) as unread:
            head = b"POST /v3/kv/range HTTP/1.1\r\nHost: member\r\nContent-Length: 14\r\n\r\n"
            unread.sendall(200 * (head + b'{"key":"YQ=="}'))
            time.sleep(4)
            assert until_closed(unread).count(b"200 OK") < 200
        assert hasty.metric(WATCHERS) == 3
        client.Put(key=b"b")
        assert idle.events(1)


@pytest.mark.slow
@pytest.mark.needs("linux")
@pytest.mark.parametrize("has_event", [False, True])
def test_a_client_whose_machine_has_vanished_is_dropped(hasty, has_event):
    until(lambda: hasty.metric(WATCHERS) == 0)
    with Call(hasty, "Watch/Watch") as call, watch_by_json(connect(hasty)) as by_json:
        call.send(framed(WATCH))
        until(lambda: hasty.metric(WATCHERS) == 2)
        time.sleep(0.3)  # for the last acknowledgement
        # With the filter "return 0", the test's own socket drops each packet without an answer.
        attach_filter = 26
        program = ctypes.create_string_buffer(struct.pack("HBBI", 6, 0, 0, 0))
        pointer = struct.pack("HP", 1, ctypes.addressof(program))
        for connection in (call.socket, by_json):
            connection.setsockopt(socket.SOL_SOCKET, attach_filter, pointer)
        if has_event:
            post(hasty, "/v3/kv/put", b'{"key": "YQ=="}')
        until(lambda: hasty.metric(WATCHERS) == 0)


CERTIFICATES = """
key='-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
openssl req -x509 $key -keyout own.key -out own.pem -subj /CN=a -addext subjectAltName=IP:127.0.0.1
openssl req $key -keyout bare.key -out bare.csr -subj /CN=b
openssl x509 -req -in bare.csr -CA own.pem -CAkey own.key -CAcreateserial -out bare.pem
"""
"""One is its own authority. The other has no extensions, and before OpenSSL 3.2 version 1."""


@pytest.fixture(scope="module")
def secure(tmp_path_factory):
    if not shutil.which("openssl"):
        pytest.skip("openssl is missing; on Debian: apt-get install openssl")
    root = tmp_path_factory.mktemp("secure")
    subprocess.run(["sh", "-ec", CERTIFICATES], cwd=root, check=True)
    tls = ("--cert-file=own.pem", "--key-file=own.key", "--trusted-ca-file=own.pem")
    with member(root, tls, connections=3, patience=5) as node:
        yield node


def connect_securely(node):
    root = node.log.parent
    context = ssl.create_default_context(cafile=root / "own.pem")
    context.load_cert_chain(root / "own.pem", root / "own.key")
    return context.wrap_socket(connect(node), server_hostname="127.0.0.1")


@pytest.mark.slow
@pytest.mark.parametrize("name", ["own", "bare"])
def test_certificates_as_openssl_makes_them(secure, name):
    files = [secure.log.with_name(file) for file in ("own.pem", f"{name}.key", f"{name}.pem")]
    credentials = grpc.ssl_channel_credentials(*(file.read_bytes() for file in files))
    value = bytes(range(251)) * 5000
    with Client(secure.client, credentials) as client:
        client.Put(key=b"a", value=value)
        assert client.Range(key=b"a").kvs[0].value == value


@pytest.mark.slow
def test_the_limits_hold_behind_tls(secure):
    with watch_by_json(connect_securely(secure)):
        until(lambda: secure.metric(WATCHERS) == 1)
        began = time.monotonic()
        with connect(secure) as silent, connect(secure), connect_securely(secure):
            assert time.monotonic() - began > 4, "the fourth waits until a silent one is dropped"
            assert until_closed(silent) == b""
        assert secure.metric(WATCHERS) == 1
    until(lambda: secure.metric(WATCHERS) == 0)
