"""One stream of HTTP/2, as a call of the application."""

import asyncio
from collections.abc import Awaitable
from contextlib import suppress
from typing import Protocol

import ngh2
from starlette.responses import Response
from starlette.types import Message

from ionian.service.etcd.ports.http.site import ENDLESS_PATHS, WHOLE_RESPONSE, Header, Site
from ionian.service.etcd.services.member import logger

_QUEUED_BYTES = 64 << 10
"""If a connection has more that is unsent, each call waits until its own part is sent."""


class Owner(Protocol):
    """The interface from a stream to its connection."""

    site: Site
    h2: ngh2.Connection
    draining: set[Stream]

    def flush_soon(self) -> None:
        """Write the queued frames."""

    def finish_call(self) -> None:
        """Write the last frames of a call."""


class Stream:
    """Once it is closed, the application receives a disconnect, and sending raises an OSError."""

    def __init__(self, owner: Owner, number: int) -> None:
        self.is_endless = False
        self._owner = owner
        self._h2 = owner.h2
        self._number = number
        self._task: asyncio.Task[None] | None = None
        self._is_closed = False

        self._unread: bytearray | None = None
        self._has_request = False
        """Whether the client has sent all of it."""
        self._arrived: asyncio.Event | None = None

        self._start: Message | None = None
        """The response's headers wait for its body, which may be empty."""
        self._wants_body = True
        self._has_trailers = False
        self._drained: asyncio.Event | None = None

        self._given_bytes = 0
        """The total bytes that the client and the application have passed to this stream."""
        self._checked_bytes = -1
        self._stuck_since = 0.0

    async def run(self, headers: list[Header] | None, loop: asyncio.AbstractEventLoop) -> None:
        """Answer the request. None means that the headers are too large."""
        if self._is_closed:
            return
        site = self._owner.site
        fields = dict(headers or ())
        self._task = asyncio.current_task(loop)
        assert self._task is not None
        site.tasks.add(self._task)
        try:
            answering = None
            if self._has_request and self._unread and site.shortcut:
                answering = site.shortcut(fields, self._unread, self._receive, self._send)
            if answering is None:
                answering = self._call_application(headers, fields)
            else:
                self._consume()
            await answering
        except ConnectionError:
            pass
        except Exception:
            logger.exception("a request for %r has failed", fields.get(b":path"))
            self._reset(ngh2.ErrorCode.INTERNAL_ERROR)
        finally:
            site.tasks.remove(self._task)
            self._task = None  # it keeps its cancellation, and that keeps this frame
            self.is_endless = False
            self.close()
            self._owner.finish_call()

    def _call_application(
        self, headers: list[Header] | None, fields: dict[bytes, bytes]
    ) -> Awaitable[None]:
        site = self._owner.site
        application = site.application
        if b":method" not in fields or b":path" not in fields:
            application = Response(status_code=431 if headers is None else 400)
        method, target = fields.get(b":method", b""), fields.get(b":path", b"")
        scope = site.scope("2", method, target, list(headers or ()))
        self.is_endless = scope["path"].endswith(ENDLESS_PATHS)
        self._wants_body = method != b"HEAD"
        return application(scope, self._receive, self._send)

    # --- From the client

    def take(self, data: bytes, *, is_last: bool) -> None:
        """The next bytes of the request."""
        if self._unread is None:
            self._unread = bytearray(data)
        else:
            self._unread += data
        self._has_request = is_last
        if self._is_closed:
            self._consume()
            return
        self._given_bytes += len(data)
        if self._arrived:
            self._arrived.set()

    async def _receive(self) -> Message:
        while self._unread is None and not self._is_closed:
            self._arrived = asyncio.Event()
            await self._arrived.wait()
        if self._is_closed:
            return {"type": "http.disconnect"}
        return {"type": "http.request", "body": self._consume(), "more_body": not self._has_request}

    def _consume(self) -> bytes:
        """Acknowledge bytes, even unwanted ones. Otherwise the connection's window shrinks."""
        data = bytes(self._unread or b"")
        self._unread = None
        if data:
            try:
                self._h2.acknowledge_received_data(len(data), self._number)
            except ngh2.ConnectionStateError:
                return data
            if self._h2.want_write:
                self._owner.flush_soon()
        return data

    # --- To the client

    async def _send(self, message: Message) -> None:
        if self._is_closed:
            raise ConnectionResetError
        try:
            if message["type"] == WHOLE_RESPONSE:
                self._given_bytes += len(message["body"])
                self._h2.send_response(self._number, message["headers"])
                self._h2.send_data(self._number, message["body"])
                self._h2.send_trailers(self._number, message["trailers"])
            elif message["type"] == "http.response.start":
                self._start = message
                self._has_trailers = message.get("trailers", False)
                return
            elif message["type"] == "http.response.trailers":
                self._h2.send_trailers(self._number, message["headers"])
            else:
                self._send_body(message)
                if self._has_trailers and not message.get("more_body"):
                    return  # later trailers would have to wait for the window again
            if self._h2.queued_body_size() > _QUEUED_BYTES:
                await self._drain()
        except ngh2.NGH2Error:
            raise ConnectionResetError from None

    def _send_body(self, message: Message) -> None:
        body = message.get("body", b"") if self._wants_body else b""
        ends = not self._has_trailers
        if message.get("more_body"):
            ends = False
            self._owner.flush_soon()
        if start := self._start:
            self._start = None
            headers = [(b":status", b"%d" % start["status"]), *start["headers"]]
            self._h2.send_response(self._number, headers, end_stream=ends and not body)
            if not body:
                return
        if body or ends:
            self._given_bytes += len(body)
            self._h2.send_data(self._number, body, end_stream=ends)

    async def _drain(self) -> None:
        self._drained = asyncio.Event()
        self.notice_window()
        try:
            await self._drained.wait()
        finally:
            self._drained = None

    def notice_window(self) -> None:
        """The client may take more bytes of this stream."""
        if self._drained:
            self._owner.draining.add(self)
            self._owner.flush_soon()

    def keeps_draining(self) -> bool:
        """Call this after a write. A stream that the client has paused costs later ones nothing."""
        if self._is_closed or not self._drained:
            return False
        if self._h2.queued_body_size(self._number):
            return self._h2.stream_remote_window_size(self._number) > 0
        self._drained.set()
        return False

    # --- The end

    def is_done(self) -> bool:
        """Whether it has nothing more to send."""
        return self._is_closed and not self._h2.queued_body_size(self._number)

    def check(self, now: float) -> None:
        """End the stream if it has waited too long for the client to send or to read."""
        queued = self._h2.queued_body_size(self._number)
        moved = self._given_bytes - queued
        awaits_request = self._arrived and not self._arrived.is_set() and not self._has_request
        if moved != self._checked_bytes or not (queued or awaits_request or self._is_closed):
            self._checked_bytes = moved
            self._stuck_since = now
        elif now > self._stuck_since + self._owner.site.limits.patience:
            self._reset(ngh2.ErrorCode.NO_ERROR if self.is_done() else ngh2.ErrorCode.CANCEL)

    def _reset(self, code: ngh2.ErrorCode) -> None:
        with suppress(ngh2.NGH2Error):
            self._h2.reset_stream(self._number, code)
        self._owner.flush_soon()
        self.close()

    def cancel(self) -> None:
        """The client has cancelled the call."""
        if self._task is not None:
            self._task.cancel()

    def close(self) -> None:
        """Disconnect the application from the client."""
        self._is_closed = True
        if self._unread:
            self._consume()
        if self._arrived:
            self._arrived.set()
        if self._drained:
            self._drained.set()
