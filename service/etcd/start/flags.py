"""Checks etcd's flags before anything is opened. Each error names the flag to change."""

import os
import re
import ssl
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Literal

from ionian.service.etcd.ports.certificates import ClientTLS
from ionian.service.etcd.ports.listening import StartError
from ionian.service.etcd.services.member import Limits
from ionian.service.etcd.services.retention import ByAge, ByCount
from ionian.service.etcd.services.urls import Url
from ionian.service.replica.network.certificates import TLS

type OnDifference = Literal["quarantine", "report"]

CLIENT_URL = Url(is_secure=False, host="127.0.0.1", port=2379)
_HTTP_URL = replace(CLIENT_URL, port=2381)
IDENTITY_FILE = "member.json"
ANY_HOST = ("0.0.0.0", "::")
_SECONDS = {"h": 3600, "ms": 0.001, "m": 60, "s": 1}
_CLIENT_FILES = "--cert-file, --key-file and --trusted-ca-file"
_PEER_FILES = "--peer-cert-file, --peer-key-file and --peer-trusted-ca-file"
_DURATION = rf"([0-9]{{1,12}}(?:\.[0-9]+)?)({'|'.join(_SECONDS)})"


@dataclass(frozen=True)
class Flags:
    """The options of `ionian serve`, as the user gave them."""

    name: str = "default"
    data_dir: Path | None = None
    listen_client_urls: str = ""
    advertise_client_urls: str = ""
    listen_client_http_urls: str = ""
    listen_metrics_urls: str = ""
    listen_peer_urls: str = ""
    initial_advertise_peer_urls: str = ""
    initial_cluster: str = ""
    initial_cluster_state: str = "new"
    initial_cluster_token: str = "etcd-cluster"
    cert_file: Path | None = None
    key_file: Path | None = None
    trusted_ca_file: Path | None = None
    client_cert_auth: bool = False
    peer_cert_file: Path | None = None
    peer_key_file: Path | None = None
    peer_trusted_ca_file: Path | None = None
    peer_client_cert_auth: bool = False
    insecure: bool = False
    election_timeout: int = 1000
    quota_backend_bytes: int = Limits.quota_bytes
    max_request_bytes: int = Limits.request_bytes
    max_txn_ops: int = Limits.txn_ops
    record: Path | None = None
    auto_compaction_mode: str = "periodic"
    auto_compaction_retention: str = "0"
    restore: Path | None = None
    skip: str = ""
    on_difference: OnDifference = "quarantine"


@dataclass(frozen=True)
class Peers:
    """The settings for peer connections. Addresses are HOST:PORT."""

    cluster: dict[str, str] = field(default_factory=dict)
    """The addresses by name, including its own. Empty for a lone member without a port."""
    listen: str | None = None
    joins: bool = False
    token: str = ""
    tls: TLS | None = None
    insecure: bool = False


@dataclass(frozen=True)
class Config:
    """All that a member needs."""

    name: str
    data_dir: Path
    client_urls: tuple[Url, ...]
    advertised_urls: tuple[Url, ...] = ()
    http_urls: tuple[Url, ...] = ()
    metrics_urls: tuple[Url, ...] = ()
    tls: ClientTLS | None = None
    peers: Peers = field(default_factory=Peers)
    limits: Limits = field(default_factory=Limits)
    record: Path | None = None
    snapshot_bytes: int = 16 << 20
    retention: ByAge | ByCount | None = None
    restore: Path | None = None
    skip: tuple[str, ...] = ()
    on_difference: OnDifference = "quarantine"

    @property
    def advertised_http_urls(self) -> tuple[Url, ...]:
        """A gateway that listens everywhere is at the host that gRPC's clients are told."""
        host = (self.advertised_urls or self.client_urls)[0].host
        return tuple(replace(u, host=host) if u.host in ANY_HOST else u for u in self.http_urls)


def _check_restore(flags: Flags) -> None:
    """Only a first start needs the file of `--restore`."""
    if flags.restore is None or os.path.exists(flags.restore):
        return
    if not os.path.exists(data_dir(flags) / IDENTITY_FILE):
        fix = "name a file that `etcdctl snapshot save` has written"
        raise StartError(f"--restore {flags.restore}: the file does not exist; {fix}")


def configure(flags: Flags) -> Config:
    """The configuration of one member. Raises StartError."""
    if not flags.name or set(flags.name) & set(",="):
        raise StartError(f"--name must be a string without ',' or '='; got {flags.name!r}")
    if flags.restore and flags.initial_cluster_state == "existing":
        raise StartError("--restore founds a new cluster; a member that joins must leave it out")
    _check_restore(flags)
    tls = _client_tls(flags)
    clients = _listening(flags, "listen_client_urls", tls) or (CLIENT_URL,)
    http = _listening(flags, "listen_client_http_urls", tls)
    metrics = _listening(flags, "listen_metrics_urls", tls)
    if tls is not None and not any(url.is_secure for url in (*clients, *http, *metrics)):
        raise StartError("--cert-file is not used; write https:// in --listen-client-urls")
    for url in (*clients, *http) if flags.trusted_ca_file else ():
        if not (url.is_secure or flags.insecure):
            fix = "write https://, or pass --insecure"
            raise StartError(f"{url} would serve clients without a certificate; {fix}")
    advertised = _urls("advertise_client_urls", flags.advertise_client_urls) or clients
    _check_reachable("advertise_client_urls", advertised)
    limits = Limits(
        request_bytes=flags.max_request_bytes,
        txn_ops=flags.max_txn_ops,
        quota_bytes=flags.quota_backend_bytes or Limits.quota_bytes,
        election_timeout=flags.election_timeout / 1000,
    )
    return Config(
        name=flags.name,
        data_dir=data_dir(flags),
        client_urls=clients,
        advertised_urls=advertised,
        http_urls=http if http or flags.listen_client_urls else (_HTTP_URL,),
        metrics_urls=metrics,
        tls=tls,
        peers=_peers(flags),
        limits=limits,
        record=flags.record,
        retention=_retention(flags),
        restore=flags.restore,
        skip=skipped_entries(flags),
        on_difference=flags.on_difference,
    )


def data_dir(flags: Flags) -> Path:
    """The member's folder."""
    return flags.data_dir or Path(f"{flags.name}.ionian")


def skipped_entries(flags: Flags) -> tuple[str, ...]:
    """The values of `--skip`."""
    names = tuple(filter(None, flags.skip.split(",")))
    if not all(re.fullmatch(r"[0-9]+-[0-9a-f]{8}", name) for name in names):
        right = "--skip must be like 137-5d2e09af, as in the error that stopped the member"
        raise StartError(f"{right}; got {flags.skip!r}")
    return names


def _retention(flags: Flags) -> ByAge | ByCount | None:
    text = flags.auto_compaction_retention or "0"
    is_number = re.fullmatch(r"[0-9]{1,12}", text)
    if flags.auto_compaction_mode == "revision":
        if is_number:
            return ByCount(int(text)) if int(text) else None
        expected = "a number of revisions"
    else:
        duration = f"{text}h" if is_number else text
        parts = re.findall(_DURATION, duration)
        seconds = sum(float(number) * _SECONDS[unit] for number, unit in parts)
        if re.fullmatch(f"({_DURATION})+", duration) and not 0 < seconds < 1:
            return ByAge(seconds) if seconds else None
        expected = "a number of hours, or a time like 1h30m of at least 1s"
    raise StartError(f"--auto-compaction-retention must be {expected}; got {text!r}")


def flag(name: str) -> str:
    """A field of `Flags` as the user writes it."""
    return f"--{name.replace('_', '-')}"


def _urls(name: str, text: str) -> tuple[Url, ...]:
    try:
        return tuple(map(Url.parse, text.split(","))) if text else ()
    except ValueError as error:
        raise StartError(f"{flag(name)}: {error}") from None


def _listening(flags: Flags, name: str, tls: ClientTLS | None) -> tuple[Url, ...]:
    urls = _urls(name, getattr(flags, name))
    for url in urls:
        if url.is_secure and tls is None:
            raise StartError(f"{flag(name)}: {url} needs --cert-file and --key-file")
        _check_exposure(flags, name, url, _CLIENT_FILES, flags.trusted_ca_file)
    return urls


def _check_exposure(flags: Flags, name: str, url: Url, files: str, authority: Path | None) -> None:
    """There are no users or roles, so encryption without client certificates protects nothing."""
    if url.is_loopback or flags.insecure:
        return
    accept = "or pass --insecure if you trust everyone on that network"
    if not url.is_secure:
        fix = f"use https:// with {files}, {accept}"
        raise StartError(f"{flag(name)}: {url} is plain text beyond loopback; {fix}")
    if authority is None:
        fix = f"pass --trusted-ca-file to require client certificates, {accept}"
        raise StartError(f"{flag(name)}: {url} is open to anyone beyond loopback; {fix}")


def _check_reachable(name: str, urls: tuple[Url, ...]) -> None:
    for url in urls:
        if url.host in ANY_HOST:
            raise StartError(f"nobody can dial {url}; name this machine in {flag(name)}")


def _client_tls(flags: Flags) -> ClientTLS | None:
    if flags.client_cert_auth and flags.trusted_ca_file is None:
        raise StartError("--client-cert-auth needs --trusted-ca-file")
    if not (flags.cert_file or flags.key_file or flags.trusted_ca_file):
        return None
    if flags.cert_file is None or flags.key_file is None:
        raise StartError("TLS for clients needs both --cert-file and --key-file")
    _check_files("--", flags.cert_file, flags.key_file, flags.trusted_ca_file)
    return ClientTLS(flags.cert_file, flags.key_file, flags.trusted_ca_file)


def _peer_tls(flags: Flags) -> TLS | None:
    certificate, key = flags.peer_cert_file, flags.peer_key_file
    authority = flags.peer_trusted_ca_file
    if not (certificate or key or authority or flags.peer_client_cert_auth):
        return None
    if certificate is None or key is None or authority is None:
        raise StartError(f"TLS between peers needs {_PEER_FILES}")
    _check_files("--peer-", certificate, key, authority)
    return TLS(certificate, key, authority)


def _check_files(prefix: str, certificate: Path, key: Path, authority: Path | None) -> None:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    try:
        context.load_cert_chain(certificate, key, password="")
    except OSError:
        files = f"{prefix}cert-file {certificate} and {prefix}key-file {key}"
        raise StartError(f"{files} must be a PEM certificate and its unencrypted key") from None
    try:
        if authority is not None:
            context.load_verify_locations(authority)
    except OSError:
        raise StartError(f"{prefix}trusted-ca-file {authority} has no PEM certificate") from None


def _peers(flags: Flags) -> Peers:
    tls = _peer_tls(flags)

    def one_url(name: str, text: str) -> Url | None:
        urls = _urls(name, text)
        if len(urls) > 1:
            raise StartError(f"{flag(name)}: a member has one peer URL; got {len(urls)}")
        for url in urls:
            if url.is_secure != (tls is not None):
                fix = "write https://" if tls else f"write http://, or pass {_PEER_FILES}"
                raise StartError(f"{flag(name)}: {url} does not fit the flags for TLS; {fix}")
            _check_exposure(flags, name, url, _PEER_FILES, flags.peer_trusted_ca_file)
        return urls[0] if urls else None

    listen = one_url("listen_peer_urls", flags.listen_peer_urls)
    own = one_url("initial_advertise_peer_urls", flags.initial_advertise_peer_urls)
    cluster: dict[str, Url] = {}
    for entry in filter(None, flags.initial_cluster.split(",")):
        name, _, text = entry.strip().partition("=")
        url = one_url("initial_cluster", text)
        if url is None:
            raise StartError(f"--initial-cluster: expected NAME=URL; got {entry!r}")
        if url in cluster.values() or (name and name in cluster):
            raise StartError(f"--initial-cluster: {entry} repeats a name or a URL")
        cluster[name or str(url)] = url  # etcdctl prints members that never started without a name
    if cluster and flags.name not in cluster:
        raise StartError(f"--initial-cluster has no member {flags.name!r}; pass its --name")
    if own is not None and os.path.exists(data_dir(flags) / IDENTITY_FILE):
        cluster[flags.name] = own  # a member that has moved may keep its first --initial-cluster
    if own is not None and cluster.setdefault(flags.name, own) != own:
        other = f"--initial-cluster has {cluster[flags.name]}"
        raise StartError(f"--initial-advertise-peer-urls is {own}, but {other}; make them equal")
    if listen is not None:
        cluster.setdefault(flags.name, listen)
    if tls is not None and not cluster:
        raise StartError("--peer-cert-file is not used; pass --listen-peer-urls")
    return Peers(
        cluster={name: url.address for name, url in cluster.items()},
        listen=None if listen is None else listen.address,
        joins=flags.initial_cluster_state == "existing",
        token=flags.initial_cluster_token,
        tls=tls,
        insecure=flags.insecure,
    )
