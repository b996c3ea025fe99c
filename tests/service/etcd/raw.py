"""Clients that send exactly what a test says, and a member with limits of its choice."""

import socket
import struct
import sys
from contextlib import contextmanager, suppress

from h2 import events
from h2.config import H2Configuration
from h2.connection import H2Connection

from benchmarks.serve.clusters import PATIENCE, Cluster, until
from tests.service.etcd.clients import pb

CALLS = "ionian_open_calls"
WATCHERS = "etcd_debugging_mvcc_watcher_total"
UNFINISHED = "ionian_unfinished_request_bytes"
PUT = pb.PutRequest(key=b"a").SerializeToString()
WATCH = pb.WatchRequest(create_request={"key": b"a"}).SerializeToString()
UNCHECKED = H2Configuration(
    header_encoding="ascii", validate_outbound_headers=False, normalize_outbound_headers=False
)


@contextmanager
def member(root, tls=(), prelude="pass", **limits):
    program = (
        f"{prelude}; from functools import partial; from ionian.service.etcd.start import flags; "
        f"flags.Limits = partial(flags.Limits, **{limits}); "
        "from ionian.__main__ import main; main()"
    )
    with Cluster((sys.executable, "-c", program, "serve"), root, 0, *tls) as cluster:
        node = cluster.add()
        scheme = "https" if tls else "http"
        cluster.start(node, f"--listen-client-urls={scheme}://{node.client}", "--insecure")
        until(node.is_healthy)
        yield node
        node.process.terminate()
        assert node.process.wait(PATIENCE) == 0
        log = node.log.read_text()
        assert "Traceback" not in log


def connect(node):
    return socket.create_connection(tuple(node.client.split(":")), PATIENCE)


def watch_by_json(connection):
    body = b'{"create_request": {"key": "Yg=="}}'
    head = b"POST /v3/watch HTTP/1.1\r\nHost: member\r\nContent-Length: %d\r\n\r\n"
    connection.sendall(head % len(body) + body)
    return connection


def chunks(connection):
    with suppress(ConnectionResetError):
        while data := connection.recv(1 << 16):
            yield data


def until_closed(connection):
    return b"".join(chunks(connection))


def framed(message, is_compressed=False):
    return struct.pack(">?I", is_compressed, len(message)) + message


class Call:
    """One call on a connection of its own. Unlike grpcio, it does nothing by itself."""

    def __init__(self, node, method, changed=(), **headers):
        self.socket = connect(node)
        self.h2 = H2Connection(UNCHECKED)
        self.h2.initiate_connection()
        usual = {
            ":method": "POST",
            ":scheme": "http",
            ":authority": node.client,
            ":path": f"/etcdserverpb.{method}",
            "content-type": "application/grpc",
            "te": "trailers",
        }
        own = {f"grpc-{name}": value for name, value in headers.items()}
        fields = usual | own | dict(changed)
        self.headers = [(name, value) for name, value in fields.items() if value is not None]
        self.events = (
            event for data in chunks(self.socket) for event in self.h2.receive_data(data)
        )
        self.h2.send_headers(1, self.headers)
        self.send(b"")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.socket.close()

    def send(self, data, *, ends=False, frame_bytes=16_000):
        for start in range(0, len(data), frame_bytes):
            self.h2.send_data(1, data[start : start + frame_bytes])
        if ends:
            self.h2.end_stream(1)
        self.socket.sendall(self.h2.data_to_send())

    def another(self, method, body, *, ends=True):
        """Queues a further call, and returns its stream."""
        stream = self.h2.get_next_available_stream_id()
        self.h2.send_headers(
            stream, list((dict(self.headers) | {":path": f"/etcdserverpb.{method}"}).items())
        )
        for start in range(0, len(body), 16_000):
            self.h2.send_data(stream, body[start : start + 16_000])
        if ends:
            self.h2.end_stream(stream)
        return stream

    def next(self, kind):
        return next(event for event in self.events if isinstance(event, kind))

    def status(self, stream=1):
        """Its code and its text; None if the call was dropped."""
        for event in self.events:
            if getattr(event, "stream_id", stream) != stream:
                continue
            headers = dict(getattr(event, "headers", ()))
            if "grpc-status" in headers:
                return f"{headers['grpc-status']} {headers['grpc-message'] or 'OK'}"
            if isinstance(
                event, events.StreamReset | events.StreamEnded | events.ConnectionTerminated
            ):
                return None
        return None
