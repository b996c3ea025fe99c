"""Raft's messages over TCP, each after its length.

Raft repeats what is lost. So this transport never retries, and drops a message if its receiver is
down or slow. Each peer has one connection, so no heartbeat overtakes the entries before it.
The transport trusts whoever connects, which is why it listens only on loopback.
"""

import asyncio
import logging
import socket
import struct
from collections.abc import Callable, Iterable
from contextlib import closing, suppress

from ionian.impl.raft import Message, MessageError
from ionian.impl.runtime.wire import decode_message, encode_message

HOST = "127.0.0.1"
LENGTH = struct.Struct("!I")
MAX_QUEUED_MESSAGES = 256
TIMEOUT_SECONDS = 10
"""For one message. It must be enough for the largest snapshot."""

log = logging.getLogger(__name__)


class Transport:
    """`ports` has the port of each running node, in place of a configuration file.

    The `peers` are fixed. For membership changes, add a new node's queue before its first message.

    `on_sent` is called once for each message, with False if the message was dropped.
    """

    def __init__(
        self,
        node_id: int,
        peers: Iterable[int],
        ports: dict[int, int],
        on_sent: Callable[[Message, bool], None],
    ) -> None:
        self.inbox: asyncio.Queue[Message] = asyncio.Queue(MAX_QUEUED_MESSAGES)
        self._id = node_id
        self._ports = ports
        self._on_sent = on_sent
        # Each peer has its own queue, so that a dead one does not delay the others.
        self._outboxes = {peer: asyncio.Queue(MAX_QUEUED_MESSAGES) for peer in peers}
        self._outgoing: dict[int, asyncio.StreamWriter] = {}

    def send(self, messages: list[Message]) -> None:
        for message in messages:
            try:
                self._outboxes[message.receiver].put_nowait(message)
            except asyncio.QueueFull:
                self._on_sent(message, False)

    async def run(self) -> None:
        """Send and receive until the task is cancelled."""
        with socket.create_server((HOST, 0)) as listener:
            listener.setblocking(False)
            self._ports[self._id] = listener.getsockname()[1]
            try:
                async with asyncio.TaskGroup() as tasks:
                    for peer in self._outboxes:
                        tasks.create_task(self._send_to(peer))
                    while True:
                        connection, _ = await asyncio.get_running_loop().sock_accept(listener)
                        tasks.create_task(self._receive_from(connection))
            finally:
                del self._ports[self._id]
                for peer in self._outboxes:
                    self._disconnect(peer)

    async def _receive_from(self, connection: socket.socket) -> None:
        reader, writer = await asyncio.open_connection(sock=connection)
        with closing(writer), suppress(OSError, asyncio.IncompleteReadError):
            try:
                while True:
                    (length,) = LENGTH.unpack(await reader.readexactly(LENGTH.size))
                    await self.inbox.put(decode_message(await reader.readexactly(length)))
            except MessageError as error:
                log.warning("node %d closes a connection: %s", self._id, error)

    async def _send_to(self, peer: int) -> None:
        while True:
            message = await self._outboxes[peer].get()
            try:
                async with asyncio.timeout(TIMEOUT_SECONDS):
                    writer = await self._connection_to(peer)
                    data = encode_message(message)
                    writer.write(LENGTH.pack(len(data)) + data)
                    await writer.drain()
            except OSError:  # this includes the timeout
                self._disconnect(peer)
                self._on_sent(message, False)
            else:
                self._on_sent(message, True)

    async def _connection_to(self, peer: int) -> asyncio.StreamWriter:
        if peer not in self._ports:
            raise ConnectionError(f"node {peer} is not running")
        if peer not in self._outgoing:
            _, self._outgoing[peer] = await asyncio.open_connection(HOST, self._ports[peer])
        return self._outgoing[peer]

    def _disconnect(self, peer: int) -> None:
        if writer := self._outgoing.pop(peer, None):
            writer.transport.abort()
