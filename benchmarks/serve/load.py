"""The clients of the benchmark, the same for both servers: h2load for rates, else grpcio."""

import asyncio
import re
import subprocess
import tempfile
import time
from collections.abc import Awaitable
from contextlib import suppress
from typing import Self

import grpc

from benchmarks.page import BenchmarkError
from benchmarks.serve.clusters import PATIENCE, Node
from ionian.service.etcd.api import messages as pb

NO_H2LOAD = "h2load is missing; on Debian: apt-get install nghttp2-client"
VALUE = bytes(range(256))
_KEYS = 1000
_PUTS_IN_TXN = 125
_OPTIONS = [
    ("grpc.enable_http_proxy", 0),
    ("grpc.max_receive_message_length", -1),
    ("grpc.use_local_subchannel_pool", 1),
]


def key(number: int) -> bytes:
    """A key of 16 bytes. Neighbours in number are far apart in order."""
    return b"%016x" % (number * 0x9E3779B97F4A7C15 % 2**64)


class Client:
    """One connection to one member."""

    def __init__(self, address: str) -> None:
        self._channel = grpc.aio.insecure_channel(address, _OPTIONS)
        self._put, self._range, self._txn, self._delete, self._compact = (
            self._channel.unary_unary(f"/etcdserverpb.KV/{name}")
            for name in ("Put", "Range", "Txn", "DeleteRange", "Compact")
        )

    async def __aenter__(self) -> Self:
        await self._channel.channel_ready()
        return self

    async def __aexit__(self, *_: object) -> None:
        await self._channel.close()

    def put(self, number: int, timeout: float | None = None) -> Awaitable[bytes]:
        """Write one of a thousand keys."""
        request = pb.PutRequest(key=key(number % _KEYS), value=VALUE)
        return self._put(request.SerializeToString(), timeout=timeout)

    async def fill(self, keys: int = _KEYS) -> float:
        """Write this many keys. Returns the seconds of the slowest transaction."""
        starts = iter(range(0, keys, _PUTS_IN_TXN))
        slowest = 0.0

        async def work() -> None:
            nonlocal slowest
            for start in starts:
                numbers = range(start, min(start + _PUTS_IN_TXN, keys))
                puts = [{"request_put": {"key": key(n), "value": VALUE}} for n in numbers]
                began = time.monotonic()
                await self._txn(pb.TxnRequest(success=puts).SerializeToString())
                slowest = max(slowest, time.monotonic() - began)

        await asyncio.gather(*(work() for _ in range(4)))
        return slowest

    async def count(self) -> pb.RangeResponse:
        """The number of all keys, and the revision."""
        request = pb.RangeRequest(key=b"\0", range_end=b"\0", count_only=True)
        deadline = time.monotonic() + PATIENCE
        while True:
            try:
                return pb.RangeResponse.FromString(await self._range(request.SerializeToString()))
            except grpc.RpcError:
                if time.monotonic() > deadline:
                    raise

    async def empty(self) -> None:
        """Read all keys in one call, delete them in one, and compact. Each may time out."""
        with suppress(grpc.RpcError):
            await self._range(pb.RangeRequest(key=b"\0", range_end=b"\0").SerializeToString())
        request = pb.DeleteRangeRequest(key=b"\0", range_end=b"\0")
        with suppress(grpc.RpcError):
            await self._delete(request.SerializeToString())
        revision = (await self.count()).header.revision
        with suppress(grpc.RpcError):
            await self._compact(pb.CompactionRequest(revision=revision).SerializeToString())

    async def until_written(self) -> None:
        """Begin a write every 20 ms, until one succeeds. A server may lose or hold back others."""
        written = asyncio.Event()

        async def attempt() -> None:
            with suppress(grpc.RpcError):
                await self.put(0, timeout=1)
                written.set()

        async with asyncio.timeout(PATIENCE), asyncio.TaskGroup() as attempts:
            tasks = []
            while not written.is_set():
                tasks.append(attempts.create_task(attempt()))
                with suppress(TimeoutError):
                    await asyncio.wait_for(written.wait(), 0.02)
            for task in tasks:
                task.cancel()


def rate(node: Node, kind: str, outstanding: int, calls: int) -> float:
    """The "writes" or linearizable "reads" of one key in a second, on one connection."""
    method = "Put" if kind == "writes" else "Range"
    request = pb.PutRequest(value=VALUE) if kind == "writes" else pb.RangeRequest()
    request.key = key(0)
    before = _successes(node, method)
    with tempfile.NamedTemporaryFile(buffering=0) as body:
        body.write(request.ByteSize().to_bytes(5) + request.SerializeToString())
        command = [
            *("h2load", f"-n{calls}", f"-m{outstanding}", "-d", body.name),
            *("-H", "content-type: application/grpc", "-H", "te: trailers"),
            f"http://{node.client}/etcdserverpb.KV/{method}",
        ]
        report = subprocess.check_output(command, text=True, timeout=PATIENCE)
    # h2load sees only the status of HTTP, which is 200 for a failed call, too.
    succeeded = _successes(node, method) - before
    if succeeded != calls:
        raise BenchmarkError(f"only {succeeded:.0f} of {calls} {kind} have succeeded")
    return float(re.search(r"([\d.]+) req/s", report)[1])


def _successes(node: Node, method: str) -> float:
    return node.metric("grpc_server_handled_total", grpc_method=method, grpc_code="OK")
