"""gRPC as an ASGI application. It passes encoded messages, and the services decode them.

A call is a POST of HTTP/2. Each message has a prefix: one byte that says whether it is compressed,
and four for its length. The status follows in trailers, so the server must offer ASGI's extension
`http.response.trailers`. Most calls are short, and come and go in one piece.
"""

import asyncio
import zlib
from collections.abc import AsyncIterator, Awaitable, Sequence
from dataclasses import dataclass
from time import monotonic
from urllib.parse import quote

from starlette.types import ASGIApp, Receive, Scope, Send

from ionian.service.etcd.api.errors import CallError, Code, invalid, unimplemented
from ionian.service.etcd.api.long_responses import LongResponse, Response, coalesced
from ionian.service.etcd.ports.deadlines import DeadlineExceeded, seconds_of
from ionian.service.etcd.ports.http.site import WHOLE_RESPONSE
from ionian.service.etcd.ports.metrics import Meter, Metrics
from ionian.service.etcd.ports.quotas import Body, Quotas, client_left, until_client_leaves
from ionian.service.etcd.services import methods
from ionian.service.etcd.services.member import Member
from ionian.service.etcd.services.methods import Streaming, Unary
from ionian.service.etcd.services.task_helpers import race

_PREFIX_BYTES = 5
_GRPC = b"application/grpc"
_WINDOW_BITS = {b"gzip": 16 + zlib.MAX_WBITS, b"deflate": zlib.MAX_WBITS}
_PRINTABLE = bytes(range(0x20, 0x7F)).replace(b"%", b"")
_HEADERS = [(b"content-type", _GRPC)]
_ENCODINGS = (b"grpc-accept-encoding", b"identity,deflate,gzip")
_START = {"type": "http.response.start", "status": 200, "headers": _HEADERS, "trailers": True}
_END_OF_BODY = {"type": "http.response.body"}
_TRAILERS = [(b"grpc-status", b"0"), (b"grpc-message", b"")]
_OK = {"type": "http.response.trailers", "headers": _TRAILERS}
_WHOLE = {
    "type": WHOLE_RESPONSE,
    "headers": [(b":status", b"200"), *_HEADERS],
    "trailers": _TRAILERS,
}


@dataclass(frozen=True, slots=True)
class _Route:
    method: Unary | Streaming
    meter: Meter


class Rpc:
    """Answers gRPC, and hands every other request to the application `other`."""

    def __init__(
        self,
        member: Member,
        served: Sequence[Unary | Streaming],
        metrics: Metrics,
        room: Quotas,
        other: ASGIApp,
    ) -> None:
        self._member = member
        self._routes = {
            f"/{method.rpc_path}".encode(): _Route(method, metrics.meter(method))
            for method in served
        }
        self._quotas = room
        self._other = other

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Serve one request."""
        headers = dict(scope["headers"])
        path = scope["path"].removeprefix("/")
        route = self._routes.get(f"/{path}".encode())
        content_type = headers.get(b"content-type", b"")
        is_grpc = content_type == _GRPC or _is_grpc(headers, is_method=route is not None)
        if not is_grpc or scope["http_version"] != "2":
            await self._other(scope, receive, send)
            return
        call = _Call(self._quotas, receive, send, headers)
        await (call.fail(unimplemented(path)) if route is None else self._serve(route, call, None))

    def shortcut(
        self, headers: dict[bytes, bytes], body: bytearray, receive: Receive, send: Send
    ) -> Awaitable[None] | None:
        """Serve a usual call in fewer steps: one plain message, which has arrived already."""
        route = self._routes.get(headers.get(b":path", b""))
        size = len(body) - _PREFIX_BYTES
        if route is None or type(route.method) is not Unary:
            return None
        if headers.get(b"content-type") != _GRPC or headers.get(b":method") != b"POST":
            return None
        if int.from_bytes(body[:_PREFIX_BYTES]) != size or size > self._quotas.largest_message:
            return None
        call = _Call(self._quotas, receive, send, headers)
        return self._serve(route, call, bytes(body[_PREFIX_BYTES:]))

    async def _serve(self, route: _Route, call: _Call, request: bytes | None) -> None:
        method = route.method
        began = monotonic()
        code = Code.CANCELLED
        try:
            with self._quotas:
                if timeout := call.headers.get(b"grpc-timeout"):
                    async with asyncio.timeout(_seconds(timeout)):
                        response = await call.serve(self._member, method, request)
                else:
                    response = await call.serve(self._member, method, request)
                await call.finish(response)
            code = Code.OK
        except CallError as error:
            code = error.code
            await call.fail(error)
        except TimeoutError:
            code = Code.DEADLINE_EXCEEDED
            await call.fail(DeadlineExceeded())
        finally:
            route.meter.count(code, monotonic() - began if type(method) is Unary else None)


def _is_grpc(headers: dict[bytes, bytes], *, is_method: bool) -> bool:
    """At a method's path the type decides nothing, but a web page must not make a call."""
    if headers.get(b"content-type", b"").startswith((_GRPC + b"+", _GRPC + b";")):
        return True
    return is_method and headers.get(b":method") == b"POST" and b"origin" not in headers


def _seconds(timeout: bytes) -> float:
    seconds = seconds_of(timeout)
    if seconds is None:
        raise invalid(f"grpc-timeout must be like 5S; got {timeout.decode(errors='replace')!r}")
    return seconds


class _Call(Body):
    """One call. If its client has left, a method raises the server's OSError, as ASGI asks."""

    __slots__ = ("_has_begun", "_send", "headers")

    def __init__(
        self, room: Quotas, receive: Receive, send: Send, headers: dict[bytes, bytes]
    ) -> None:
        Body.__init__(self, room, receive)
        self._send = send
        self.headers = headers
        self._has_begun = False

    def serve(
        self, member: Member, method: Unary | Streaming, request: bytes | None
    ) -> Awaitable[Response | None]:
        """Gives the response; None after a stream. Without a `request`, it reads one."""
        needs_leader = self.headers.get(b"hasleader") == b"true"
        if isinstance(method, Streaming):
            return self._stream(member, method, needs_leader)
        if request is None:
            return self._read_and_answer(member, method, needs_leader)
        return methods.call(member, method, request, needs_leader)

    async def _read_and_answer(self, member: Member, method: Unary, needs_leader: bool) -> Response:
        request = await self._next_message()
        if request is None:
            raise invalid(f"the call of {method.name} has no request")
        return await methods.call(member, method, request, needs_leader)

    async def _stream(self, member: Member, method: Streaming, needs_leader: bool) -> None:
        has_read_all = asyncio.Event()

        async def requests() -> AsyncIterator[bytes]:
            while (request := await self._next_message()) is not None:
                yield request
                await asyncio.sleep(0)  # one read may bring thousands, and heartbeats must continue
            has_read_all.set()

        async def notice_leaving() -> None:
            await has_read_all.wait()
            await until_client_leaves(self._receive)
            raise client_left()

        serving = methods.stream(member, method, requests(), self._send_message, needs_leader)
        await race(serving, notice_leaving())

    # --- From the client

    async def _next_message(self) -> bytes | None:
        data = self.data
        while not data:
            if self.has_ended:
                return None
            await self.read()
        if len(data) < _PREFIX_BYTES:
            await self._complete(_PREFIX_BYTES)
        size = int.from_bytes(data[1:_PREFIX_BYTES])
        largest = self._quotas.largest_message
        if size > largest:
            text = f"grpc: received message larger than max ({size} vs. {largest})"
            raise CallError(Code.RESOURCE_EXHAUSTED, text)
        end = _PREFIX_BYTES + size
        if len(data) < end:
            await self._complete(end)
        is_compressed = data[0]
        message = bytes(data[_PREFIX_BYTES:end])
        del data[:end]
        return self._decompressed(message) if is_compressed else message

    async def _complete(self, size: int) -> None:
        await self.fill(size)
        if len(self.data) < size:
            raise invalid("the request ends within a message")

    def _decompressed(self, message: bytes) -> bytes:
        encoding = self.headers.get(b"grpc-encoding", b"identity")
        name = encoding.decode(errors="replace")
        if encoding not in _WINDOW_BITS:
            raise unimplemented(f"compression by {name!r}")
        largest = self._quotas.largest_message
        reader = zlib.decompressobj(_WINDOW_BITS[encoding])
        try:
            plain = reader.decompress(message, largest + 1)
        except zlib.error:
            plain = b""
        if len(plain) > largest:
            text = f"grpc: received message after decompression larger than max {largest}"
            raise CallError(Code.RESOURCE_EXHAUSTED, text)
        if not reader.eof or reader.unused_data:
            raise invalid(f"the request is not valid {name}")
        return plain

    # --- To the client

    async def _send_message(self, message: Response) -> None:
        prefix = len(message).to_bytes(_PREFIX_BYTES)
        try:
            if not self._has_begun:
                self._has_begun = True
                await self._send(_START)
            for piece in [message] if isinstance(message, bytes) else coalesced(message.pieces()):
                body = prefix + piece
                await self._send({"type": "http.response.body", "body": body, "more_body": True})
                prefix = b""
        except OSError:  # a service would take it for an error of its own
            raise client_left() from None

    def finish(self, response: Response | None) -> Awaitable[None]:
        if response is None or isinstance(response, LongResponse):
            return self._finish_in_pieces(response)
        return self._send({**_WHOLE, "body": len(response).to_bytes(_PREFIX_BYTES) + response})

    async def _finish_in_pieces(self, response: LongResponse | None) -> None:
        if response is not None:
            await self._send_message(response)
        elif not self._has_begun:
            await self._send(_START)
        await self._send(_END_OF_BODY)
        await self._send(_OK)

    async def fail(self, error: CallError) -> None:
        text = quote(error.text.strip(), _PRINTABLE, errors="replace").encode()
        status = [(b"grpc-status", b"%d" % error.code), (b"grpc-message", text)]
        if self._has_begun:
            await self._send(_END_OF_BODY)
            await self._send(_OK | {"headers": status})
        else:  # gRPC's libraries repeat a failed call only if its status comes in the headers
            headers = [*_HEADERS, _ENCODINGS, *status]
            await self._send(_START | {"headers": headers, "trailers": False})
            await self._send(_END_OF_BODY)
