"""Replicas in one event loop, on real folders and sockets."""

import asyncio
import functools
import inspect
import time
from contextlib import ExitStack
from unittest.mock import patch

import pytest

from ionian import Replica
from ionian.service.replica.member.snapshots.compaction import SnapshotMachine
from ionian.service.replica.testing.ports import reserve_address

PATIENCE = 120
"""Seconds. Only a failing test waits so long."""


class Journal:
    """Keeps every command, so a lost, doubled or reordered one shows."""

    def __init__(self):
        self.items = []

    def apply(self, command):
        if command == "fail":
            raise KeyError("no such thing")
        self.items.append(command)
        return self.items if command == "all" else len(self.items)

    def snapshot(self):
        return self.items

    def restore(self, items):
        self.items = items


class _AnyReplay(list):
    def __contains__(self, _):
        return True


ANY_REPLAY = _AnyReplay()
"""For `accept_replay`, in the tests of what happens after a replay under other code."""


def items(journal):
    return list(journal.items)


def files_in(folder):
    return {path.name: path.read_bytes() for path in folder.iterdir()}


async def until(condition):
    deadline = time.monotonic() + PATIENCE
    while not (found := condition()):
        assert time.monotonic() < deadline
        await asyncio.sleep(0.01)
    return found


class Cluster(dict):
    """The running replicas by id."""

    def __init__(self, root):
        self.root = root
        self.ports = ExitStack()
        self.addresses = {n: reserve_address(self.ports) for n in range(1, 6)}
        self.options = {"election_timeout": 0.3, "timeout": PATIENCE}

    def folder(self, n):
        return self.root / str(n)

    async def start(self, *ids, machine=Journal, **options):
        for n in ids:
            members = {m: self.addresses[m] for m in (1, 2, 3, n)}
            usual = {"members": members, "folder": self.folder(n), "join": n > 3}
            # On a real clock, the entries of automatic comparisons would come at any time.
            usual["on_difference"] = "ignore"
            replica = Replica(machine(), id=n, **(usual | self.options | options))
            await replica.start()
            self[n] = replica
        return replica

    async def failure(self, n, kind, **options):
        """The text of the error that stops a node. With options, it is started first."""
        with pytest.raises(kind) as stopped:  # noqa: PT012
            if options:
                await self.start(n, **options)
            await self.pop(n).wait_stopped()
        return str(stopped.value)

    def index_of(self, n, command):
        """The offset at which some bytes first occur in the log of node n."""
        storage = self[n]._driver.log.storage
        entries = storage.entries(storage.first_index(), storage.last_index())
        numbered = enumerate(entries.commands, entries.first_index)
        return next(index for index, entry in numbered if command.encode() in entry)

    async def kill(self, *ids):
        drivers = [self.pop(n)._driver for n in ids]
        for driver in drivers:
            driver.stop()
        for driver in drivers:
            await driver.ended.wait()

    async def leader(self):
        return await until(
            lambda: next((n for n in self if self[n].status().role == "leader"), None)
        )

    async def agreed(self):
        first, *others = [await replica.read(items) for replica in self.values()]
        assert all(other == first for other in others)
        return first

    def drop(self, n, is_lost):
        """Node n loses the messages for which the function is true."""
        driver = self[n]._driver
        driver._deliver = lambda m: is_lost(m) or type(driver)._deliver(driver, m)


def run(test, root, **arguments):
    """Run a test with a cluster. No task may be left, and no error may go unseen."""

    async def main():
        unseen = []
        asyncio.get_running_loop().set_exception_handler(lambda _, context: unseen.append(context))
        cluster = Cluster(root)
        with cluster.ports:
            try:
                async with asyncio.timeout(2 * PATIENCE):
                    await test(cluster, **arguments)
                assert not any(replica.status().error for replica in cluster.values())
            finally:
                await cluster.kill(*cluster)
        await until(lambda: len(asyncio.all_tasks()) == 1)
        assert not unseen

    # On a real clock, idle snapshots would come at any time. Tests in virtual time have them.
    with patch.object(SnapshotMachine, "beat", lambda *_: None):
        asyncio.run(main())


def with_cluster(test):
    @functools.wraps(test)
    def plain(tmp_path, **arguments):
        run(test, tmp_path, **arguments)

    first, *others = inspect.signature(test).parameters.values()
    plain.__signature__ = inspect.Signature([first.replace(name="tmp_path"), *others])
    return pytest.mark.needs("replicas")(plain)
