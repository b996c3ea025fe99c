"""Runs the real log and the real start through every short history, with a fault at every call.

A history is a sequence of processes. Each recovers the folder, and then does some operations. It
ends before any system call, or after one that fails. The next process begins on what a kill leaves,
and on everything that a power loss could leave.

The claim: a start succeeds, and finds the state after the last operation that has returned, or
after the one in progress. Once a start has ended, no later one loses what it has found.
"""

from contextlib import ExitStack, closing, suppress
from itertools import count, product
from pathlib import Path
from random import Random
from typing import NamedTuple

from ionian.impl.raft import Entries, HardState, Snapshot
from ionian.service.replica.disk import snapshots
from ionian.service.replica.errors import DiskError, NoDescriptor
from ionian.service.replica.formats import THIRD
from ionian.service.replica.member.node import startup
from ionian.service.replica.roster import Roster
from ionian.service.replica.system.current import PRESENT, System
from tests.service.replica.crashes.file_system import Image, ModelFiles

ROSTER = Roster("", (1,), "", 1, 1, {1: "name"}, {})


class State(NamedTuple):
    term: int = 0
    vote: int | None = None
    snapshot_index: int = 0
    entries: tuple[tuple[int, bytes], ...] = ()

    @property
    def last_index(self):
        return self.snapshot_index + len(self.entries)

    def __repr__(self):
        terms = [term for term, _ in self.entries]
        return f"(term {self.term}, vote {self.vote}, snapshot {self.snapshot_index}, log {terms})"


def state_in(log):
    storage = log.storage
    hard, first = storage.hard_state(), storage.first_index()
    entries = storage.entries(first, storage.last_index())
    return State(hard.current_term, hard.voted_for, first - 1, tuple(map(tuple, entries)))


# --- Each operation queues its writes, and returns the state that a sync must make durable.


def vote(log, state):
    log.write(HardState(state.term + 1, 2))
    return state._replace(term=state.term + 1, vote=2)


def append(log, state):
    # The larger one has a middle sector, and gets no reserve of zeros after it.
    command = bytes([65 + state.last_index]) * (600 if state.last_index % 2 else 1000)
    log.write(Entries(state.last_index + 1, [state.term], [command]))
    return state._replace(entries=(*state.entries, (state.term, command)))


def overwrite(log, state):
    """A new leader replaces the last entry, if there is one."""
    term, kept = state.term + 1, state.entries[:-1]
    log.write(HardState(term))
    log.write(Entries(state.snapshot_index + len(kept) + 1, [term], [b"new"]))
    return State(term, None, state.snapshot_index, (*kept, (term, b"new")))


def compact(log, state):
    if not state.entries:
        return state
    index = state.snapshot_index + 1
    log.storage.compact(index, write_snapshot(log, index))
    return state._replace(snapshot_index=index, entries=state.entries[1:])


def install(log, state):
    """A new leader sends a snapshot, and an entry after it."""
    term, index = state.term + 1, state.last_index + 1
    name = write_snapshot(log, index)
    log.write(HardState(term))
    log.write(Snapshot(index, term, name))
    log.write(Entries(index + 1, [term], [b"next"]))
    return State(term, None, index, ((term, b"next"),))


def upgrade(log, state):
    log.require(THIRD)
    return state


def trim(log, state):
    log.trim()
    return state


OPERATIONS = (vote, append, overwrite, compact, install, upgrade, trim)


def write_snapshot(log, index):
    name = snapshots.new_name(index)
    with closing(snapshots.SnapshotWriter(log.folder, name)) as writer:
        writer.add([b"state"])
        writer.finish()
    return name.encode()


class Start(NamedTuple):
    """A folder, and the states that a process may find in it."""

    image: Image
    allowed: frozenset[State]


class Process(System):
    """One process of a history. `ends` gets each way in which its last operation can end."""

    def __init__(self, start, story, generation, fault=None):
        self.files = ModelFiles(start.image, fault, self._note_end)
        self.random, self.monotonic = Random(generation), int
        self.ends = {}
        self.first_call = None
        """The first call of the last operation. Shorter histories cover the calls before it."""
        self._tokens = count(generation << 16)
        self._allowed, self._story, self._fault = start.allowed, story, fault

    def token(self, size):
        return f"{next(self._tokens):0{2 * size}x}"

    def run(self, operations):
        """Recover the folder and do the operations. With None, only read it."""
        reset = PRESENT.set(self)
        try:
            with ExitStack() as opened:
                self._run(operations, opened)
        except DiskError as error:
            if self._fault is None:
                raise AssertionError(f"{self._story}: {error}") from None
        finally:
            PRESENT.reset(reset)
        self._note_end()
        return self

    def _run(self, operations, opened):
        if operations == ():
            self.first_call = 0
        log = startup.read_folder(Path("/data"), opened)
        state = state_in(log)
        assert state in self._allowed, f"{self._story}: lost {set(self._allowed)}, found {state}"
        if operations is None:
            return
        startup._begin_incarnation(None, log, ROSTER)
        self._promise(log, state)
        for number, operation in enumerate(operations, 1):
            if number == len(operations):
                self.first_call = len(self.files.calls)
            with suppress(NoDescriptor):  # the node postpones the snapshot
                state = self._do(operation, log, state)

    def _do(self, operation, log, state):
        following = operation(log, state)
        self._allowed |= {following}
        try:
            log.sync()
        except DiskError:
            log.sync()  # it must fail again, or else keep its promise
        self._promise(log, following)
        snapshots.remove_before(log.folder, log.snapshot_index)
        return following

    def _promise(self, log, state):
        assert state_in(log) == state, f"{self._story}: the log shows {state_in(log)}, not {state}"
        self._allowed = frozenset([state])

    def _note_end(self):
        if self.first_call is not None:
            self.ends.setdefault(Start(self.files.image(), self._allowed), len(self.files.calls))


def ends_of(start, story, generation, depth):
    """Each folder that a process with up to `depth` operations can leave, with its story."""
    for length in range(depth + 1):
        for operations in product(OPERATIONS, repeat=length):
            told = story + ", ".join(["start", *(operation.__name__ for operation in operations)])
            healthy = Process(start, told, generation).run(operations)
            for end, calls in healthy.ends.items():
                yield end, f"{told} up to call {calls}"
            for fault in healthy.files.faults(healthy.first_call):
                failed = f"{told} with errno {fault.code} at call {fault.call}"
                failing = Process(start, failed, generation, fault).run(operations)
                for end, calls in failing.ends.items():
                    yield end, f"{failed} up to call {calls}"


def explore(*depths):
    """Check all histories whose processes do up to so many operations each.

    Returns the number of distinct folders that were recovered.
    """
    starts = {Start(Image(), frozenset([State()])): ""}
    recovered = 0
    for generation, depth in enumerate(depths):
        killed, following = set(), {}
        for start, story in starts.items():
            for end, told in ends_of(start, story, generation, depth):
                if end not in killed:
                    killed.add(end)
                    _add_successors(end, told, following)
        starts = following
        recovered += len(starts)
    return recovered


def _add_successors(end, story, starts):
    """Each is read at once, so that a search finds a bug early."""
    images = [(end.image, "kill"), *((left, "power loss") for left in end.image.after_power_loss())]
    for image, cause in images:
        start = Start(image, end.allowed)
        if start not in starts:
            starts[start] = f"{story}; {cause}; "
            Process(start, f"{starts[start]}start", 0).run(None)
