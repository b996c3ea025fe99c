"""Clients for the tests.

Their messages are those of the package aetcd, so they cross-check Ionian's own.
"""

import os
import queue
import shutil
import subprocess
from functools import partial

# Other tests fork this process, and read what their children print.
os.environ.setdefault("GRPC_ENABLE_FORK_SUPPORT", "0")
os.environ.setdefault("GRPC_VERBOSITY", "NONE")

import grpc
import pytest
from aetcd.rpc import rpc_pb2 as pb

from benchmarks.serve.clusters import NO_ETCD, PATIENCE, environment

needs_etcd = pytest.mark.skipif(
    not (shutil.which("etcd") and shutil.which("etcdctl")), reason=NO_ETCD
)

METHODS = {
    method.name: method
    for service in pb.DESCRIPTOR.services_by_name.values()
    for method in service.methods
}
OPTIONS = [
    ("grpc.enable_http_proxy", 0),
    ("grpc.max_receive_message_length", -1),
    ("grpc.use_local_subchannel_pool", 1),
]
EVERYTHING = {"key": b"\0", "range_end": b"\0"}


class Client:
    """`client.Put(key=b"a")` calls a method."""

    def __init__(self, address, credentials=None, options=()):
        connect = (
            grpc.insecure_channel
            if credentials is None
            else partial(grpc.secure_channel, credentials=credentials)
        )
        self.channel = connect(address, options=[*OPTIONS, *options])

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.channel.close()

    def stub(self, name):
        method = METHODS[name]
        kind = (
            self.channel.stream_stream
            if name in ("Watch", "LeaseKeepAlive")
            else self.channel.unary_unary
        )
        if name == "Snapshot":
            kind = self.channel.unary_stream
        path = f"/{method.containing_service.full_name}/{name}"
        decode = partial(self.decode, getattr(pb, method.output_type.name))
        return kind(path, lambda request: request.SerializeToString(), decode)

    def decode(self, kind, data):
        return kind.FromString(data)

    def __getattr__(self, name):
        def call(metadata=(), **fields):
            return self.stub(name)(
                getattr(pb, METHODS[name].input_type.name)(**fields),
                timeout=PATIENCE,
                metadata=metadata,
            )

        return call

    def renew(self, *leases):
        return list(
            self.stub("LeaseKeepAlive")(
                (pb.LeaseKeepAliveRequest(ID=lease) for lease in leases), timeout=PATIENCE
            )
        )


class Watch:
    """A stream of Watch."""

    def __init__(self, client, metadata=()):
        self.requests = queue.SimpleQueue()
        self.responses = client.stub("Watch")(
            iter(self.requests.get, None), timeout=PATIENCE, metadata=metadata
        )

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.responses.cancel()
        self.requests.put(None)

    def send(self, **fields):
        self.requests.put(pb.WatchRequest(**fields))

    def create(self, **fields):
        self.send(create_request=fields)
        return self.next()

    def next(self):
        return next(self.responses)

    def events(self, count):
        found = []
        while len(found) < count:
            response = self.next()
            assert not response.canceled
            found += response.events
        return found


def refusal(call, *arguments, **fields):
    """The code and the text of a call's error."""
    with pytest.raises(grpc.RpcError) as raised:
        call(*arguments, **fields)
    return raised.value.code().name, raised.value.details()


def start_etcdctl(endpoints, *words):
    command = [
        "etcdctl",
        f"--endpoints={endpoints}",
        "--dial-timeout=60s",
        "--command-timeout=60s",
        *words,
    ]
    return subprocess.Popen(
        command,
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        env=environment(),
    )


def etcdctl(endpoints, *words, typed="", status=0):
    with start_etcdctl(endpoints, *words) as process:
        try:
            output, _ = process.communicate(typed, timeout=PATIENCE)
        finally:
            process.kill()
    assert process.returncode == status, output
    return output
