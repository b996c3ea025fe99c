"""A member for `ionian run raft --real`: a whole server, with a gRPC client beside it that takes
the run's calls.

The client also watches all keys, and appends each event to a file. After a kill, it continues at
the next revision. Further clients take locks by lease; see `leased_locks.py`.
"""

import asyncio
import json
import sys
from contextlib import ExitStack
from pathlib import Path

import grpc

from ionian import ReplicaError
from ionian.service.etcd.api import messages as pb
from ionian.service.etcd.services.member import Limits
from ionian.service.etcd.services.urls import Url
from ionian.service.etcd.start import identity
from ionian.service.etcd.start.flags import Config, Peers
from ionian.service.etcd.start.server import serve
from ionian.service.replica.testing.node_process import Answer, Call, _say
from ionian.service.replica.testing.ports import reserve_address
from tests.service.etcd.leased_locks import LOCKS, Contender

IS_SERIALIZABLE = False


class Client:
    def __init__(self, channel, member, events):
        self.channel = channel
        self.member = member
        self.events = events
        self.watched = 1

    async def kv(self, name, request, timeout):
        call = self.channel.unary_unary(f"/etcdserverpb.KV/{name}")
        return getattr(pb, f"{name}Response").FromString(
            await call(request.SerializeToString(), timeout=timeout)
        )

    async def execute(self, call):
        key = f"key/{call.key}".encode()
        values = [json.dumps(value).encode() for value in call.arguments]
        if call.name == "read":
            found = await self.kv(
                "Range", pb.RangeRequest(key=key, serializable=IS_SERIALIZABLE), call.timeout
            )
            return json.loads(found.kvs[0].value) if found.kvs else None
        if call.name == "counts":
            found = await self.kv(
                "Range", pb.RangeRequest(key=b"call/", range_end=b"call0"), call.timeout
            )
            while self.watched < found.header.revision:
                await asyncio.sleep(0.01)
            return [(int(kv.key[5:]), kv.version) for kv in found.kvs]
        if call.name == "leader":
            return self.member.leader
        if call.name == "replace":
            return await self.member.replica.replace_member(*call.arguments, timeout=call.timeout)
        counted = {
            "request_put": {"key": b"call/%d" % call.number}
        }  # its version says how often the call was applied
        txn = pb.TxnRequest(
            success=[counted, {"request_put": {"key": key, "value": values[-1]}}], failure=[counted]
        )
        if call.name == "cas":
            txn.compare.add(
                key=key,
                **(
                    {"version": 0}
                    if call.arguments[0] is None
                    else {"target": "VALUE", "value": values[0]}
                ),
            )
        response = await self.kv("Txn", txn, call.timeout)
        return response.succeeded if call.name == "cas" else None

    async def answer(self, call):
        try:
            _say(Answer(call.number, "ok", await self.execute(call)))
        except (grpc.RpcError, ReplicaError) as error:
            _say(Answer(call.number, "unknown", str(error)))

    async def watch(self):
        with self.events.open("a+b", buffering=0) as file:
            lines = self.events.read_text().splitlines()
            self.watched = json.loads(lines[-1])[0] if lines else 1
            request = pb.WatchRequest(
                create_request={
                    "key": b"\0",
                    "range_end": b"\0",
                    "start_revision": self.watched + 1,
                }
            )
            async for data in self.channel.stream_stream("/etcdserverpb.Watch/Watch")(
                iter([request.SerializeToString()])
            ):
                response = pb.WatchResponse.FromString(data)
                assert not response.canceled
                events = [
                    (event.kv.mod_revision, event.kv.key.decode(), event.kv.value.decode())
                    for event in response.events
                ]
                file.write("".join(f"{json.dumps(event)}\n" for event in events).encode())
                self.watched = events[-1][0] if events else self.watched


async def main():
    options = json.loads(sys.argv[-1])
    folder = Path(options["folder"])
    members = {int(node): address for node, address in options["members"].items()}
    identity.store(identity.Identity(options["id"], "", members, options["join"]), folder)
    ports = ExitStack()
    url = Url.parse(f"http://{reserve_address(ports)}")
    limits = Limits(election_timeout=options["election_timeout"])
    peers = Peers(listen=options["listen"])
    config = Config(
        folder.name,
        folder,
        (url,),
        peers=peers,
        limits=limits,
        record=options["record"],
        snapshot_bytes=options["snapshot_bytes"],
    )
    loop = asyncio.get_running_loop()
    lines = asyncio.StreamReader()
    await loop.connect_read_pipe(lambda: asyncio.StreamReaderProtocol(lines), sys.stdin)
    ready = loop.create_future()
    async with (
        asyncio.TaskGroup() as tasks,
        grpc.aio.insecure_channel(url.address, [("grpc.enable_http_proxy", 0)]) as channel,
    ):
        tasks.create_task(serve(config, ready.set_result))
        _say(Answer(0, "ok"))  # a new member is ready only after the run has added it

        async def make_client():
            client = Client(channel, await ready, folder.with_suffix(".events"))
            tasks.create_task(client.watch())
            for lock in LOCKS:
                tasks.create_task(Contender(channel, lock, folder.with_suffix(".locks")).run())
            return client

        async def answer(call):
            await (await client).answer(call)

        client = tasks.create_task(make_client())
        async for line in lines:
            tasks.create_task(answer(Call(**json.loads(line))))
        sys.exit()
