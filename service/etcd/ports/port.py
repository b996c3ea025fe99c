"""Runs an ASGI application at a socket: accepts clients, enforces timeouts, and stops."""

import asyncio
import socket
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager, suppress
from time import monotonic

from starlette.types import ASGIApp

from ionian.platforms import open_files
from ionian.service.etcd.ports.certificates import ClientTLS, Handshakes
from ionian.service.etcd.ports.http.connection import PREFACE, Connection, Session
from ionian.service.etcd.ports.http.http1 import Http1
from ionian.service.etcd.ports.http.http2 import Http2
from ionian.service.etcd.ports.http.site import Site
from ionian.service.etcd.ports.rpc import Rpc
from ionian.service.etcd.services.member import Limits, logger
from ionian.service.etcd.services.task_helpers import Turn
from ionian.service.etcd.services.urls import Url

_OWN_DESCRIPTORS = 128
"""The file descriptors that are reserved for the log, the snapshots and the peers."""
_CHECKS = 60
"""How often each connection is checked within the client timeout."""


def connections_per_port(limits: Limits, urls: Sequence[Url]) -> int:
    """The limit, or a port's share of the open files if the system grants too few for it."""
    needed = limits.connections * len(urls) + _OWN_DESCRIPTORS
    granted = open_files.request(needed)
    share = max((granted - _OWN_DESCRIPTORS) // len(urls), 1)
    if granted < needed:
        logger.warning(
            f"each port accepts {share:,} connections instead of {limits.connections:,}, "
            f"because the system allows only {granted:,} open files"
        )
    return share


@asynccontextmanager
async def serving(
    application: ASGIApp, listening: socket.socket, tls: ClientTLS | None, limits: Limits
) -> AsyncIterator[None]:
    """Serve HTTP/1 and HTTP/2. At the end, calls get an election timeout to finish."""
    shortcut = application.shortcut if isinstance(application, Rpc) else None
    port = _Port(Site(application, limits, "https" if tls else "http", shortcut), tls)
    running = [asyncio.create_task(port.accept(listening)), asyncio.create_task(port.check())]
    try:
        yield
    finally:
        await _cancel(running)
        listening.close()  # a new client should try another member, and not wait here
        await port.stop()


def session_for(connection: Connection, first_bytes: bytes) -> Session:
    """The version that a client speaks, whatever it has said in the handshake of TLS."""
    return Http2(connection) if first_bytes.startswith(PREFACE) else Http1(connection)


class _Port:
    def __init__(self, site: Site, tls: ClientTLS | None) -> None:
        self._site = site
        self._handshakes = Handshakes(tls) if tls else None
        self._connections: set[Connection] = set()

    async def accept(self, listening: socket.socket) -> None:
        listening.setblocking(False)
        room = asyncio.Semaphore(self._site.limits.connections)
        turn = Turn()
        while await room.acquire():
            task = asyncio.create_task(self._serve(await _accept(listening)))
            self._site.tasks.add(task)
            task.add_done_callback(self._site.tasks.remove)
            task.add_done_callback(lambda _: room.release())
            await turn.share()

    async def _serve(self, accepted: socket.socket) -> None:
        connection = Connection(self._site, session_for)
        try:
            with accepted:
                await self._connect(accepted, connection)
        except OSError:
            return
        self._connections.add(connection)
        try:
            await connection.is_lost.wait()
        finally:
            self._connections.remove(connection)

    async def _connect(self, accepted: socket.socket, connection: Connection) -> None:
        accepted.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        handshakes = self._handshakes
        remote = accepted.getpeername()[0] if handshakes else ""
        context = await handshakes.context() if handshakes else None
        try:
            await asyncio.get_running_loop().connect_accepted_socket(
                lambda: connection,
                socket.socket(fileno=accepted.detach()),  # the transport closes it from now on
                ssl=context,
                ssl_handshake_timeout=self._site.limits.patience if context else None,
            )
        except OSError as error:
            if handshakes:
                handshakes.note_failure(remote, error)
            raise

    async def check(self) -> None:
        while True:
            await asyncio.sleep(self._site.limits.patience / _CHECKS)
            turn = Turn()
            for connection in list(self._connections):
                connection.check(monotonic())
                await turn.share()

    async def stop(self) -> None:
        for connection in self._connections:
            connection.stop()
        if self._site.tasks:
            await asyncio.wait(self._site.tasks, timeout=self._site.limits.election_timeout)
        for connection in self._connections:
            connection.abort()
        await _cancel(list(self._site.tasks))


async def _accept(listening: socket.socket) -> socket.socket:
    while True:
        try:
            with suppress(BlockingIOError):  # uvloop alone would accept one client in each turn
                return listening.accept()[0]
            return (await asyncio.get_running_loop().sock_accept(listening))[0]
        except OSError:  # the client has left already, or the system has no descriptor
            await asyncio.sleep(0.1)


async def _cancel(tasks: Sequence[asyncio.Task[None]]) -> None:
    for task in tasks:
        task.cancel()
    if tasks:
        await asyncio.wait(tasks)
