"""Starts the nodes of a run from disks on which much has happened already.

- `start_term`: each node of Raft is in this term.
- `start_index`: Raft has a snapshot up to this index, and Multi-Paxos has chosen this many no-ops.
- `start_round`: the last ballot of Paxos or Multi-Paxos was in this round.

No command is applied yet. So the specs start with empty logs, and count from there.
"""

from collections.abc import Callable, Mapping
from functools import cache
from random import Random
from types import ModuleType
from typing import TYPE_CHECKING, Any

from ionian.impl.host.host import Host
from ionian.impl.simulation.cluster import SimulatedCluster

if TYPE_CHECKING:
    from ionian.impl.host import MultiPaxosHost
    from ionian.impl.multi_paxos import Node
else:  # `--against` mixes the class below into the hosts of another revision
    MultiPaxosHost = object

STARTS = {
    "raft": ("start_term", "start_index"),
    "multi-paxos": ("start_round", "start_index"),
    "paxos": ("start_round",),
}
"""The settings of each protocol."""
_BITS = (8, 8, 16, 31, 32, 53, 62)
"""Where small integers end, in CPython and in the usual types."""
_BITS_OF_SLOTS = (8,)
"""Multi-Paxos has no snapshots, so its log must hold all earlier slots."""


def draw_start(random: Random, protocol: str, setting: str) -> int:
    """A number near a power of two. Most runs get past that power."""
    is_slot = (protocol, setting) == ("multi-paxos", "start_index")
    power: int = 2 ** random.choice(_BITS_OF_SLOTS if is_slot else _BITS)
    return power + random.choice([-4, -2, -1, 0, 44])


def starting_at(
    simulated: type[SimulatedCluster], core: ModuleType, start: Mapping[str, int]
) -> type[SimulatedCluster]:
    """A subclass whose hosts start with these settings. Both classes may be of another revision."""

    def make_host(self: Any, n: int, random: Callable[[int], int], *others: Any) -> Host:
        is_ready = False
        # The node that starts from the empty disk must use up no random number.
        host = simulated._host(self, n, lambda limit: random(limit) if is_ready else 0, *others)
        host.crash()
        _WRITERS[self.protocol](core, host, **start)
        if self.protocol == "multi-paxos" and "start_index" in start:
            host = _after_no_ops(host, start["start_index"])
        is_ready = True
        host.restart()
        return host

    return type("WithStart", (simulated,), {"_host": make_host})


class _AfterNoOps(MultiPaxosHost):
    """Extends a host, so that each state machine starts after the no-ops, as after a snapshot.

    With a lowered limit, they would take hundreds of Readys after each restart.
    """

    start_index: int

    def _make_node(self, applied: int = 0) -> Node:
        return super()._make_node(max(applied, self.start_index))

    def _begin(self) -> None:
        super()._begin()
        self.applied_index = self.start_index


def _after_no_ops(host: Host, start_index: int) -> Host:
    extended: Host = object.__new__(_extended(host.__class__))
    vars(extended).update(vars(host), start_index=start_index)
    return extended


@cache
def _extended(kind: type) -> type:
    return type(kind.__name__, (_AfterNoOps, kind), {})


def _write_raft(raft: ModuleType, host: Host, start_term: int = 1, start_index: int = 0) -> None:
    host.disk.storage.set_hard_state(raft.HardState(start_term, None))
    if start_index:
        host.disk.storage.restore(raft.Snapshot(start_index, start_term, b""))


def _write_multi_paxos(
    paxos: ModuleType, host: Host, start_round: int = 1, start_index: int = 0
) -> None:
    storage = host.disk.storage
    storage.max_bal = paxos.Ballot(start_round, min(host.config.members))
    if start_index:
        storage.log.vote(paxos.Run(storage.max_bal, 1, [paxos.NOOP] * start_index))
        storage.log.commit_index = start_index


def _write_paxos(paxos: ModuleType, host: Host, start_round: int) -> None:
    host.disk.storage.proposer = paxos.ProposerState(round=start_round)


_WRITERS: Mapping[str, Callable[..., None]] = {
    "raft": _write_raft,
    "multi-paxos": _write_multi_paxos,
    "paxos": _write_paxos,
}
