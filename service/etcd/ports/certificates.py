"""TLS for clients, from files that may be renewed while the member runs."""

import asyncio
import re
import ssl
from dataclasses import dataclass
from pathlib import Path
from time import monotonic

from ionian.service.etcd.services.member import logger

_PATIENCE = 1.0
"""The timeout in seconds for checking the files. After it, the loaded ones stay in use."""
_QUIET_SECONDS = 10.0
_CUT_OFF = re.compile(rb"^-(?!----END).*\Z|\0\0\Z", re.MULTILINE)
"""Matches a half-written PEM file, from which OpenSSL would load only the complete blocks."""


@dataclass(frozen=True)
class ClientTLS:
    """PEM files. With an authority, each client must show a certificate from it."""

    certificate: Path
    key: Path
    authority: Path | None

    @property
    def files(self) -> list[Path]:
        """The files that are set."""
        return [file for file in (self.certificate, self.key, self.authority) if file]

    def context(self) -> ssl.SSLContext:
        """The context for the server's end of a connection. Raises OSError."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        # Without a password, OpenSSL would ask the terminal for that of an encrypted key.
        context.load_cert_chain(self.certificate, self.key, password="")
        context.set_alpn_protocols(["h2", "http/1.1"])
        if self.authority is not None:
            context.load_verify_locations(self.authority)
            context.verify_mode = ssl.CERT_REQUIRED
            context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN  # it need not be a root
        return context


class Handshakes:
    """Gives each connection of a port the current files, and logs the handshakes that fail."""

    def __init__(self, tls: ClientTLS) -> None:
        self._tls = tls
        self._version = self._look()
        self._context = tls.context()
        self._renewing: asyncio.Future[None] | None = None
        self._quiet_until: dict[str, float] = {}

    async def context(self) -> ssl.SSLContext:
        """The context for a new connection."""
        if self._renewing is None or self._renewing.done():
            self._renewing = asyncio.get_running_loop().run_in_executor(None, self._renew)
        await asyncio.wait([self._renewing], timeout=_PATIENCE)
        return self._context

    def note_failure(self, remote: str, error: OSError) -> None:
        """Log a failed handshake."""
        cause = getattr(error, "verify_message", None) or getattr(error, "reason", None)
        cause = str(cause or "the client did not finish it").lower().replace("_", " ")
        self._warn(cause, f"the TLS handshake with {remote} failed: {cause}")

    def _warn(self, cause: str, text: str) -> None:
        """Each cause has its own limit, so the probes of a load balancer hide no other one."""
        if monotonic() >= self._quiet_until.get(cause, 0):
            self._quiet_until[cause] = monotonic() + _QUIET_SECONDS
            logger.warning("%s", text)

    def _look(self) -> list[object]:
        return [(s.st_ino, s.st_size, s.st_ctime_ns) for s in map(Path.stat, self._tls.files)]

    def _renew(self) -> None:
        try:
            version = self._look()
            if version == self._version:
                return
            if any(_CUT_OFF.search(file.read_bytes()) for file in self._tls.files):
                raise OSError("a file is incomplete")
            self._context = self._tls.context()
            self._version = version
        except OSError as error:  # perhaps only one of the files is written yet
            files = ", ".join(map(str, self._tls.files))
            self._warn("files", f"cannot load {files}: {error}; the earlier files stay in use")
