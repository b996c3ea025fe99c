"""A client's connection. It fails over if its member is silent, lags, or cannot reach a leader.

A late answer does not prove a lag: `apply` may be slow on all members, or the call may wait for a
change. So the link then sends an empty read, and moves only if another member answers one first.
"""

import asyncio
import math
from collections import deque
from collections.abc import Sequence
from contextlib import closing, suppress
from itertools import count, cycle

from ionian.service.replica.network.connection import BadPeer, Connection
from ionian.service.replica.network.endpoints import Endpoints
from ionian.service.replica.network.frames import Answer, Cancel, Frame, Hello, Query, Submit
from ionian.service.replica.system.current import system

_PING = 0.25
_SILENCE = 3.0
"""Seconds after which a member counts as gone."""
_PAUSE = 0.05
"""Seconds between two attempts."""
_LAG = 1.0
"""Seconds that a call may take before its member is probed. The probe gets the same time."""
_NO_HELLO = "is this a port for clients, and does it trust the certificate in tls=?"


class Link:
    """The connection to the current member. `keep_connected` must run while it is in use."""

    def __init__(self, addresses: Sequence[str], cluster: str, endpoints: Endpoints) -> None:
        self.problems = dict.fromkeys(addresses, "no answer yet")
        self.call_numbers = count()
        self._addresses = deque(self.problems)
        """The next address to try comes first, and the current one last."""
        self._patience = _LAG
        """Doubles with each failover until a call succeeds: the client's own link may be slow."""
        self._has_given_up = False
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
        if connection is None:
            return None
        answer: asyncio.Future[Answer | None] = asyncio.get_running_loop().create_future()
        self._calls[request.call] = answer
        connection.send(request)
        try:
            return await answer
        except asyncio.CancelledError:
            self._has_given_up = True
            connection.send(Cancel(request.call))
            raise
        finally:
            del self._calls[request.call]

    async def keep_connected(self) -> None:
        """Try the members in turn. Each client begins with a random one."""
        system().random.shuffle(self._addresses)
        while True:
            address = self._addresses[0]
            self._addresses.rotate(-1)
            try:
                await self._use(address)
            except OSError as error:
                self.problems[address] = str(error) or "no answer in time"
            await asyncio.sleep(_PAUSE)

    async def _use(self, address: str) -> None:
        with closing(await self._endpoints.dial(address, _SILENCE)) as connection:
            await self._handshake(connection)
            self.problems[address] = "connected"
            self._connection = connection
            self._is_up.set()
            pinging = asyncio.create_task(_keep_pinging(connection))
            testing = asyncio.create_task(self._keep_testing(connection))
            try:
                await connection.serve(self._handle)
            finally:
                pinging.cancel()
                testing.cancel()
                self._disconnect()

    async def _handshake(self, connection: Connection) -> None:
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

    async def _keep_testing(self, connection: Connection) -> None:
        while len(self._addresses) > 1:
            oldest = next(iter(self._calls), None)
            self._has_given_up = False
            await asyncio.sleep(self._patience)
            is_late = oldest in self._calls or self._has_given_up
            if is_late and (quicker := await self._quicker_member(connection)):
                self._addresses.rotate(-self._addresses.index(quicker))
                self._patience *= 2
                connection.close(ConnectionError(f"it lags behind {quicker}"))

    async def _quicker_member(self, connection: Connection) -> str:
        """The address of a faster member; empty if the current one answers a read first."""
        if connection.is_full:  # it would drop the read
            return ""
        own = asyncio.create_task(self.ask(self._empty_read()))
        try:
            await asyncio.wait([own], timeout=_LAG)
            for address in cycle(list(self._addresses)[:-1]):
                is_transferring = connection.queued or connection.was_amid_frame()
                if own.done() or is_transferring:
                    break
                is_quick = await self._reads_quickly(address)
                await asyncio.wait([own], timeout=_LAG / 2)  # both may have waited for one cause
                if is_quick and not own.done():
                    return address
            return ""
        finally:
            own.cancel()

    async def _reads_quickly(self, address: str) -> bool:
        with suppress(OSError), closing(await self._endpoints.dial(address, _LAG)) as connection:
            await self._handshake(connection)
            connection.send(self._empty_read())
            return (await connection.receive(Answer, _LAG)).outcome == "ok"
        return False

    def _empty_read(self) -> Query:
        return Query(next(self.call_numbers), math.inf, b"", waits=False)

    def _handle(self, frame: Frame) -> None:
        if not isinstance(frame, Answer):
            raise BadPeer(f"unexpected frame {type(frame).__name__}")
        answer = self._calls.get(frame.call)
        if answer is not None and not answer.done():
            answer.set_result(frame)
            self._patience = _LAG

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
