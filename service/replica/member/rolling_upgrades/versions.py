"""Admits commands of a new version of `apply` only when every member can run them."""

import asyncio
from collections.abc import Callable, Mapping
from typing import Any

from ionian.impl.raft import Raft
from ionian.service.replica.errors import MissingVersion, NotApplied
from ionian.service.replica.machine.entries import UNVERSIONED
from ionian.service.replica.machine.sessions import Sessions
from ionian.service.replica.roster import Roster


class Versions:
    """What one node knows of the members' versions, from their handshakes."""

    def __init__(
        self,
        node: Raft,
        sessions: Sessions,
        rosters: Mapping[int, Roster],
        problem: Callable[[int], str],
    ) -> None:
        self._node = node
        self._sessions = sessions
        self._problem = problem
        self._rosters = rosters
        self._admitted = UNVERSIONED

    def admitted(self) -> int:
        """The highest version that may be proposed.

        Once the log has a version, a member that is down does not hold it up any more.
        """
        return max(self._admitted, self._sessions.version_in_use)

    def decide(self, version: int, result: asyncio.Future[Any]) -> None:
        """Admit a command's version, or end its call. The node must know the current members."""
        if version <= self.admitted() or result.done():
            return
        # Every member has version 1. It must work in a new cluster that has only a majority yet.
        peers = [peer for peer in self._node.members.nodes if peer != self._node.id and version > 1]
        objections = [text for peer in peers if (text := self._objection(peer, version))]
        if objections:
            refusal = f"a command of version {version} needs that version on every member"
            fix = "upgrade and start all members, or remove these"
            error = NotApplied(f"{refusal}, but {' and '.join(objections)}; {fix}")
            error.__cause__ = MissingVersion(version)
            result.set_exception(error)
        else:
            self._admitted = version

    def _objection(self, peer: int, version: int) -> str:
        roster = self._rosters.get(peer)
        if roster is None:
            return f"node {peer} has not reported its version ({self._problem(peer)})"
        return f"node {peer} has version {roster.version}" if roster.version < version else ""
