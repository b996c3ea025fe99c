"""Refuses requests that do not come from the reader's own browser window.

Such requests name another host, or come from the scripts of another site.
"""

import ipaddress
from urllib.parse import urlsplit

from starlette.middleware.base import RequestResponseEndpoint
from starlette.requests import Request
from starlette.responses import PlainTextResponse, Response

_OWN = ("localhost", "127.0.0.1", "::1")
_HEADERS = {
    "content-security-policy": "default-src 'none'; style-src 'self' 'unsafe-inline'; "
    "script-src 'self'; connect-src 'self'; img-src data:; "
    "form-action 'self'; base-uri 'none'; frame-ancestors 'none'",
    "x-content-type-options": "nosniff",
    "referrer-policy": "same-origin",
}


async def guard(own: str, request: Request, answer: RequestResponseEndpoint) -> Response:
    """Answer a request if its Host and its Origin are this server, and add the security headers.

    Otherwise, answer with status 403.

    A site whose name is made to lead to this machine would otherwise read the pages (DNS
    rebinding).
    """
    host, origin = request.headers.get("host", ""), request.headers.get("origin")
    if not _names_server(host, own) or origin not in (None, f"http://{host}"):
        return PlainTextResponse("This server answers only pages of its own address.\n", 403)
    response = await answer(request)
    response.headers.update(_HEADERS)
    # A page is true only of one version of the spec, so the browser's Back must ask again.
    response.headers.setdefault("cache-control", "no-store")
    return response


def _names_server(host: str, own: str) -> bool:
    """Whether a Host header names the server that listens at `own`.

    If it listens to the network, any IP address does.
    """
    try:
        name = urlsplit(f"//{host}").hostname or ""
        return name in (*_OWN, own) or (own not in _OWN and bool(ipaddress.ip_address(name)))
    except ValueError:
        return False
