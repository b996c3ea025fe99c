"""One connection: `IONIAN`, the version (2 bytes), then frames. Numbers are little-endian.

Before each frame stand its length (4 bytes) and its CRC-32 (4 bytes).
"""

from __future__ import annotations

import asyncio
import socket
import struct
from collections.abc import Callable
from contextlib import suppress
from typing import TypeVar, cast
from zlib import crc32

from msgspec import DecodeError

from impl.runtime.network import frames
from impl.runtime.network.frames import Frame

F = TypeVar("F", bound=Frame)

VERSION = 1
MAX_GREETING = 256 << 10
MAX_FRAME = 8 << 20
MAX_QUEUE = 32 << 20
"""Unsent bytes for one peer. Further frames are dropped."""
_MAGIC = b"IONIAN"
_PREAMBLE = _MAGIC + VERSION.to_bytes(2, "little")
_HEADER = struct.Struct("<II")
_TCP_OPTIONS = {"TCP_KEEPIDLE": 5, "TCP_KEEPINTVL": 2, "TCP_KEEPCNT": 3, "TCP_USER_TIMEOUT": 10_000}
"""They end a connection within about 10 s if its other end has vanished."""


class BadPeer(ConnectionError):
    """The other end has sent something wrong, or is not welcome."""


class Connection(asyncio.BufferedProtocol):
    """Sends and receives frames. Every failure is an OSError."""

    _transport: asyncio.Transport

    def __init__(self) -> None:
        self.limit = MAX_GREETING
        """The largest frame that is accepted now."""
        self.remote = ""
        self._chunk = memoryview(bytearray(1 << 16))
        self._buffer = bytearray()
        self._has_preamble = False
        self._changed = asyncio.Event()
        self._error: Exception | None = None
        self._handle: Callable[[Frame], None] | None = None

    def send(self, frame: Frame) -> None:
        """Send a frame, unless the connection is closed or its queue is full."""
        transport = self._transport
        if self._error is not None or transport.is_closing():
            return
        if transport.get_write_buffer_size() < MAX_QUEUE:
            data = frames.encode(frame)
            transport.write(_HEADER.pack(len(data), crc32(data)) + data)
        elif type(frame) is frames.Greeting:  # nobody would repeat it, but a new connection does
            self.close()

    async def receive(self, kind: type[F], timeout: float | None) -> F:
        """The next frame, which must be of this kind."""
        async with asyncio.timeout(timeout):
            while (frame := self._next()) is None:
                await self._wait()
        if not isinstance(frame, kind):
            raise BadPeer(f"expected a frame {kind.__name__}, got {type(frame).__name__}")
        return frame

    async def serve(self, handle: Callable[[Frame], None]) -> None:
        """Pass on all further frames as they arrive. Raises the error that ends the connection."""
        self._handle = handle
        self.buffer_updated(0)
        while True:
            await self._wait()

    def close(self, error: Exception | None = None) -> None:
        """End the connection at once."""
        if self._error is None:
            self._error = error or ConnectionError("the connection was closed")
            self._transport.abort()
            self._changed.set()

    async def _wait(self) -> None:
        if self._error is not None:
            raise self._error
        self._changed.clear()
        await self._changed.wait()

    def _next(self) -> Frame | None:
        buffer = self._buffer
        if not self._has_preamble and len(buffer) >= len(_PREAMBLE):
            self._read_preamble()
        if len(buffer) < _HEADER.size:
            return None
        length, checksum = _HEADER.unpack_from(buffer)
        if length > self.limit:
            raise BadPeer(f"a frame has {length} bytes; the limit is {self.limit}")
        end = _HEADER.size + length
        if len(buffer) < end:
            return None
        data = buffer[_HEADER.size : end]
        del buffer[:end]
        if crc32(data) != checksum:
            raise BadPeer("a frame has a wrong checksum")
        try:
            frame: Frame = frames.decode(data)
        except (DecodeError, ValueError, RecursionError) as error:
            raise BadPeer(f"a frame is invalid: {error!a:.200}") from None
        return frame

    def _read_preamble(self) -> None:
        if not self._buffer.startswith(_MAGIC):
            raise BadPeer("the other end is not a replica, or only one end uses TLS")
        version = int.from_bytes(self._buffer[len(_MAGIC) : len(_PREAMBLE)], "little")
        if version != VERSION:
            raise BadPeer(f"the other end speaks version {version}, and this one {VERSION}")
        del self._buffer[: len(_PREAMBLE)]
        self._has_preamble = True

    # --- Called by asyncio

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        """Send the preamble."""
        self._transport = cast("asyncio.Transport", transport)
        self.remote = (transport.get_extra_info("peername") or ["an unknown address"])[0]
        with suppress(OSError):
            tcp = transport.get_extra_info("socket")
            tcp.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
            tcp.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            for name, value in _TCP_OPTIONS.items():
                if hasattr(socket, name):
                    tcp.setsockopt(socket.IPPROTO_TCP, getattr(socket, name), value)
        self._transport.write(_PREAMBLE)

    def get_buffer(self, sizehint: int) -> memoryview:
        """Where the next bytes go."""
        return self._chunk

    def buffer_updated(self, nbytes: int) -> None:
        """Bytes have arrived."""
        self._buffer += self._chunk[:nbytes]
        if self._handle is None:
            self._changed.set()
            if len(self._buffer) > 2 * self.limit:
                self.close(BadPeer("the other end sends without waiting for an answer"))
            return
        try:
            while self._buffer and (frame := self._next()) is not None:
                self._handle(frame)
        except Exception as error:
            self.close(error)

    def connection_lost(self, exc: Exception | None) -> None:
        """The connection has ended."""
        self._error = self._error or exc or ConnectionError("the other end closed the connection")
        self._changed.set()
