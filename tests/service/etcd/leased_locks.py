"""Clients that take locks by lease while members fail, and an oracle that checks what they saw.

An answered grant or renewal is a promise: the lease lives for its TTL from the moment at which the
request was sent. Nobody revokes a lease here, so any sign of its end before that breaks the
promise. All processes read one monotonic clock. A promise is timed before its call and a sign after
it, so a pause or a busy machine can hide a fault, but cannot feign one.
"""

import asyncio
import random
from collections import defaultdict
from contextlib import suppress
from dataclasses import dataclass
from time import monotonic

import grpc
from msgspec import Struct, json

from ionian.service.etcd.api import messages as pb

LOCKS = ("lock/a", "lock/b")
TTL = 1


class Promised(Struct, tag=True):
    lease: int
    until: float
    is_renewal: bool


class Ended(Struct, tag=True):
    lease: int
    time: float


class Acquired(Struct, tag=True):
    lease: int
    time: float
    lock: str
    revision: int


class Free(Struct, tag=True):
    time: float
    lock: str
    revision: int


class Contender:
    """Takes a lock again and again, and keeps it until it pauses for too long."""

    def __init__(self, channel, lock, file):
        self.channel = channel
        self.lock = lock
        self.file = file

    def note(self, fact):
        with self.file.open("ab", buffering=0) as file:
            file.write(json.encode(fact) + b"\n")

    async def call(self, path, request, response):
        call = self.channel.unary_unary(f"/etcdserverpb.{path}")
        return response.FromString(await call(request.SerializeToString()))

    async def run(self):
        while True:
            with suppress(grpc.RpcError):
                if lease := await self.acquire():
                    await self.hold(lease)
            await asyncio.sleep(random.uniform(0.05, 0.2))

    async def acquire(self):
        key = self.lock.encode()
        found = await self.call("KV/Range", pb.RangeRequest(key=key), pb.RangeResponse)
        if found.count:
            return None
        self.note(Free(monotonic(), self.lock, found.header.revision))
        sent = monotonic()
        lease = await self.call("Lease/LeaseGrant", pb.LeaseGrantRequest(TTL=TTL), pb.LeaseResponse)
        self.note(Promised(lease.ID, sent + lease.TTL, is_renewal=False))
        request = pb.TxnRequest(
            compare=[{"key": key, "target": "CREATE", "create_revision": 0}],
            success=[{"request_put": {"key": key, "lease": lease.ID}}],
        )
        response = await self.call("KV/Txn", request, pb.TxnResponse)
        if not response.succeeded:
            return None
        self.note(Acquired(lease.ID, monotonic(), self.lock, response.header.revision))
        return lease.ID

    async def hold(self, lease):
        while True:
            await asyncio.sleep(random.uniform(0.3, 1.5) * TTL)  # some renewals race the expiry
            sent = monotonic()
            answer = await self.call("Lease/LeaseKeepAlive", pb.LeaseId(ID=lease), pb.LeaseResponse)
            if not answer.TTL:
                self.note(Ended(lease, monotonic()))
                return
            self.note(Promised(lease, sent + answer.TTL, is_renewal=True))


@dataclass
class Checked:
    """How much the oracle has seen."""

    leases: int
    renewals: int
    expiries: int
    successions: int
    margin: float | None
    """The least seconds from the end of a promise to a sign. A smaller error would be missed."""


def check_leases(root):
    """Fail if a lease has ended early, or a lock had a second holder within a promise."""
    facts = defaultdict(list)
    for file in root.glob("*.locks"):
        for fact in json.Decoder(Promised | Ended | Acquired | Free).decode_lines(
            file.read_bytes()
        ):
            facts[type(fact)].append(fact)
    promises = sorted(facts[Promised], key=lambda promise: promise.until)
    until = {promise.lease: promise.until for promise in promises}
    ends = facts[Ended]
    holders = {}
    successions = 0
    for fact in sorted(facts[Acquired] + facts[Free], key=lambda fact: fact.revision):
        if fact.lock in holders:
            ends.append(Ended(holders[fact.lock], fact.time))
        if isinstance(fact, Acquired):
            successions += fact.lock in holders
            holders[fact.lock] = fact.lease
    for end in ends:
        early = until[end.lease] - end.time
        assert early <= 0, f"lease {end.lease:x} has ended at least {early:.3f} s early"
    margins = [end.time - until[end.lease] for end in ends]
    renewals = sum(promise.is_renewal for promise in promises)
    return Checked(
        len(until),
        renewals,
        len({end.lease for end in ends}),
        successions,
        min(margins, default=None),
    )
