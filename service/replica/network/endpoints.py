"""Addresses, and how connections to them are protected."""

import asyncio
import ipaddress
import re
import ssl

from ionian.service.replica.network.certificates import TLS, Certificates
from ionian.service.replica.network.connection import BadPeer, Connection
from ionian.service.replica.system.current import system
from ionian.service.replica.system.sockets import Accepted, Place
from ionian.service.replica.tasks import logger

_QUIET_SECONDS = 10.0
_LOOK_UP_SECONDS = 120.0
"""A resolver waits 5 s for each dead name server, and again for each search domain."""
_ADDRESS = re.compile(r"(?:\[([\w:.%]+)\]|([\w.-]{1,253})):(\d{1,5})", re.ASCII)


class Endpoints:
    """Accepts and dials: with TLS, or else on loopback alone, unless it is `insecure`.

    `option` is the user's name for `tls`.
    """

    def __init__(self, tls: TLS | None, insecure: bool, option: str = "tls") -> None:
        if not isinstance(tls, TLS | None):
            raise TypeError(f"{option} must be TLS(certificate, key, authority): three PEM files")
        self.certificates = None if tls is None else Certificates(tls, option)
        self._anywhere = insecure or tls is not None
        self._option = option
        self._late: dict[tuple[str, int], asyncio.Future[list[Place]]] = {}
        self._quiet_until: dict[str, float] = {}

    def parse(self, address: object) -> tuple[str, int]:
        """The host and the port. Raises ValueError if the address is invalid or not allowed."""
        found = _ADDRESS.fullmatch(address) if isinstance(address, str) else None
        if found is None or not 0 < int(found[3]) < 65536:
            raise ValueError(
                f'an address must be "HOST:PORT", like "127.0.0.1:7001"; got {address!r}'
            )
        host = found[1] or found[2]
        if not self._anywhere and not _is_loopback(host):
            fix = f"pass {self._option}=TLS(...), or insecure=True if you trust everyone"
            raise ValueError(f"{address} is not on loopback; {fix} on that network")
        return host, int(found[3])

    async def accept(self, accepted: Accepted, timeout: float) -> Connection:
        """The connection on an accepted socket. Raises OSError."""
        tls = None if self.certificates is None else (await self.certificates.renewed()).server
        connection = Connection()
        try:
            async with asyncio.timeout(timeout):
                await accepted.connect(connection, tls)
        except OSError as error:
            if tls is not None:
                self._note_failure(accepted.remote, error)
            raise
        return connection

    async def dial(self, address: str, timeout: float, *, dials_again: bool = True) -> Connection:
        """Connect to an address. Raises OSError.

        The name look-up and the connection each get the timeout. A look-up that is late serves the
        next attempt. A caller that may make no other one waits for it.
        """
        tls = None if self.certificates is None else (await self.certificates.renewed()).client
        connection = Connection()
        try:
            host, port = self.parse(address)
            places = await self._look_up(host, port, timeout if dials_again else _LOOK_UP_SECONDS)
            async with asyncio.timeout(timeout):
                await system().sockets.dial(host, places, connection, tls)
        except (ValueError, ssl.SSLError) as error:
            if isinstance(error, ssl.SSLError):
                self._note_failure(address, error)
            raise BadPeer(str(error)) from error
        return connection

    async def _look_up(self, host: str, port: int, timeout: float) -> list[Place]:
        found = self._late.pop((host, port), None) or system().sockets.look_up(host, port)
        if not found.done():
            found.add_done_callback(asyncio.Future.exception)  # nobody may ever ask for it
            await asyncio.wait([found], timeout=timeout)
        if not found.done():
            self._late[host, port] = found
            raise TimeoutError("the name server has not answered yet")
        return found.result()

    def _note_failure(self, remote: str, error: OSError) -> None:
        """Each cause has its own rate limit, so the probes of a load balancer hide no other one."""
        reason = str(getattr(error, "reason", None) or "the other end did not finish it")
        cause = getattr(error, "verify_message", None) or reason.lower().replace("_", " ")
        now = system().monotonic()
        if now >= self._quiet_until.get(cause, now):
            self._quiet_until[cause] = now + _QUIET_SECONDS
            logger.warning("the TLS handshake with %s failed: %s", remote, cause)


def is_address(text: str) -> bool:
    """Whether a string has the form HOST:PORT."""
    return _ADDRESS.fullmatch(text) is not None


def _is_loopback(host: str) -> bool:
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"
