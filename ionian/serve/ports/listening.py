"""Sockets and certificates for clients."""

from __future__ import annotations

import socket
from dataclasses import dataclass
from pathlib import Path

from ionian.serve.services.urls import Url


class StartError(Exception):
    """The member cannot start. The text says why, and what to change."""


@dataclass(frozen=True)
class ClientTLS:
    """PEM files. With an authority, each client must show a certificate from it."""

    certificate: Path
    key: Path
    authority: Path | None


def bound(url: Url) -> socket.socket:
    """A socket that listens at a URL."""
    try:
        family = socket.AF_INET6 if ":" in url.host else socket.AF_INET
        return socket.create_server((url.host, url.port), family=family, backlog=1024)
    except OSError as error:
        reason = str(error.strerror).partition(" (while")[0]
        raise StartError(f"cannot listen at {url}: {reason}; choose another URL") from None
