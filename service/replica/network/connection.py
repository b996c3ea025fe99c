"""One connection: `IONIAN`, the version (2 bytes), then frames. Numbers are little-endian.

Each frame is preceded by its length (4 bytes) and its CRC-32 (4 bytes).

A frame has at most 8 MiB, and the first one at most 256 KiB. At most 32 MiB wait for one peer.
"""

import asyncio
import struct
from collections import deque
from collections.abc import Callable
from typing import cast
from zlib import crc32

from msgspec import DecodeError

from ionian.service.replica.network import frames, old_peers
from ionian.service.replica.network.frames import Frame, Handshake, Ping, Pong
from ionian.service.replica.system.current import system

VERSION = 1
MAX_HANDSHAKE = 256 << 10
MAX_FRAME = 8 << 20
MAX_QUEUE = 32 << 20
"""Unsent bytes for one peer. Beyond that, all frames are dropped until the queue is empty.

Entries that follow a dropped frame would only be refused, after they have taken up the link.
"""
_MAGIC = b"IONIAN"
_PREAMBLE = _MAGIC + VERSION.to_bytes(2, "little")
_HEADER = struct.Struct("<II")
_PONG_PAUSE = 0.05
"""Seconds between unsolicited pongs while data arrives. Pings may be queued far behind the data."""


class BadPeer(ConnectionError):
    """The other end has violated the protocol, or is not admitted."""


class Connection(asyncio.BufferedProtocol):
    """Sends and receives frames. Every failure is an OSError."""

    _transport: asyncio.Transport

    def __init__(self) -> None:
        self.remote = ""
        self.queued = 0
        """The bytes that wait here for space in the transport."""
        self.max_queue = MAX_QUEUE
        self.is_full = False
        self.silence = 0
        """The pings since the last byte has arrived."""
        self.heard_at: float | None = None
        """When the last byte arrived."""
        self.trouble = ""
        """The problem that the other end reported in its last Pong."""
        self._limit = MAX_HANDSHAKE
        self._own_trouble: Callable[[], str] | None = None
        self._now = system().monotonic
        self._next_pong_at = 0.0
        self._is_amid_frame = False
        self._queue: deque[bytes] = deque()
        """The send queue. In some Python versions, the transport's takes linear time per write."""
        self._is_paused = False
        self._chunk = memoryview(bytearray(1 << 16))
        self._buffer = bytearray()
        self._has_preamble = False
        self._changed = asyncio.Event()
        self._error: Exception | None = None
        self._handle: Callable[[Frame], None] | None = None

    def trust(self, own_trouble: Callable[[], str] | None = None) -> None:
        """The handshake was accepted: allow large frames. With `own_trouble`, answer pings."""
        self._limit = MAX_FRAME
        self._own_trouble = own_trouble

    def send(self, frame: Frame) -> None:
        """Send a frame, unless the connection is closed or its queue is full."""
        if self._error is not None or self._transport.is_closing():
            return
        if self.is_full:
            if type(frame) is Handshake:  # nobody would repeat it, but a new connection does
                self.close()
            return
        data = frames.encode(frame)
        data = _HEADER.pack(len(data), crc32(data)) + data
        if self._is_paused:
            self._queue.append(data)
            self.queued += len(data)
            self.is_full = self.queued >= self.max_queue
        else:
            self._transport.write(data)

    def ping(self) -> None:
        """Send a ping. `silence` counts the unanswered ones."""
        self.silence += 1
        self.send(Ping())

    @property
    def has_more(self) -> bool:
        """Whether bytes have arrived beyond the frames that were passed on."""
        return bool(self._buffer)

    def was_amid_frame(self) -> bool:
        """Whether a part of a frame has arrived since the last call."""
        found, self._is_amid_frame = self._is_amid_frame, False
        return found

    async def receive[F: Frame](self, kind: type[F], timeout: float | None, *others: type[F]) -> F:
        """The next frame, which must be of one of these kinds and arrive within the timeout."""
        async with asyncio.timeout(timeout):
            return await self.receive_slowly(kind, None, *others)

    async def receive_slowly[F: Frame](
        self, kind: type[F], silence: float | None, *others: type[F]
    ) -> F:
        """Wait for such a frame, for as long as bytes keep arriving."""
        while (frame := self._next()) is None:
            async with asyncio.timeout(silence):
                await self._wait()
        for each in (kind, *others):
            if isinstance(frame, each):
                return frame
        raise BadPeer(f"expected a frame {kind.__name__}, got {type(frame).__name__}")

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
            self._queue.clear()
            self._transport.abort()
            self._changed.set()

    async def _wait(self) -> None:
        if self._error is not None:
            raise self._error
        self._changed.clear()
        await self._changed.wait()

    def _next(self) -> Frame | None:
        """The next whole frame, but no Ping or Pong."""
        while True:
            frame = self._decode_next()
            if type(frame) is Ping:
                self._pong()
            elif type(frame) is Pong:
                self.trouble = frame.trouble
            else:
                return frame

    def _pong(self) -> None:
        if self._own_trouble is not None and not self._is_paused:  # if so, other bytes will do
            self._next_pong_at = self._now() + _PONG_PAUSE
            self.send(Pong(self._own_trouble()))

    def _decode_next(self) -> Frame | None:
        buffer = self._buffer
        if not self._has_preamble and len(buffer) >= len(_PREAMBLE):
            self._read_preamble()
        if len(buffer) < _HEADER.size:
            return None
        length, checksum = _HEADER.unpack_from(buffer)
        if length > self._limit:
            raise BadPeer(f"a frame has {length} bytes; the limit is {self._limit}")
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
        if type(frame) is Handshake and (refusal := old_peers.refusal(data)):
            raise BadPeer(refusal)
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
        self._transport.write(_PREAMBLE)

    def pause_writing(self) -> None:
        """The transport's buffer is full."""
        self._is_paused = True

    def resume_writing(self) -> None:
        """The buffer has drained. asyncio does not expect a write before this call returns."""
        asyncio.get_running_loop().call_soon(self._drain)

    def _drain(self) -> None:
        self._is_paused = False
        while self._queue and not self._is_paused and not self._transport.is_closing():
            data = self._queue.popleft()
            self.queued -= len(data)
            self._transport.write(data)
        if not self._queue:
            self.is_full = False

    def get_buffer(self, sizehint: int) -> memoryview:
        """Where the next bytes go."""
        return self._chunk

    def buffer_updated(self, nbytes: int) -> None:
        """Bytes have arrived."""
        self._buffer += self._chunk[:nbytes]
        self.silence = 0
        now = self.heard_at = self._now()
        if self._handle is None:
            self._changed.set()
            if len(self._buffer) > 2 * self._limit:
                self.close(BadPeer("the other end sends without waiting for an answer"))
        else:
            try:
                while self._buffer and (frame := self._next()) is not None:
                    self._handle(frame)
            except Exception as error:
                self.close(error)
        if self._buffer:
            self._is_amid_frame = True
        if now >= self._next_pong_at:
            self._pong()

    def connection_lost(self, exc: Exception | None) -> None:
        """The connection has ended."""
        self._error = self._error or exc or ConnectionError("the other end closed the connection")
        self._queue.clear()
        self._changed.set()
