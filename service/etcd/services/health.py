"""gRPC's health service.

As in etcd, it does not ask for a majority. Clients send nothing to a member that is not serving,
and Kubernetes may restart it. But a member without a majority still answers serializable reads.
"""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import suppress

from ionian.service.etcd.api.errors import CallError, Code, invalid
from ionian.service.etcd.api.health import HealthCheckRequest, HealthCheckResponse, ServingStatus
from ionian.service.etcd.services.member import GLANCE, Member
from ionian.service.etcd.services.task_helpers import forever


class Health:
    """A member serves once it has caught up after its start, until it stops or is quarantined."""

    def __init__(self, member: Member) -> None:
        self._member = member

    async def check(self, request: HealthCheckRequest) -> bytes:
        """Check."""
        if request.service:
            raise CallError(Code.NOT_FOUND, "unknown service")
        return _response(self._status())

    def _status(self) -> ServingStatus:
        member = self._member
        is_out = member.is_stopping.is_set() or member.is_quarantined.is_set()
        serves = member.is_ready.is_set() and not is_out
        return ServingStatus.SERVING if serves else ServingStatus.NOT_SERVING

    async def watch(
        self, requests: AsyncIterator[HealthCheckRequest], send: Callable[[bytes], Awaitable[None]]
    ) -> None:
        """Watch."""
        member = self._member
        request = await anext(requests, None)
        if request is None or await anext(requests, None) is not None:
            raise invalid("a health watch takes one request")
        if request.service:
            await send(_response(ServingStatus.SERVICE_UNKNOWN))
            await forever()
        sent = None
        while not member.is_stopping.is_set():
            if (status := self._status()) != sent:
                sent = status
                await send(_response(status))
            with suppress(TimeoutError):
                async with asyncio.timeout(GLANCE):
                    await member.is_stopping.wait()
        await send(_response(ServingStatus.NOT_SERVING))


def _response(status: ServingStatus) -> bytes:
    return HealthCheckResponse(status=status).SerializeToString()
