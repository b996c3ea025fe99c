"""A host that runs Multi-Paxos. `impl/multi_paxos/__init__.py` lists the numbered requirements."""

from collections.abc import Callable, Iterable, Iterator
from math import inf

from ionian.impl.host import events
from ionian.impl.host.clock import EventClock
from ionian.impl.host.disk import Disk, MemoryDisk
from ionian.impl.host.host import CommandLog, LogHost, StateMachine
from ionian.impl.multi_paxos import (
    Ballot,
    Config,
    ConfigError,
    Interval,
    LeaseVote,
    MemoryStorage,
    Message,
    MessageError,
    Node,
    ProposalRefused,
    Ready,
    Run,
    UsageError,
)
from ionian.impl.multi_paxos.lease import read_clock


class MultiPaxosHost(LogHost):
    """A Multi-Paxos node, its disk and its state machine.

    The state machine is not persisted. After a crash, it applies the whole log again.

    With leases, each event needs `now`, in ticks since an epoch that all hosts share.
    `max_clock_error` then says by how many ticks `now` may differ from the true time.
    """

    config: Config
    node: Node | None
    disk: Disk[MemoryStorage, Ready]
    writing: Ready | None
    _refusals = (MessageError, ProposalRefused, UsageError)

    def __init__(
        self,
        config: Config,
        random: Callable[[int], int],
        machine: Callable[[], StateMachine] = CommandLog,
        *,
        disk: Disk[MemoryStorage, Ready] | None = None,
        observer: events.Observer | None = None,
        on_failure: events.FailureObserver | None = None,
        max_clock_error: float | None = None,
    ) -> None:
        if config.lease_ticks and (max_clock_error is None or not 0 <= max_clock_error < inf):
            raise ConfigError(
                f"max_clock_error: leases need a bound of 0 or more ticks; got {max_clock_error}"
            )
        self.max_clock_error = max_clock_error or 0.0
        clock = EventClock(monotonic=False) if config.lease_ticks else None
        if disk is None:
            disk = MemoryDisk(MemoryStorage(), MemoryStorage.write, _split)
        super().__init__(config, random, machine, disk, observer, on_failure, clock)

    def _make_node(self, applied: int = 0) -> Node:
        """Requirement 8: create the node from its storage, after the applied slots."""
        random = self._for_node(self._random)
        clock = None if self.clock is None else self._interval
        return Node(self.config, random, self.disk.storage, applied, clock)

    def _interval(self) -> Interval:
        """Requirement 10: the bounds of the true time of the current event."""
        assert self.clock is not None, "only a node with leases reads a clock"
        now = self.clock()
        interval = Interval(now - self.max_clock_error, now + self.max_clock_error)
        try:
            return read_clock(lambda: interval)
        except UsageError:  # the host's own clock is wrong, so this is no refusal
            self._fail()
            raise

    def _handle_other(self, event: events.Event) -> None:
        if type(event) is events.Resume:
            self.resume()
        else:
            super()._handle_other(event)

    def resume(self) -> None:
        """Requirement 8: restart from the disk, with a state machine that survived the crash.

        One that has raised an error has not survived. An empty one then applies the whole log.
        """
        self._prepare_start()
        if self._is_half_applied:
            self._begin()
            return
        self.node = self._make_node(self.applied_index)

    def begin_write(self) -> list[Message]:
        """Requirements 1 to 3, first half."""
        node = self.node or self._up()
        ready: Ready = self._call_node(node.ready)
        try:
            self.writing = ready
            if (
                ready.votes
                or ready.max_bal is not None
                or ready.commit_index is not None
                or ready.lease_vote
            ):
                self.disk.write(ready)
        except BaseException:
            # The node has handed these writes out, and would never ask for them again.
            self._fail()
            raise
        return ready.messages

    def must_sync(self) -> bool:
        """Whether the write must be synced before `messages_after_write` leave (requirement 2).

        Ballots and votes need a sync. The commit index does not.
        """
        ready = self.writing
        return ready is not None and bool(
            ready.votes or ready.max_bal is not None or ready.lease_vote
        )

    def finish_write(self) -> list[Message]:
        """Requirements 1 to 4 and 9, second half."""
        ready: Ready = self._written()
        try:
            return self._end(ready)
        except BaseException:
            self._fail()
            raise


def _split(ready: Ready) -> Iterator[Ready]:
    """Split the writes of a Ready into the smallest ones, in the order of requirement 1."""
    if ready.max_bal is not None:
        yield _write(max_bal=ready.max_bal)
    if ready.lease_vote is not None:
        yield _write(lease_vote=ready.lease_vote)
    for run in ready.votes:
        for slot, command in enumerate(run.commands, run.first_slot):
            yield _write(votes=[Run(run.ballot, slot, [command])])
    if ready.commit_index is not None:
        yield _write(commit_index=ready.commit_index)


def _write(
    max_bal: Ballot | None = None,
    votes: Iterable[Run] = (),
    commit_index: int | None = None,
    lease_vote: LeaseVote | None = None,
) -> Ready:
    """A Ready with nothing but writes."""
    return Ready(max_bal, [*votes], commit_index, [], [], None, lease_vote=lease_vote)
