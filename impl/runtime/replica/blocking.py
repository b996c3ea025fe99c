"""`BlockingReplica`: a replica for programs with threads."""

from __future__ import annotations

import asyncio
import os
from collections.abc import Awaitable, Callable, Mapping
from concurrent.futures import Future
from contextlib import closing, suppress
from threading import Lock, Thread, current_thread
from typing import Any, Generic, Self, Unpack

from impl.runtime.errors import Stopped
from impl.runtime.machine.long_work import LongWork
from impl.runtime.replica.replica import M, Replica, T
from impl.runtime.replica.settings import AnyPath, Options
from impl.runtime.replica.status import Status


class BlockingReplica(Generic[M]):
    """A `Replica` in a thread of its own, with the same arguments, methods and errors.

    Any number of threads may call it at once. `apply`, queries and `on_leader_change` run in the
    replica's thread; of the replica, they may call only `status`.
    """

    def __init__(
        self,
        machine: M,
        *,
        folder: AnyPath,
        id: int = 1,  # noqa: A002  # the public name of a node's id
        members: Mapping[int, str] | None = None,
        **options: Unpack[Options],
    ) -> None:
        self._replica = Replica(machine, folder=folder, id=id, members=members, **options)
        self._thread = Thread(target=self._run, name=f"ionian-replica-{id}", daemon=True)
        self._process: int | None = None
        self._lock = Lock()
        self._loop: asyncio.AbstractEventLoop | None = None
        """None unless calls are accepted. It changes under the lock."""
        self._new_loop = Future[asyncio.AbstractEventLoop]()
        self._closing = asyncio.Event()

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def start(self) -> None:
        """Open the folder and the port."""
        with self._lock:
            if self._new_loop.done():
                raise RuntimeError("a replica starts only once; make a new one, with a new object")
            self._process = os.getpid()
            self._thread.start()
            self._loop = self._new_loop.result()
        try:
            self._call(self._replica.start)
        except BaseException:
            self.close()
            raise

    def close(self) -> None:
        """Let waiting calls end, hand leadership over, and release the folder and the port."""
        self._check_thread()
        with self._lock:
            if self._loop is not None:
                self._loop.call_soon_threadsafe(self._closing.set)
            self._loop = None
        if self._thread.is_alive():
            self._thread.join()

    def wait_stopped(self) -> None:
        """Wait until the replica has stopped. If an error has stopped it, raise that error."""
        try:
            self._call(self._replica.wait_stopped)
        except Stopped:
            self.close()
            asyncio.run(self._replica.wait_stopped())

    def submit(self, command: object, *, timeout: float | None = None, version: int = 1) -> Any:
        """Store a command on a majority's disks, apply it once, and return its result."""
        return self._call(lambda: self._replica.submit(command, timeout=timeout, version=version))

    def read(
        self,
        query: Callable[[M], LongWork[T] | T],
        *,
        timeout: float | None = None,
        stale: bool = False,
    ) -> T:
        """Call `query` with the object, which has every command that was acknowledged anywhere."""
        return self._call(lambda: self._replica.read(query, timeout=timeout, stale=stale))

    def backup(self, file: AnyPath, *, timeout: float | None = None, stale: bool = False) -> None:
        """Write the state to a file, for `from_backup`."""
        self._call(lambda: self._replica.backup(file, timeout=timeout, stale=stale))

    def snapshot(self, *, timeout: float | None = None) -> int:
        """Take a snapshot at this node now, and cut its log. Returns the snapshot's index."""
        return self._call(lambda: self._replica.snapshot(timeout=timeout))

    def status(self) -> Status:
        """What this node knows now."""

        async def status() -> Status:
            return self._replica.status()

        if current_thread() is self._thread:
            return self._replica.status()
        try:
            return self._call(status)
        except Stopped:
            return self._replica.status()

    def wait_for_leader(self, *, timeout: float | None = None) -> int:
        """The id of the leader."""
        return self._call(lambda: self._replica.wait_for_leader(timeout=timeout))

    def transfer_leadership(self, node: int, *, timeout: float | None = None) -> None:
        """Make a voter the leader."""
        self._call(lambda: self._replica.transfer_leadership(node, timeout=timeout))

    def add_member(
        self, node: int, address: str, *, learner: bool = False, timeout: float | None = None
    ) -> None:
        """Add a node that starts with `join=True`."""
        self._call(
            lambda: self._replica.add_member(node, address, learner=learner, timeout=timeout)
        )

    def promote_member(self, node: int, *, timeout: float | None = None) -> None:
        """Make a learner a voter."""
        self._call(lambda: self._replica.promote_member(node, timeout=timeout))

    def remove_member(self, node: int, *, timeout: float | None = None) -> None:
        """Remove a node."""
        self._call(lambda: self._replica.remove_member(node, timeout=timeout))

    def replace_member(
        self, old: int, new: int, address: str, *, timeout: float | None = None
    ) -> None:
        """Remove a node and add a voter in one change."""
        self._call(lambda: self._replica.replace_member(old, new, address, timeout=timeout))

    def _check_thread(self) -> None:
        if current_thread() is self._thread:
            raise RuntimeError("the replica would wait for itself; call it from another thread")

    def _call(self, method: Callable[[], Awaitable[T]]) -> T:
        async def call() -> T:
            return await method()

        if self._process not in (None, os.getpid()):
            raise RuntimeError("the replica runs in the parent process; start it after the fork")
        self._check_thread()
        with self._lock:
            if self._loop is None:
                raise Stopped("the replica does not run; call it within `with`")
            result = asyncio.run_coroutine_threadsafe(call(), self._loop)
        try:
            return result.result()
        finally:
            result.cancel()  # after Ctrl-C

    def _run(self) -> None:
        with closing(asyncio.new_event_loop()) as loop:
            self._new_loop.set_result(loop)
            serving = loop.create_task(self._serve())
            while not serving.done():
                with suppress(SystemExit, KeyboardInterrupt):  # from `apply`; callers still wait
                    loop.run_until_complete(serving)

    async def _serve(self) -> None:
        await self._closing.wait()
        await self._replica.close()
        while calls := asyncio.all_tasks() - {asyncio.current_task()}:
            await asyncio.wait(calls)
