"""Decides which sets of Raft nodes are guaranteed liveness during a membership change."""

from collections.abc import Mapping

from ionian.impl.host import RaftHost
from ionian.impl.liveness_oracle.guarantee import decides
from ionian.impl.raft import Members, members_in


class ChangingQuorums:
    """Reads the configurations off the hosts, as `is_promised_service` in `candidates.py`."""

    def __init__(self, founders: tuple[int, ...]) -> None:
        self._committed = Members(founders)
        self._index = 0
        """The configuration at the last entry that any host applied. Restarts do not reset it."""
        self._later: dict[int, list[Members]] = {}

    def look_at(self, hosts: Mapping[int, RaftHost]) -> None:
        """Note the current configurations."""
        for host in hosts.values():
            if host.applied_index > self._index:
                self._index, self._committed = host.applied_index, host.applied_members
        for n, host in hosts.items():
            self._later[n] = self._beyond_committed(host)

    def __call__(self, nodes: frozenset[int]) -> bool:
        """Whether nodes are a quorum of the committed configuration and of their later ones."""
        later = [members for n in nodes for members in self._later.get(n, ())]
        return all(decides(members, nodes) for members in (self._committed, *later))

    def _beyond_committed(self, host: RaftHost) -> list[Members]:
        storage = host.disk.storage
        snapshot = storage.snapshot()
        found = [snapshot.members] if snapshot and snapshot.last_index > self._index else []
        first = max(self._index + 1, storage.first_index())
        if first <= storage.last_index():
            found += map(members_in, storage.entries(first, storage.last_index()).commands)
        return [members for members in found if members is not None]
