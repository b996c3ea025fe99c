"""A Hypothesis strategy that tests your state machine or storage on a faulty cluster.

It draws from the table of actions of `ionian refine impl`. Any sublist of the actions is also a
valid run, so Hypothesis can shrink a failure.
"""

import tempfile
from collections.abc import Callable, Mapping, Sequence
from contextlib import ExitStack
from dataclasses import dataclass, replace
from functools import cache, partial
from pathlib import Path
from random import Random
from typing import Any

from ionian.conformance.campaign import IMPLEMENTATIONS, SIZES
from ionian.conformance.oracles.liveness import World
from ionian.conformance.raft.actions.storage_writes import STORAGE_WRITES
from ionian.conformance.raft.storage_tests.compared_disk import ComparedDisk
from ionian.conformance.raft.storage_tests.random_writes import WritableStorage
from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.conformance.scenarios.compared_machine import ComparedMachine, Reference
from ionian.conformance.scenarios.limits import limits_restored
from ionian.conformance.scenarios.narration import Entry, Narration
from ionian.conformance.scenarios.random_runs.actions import (
    Action,
    ActionKind,
    Player,
    situation_kind,
)
from ionian.conformance.scenarios.random_runs.generator import (
    Focus,
    Schedule,
    draw_action,
    weights_of,
)
from ionian.conformance.scenarios.random_runs.quorums import Weighted
from ionian.errors import IonianError
from ionian.impl.host import Host, events
from ionian.impl.host.host import StateMachine
from ionian.platforms.engine_lock import exclusive

try:
    from hypothesis import strategies as st
except ModuleNotFoundError:
    raise ImportError("ionian.strategies needs Hypothesis: pip install hypothesis") from None

__all__ = ["ClusterRun", "cluster_runs"]

_SEEDS = st.integers(0, 999)
_COMMAND = st.just(b"command")
_FAVOURED = ("compact", "compact_late", "reboot", *(happens.__name__ for happens in STORAGE_WRITES))
"""Half of Raft's actions are of these kinds, which call a storage in all its ways."""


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
    def cluster_run(draw: st.DrawFn) -> ClusterRun:
        focus = Focus("propose", 1, features=draw(st.booleans()))
        start = runs.draw_start(Random(draw(_SEEDS)), nodes, focus)
        kinds = [*weights_of(_actions(name), runs.cluster, start)]
        if name == "raft":
            favoured = [kind for kind in _FAVOURED if kind in kinds]
            kinds += favoured * (len(kinds) // len(favoured))
        # Hypothesis fails to delete an item that takes many choices, so one seed gives most fields.
        action = st.builds(draw_action, _SEEDS.map(Random), st.sampled_from(kinds), st.just(nodes))
        schedule = replace(start, actions=tuple(draw(st.lists(action, max_size=max_actions))))
        return ClusterRun(name, schedule, draw(st.lists(commands, min_size=1)))

    return cluster_run()


@cache
def _actions(protocol: str) -> dict[str, ActionKind]:
    more = STORAGE_WRITES if protocol == "raft" else ()
    return IMPLEMENTATIONS[protocol].actions | {s.__name__: situation_kind(s) for s in more}


@dataclass(frozen=True, repr=False)
class ClusterRun:
    """A run that `cluster_runs` has drawn. Its `repr` can be pasted into `@example`."""

    protocol: str
    schedule: Schedule
    commands: Sequence[bytes]

    @classmethod
    def of(
        cls,
        protocol: str,
        *,
        nodes: int,
        seed: int,
        settings: Mapping[str, Any],
        actions: Sequence[tuple[Any, ...]],
        commands: Sequence[bytes],
    ) -> ClusterRun:
        """The run that `repr` describes, from plain values."""
        if "quorums" in settings:
            settings = {**settings, "quorums": Weighted(*settings["quorums"])}
        schedule = Schedule(nodes, seed, settings, tuple(Action(*action) for action in actions))
        return cls(protocol, schedule, commands)

    def __repr__(self) -> str:
        schedule, settings = self.schedule, {**self.schedule.settings}
        if isinstance(quorums := settings.get("quorums"), Weighted):
            settings["quorums"] = quorums.weights, quorums.listed
        return (
            f"ClusterRun.of({self.protocol!r}, nodes={schedule.nodes}, seed={schedule.seed}, "
            f"settings={settings!r}, actions={[*map(tuple, schedule.actions)]!r}, "
            f"commands={self.commands!r})"
        )

    def _repr_pretty_(self, printer: Any, _is_cycle: bool) -> None:
        """Hypothesis would print the fields of a dataclass, whose classes the user lacks."""
        printer.text(repr(self))

    @exclusive
    def check(
        self,
        machine: Callable[[], StateMachine] | None = None,
        storage: Callable[[Path], WritableStorage] | None = None,
        *,
        view: Callable[[Any], object] | None = None,
    ) -> list[Any]:
        """Execute the run, then heal all faults. Returns each node's state machine.

        It raises an error if a node diverges from the spec, if the cluster does not recover, if the
        storage differs from a MemoryStorage, or if a reply or a state differs from that of a state
        machine without faults. A note on the error describes the run.

        Args:
            machine: Creates an empty state machine. Only Raft takes and restores its snapshots.
            storage: For Raft: opens a storage in a folder, at the start and after each crash.
            view: Returns what must be equal in two state machines. By default, they are equal if
                their snapshots or their attributes are, or if `==` says so.
        """
        __tracebackhide__ = True
        if storage is not None and self.protocol != "raft":
            raise IonianError("storage: only Raft takes a storage; leave it out, or use raft")
        if machine is not None and self.protocol == "paxos":
            raise IonianError("machine: paxos chooses only one value; use raft or multi-paxos")
        if machine is None and view is not None:
            raise IonianError("view: there is no state machine to compare; pass machine=, too")
        reference = None if machine is None else Reference(machine, self.commands, view)
        if reference is not None and self.protocol == "raft":
            reference.check_restores()
        narration = Narration()
        try:
            with ExitStack() as stack:
                equip = partial(_equip, stack, reference, storage)
                plain = IMPLEMENTATIONS[self.protocol].cluster
                return self._execute(_equipped(plain, equip, narration), narration)
        except Exception as error:
            error.add_note(str(narration))
            raise

    def _execute(self, make: type[ScriptedCluster], narration: Narration) -> list[Any]:
        narration.begin("the nodes start")
        cluster = self.new_cluster(make)
        with limits_restored():
            self.play(cluster, narration)
            narration.begin("the faults end, and a client sends a command")
            cluster.recover(World(brief=True, same_members=True))
        narration.begin("the final states are compared")
        hosts = cluster.hosts.values()
        machines = [host.machine for host in hosts if isinstance(host.machine, ComparedMachine)]
        for compared in machines:
            compared.compare_state()
        for host in hosts:
            if isinstance(host.disk, ComparedDisk):
                host.disk.crash(0)
        return [compared.own for compared in machines]

    def new_cluster(self, make: type[ScriptedCluster]) -> ScriptedCluster:
        """A cluster with the settings of this run."""
        return make(self.schedule.nodes, self.schedule.seed, **self.schedule.settings)

    def play(self, cluster: ScriptedCluster, narration: Narration | None = None) -> None:
        """Elect a leader, and play the actions. Call this within `limits_restored`."""
        narration = narration or Narration()
        player = Player(cluster, _actions(self.protocol), self.schedule.seed)
        narration.begin("a leader is elected, and commits a command")
        cluster.stabilize()
        for action in self.schedule.actions:
            narration.begin(action.kind.replace("_", " "))
            player.play(action)


def _equip(
    stack: ExitStack,
    reference: Reference | None,
    storage: Callable[[Path], WritableStorage] | None,
    host: Host,
) -> None:
    """Restart a new host with the user's parts."""
    host.crash()
    if reference is not None:
        host._machine = partial(ComparedMachine, reference, f"n{host.id}")
    if storage is not None:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        host.disk = disk = ComparedDisk(host.id, partial(storage, folder))
        stack.callback(disk.storage.close)
    host.restart()


def _equipped(
    plain: type[ScriptedCluster], equip: Callable[[Host], None], narration: Narration
) -> type[ScriptedCluster]:
    def make_hosts(cluster: ScriptedCluster, *arguments: Any) -> Mapping[int, Host]:
        hosts = plain._make_hosts(cluster, *arguments)
        for host in hosts.values():
            equip(host)
        return hosts

    def handle(cluster: ScriptedCluster, event: events.Event) -> None:
        before = cluster.role(event.host)
        narration.entries.append(entry := Entry(event))
        plain._handle(cluster, event)
        if before and (role := cluster.role(event.host)) != before:
            entry.new_role = role

    return type(plain.__name__, (plain,), {"_make_hosts": make_hosts, "_handle": handle})
