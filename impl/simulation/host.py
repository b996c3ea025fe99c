"""A host: a node with its disk and its state machine, behind one interface for all protocols."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable
from typing import Any, Protocol

from impl.simulation.disk import Disk


class HostDown(RuntimeError):
    """A call to a host that has crashed and not restarted."""


class StateMachine(Protocol):
    """The object that a cluster replicates."""

    def apply(self, command: bytes) -> Any:
        """Execute a command, and return the reply to its client."""

    def snapshot(self) -> bytes:
        """The whole state."""

    def restore(self, data: bytes) -> None:
        """Replace the state with that of a snapshot."""


class CommandLog:
    """The simplest state machine: a list of all applied commands. Commands must not contain line breaks."""

    def __init__(self) -> None:
        self.commands: list[bytes] = []

    def apply(self, command: bytes) -> int:
        """Store a command, and return its number, from 1 on."""
        self.commands.append(command)
        return len(self.commands)

    def snapshot(self) -> bytes:
        """The commands, one on each line."""
        return b"\n".join(self.commands)

    def restore(self, data: bytes) -> None:
        """Restore the commands of a snapshot."""
        self.commands = data.split(b"\n") if data else []


class Host(ABC):
    """A node, its disk and its state machine. The methods are the events of a run, and fulfil the caller's duties exactly.

    While the host is down, `node` is None, and every method except `restart` raises HostDown.

    Args:
        config: The node's configuration.
        random: The node's source of random integers. It continues after a crash.
        machine: Creates an empty state machine.
        disk: The disk, which survives a crash.
    """

    config: Any
    node: Any
    disk: Disk[Any, Any]
    machine: Any
    writing: Any
    """The data for `finish_write`; None if no write is in progress."""

    def __init__(self, config: Any, random: Callable[[int], int], machine: Callable[[], StateMachine], disk: Disk[Any, Any]) -> None:
        self.id: int = config.id
        self.config, self.disk = config, disk
        self._random, self._machine = random, machine
        self._begin()

    def _begin(self) -> None:
        """Start from the disk, with an empty state machine."""
        self.node, self.machine, self.writing = self._make_node(), self._machine(), None
        self.completed: list[tuple[bytes, Any]] = []
        """Applied commands with the state machine's replies, until the caller collects them."""
        self.answered: list[bytes] = []
        """The contexts of reads that the state machine may answer now, until the caller collects them."""
        self._reads: list[Any] = []
        """Reads that must still wait."""

    @abstractmethod
    def _make_node(self) -> Any:
        """Create the node from the disk."""

    def has_work(self) -> bool:
        """Whether `begin_write` would have anything to do."""
        return self.node is not None and bool(self.node.has_ready())

    def tick(self) -> None:
        """One unit of the host's own time passes."""
        self._up().tick()

    def receive(self, message: Any) -> None:
        """A message arrives. Raises the node's own MessageError if no correct node sends it."""
        self._up().step(message)

    def propose(self, command: bytes) -> None:
        """A client's command arrives. Raises the node's own error if the node rejects it."""
        self._up().propose(command)

    def read(self, context: bytes) -> None:
        """A client's read arrives. Its context appears in `answered` when the state machine may answer it."""
        self._up().read(context)

    @abstractmethod
    def begin_write(self) -> list[Any]:
        """Take a Ready and queue its writes. Returns the messages that leave at once."""

    def must_sync(self) -> bool:
        """Whether the write that `begin_write` has started takes the time of a disk."""
        return bool(self.disk.unsynced)

    @abstractmethod
    def finish_write(self) -> list[Any]:
        """The writes are synced: apply committed commands, and confirm the Ready. Returns the messages that had to wait for this."""

    def crash(self, surviving: int = 0) -> None:
        """Lose everything except the disk. The first `surviving` parts of the unsynced writes are finished."""
        self._up()
        self.node = self.writing = None
        self.disk.crash(surviving)

    def restart(self) -> None:
        """Start again from the disk. Raises ValueError if the host is running."""
        if self.node is not None:
            raise ValueError(f"n{self.id} is up; crash it first")
        self._begin()

    def _up(self) -> Any:
        """The node. Raises HostDown if the host is down."""
        if self.node is None:
            raise HostDown(f"n{self.id} is down; restart it first")
        return self.node

    def _written(self) -> Any:
        """The data of the present write, which is now on the disk. Raises ValueError if there is none."""
        self._up()
        written, self.writing = self.writing, None
        if written is None:
            raise ValueError(f"n{self.id} has no write under way; call begin_write first")
        self.disk.sync()
        return written


class LogHost(Host):
    """A host whose node replicates a log of commands."""

    def _begin(self) -> None:
        super()._begin()
        self.applied_index = 0
        """The index of the last entry that the state machine has applied."""

    def _end(self, ready: Any) -> list[Any]:
        """The Ready is written: apply its committed commands, answer the reads that waited for them, and confirm it."""
        if ready.committed is not None:
            machine, completed = self.machine, self.completed
            for command in ready.committed.commands:
                if command:  # empty commands belong to the protocol
                    completed.append((command, machine.apply(command)))
            self.applied_index += len(ready.committed.commands)
        if reads := self._reads + ready.read_states:
            applied = self.applied_index
            self.answered += [read.context for read in reads if read.read_index <= applied]
            self._reads = [read for read in reads if read.read_index > applied]
        self.node.advance()
        messages: list[Any] = ready.messages_after_write
        return messages
