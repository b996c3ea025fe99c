"""No start creates a second history, and a restored cluster repeats no fencing token."""

import asyncio
import shutil
from pathlib import Path

import pytest

from ionian import BlockingReplica, WrongFolder
from ionian.objects import Lock, Objects
from ionian.service.replica.machine import counters
from ionian.service.replica.system.current import System
from ionian.service.replica.testing.virtual.disk import Disk
from tests.service.replica.clusters import PATIENCE, Journal, files_in, items
from tests.service.replica.worlds import in_virtual_time

BACKUP = str(Path("/backups/backup"))


async def save(virtual, n=1):
    await virtual[n].backup(BACKUP)
    return virtual.node(n).computer.disk.names["backup"]


def wipe(virtual, backup, *ids):
    virtual.kill(*ids)
    for n in ids:
        disk = virtual.node(n).computer.disk = Disk()
        disk.names = {BACKUP: backup} if backup else {}
        disk.synced_names = dict(disk.names)


async def restore(virtual, backup, *ids):
    wipe(virtual, backup, *ids)
    virtual.nodes._options["from_backup"] = BACKUP
    await virtual.start(*ids)


async def are_refused(virtual, *ids):
    for n in ids:
        virtual.node(n).excuse = (WrongFolder,)
    await virtual.start(*ids)
    return all(virtual.node(n).replica is None for n in ids)


@in_virtual_time
async def test_wiped_members_that_restore_again_do_not_oust_the_one_with_the_data(virtual):
    await virtual.found()
    backup = await save(virtual)
    await restore(virtual, backup, 1, 2, 3)
    await virtual[3].submit("acknowledged")
    wipe(virtual, backup, 1, 2)
    for _ in range(2):
        assert await are_refused(virtual, 1, 2)
        await asyncio.sleep(5)
    assert await virtual[3].read(items, stale=True) == ["acknowledged"]


async def grow(virtual, is_restored):
    """Returns the backup, if the founder has one."""
    await virtual.found(1)
    backup = await save(virtual) if is_restored else None
    if is_restored:
        await restore(virtual, backup, 1)
        del virtual.nodes._options["from_backup"]
    for n in (2, 3):
        virtual.nodes.members.append(virtual.nodes.new())
        await virtual.start(n)
        await virtual[1].add_member(n, f"node-{n}:7000")
    await virtual[3].submit("acknowledged")
    virtual.nodes._options["from_backup"] = backup and BACKUP
    return backup


@pytest.mark.parametrize("is_restored", [False, True])
@in_virtual_time
async def test_the_wiped_founder_of_a_grown_cluster_does_not_lead_alone(virtual, is_restored):
    wipe(virtual, await grow(virtual, is_restored), 1)
    for _ in range(2):
        assert await are_refused(virtual, 1)
    assert await virtual[2].read(items) == ["acknowledged"]


@pytest.mark.parametrize("down", [(), (3,)])
@in_virtual_time
async def test_once_it_has_a_log_only_a_cluster_that_can_commit_stops_it(virtual, down):
    wipe(virtual, await grow(virtual, is_restored=False), 1)
    virtual.kill(*down)
    virtual.cut(1)
    assert not await are_refused(virtual, 1)
    await virtual[1].submit("alone")
    virtual.network.heal()
    await asyncio.sleep(10)
    assert (virtual.node(1).replica is not None) == bool(down)


@pytest.mark.needs("replicas")
def test_a_restored_folder_takes_only_its_own_backup(tmp_path, monkeypatch, caplog):
    def read(backup):
        options = {"folder": tmp_path / "new", "from_backup": backup, "timeout": PATIENCE}
        with BlockingReplica(Journal(), **options) as replica:
            return replica.read(items)

    with BlockingReplica(Journal(), folder=tmp_path / "old", timeout=PATIENCE) as replica:
        for day in ("monday", "tuesday"):
            replica.submit(day)
            replica.backup(tmp_path / day)
    monkeypatch.chdir(tmp_path)
    assert read("monday") == read(shutil.copy("monday", "a copy")) == ["monday"]
    before = files_in(tmp_path / "new")
    for other in ("tuesday", "missing", "old/raft-log"):
        with pytest.raises(WrongFolder, match=f"restored from monday, and {other} is not"):
            read(other)
    assert files_in(tmp_path / "new") == before
    shutil.copy("tuesday", "monday")
    with pytest.raises(WrongFolder, match=r"monday is no longer that backup\. To keep its data"):
        read("monday")
    assert files_in(tmp_path / "new") == before
    Path("monday").write_text("no backup")
    monkeypatch.chdir(tmp_path / "old")
    assert read("monday") == read(tmp_path / "monday") == read(None) == ["monday"]
    assert "is restored with from_backup; remove that option before the next start" in caplog.text


async def token(virtual, n=1):
    async def hold(replica):
        async with Lock(replica, "job", seconds=2).hold() as found:
            return found

    return await virtual[n].run(hold)


@pytest.mark.parametrize("size", [1, 3])
@in_virtual_time
async def test_tokens_rise_across_restores_and_by_one_across_restarts(virtual, size):
    ids = range(1, size + 1)
    await virtual.found(size, machine=Objects)
    tokens = [await token(virtual)]
    first = await save(virtual)
    tokens += [await token(virtual), await token(virtual)]
    for backup in (first, first, None, first):
        await restore(virtual, backup or await save(virtual), *ids)
        tokens += [await token(virtual, size), await token(virtual)]
        virtual.kill(*ids, power=True)
        await virtual.start(*ids)
        assert await token(virtual) == tokens[-1] + 1
    assert tokens == sorted(set(tokens))
    assert (await virtual[1].compare_states()).answer == "equal"


@pytest.mark.parametrize("calls", range(0, 12, 2))
@in_virtual_time
async def test_the_base_outlives_a_power_loss_of_the_first_leader(virtual, calls):
    await virtual.found(machine=Objects)
    backup = await save(virtual)
    issued = await token(virtual)
    await restore(virtual, backup, 1, 2, 3)
    while (leader := virtual.nodes.leader()) is None:
        await asyncio.sleep(0.0002)
    leader.computer.disk.calls_until_power_loss = calls
    await asyncio.sleep(3)
    virtual.kill(leader.id)
    await virtual.start(leader.id)
    assert await token(virtual, leader.id) > issued + 1


@pytest.mark.parametrize(("now", "counter"), [(-5, 0), (0, 2**50), (2**60, 7), (2**60, 2**52)])
def test_a_wrong_clock_gives_a_higher_value_that_a_float_can_hold(monkeypatch, now, counter):
    monkeypatch.setattr(System, "microseconds", lambda _: now)
    objects = Objects()
    objects._last_token = counter
    counters.raise_counters(objects, counters.new_base())
    assert counter + 10**9 < objects._last_token < 2**53 - 10**14
