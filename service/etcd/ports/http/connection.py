"""One client's connection: its version of HTTP, its deadline, and its end."""

import asyncio
import math
from collections.abc import Callable
from time import monotonic
from typing import Protocol, cast

from ionian.service.etcd.ports.http.site import Site

PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
WRITE_BYTES = 128 << 10
"""The largest single write. Small writes reveal a slow reader's progress, and bound its memory."""


class Session(Protocol):
    """One version of HTTP on a connection."""

    def receive(self, data: bytes) -> None:
        """Handle the next bytes."""

    def receive_end(self) -> None:
        """No more bytes will come. The client may still read, unless the connection is closed."""

    def resume(self) -> None:
        """The connection is no longer blocked."""

    def check(self, now: float) -> None:
        """Enforce the timeouts."""

    def stop(self) -> None:
        """Close the connection after the current calls."""


class Connection(asyncio.Protocol):
    """One connection. Timers would slow down each call, so the port calls `check` periodically."""

    transport: asyncio.Transport

    def __init__(self, site: Site, choose: Callable[[Connection, bytes], Session]) -> None:
        self.site = site
        self.deadline = math.inf
        """The deadline for the bytes that the client must still send."""
        self.blocked_since: float | None = None
        """Set while the client is not reading."""
        self.is_closed = False
        self.is_lost = asyncio.Event()
        self._choose = choose
        self._session: Session | None = None
        self._first_bytes = b""

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        """Wait for the first bytes."""
        self.transport = cast(asyncio.Transport, transport)
        self.expect_bytes()

    def data_received(self, data: bytes) -> None:
        """Hand the bytes to the session, once they tell the version."""
        if self.is_closed:
            return
        if self._session is None:
            data = self._first_bytes + data
            if len(data) < len(PREFACE) and PREFACE.startswith(data):
                self._first_bytes = data
                return
            self._session = self._choose(self, data)
        self._session.receive(data)

    def eof_received(self) -> bool:
        """Whether the connection stays open for a response. TLS cannot do that."""
        if self.is_closed or self._session is None or not self.transport.can_write_eof():
            self.is_closed = True
            return False
        self._session.receive_end()
        return True

    def connection_lost(self, _: Exception | None) -> None:
        """Tell the session and the port."""
        self.is_closed = True
        self.is_lost.set()
        if self._session is not None:
            self._session.receive_end()
            self._session = None

    def pause_writing(self) -> None:
        """The transport's buffer is full."""
        self.blocked_since = monotonic()

    def resume_writing(self) -> None:
        """The transport's buffer has drained."""
        self.blocked_since = None
        if self._session is not None:
            self._session.resume()

    @property
    def is_open(self) -> bool:
        """Whether a session may use the transport."""
        return not self.is_closed and not self.transport.is_closing()

    def expect_bytes(self) -> None:
        """Set the deadline."""
        self.deadline = monotonic() + self.site.limits.patience

    def check(self, now: float) -> None:
        """Enforce the timeouts."""
        blocked_seconds = now - (self.blocked_since or now)
        if now > self.deadline or blocked_seconds > self.site.limits.patience:
            self.abort()
        elif self._session is not None and self.is_open:
            self._session.check(now)

    def stop(self) -> None:
        """Close after the current calls."""
        if self._session is None:
            self.close()
        elif self.is_open:
            self._session.stop()

    def close(self, *, lingers: bool = False) -> None:
        """Close after the written bytes.

        Linger if the client may still send. A closed socket would answer with a reset, and that
        destroys the response which the client has not read yet.
        """
        if not self.is_open:
            return
        self.is_closed = True
        self.expect_bytes()
        self.transport.resume_reading()
        if lingers and self.transport.can_write_eof():
            self.transport.write_eof()
        else:
            self.transport.close()

    def abort(self) -> None:
        """Close at once."""
        self.is_closed = True
        self.transport.abort()
