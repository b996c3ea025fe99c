"""The service Lease. A renewal is a command, so no leader can end a lease that was renewed."""

import asyncio
import math
import secrets
import time
from collections.abc import AsyncIterator, Awaitable, Callable
from functools import partial

from ionian.service.etcd.api import messages as pb
from ionian.service.etcd.api.errors import Error, EtcdError
from ionian.service.etcd.api.long_responses import Listed, Response, checked_size, completed
from ionian.service.etcd.services.member import Member
from ionian.service.etcd.services.task_helpers import forever, race
from ionian.service.etcd.store import commands
from ionian.service.etcd.store.incremental import copying_effort, paced, sorted_in_runs
from ionian.service.etcd.store.store import Store
from ionian.service.replica.machine.long_work import Answer, Copy, LongWork

_MAX_TTL = 9_000_000_000
_RENEWALS_AT_ONCE = 256
"""Concurrent renewals per stream. A client renews all its leases on one, so they share fsyncs."""


class Leases:
    """The calls for leases."""

    def __init__(self, member: Member) -> None:
        self._member = member

    async def grant(self, request: pb.LeaseGrantRequest) -> bytes:
        """LeaseGrant. As in etcd, a lease lasts at least one and a half election timeouts."""
        member = self._member
        await member.check_space(1)
        if request.TTL > _MAX_TTL:
            raise EtcdError(Error.TTL_TOO_LARGE)
        ttl = max(request.TTL, math.ceil(1.5 * member.limits.election_timeout))
        lease = request.ID or secrets.randbelow(2**63 - 1) + 1
        return await member.submit(commands.Grant(lease, ttl, time.time()))

    async def revoke(self, request: pb.LeaseId) -> bytes:
        """LeaseRevoke."""
        return await self._member.submit(commands.Revoke(request.ID))

    async def keep_alive(
        self, requests: AsyncIterator[pb.LeaseId], send: Callable[[bytes], Awaitable[None]]
    ) -> None:
        """LeaseKeepAlive. The answers keep the order of the requests."""
        renewals = asyncio.Queue[asyncio.Task[bytes] | None]()
        room = asyncio.Semaphore(_RENEWALS_AT_ONCE)

        async def take() -> None:
            async for request in requests:
                await room.acquire()
                renewal = self._member.submit(commands.Renew(request.ID, time.time()))
                renewals.put_nowait(asyncio.create_task(renewal))
            renewals.put_nowait(None)
            await forever()

        async def answer() -> None:
            while renewal := await renewals.get():
                await send(await renewal)
                room.release()

        try:
            await race(take(), answer())
        finally:
            while not renewals.empty():
                if (renewal := renewals.get_nowait()) and not renewal.cancel():
                    renewal.exception()  # nobody else will ask for it

    async def time_to_live(self, request: pb.LeaseTimeToLiveRequest) -> Response:
        """LeaseTimeToLive."""
        return await self._member.replica.read(partial(_time_to_live, request))

    async def list(self, _: pb.Empty) -> bytes:
        """LeaseLeases."""
        return await self._member.replica.read(_list)


def _time_to_live(request: pb.LeaseTimeToLiveRequest, store: Store) -> Answer[Response]:
    response = pb.LeaseTimeToLiveResponse(header=store.header(), ID=request.ID, TTL=-1)
    keys: set[bytes] = set()
    if lease := store.leases.by_id.get(request.ID):
        response.TTL = store.leases.remaining(lease, time.time())
        response.grantedTTL = lease.ttl
        keys = lease.keys if request.keys else keys

    def answer() -> Copy[Response]:
        listed = Listed(response, "keys", sorted_in_runs(keys))
        return Copy(completed(response, [listed], checked_size(listed)))

    return paced(copying_effort(len(keys), keys), answer)


def _list(store: Store) -> bytes | LongWork[bytes]:
    def answer() -> bytes:
        leases = [pb.LeaseId(ID=lease) for lease in store.leases.by_id]
        return pb.LeaseLeasesResponse(header=store.header(), leases=leases).SerializeToString()

    return paced(len(store.leases.by_id), answer)
