"""Keeps a node connected to its peers."""

from __future__ import annotations

import asyncio
import logging
import socket
from collections.abc import Awaitable, Callable, Collection, Mapping
from contextlib import closing, suppress
from dataclasses import dataclass, field
from functools import partial
from time import monotonic

from impl.runtime.network.admission import Admission
from impl.runtime.network.connection import MAX_FRAME, BadPeer, Connection
from impl.runtime.network.endpoints import Endpoints
from impl.runtime.network.frames import Frame, Greeting
from impl.runtime.network.listener import Listener
from impl.runtime.roster import DISPUTED
from impl.runtime.tasks import Tasks, logger


@dataclass(frozen=True)
class Dialing:
    """How to reach peers. Times are in seconds."""

    endpoints: Endpoints
    addresses: Mapping[int, str]
    """The user's. They count before those in the roster."""
    pause: float
    """Between two attempts."""
    patience: float
    """For a connection, a greeting or a part of a snapshot."""


@dataclass
class _Link:
    """The way to one peer."""

    connection: Connection | None = None
    problem: str = "no answer yet"
    tried: asyncio.Event = field(default_factory=asyncio.Event)
    retry: asyncio.Event = field(default_factory=asyncio.Event)


class Peers:
    """The connections of a node. `receive` and `receive_snapshot` may raise BadPeer."""

    def __init__(
        self,
        dialing: Dialing,
        admission: Admission,
        tasks: Tasks,
        receive: Callable[[int, Frame], None],
        receive_snapshot: Callable[[int, Connection], Awaitable[None]],
        connected: Callable[[int], None],
    ) -> None:
        self._dialing = dialing
        self._admission = admission
        self._tasks = tasks
        self._receive = receive
        self._receive_snapshot = receive_snapshot
        self._connected = connected
        self._id = admission.roster.node
        self._listener = Listener(tasks, self._accept)
        self._wanted: Collection[int] = ()
        self._links: dict[int, _Link] = {}
        self._accepted: dict[tuple[int, bool], Connection] = {}
        """For each peer, one connection for messages and one for a snapshot."""
        self._quiet_until = 0.0

    async def start(self, address: str, peers: Collection[int]) -> None:
        """Listen, and give each peer the chance to refuse this node."""
        dialing = self._dialing
        await self._listener.start(*dialing.endpoints.parse(address))
        self.want(peers)
        with suppress(TimeoutError):
            async with asyncio.timeout(dialing.patience / 2):
                for link in list(self._links.values()):
                    await link.tried.wait()

    def close(self) -> None:
        """Stop listening. Each connection ends with its task."""
        self._listener.close()

    def address(self, peer: int) -> str:
        """Where a peer is dialed; empty if that is unknown."""
        return self._dialing.addresses.get(peer) or self._admission.roster.addresses.get(peer, "")

    def problem(self, peer: int) -> str:
        """Why there is no connection to a peer; empty if there is one."""
        return self._links[peer].problem if peer in self._links else "not dialed yet"

    # --- Dialing

    def want(self, peers: Collection[int]) -> None:
        """Stay connected to these. Other nodes are dialed only when there is a reason."""
        self._wanted = peers
        for peer in peers:
            if peer != self._id:
                self._link(peer)

    def send(self, peer: int, frame: Frame) -> None:
        """Send a frame, or lose it."""
        connection = self._link(peer).connection
        if connection is not None:
            connection.send(frame)

    def announce(self) -> None:
        """Tell all peers the new roster."""
        for peer in self._links:
            self.send(peer, self._admission.greeting(peer))
        for (peer, _), connection in self._accepted.items():
            if self._admission.roster.folders[peer] == DISPUTED:
                connection.close()

    async def dial(self, peer: int, for_snapshot: bool = False) -> Connection:
        """A new connection, after the greetings. Raises OSError."""
        dialing = self._dialing
        connection = await dialing.endpoints.dial(self.address(peer), dialing.patience)
        try:
            connection.send(self._admission.greeting(peer, for_snapshot))
            self._admission.admit_answer(peer, await connection.receive(Greeting, dialing.patience))
        except BaseException:
            connection.close()
            raise
        return connection

    def _link(self, peer: int) -> _Link:
        link = self._links.get(peer)
        if link is None:
            link = self._links[peer] = _Link()
            task = self._tasks.spawn(self._keep_dialing(peer, link))
            task.add_done_callback(lambda _: link.tried.set())
        return link

    async def _keep_dialing(self, peer: int, link: _Link) -> None:
        while not link.tried.is_set() or peer in self._wanted:
            link.retry.clear()
            try:
                with closing(await self.dial(peer)) as link.connection:
                    self.send(peer, self._admission.greeting(peer))  # it may have changed since
                    self._note(peer, link, "", logging.INFO)
                    self._connected(peer)
                    await link.connection.serve(_refuse)
            except OSError as error:
                level = logging.WARNING if isinstance(error, BadPeer) else logging.INFO
                self._note(peer, link, str(error) or "no answer in time", level)
            link.connection = None
            with suppress(TimeoutError):
                async with asyncio.timeout(self._dialing.pause):
                    await link.retry.wait()
        del self._links[peer]

    def _note(self, peer: int, link: _Link, problem: str, level: int) -> None:
        if problem != link.problem:
            whom = f"node {peer} at {self.address(peer)!r}"
            logger.log(level, "node %d: %s: %s", self._id, whom, problem or "connected")
        link.problem = problem
        link.tried.set()

    # --- Listening

    async def _accept(self, accepted: socket.socket) -> None:
        try:
            connection = await self._dialing.endpoints.accept(accepted, self._dialing.patience)
            with closing(connection):
                await self._serve(connection, accepted)
        except OSError as error:
            logger.debug("node %d: an incoming connection has ended: %r", self._id, error)

    async def _serve(self, connection: Connection, accepted: socket.socket) -> None:
        try:
            greeting = await connection.receive(Greeting, self._dialing.patience)
            peer = greeting.roster.node
            connection.send(self._admission.greeting(peer))
            if not greeting.roster.founders:  # a new node, which only asks
                return
            self._admission.admit(greeting)
            self._listener.trust(accepted)
            self._welcome(connection, peer, greeting.for_snapshot)
            if greeting.for_snapshot:
                await self._receive_snapshot(peer, connection)
            else:
                await connection.serve(partial(self._handle, peer))
        except BadPeer as error:
            if monotonic() >= self._quiet_until:  # bad bytes must not fill a disk with warnings
                self._quiet_until = monotonic() + self._dialing.patience
                text = "node %d: closed a connection from %s: %s"
                logger.warning(text, self._id, connection.remote, error)

    def _welcome(self, connection: Connection, peer: int, for_snapshot: bool) -> None:
        connection.limit = MAX_FRAME
        earlier = self._accepted.get((peer, for_snapshot))
        if earlier is not None:
            earlier.close()
        self._accepted[peer, for_snapshot] = connection
        self._link(peer).retry.set()

    def _handle(self, peer: int, frame: Frame) -> None:
        if type(frame) is Greeting:
            self._admission.admit(frame)
        else:
            self._receive(peer, frame)


def _refuse(frame: Frame) -> None:
    raise BadPeer(f"unexpected frame {type(frame).__name__}")
