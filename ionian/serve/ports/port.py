"""Runs an ASGI application at a URL. To replace h2corn, change only this module."""

from __future__ import annotations

import asyncio
import resource
import socket
from collections.abc import AsyncIterator, Coroutine, Sequence
from contextlib import AsyncExitStack, ExitStack, asynccontextmanager
from dataclasses import replace

import h2corn
from h2corn import _lib
from starlette.types import ASGIApp

from ionian.serve.ports.departures import Departures
from ionian.serve.ports.listening import ClientTLS
from ionian.serve.ports.tls import DESCRIPTORS, Front
from ionian.serve.services.member import Limits
from ionian.serve.services.urls import Url

_ENDLESS_PATHS = (
    "/etcdserverpb.Watch/Watch",
    "/etcdserverpb.Lease/LeaseKeepAlive",
    "/v3/watch",
    "/v3beta/watch",
)
"""Their clients may be silent, or leave responses unread, for any time."""
_OWN_DESCRIPTORS = 128
"""Clients must leave so many to the log, the snapshots and the peers."""
_HEADER_BYTES = 64 << 10
_WINDOW_BYTES = 4 << 20
"""What one connection may send before the application has read it."""

_lib.emit_banner = lambda config, tls: None  # noqa: ARG005  # no option turns it off


def connections_per_port(limits: Limits, urls: Sequence[Url]) -> int:
    """The limit, or a port's share of the files that the process may open."""
    descriptors, _ = resource.getrlimit(resource.RLIMIT_NOFILE)
    if descriptors == resource.RLIM_INFINITY:
        return limits.connections
    shares = sum(DESCRIPTORS if url.is_secure else 1 for url in urls)
    return max(min(limits.connections, (descriptors - _OWN_DESCRIPTORS) // shares), 1)


@asynccontextmanager
async def serving(
    application: ASGIApp, listening: socket.socket, tls: ClientTLS | None, limits: Limits
) -> AsyncIterator[None]:
    """Serve HTTP/1.1 and HTTP/2. At the end, calls get an election timeout to finish."""
    departures = Departures(application, listening.getsockname()[1])
    with ExitStack() as opened:
        async with AsyncExitStack() as running:
            config = _config(listening, limits)
            if tls is not None:
                front = Front(tls, limits, opened)
                config = _config(front.private, limits)
                config = replace(config, proxy_protocol="v1", forwarded_allow_ips=("*",))
                _start(front.run(listening), running)
            server = h2corn.Server(departures, config)
            _start(departures.run(), running)
            _start(server.serve(), running)
            await server.wait_started()
            yield


def _start(work: Coroutine[object, None, None], running: AsyncExitStack) -> None:
    task = asyncio.create_task(work)
    running.push_async_callback(asyncio.wait, [task])
    running.callback(task.cancel)


def _config(listening: socket.socket, limits: Limits) -> h2corn.Config:
    patience = limits.patience
    return h2corn.Config(
        bind=(f"fd://{listening.fileno()}",),
        grpc=True,
        lifespan="off",
        access_log=False,
        date_header=False,
        runtime_threads=1,
        limit_connections=limits.connections,
        # At this limit a client would wait in silence. `Room` refuses it earlier, with an error.
        max_concurrent_streams=2 * limits.calls,
        limit_request_head_size=_HEADER_BYTES,
        h2_max_header_list_size=_HEADER_BYTES,
        h2_max_header_block_size=_HEADER_BYTES,
        h2_initial_connection_window_size=_WINDOW_BYTES,
        h2_initial_stream_window_size=_WINDOW_BYTES // 4,  # a stalled stream must not stop others
        request_policies=(*(_policy(path, 0) for path in _ENDLESS_PATHS), _policy("/*", patience)),
        timeout_handshake=patience,
        timeout_request_header=patience,
        h2_timeout_write=patience,
        timeout_keep_alive=limits.idle_seconds,
        timeout_graceful_shutdown=limits.election_timeout,
    )


def _policy(path: str, seconds: float) -> h2corn.RequestPolicy:
    """Zero means no limit. The applications limit sizes themselves, with etcd's errors."""
    return h2corn.RequestPolicy(
        path=path,
        max_request_body_size=0,
        timeout_request_body_idle=seconds,
        h2_timeout_response_stall=seconds,
    )
