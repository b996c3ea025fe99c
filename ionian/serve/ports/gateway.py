"""The HTTP server: etcd's JSON gateway, `/health`, `/version` and `/metrics`."""

from __future__ import annotations

import asyncio
import json
import re
import socket
import ssl
from collections.abc import AsyncIterator, Callable, Iterator, Sequence
from contextlib import contextmanager
from functools import partial
from time import monotonic
from typing import Any, TypeVar

import uvicorn
from google.protobuf import json_format
from grpc import StatusCode
from prometheus_client import CONTENT_TYPE_LATEST, generate_latest
from starlette.applications import Starlette
from starlette.requests import ClientDisconnect, Request
from starlette.responses import JSONResponse, Response
from starlette.routing import Route
from starlette.types import Receive, Scope, Send

import ionian
from ionian.serve.api.errors import CallError, Error, EtcdError, invalid, unimplemented
from ionian.serve.api.messages import API_VERSION
from ionian.serve.ports.listening import ClientTLS
from ionian.serve.ports.metrics import Meter, Metrics
from ionian.serve.ports.rpc import OVERHEAD_BYTES
from ionian.serve.services import methods
from ionian.serve.services.maintenance import Maintenance
from ionian.serve.services.member import Member
from ionian.serve.services.methods import Method, Streaming, Unary
from ionian.serve.services.racing import race

T = TypeVar("T")

_PREFIXES = ("/v3", "/v3beta")
_ALSO_BELOW_KV = ("lease/revoke", "lease/timetolive", "lease/leases")
_BASE64 = re.compile(r"[\w+/\r\n-]*={0,2}\s*", re.ASCII)
_SHORT_BYTES = 32 << 10
"""Larger messages are converted in a thread."""
_HTTP_STATUS = {
    StatusCode.INVALID_ARGUMENT: 400,
    StatusCode.OUT_OF_RANGE: 400,
    StatusCode.PERMISSION_DENIED: 403,
    StatusCode.NOT_FOUND: 404,
    StatusCode.FAILED_PRECONDITION: 412,
    StatusCode.RESOURCE_EXHAUSTED: 429,
    StatusCode.UNIMPLEMENTED: 501,
    StatusCode.UNAVAILABLE: 503,
}


def application(member: Member, served: Sequence[Unary | Streaming], metrics: Metrics) -> Starlette:
    """The pages for monitoring, and a path for each of the given methods."""

    async def health(request: Request) -> Response:
        query = request.query_params
        reason = await Maintenance(member).illness(
            ignores_space="NOSPACE" in query.getlist("exclude"),
            is_local=query.get("serializable") == "true",
        )
        if reason:
            return JSONResponse({"health": "false", "reason": reason}, 503)
        return JSONResponse({"health": "true"})

    async def version(_: Request) -> Response:
        cluster = f"{API_VERSION.rpartition('.')[0]}.0"
        etcd = {"etcdserver": API_VERSION, "etcdcluster": cluster}
        return JSONResponse(etcd | {"ionian": ionian.__version__})

    async def show_metrics(_: Request) -> Response:
        return Response(generate_latest(metrics.registry), media_type=CONTENT_TYPE_LATEST)

    async def refuse(request: Request) -> Response:
        return _refusal(unimplemented(request.url.path))

    routes = [Route("/health", health), Route("/version", version), Route("/metrics", show_metrics)]
    for prefix in _PREFIXES if served else ():
        for method in served:
            endpoint = partial(_answer, member, method, metrics.meter(method))
            for below in ("", "kv/") if method.path in _ALSO_BELOW_KV else ("",):
                routes.append(Route(f"{prefix}/{below}{method.path}", endpoint, methods=["POST"]))
        routes.append(Route(f"{prefix}/{{rest:path}}", refuse, methods=["POST"]))
    routes.append(Route("/v2/{rest:path}", refuse, methods=["GET", "PUT", "POST", "DELETE"]))
    return Starlette(routes=routes)


async def _answer(
    member: Member, method: Unary | Streaming, meter: Meter, request: Request
) -> Response:
    began = monotonic()
    needs_leader = request.headers.get("grpc-metadata-hasleader") == "true"
    try:
        if "origin" in request.headers:  # else any web page could write to a member on loopback
            raise CallError(StatusCode.PERMISSION_DENIED, "ionian: browsers are not served")
        body = await _body(request, 2 * (member.limits.request_bytes + OVERHEAD_BYTES))
        requests = await _converted(partial(_from_json, method), body)
        if isinstance(method, Streaming):
            return _Stream(member, method, meter, requests, needs_leader)
        if len(requests) > 1:
            raise invalid(f"{method.name} takes one JSON object; got {len(requests)}")
        encoded = await methods.call(member, method, requests[0], lambda: needs_leader)
    except CallError as error:
        meter.count(error.code)
        return _refusal(error)
    meter.count(StatusCode.OK, monotonic() - began)
    text = await _converted(partial(_to_json, method), encoded)
    return Response(text, media_type="application/json")


async def _body(request: Request, limit: int) -> bytes:
    body = bytearray()
    try:
        async for chunk in request.stream():
            body += chunk
            if len(body) > limit:
                raise EtcdError(Error.TOO_LARGE)
    except ClientDisconnect:
        raise CallError(StatusCode.CANCELLED, "the client has left") from None
    return bytes(body)


async def _converted(convert: Callable[[bytes], T], data: bytes) -> T:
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
    except (ValueError, RecursionError, json_format.ParseError) as error:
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


def _to_json(method: Method, encoded: bytes) -> bytes:
    response = method.response.FromString(encoded)
    fields = json_format.MessageToDict(response, preserving_proto_field_name=True)
    return _dumped(fields)


def _dumped(value: dict[str, Any]) -> bytes:
    return json.dumps(value, separators=(",", ":")).encode()


def _refusal(error: CallError) -> Response:
    fields = {"error": error.text, "message": error.text, "code": error.code.value[0]}
    return Response(_dumped(fields), _HTTP_STATUS.get(error.code, 500), None, "application/json")


class _Stream(Response):
    """One line of JSON for each response, until the client leaves."""

    def __init__(
        self,
        member: Member,
        method: Streaming,
        meter: Meter,
        requests: list[bytes],
        needs_leader: bool,
    ) -> None:
        self._serve = partial(methods.stream, member, method, needs_leader=needs_leader)
        self._method = method
        self._meter = meter
        self._requests = requests

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        has_begun = False

        async def write(line: bytes, status: int = 200) -> None:
            nonlocal has_begun
            if not has_begun:
                has_begun = True
                headers = [(b"content-type", b"application/json")]
                await send({"type": "http.response.start", "status": status, "headers": headers})
            await send({"type": "http.response.body", "body": line, "more_body": bool(line)})

        async def write_result(encoded: bytes) -> None:
            result = await _converted(partial(_to_json, self._method), encoded)
            await write(b'{"result":%b}\n' % result)

        async def until_client_leaves() -> None:
            while (await receive())["type"] != "http.disconnect":
                pass

        try:
            await race(self._serve(self._each_request(), write_result), until_client_leaves())
            self._meter.count(StatusCode.OK)
        except CallError as error:
            self._meter.count(error.code)
            status = _HTTP_STATUS.get(error.code, 500)
            fields = {"grpc_code": error.code.value[0], "http_code": status, "message": error.text}
            await write(_dumped({"error": fields}) + b"\n", status)
        await write(b"")

    async def _each_request(self) -> AsyncIterator[bytes]:
        for request in self._requests:
            yield request


class HttpServer(uvicorn.Server):
    """Uvicorn within a program that handles the signals itself."""

    def __init__(self, served: Starlette, listening: socket.socket, tls: ClientTLS | None) -> None:
        self.socket = listening
        config = uvicorn.Config(
            served,
            lifespan="off",
            ws="none",
            log_config=None,
            access_log=False,
            server_header=False,
            proxy_headers=False,
            timeout_keep_alive=600,  # clients keep their connections between calls
            timeout_graceful_shutdown=1,
        )
        if tls is not None:
            config.ssl_certfile = tls.certificate
            config.ssl_keyfile = tls.key
            if tls.authority is not None:
                config.ssl_ca_certs = str(tls.authority)
                config.ssl_cert_reqs = ssl.CERT_REQUIRED
        super().__init__(config)

    @contextmanager
    def capture_signals(self) -> Iterator[None]:
        """Leave them alone."""
        yield
