"""Addresses, and how connections to them are protected."""

from __future__ import annotations

import asyncio
import ipaddress
import re
import socket
import ssl
from dataclasses import dataclass
from os import PathLike

from impl.runtime.network.connection import BadPeer, Connection

_ADDRESS = re.compile(r"(?:\[([\w:.%]+)\]|([\w.-]{1,253})):(\d{1,5})", re.ASCII)


@dataclass(frozen=True)
class TLS:
    """PEM files for mutual TLS. Whoever has a certificate of the authority can act as a member."""

    certificate: str | PathLike[str]
    """It must name the host in this node's address."""
    key: str | PathLike[str]
    authority: str | PathLike[str]


class Endpoints:
    """Accepts and dials: with TLS, or else on loopback alone, unless it is `insecure`."""

    def __init__(self, tls: TLS | None, insecure: bool) -> None:
        if not isinstance(tls, TLS | None):
            raise TypeError("tls must be TLS(certificate, key, authority), with three PEM files")
        self._anywhere = insecure or tls is not None
        self._server = None if tls is None else _context(tls, ssl.Purpose.CLIENT_AUTH)
        self._client = None if tls is None else _context(tls, ssl.Purpose.SERVER_AUTH)

    def parse(self, address: object) -> tuple[str, int]:
        """The host and the port. Raises ValueError if the address is invalid or not allowed."""
        found = _ADDRESS.fullmatch(address) if isinstance(address, str) else None
        if found is None or not 0 < int(found[3]) < 65536:
            raise ValueError(
                f'an address must be "HOST:PORT", like "127.0.0.1:7001"; got {address!r}'
            )
        host = found[1] or found[2]
        if not self._anywhere and not _is_loopback(host):
            fix = "pass tls=TLS(...), or insecure=True if you trust everyone on that network"
            raise ValueError(f"{address} is not on loopback; {fix}")
        return host, int(found[3])

    async def accept(self, accepted: socket.socket, timeout: float) -> Connection:
        """The connection on an accepted socket. Raises OSError."""
        connect = asyncio.get_running_loop().connect_accepted_socket
        own = socket.socket(fileno=accepted.detach())  # from now on, only asyncio may close it
        connection = Connection()  # with TLS, uvloop returns another protocol than this one
        async with asyncio.timeout(timeout):
            await connect(lambda: connection, own, ssl=self._server)
        return connection

    async def dial(self, address: str, timeout: float) -> Connection:
        """Connect to an address. Raises OSError."""
        connect = asyncio.get_running_loop().create_connection
        try:
            async with asyncio.timeout(timeout):
                _, connection = await connect(Connection, *self.parse(address), ssl=self._client)
        except (ValueError, ssl.SSLError) as error:
            raise BadPeer(str(error)) from error
        return connection


def _is_loopback(host: str) -> bool:
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"


def _context(tls: TLS, purpose: ssl.Purpose) -> ssl.SSLContext:
    is_server = purpose is ssl.Purpose.CLIENT_AUTH
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER if is_server else ssl.PROTOCOL_TLS_CLIENT)
    context.minimum_version = ssl.TLSVersion.TLSv1_3
    context.verify_mode = ssl.CERT_REQUIRED
    files = f"the authority {tls.authority}"
    try:
        context.load_verify_locations(tls.authority)
        files = f"the certificate {tls.certificate} with the key {tls.key}"
        context.load_cert_chain(tls.certificate, tls.key, password="")
    except OSError as error:
        raise ValueError(f"tls: cannot load {files}: {error.strerror}") from error
    return context
