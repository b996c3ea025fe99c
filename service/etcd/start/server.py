"""A running member: the replica, the services and the ports."""

import asyncio
from collections.abc import Callable
from contextlib import AbstractAsyncContextManager, AsyncExitStack, suppress
from dataclasses import replace
from functools import partial
from pathlib import Path

from starlette.types import ASGIApp

from ionian.service.etcd.ports import gateway, port
from ionian.service.etcd.ports.listening import StartError, bound
from ionian.service.etcd.ports.metrics import Metrics
from ionian.service.etcd.ports.quotas import Quotas
from ionian.service.etcd.ports.rpc import Rpc
from ionian.service.etcd.services import backups, cluster, expiry, retention
from ionian.service.etcd.services.member import Member, logger
from ionian.service.etcd.services.methods import methods
from ionian.service.etcd.services.task_helpers import race
from ionian.service.etcd.services.urls import Url
from ionian.service.etcd.services.watchers import Watchers
from ionian.service.etcd.start import identity
from ionian.service.etcd.start.flags import IDENTITY_FILE, Config
from ionian.service.etcd.start.identity import Identity
from ionian.service.etcd.store.commands import Describe
from ionian.service.etcd.store.store import Store
from ionian.service.replica.errors import DiskError, Stopped, WrongFolder
from ionian.service.replica.member.replica import Replica


async def serve(config: Config, on_ready: Callable[[Member], object]) -> None:
    """Serve until the call is cancelled, or the member is removed.

    Raises:
        StartError: A flag, a port or the data folder cannot be used.
        ReplicaError: The replica cannot start, or has stopped.
    """
    stored = identity.stored(config)
    if stored is not None:
        identity.check_restart(config, stored)
    who = stored or await identity.first(config)
    server = _Server(config, who)
    async with AsyncExitStack() as opened:
        server.bind(opened)
        if stored is None:
            identity.store(who, config.data_dir)
        try:
            await server.open(opened)
        except Exception as error:
            may_have_joined = who.joins and not isinstance(error, WrongFolder)
            if stored is None and not may_have_joined:  # the user may correct the flags
                (config.data_dir / IDENTITY_FILE).unlink()
            raise
        if stored is not None:
            identity.store(who, config.data_dir)  # a lone member may have got a port
        await server.run(on_ready)


class _LazyBackup:
    """The path of the backup within a saved snapshot, which is unpacked on its first use.

    A replica asks for the path in a thread, to restore it or to compare it with its own backup.
    """

    def __init__(self, saved: Path, unpacked: Path) -> None:
        self.container = saved
        self._unpacked = unpacked
        self._is_unpacked = False

    def __fspath__(self) -> str:
        if not self._is_unpacked:
            try:
                self._unpacked.parent.mkdir(exist_ok=True)
                backups.unpack(self.container, self._unpacked)
            except (ValueError, OSError) as error:
                raise DiskError(f"cannot restore {self.container}: {error}") from None
            self._is_unpacked = True
        return str(self._unpacked)


class _Server:
    def __init__(self, config: Config, who: Identity) -> None:
        self._config = config
        self._store = Store()
        self._watchers = Watchers()
        self._was_seated = not who.joins or (config.data_dir / identity.SEATED).exists()
        self._unpacked = config.data_dir / identity.TRANSIT / "restored"
        try:
            self.replica = self._replica(who)
        except ValueError as error:  # the folder remembers peers that today's flags do not allow
            fix = "pass the flags for TLS, or --insecure, as at the first start"
            raise StartError(f"{str(error).partition(';')[0]}; {fix}") from None
        self._member = Member(
            self.replica, self._store.awaited, who.id, who.cluster, config.limits, config.data_dir
        )
        self._backups = backups.Backups(self._member, self._unpacked.parent)
        self._ports: list[AbstractAsyncContextManager[None]] = []

    def _replica(self, who: Identity) -> Replica[Store]:
        config = self._config
        return Replica(
            self._store,
            folder=config.data_dir / identity.RAFT,
            id=who.id,
            members=who.members or None,
            cluster=who.cluster,
            join=who.joins,
            from_backup=_LazyBackup(config.restore, self._unpacked) if config.restore else None,
            listen=config.peers.listen,
            tls=config.peers.tls,
            insecure=config.peers.insecure,
            timeout=config.limits.timeout,
            election_timeout=config.limits.election_timeout,
            snapshot_bytes=config.snapshot_bytes,
            record=config.record,
            skip=config.skip,
            on_difference=config.on_difference,
            on_apply=self._notice,
            on_leader_change=lambda leader: self._member.notice_leader(leader),  # noqa: PLW0108  # `_member` is made later
        )

    def _notice(self, store: Store) -> None:
        self._member.summary.renew(store)
        self._watchers.notice(store)

    def bind(self, opened: AsyncExitStack) -> None:
        """Bind the ports for clients. A port that is in use should fail before any file exists."""
        config = self._config
        applications = self._applications()
        connections = port.connections_per_port(config.limits, [url for url, _ in applications])
        limits = replace(config.limits, connections=connections)
        numbers = [url.port for url, _ in applications]
        for url, application in applications:
            dual = url in config.client_urls and numbers.count(url.port) == 1
            listening = opened.enter_context(bound(url, limits.patience, dual=dual))
            tls = config.tls if url.is_secure else None
            self._ports.append(port.serving(application, listening, tls, limits))

    def _applications(self) -> list[tuple[Url, ASGIApp]]:
        config = self._config
        member = self._member
        room = Quotas(config.limits)
        metrics = Metrics(member, self._watchers, room)
        members = partial(cluster.ClusterService, member, config.peers.tls is not None)
        served = methods(member, self._watchers, self._backups, members())
        served_apart = methods(member, self._watchers, self._backups, members(for_gateway=True))
        http = partial(gateway.application, member, metrics=metrics, room=room)
        whole = Rpc(member, served, metrics, room, http(served))
        return [
            *((url, whole) for url in config.client_urls),
            *((url, http(served_apart)) for url in config.http_urls),
            *((url, http([])) for url in config.metrics_urls),
        ]

    async def open(self, opened: AsyncExitStack) -> None:
        """Start the replica, from the file of `--restore` if its folder is new."""
        try:
            await opened.enter_async_context(self.replica)
        finally:
            with suppress(OSError):
                self._unpacked.unlink()
        await self._backups.tidy()

    async def run(self, on_ready: Callable[[Member], object]) -> None:
        """Serve. At the end, streams are closed, and other calls get a moment to finish."""
        async with AsyncExitStack() as serving:
            for each in self._ports:
                await serving.enter_async_context(each)
            serving.callback(self._member.is_stopping.set)
            with suppress(Stopped):
                await race(
                    self.replica.wait_stopped(),
                    self._watchers.dispatch(),
                    expiry.end_leases(self._member),
                    retention.compact(self._member, self._config.retention),
                    self._member.follow_quarantine(),
                    self._member.watch_disk(),
                    self._belong(on_ready),
                    self._until_removed(),
                )
        if self.replica.status().role == "stopped":
            await self.replica.wait_stopped()

    async def _belong(self, on_ready: Callable[[Member], object]) -> None:
        config = self._config
        client_urls = tuple(map(str, config.advertised_urls or config.client_urls))
        http_urls = tuple(map(str, config.advertised_http_urls))
        member = self._member
        description = Describe(member.id, config.name, client_urls, http_urls)
        await cluster.take_seat(member, description)
        if not self._was_seated:
            self._was_seated = True
            with suppress(OSError):  # the replica reports a disk that fails
                (config.data_dir / identity.SEATED).touch()
        member.is_ready.set()
        on_ready(member)
        await member.enable_bounded(description)
        await asyncio.Future()

    async def _until_removed(self) -> None:
        await cluster.until_removed(self._member, lambda: self._was_seated)
        logger.warning("this member was removed from the cluster, and stops")
