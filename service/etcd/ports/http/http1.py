"""HTTP/1.0 and 1.1 on one connection. h11 implements the protocol."""

import asyncio
import math
from email.utils import formatdate
from http import HTTPStatus
from time import monotonic

import h11
from starlette.responses import PlainTextResponse
from starlette.types import Message

from ionian.service.etcd.ports.http.connection import WRITE_BYTES, Connection
from ionian.service.etcd.ports.http.site import ENDLESS_PATHS, HEADER_BYTES
from ionian.service.etcd.services.member import logger

_UNREAD_BYTES = 64 << 10
"""With more buffered bytes, reading pauses until the application consumes them."""


class Http1:
    """A `Session`. One task answers its requests in turn."""

    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self._site = connection.site
        self._h11 = h11.Connection(h11.SERVER)
        self._unread = bytearray()
        self._unsent = b""
        self._arrived = asyncio.Event()
        self._resumed = asyncio.Event()
        self._idle_since: float | None = None
        self._has_ended = False
        self._is_stopping = False
        self._is_endless = False
        self._wants_body = True
        task = asyncio.create_task(self._run())
        self._site.tasks.add(task)
        task.add_done_callback(self._site.tasks.remove)

    def receive(self, data: bytes) -> None:
        """Handle the next bytes."""
        self._unread += data
        self._arrived.set()
        if len(self._unread) > _UNREAD_BYTES:
            self._connection.transport.pause_reading()

    def receive_end(self) -> None:
        """No more bytes will come."""
        self._has_ended = True
        self._arrived.set()
        self._resumed.set()

    def resume(self) -> None:
        """The connection is no longer blocked."""
        self._resumed.set()

    def check(self, now: float) -> None:
        """Close the connection if it is idle."""
        if now - (self._idle_since or now) > self._site.limits.idle_seconds:
            self.stop()

    def stop(self) -> None:
        """Close the connection after the current request."""
        self._is_stopping = True
        if self._idle_since is not None and not self._unread:
            self._connection.close()

    async def _run(self) -> None:
        try:
            while await self._answer_next() and not self._is_stopping:
                self._unread[:0], _ = self._h11.trailing_data
                if self._unread:  # one read may bring thousands, and heartbeats must continue
                    await asyncio.sleep(0)
        except ConnectionError:
            pass
        except Exception:
            logger.exception("a request has failed")
        finally:
            has_request = self._h11.their_state in (h11.DONE, h11.MUST_CLOSE)
            self._connection.close(lingers=not has_request and not self._has_ended)

    async def _answer_next(self) -> bool:
        """Returns whether another request may follow."""
        self._h11 = h11.Connection(h11.SERVER, HEADER_BYTES - 1)
        self._wants_body = True
        try:
            request = await self._read_head()
        except h11.RemoteProtocolError as error:
            await self._refuse(error)
            return False
        version = "1.0" if request.http_version == b"1.0" else "1.1"
        scope = self._site.scope(version, request.method, request.target, list(request.headers))
        self._is_endless = scope["path"].endswith(ENDLESS_PATHS)
        self._wants_body = request.method != b"HEAD"
        await self._site.application(scope, self._receive, self._send)
        self._connection.expect_bytes()
        while self._h11.their_state is h11.SEND_BODY and self._h11.our_state is h11.DONE:
            if (await self._receive())["type"] == "http.disconnect":
                return False
        self._connection.deadline = math.inf
        return self._h11.our_state is h11.DONE and self._h11.their_state is h11.DONE

    async def _refuse(self, error: h11.RemoteProtocolError) -> None:
        self._is_stopping = True
        if self._h11.our_state in (h11.IDLE, h11.SEND_RESPONSE):
            status = HTTPStatus(error.error_status_hint)
            response = PlainTextResponse(f"{status.value} {status.phrase}", status.value)
            await response({"type": "http"}, self._receive, self._send)

    # --- From the client

    async def _read_head(self) -> h11.Request:
        self._idle_since = monotonic()
        while not self._unread or self._unread[0] in b"\r\n":  # some clients send a trailing CRLF
            await self._until_bytes()
            self._unread = self._unread.lstrip(b"\r\n")
        self._idle_since = None
        self._connection.expect_bytes()
        # h11 limits only an incomplete head, so it must not get more than the limit at once.
        room = HEADER_BYTES
        while True:
            room -= await self._feed(room)
            if isinstance(event := self._h11.next_event(), h11.Request):
                self._connection.deadline = math.inf
                return event

    async def _until_bytes(self) -> None:
        while not self._unread:
            if self._has_ended or not self._connection.is_open:
                raise ConnectionResetError
            self._connection.transport.resume_reading()
            self._arrived.clear()
            await self._arrived.wait()

    async def _feed(self, most: int) -> int:
        await self._until_bytes()
        data = bytes(self._unread[:most])
        del self._unread[:most]
        self._h11.receive_data(data)
        return len(data)

    async def _receive(self) -> Message:
        """The application limits the time and the size of a body."""
        try:
            if self._h11.their_state is h11.SEND_BODY:
                return await self._read_body()
            await self._until_client_leaves()
        except h11.RemoteProtocolError as error:
            await self._refuse(error)
            self._connection.close(lingers=not self._has_ended)
        except ConnectionError:
            self._connection.close()
        return {"type": "http.disconnect"}

    async def _read_body(self) -> Message:
        if self._h11.they_are_waiting_for_100_continue:
            proceed = h11.InformationalResponse(status_code=100, headers=[], reason="Continue")
            await self._write(self._h11.send(proceed))
        while (event := self._h11.next_event()) is h11.NEED_DATA:
            await self._feed(_UNREAD_BYTES)
        if isinstance(event, h11.Data):
            return {"type": "http.request", "body": bytes(event.data), "more_body": True}
        return {"type": "http.request"}

    async def _until_client_leaves(self) -> None:
        """A client that has closed its half may still read. But a watch would never find out."""
        while self._connection.is_open and not (self._has_ended and self._is_endless):
            if self._is_endless and self._unread:  # the end must not wait behind these bytes
                self._is_stopping = True
                self._unread.clear()
                self._connection.transport.resume_reading()
            self._arrived.clear()
            await self._arrived.wait()

    # --- To the client

    async def _send(self, message: Message) -> None:
        if not self._connection.is_open:
            raise ConnectionResetError
        if message["type"] == "http.response.start":
            self._unsent = self._h11.send(self._response(message))
            return
        data, self._unsent = self._unsent, b""
        if self._wants_body and (body := message.get("body")):
            data += self._h11.send(h11.Data(body))
        if not message.get("more_body"):
            data += self._h11.send(h11.EndOfMessage())
        await self._write(data)

    def _response(self, start: Message) -> h11.Response:
        headers = [*start["headers"], (b"date", formatdate(usegmt=True).encode())]
        # A client that was not asked for its body may or may not send it.
        if self._is_stopping or self._h11.they_are_waiting_for_100_continue:
            headers.append((b"connection", b"close"))
        status = HTTPStatus(start["status"])
        return h11.Response(status_code=status.value, headers=headers, reason=status.phrase)

    async def _write(self, data: bytes) -> None:
        connection = self._connection
        written = 0
        try:
            while written < len(data):
                if not connection.is_open:
                    raise ConnectionResetError
                if connection.blocked_since is None:
                    connection.transport.write(data[written : written + WRITE_BYTES])
                    written += WRITE_BYTES
                else:
                    self._resumed.clear()
                    await self._resumed.wait()
        except asyncio.CancelledError:  # an error may follow, and must not begin amid a chunk
            self._unsent = data[written:]
            raise
