"""Replaces a node's state by the snapshot of a healthy peer, and serves such requests.

A node needs that while it waits with other code, or for a repair. Raft takes no part: it would
ignore a snapshot of entries that the node has. So the node compacts its own log with the file.
"""

from collections.abc import Callable
from dataclasses import dataclass

from ionian.impl.host import RaftHost
from ionian.impl.host.events import Compact, Event
from ionian.impl.raft.members import without_members
from ionian.service.replica.disk.log import Log
from ionian.service.replica.machine.applier import Applier
from ionian.service.replica.member.snapshots.compaction import SnapshotMachine
from ionian.service.replica.member.snapshots.transfers import Transfers
from ionian.service.replica.network.admission import Admission
from ionian.service.replica.network.frames import AskSnapshot, Frame, GiveSnapshot

_REQUESTS_PER_PEER = 30
"""One goes out with each heartbeat. Then the next peer is asked: this one's disk may be full."""


@dataclass(kw_only=True)
class Fetcher:
    """Both sides of that. `problem` says why a peer is not healthy."""

    host: RaftHost
    log: Log
    applier: Applier
    snapshots: SnapshotMachine
    transfers: Transfers
    admission: Admission
    problem: Callable[[int], str]
    send: Callable[[int, Frame], None]
    happen: Callable[[Event], None]
    needed: int | None = None
    """The least index of the snapshot that this node wants; None if it wants none."""
    _given: GiveSnapshot | None = None
    _requests: int = 0

    def beat(self, peers: list[int]) -> None:
        """Ask those peers in turn that can answer, unless a snapshot is on its way."""
        if self.needed is None or self._given is not None or self.transfers.receiving:
            return
        # Release 0.13.0 does not know the request, and names no code.
        known = {peer for peer, roster in self.admission.met.items() if roster.code.accepted}
        able = [peer for peer in dict.fromkeys(peers) if peer in known and not self.problem(peer)]
        if able:
            peer = able[self._requests // _REQUESTS_PER_PEER % len(able)]
            self._requests += 1
            self.send(peer, AskSnapshot(max(self.needed, self.log.storage.first_index())))

    def answer(self, peer: int, request: AskSnapshot) -> None:
        """At a healthy node: send a snapshot, or take one. The peer asks again."""
        # A later entry may never be committed. The peer then truncates its log, and asks for less.
        if request.index > self.host.applied_index:
            return
        snapshot = self.log.storage.snapshot()
        if snapshot is not None and snapshot.last_index >= request.index:
            self.transfers.give(peer, snapshot)
        elif self.snapshots.failed_index < request.index:  # else each request would fail again
            self.snapshots.demand(request.index)

    def receive(self, given: GiveSnapshot) -> None:
        """A peer's file is durable here."""
        if self.needed is not None and given.index >= self.needed:
            self._given = given

    def adopt(self) -> bool:
        """Between two writes: restore that snapshot, if the log has reached it."""
        given = self._given
        if given is None or given.index > self.host.applied_index:
            return False
        self._given = None
        if given.index < self.log.storage.first_index():  # another snapshot has overtaken it
            return False
        self.happen(Compact(self.host.id, given.index, given.name))
        self.snapshots.restore(given.name)
        self._continue_from_snapshot()
        return True

    def has_outgrown_wait(self) -> bool:
        """At a waiting node: continue if Raft has replaced or dropped the entries in question."""
        assert self.needed is not None, "the node waits"
        self.needed = min(self.needed, self.log.storage.last_index())
        if self.needed > self.log.snapshot_index:
            return False
        self._continue_from_snapshot()
        return True

    def _continue_from_snapshot(self) -> None:
        """The applier restores the log's snapshot next. Give it the entries after that."""
        self.needed = self._given = None
        self._requests = 0
        storage = self.log.storage
        for entry in storage.entries(storage.first_index(), self.host.applied_index).commands:
            self.applier.add(without_members(entry))
