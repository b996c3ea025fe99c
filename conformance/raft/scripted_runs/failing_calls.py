"""Errors of Raft's storage and clock. See `conformance/scenarios/failing_calls.py`."""

from collections.abc import Callable
from typing import cast

from ionian.conformance.raft.cluster import RaftCluster
from ionian.conformance.scenarios.failing_calls import PlainCaller, Recording
from ionian.conformance.scenarios.scenario_settings import with_settings
from ionian.impl.raft import MemoryStorage, ProposalRefused, Raft, RaftError, Ready, Storage

_TIMEOUT = 4


class _FallibleStorage:
    def __init__(self, storage: MemoryStorage, caller: PlainCaller) -> None:
        self._storage = storage
        self._caller = caller

    def __getattr__(self, name: str) -> Callable[..., object]:
        method = getattr(self._storage, name)

        def read(*arguments: object, **named: object) -> object:
            self._caller.note_read(f"Storage.{name}")
            return method(*arguments, **named)

        return read


class _Caller(PlainCaller):
    error = RaftError
    refusal = ProposalRefused

    def start(self, random: Callable[[int], int]) -> Raft:
        self._storage = MemoryStorage()
        self._applied = 0
        shown = cast("Storage", _FallibleStorage(self._storage, self))
        return Raft(self.config, shown, random, clock=self._clock)

    def _clock(self) -> float:
        self.note_read("clock")
        return self.now

    def write(self, ready: Ready) -> None:
        if ready.hard_state is not None:
            self._storage.set_hard_state(ready.hard_state)
        if ready.snapshot is not None:
            self._storage.restore(ready.snapshot)
        if ready.entries is not None:
            self._storage.append(ready.entries)
        if ready.committed is not None:
            self._applied = ready.committed.last_index

    def compact(self) -> None:
        self._storage.compact(self._applied, self.node.snapshot_data(self._applied, b""))


@with_settings(election_ticks=_TIMEOUT, lease_ticks=2 * _TIMEOUT, spares=0)
def storage_or_clock_fails(c: RaftCluster) -> None:
    """The nodes elect, replace entries, change the members, send a snapshot and hand over."""
    run = Recording(c, _Caller)
    run.serve(2 * _TIMEOUT)
    run.serve(3 * _TIMEOUT, cut_off=run.leader())
    run.serve(_TIMEOUT)
    leader = run.leader()
    voter, learner = c.others(leader)
    run.serve(2, cut_off=learner)
    run.pause(2 * _TIMEOUT)
    run.call(leader, "read", b"without a lease")
    run.call(leader, "change_members", (leader, voter), (learner,))
    run.serve(2, cut_off=learner)
    run.call(leader, "compact")
    run.serve(2)
    run.call(leader, "report_snapshot", learner, True)
    # The successor's next Ready has a new term, and reads a committed entry.
    run.call(leader, "propose", b"last")
    for n in (leader, voter, leader):
        run.work(n)
    run.call(leader, "transfer_leadership", voter)
    run.work(leader)
    run.serve(2)
    run.demand_no_half_calls()
