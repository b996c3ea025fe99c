"""A client's connection. It moves on from a member that is silent, or reaches no leader."""

from __future__ import annotations

import asyncio
from collections.abc import Sequence
from contextlib import closing
from itertools import cycle

from impl.runtime.network.connection import BadPeer, Connection
from impl.runtime.network.endpoints import Endpoints
from impl.runtime.network.frames import Answer, Cancel, Frame, Hello, Query, Submit
from impl.runtime.system.present import system

_PING = 0.25
_SILENCE = 3.0
"""Seconds after which a member counts as gone."""
_PAUSE = 0.05
"""Seconds between two attempts."""
_NO_HELLO = "is this a port for clients, and does it trust the certificate in tls=?"


class Link:
    """`keep_connected` must run while it is used."""

    def __init__(self, addresses: Sequence[str], cluster: str, endpoints: Endpoints) -> None:
        self.problems = dict.fromkeys(addresses, "no answer yet")
        self._cluster = cluster
        self._endpoints = endpoints
        self._connection: Connection | None = None
        self._is_up = asyncio.Event()
        self._calls: dict[int, asyncio.Future[Answer | None]] = {}

    @property
    def is_up(self) -> bool:
        """Whether a member serves this client."""
        return self._connection is not None

    async def wait_connected(self) -> None:
        """Return when `ask` has a member to send to."""
        while self._connection is None or self._connection.is_full:
            await (self._is_up.wait() if self._connection is None else asyncio.sleep(_PAUSE))

    async def ask(self, request: Submit | Query) -> Answer | None:
        """The member's answer; None if the connection has ended before it."""
        connection = self._connection
        assert connection is not None, "the caller has waited for it"
        answer: asyncio.Future[Answer | None] = asyncio.get_running_loop().create_future()
        self._calls[request.call] = answer
        connection.send(request)
        try:
            return await answer
        except asyncio.CancelledError:
            connection.send(Cancel(request.call))
            raise
        finally:
            del self._calls[request.call]

    async def keep_connected(self) -> None:
        """Try the members in turn. Each client begins with a random one."""
        addresses = list(self.problems)
        system().random.shuffle(addresses)
        for address in cycle(addresses):
            try:
                await self._use(address)
            except OSError as error:
                self.problems[address] = str(error) or "no answer in time"
            await asyncio.sleep(_PAUSE)

    async def _use(self, address: str) -> None:
        with closing(await self._endpoints.dial(address, _SILENCE)) as connection:
            connection.send(Hello(self._cluster))
            try:
                hello = await connection.receive(Hello, _SILENCE)
            except ConnectionError as error:
                raise ConnectionError(f"{error} ({_NO_HELLO})") from error
            if hello.cluster != self._cluster:
                raise BadPeer(f"its cluster is {hello.cluster!r:.80}, not {self._cluster!r}")
            if hello.trouble:
                raise ConnectionError(hello.trouble)
            connection.trust()
            self.problems[address] = "connected"
            self._connection = connection
            self._is_up.set()
            pinging = asyncio.create_task(_keep_pinging(connection))
            try:
                await connection.serve(self._handle)
            finally:
                pinging.cancel()
                self._disconnect()

    def _handle(self, frame: Frame) -> None:
        if not isinstance(frame, Answer):
            raise BadPeer(f"unexpected frame {type(frame).__name__}")
        answer = self._calls.get(frame.call)
        if answer is not None and not answer.done():
            answer.set_result(frame)

    def _disconnect(self) -> None:
        self._connection = None
        self._is_up.clear()
        for answer in self._calls.values():
            if not answer.done():
                answer.set_result(None)


async def _keep_pinging(connection: Connection) -> None:
    while not connection.trouble and connection.silence * _PING < _SILENCE:
        connection.ping()
        await asyncio.sleep(_PING)
    connection.close(ConnectionError(connection.trouble or "it does not answer pings"))
