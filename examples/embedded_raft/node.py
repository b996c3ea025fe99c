"""Drives one Raft core. The numbers refer to the caller's contract in docs/reference/raft-core.md.

Only the event loop calls the core. Another thread writes each Ready, so that the core can collect
the events for the next write meanwhile.
"""

import asyncio
import logging
import random
import uuid
from collections.abc import Callable
from concurrent.futures import Executor, ThreadPoolExecutor
from contextlib import closing, suppress
from pathlib import Path

from msgspec import msgpack
from sqlite_storage import SqliteStorage
from state_machine import Add, Counter
from transport import Transport

from ionian.impl.host import EarlyBatches
from ionian.impl.raft import Config, Message, MessageError, ProposalRefused, Raft, Ready, Snapshot
from ionian.impl.raft.messages import InstallSnapshot

TICK_SECONDS = 0.1
RETRY_SECONDS = 1.0
ENTRIES_PER_SNAPSHOT = 8
"""Small, so that a short run has snapshots. Thousands are usual."""

log = logging.getLogger(__name__)


class Node:
    def __init__(self, config: Config, folder: Path, ports: dict[int, int]) -> None:
        """The first start and a restart are the same: the folder has all that a node knows."""
        self.snapshots_received = 0
        self._storage = SqliteStorage(folder)
        self._raft = Raft(config, self._storage, random.randrange)
        # A dropped message leaves a gap, and a new connection may overtake the old one.
        self._early_batches = EarlyBatches(self._raft)
        peers = set(config.voters) - {config.id}
        self._transport = Transport(config.id, peers, ports, self._on_sent)
        self._counter = Counter()
        self._applied_index = 0
        self._read_indexes: dict[bytes, int | None] = {}
        """For each waiting read: the index that it must see, once the leader has confirmed one."""
        self._has_work = asyncio.Event()
        self._progress = asyncio.Condition()
        if snapshot := self._storage.snapshot():  # requirement 10
            self._restore(snapshot)

    async def run(self) -> None:
        """Work until the task is cancelled. An error of the storage ends the node too."""
        with closing(self._storage), ThreadPoolExecutor(max_workers=1) as disk_thread:
            async with asyncio.TaskGroup() as tasks:
                tasks.create_task(self._transport.run())
                tasks.create_task(self._tick())
                tasks.create_task(self._receive())
                tasks.create_task(self._work(disk_thread))

    # --- Clients. Both calls retry until they succeed, so give them a timeout.

    async def add(self, request: Add) -> None:
        """Return once the request is committed, and applied here."""
        while not self._counter.has_applied(request):
            with suppress(ProposalRefused):  # for example, there is no leader yet
                self._raft.propose(msgpack.encode(request))
            await self._wait_for(lambda: self._counter.has_applied(request))

    async def read(self) -> int:
        """The value, with every request that any node had completed before this call."""
        while not await self._try_to_catch_up():
            log.info("node %d repeats a read", self._raft.id)
        return self._counter.value

    async def _try_to_catch_up(self) -> bool:
        context = uuid.uuid4().bytes  # requirement 6: a counter would repeat after a restart

        def has_caught_up() -> bool:
            index = self._read_indexes[context]
            return index is not None and index <= self._applied_index

        self._read_indexes[context] = None
        try:
            with suppress(ProposalRefused):
                self._raft.read(context)
            return await self._wait_for(has_caught_up)
        finally:
            del self._read_indexes[context]

    async def _wait_for(self, is_done: Callable[[], bool]) -> bool:
        """Let the node work on a request. The wait is limited, because a request may be lost."""
        self._has_work.set()
        with suppress(TimeoutError):
            async with asyncio.timeout(RETRY_SECONDS), self._progress:
                await self._progress.wait_for(is_done)
        return is_done()

    # --- The core's input

    async def _tick(self) -> None:
        while True:
            await asyncio.sleep(TICK_SECONDS)
            self._raft.tick()
            self._has_work.set()

    async def _receive(self) -> None:
        while True:
            message = await self._transport.inbox.get()
            try:
                self._early_batches.step(message)
            except MessageError as error:  # the sender is faulty, and this node is unchanged
                log.warning("node %d refuses a message: %s", self._raft.id, error)
            self._has_work.set()

    def _on_sent(self, message: Message, has_left: bool) -> None:
        # Requirement 8. If the snapshot is lost after all, the follower's next reply shows that.
        if isinstance(message, InstallSnapshot):
            self._raft.report_snapshot(message.receiver, has_left)
            self._has_work.set()

    # --- The core's output

    async def _work(self, disk_thread: Executor) -> None:
        loop = asyncio.get_running_loop()
        while True:
            while not self._raft.has_ready():
                self._has_work.clear()
                await self._has_work.wait()
            ready = self._raft.ready()
            self._transport.send(ready.messages)
            await loop.run_in_executor(disk_thread, self._write, ready)
            self._transport.send(ready.messages_after_write)  # requirement 2
            self._apply(ready)
            self._raft.advance()
            self._compact_if_due()  # requirement 7: never between `ready` and `advance`
            async with self._progress:
                self._progress.notify_all()

    def _write(self, ready: Ready) -> None:
        if ready.hard_state:
            self._storage.set_hard_state(ready.hard_state)
        if ready.snapshot:
            self._storage.restore(ready.snapshot)
        if ready.entries is not None:
            self._storage.append(ready.entries)
        self._storage.sync()

    def _apply(self, ready: Ready) -> None:
        if ready.snapshot:
            self._restore(ready.snapshot)
            self.snapshots_received += 1
        if ready.committed:
            for command in ready.committed.commands:
                if command:  # the empty ones are Raft's own
                    self._counter.apply(command)
            self._applied_index = ready.committed.last_index
        for read in ready.read_states:
            if read.context in self._read_indexes:
                self._read_indexes[read.context] = read.read_index

    def _restore(self, snapshot: Snapshot) -> None:
        self._counter.restore(snapshot.state)
        self._applied_index = snapshot.last_index

    def _compact_if_due(self) -> None:
        """This blocks the loop, because no entry may vanish in the middle of a call of the core."""
        snapshot_index = self._storage.first_index() - 1
        if self._applied_index - snapshot_index >= ENTRIES_PER_SNAPSHOT:
            # Not at `commit_index`, which may be ahead of the counter.
            data = self._raft.snapshot_data(self._applied_index, self._counter.snapshot())
            self._storage.compact(self._applied_index, data)
            self._storage.sync()
