"""Accepts connections. Strangers cannot use up the file descriptors that the log needs.

asyncio's own server would hide a connection until its TLS handshake has ended.
"""

from __future__ import annotations

import asyncio
import errno
import socket
from collections.abc import Callable, Coroutine
from functools import partial

from impl.runtime.errors import ReplicaError
from impl.runtime.tasks import Tasks, in_thread, logger

MAX_STRANGERS = 64
"""Connections that wait for their handshake or their greeting. One more closes the oldest."""


class Listener:
    """Runs `serve` for each accepted socket, until the tasks are closed."""

    def __init__(
        self, tasks: Tasks, serve: Callable[[socket.socket], Coroutine[object, None, None]]
    ) -> None:
        self._tasks = tasks
        self._serve = serve
        self._strangers: dict[socket.socket, asyncio.Task[None]] = {}
        self._accepting: list[asyncio.Task[None]] = []

    async def start(self, host: str, port: int) -> None:
        """Listen at all addresses of the host that this machine has."""
        problem = f"{host} is no address of this machine; pass listen="
        try:
            found = await in_thread(
                partial(socket.getaddrinfo, host, port, type=socket.SOCK_STREAM)
            )
            for family, _, _, _, address in dict.fromkeys(found):
                self._listen(family, address)
        except (OSError, UnicodeError) as error:
            problem = str(error)
            self.close()
        if not self._accepting:
            raise ReplicaError(f"cannot listen on {host}:{port}: {problem}")

    def trust(self, accepted: socket.socket) -> None:
        """This connection no longer counts as a stranger's."""
        self._strangers.pop(accepted, None)

    def close(self) -> None:
        """Stop accepting."""
        while self._accepting:
            self._accepting.pop().cancel()

    def _listen(self, family: int, address: tuple[object, ...]) -> None:
        try:
            server = socket.create_server(address, family=family)
        except OSError as error:
            if error.errno in (errno.EADDRNOTAVAIL, errno.EAFNOSUPPORT):
                return
            raise
        server.setblocking(False)
        task = self._tasks.spawn(self._keep_accepting(server))
        task.add_done_callback(lambda _: server.close())
        self._accepting.append(task)

    async def _keep_accepting(self, server: socket.socket) -> None:
        loop = asyncio.get_running_loop()
        while True:
            knocked = asyncio.Event()  # a cancelled `sock_accept` can lose a socket
            loop.add_reader(server, knocked.set)
            try:
                await knocked.wait()
            finally:
                loop.remove_reader(server)
            try:
                self._begin(server.accept()[0])
            except (BlockingIOError, ConnectionError):
                continue
            except OSError as error:
                logger.warning("cannot accept a connection: %s", error)
                await asyncio.sleep(1)

    def _begin(self, accepted: socket.socket) -> None:
        def end(_: object) -> None:
            self.trust(accepted)
            accepted.close()

        self._strangers[accepted] = self._tasks.spawn(self._serve(accepted))
        self._strangers[accepted].add_done_callback(end)
        if len(self._strangers) > MAX_STRANGERS:
            self._strangers.pop(next(iter(self._strangers))).cancel()
