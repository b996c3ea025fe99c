"""Runs a user's object on real replicas in a simulation, and compares all its copies.

One copy, the reference, applies the committed commands and never sees a snapshot. Every node must
equal it after each command. Faults bring snapshots only now and then, so two more copies restore
one before every command: a new object, and one that has an older state.
"""

import reprlib
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from itertools import cycle
from random import Random

from ionian.platforms.engine_lock import exclusive
from ionian.service.replica.checks import check_number
from ionian.service.replica.machine import chunking, values
from ionian.service.replica.machine.state_machine import StateMachine
from ionian.service.replica.member.settings import check_function, check_methods
from ionian.service.replica.testing import other_process
from ionian.service.replica.testing.comparing import (
    Seen,
    View,
    apply,
    clock_readings,
    difference,
    snapshot_of,
    state_of,
    step,
)
from ionian.service.replica.testing.virtual import run

_FAULTS = ("crash", "outage", "partition", "power-loss", "move", "members", "snapshot")
"""The faults after which a node restores a snapshot, or applies commands again."""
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
    """The restores by nodes that crashed or fell behind."""
    other_processes: int = 0
    """The runs that a new process has repeated. It must be able to import `make` and `view`."""


@exclusive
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
        seed: The seed of the first run.
    """
    __tracebackhide__ = True
    check_function("make", make)
    sample = make()
    check_methods(sample)
    encode = values.codec_of(sample).encode
    check_number("runs", runs)
    check_number("steps", steps)
    examples = [] if callable(commands) else list(commands)
    if not examples and not callable(commands):
        raise ValueError("commands is empty; give some examples, or a function that draws one")
    coverage = Coverage()
    for of_run in range(seed, seed + runs):
        random = Random(of_run)
        draw = commands if callable(commands) else lambda random: random.choice(examples)
        script = [encode(c) for c in [*examples, *(draw(random) for _ in range(steps))]]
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
        self._decode = values.codec_of(machine).decode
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
            for decoded in map(self._decode, script):
                with suppress(Exception):
                    apply(machine, decoded)
        if places:
            fix = "put the time into the command"
            found = f"it reads the clock in {places[0]}"
            raise _Finding(f"apply is probably not deterministic: {found}; {fix}")

    def compare(self, found: Seen, position: int, verdict: str, where: str) -> None:
        if wrong := difference(found, self.seen[position]):
            command = reprlib.repr(self._decode(self.script[position]))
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
        return list(chunking.split(snapshot_of(machine), values.codec_of(machine)))
    except Exception as error:
        raise _Finding(f"snapshot() fails: {error!r}") from error


def _restore(machine: StateMachine, snapshot: list[bytes]) -> None:
    try:
        machine.restore(chunking.join(snapshot, values.codec_of(machine)))
    except Exception as error:
        raise _Finding(f"restore() fails: {error!r}") from error


class _ScriptedObject:
    """The object of one incarnation of a simulated node.

    It follows the script, one command at a time.

    A replica would treat a raised finding as the outcome of a command, so findings go into a list.
    """

    def __init__(self, reference: _Reference, findings: list[_Finding]) -> None:
        self._reference = reference
        self._findings = findings
        self._machine = reference.make()
        self._verdict = _NOT_DETERMINISTIC
        self._position = 0

    def step(self) -> None:
        reference = self._reference
        if self._position < len(reference.script):
            with self._noting():
                seen = step(self._machine, reference.script[self._position], reference.view)
                reference.compare(seen, self._position, self._verdict, "a node under faults")
            self._position += 1

    def snapshot(self) -> object:
        snapshot: list[bytes] = []
        with self._noting():
            snapshot = _snapshot(self._machine)
        return self._position, snapshot

    def restore(self, state: tuple[int, list[bytes]]) -> None:
        self._position, snapshot = state
        with self._noting():
            _restore(self._machine, snapshot)
        self._verdict = _LOSES_STATE
        self._reference.coverage.restores += 1

    @contextmanager
    def _noting(self) -> Iterator[None]:
        try:
            yield
        except _Finding as finding:
            self._findings.append(finding)


def _simulate(reference: _Reference, seed: int) -> None:
    findings: list[_Finding] = []
    plan = run.Plan(
        seed,
        faults=_FAULTS,
        passenger=lambda: _ScriptedObject(reference, findings),
        least_commands=len(reference.script),
    )
    outcome = run.run(plan)
    reference.coverage.faults += outcome.faults.total()
    for finding in findings:
        raise finding
    for failure in filter(None, [outcome.error, *outcome.miscounted()]):
        found = f"in the simulation of seed {seed}, {failure}"
        raise RuntimeError(f"{found}; this is probably a bug in Ionian")
