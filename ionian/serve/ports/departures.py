"""Tells an application that a client of HTTP/1 has left, as ASGI promises.

h2corn does not read such a connection while it answers. So a watch by JSON would keep its watcher
and its connection until the next events, which may never come. The system knows better.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable
from contextlib import suppress
from dataclasses import dataclass, field
from time import thread_time

import psutil
from starlette.types import ASGIApp, Message, Receive, Scope, Send

_PAUSE = 1.0
"""The least seconds between two looks at the connections."""
_SHARE = 0.02
"""Of one processor. With many connections, the pauses grow."""
_MISSES = 3
"""One list may skip a connection while others come and go."""


@dataclass(eq=False)
class _Client:
    address: tuple[str, int]
    misses: int = 0
    has_left: asyncio.Event = field(default_factory=asyncio.Event)


class Departures:
    """Wraps the application of one port. `run` must run beside it."""

    def __init__(self, application: ASGIApp, port: int) -> None:
        self._application = application
        self._port = port
        self._awaited: set[_Client] = set()
        self._pause = _PAUSE

    def __call__(self, scope: Scope, receive: Receive, send: Send) -> Awaitable[None]:
        """Serve one request."""
        if scope["http_version"] != "2":
            receive = self._noticing(_Client(scope["client"]), receive)
        return self._application(scope, receive, send)

    def _noticing(self, client: _Client, receive: Receive) -> Receive:
        has_more = True

        async def receive_or_notice() -> Message:
            nonlocal has_more
            if has_more:
                event = await receive()
                has_more = event.get("more_body", False)
                return event
            self._awaited.add(client)
            try:
                await client.has_left.wait()
            finally:
                self._awaited.discard(client)
            return {"type": "http.disconnect"}

        return receive_or_notice

    async def run(self) -> None:
        """Look for the clients that the application waits for, for ever."""
        while True:
            await asyncio.sleep(self._pause)
            if clients := list(self._awaited):
                with suppress(OSError, psutil.Error):
                    await self._look_for(clients)

    async def _look_for(self, clients: list[_Client]) -> None:
        states = await asyncio.to_thread(self._states)
        if not states:  # not even the port itself: this system does not tell
            return
        for client in clients:
            state = states.get(client.address)
            client.misses = client.misses + 1 if state is None else 0
            if state == psutil.CONN_CLOSE_WAIT or client.misses >= _MISSES:
                client.has_left.set()

    def _states(self) -> dict[object, str]:
        """Of the port's sockets, by the address of the other end."""
        began = thread_time()
        sockets = psutil.Process().net_connections("tcp")
        self._pause = max(_PAUSE, (thread_time() - began) / _SHARE)
        return {each.raddr: each.status for each in sockets if each.laddr.port == self._port}
