"""A host that runs Multi-Paxos."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator

from impl.host import events
from impl.host.disk import Disk, MemoryDisk
from impl.host.host import CommandLog, LogHost, StateMachine
from impl.multi_paxos import Ballot, Config, MemoryStorage, Message, Node, Ready, Run


class MultiPaxosHost(LogHost):
    """A Multi-Paxos node, its disk and its state machine.

    The state machine is not persisted. After a crash, it applies the whole log again.
    """

    config: Config
    node: Node | None
    disk: Disk[MemoryStorage, Ready]
    writing: Ready | None

    def __init__(
        self,
        config: Config,
        random: Callable[[int], int],
        machine: Callable[[], StateMachine] = CommandLog,
        *,
        disk: Disk[MemoryStorage, Ready] | None = None,
        observer: events.Observer | None = None,
        on_failure: events.FailureObserver | None = None,
    ) -> None:
        if disk is None:
            disk = MemoryDisk(MemoryStorage(), MemoryStorage.write, _split)
        super().__init__(config, random, machine, disk, observer, on_failure)

    def _make_node(self) -> Node:
        """Duty 8: create the node from its storage, with an empty state machine."""
        return Node(self.config, self._random, self.disk.storage)

    def _handle_other(self, event: events.Event) -> None:
        if type(event) is events.Resume:
            self.resume()
        else:
            super()._handle_other(event)

    def resume(self) -> None:
        """Duty 8: start again from the disk, with a state machine that has survived the crash."""
        self._require_down()
        self.node = Node(self.config, self._random, self.disk.storage, self.applied_index)

    def begin_write(self) -> list[Message]:
        """Duties 1 to 3, first half."""
        ready: Ready = (self.node or self._up()).ready()
        self.writing = ready
        if ready.votes or ready.max_bal is not None or ready.commit_index is not None:
            self.disk.write(ready)
        return ready.messages

    def must_sync(self) -> bool:
        """Duty 2: ballots and votes must be synced before `messages_after_write` leave, but the
        commit index need not.
        """
        ready = self.writing
        return ready is not None and bool(ready.votes or ready.max_bal is not None)

    def finish_write(self) -> list[Message]:
        """Duties 1 to 4 and 9, second half."""
        return self._end(self._written())


def _split(ready: Ready) -> Iterator[Ready]:
    """Split the writes of a Ready into the smallest ones, in the order of duty 1."""
    if ready.max_bal is not None:
        yield _write(max_bal=ready.max_bal)
    for run in ready.votes:
        for slot, command in enumerate(run.commands, run.first_slot):
            yield _write(votes=[Run(run.ballot, slot, [command])])
    if ready.commit_index is not None:
        yield _write(commit_index=ready.commit_index)


def _write(
    max_bal: Ballot | None = None, votes: Iterable[Run] = (), commit_index: int | None = None
) -> Ready:
    """A Ready with nothing but writes."""
    return Ready(max_bal, [*votes], commit_index, [], [], None)
