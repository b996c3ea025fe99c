"""TLS by Python's OpenSSL, in front of a server that listens at a private socket.

h2corn has TLS of its own. But that refuses two kinds of certificates which etcd accepts and
`openssl` makes by default: those of version 1, and a self-signed one that is its own authority.
"""

from __future__ import annotations

import asyncio
import os
import socket
import ssl
from contextlib import ExitStack, closing, suppress
from tempfile import TemporaryDirectory

from ionian.serve.ports.listening import ClientTLS, StartError
from ionian.serve.services.member import Limits
from ionian.serve.services.racing import race

DESCRIPTORS = 3
"""For one connection: its own, and both ends of the private one."""
_CHUNK_BYTES = 256 << 10


class Front:
    """Passes on the bytes of accepted clients to `private`, after a line of the PROXY protocol."""

    def __init__(self, tls: ClientTLS, limits: Limits, opened: ExitStack) -> None:
        self._context = _context(tls)
        self._limits = limits
        self.private = opened.enter_context(socket.socket(socket.AF_UNIX))
        try:
            self._path = _bind_privately(self.private, opened)
        except OSError as error:
            fix = "set TMPDIR to a writable folder with a short path"
            raise StartError(f"cannot make a socket for TLS: {error}; {fix}") from None
        self.private.listen(limits.connections)

    async def run(self, listening: socket.socket) -> None:
        """Accept clients until the call is cancelled."""
        listening.setblocking(False)
        room = asyncio.Semaphore(self._limits.connections)
        tasks: set[asyncio.Task[None]] = set()
        try:
            while await room.acquire():
                task = asyncio.create_task(self._serve(await _accept(listening)))
                tasks.add(task)
                task.add_done_callback(tasks.remove)
                task.add_done_callback(lambda _: room.release())
        finally:
            if tasks:  # the server's last responses are still on their way
                await asyncio.wait(tasks, timeout=self._limits.election_timeout)
            for task in tasks:
                task.cancel()

    async def _serve(self, accepted: socket.socket) -> None:
        loop = asyncio.get_running_loop()
        from_client = asyncio.StreamReader()
        protocol = asyncio.StreamReaderProtocol(from_client)
        with accepted, suppress(OSError):
            accepted.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            introduction = _introduction(accepted)
            transport, _ = await loop.connect_accepted_socket(
                lambda: protocol,
                socket.socket(fileno=accepted.detach()),  # the transport closes it from now on
                ssl=self._context,
                ssl_handshake_timeout=self._limits.patience,
            )
            with closing(asyncio.StreamWriter(transport, protocol, from_client, loop)) as to_client:
                from_server, to_server = await asyncio.open_unix_connection(self._path)
                try:
                    to_server.write(introduction)
                    await race(_copy(from_client, to_server), _copy(from_server, to_client))
                finally:
                    to_server.transport.abort()
            await to_client.wait_closed()


def _context(tls: ClientTLS) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tls.certificate, tls.key)
    context.set_alpn_protocols(["h2", "http/1.1"])
    if tls.authority is not None:
        context.load_verify_locations(tls.authority)
        context.verify_mode = ssl.CERT_REQUIRED
    return context


def _bind_privately(private: socket.socket, opened: ExitStack) -> str:
    """Returns a path that no other user can reach. Who connects there needs no certificate."""
    folder = TemporaryDirectory()
    path = f"{opened.enter_context(folder)}/socket"
    private.bind(path)
    if hasattr(os, "O_PATH") and os.path.isdir("/proc/self/fd"):
        # Without a name, nothing stays behind after a kill, and no cleaner of /tmp can take it.
        descriptor = os.open(path, os.O_PATH)
        opened.callback(os.close, descriptor)
        folder.cleanup()
        return f"/proc/self/fd/{descriptor}"
    return path


async def _accept(listening: socket.socket) -> socket.socket:
    while True:
        try:
            accepted, _ = await asyncio.get_running_loop().sock_accept(listening)
        except OSError:  # the client has left already, or the system has no descriptor
            await asyncio.sleep(0.1)
        else:
            return accepted


def _introduction(accepted: socket.socket) -> bytes:
    family = "TCP6" if accepted.family == socket.AF_INET6 else "TCP4"
    their_host, their_port, *_ = accepted.getpeername()
    host, port, *_ = accepted.getsockname()
    return f"PROXY {family} {their_host} {host} {their_port} {port}\r\n".encode()


async def _copy(source: asyncio.StreamReader, sink: asyncio.StreamWriter) -> None:
    while (data := await source.read(_CHUNK_BYTES)) and not sink.is_closing():
        sink.write(data)
        await sink.drain()
