"""TCP between simulated computers: ordered bytes, with bandwidth, delay, cuts and silence."""

import asyncio
from collections import defaultdict
from contextvars import Context
from ssl import SSLContext
from typing import Any

from ionian.service.replica.system.sockets import Accepted, Place, Server, Sockets
from ionian.service.replica.testing.virtual.loop import VirtualLoop

FAST = 1e8
_PACKET = 8 << 10
_AHEAD = 0.005
"""A connection queues further packets while its last one leaves within this many seconds."""
_HIGH_WATER = 64 << 10


class Network:
    """Each pair of computers has a link for each direction, which their connections share."""

    def __init__(self, loop: VirtualLoop) -> None:
        self.loop = loop
        self.rate = FAST
        """Bytes per second."""
        self.delay = 0.001
        self.cut: set[frozenset[str]] = set()
        self._held: set[tuple[str, str]] = set()
        self.carried = 0
        self.servers: dict[tuple[str, int], _Server] = {}
        self.ends: dict[_End, None] = {}
        self.free_at: defaultdict[tuple[str, str], float] = defaultdict(float)
        self.kernel = Context()
        """The network continues while a process is paused."""

    def is_cut(self, one: str, other: str) -> bool:
        """Whether bytes from one computer to another are held up."""
        if (one, other) in self._held:
            return True
        return bool(self.cut) and frozenset((one, other)) in self.cut

    def heal(self) -> None:
        """End all cuts. What was held up arrives late."""
        self.cut = set()
        self.hold(set())

    def hold(self, links: set[tuple[str, str]]) -> None:
        """Cut these links in one direction, instead of those so far."""
        self._held = links
        for end in list(self.ends):
            end.pump()

    def hold_up(self, computer: str, seconds: float) -> None:
        """What a computer sends on its current connections arrives late, even if it closes them."""
        for end in self.ends:
            if end.sockets.computer == computer:
                end._arrives_at = max(end._arrives_at, self.loop.now + seconds)

    def silence(self) -> None:
        """All current connections stay open, and never carry anything again."""
        for end in self.ends:
            end.is_silent = True


class VirtualSockets(Sockets):
    """The sockets of one process. Its protocols are called in `context`."""

    def __init__(self, network: Network, computer: str, context: Context) -> None:
        self.network = network
        self.computer = computer
        self.context = context
        self.is_dead = False

    async def listen(self, host: str, port: int) -> list[Server]:
        """Bind a port."""
        if self.is_dead or (host, port) in self.network.servers:
            raise OSError("address already in use")
        server = self.network.servers[host, port] = _Server(self, (host, port))
        return [server]

    def look_up(self, host: str, port: int) -> asyncio.Future[list[Place]]:
        """A host's name is its address."""
        found = asyncio.get_running_loop().create_future()
        found.set_result([Place(0, (host, port))])
        return found

    async def dial(
        self,
        host: str,
        places: list[Place],
        protocol: asyncio.BufferedProtocol,
        tls: SSLContext | None,
    ) -> None:
        """Connect after a round trip. Across a cut, no answer comes."""
        network = self.network
        await asyncio.sleep(2 * network.delay)
        while network.is_cut(self.computer, host) or network.is_cut(host, self.computer):
            await asyncio.sleep(1)
        server = network.servers.get(places[0].address)
        if server is None or self.is_dead:
            raise ConnectionRefusedError("connection refused")
        ours, theirs = _End(self), _End(server.sockets)
        ours.other, theirs.other = theirs, ours
        server.backlog.put_nowait(theirs)
        await ours.connect(protocol, tls)

    def die(self, *, silently: bool) -> None:
        """After a power loss, the other ends are not told."""
        self.is_dead = True
        for server in [s for s in self.network.servers.values() if s.sockets is self]:
            server.close()
        for end in [end for end in self.network.ends if end.sockets is self]:
            end.is_silent |= silently
            end.abort()


class _Server:
    def __init__(self, sockets: VirtualSockets, place: tuple[str, int]) -> None:
        self.sockets = sockets
        self.backlog = asyncio.Queue[_End]()
        self._place = place

    async def accept(self) -> Accepted:
        return await self.backlog.get()

    def close(self) -> None:
        servers = self.sockets.network.servers
        if servers.get(self._place) is self:
            del servers[self._place]
        while not self.backlog.empty():
            self.backlog.get_nowait().abort()


class _End(asyncio.Transport):
    """One end of a connection."""

    other: _End

    def __init__(self, sockets: VirtualSockets) -> None:
        super().__init__()
        self.sockets = sockets
        self.is_silent = False
        self._network = sockets.network
        self._loop = sockets.network.loop
        self._protocol: asyncio.BufferedProtocol | None = None
        self._early: list[bytes] = []
        self._unsent = bytearray()
        self._is_closed = self._is_paused = self._is_pumping = False
        self._busy_until = self._arrives_at = 0.0
        self._network.ends[self] = None

    @property
    def remote(self) -> str:
        return self.other.sockets.computer

    async def connect(self, protocol: asyncio.BufferedProtocol, tls: SSLContext | None) -> None:
        if self._is_closed:
            raise ConnectionResetError("connection reset")
        self._protocol = protocol
        protocol.connection_made(self)
        for data in self._early:
            self._receive(data)

    def close(self) -> None:
        if self._protocol is None:
            self.abort()

    def get_extra_info(self, name: str, default: Any = None) -> Any:
        return [self.remote] if name == "peername" else default

    def is_closing(self) -> bool:
        return self._is_closed

    def write(self, data: bytes | bytearray | memoryview) -> None:
        self._unsent += data
        self.pump()
        if len(self._unsent) > _HIGH_WATER and not self._is_paused and self._protocol is not None:
            self._is_paused = True
            self._protocol.pause_writing()

    def abort(self) -> None:
        if not self._is_closed:
            self._is_closed = True
            self._unsent.clear()
            self.pump()
            if self._protocol is not None:
                self._loop.call_soon(self._protocol.connection_lost, None, context=self._context)

    @property
    def _context(self) -> Context:
        return self.sockets.context

    def pump(self) -> None:
        """Put packets on the link, as far as it is their turn."""
        network = self._network
        link = (self.sockets.computer, self.other.sockets.computer)
        if self.is_silent:
            self._unsent.clear()
        elif network.is_cut(*link):
            return
        while self._unsent and self._busy_until <= self._loop.now + _AHEAD:
            packet = bytes(self._unsent[:_PACKET])
            del self._unsent[:_PACKET]
            network.carried += len(packet)
            began = max(self._loop.now, network.free_at[link])
            self._busy_until = network.free_at[link] = began + len(packet) / network.rate
            self._send(packet)
        if self._unsent and not self._is_pumping:
            self._is_pumping = True
            self._loop.call_at(self._busy_until, self._pump_on, context=network.kernel)
        if self._is_closed and network.ends.pop(self, True) is None and not self.is_silent:
            self._send(b"")
        elif self._is_paused and len(self._unsent) < _HIGH_WATER // 4:
            self._is_paused = False
            assert self._protocol is not None, "it was paused"
            self._loop.call_soon(self._protocol.resume_writing, context=self._context)

    def _pump_on(self) -> None:
        self._is_pumping = False
        self.pump()

    def _send(self, packet: bytes) -> None:
        """An empty packet ends the connection."""
        left_at = max(self._loop.now, self._busy_until)
        self._arrives_at = max(self._arrives_at, left_at + self._network.delay)
        other = self.other
        self._loop.call_at(self._arrives_at, other._receive, packet, context=other._context)

    def _receive(self, packet: bytes) -> None:
        protocol = self._protocol
        if self._is_closed:
            return
        if protocol is None:
            self._early.append(packet)
        elif packet:
            memoryview(protocol.get_buffer(len(packet)))[: len(packet)] = packet
            protocol.buffer_updated(len(packet))
        else:
            self.abort()
