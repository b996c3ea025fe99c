"""Bounds what the clients of a member can make it hold: calls, and parts of requests."""

import asyncio

from starlette.types import Receive

from ionian.service.etcd.api.errors import CallError, Code, Error, EtcdError
from ionian.service.etcd.services.member import Limits

_OVERHEAD_BYTES = 512 << 10
"""As in etcd, a request that is too large by up to this much gets etcd's error, not gRPC's."""


def client_left() -> CallError:
    """Ends a call that nobody waits for."""
    return CallError(Code.CANCELLED, "ionian: the client has left")


class Quotas:
    """The quotas that all ports share. Use it in `with` around each call."""

    def __init__(self, limits: Limits) -> None:
        self.limits = limits
        self.largest_message = limits.request_bytes + _OVERHEAD_BYTES
        self.calls = 0
        self.unfinished_bytes = 0

    def __enter__(self) -> None:
        if self.calls >= self.limits.calls:
            raise EtcdError(Error.TOO_MANY_REQUESTS)
        self.calls += 1

    def __exit__(self, *_: object) -> None:
        self.calls -= 1


class Body:
    """The bytes that a client sends within one call."""

    __slots__ = ("_quotas", "_receive", "data", "has_ended")

    def __init__(self, room: Quotas, receive: Receive) -> None:
        self.data = bytearray()
        self.has_ended = False
        self._quotas = room
        self._receive = receive

    async def read(self) -> None:
        """Append the next bytes to `data`. A stream may be silent for any time between messages."""
        event = await self._receive()
        if event["type"] != "http.request":
            raise client_left()
        self.data += event.get("body", b"")
        self.has_ended = not event.get("more_body")

    async def fill(self, size: int) -> None:
        """Keep reading within a message, until `data` has a size or the body ends."""
        room = self._quotas
        seconds = room.limits.patience
        counted = 0
        try:
            async with asyncio.timeout(seconds):
                while len(self.data) < size and not self.has_ended:
                    room.unfinished_bytes += len(self.data) - counted
                    counted = len(self.data)
                    if room.unfinished_bytes > room.limits.unfinished_bytes:
                        raise EtcdError(Error.TOO_MANY_REQUESTS)
                    await self.read()
        except TimeoutError:
            text = f"ionian: the request did not arrive within {seconds:g} s"
            raise CallError(Code.DEADLINE_EXCEEDED, text) from None
        finally:
            room.unfinished_bytes -= counted


async def until_client_leaves(receive: Receive) -> None:
    """Call this after the end of the body."""
    while (await receive())["type"] != "http.disconnect":
        pass
