"""A recorded default neither blocks the removal of its field, nor fills a later field."""

import asyncio

import pytest

from ionian import BlockingReplica, Outdated
from tests.service.replica.clusters import items
from tests.service.replica.machine.test_defaults import ALL, Hundred, Thousand, limits, roll_out
from tests.service.replica.member.test_changing_classes import Old, journal_of, restart
from tests.service.replica.worlds import in_virtual_time


async def snapshots(virtual, *ids):
    for n in ids:
        await virtual[n].snapshot()


async def refusal(virtual, kind, n):
    """The error with which a node fails to start."""
    errors = []
    virtual.world.find = errors.append
    await restart(virtual, journal_of(kind), n)
    assert virtual.node(n).replica is None
    return errors[0]


@pytest.mark.parametrize("compacting", [(), ALL])
@in_virtual_time
async def test_a_removed_field_returns_only_with_its_default(virtual, compacting):
    await virtual.found(machine=journal_of(Hundred))
    await roll_out(virtual, Old, *ALL)
    await virtual[1].submit(Old(text="a"))
    await snapshots(virtual, *compacting)
    for _ in range(2):
        assert "an earlier field Note.limit was removed" in await refusal(virtual, Thousand, 3)
    await roll_out(virtual, Hundred, 3, 2, 1)
    await roll_out(virtual, Thousand, *ALL)
    assert await limits(virtual, *ALL) == 3 * [100]


async def with_a_later_default(virtual):
    await virtual.found(machine=journal_of(Hundred))
    await virtual[1].submit(Hundred(text="a"))
    await roll_out(virtual, Thousand, *ALL)
    await virtual[1].submit(Thousand(text="b"))
    await snapshots(virtual, *ALL)


@in_virtual_time
async def test_a_field_can_be_removed_after_its_default_has_changed(virtual):
    await with_a_later_default(virtual)
    for n in ALL:
        await roll_out(virtual, Old, n)
        await virtual[n].submit(Old(text="c"))
        await asyncio.sleep(2)
    for n in ALL:
        assert [note.text for note in await virtual[n].read(items)] == [*"abccc"]
    assert (await virtual[1].compare_states()).answer == "equal"
    assert "states differ" not in "".join(virtual.world.story)


@in_virtual_time
async def test_such_a_removal_can_be_undone_only_while_the_values_are_there(virtual):
    await with_a_later_default(virtual)
    await roll_out(virtual, Old, 3)
    await roll_out(virtual, Thousand, 3)
    assert await limits(virtual, 3) == [100, 1000]
    for _ in range(2):  # the second snapshot descends from the first
        await roll_out(virtual, Old, 3)
        await virtual[3].submit(Old(text="c"))
        await virtual[3].snapshot()
        assert "have lost Note.limit" in await refusal(virtual, Thousand, 3)


@pytest.mark.needs("replicas")
def test_a_backup_remembers_the_loss(tmp_path):
    for kind in (Hundred, Thousand, Old):
        with BlockingReplica(journal_of(kind)(), folder=tmp_path / "node") as replica:
            replica.submit(kind(text="a"))
            replica.snapshot()
            replica.backup(tmp_path / "backup")
    options = {"folder": tmp_path / "new", "from_backup": tmp_path / "backup"}
    with (
        pytest.raises(Outdated, match=r"have lost Note\.limit"),
        BlockingReplica(journal_of(Thousand)(), **options),
    ):
        pass


@pytest.mark.needs("replicas")
def test_a_backup_remembers_the_removal(tmp_path):
    for kind in (Hundred, Old):
        with BlockingReplica(journal_of(kind)(), folder=tmp_path / "node") as replica:
            replica.submit(kind(text="a"))
            replica.backup(tmp_path / "backup")

    def restored(kind):
        options = {"folder": tmp_path / "new", "from_backup": tmp_path / "backup"}
        with BlockingReplica(journal_of(kind)(), **options) as replica:
            replica.submit(kind(text="b"))
            replica.backup(tmp_path / "second")
            return [note.limit for note in replica.read(items)]

    for _ in range(2):
        with pytest.raises(Outdated, match=r"an earlier field Note\.limit was removed"):
            restored(Thousand)
    assert restored(Hundred) == [100] * 3
    assert restored(Thousand) == [100] * 3 + [1000]  # now it is only a changed default
    options = {"folder": tmp_path / "third", "from_backup": tmp_path / "second"}
    with BlockingReplica(journal_of(Thousand)(), **options) as replica:
        assert len(replica.read(items)) == 4


@pytest.mark.needs("replicas")
def test_a_field_with_another_value_than_a_default_cannot_be_removed(tmp_path):
    with BlockingReplica(journal_of(Hundred)(), folder=tmp_path) as replica:
        replica.submit(Hundred(text="a", limit=7))
        replica.snapshot()
    with pytest.raises(Outdated), BlockingReplica(journal_of(Old)(), folder=tmp_path):
        pass
