"""The server of the explorer's pages."""

import gc
import socket
from contextlib import closing, suppress
from functools import partial

import uvicorn
from starlette.applications import Starlette
from starlette.middleware import Middleware
from starlette.middleware.base import BaseHTTPMiddleware
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from ionian.explorer.files import is_small_enough
from ionian.explorer.guard import guard
from ionian.explorer.site import Site
from ionian.explorer.templates import ASSETS
from ionian.explorer.versions import Answer, Asked, Load, Versions
from ionian.spec.language import IonianError

_LONGEST_REQUEST = 1 << 16
"""The maximum size in bytes of a request's address and headers."""
_PLAIN_PARTS = ("type", "method", "scheme", "server", "path", "query_string", "headers")
"""The parts of an ASGI scope that the pages need, and that another process can receive."""


class Explorer:
    """The web application.

    `site` has the pages of the loaded spec, and `load` builds the protocol again after an edit.
    `host` is the name by which the reader reaches the server.
    """

    def __init__(self, site: Site, load: Load, host: str) -> None:
        self._versions = Versions(site, load)
        self._page = site.page
        self.application = Starlette(
            routes=[
                *(Route(f"/{name}", self._asset) for name in ASSETS),
                Route("/{path:path}", self._answer, methods=["GET", "POST"]),
            ],
            middleware=[Middleware(BaseHTTPMiddleware, dispatch=partial(guard, host))],
        )

    async def _asset(self, request: Request) -> Response:
        file, kind = ASSETS[request.url.path.removeprefix("/")]
        headers = {"cache-control": "max-age=86400"}
        return Response(file.read_bytes(), media_type=kind, headers=headers)

    async def _answer(self, request: Request) -> Response:
        # The page for uploads refuses any other body by its header.
        has_body = is_small_enough(request.headers.get("content-length", ""))
        body = await request.body() if has_body else b""
        scope = {part: request.scope[part] for part in _PLAIN_PARTS}
        reply = await self._versions.answer(Asked(scope, body))
        if isinstance(reply, Answer):
            return Response(reply.body, reply.status, reply.headers)
        return self._page("error.html", 400, title="The spec cannot be loaded", unusable=reply)

    def close(self) -> None:
        """End all processes."""
        self._versions.close()


def listen(host: str, ports: tuple[int, ...]) -> socket.socket:
    """A socket that listens at the first free one of some ports.

    With port 0, the system chooses one. Raises IonianError if none works.
    """
    for port in ports:
        try:
            listening = socket.create_server(
                (host, port), family=socket.AF_INET6 if ":" in host else socket.AF_INET
            )
            listening.setsockopt(
                socket.IPPROTO_TCP, socket.TCP_NODELAY, 1
            )  # else a page may wait 40 ms behind its headers
            return listening
        except OSError as error:
            reason = (error.strerror or "unknown host").partition(" (")[0]
    raise IonianError(
        f"cannot listen at {host}, port {ports[0]}: {reason}; choose others with --host and --port"
    )


def serve(explorer: Explorer, listening: socket.socket) -> None:
    """Serve until Ctrl-C."""
    config = uvicorn.Config(
        explorer.application,
        log_level="warning",
        access_log=False,
        h11_max_incomplete_event_size=_LONGEST_REQUEST,
        http="h11",
        ws="none",
        timeout_graceful_shutdown=1,
    )
    gc.freeze()  # or a full collection visits all modules, and delays a step
    with closing(explorer), suppress(KeyboardInterrupt):
        uvicorn.Server(config).run(sockets=[listening])
