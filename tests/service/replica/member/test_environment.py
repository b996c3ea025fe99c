"""A disk without room, and annotations that Python evaluates only on request."""

import asyncio
import sys
import threading
import time
from dataclasses import dataclass
from decimal import Decimal
from uuid import UUID

import pytest

from ionian import BlockingReplica, Copy, DiskError
from ionian.service.replica.machine.declared_types import Declared
from ionian.service.replica.member.snapshots.compaction import SnapshotMachine
from ionian.service.replica.member.snapshots.transfers import Transfers
from ionian.service.replica.system.files import Files
from tests.service.replica.clusters import Journal
from tests.service.replica.worlds import in_virtual_time


@in_virtual_time
async def test_a_requested_snapshot_fails_alone_on_a_full_disk(virtual):
    await virtual.found()
    await virtual[1].submit("a")
    await asyncio.sleep(1)
    disk = virtual.node(1).computer.disk
    disk.is_full = True
    for _ in range(2):
        with pytest.raises(DiskError, match="No space left"):
            await virtual[1].snapshot()
    await asyncio.sleep(1)
    assert sorted(disk.names) == ["raft-log"]
    disk.recover()
    assert await virtual[1].submit("b") == 2
    await virtual[1].snapshot()
    assert virtual.status(1).error is None


def leave_free(virtual, n, size):
    """Another program fills a disk. Returns the function that frees it again."""
    disk = virtual.node(n).computer.disk
    calls = virtual.node(n).replica._driver.log.folder.calls

    def used():
        return sum(len(file.data) for file in disk.names.values())

    def write(descriptor, data, offset, write=calls.write):
        disk.is_full = offset + len(data) - calls.size(descriptor) > calls.free_bytes(0)
        write(descriptor, data, offset)

    total = used() + size
    calls.free_bytes = lambda _: total - used()
    calls.write = write
    return lambda: (delattr(calls, "free_bytes"), disk.recover())


@pytest.mark.slow
@pytest.mark.parametrize("is_compacted", [False, True], ids=["entries", "a snapshot"])
@in_virtual_time
async def test_a_follower_without_room_lags_and_then_catches_up(virtual, monkeypatch, is_compacted):
    attempts = []
    store = Transfers._store
    monkeypatch.setattr(Transfers, "_store", lambda *some: attempts.append(1) or store(*some))
    await virtual.found(snapshot_bytes=1 << 30)
    free = leave_free(virtual, 3, 500_000)
    await asyncio.gather(*(virtual[1].submit(bytes(100_000)) for _ in range(10)))
    if is_compacted:
        await asyncio.sleep(1)
        await virtual[1].snapshot()
    for _ in range(20):
        await virtual[2].submit("small")
        await asyncio.sleep(0.6)
        assert "its disk is full" in virtual.status(3).error
    assert "its disk is full" in virtual.status(1).unreachable[3]
    assert len(attempts) in ((2, 3, 4) if is_compacted else (0,))
    free()
    assert await virtual[3].read(lambda journal: len(journal.items)) == 30
    await virtual[3].submit("last")
    assert virtual.status(3).error is None


@pytest.mark.needs("replicas")
def test_a_snapshot_and_a_backup_leave_room_for_the_log(tmp_path, monkeypatch):
    monkeypatch.setattr(Files, "free_bytes", lambda *_: 150_000)
    with BlockingReplica(Journal(), folder=tmp_path / "node") as replica:
        replica.snapshot()
        replica.submit(bytes(100_000))
        for call in (replica.snapshot, lambda: replica.backup(tmp_path / "backup")):
            with pytest.raises(DiskError, match="No space left"):
                call()
        assert replica.submit("a") == 2


def test_a_deferred_annotation_hides_only_itself():
    @dataclass
    class Line:
        id: missing.Name | UUID  # noqa: F821

    @dataclass
    class Base:
        prices: Missing[str, Decimal]  # noqa: F821
        absent: sys.only_in_stubs

    @dataclass
    class Order(Base):
        lines: Missing[Line] | None  # noqa: F821
        later: list[Later]

    @dataclass
    class Later:
        parent: Order

    assert Declared([Order]).forms.keys() == {Order, Line, Later, UUID, Decimal}


@pytest.mark.needs("replicas")
def test_a_routine_snapshot_that_does_not_fit_stops_no_node(tmp_path, monkeypatch):
    monkeypatch.setattr(Files, "free_bytes", lambda *_: 150_000)
    for start in range(2):
        with BlockingReplica(Journal(), folder=tmp_path, snapshot_bytes=50_000) as replica:
            replica.submit(bytes(100_000))
            deadline = time.monotonic() + 30
            while replica.status().error is None:
                assert time.monotonic() < deadline, "the snapshot has not failed"
                replica.read(lambda _: None)
            assert "the last snapshot failed" in replica.status().error
            assert replica.submit("a") == 2 * start + 2


@pytest.mark.needs("replicas")
def test_an_earlier_snapshot_that_does_not_fit_does_not_fail_a_later_one(tmp_path, monkeypatch):
    has_begun, is_demanded = threading.Event(), threading.Event()

    class Value(Journal):
        def apply(self, value):
            self.items = value

        def snapshot(self):
            return Copy(self.items)

    def free_bytes(*_):
        if has_begun.is_set():
            is_demanded.wait()
        has_begun.set()
        return 150_000

    def demand(self, index, demand=SnapshotMachine.demand):
        demand(self, index)
        is_demanded.set()

    options = {"snapshot_bytes": 50_000, "election_timeout": 20}  # no idle snapshot may help
    with BlockingReplica(Value(), folder=tmp_path, **options) as replica:
        monkeypatch.setattr(Files, "free_bytes", free_bytes)
        monkeypatch.setattr(SnapshotMachine, "demand", demand)
        replica.submit(bytes(100_000))
        has_begun.wait()
        replica.submit(b"")
        assert replica.snapshot() == replica.status().applied_index
