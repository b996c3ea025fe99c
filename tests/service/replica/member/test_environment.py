"""A disk without room for a snapshot, and annotations that Python evaluates only on request."""

import asyncio
import sys
from dataclasses import dataclass
from decimal import Decimal
from uuid import UUID

import pytest

from ionian import BlockingReplica, DiskError
from ionian.service.replica.machine.declared_types import Declared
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
    assert sorted(disk.names) == ["raft-log", "raft-results"]
    disk.recover()
    assert await virtual[1].submit("b") == 2
    await virtual[1].snapshot()
    assert virtual.status(1).error is None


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
