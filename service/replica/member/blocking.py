"""`BlockingReplica`: a replica for programs with threads."""

import asyncio
from collections.abc import Awaitable, Callable, Mapping
from typing import Any, Self, Unpack

from ionian.service.replica.errors import Stopped
from ionian.service.replica.loop_thread import LoopThread
from ionian.service.replica.machine.long_work import Answer, Copy
from ionian.service.replica.machine.state_machine import StateMachine
from ionian.service.replica.member.divergence.state_comparison import StateComparison
from ionian.service.replica.member.replica import Replica
from ionian.service.replica.member.settings import AnyPath, Options
from ionian.service.replica.member.status import Status


class BlockingReplica[M: StateMachine]:
    """A `Replica` in a thread of its own, with the same arguments, methods and errors.

    Any number of threads may call it at once. `apply`, queries and `on_leader_change` run in the
    replica's thread; the only method of the replica that they may call is `status`.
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
        self._thread = LoopThread("the replica", f"ionian-replica-{id}", self._replica.close)
        self._call = self._thread.call

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def start(self) -> None:
        """Open the folder and the port."""
        if not self._thread.start():
            raise RuntimeError("a replica starts only once; make a new one, with a new object")
        try:
            self._call(self._replica.start)
        except BaseException:
            self.close()
            raise

    def close(self) -> None:
        """Finish pending calls, transfer leadership, take a snapshot, and release all resources."""
        self._thread.close()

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

    def read[T](
        self,
        query: Callable[[M], Answer[T]],
        *,
        timeout: float | None = None,
        stale: bool = False,
    ) -> T:
        """Call `query` with the object, which has every command that was acknowledged anywhere."""
        return self._call(lambda: self._replica.read(query, timeout=timeout, stale=stale))

    def wait_for[T](
        self, query: Callable[[M], Copy[T] | T | None], *, timeout: float | None = None
    ) -> T:
        """Return the first answer of `query` that is true. It runs after each command."""
        return self._call(lambda: self._replica.wait_for(query, timeout=timeout))

    def backup(self, file: AnyPath, *, timeout: float | None = None, stale: bool = False) -> None:
        """Write the state to a file, for `from_backup`."""
        self._call(lambda: self._replica.backup(file, timeout=timeout, stale=stale))

    def snapshot(self, *, timeout: float | None = None) -> int:
        """Take a snapshot at this node now, and compact its log. Returns the snapshot's index."""
        return self._call(lambda: self._replica.snapshot(timeout=timeout))

    def fetch_snapshot(self, *, timeout: float | None = None) -> StateComparison:
        """Repair this quarantined node with the snapshot of a healthy member, and compare."""
        return self._call(lambda: self._replica.fetch_snapshot(timeout=timeout))

    def status(self) -> Status:
        """What this node knows now."""

        async def status() -> Status:
            return self._replica.status()

        if self._thread.is_current:
            return self._replica.status()
        try:
            return self._call(status)
        except Stopped:
            return self._replica.status()

    def compare_states(
        self, *, timeout: float | None = None, may_pause: bool = False
    ) -> StateComparison:
        """Have all members hash their whole states at one log index, and compare the hashes."""
        compare = self._replica.compare_states
        return self._call(lambda: compare(timeout=timeout, may_pause=may_pause))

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

    def move_member(self, node: int, address: str, *, timeout: float | None = None) -> None:
        """Tell all nodes a member's new address."""
        self._call(lambda: self._replica.move_member(node, address, timeout=timeout))

    def run[T](self, work: Callable[[Replica[M]], Awaitable[T]]) -> T:
        """Await a function of the `Replica` in its thread, such as a call of `ionian.objects`."""
        return self._call(lambda: work(self._replica))
