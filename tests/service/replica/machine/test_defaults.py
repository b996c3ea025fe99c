"""A stored value keeps its meaning while defaults change, and a failed release binds nobody."""

import asyncio
from dataclasses import field, make_dataclass
from pathlib import Path

import pytest

from ionian import BlockingReplica, NotApplied, Outdated, salvage
from ionian.service.replica.machine import entries
from ionian.service.replica.machine.defaults import Defaults, key_of
from ionian.service.replica.machine.values import Codec, encode
from ionian.service.replica.member.node import driver
from tests.service.replica.clusters import items
from tests.service.replica.member.test_changing_classes import (
    SIZE,
    TEXT,
    Level,
    Old,
    Tagged,
    journal_of,
    note,
    restart,
)
from tests.service.replica.testing.test_virtual_objects import finding
from tests.service.replica.worlds import in_virtual_time

ALL = (1, 2, 3)


def limited(default):
    return note(TEXT, SIZE, ("limit", Level | int, default))


Hundred, Thousand = limited(100), limited(1000)
Demanding = note(TEXT, SIZE, ("id", int))


async def limits(virtual, *ids):
    return [each.limit for n in ids for each in await virtual[n].read(items)]


async def roll_out(virtual, kind, *ids):
    for n in ids:
        await restart(virtual, journal_of(kind), n)
        await virtual[n].read(items)


async def with_old_note(virtual):
    await virtual.found(machine=journal_of(Old))
    await virtual[1].submit(Old(text="a"))


@pytest.mark.parametrize(
    ("first", "second"),
    [
        (100, 500),
        (None, Level.HIGH),
        (field(default_factory=lambda: [{1}]), field(default_factory=list)),
        (field(default=1, compare=False), field(default=2, compare=False)),
    ],
    ids=["number", "enum", "factory", "not compared"],
)
@in_virtual_time
async def test_an_old_value_keeps_the_first_default(virtual, first, second):
    await with_old_note(virtual)
    await virtual[3].snapshot()
    kind = limited(first)
    await roll_out(virtual, kind, *ALL)
    await virtual[1].snapshot()
    await roll_out(virtual, limited(second), *ALL)
    await virtual.client(types=[Old]).submit(Old(text="b"))
    assert await limits(virtual, *ALL) == 6 * [kind(text="").limit]


@in_virtual_time
async def test_nodes_agree_on_a_default_that_differs_between_them(virtual):
    await with_old_note(virtual)
    for n in ALL:
        await virtual[n].snapshot()
    virtual.kill(*ALL)
    for n in ALL:  # the first start must not wait for a majority
        await restart(virtual, journal_of(limited(n)), n)
    assert len(set(await limits(virtual, *ALL))) == 1


@pytest.mark.parametrize("snapshots", [(), (1, 2)])
@in_virtual_time
async def test_a_node_may_skip_the_release_of_the_first_default(virtual, monkeypatch, snapshots):
    await with_old_note(virtual)
    await virtual[3].snapshot()
    virtual.kill(3)
    await roll_out(virtual, Hundred, 1, 2)
    for n in snapshots:
        await virtual[n].snapshot()
    monkeypatch.setattr(driver, "_MAX_UNAPPLIED", 1)
    await roll_out(virtual, Thousand, 3)
    assert await limits(virtual, 3) == [100]


@in_virtual_time
async def test_only_the_first_default_may_be_dropped(virtual):
    await virtual.found(machine=journal_of(Old))
    await roll_out(virtual, Hundred, *ALL)
    await virtual[1].submit(Hundred(text="a"))
    await roll_out(virtual, Old, 3)
    await roll_out(virtual, Thousand, 1, 2)
    with pytest.raises(NotApplied, match=r"node 3 lacks Note\.limit"):
        await virtual[1].submit(Thousand(text="b"))
    with pytest.raises(NotApplied, match="not the first default"):
        await virtual.client(3, types=[Thousand]).submit(Thousand(text="b"))
    await virtual[1].submit(Thousand(text="c", limit=100))
    await virtual[3].snapshot()
    await roll_out(virtual, Thousand, 3)
    await virtual[1].submit(Thousand(text="d"))
    assert await limits(virtual, *ALL) == 3 * [100, 100, 1000]
    virtual.node(3).excuse = (Outdated,)
    with pytest.raises(NotApplied, match="no field 'limit', and its value is not the first"):
        await roll_out(virtual, Old, 3)
    await virtual[1].submit(Thousand(text="e"))


@pytest.mark.needs("replicas")
@pytest.mark.parametrize("has_snapshot", [False, True])
def test_salvage_and_its_backup_keep_the_first_default(tmp_path, has_snapshot):
    folder, backup = tmp_path / "node", tmp_path / "backup"
    with BlockingReplica(journal_of(Old)(), folder=folder) as replica:
        replica.submit(Old(text="a"))
        if has_snapshot:
            replica.snapshot()
    with BlockingReplica(journal_of(Hundred)(), folder=folder) as replica:
        replica.read(items)
    salvage(journal_of(Thousand)(), folder, backup)
    new = journal_of(Thousand)()
    with BlockingReplica(new, folder=tmp_path / "new", from_backup=backup) as replica:
        assert replica.read(items) == [Thousand(text="a", limit=100)]


@in_virtual_time
async def test_a_default_that_cannot_be_recorded_fills_nothing(virtual):
    await with_old_note(virtual)
    virtual.node(3).excuse = (Outdated,)
    with pytest.raises(NotApplied, match="the default of the new field limit needs a plain"):
        await roll_out(virtual, limited(Path("here")), 3)


def test_a_wrong_assumption_stops_the_node():
    defaults = Defaults([Hundred])
    assert defaults.for_log.decode(Codec([Old]).encode(Old(text="a"))).limit == 100
    defaults.assume(defaults.guesses)
    with pytest.raises(Outdated, match=r"its own default of Note\.limit"):
        defaults.learn({key_of("Note", "limit"): encode(500)})


def test_defaults_are_compared_across_releases():
    def is_same(*pair):
        return defaults.is_same(*(Codec([type(value)]).encode(value) for value in pair))

    link = make_dataclass("Link", [("next", object, None)])
    defaults = Defaults([])
    defaults.learn({key_of("Note", "limit"): encode(100)})
    defaults.learn({key_of("Link", "next"): Codec([link]).encode(link())})
    assert is_same(Old(text={0, 8}), note(SIZE, TEXT)(text={8, 0}))
    assert is_same(Old(text="a"), Thousand(text="a", limit=100))
    assert not is_same(Old(text="a"), Thousand(text="a"))
    assert not is_same(link(), link(link()))
    for pair in ((1, True), (1, 1.0), ([1], (1,)), ({1: 2}, {2: 1}), ("", b"")):
        assert not is_same(*pair)


def test_an_entry_of_defaults_is_recognized_and_no_other():
    for number in range(300):
        records = {key_of("Note", "limit"): encode(number)}
        assert entries.defaults_in(entries.with_defaults(records)) == records
    other = entries.Batch(2**63 - 1, 1, 0, 0, [], 2, records)
    assert entries.defaults_in(entries.encode_batch(other, 1, 2)) is None


@in_virtual_time
async def test_classes_that_cannot_start_neither_forbid_nor_allow_a_command(virtual):
    await with_old_note(virtual)
    await roll_out(virtual, Tagged, 1, 2)
    await virtual[1].transfer_leadership(1)
    virtual.node(3).excuse = (Outdated,)
    await restart(virtual, journal_of(note(TEXT, SIZE, ("tag", str, ""), ("id", int))), 3)
    assert await virtual.timed(virtual[1].submit(Tagged(text="b"))) < 0.5
    with pytest.raises(NotApplied, match=r"node 3 lacks Note\.tag"):
        await virtual[1].submit(Tagged(text="c", tag="new"))
    await roll_out(virtual, Old, 3)


@pytest.mark.parametrize("attempts", [[Demanding], [Demanding, note(SIZE), note(("id", int))]])
@in_virtual_time
async def test_an_upgraded_member_that_is_down_blocks_no_old_command(virtual, attempts):
    await virtual.found(machine=journal_of(Old))
    for kind in attempts:
        await roll_out(virtual, kind, 3)
        await asyncio.sleep(1)
    virtual.kill(3)
    await asyncio.sleep(1)
    assert await virtual[1].submit(Old(text="a")) == Old(text="a")


@in_virtual_time
async def test_a_member_that_was_rolled_back_is_remembered_while_it_is_down(virtual):
    await virtual.found(machine=journal_of(Old))
    await roll_out(virtual, Tagged, *ALL)
    await roll_out(virtual, Old, 3)
    await asyncio.sleep(1)
    virtual.kill(3)
    await asyncio.sleep(1)
    with pytest.raises(NotApplied, match=r"node 3 lacks Note\.tag"):
        await virtual[1].submit(Tagged(text="a", tag="new"))


@in_virtual_time
async def test_a_new_member_that_cannot_start_binds_nobody(virtual):
    await with_old_note(virtual)
    virtual.nodes.members.append(virtual.nodes.new())
    virtual.node(4).excuse = (Outdated,)
    await restart(virtual, journal_of(Demanding), 4)
    await virtual[1].add_member(4, "node-4:7000", learner=True)
    assert await virtual[1].submit(Old(text="b")) == Old(text="b")


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["defaults", "canary"])
def test_simulated_rollouts_pass(kind):
    assert not any(finding(seed, kind) for seed in range(4))
