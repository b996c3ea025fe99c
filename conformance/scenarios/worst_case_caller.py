"""A worst-case caller and storage, which do everything that their contracts permit.

The shipped hosts and storages behave better than they have to, and a node could come to rely on
that. Any run already has late and torn writes, late compactions, late reports and an unreliable
network. With the setting `lax`, these are added:

- The caller sends `messages_after_write`, and takes further events before it calls `advance`.
- The caller reuses its list of commands after `propose_batch`.
- The caller numbers the reads of each node by itself, so nodes share contexts (`cluster.py`).
- The caller passes iterators to `change_members`.
- The caller passes no state to a machine of Paxos or Multi-Paxos that has stored nothing yet.
- The storage lacks its snapshot at any call, also at a start.
- The storage cannot be read where it is being written.
- The storage keeps the columns that it has returned.

Only Raft has such a storage, because the Paxos cores read theirs only at the start. That of
Multi-Paxos may then have an old commit index, beside a state machine that has survived the crash.
It is also false while it has no vote, as a container is.
"""

from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from copy import copy
from dataclasses import dataclass
from functools import cache
from itertools import count
from random import Random
from types import SimpleNamespace
from typing import TYPE_CHECKING, Any

from ionian.impl.host import events
from ionian.impl.raft import Entries, HardState, Ready, Snapshot, Storage, StorageError

if TYPE_CHECKING:
    from ionian.impl.host import Host, LogHost, MultiPaxosHost, PaxosHost, RaftHost
    from ionian.impl.multi_paxos import MemoryStorage
    from ionian.impl.paxos import Acceptor, Message, Proposer
else:  # `--against` mixes these classes into the hosts of another revision
    Host = LogHost = MultiPaxosHost = PaxosHost = RaftHost = object


@dataclass(slots=True)
class Advance(events.Event):
    """The caller confirms a Ready whose messages have left earlier."""

    def __str__(self) -> str:
        return f"the caller of n{self.host} calls advance"


class LaxStorage:
    """What a node sees of its storage."""

    def __init__(self, storage: Storage) -> None:
        self._storage = storage
        self.writing: Ready | None = None
        self.calls_until_lack = -1
        """After this many calls of `snapshot`, one returns None. A negative number means never."""
        self.has_lacked = False
        self._lent: Entries | None = None
        self._copy: tuple[list[int], list[bytes]] = ([], [])

    def hard_state(self) -> HardState:
        """The hard state, unless it is being written."""
        self._refuse("hard_state()", self.writing and self.writing.hard_state)
        return self._storage.hard_state()

    def snapshot(self) -> Snapshot | None:
        """The snapshot, or sometimes None."""
        self._refuse("snapshot()", self.writing and self.writing.snapshot)
        found = self._storage.snapshot()
        self.calls_until_lack -= 1
        if found is not None and self.calls_until_lack == -1:
            self.has_lacked = True
            return None
        return found

    def first_index(self) -> int:
        """The first index, unless a snapshot is being written."""
        self._refuse("first_index()", self.writing and self.writing.snapshot)
        return self._storage.first_index()

    def last_index(self) -> int:
        """The last index, unless the log is being written."""
        last = self._storage.last_index()
        self._refuse("last_index()", self._is_replaced(last + 1))
        return last

    def term(self, index: int) -> int:
        """The term of an entry that is not being written."""
        self._refuse("term()", self._is_replaced(index))
        return self._storage.term(index)

    def entries(self, first: int, last: int) -> Entries:
        """Entries that are not being written."""
        self._refuse("entries()", self._is_replaced(last))
        if self._is_lent_changed():
            raise StorageError("the node has changed a list that its storage had returned")
        found = self._lent = self._storage.entries(first, last)
        self._copy = (found.terms[:], found.commands[:])
        return found

    def __getstate__(self) -> object:
        """For the checksums of `--against`. The checker's own reads may change `_lent`."""
        lacks = self.calls_until_lack, self.has_lacked
        return self._storage, self.writing, lacks, self._is_lent_changed()

    def _is_lent_changed(self) -> bool:
        return self._lent is not None and (self._lent.terms, self._lent.commands) != self._copy

    def _is_replaced(self, index: int) -> bool:
        ready = self.writing
        if ready is None:
            return False
        is_written = ready.entries is not None and ready.entries.first_index <= index
        return is_written or ready.snapshot is not None

    def _refuse(self, call: str, is_written: object) -> None:
        if is_written:
            raise StorageError(f"the node calls {call} while that part of its storage is written")


class LaxCaller(Host):
    """Extends a host, so that it often leaves `advance` for later."""

    owes_advance = False
    chance: Random

    def _handle_other(self, event: events.Event) -> None:
        if type(event) is Advance:
            self.advance()
        else:
            super()._handle_other(event)

    def has_work(self) -> bool:
        """A pending `advance` also counts as work."""
        return self.owes_advance or super().has_work()

    def advance(self) -> None:
        """Confirm the last Ready."""
        self.owes_advance = False

    def crash(self, surviving: int = 0) -> None:
        """A crash cancels the pending `advance`."""
        self.owes_advance = False
        super().crash(surviving)


class LaxPaxosCaller(LaxCaller, PaxosHost):
    """Extends a host of Single-Decree Paxos."""

    _unconfirmed: list[Acceptor | Proposer]

    def restart(self) -> None:
        """A role that has stored nothing starts without a state."""
        states = {role: getattr(self.disk.storage, role) for role in ("acceptor", "proposer")}
        given = {role: None if state == type(state)() else state for role, state in states.items()}
        with showing(self.disk, SimpleNamespace(**given)):
            super().restart()

    def finish_write(self) -> list[Message]:
        """End the write, and often leave `advance` for later."""
        if self.chance.random() < 0.5:
            return super().finish_write()
        done, self.writing = self.writing or [], []
        super().finish_write()
        self._unconfirmed = [machine for machine, _ in done]
        self.owes_advance = True
        return [message for _, messages in done for message in messages]

    def advance(self) -> None:
        """Confirm the last Ready of each role."""
        super().advance()
        while self._unconfirmed:
            self._unconfirmed.pop().advance()


class LaxLogCaller(LaxCaller, LogHost):
    """Extends a host of a replicated log."""

    def propose_batch(self, commands: list[bytes]) -> None:
        """Pass a list, and then use it for something else."""
        lent = list(commands)
        try:
            super().propose_batch(lent)
        finally:
            lent[:] = [b"no client has sent this"] * len(lent)

    def finish_write(self) -> list[Any]:
        """End the write, and often leave `advance` for later."""
        is_late = self.must_sync() and self.chance.random() < 0.5
        node, self.node = self.node, SimpleNamespace(advance=lambda: None)
        try:
            sent = super().finish_write()  # type: ignore[safe-super]  # the host has it
        finally:
            self.node = node
        self.owes_advance = True
        if not is_late:
            self.advance()
        return sent

    def advance(self) -> None:
        """Confirm the last Ready."""
        super().advance()
        self.node.advance()


class _SizedStorage:
    """A storage of Multi-Paxos whose length is its number of votes."""

    def __init__(self, storage: MemoryStorage) -> None:
        self._storage = storage

    def __getattr__(self, name: str) -> object:
        return getattr(self._storage, name)

    def __len__(self) -> int:
        return len(self._storage.log.votes_from(1))


class LaxMultiPaxosCaller(LaxLogCaller, MultiPaxosHost):
    """Extends a host of Multi-Paxos."""

    _synced: int | None = None
    """The commit index with which the run has started. The spec has only the later slots."""

    def restart(self) -> None:
        """Often start with an old commit index or the old state machine (requirements 2, 8)."""
        true = self.disk.storage
        if self._synced is None:
            self._synced = true.log.commit_index
        if true.log.commit_index > self._synced and self.chance.random() < 0.5:
            true.log.commit_index = self.chance.randrange(self._synced, true.log.commit_index)
        is_empty = true.max_bal is None and not true.log.votes_from(1)
        with showing(self.disk, None if is_empty else _SizedStorage(true)):
            if self.applied_index > self._synced and self.chance.random() < 0.5:
                self.resume()
            else:
                super().restart()


class LaxRaftCaller(LaxLogCaller, RaftHost):
    """Extends a host of Raft. The checker still sees the true storage."""

    shown: LaxStorage

    def restart(self) -> None:
        """Start from a storage that lacks its snapshot at one call after the other."""
        self._start(super().restart)

    def resume(self) -> None:
        """The same, with the old state machine."""
        self._start(super().resume)

    def _start(self, start: Callable[[], None]) -> None:
        for calls_until_lack in count(self.chance.choice([0, 0, 1, 2])):
            self.shown = LaxStorage(self.disk.storage)
            self.shown.calls_until_lack = calls_until_lack
            try:
                with showing(self.disk, self.shown):
                    return start()
            except Exception as error:
                # The class may be that of another revision.
                if not self.shown.has_lacked or type(error).__name__ != StorageError.__name__:
                    raise

    def _handle_other(self, event: events.Event) -> None:
        if type(event).__name__ == events.ChangeMembers.__name__:  # it may be of another revision
            change: Any = copy(event)
            change.voters = iter(change.voters)
            change.learners = iter(change.learners)
            event = change
        super()._handle_other(event)

    def begin_write(self) -> list[Any]:
        """From now on, the storage hides what is written."""
        self.shown.calls_until_lack = self.chance.randrange(-6, 2)
        sent = super().begin_write()
        self.shown.writing = self.writing
        return sent

    def advance(self) -> None:
        """The storage shows everything again."""
        self.shown.writing = None
        super().advance()

    def can_compact(self) -> bool:
        """Not before `advance` (requirement 7)."""
        return not self.owes_advance and super().can_compact()


@contextmanager
def showing(disk: Any, storage: object) -> Iterator[None]:
    """A node that starts meanwhile gets this storage. The checker keeps reading the true one."""
    true, disk.storage = disk.storage, storage
    try:
        yield
    finally:
        disk.storage = true


def relaxed(hosts: Mapping[int, Host], seed: int) -> dict[int, Host]:
    """Replace newly created hosts by worst-case ones."""
    found: dict[int, Host] = {}
    for n, host in hosts.items():
        kind: type = type(host)
        lax: LaxCaller = object.__new__(_lax(kind))
        vars(lax).update(vars(host))
        lax.chance = Random(f"caller {n} of {seed}")
        lax.crash()
        lax.restart()
        found[n] = lax
    return found


@cache
def _lax(kind: type) -> type:
    of_log = LaxRaftCaller if hasattr(kind, "compact") else LaxMultiPaxosCaller
    caller = of_log if hasattr(kind, "propose_batch") else LaxPaxosCaller
    return type(kind.__name__, (caller, kind), {})


@contextmanager
def snapshot_hidden(storage: Any) -> Iterator[None]:
    """For a while, no storage of this class can provide its snapshot."""
    snapshot, storage.snapshot = storage.snapshot, lambda _: None
    try:
        yield
    finally:
        storage.snapshot = snapshot
