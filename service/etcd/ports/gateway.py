"""etcd's JSON gateway, as an ASGI application."""

import asyncio
import json
import re
from collections.abc import AsyncIterator, Callable, Iterable, Iterator, Sequence
from contextlib import asynccontextmanager
from functools import partial
from http import HTTPStatus
from itertools import chain
from time import monotonic
from typing import Any

from google.protobuf import json_format
from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route
from starlette.types import ASGIApp, Receive, Scope, Send

from ionian.service.etcd.api import long_responses
from ionian.service.etcd.api.errors import CallError, Code, Error, EtcdError, invalid, unimplemented
from ionian.service.etcd.api.long_responses import LongResponse, coalesced, dumped, to_json
from ionian.service.etcd.ports import monitoring
from ionian.service.etcd.ports.deadlines import DeadlineExceeded, seconds_of
from ionian.service.etcd.ports.metrics import Meter, Metrics
from ionian.service.etcd.ports.quotas import Body, Quotas, client_left, until_client_leaves
from ionian.service.etcd.services import methods
from ionian.service.etcd.services.member import Member
from ionian.service.etcd.services.methods import Method, Streaming, Unary
from ionian.service.etcd.services.task_helpers import race

_PREFIXES = ("/v3", "/v3beta")
_ALSO_BELOW_KV = ("lease/revoke", "lease/timetolive", "lease/leases")
_BASE64 = re.compile(r"[\w+/\r\n-]*={0,2}\s*", re.ASCII)
_SHORT_BYTES = 32 << 10
"""Larger messages are converted in a thread."""
_JSON = [(b"content-type", b"application/json")]
_HTTP_STATUS = {
    Code.INVALID_ARGUMENT: 400,
    Code.OUT_OF_RANGE: 400,
    Code.PERMISSION_DENIED: 403,
    Code.NOT_FOUND: 404,
    Code.DEADLINE_EXCEEDED: 408,
    Code.FAILED_PRECONDITION: 412,
    Code.RESOURCE_EXHAUSTED: 429,
    Code.UNIMPLEMENTED: 501,
    Code.UNAVAILABLE: 503,
}


def application(
    member: Member, served: Sequence[Unary | Streaming], metrics: Metrics, room: Quotas
) -> ASGIApp:
    """The pages for monitoring, and a path for each of the given methods."""

    async def refuse(request: Request) -> Response:
        return _refusal(unimplemented(request.scope["path"]))

    routes = monitoring.routes(member, metrics)
    for prefix in _PREFIXES if served else ():
        for method in (each for each in served if each.path):
            endpoint = partial(_answer, member, room, method, metrics.meter(method))
            for below in ("", "kv/") if method.path in _ALSO_BELOW_KV else ("",):
                routes.append(Route(f"{prefix}/{below}{method.path}", endpoint, methods=["POST"]))
        routes.append(Route(f"{prefix}/{{rest:path}}", refuse, methods=["POST"]))
    routes.append(Route("/v2/{rest:path}", refuse, methods=["GET", "PUT", "POST", "DELETE"]))
    return partial(_route, Starlette(routes=routes))


async def _route(routes: ASGIApp, scope: Scope, receive: Receive, send: Send) -> None:
    """HAProxy probes with OPTIONS by default. Unlike etcd's, the answer allows no CORS."""
    answer = Response() if scope["method"] == "OPTIONS" else routes
    await answer(scope, receive, send)


@asynccontextmanager
async def _deadline(scope: Scope) -> AsyncIterator[None]:
    try:
        async with asyncio.timeout(seconds_of(dict(scope["headers"]).get(b"grpc-timeout", b""))):
            yield
    except TimeoutError:
        raise DeadlineExceeded from None


async def _answer(
    member: Member, room: Quotas, method: Unary | Streaming, meter: Meter, request: Request
) -> Response:
    began = monotonic()
    needs_leader = request.headers.get("grpc-metadata-hasleader") == "true"
    try:
        if "origin" in request.headers:  # else any web page could write to a member on loopback
            raise CallError(Code.PERMISSION_DENIED, "ionian: browsers are not served")
        with room:
            requests = await _converted(partial(_from_json, method), await _body(room, request))
            if isinstance(method, Streaming):
                return _Stream(member, room, method, meter, requests, needs_leader)
            if len(requests) > 1:
                raise invalid(f"{method.name} takes one JSON object; got {len(requests)}")
            async with _deadline(request.scope):
                encoded = await methods.call(member, method, requests[0], needs_leader)
    except CallError as error:
        meter.count(error.code)
        return _refusal(error)
    meter.count(Code.OK, monotonic() - began)
    if isinstance(encoded, LongResponse):
        return _Pieces(encoded)
    text = await _converted(partial(to_json, method.response), encoded)
    return Response(text, media_type="application/json")


async def _body(room: Quotas, request: Request) -> bytes:
    limit = 2 * room.largest_message  # JSON is longer than protobuf
    body = Body(room, request.receive)
    await body.fill(limit + 1)
    if len(body.data) > limit:
        raise EtcdError(Error.TOO_LARGE)
    return bytes(body.data)


async def _converted[T](convert: Callable[[bytes], T], data: bytes) -> T:
    return await asyncio.to_thread(convert, data) if len(data) > _SHORT_BYTES else convert(data)


def _from_json(method: Method, body: bytes) -> list[bytes]:
    """The encoded requests in a sequence of JSON objects. An empty body is an empty request."""
    requests = []
    try:
        for value in _json_values(body.decode().strip() or "{}"):
            if not isinstance(value, dict):
                raise invalid(f"{method.name} takes a JSON object; got {json.dumps(value)}")
            request = json_format.ParseDict(value, method.request())
            _check_base64(value, request.DESCRIPTOR)
            requests.append(request.SerializeToString())
    except RecursionError:
        raise invalid("the JSON exceeds the limit of recursion; nest it less deeply") from None
    except (ValueError, json_format.ParseError) as error:
        raise invalid(" ".join(str(error).split())) from None
    return requests


def _check_base64(fields: dict[str, Any], descriptor: Any) -> None:
    """Protobuf skips the characters that base64 lacks, and would store another key."""
    for name, value in fields.items():
        field = descriptor.fields_by_name.get(name) or descriptor.fields_by_camelcase_name.get(name)
        for item in value if isinstance(value, list) else [value]:
            if isinstance(item, dict):
                _check_base64(item, field.message_type)
            elif item and field and field.type == field.TYPE_BYTES and not _BASE64.fullmatch(item):
                raise invalid(f"{name} must be in base64; got {json.dumps(item)}")


def _json_values(text: str) -> Iterator[object]:
    decoder = json.JSONDecoder()
    position = 0
    while position < len(text):
        if text[position].isspace():
            position += 1
        else:
            value, position = decoder.raw_decode(text, position)
            yield value


async def _in_thread(pieces: Iterable[bytes]) -> AsyncIterator[bytes]:
    rest = coalesced(pieces)
    while piece := await asyncio.to_thread(next, rest, b""):
        yield piece


def _status(error: CallError) -> int:
    return 504 if isinstance(error, DeadlineExceeded) else _HTTP_STATUS.get(error.code, 500)


def _refusal(error: CallError) -> Response:
    fields = {"error": error.text, "message": error.text, "code": error.code.value}
    return Response(dumped(fields), _status(error), None, "application/json")


class _Pieces(Response):
    """A response that is converted while it is sent, so its length is not announced."""

    def __init__(self, response: LongResponse) -> None:
        self._response = response

    async def __call__(self, _scope: Scope, _receive: Receive, send: Send) -> None:
        await send({"type": "http.response.start", "status": 200, "headers": _JSON})
        async for piece in _in_thread(self._response.json_pieces()):
            await send({"type": "http.response.body", "body": piece, "more_body": True})
        await send({"type": "http.response.body"})


class _Stream(Response):
    """One line of JSON for each response, until the client leaves."""

    def __init__(
        self,
        member: Member,
        room: Quotas,
        method: Streaming,
        meter: Meter,
        requests: list[bytes],
        needs_leader: bool,
    ) -> None:
        self._serve = partial(methods.stream, member, method, needs_leader=needs_leader)
        self._quotas = room
        self._method = method
        self._meter = meter
        self._requests = requests

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        has_begun = False

        async def write(line: bytes, status: int = 200) -> None:
            nonlocal has_begun
            if not has_begun:
                has_begun = True
                await send({"type": "http.response.start", "status": status, "headers": _JSON})
            await send({"type": "http.response.body", "body": line, "more_body": bool(line)})

        async def write_result(encoded: long_responses.Response) -> None:
            try:
                if isinstance(encoded, LongResponse):
                    line = chain([b'{"result":'], encoded.json_pieces(), [b"}\n"])
                    async for piece in _in_thread(line):
                        await write(piece)
                else:
                    result = await _converted(partial(to_json, self._method.response), encoded)
                    await write(b'{"result":%b}\n' % result)
            except OSError:
                raise client_left() from None

        try:
            with self._quotas:
                serving = self._serve(self._each_request(), write_result)
                async with _deadline(scope):
                    await race(serving, until_client_leaves(receive))
            self._meter.count(Code.OK)
        except CallError as error:
            self._meter.count(error.code)
            status = _status(error)
            fields = {
                "grpc_code": error.code.value,
                "http_code": status,
                "message": error.text,
                "http_status": HTTPStatus(status).phrase,
            }
            await write(dumped({"error": fields}) + b"\n", status)
        await write(b"")

    async def _each_request(self) -> AsyncIterator[bytes]:
        for request in self._requests:
            yield request
