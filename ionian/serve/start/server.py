"""A running member: the replica, the services and the ports."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from contextlib import AsyncExitStack, suppress

from ionian import Replica, Stopped
from ionian.serve.ports import gateway
from ionian.serve.ports.listening import StartError, bound
from ionian.serve.ports.metrics import Metrics
from ionian.serve.ports.rpc import rpc_server
from ionian.serve.services import cluster, expiry
from ionian.serve.services.member import Member, Summary, logger
from ionian.serve.services.methods import methods
from ionian.serve.services.racing import race
from ionian.serve.services.watchers import Watchers
from ionian.serve.start import identity
from ionian.serve.start.flags import Config
from ionian.serve.start.identity import Identity
from ionian.serve.store.commands import Describe
from ionian.serve.store.store import Store


async def serve(config: Config, on_ready: Callable[[Member], object]) -> None:
    """Serve until the call is cancelled, or the member is removed.

    Raises:
        StartError: A flag, a port or the data folder cannot be used.
        ReplicaError: The replica cannot start, or has stopped.
    """
    stored = identity.stored(config)
    who = stored or await identity.first(config)
    server = _Server(config, who)
    async with AsyncExitStack() as opened:
        server.bind(opened)
        if stored is None:
            identity.store(who, config.data_dir)
        try:
            await opened.enter_async_context(server.replica)
        except Exception:
            if stored is None and not who.joins:  # the user may correct the flags
                (config.data_dir / identity.FILE).unlink()
            raise
        if stored is not None:
            identity.store(who, config.data_dir)  # a lone member may have got a port
        await server.run(on_ready)


class _Server:
    def __init__(self, config: Config, who: Identity) -> None:
        self._config = config
        self._watchers = Watchers()
        try:
            self.replica = self._replica(who)
        except ValueError as error:  # the folder remembers peers that today's flags do not allow
            fix = "pass the flags for TLS, or --insecure, as at the first start"
            raise StartError(f"{str(error).partition(';')[0]}; {fix}") from None
        self._member = Member(self.replica, who.id, who.cluster, config.limits)
        self._metrics = Metrics(self._member, self._watchers)
        self._http: list[gateway.HttpServer] = []

    def _replica(self, who: Identity) -> Replica[Store]:
        config = self._config
        return Replica(
            Store(),
            folder=config.data_dir / identity.RAFT,
            id=who.id,
            members=who.members or None,
            cluster=who.cluster,
            join=who.joins,
            listen=config.peers.listen,
            tls=config.peers.tls,
            insecure=config.peers.insecure,
            timeout=config.limits.timeout,
            election_timeout=config.limits.election_timeout,
            snapshot_bytes=config.snapshot_bytes,
            record=config.record,
            on_apply=self._notice,
            on_leader_change=lambda leader: self._member.notice_leader(leader),  # noqa: PLW0108  # `_member` is made later
        )

    def _notice(self, store: Store) -> None:
        self._member.summary = Summary.of(store)
        self._watchers.notice(store)

    def bind(self, opened: AsyncExitStack) -> None:
        """Take the ports for clients. A port that is in use should fail before any file exists."""
        config = self._config
        member = self._member
        has_tls = config.peers.tls is not None
        for_rpc = methods(member, self._watchers, cluster.ClusterService(member, has_tls))
        for_json = methods(
            member, self._watchers, cluster.ClusterService(member, has_tls, for_gateway=True)
        )
        for urls, served in ((config.http_urls, for_json), (config.metrics_urls, [])):
            application = gateway.application(member, served, self._metrics)
            for url in urls:
                tls = config.tls if url.is_secure else None
                server = gateway.HttpServer(application, opened.enter_context(bound(url)), tls)
                self._http.append(server)
        self._rpc = rpc_server(member, for_rpc, self._metrics, config.client_urls, config.tls)

    async def run(self, on_ready: Callable[[Member], object]) -> None:
        """Serve. At the end, streams are closed, and other calls get a moment to finish."""
        await self._rpc.start()
        serving = [asyncio.create_task(server.serve([server.socket])) for server in self._http]
        try:
            with suppress(Stopped):
                await race(
                    self.replica.wait_stopped(),
                    self._watchers.dispatch(),
                    expiry.end_leases(self._member),
                    self._belong(on_ready),
                )
        finally:
            self._member.is_stopping.set()
            for server in self._http:
                server.should_exit = True
            await asyncio.gather(self._rpc.stop(self._config.limits.election_timeout), *serving)
        if self.replica.status().role == "stopped":
            await self.replica.wait_stopped()

    async def _belong(self, on_ready: Callable[[Member], object]) -> None:
        config = self._config
        client_urls = tuple(map(str, config.advertised_urls or config.client_urls))
        http_urls = tuple(map(str, config.advertised_http_urls))
        member = self._member
        await cluster.take_seat(member, Describe(member.id, config.name, client_urls, http_urls))
        member.is_ready.set()
        on_ready(member)
        await cluster.until_removed(member)
        logger.warning("this member was removed from the cluster, and stops")
