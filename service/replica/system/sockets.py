"""The system calls for TCP. Each may raise OSError."""

import asyncio
import errno
import socket
from contextlib import ExitStack, suppress
from functools import partial
from ssl import SSLContext
from typing import Any, NamedTuple, Protocol

from ionian.service.replica.system import forks
from ionian.service.replica.system.threads import ThreadWorker, last_work

_TCP_OPTIONS = {"TCP_KEEPIDLE": 5, "TCP_KEEPINTVL": 2, "TCP_KEEPCNT": 3, "TCP_USER_TIMEOUT": 10_000}
"""Keepalive options. Where supported, they detect a vanished peer that sends no pings."""


class Accepted(Protocol):
    """An incoming connection, before its TLS handshake."""

    @property
    def remote(self) -> str:
        """The host at the other end."""

    async def connect(self, protocol: asyncio.BufferedProtocol, tls: SSLContext | None) -> None:
        """Hand it to a protocol, which must close it from now on."""

    def close(self) -> None:
        """Close it, unless a protocol has it."""


class Server(Protocol):
    """A port at one address."""

    async def accept(self) -> Accepted:
        """The next incoming connection."""

    def close(self) -> None:
        """Release the port."""


class Sockets:
    """The real network."""

    async def listen(self, host: str, port: int) -> list[Server]:
        """Listen at all addresses of the host that this machine has."""
        servers: list[Server] = []
        with ExitStack() as on_error:
            for family, address in await self.look_up(host, port):
                try:
                    servers.append(_Server(socket.create_server(address, family=family)))
                except OSError as error:
                    if error.errno not in (errno.EADDRNOTAVAIL, errno.EAFNOSUPPORT):
                        raise
                else:
                    on_error.callback(servers[-1].close)
            on_error.pop_all()
        return servers

    def look_up(self, host: str, port: int) -> asyncio.Future[list[Place]]:
        """Begin to find the addresses of a host. This needs no task, so nobody has to end it."""
        try:
            places = _resolve(host, port, socket.AI_NUMERICHOST)
        except socket.gaierror:
            return last_work(ThreadWorker("ionian-names"), partial(_resolve, host, port, 0))
        found = asyncio.get_running_loop().create_future()
        found.set_result(places)
        return found

    async def dial(
        self,
        host: str,
        places: list[Place],
        protocol: asyncio.BufferedProtocol,
        tls: SSLContext | None,
    ) -> None:
        """Connect a protocol to the first address of the host that answers."""
        *others, last = places
        for place in others:
            with suppress(OSError):
                connected = await _connect(place)
                break
        else:
            connected = await _connect(last)
        await asyncio.get_running_loop().create_connection(
            lambda: protocol, sock=connected, ssl=tls, server_hostname=None if tls is None else host
        )


class Place(NamedTuple):
    """An address, as a socket takes it."""

    family: int
    address: tuple[Any, ...]


def _resolve(host: str, port: int, flags: int) -> list[Place]:
    found = socket.getaddrinfo(host, port, type=socket.SOCK_STREAM, flags=flags)
    return list(dict.fromkeys(Place(family, address) for family, _, _, _, address in found))


async def _connect(place: Place) -> socket.socket:
    with ExitStack() as on_error:
        tcp = _prepared(on_error.enter_context(socket.socket(place.family)))
        await asyncio.get_running_loop().sock_connect(tcp, place.address)
        on_error.pop_all()
    return tcp


def _prepared(tcp: socket.socket) -> socket.socket:
    forks.sockets.add(tcp)
    tcp.setblocking(False)
    with suppress(OSError):
        tcp.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
        tcp.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        for name, value in _TCP_OPTIONS.items():
            if hasattr(socket, name):
                tcp.setsockopt(socket.IPPROTO_TCP, getattr(socket, name), value)
    return tcp


class _Accepted:
    def __init__(self, tcp: socket.socket, address: tuple[object, ...]) -> None:
        self.remote = str(address[0])
        self._tcp = _prepared(tcp)
        self._is_handed_over = False

    async def connect(self, protocol: asyncio.BufferedProtocol, tls: SSLContext | None) -> None:
        self._is_handed_over = True
        connect = asyncio.get_running_loop().connect_accepted_socket
        await connect(lambda: protocol, self._tcp, ssl=tls)

    def close(self) -> None:
        if not self._is_handed_over:
            self._tcp.close()


class _Server:
    """asyncio's own server would hide a connection until its TLS handshake has ended."""

    def __init__(self, listening: socket.socket) -> None:
        forks.sockets.add(listening)
        listening.setblocking(False)
        self._socket = listening

    async def accept(self) -> Accepted:
        loop = asyncio.get_running_loop()
        while True:
            knocked = asyncio.Event()  # a cancelled `sock_accept` can lose a socket
            loop.add_reader(self._socket, knocked.set)
            try:
                await knocked.wait()
            finally:
                loop.remove_reader(self._socket)
            with suppress(BlockingIOError, ConnectionError):
                return _Accepted(*self._socket.accept())

    def close(self) -> None:
        self._socket.close()
