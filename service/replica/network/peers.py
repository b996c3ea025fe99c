"""Keeps a node connected to its peers."""

import asyncio
import logging
from collections.abc import Awaitable, Callable, Collection, Iterator, Mapping
from contextlib import closing, suppress
from dataclasses import dataclass, field
from functools import partial

from ionian.service.replica.network.admission import Admission
from ionian.service.replica.network.connection import BadPeer, Connection
from ionian.service.replica.network.endpoints import Endpoints
from ionian.service.replica.network.frames import (
    AskComparison,
    Compared,
    Description,
    Frame,
    Handshake,
)
from ionian.service.replica.network.listener import Listener
from ionian.service.replica.roster import DISPUTED, Roster
from ionian.service.replica.system.current import system
from ionian.service.replica.system.sockets import Accepted
from ionian.service.replica.tasks import Tasks, logger

_SILENT = 10
"""After this many unanswered pings, a peer counts as unreachable."""
_DEAD = 15
"""After this many, its connection is replaced, if it is at least `_MIN_AGE` seconds old."""
_MIN_AGE = 2.0


@dataclass(frozen=True)
class Dialing:
    """How to reach peers. Times are in seconds."""

    endpoints: Endpoints
    addresses: Mapping[int, str]
    """The user's."""
    pause: float
    """The interval between connection attempts, and between pings."""
    patience: float
    """The timeout for connecting, for a handshake, and for silence during a snapshot transfer."""


@dataclass(frozen=True)
class Visitors:
    """What the node does for non-members."""

    describe: Callable[[], bytes]
    compare: Callable[[AskComparison], Awaitable[Compared]]


@dataclass(frozen=True)
class Handlers:
    """The node's callbacks. The first two may raise BadPeer."""

    receive: Callable[[int, Frame, bool], None]
    """Handles a frame. The last argument says whether more data has already arrived."""
    receive_snapshot: Callable[[int, Connection], Awaitable[None]]
    connected: Callable[[int], None]
    trouble: Callable[[], str]
    visitors: Visitors


@dataclass
class _Link:
    """The outgoing connection to one peer."""

    connection: Connection | None = None
    address: str = ""
    roster: Roster | None = None
    """The peer's roster when it answered on this connection."""
    problem: str = "no answer yet"
    answered_at: float | None = None
    """On an earlier connection."""
    tried: asyncio.Event = field(default_factory=asyncio.Event)
    retry: asyncio.Event = field(default_factory=asyncio.Event)


class Peers:
    """The connections of a node."""

    def __init__(
        self, dialing: Dialing, admission: Admission, tasks: Tasks, handlers: Handlers
    ) -> None:
        self._dialing = dialing
        self._admission = admission
        self._tasks = tasks
        self._handlers = handlers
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
        self._tasks.spawn(self._keep_pinging())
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
        return self._admission.roster.address(peer)

    def problem(self, peer: int) -> str:
        """Why a peer does not answer, or the problem that it reports; empty if all is well."""
        link = self._links.get(peer)
        if link is None:
            return "not dialed yet"
        connection = link.connection
        if connection is None:
            met = self._admission.met.get(peer)
            own = link.address if met is None else met.given.get(peer, link.address)
            hint = f"; it says that it is at {own}, so perhaps call move_member"
            return link.problem + (hint if own != link.address else "")
        if connection.silence > _SILENT:
            return "it does not answer pings"
        return connection.trouble

    def is_dialed(self) -> bool:
        """Whether any peer has reached this node since its start."""
        return bool(self._accepted)

    def answered_at(self, peer: int) -> float | None:
        """When a peer last answered a handshake or a ping."""
        link = self._links.get(peer)
        if link is None:
            return None
        return link.answered_at if link.connection is None else link.connection.heard_at

    def sending_long(self) -> Iterator[int]:
        """The peers from which a part of a frame has arrived since the last call."""
        for (peer, _), connection in self._accepted.items():
            if connection.was_amid_frame():
                yield peer

    # --- Dialing

    def want(self, peers: Collection[int]) -> None:
        """Stay connected to these. Other nodes are dialed only when there is a reason."""
        self._wanted = peers
        for peer in peers:
            if peer != self._id:
                self._link(peer)

    def send(self, peer: int, frame: Frame) -> None:
        """Send a frame. It may be dropped."""
        connection = self._link(peer).connection
        if connection is not None:
            connection.send(frame)

    def announce(self) -> None:
        """Tell all peers the new roster, and follow those that have moved."""
        for peer, link in self._links.items():
            self.send(peer, self._admission.handshake(peer))
            if link.address != self.address(peer):
                self._replace(link, "it has moved")
        for (peer, _), connection in self._accepted.items():
            if self._admission.roster.folders[peer] == DISPUTED:
                connection.close()

    async def dial_for_snapshot(self, peer: int) -> Connection:
        """A new connection, after the handshakes. Raises OSError."""
        return await self._dial(peer, _Link(), for_snapshot=True)

    async def _dial(self, peer: int, link: _Link, for_snapshot: bool = False) -> Connection:
        dialing = self._dialing
        link.address = self.address(peer)
        connection = await dialing.endpoints.dial(link.address, dialing.patience)
        try:
            connection.send(self._admission.handshake(peer, for_snapshot))
            answer = await connection.receive(Handshake, dialing.patience)
            self._admission.admit_answer(peer, answer)
        except BaseException:
            connection.close()
            raise
        link.roster = answer.roster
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
                with closing(await self._dial(peer, link)) as link.connection:
                    self.send(peer, self._admission.handshake(peer))  # it may have changed since
                    self._note(peer, link, "", logging.INFO)
                    self._handlers.connected(peer)
                    await link.connection.serve(self._handle_answer)
            except OSError as error:
                level = logging.WARNING if isinstance(error, BadPeer) else logging.INFO
                self._note(peer, link, str(error) or "no answer in time", level)
            link.answered_at = self.answered_at(peer)
            link.connection = link.roster = None
            with suppress(TimeoutError):
                async with asyncio.timeout(self._dialing.pause):
                    await link.retry.wait()
        del self._links[peer]

    def _handle_answer(self, frame: Frame) -> None:
        if type(frame) is not Handshake:
            raise BadPeer(f"unexpected frame {type(frame).__name__}")
        self._admission.admit(frame)

    async def _keep_pinging(self) -> None:
        """Silence is counted in pings, so a pause of this node is not held against its peers."""
        pause = self._dialing.pause
        while True:
            await asyncio.sleep(pause)
            for link in self._links.values():
                if link.connection is None:
                    continue
                link.connection.ping()
                if link.connection.silence > max(_DEAD, _MIN_AGE / pause):
                    self._replace(link, "it does not answer pings")

    def _replace(self, link: _Link, reason: str) -> None:
        if link.connection is not None:
            link.connection.close(ConnectionError(reason))
        link.retry.set()

    def _note(self, peer: int, link: _Link, problem: str, level: int) -> None:
        if problem != link.problem:
            whom = f"node {peer} at {link.address!r}"
            logger.log(level, "node %d: %s: %s", self._id, whom, problem or "connected")
        link.problem = problem
        link.tried.set()

    # --- Listening

    async def _accept(self, accepted: Accepted) -> None:
        try:
            connection = await self._dialing.endpoints.accept(accepted, self._dialing.patience)
            with closing(connection):
                await self._serve(connection, accepted)
        except OSError as error:
            logger.debug("node %d: an incoming connection has ended: %r", self._id, error)

    async def _serve(self, connection: Connection, accepted: Accepted) -> None:
        try:
            handshake = await connection.receive(Handshake, self._dialing.patience)
            peer = handshake.roster.node
            connection.send(self._admission.handshake(peer))
            if not handshake.roster.founders:  # a non-member or a new node, which only asks
                if handshake.roster.level:  # a new node has none yet, and needs no description
                    await self._serve_visitor(connection)
                return
            self._admission.admit(handshake)
            self._listener.trust(accepted)
            self._welcome(connection, handshake)
            if handshake.for_snapshot:
                await self._handlers.receive_snapshot(peer, connection)
            else:
                await connection.serve(partial(self._handle, peer, connection))
        except BadPeer as error:
            now = system().monotonic()
            if now >= self._quiet_until:  # bad bytes must not fill a disk with warnings
                self._quiet_until = now + self._dialing.patience
                text = "node %d: closed a connection from %s: %s"
                logger.warning(text, self._id, connection.remote, error)

    async def _serve_visitor(self, connection: Connection) -> None:
        """Most visitors close the connection after the description."""
        visitors = self._handlers.visitors
        connection.send(Description(visitors.describe()))
        request = await connection.receive(AskComparison, self._dialing.patience)
        connection.send(await visitors.compare(request))

    def _welcome(self, connection: Connection, handshake: Handshake) -> None:
        roster = handshake.roster
        connection.trust(self._handlers.trouble)
        earlier = self._accepted.get((roster.node, handshake.for_snapshot))
        if earlier is not None:
            earlier.close()
        self._accepted[roster.node, handshake.for_snapshot] = connection
        link = self._link(roster.node)
        if link.roster is not None and link.roster.life < roster.life:
            self._replace(link, "it has restarted")
        link.retry.set()

    def _handle(self, peer: int, connection: Connection, frame: Frame) -> None:
        if type(frame) is not Handshake:
            self._handlers.receive(peer, frame, connection.has_more)
            return
        self._admission.admit(frame)
        if frame.roster.moves:  # it may wait for this, at an address that this node does not know
            connection.send(self._admission.handshake(peer))
