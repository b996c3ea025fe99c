"""Accepts connections, without letting unidentified ones exhaust the file descriptors."""

import asyncio
from collections.abc import Callable, Coroutine
from functools import partial

from ionian.service.replica.errors import ReplicaError
from ionian.service.replica.system.current import system
from ionian.service.replica.system.sockets import Accepted, Server
from ionian.service.replica.tasks import Tasks, logger

MAX_UNIDENTIFIED = 64
"""The limit on connections in their TLS or protocol handshake. One more closes the oldest."""


class Listener:
    """Runs `serve` for each accepted socket, until the tasks are closed."""

    def __init__(
        self, tasks: Tasks, serve: Callable[[Accepted], Coroutine[object, None, None]]
    ) -> None:
        self._tasks = tasks
        self._serve = serve
        self._unidentified: dict[Accepted, asyncio.Task[None]] = {}
        self._accepting: list[asyncio.Task[None]] = []

    async def start(self, host: str, port: int) -> None:
        """Listen at all addresses of the host that this machine has."""
        try:
            servers = await system().sockets.listen(host, port)
        except (OSError, UnicodeError) as error:
            raise ReplicaError(f"cannot listen on {host}:{port}: {error}") from None
        if not servers:
            problem = f"{host} is not an address of this machine; pass listen="
            raise ReplicaError(f"cannot listen on {host}:{port}: {problem}")
        for server in servers:
            task = self._tasks.spawn(self._keep_accepting(server))
            task.add_done_callback(partial(_close, server))
            self._accepting.append(task)

    def trust(self, accepted: Accepted) -> None:
        """Stop counting this connection as unidentified."""
        self._unidentified.pop(accepted, None)

    def close(self) -> None:
        """Stop accepting."""
        while self._accepting:
            self._accepting.pop().cancel()

    async def _keep_accepting(self, server: Server) -> None:
        while True:
            try:
                self._begin(await server.accept())
            except OSError as error:
                logger.warning("cannot accept a connection: %s", error)
                await asyncio.sleep(1)

    def _begin(self, accepted: Accepted) -> None:
        def end(_: object) -> None:
            self.trust(accepted)
            accepted.close()

        self._unidentified[accepted] = self._tasks.spawn(self._serve(accepted))
        self._unidentified[accepted].add_done_callback(end)
        if len(self._unidentified) > MAX_UNIDENTIFIED:
            self._unidentified.pop(next(iter(self._unidentified))).cancel()


def _close(server: Server, _: object) -> None:
    server.close()
