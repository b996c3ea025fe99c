"""Runs a user's object on a simulated cluster under faults, and compares all its copies.

One copy, the reference, applies the committed commands and never sees a snapshot. Every node must
equal it after each command. Faults bring snapshots only now and then, so two more copies restore
one before every command: a new object, and one that has an older state.
"""

from __future__ import annotations

import reprlib
from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import dataclass
from itertools import cycle
from random import Random

from impl.host.events import Event, Propose
from impl.raft import ProposalRefused
from impl.runtime.machine import parts, values
from impl.runtime.machine.sessions import StateMachine
from impl.runtime.replica.settings import check_function, check_methods, check_number
from impl.runtime.testing import other_process
from impl.runtime.testing.comparing import (
    Seen,
    View,
    apply,
    clock_readings,
    difference,
    state_of,
    step,
)
from impl.simulation.latency import MILLISECOND, SECOND
from impl.simulation.nemesis import draw_cluster, draw_faults
from impl.simulation.simulation import Simulation
from impl.simulation.workload import Workload

_PACE = 30 * MILLISECOND
_NOT_DETERMINISTIC = "apply is not deterministic"
_LOSES_STATE = "the snapshot loses state"


@dataclass
class Coverage:
    """What a passed test has seen, in all its runs."""

    commands: int = 0
    raised: int = 0
    """The commands at which `apply` raised an exception."""
    faults: int = 0
    restores: int = 0
    """By nodes that crashed or fell behind."""
    other_processes: int = 0
    """The runs that a new process has repeated. It must be able to import `make` and `view`."""


def assert_replicates(
    make: Callable[[], StateMachine],
    commands: Iterable[object] | Callable[[Random], object],
    *,
    view: View | None = None,
    runs: int = 3,
    steps: int = 100,
    seed: int = 0,
) -> Coverage:
    """Raise AssertionError if `apply` is not deterministic, or if a snapshot loses state.

    Args:
        make: Makes a new object; usually its class.
        commands: Examples, or a function that draws one command. Each run takes all examples in
            their order, and then random ones of them.
        view: Returns what must be equal on all nodes, besides results. By default, all attributes.
        runs: The number of simulated clusters, each with the next seed.
        steps: The number of random commands in each run.
        seed: That of the first run.
    """
    __tracebackhide__ = True
    check_function("make", make)
    check_methods(make())
    check_number("runs", runs)
    check_number("steps", steps)
    examples = [] if callable(commands) else list(commands)
    if not examples and not callable(commands):
        raise ValueError("commands is empty; give some examples, or a function that draws one")
    coverage = Coverage()
    for of_run in range(seed, seed + runs):
        random = Random(of_run)
        draw = commands if callable(commands) else lambda random: random.choice(examples)
        script = [values.encode(c) for c in [*examples, *(draw(random) for _ in range(steps))]]
        try:
            reference = _Reference(make, view, script, coverage)
            reference.check_other_process(of_run)
            reference.check_snapshots()
            _simulate(reference, of_run)
        except _Finding as finding:
            raise AssertionError(f"{finding} (seed {of_run})") from finding.__cause__
    if coverage.raised == coverage.commands:
        raise AssertionError("apply raised an exception at every command, so nothing was tested")
    return coverage


class _Finding(Exception):
    pass


class _Reference:
    """What an object shows after each command of a script."""

    def __init__(
        self,
        make: Callable[[], StateMachine],
        view: View | None,
        script: list[bytes],
        coverage: Coverage,
    ) -> None:
        self.make = make
        self.view = view
        self.script = script
        self.coverage = coverage
        machine = make()
        self.seen = [step(machine, command, view) for command in script]
        coverage.commands += len(script)
        coverage.raised += sum("the exception" in seen for seen in self.seen)
        machine = make()
        for position, command in enumerate(script):
            self.compare(
                step(machine, command, view), position, _NOT_DETERMINISTIC, "a second object"
            )
        machine = make()
        with clock_readings() as places:
            for command in script:
                with suppress(Exception):
                    apply(machine, command)
        if places:
            fix = "put the time into the command"
            raise _Finding(f"{_NOT_DETERMINISTIC}: it reads the clock in {places[0]}; {fix}")

    def compare(self, found: Seen, position: int, verdict: str, where: str) -> None:
        if wrong := difference(found, self.seen[position]):
            command = reprlib.repr(values.decode(self.script[position]))
            hint = ". If it is only a cache, pass view=" if "attribute" in wrong else ""
            raise _Finding(
                f"{verdict}: after command {position + 1}, {command}, in {where}, {wrong}{hint}"
            )

    def check_other_process(self, seed: int) -> None:
        theirs = other_process.replay(self.make, self.view, self.script, seed % 2**31 + 1)
        for position, seen in enumerate(theirs or ()):
            where = "another process (does it use hash(), or the order of a set?)"
            self.compare(seen, position, _NOT_DETERMINISTIC, where)
        self.coverage.other_processes += theirs is not None

    def check_snapshots(self) -> None:
        source = self.make()
        used = cycle([self.make() for _ in range(3)])  # each is some commands behind at its turn
        for position, command in enumerate(self.script):
            snapshot = _snapshot(source)
            for where, machine in (
                ("a restored object", self.make()),
                ("a used object after restore", next(used)),
            ):
                _restore(machine, snapshot)
                if position:
                    restored = self.seen[position - 1] | state_of(machine, self.view)
                    self.compare(restored, position - 1, _LOSES_STATE, where)
                self.compare(step(machine, command, self.view), position, _LOSES_STATE, where)
            self.compare(
                step(source, command, self.view),
                position,
                "snapshot() changes the state",
                "its object",
            )


def _snapshot(machine: StateMachine) -> list[bytes]:
    try:
        return list(parts.split(machine.snapshot()))
    except Exception as error:
        raise _Finding(f"snapshot() fails: {error!r}") from error


def _restore(machine: StateMachine, snapshot: list[bytes]) -> None:
    try:
        machine.restore(parts.join(snapshot))
    except Exception as error:
        raise _Finding(f"restore() fails: {error!r}") from error


class _Node:
    """The object of one life of a simulated node. An entry says how far to follow the script."""

    def __init__(self, reference: _Reference) -> None:
        self._reference = reference
        self._machine = reference.make()
        self._verdict = _NOT_DETERMINISTIC
        self.position = 0

    def apply(self, command: bytes) -> None:
        reference = self._reference
        while self.position < int(command):
            seen = step(self._machine, reference.script[self.position], reference.view)
            reference.compare(seen, self.position, self._verdict, "a node under faults")
            self.position += 1

    def snapshot(self) -> bytes:
        return values.encode([self.position, _snapshot(self._machine)])

    def restore(self, data: bytes) -> None:
        self.position, snapshot = values.decode(data)
        _restore(self._machine, snapshot)
        self._verdict = _LOSES_STATE
        self._reference.coverage.restores += 1


def _simulate(reference: _Reference, seed: int) -> None:
    cluster = draw_cluster(seed, "raft", 3)
    length = len(reference.script)
    faults = draw_faults(seed, cluster.ids, max(length * _PACE, SECOND))
    reference.coverage.faults += len(faults)
    simulation = Simulation(cluster, Workload(clients=0), faults, seed)
    hosts = simulation.hosts

    def forget_results(event: Event) -> None:
        hosts[event.host].completed.clear()  # the simulator's own clients would collect them

    hosts.update(cluster.hosts(seed, lambda: _Node(reference), observer=forget_results))
    random = Random(seed)
    for turn in range(1, length + 60 * SECOND // _PACE):
        node = random.choice(cluster.ids)
        if hosts[node].node is not None:
            with suppress(ProposalRefused):
                simulation.handle(Propose(node, b"%d" % min(turn, length)))
        if random.random() < 0.3:
            simulation.compact(node)
        simulation.run(simulation.now + _PACE)
        if all(host.machine.position == length for host in hosts.values()):
            return
    raise RuntimeError(f"the simulated cluster of seed {seed} is stuck; this is a bug in Ionian")
