"""The gRPC server. It passes encoded messages, and the services decode them."""

from __future__ import annotations

from collections.abc import AsyncIterator, Sequence
from contextlib import suppress
from functools import partial
from time import monotonic
from typing import TYPE_CHECKING, TypeAlias

import grpc
from grpc import StatusCode

from ionian.serve.api.errors import CallError, unimplemented
from ionian.serve.ports.listening import ClientTLS, StartError, bound
from ionian.serve.ports.metrics import Meter, Metrics
from ionian.serve.services import methods
from ionian.serve.services.member import Member
from ionian.serve.services.methods import Streaming, Unary
from ionian.serve.services.urls import Url

if TYPE_CHECKING:
    Context: TypeAlias = grpc.aio.ServicerContext[bytes, bytes]
    Handler: TypeAlias = grpc.RpcMethodHandler[bytes, bytes]

OVERHEAD_BYTES = 512 << 10
"""As in etcd, a request that is too large by up to this much gets etcd's error, not gRPC's."""
_OPTIONS = {
    "grpc.so_reuseport": 0,  # else a second member would share the port in silence
    "grpc.enable_channelz": 0,
    "grpc.max_send_message_length": -1,
    "grpc.keepalive_permit_without_calls": 1,  # etcdctl pings every few seconds
    "grpc.http2.max_ping_strikes": 0,
    "grpc.server.max_pending_requests": 100_000,  # the replica says when it is overloaded
    "grpc.server.max_pending_requests_hard_limit": 100_000,
}


class _Router(grpc.GenericRpcHandler):
    def __init__(self, member: Member, served: Sequence[Unary | Streaming], metrics: Metrics):
        self._member = member
        self._handlers = {
            f"/etcdserverpb.{method.service}/{method.name}": self._handler(method, metrics)
            for method in served
        }

    def service(self, handler_call_details: grpc.HandlerCallDetails) -> Handler:
        path = handler_call_details.method
        handler = self._handlers.get(path)
        return handler or grpc.stream_stream_rpc_method_handler(partial(_refuse, path))

    def _handler(self, method: Unary | Streaming, metrics: Metrics) -> Handler:
        meter = metrics.meter(method)
        if isinstance(method, Unary):
            return grpc.unary_unary_rpc_method_handler(partial(self._call, method, meter))
        return grpc.stream_stream_rpc_method_handler(partial(self._stream, method, meter))

    async def _call(self, method: Unary, meter: Meter, data: bytes, context: Context) -> bytes:
        began = monotonic()
        code = StatusCode.CANCELLED
        try:
            needs_leader = partial(_needs_leader, context)
            response = await methods.call(self._member, method, data, needs_leader)
            code = StatusCode.OK
        except CallError as error:
            code = error.code
            await context.abort(code, error.text)
        finally:
            meter.count(code, monotonic() - began)
        return response

    async def _stream(
        self, method: Streaming, meter: Meter, data: AsyncIterator[bytes], context: Context
    ) -> None:
        async def send(response: bytes) -> None:
            try:
                await context.write(response)
            except grpc.aio.BaseError:
                raise CallError(StatusCode.CANCELLED, "the client has left") from None

        code = StatusCode.CANCELLED
        try:
            await methods.stream(self._member, method, data, send, _needs_leader(context))
            code = StatusCode.OK
        except CallError as error:
            code = error.code
            with suppress(grpc.aio.InternalError):  # the client has left
                await context.abort(code, error.text)
        finally:
            meter.count(code)


def _needs_leader(context: Context) -> bool:
    return ("hasleader", "true") in map(tuple, context.invocation_metadata() or ())


async def _refuse(path: str, _: AsyncIterator[bytes], context: Context) -> None:
    error = unimplemented(path.removeprefix("/"))
    await context.abort(error.code, error.text)


def rpc_server(
    member: Member,
    served: Sequence[Unary | Streaming],
    metrics: Metrics,
    urls: Sequence[Url],
    tls: ClientTLS | None,
) -> grpc.aio.Server:
    """A server that has its ports, and has not started."""
    largest = {"grpc.max_receive_message_length": member.limits.request_bytes + OVERHEAD_BYTES}
    router = _Router(member, served, metrics)
    server = grpc.aio.server(handlers=[router], options=list((_OPTIONS | largest).items()))
    for url in urls:
        bound(url).close()  # unlike grpcio, this says why a port cannot be used
        try:
            if url.is_secure and tls is not None:
                server.add_secure_port(url.address, _credentials(tls))
            else:
                server.add_insecure_port(url.address)
        except RuntimeError:
            raise StartError(f"cannot listen at {url}; check the URL and its certificate") from None
    return server


def _credentials(tls: ClientTLS) -> grpc.ServerCredentials:
    authority = None if tls.authority is None else tls.authority.read_bytes()
    pair = (tls.key.read_bytes(), tls.certificate.read_bytes())
    return grpc.ssl_server_credentials([pair], authority, authority is not None)
