"""A host: a node with its disk and its state machine, behind one interface for all protocols.

The papers write to the disk in one step. A host takes two, BeginWrite and FinishWrite, and any
other event may come between them. So whoever drives the host decides how long a write takes, and
may crash the host in the middle of it.
"""

from abc import ABC, abstractmethod
from bisect import bisect_right, insort
from collections.abc import Callable
from functools import partial
from operator import attrgetter
from typing import Any, ClassVar, Protocol

from ionian.impl.host import events
from ionian.impl.host.clock import EventClock
from ionian.impl.host.disk import Disk
from ionian.impl.host.events import (
    BeginWrite,
    Deliver,
    Event,
    FailureObserver,
    FinishWrite,
    Observer,
    Tick,
)

_READ_INDEX = attrgetter("read_index")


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
    """The simplest state machine: a list of all applied commands.

    Commands must not contain line breaks.
    """

    def __init__(self) -> None:
        self.commands: list[bytes] = []

    def apply(self, command: bytes) -> int:
        """Store a command, and return its number, starting at 1."""
        self.commands.append(command)
        return len(self.commands)

    def snapshot(self) -> bytes:
        """The commands, one on each line."""
        return b"\n".join(self.commands)

    def restore(self, data: bytes) -> None:
        """Restore the commands of a snapshot."""
        self.commands = data.split(b"\n") if data else []


class Host(ABC):
    """A node, its disk and its state machine. It fulfils the caller's contract exactly.

    Every event enters by `handle`, which calls the method for its kind and tells the observer.
    While the host is down, `node` is None, and every event except Restart raises HostDown.

    A host never continues after half a call. Any error in any call takes it down, as a crash does,
    unless the host or the node refuses the call before changing anything. So the storage, which
    the node reads in the middle of a call, must not raise the errors with which a node refuses.

    Args:
        config: The node's configuration.
        random: The node's source of random integers. It continues after a crash.
        machine: Creates an empty state machine.
        disk: The disk, which survives a crash.
        observer: Called after each event.
        on_failure: Called instead if the event raises an error, including a node's refusal.
    """

    config: Any
    node: Any
    disk: Disk[Any, Any]
    machine: Any
    writing: Any
    """The data for `finish_write`; None if no write is in progress."""
    clock: EventClock | None
    """None unless the node needs the time of each event."""
    _refusals: ClassVar[tuple[type[Exception], ...]] = (Exception,)
    """The errors that the node raises only before it changes anything."""

    def __init__(
        self,
        config: Any,
        random: Callable[[int], int],
        machine: Callable[[], StateMachine],
        disk: Disk[Any, Any],
        observer: Observer | None = None,
        on_failure: FailureObserver | None = None,
        clock: EventClock | None = None,
    ) -> None:
        self.clock = clock
        self.observer = observer
        self.on_failure = on_failure
        self.id: int = config.id
        self.config, self.disk = config, disk
        self._random, self._machine = random, machine
        self._is_half_crashed = False
        """Whether the disk's `crash` has raised an error."""
        self._begin()

    def handle(self, event: Event) -> list[Any]:
        """Make an event happen. Returns the messages to send; only the events of a write have any.

        Raises:
            HostDown: The host is down.
            ValueError: The event is for another host, or not possible at this one.
            Exception: Whatever the node, the disk or the state machine raises.
        """
        sent = []
        try:
            if event.host != self.id:
                raise ValueError(f"the event is for n{event.host}, but this is n{self.id}")
            if self.clock is not None:
                self.clock.start(event)
            # The frequent events come first, and a test of the type is faster than `match`.
            if type(event) is BeginWrite:
                sent = event.messages = self.begin_write()
            elif type(event) is FinishWrite:
                sent = event.messages = self.finish_write()
            elif type(event) is Deliver:
                self.receive(event.message)
            elif type(event) is Tick:
                self.tick()
            else:
                self._handle_other(event)
        except Exception as error:
            if self.on_failure is not None:
                self.on_failure(event, error)
            raise
        finally:
            if self.clock is not None:
                self.clock.stop()
        if self.observer is not None:
            self.observer(event)
        if type(event) is Deliver:
            self._after_delivery(event)
        return sent

    def _after_delivery(self, event: Deliver) -> None:  # noqa: B027  # only Raft needs it
        """The node has handled a message, and the observer knows of it."""

    def _handle_other(self, event: Event) -> None:
        """The less frequent events. A subclass adds those of its protocol."""
        if type(event) is events.Propose:
            self.propose(event.command)
        elif type(event) is events.Read:
            self.read(event.context)
        elif type(event) is events.Crash:
            self.crash(event.surviving)
        elif type(event) is events.Restart:
            self.restart()
        else:
            raise ValueError(f"a {type(self).__name__} has no event {type(event).__name__}")

    def _begin(self) -> None:
        """Start from the disk, with an empty state machine."""
        self.node, self.machine, self.writing = self._make_node(), self._machine(), None
        self.completed: list[tuple[bytes, Any]] = []
        """Applied commands with the state machine's replies, until the caller collects them."""
        self.answered: list[bytes] = []
        """The contexts of reads that the state machine may answer now, until the caller collects
        them.
        """
        self._reads: list[Any] = []
        """Reads that must still wait."""

    @abstractmethod
    def _make_node(self) -> Any:
        """Create the node from the disk."""

    def _for_node[T](self, callback: Callable[..., T]) -> Callable[..., T]:
        """Wrap a function that the node calls, so that its errors never look like refusals."""
        return partial(_call_back, callback, self._refusals)

    def has_work(self) -> bool:
        """Whether `begin_write` would have anything to do."""
        return self.node is not None and self.node.has_ready()

    def tick(self) -> None:
        """One unit of the host's own time passes."""
        node = self._up()
        self._require_time()
        try:
            node.tick()
        except BaseException as error:
            self._fail_unless_refused(error)
            raise

    def receive(self, message: Any) -> None:
        """A message arrives. Raises the node's own MessageError if no correct node sends it."""
        node = self.node or self._up()
        if self.clock is not None:  # this is the most frequent call, so avoid another one
            self._require_time()
        try:
            node.step(message)
        except BaseException as error:
            self._fail_unless_refused(error)
            raise

    def propose(self, command: bytes) -> None:
        """A client's command arrives. Raises the node's own error if the node rejects it."""
        self._call_node(self._up().propose, command)

    def read(self, context: bytes) -> None:
        """A client's read arrives.

        Its context appears in `answered` when the state machine may answer it.
        """
        node = self._up()
        self._require_time()
        self._call_node(node.read, context)

    @abstractmethod
    def begin_write(self) -> list[Any]:
        """Take a Ready and queue its writes. Returns the messages that leave at once."""

    def must_sync(self) -> bool:
        """Whether the write that `begin_write` started has to wait for the disk."""
        return len(self.disk.unsynced) > 0

    @abstractmethod
    def finish_write(self) -> list[Any]:
        """The writes are synced: apply committed commands, and confirm the Ready.

        Returns the messages that had to wait for this.
        """

    def crash(self, surviving: int = 0) -> None:
        """Lose everything except the disk.

        The first `surviving` parts of the unsynced writes are finished.
        """
        self._up()
        self.node = self.writing = None
        self._is_half_crashed = True
        self.disk.crash(surviving)
        self._is_half_crashed = False

    def restart(self) -> None:
        """Start again from the disk. Raises ValueError if the host is running."""
        self._prepare_start()
        self._begin()

    def _fail(self) -> None:
        """Go down after an error that has left the node, the disk or the machine half changed."""
        if self.node is not None:
            self.crash()

    def _fail_unless_refused(self, error: BaseException) -> None:
        if not isinstance(error, self._refusals):
            self._fail()

    def _call_node[T](self, method: Callable[..., T], *arguments: object) -> T:
        try:
            return method(*arguments)
        except BaseException as error:
            self._fail_unless_refused(error)
            raise

    def _require_time(self) -> None:
        """Refuse a call without a time, before the node finds that out in the middle of it.

        This is for the calls that need the time at every node with leases. The others work without
        it unless the node reads its clock, and then the host goes down.
        """
        if self.clock is not None:
            self.clock()

    def _prepare_start(self) -> None:
        if self.node is not None:
            raise ValueError(f"n{self.id} is up; crash it first")
        if self._is_half_crashed:  # the next sync would write what the last node had queued
            self.disk.crash(0)
            self._is_half_crashed = False

    def _up(self) -> Any:
        """The node. Raises HostDown if the host is down."""
        if self.node is None:
            raise HostDown(f"n{self.id} is down; restart it first")
        return self.node

    def _written(self) -> Any:
        """The data of the current write, which is now on the disk.

        Raises ValueError if there is none.
        """
        written, self.writing = self.writing, None
        if written is None:
            self._up()
            raise ValueError(f"n{self.id} has no write in progress; call begin_write first")
        try:
            if self.disk.unsynced:
                self.disk.sync()
        except BaseException:
            # Nobody knows what is on the disk now, so the node must promise no more. A second
            # sync could succeed although the first has lost data.
            self._fail()
            raise
        return written


class LogHost(Host):
    """A host whose node replicates a log of commands."""

    def _begin(self) -> None:
        super()._begin()
        self.applied_index = 0
        """The index of the last entry that the state machine has applied."""
        self._is_half_applied = False
        """Whether an error has left the state machine somewhere beyond `applied_index`."""
        self.proposed_index: int | None = None
        """The index of the last command that the node accepted; None if it forwarded that one."""

    def _handle_other(self, event: Event) -> None:
        if type(event) is events.ProposeBatch:
            self.propose_batch(event.commands)
        else:
            super()._handle_other(event)

    def propose(self, command: bytes) -> None:
        """A client's command arrives. Raises the node's own error if the node rejects it."""
        self.proposed_index = self._call_node(self._up().propose, command)

    def propose_batch(self, commands: list[bytes]) -> None:
        """Several commands arrive. The node accepts all or none."""
        self.proposed_index = self._call_node(self._up().propose_batch, commands)

    def _end(self, ready: Any) -> list[Any]:
        """Apply a written Ready's commands, answer the reads that waited, and confirm it.

        After any error, the caller must take the host down. Otherwise a snapshot of a half applied
        Ready would repeat its first commands after a restart.
        """
        if ready.committed is not None:
            machine, completed = self.machine, self.completed
            self._is_half_applied = True
            for command in ready.committed.commands:
                if command:  # empty commands belong to the protocol
                    completed.append((command, machine.apply(command)))
            self.applied_index += len(ready.committed.commands)
            self._is_half_applied = False
        if self._reads or ready.read_states:
            # A follower may learn a read's index before it has the entries up to that index.
            # The reads are sorted, so that a lagging follower need not visit all for each Ready.
            for read in ready.read_states:
                insort(self._reads, read, key=_READ_INDEX)
            due = bisect_right(self._reads, self.applied_index, key=_READ_INDEX)
            self.answered += [read.context for read in self._reads[:due]]
            del self._reads[:due]
        self.node.advance()
        messages: list[Any] = ready.messages_after_write
        return messages


def _call_back[T](
    callback: Callable[..., T], refusals: tuple[type[Exception], ...], *arguments: object
) -> T:
    try:
        return callback(*arguments)
    except refusals as error:
        raise RuntimeError(f"a callback raised {error!r} in the middle of a call") from error
