"""The object of a simulated node."""

from collections.abc import Callable
from typing import Any, Protocol

from ionian.impl.simulation.machines import Value
from ionian.service.replica.testing.node_process import Store


class AttachedObject(Protocol):
    """A user's object, which takes one step of its own with each command."""

    def step(self) -> None:
        """A command was applied."""

    def snapshot(self) -> object:
        """Its state, as a plain value."""

    def restore(self, state: Any, /) -> None:
        """Restore a state."""


class VirtualStore:
    """A `Store` whose commands have a size and a version, and whose `apply` can be made to fail.

    `ballast` bytes make its snapshots large. Violations are reported to `find`.
    """

    def __init__(
        self,
        version: int,
        ballast: int,
        passenger: AttachedObject | None,
        find: Callable[[str], None],
    ) -> None:
        self.apply_version = version
        self.store = Store()
        self.is_odd = False
        self._ballast = bytes(ballast)
        self._passenger = passenger
        self._find = find

    def apply(self, command: tuple[Any, int, bytes]) -> Value:
        """Execute an update."""
        update, version, _ = command
        if version > self.apply_version:
            self._find(f"an object of version {self.apply_version} got a command of {version}")
        if self.is_odd:
            raise OSError("this computer alone fails")
        if self._passenger is not None:
            self._passenger.step()
        return self.store.apply(update)

    def query(self, question: tuple[str, str, tuple[Value, ...]]) -> Value:
        """Answer a read."""
        return self.store.evaluate(*question)[1]

    def snapshot(self) -> object:
        """The whole state."""
        carried = None if self._passenger is None else self._passenger.snapshot()
        return self.store.snapshot(), carried, self._ballast

    comparable_state = snapshot  # so every difference is real

    def restore(self, state: tuple[Any, object, bytes]) -> None:
        """Restore the whole state."""
        stored, carried, _ = state
        self.store.restore(stored)
        if self._passenger is not None:
            self._passenger.restore(carried)
