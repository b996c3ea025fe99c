"""What the connections of one port share: the application, its limits and its running calls."""

import asyncio
import re
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass, field
from urllib.parse import unquote

from starlette.types import ASGIApp, Receive, Scope, Send

from ionian.service.etcd.services.member import Limits

type Header = tuple[bytes, bytes]
type Shortcut = Callable[[dict[bytes, bytes], bytearray, Receive, Send], Awaitable[None] | None]
"""May answer a request of HTTP/2 that has arrived whole, from its headers and its body."""
WHOLE_RESPONSE = "ionian.response"
"""A message beyond ASGI: the `headers` with their status, the `body` and the `trailers` at once."""

HEADER_BYTES = 64 << 10
ENDLESS_PATHS = ("/Watch", "/LeaseKeepAlive", "/watch")
"""Path suffixes of the long-lived streams, whose clients may idle or not read for any time."""
_ORIGIN = re.compile(rb"^https?://[^/?]*", re.IGNORECASE)


@dataclass(frozen=True)
class Site:
    """One port's application."""

    application: ASGIApp
    limits: Limits
    scheme: str
    shortcut: Shortcut | None = None
    tasks: set[asyncio.Task[None]] = field(default_factory=set)
    """The running calls. They may outlive their connections."""

    def scope(self, version: str, method: bytes, target: bytes, headers: Sequence[Header]) -> Scope:
        """A request as ASGI describes it. A proxy may send a whole URL as the target."""
        if not target.startswith(b"/"):
            target = _ORIGIN.sub(b"", target)
        path, _, query = target.partition(b"?")
        return {
            "type": "http",
            "scheme": self.scheme,
            "http_version": version,
            "method": method.decode("latin-1"),
            "path": unquote(path.decode("latin-1")),
            "query_string": query,
            "headers": headers,
        }
