"""A Hypothesis strategy that tests your state machine or storage on a faulty cluster.

It draws from the table of actions of `ionian refine impl`. Any sublist of the actions is also a
valid run, so Hypothesis can shrink a failure.
"""

from __future__ import annotations

import tempfile
from collections.abc import Callable, Mapping, Sequence
from contextlib import ExitStack
from copy import deepcopy
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from random import Random
from typing import Any

from ionian.conformance.campaign import IMPLEMENTATIONS, SIZES
from ionian.conformance.oracles.liveness import World
from ionian.conformance.raft.storage_tests.random_writes import WritableStorage, state
from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.conformance.scenarios.limits import limits_restored
from ionian.conformance.scenarios.random_runs.actions import Player
from ionian.conformance.scenarios.random_runs.generator import (
    Focus,
    Schedule,
    draw_action,
    weights_of,
)
from ionian.impl.host import Host
from ionian.impl.host.disk import MemoryDisk
from ionian.impl.host.host import CommandLog, StateMachine
from ionian.impl.host.raft_host import Write, _put, _split
from ionian.spec.language.errors import IonianError

try:
    from hypothesis import strategies as st
except ModuleNotFoundError:
    raise ImportError("ionian.strategies needs Hypothesis: pip install hypothesis") from None

__all__ = ["ClusterRun", "cluster_runs"]

_SEEDS = st.integers(0, 999)
_COMMAND = st.just(b"command")


def cluster_runs(
    commands: st.SearchStrategy[bytes] = _COMMAND,
    *,
    protocol: str = "raft",
    nodes: int = 3,
    max_actions: int = 30,
) -> st.SearchStrategy[ClusterRun]:
    """Runs with random settings, in which nodes crash, messages are lost, and leaders change.

    Args:
        commands: The commands of your state machine. A run draws a list, and repeats it in order.
        protocol: `raft`, `multi-paxos` or `paxos`.
        nodes: From 1 to 9.
        max_actions: The maximum number of actions in a run. An action may be a whole election.
    """
    name = protocol.replace("-", "_")
    if name not in IMPLEMENTATIONS:
        raise IonianError(f"protocol: {protocol!r} is unknown; write raft, multi-paxos or paxos")
    if nodes not in SIZES:
        raise IonianError(f"nodes: {nodes!r} must be from {SIZES[0]} to {SIZES[-1]}")
    runs = IMPLEMENTATIONS[name]

    @st.composite
    def schedules(draw: st.DrawFn) -> Schedule:
        focus = Focus("propose", 1, features=draw(st.booleans()))
        start = runs.draw_start(Random(draw(_SEEDS)), nodes, focus)
        kinds = st.sampled_from([*weights_of(runs.actions, runs.cluster, start)])
        # Hypothesis fails to delete an item that takes many choices, so one seed gives most fields.
        action = st.builds(draw_action, _SEEDS.map(Random), kinds, st.just(nodes))
        return replace(start, actions=tuple(draw(st.lists(action, max_size=max_actions))))

    return st.builds(ClusterRun, st.just(name), schedules(), st.lists(commands, min_size=1))


@dataclass(frozen=True)
class ClusterRun:
    """A run that `cluster_runs` has drawn."""

    protocol: str
    schedule: Schedule
    commands: Sequence[bytes]

    def check(
        self,
        machine: Callable[[], StateMachine] | None = None,
        storage: Callable[[Path], WritableStorage] | None = None,
    ) -> list[Any]:
        """Execute the run, then heal all faults. Returns each node's state machine.

        It raises an error if a node diverges from the spec, if the cluster does not recover, or if
        a reply or a final state differs from that of a state machine without faults.

        Args:
            machine: Creates an empty state machine.
            storage: For Raft: opens a storage in a folder, at the start and after each crash.
        """
        if storage is not None and self.protocol != "raft":
            raise IonianError("storage: only Raft takes a storage; leave it out, or use raft")
        if machine is not None and self.protocol == "paxos":
            raise IonianError("machine: paxos chooses only one value; use raft or multi-paxos")
        with ExitStack() as stack:
            reference = None if machine is None else _Reference(machine, self.commands)

            def equip(host: Host) -> None:
                host.crash()
                if reference is not None:
                    host._machine = partial(_ComparedMachine, reference, host.id)
                if storage is not None:
                    folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
                    host.disk = disk = _ReopenedDisk(partial(storage, folder))
                    stack.callback(disk.close)
                host.restart()

            plain = IMPLEMENTATIONS[self.protocol].cluster
            cluster = self.new_cluster(_equipped(plain, equip))
            with limits_restored():
                self.play(cluster)
                cluster.recover(World(brief=True, same_members=True))
            machines = [host.machine for host in cluster.hosts.values() if reference]
            for compared in machines:
                compared.compare_state()
            return [compared.own for compared in machines]

    def new_cluster(self, make: type[ScriptedCluster]) -> ScriptedCluster:
        """A cluster with the settings of this run."""
        return make(self.schedule.nodes, self.schedule.seed, **self.schedule.settings)

    def play(self, cluster: ScriptedCluster) -> None:
        """Elect a leader, and play the actions. Call this within `limits_restored`."""
        player = Player(cluster, IMPLEMENTATIONS[self.protocol].actions, self.schedule.seed)
        cluster.stabilize()
        for action in self.schedule.actions:
            player.play(action)


def _equipped(plain: type[ScriptedCluster], equip: Callable[[Host], None]) -> type[ScriptedCluster]:
    def make_hosts(cluster: ScriptedCluster, *arguments: Any) -> Mapping[int, Host]:
        hosts = plain._make_hosts(cluster, *arguments)
        for host in hosts.values():
            equip(host)
        return hosts

    return type(plain.__name__, (plain,), {"_make_hosts": make_hosts})


class _Reference:
    """What the state machines of one run share. A position counts the commands applied before."""

    def __init__(self, make: Callable[[], StateMachine], commands: Sequence[bytes]) -> None:
        self.make, self._commands = make, commands
        self._faultless = make()
        self._replies: list[object] = []
        self.snapshots: dict[int, bytes] = {}

    def command(self, position: int) -> bytes:
        return self._commands[position % len(self._commands)]

    def reply(self, position: int) -> object:
        for due in range(len(self._replies), position + 1):
            self._replies.append(deepcopy(self._faultless.apply(self.command(due))))
        return self._replies[position]

    def machine_at(self, position: int) -> StateMachine:
        machine = self.make()
        for earlier in range(position):
            machine.apply(self.command(earlier))
        return machine

    def snapshot(self, position: int) -> bytes:
        if position not in self.snapshots:  # a node has compacted at an earlier entry
            self.snapshots[position] = self.machine_at(position).snapshot()
        return self.snapshots[position]


class _ComparedMachine(CommandLog):
    """The checker needs distinct commands. For each, the user's state machine gets a drawn one."""

    def __init__(self, reference: _Reference, node: int) -> None:
        super().__init__()
        self._reference, self._node = reference, node
        self.own = reference.make()
        self._since = "its start"

    def apply(self, command: bytes) -> int:
        position = len(self.commands)
        drawn = self._reference.command(position)
        found, expected = self.own.apply(drawn), self._reference.reply(position)
        if found != expected:
            raise AssertionError(
                f"after {self._since}, n{self._node} replies {found!r} to command {position + 1}, "
                f"{drawn!r}; a state machine without faults replies {expected!r}"
            )
        return super().apply(command)

    def compare_state(self) -> None:
        """Equal states need not have equal snapshots, so `==` or equal attributes also suffice."""
        own, faultless = self.own, self._reference.machine_at(len(self.commands))
        found, expected = own.snapshot(), faultless.snapshot()
        if (
            found != expected
            and own != faultless
            and own.__getstate__() != faultless.__getstate__()
        ):
            raise AssertionError(
                f"after {self._since}, n{self._node} ends with the state {found!r}; "
                f"a state machine without faults has {expected!r}"
            )

    def snapshot(self) -> bytes:
        self._reference.snapshots[len(self.commands)] = self.own.snapshot()
        return super().snapshot()

    def restore(self, data: bytes) -> None:
        super().restore(data)
        self.own.restore(self._reference.snapshot(len(self.commands)))
        self._since = f"restoring the snapshot at command {len(self.commands)}"


class _ReopenedDisk(MemoryDisk[Any, Write]):
    """A user's storage. A crash happens between two of its calls, and it is then reopened."""

    def __init__(self, open_storage: Callable[[], WritableStorage]) -> None:
        super().__init__(open_storage(), _put, _split)
        self._open = open_storage

    def sync(self) -> None:
        super().sync()
        self.storage.sync()

    def crash(self, surviving: int) -> None:
        super().crash(surviving)
        self.storage.sync()
        before = state(self.storage)
        self.close()
        self.storage = self._open()
        if (after := state(self.storage)) != before:
            raise AssertionError(f"the storage had synced {before}, but opens with {after}")

    def close(self) -> None:
        if hasattr(self.storage, "close"):
            self.storage.close()
