"""Mutual TLS from three files, which may be renewed while the process runs."""

import asyncio
import os
import re
import ssl
from contextlib import suppress
from dataclasses import dataclass
from os import PathLike
from pathlib import Path

from ionian.service.replica.tasks import begin_in_thread, logger

_PATIENCE = 1.0
"""The timeout in seconds for checking the files. After it, the loaded ones stay in use."""
_PEM = re.compile(rb"CERTIFICATE-----([^-]+)-----END")
_CUT_OFF = re.compile(rb"^-(?!----END).*\Z|\0\0\Z", re.MULTILINE)
"""Matches a half-written PEM file, from which OpenSSL would load only the complete blocks."""


@dataclass(frozen=True)
class TLS:
    """PEM files for mutual TLS. They are read again for each new connection, if they have changed.

    Whoever has a certificate of the members' authority can act as a member.
    """

    certificate: str | PathLike[str]
    """The certificate must name the host in this node's address."""
    key: str | PathLike[str]
    authority: str | PathLike[str]


@dataclass(frozen=True)
class Contexts:
    """The SSL contexts for both ends of a connection."""

    server: ssl.SSLContext
    client: ssl.SSLContext


class Certificates:
    """The contexts for the current files. The constructor raises ValueError for invalid files."""

    def __init__(self, tls: TLS, option: str) -> None:
        self._tls = TLS(*(Path(f).absolute() for f in (tls.certificate, tls.key, tls.authority)))
        self._version = self._look()
        try:
            self._contexts = _load(tls)
        except ValueError as error:
            raise ValueError(f"{option}: {error}") from error.__cause__
        self._reported: list[object] | None = None
        self._looking: asyncio.Future[None] | None = None

    async def renewed(self) -> Contexts:
        """The contexts for a new connection."""
        if self._looking is None or self._looking.done():
            self._looking = begin_in_thread(self._renew)
        await asyncio.wait([self._looking], timeout=_PATIENCE)
        return self._contexts

    def accepts_clients_of(self, other: Certificates) -> bool:
        """Whether this authority accepts a certificate that the other one accepts."""
        ours, theirs = self._contexts.server, other._contexts.server
        if _listed(self._tls) & _listed(other._tls):
            return True
        for holder in (self._tls, other._tls):  # two different files may have one key
            if _accepts(ours, holder) and _accepts(theirs, holder):
                return True
        subjects = [authority["subject"] for authority in ours.get_ca_certs()]
        signed = [each for each in theirs.get_ca_certs() if each["issuer"] != each["subject"]]
        return any(authority["issuer"] in subjects for authority in signed)

    def _look(self) -> list[object]:
        tls = self._tls
        try:
            found = [os.stat(file) for file in (tls.certificate, tls.key, tls.authority)]
        except OSError:
            return []
        return [(each.st_ino, each.st_size, each.st_ctime_ns) for each in found]

    def _renew(self) -> None:
        version = self._look()
        if version == self._version:
            return
        try:
            for file in (self._tls.certificate, self._tls.authority):
                if _CUT_OFF.search(Path(file).read_bytes()):
                    raise ValueError(f"{file} is incomplete")
            self._contexts = _load(self._tls)
        except (OSError, ValueError) as error:  # perhaps only one of the files is written yet
            if version != self._reported:
                self._reported = version
                logger.warning("%s; the earlier files stay in use", error)
        else:
            self._version = version


def _listed(tls: TLS) -> set[bytes]:
    """All certificates of the authority. `get_ca_certs` omits those that cannot sign others."""
    return {b"".join(found.split()) for found in _PEM.findall(Path(tls.authority).read_bytes())}


def _accepts(server: ssl.SSLContext, holder: TLS) -> bool:
    """Whether the holder of a certificate passes a handshake in memory."""
    client = _context(holder, ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT))
    client.check_hostname = False
    client.verify_mode = ssl.CERT_NONE
    to_server, to_client = ssl.MemoryBIO(), ssl.MemoryBIO()
    dialing = client.wrap_bio(to_client, to_server)
    accepting = server.wrap_bio(to_server, to_client, server_side=True)
    try:
        for end in 3 * [dialing, accepting]:  # the server may ask for another first message
            with suppress(ssl.SSLWantReadError):
                end.do_handshake()
    except ssl.SSLError:
        return False
    return True


def _load(tls: TLS) -> Contexts:
    server = _context(tls, ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER))
    return Contexts(server, _context(tls, ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)))


def _context(tls: TLS, context: ssl.SSLContext) -> ssl.SSLContext:
    context.minimum_version = ssl.TLSVersion.TLSv1_3
    context.verify_mode = ssl.CERT_REQUIRED
    context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN  # the authority need not be a root
    files = f"the authority {tls.authority}"
    try:
        context.load_verify_locations(tls.authority)
        files = f"the certificate {tls.certificate} with the key {tls.key}"
        context.load_cert_chain(tls.certificate, tls.key, password="")
    except OSError as error:
        raise ValueError(f"cannot load {files}: {error.strerror}") from error
    return context
