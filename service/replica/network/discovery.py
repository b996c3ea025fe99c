"""Asks a running node who belongs to its cluster. A new node learns its own id this way."""

from contextlib import closing
from dataclasses import dataclass

from ionian.service.replica.errors import NotApplied
from ionian.service.replica.network.certificates import TLS
from ionian.service.replica.network.endpoints import Endpoints
from ionian.service.replica.network.frames import AskComparison, Compared, Description, Handshake
from ionian.service.replica.roster import LEVEL, Roster

_NON_MEMBER = Roster("", (), "", 1, 0, {}, {}, level=LEVEL)
"""A node answers a roster without founders, and keeps nothing of it."""


@dataclass(frozen=True)
class Discovery:
    """What one node knows. It asks nobody, so it may be behind."""

    cluster: str
    node: int
    """The id of the node that has answered."""
    addresses: dict[int, str]
    """The addresses of all nodes that it has ever known, including removed ones."""
    started: frozenset[int]
    """The ids that have a folder. No new node can take one of them."""


@dataclass(frozen=True)
class Visit:
    """What a node tells a non-member."""

    roster: Roster
    status: bytes
    """The node's status as JSON."""
    compared: Compared | None = None
    """None unless a comparison was requested."""


async def visit(
    address: str, endpoints: Endpoints, timeout: float, request: AskComparison | None = None
) -> Visit:
    """Ask the node at an address. Raises NotApplied if it does not answer."""
    endpoints.parse(address)
    try:
        with closing(await endpoints.dial(address, timeout, dials_again=False)) as connection:
            connection.send(Handshake(_NON_MEMBER, _NON_MEMBER.node, has_log=False))
            roster = (await connection.receive(Handshake, timeout)).roster
            status = (await connection.receive(Description, timeout)).status
            if request is None:
                return Visit(roster, status)
            connection.send(request)
            compared = await connection.receive(Compared, request.timeout + timeout)
            return Visit(roster, status, compared)
    except OSError as error:
        raise NotApplied(f"{address}: {str(error) or 'no answer in time'}") from error


async def discover(
    address: str, *, tls: TLS | None = None, insecure: bool = False, timeout: float = 10.0
) -> Discovery:
    """Ask the node at an address. Raises NotApplied if it does not answer."""
    roster = (await visit(address, Endpoints(tls, insecure), timeout)).roster
    addresses = {node: roster.announced(node) for node in roster.addresses}
    return Discovery(roster.cluster, roster.node, addresses, frozenset(roster.folders))
