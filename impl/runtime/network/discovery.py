"""Asks a running node who belongs to its cluster. A new node can so learn its own id."""

from __future__ import annotations

from contextlib import closing
from dataclasses import dataclass

from impl.runtime.errors import NotApplied
from impl.runtime.network.endpoints import TLS, Endpoints
from impl.runtime.network.frames import Greeting
from impl.runtime.roster import Roster

_STRANGER = Roster("", (), "", 1, 0, {}, {})
"""A node answers a roster without founders, and keeps nothing of it."""


@dataclass(frozen=True)
class Discovery:
    """What one node knows. It asks nobody, so it may be behind."""

    cluster: str
    node: int
    """The id of the node that has answered."""
    addresses: dict[int, str]
    """Of all nodes that were ever named to it, also of removed ones."""
    started: frozenset[int]
    """The ids that have a folder. No new node can take one of them."""


async def discover(
    address: str, *, tls: TLS | None = None, insecure: bool = False, timeout: float = 10.0
) -> Discovery:
    """Ask the node at an address. Raises NotApplied if it does not answer."""
    endpoints = Endpoints(tls, insecure)
    endpoints.parse(address)
    try:
        with closing(await endpoints.dial(address, timeout)) as connection:
            connection.send(Greeting(_STRANGER, _STRANGER.node, has_log=False))
            roster = (await connection.receive(Greeting, timeout)).roster
    except OSError as error:
        raise NotApplied(f"{address}: {str(error) or 'no answer in time'}") from error
    return Discovery(roster.cluster, roster.node, roster.addresses, frozenset(roster.folders))
