"""Changed defaults in values that `apply` and `restore` construct, and in built-in objects."""

import asyncio
from contextlib import suppress
from dataclasses import dataclass, field, make_dataclass
from functools import partial

import pytest

from ionian import BlockingReplica, LongWork, NotApplied, Outdated, salvage
from ionian.objects import Dict, Objects, Queue
from ionian.service.replica.machine.constructors import call_with
from tests.service.replica.clusters import items
from tests.service.replica.machine.test_defaults import ALL, Hundred, Thousand, limits
from tests.service.replica.member.test_changing_classes import Level, Old, restart
from tests.service.replica.worlds import in_virtual_time


def bank(*default, is_long=False, has_rows=False):
    """Its commands are plain. With `has_rows`, its snapshots are plain, too."""
    fields = [("limit", annotation, value) for annotation, value in map(annotated, default)]
    kind = make_dataclass("Account", [("name", str), *fields], frozen=True)

    class Bank:
        replicated_types = (kind,)

        def __init__(self):
            self.items = []

        def apply(self, name):
            return LongWork(lambda: self.open(name)) if is_long else self.open(name)

        def open(self, name):
            with suppress(Exception):
                self.items.append(kind(name))
            return self.items[-1]

        def snapshot(self):
            return list(map(vars, self.items)) if has_rows else self.items

        def restore(self, state):
            self.items = [kind(**row) for row in state] if has_rows else state

    return Bank


def annotated(default):
    if isinstance(default, type):
        return default, field(default_factory=default)
    return Level if isinstance(default, Level) else object, default


async def roll_out(virtual, machine, *ids):
    for n in ids:
        await restart(virtual, machine, n)
        await virtual[n].read(items)
    await asyncio.sleep(0.1)  # the others learn of its classes


@pytest.mark.parametrize("style", [{}, {"is_long": True}, {"has_rows": True}], ids=str)
@in_virtual_time
async def test_a_command_is_applied_with_its_writers_defaults(virtual, style):
    await virtual.found(machine=bank(**style))
    await virtual[1].submit("before the field")
    await virtual[3].snapshot()
    await roll_out(virtual, bank(100, **style), *ALL)
    await virtual[1].snapshot()
    await roll_out(virtual, bank(500, **style), 2, 3)
    await virtual[1].submit("at an old node")
    await virtual[2].submit("at a new node")
    assert await limits(virtual, *ALL) == 3 * [100, 100, 500]
    await roll_out(virtual, bank(900, **style), 1, 2)
    await roll_out(virtual, bank(100, **style), 3)
    assert await limits(virtual, *ALL) == 3 * [100, 100, 500]


@in_virtual_time
async def test_nodes_that_start_with_different_defaults_agree(virtual):
    await virtual.found(machine=bank())
    await virtual[1].submit("a")
    virtual.kill(*ALL)
    for n in ALL:
        await restart(virtual, bank(n), n)
    assert len(set(await limits(virtual, *ALL))) == 1


@in_virtual_time
async def test_a_nested_default_may_change(virtual):
    def with_plan(level):
        return bank(make_dataclass("Plan", [("level", int, level)]))

    await virtual.found(machine=with_plan(1))
    await virtual[1].submit("a")
    await roll_out(virtual, with_plan(2), 2)
    await virtual[2].submit("b")
    assert [plan.level for plan in await limits(virtual, *ALL)] == 3 * [1, 2]


@pytest.mark.parametrize("old", [(), (100,)], ids=["lacks the field", "lacks the value"])
@in_virtual_time
async def test_a_changed_default_waits_until_all_members_can_hold_it(virtual, old):
    await virtual.found(machine=bank(*old))
    await roll_out(virtual, bank(100), *ALL)
    await roll_out(virtual, bank(*old), 3)
    await roll_out(virtual, bank(Level.HIGH), 1, 2)
    await virtual[1].submit("a")
    await virtual[3].snapshot()
    await roll_out(virtual, bank(Level.HIGH), 3)
    await virtual[1].submit("b")
    assert await limits(virtual, *ALL) == 3 * [100, Level.HIGH]
    virtual.node(3).excuse = (Outdated,)
    with pytest.raises(NotApplied, match=r"not the first default|undeclared type 'Level'"):
        await roll_out(virtual, bank(*old), 3)


@pytest.mark.needs("replicas")
def test_salvage_restores_with_the_first_default(tmp_path):
    folder, backup = tmp_path / "node", tmp_path / "backup"
    with BlockingReplica(bank(has_rows=True)(), folder=folder) as replica:
        replica.submit("a")
        replica.snapshot()
    with BlockingReplica(bank(100, has_rows=True)(), folder=folder) as replica:
        replica.submit("b")
    newest = bank(500, has_rows=True)
    salvage(newest(), folder, backup)
    with BlockingReplica(newest(), folder=tmp_path / "new", from_backup=backup) as replica:
        assert [each.limit for each in replica.read(items)] == [100, 100]


@pytest.mark.parametrize("slots", [False, True])
def test_only_omitted_fields_are_replaced_and_only_within_the_call(slots):
    @dataclass(slots=slots)
    class Base:
        given: int = 1
        hidden: int = field(default=1, init=False)

    @dataclass(slots=slots)
    class Derived(Base):
        def __post_init__(self):
            self.hidden += self.given

    def make():
        return [(each.given, each.hidden) for each in (Base(), Base(1), Base(given=1), Derived())]

    other = {"given": lambda: 5, "hidden": lambda: 7}
    assert call_with({Base: other}, make) == [(5, 7), (1, 7), (1, 7), (1, 2)]
    assert call_with({Derived: other}, make) == [(1, 1), (1, 1), (1, 1), (5, 12)]
    assert make() == [(1, 1), (1, 1), (1, 1), (1, 2)]


@pytest.mark.needs("replicas")
def test_all_readers_of_an_object_fill_in_the_same_default(tmp_path):
    async def race(home):
        await Dict(home, "notes", Old).set("old", Old(text="a"))
        await Dict(home, "notes", Thousand).set("new", Thousand(text="b"))
        readers = [Dict(home, "notes", kind) for kind in (Hundred, Thousand)]
        return await asyncio.gather(*(reader.get("old") for reader in readers))

    async def read(home, kind):
        notes = await Dict(home, "notes", kind).items()
        await Queue(home, "notes", Old).put(Old(text="a"))
        async with Queue(home, "notes", kind).take() as taken:
            return {key: each.limit for key, each in notes.items()}, taken.limit

    with BlockingReplica(Objects(), folder=tmp_path) as replica:
        assert [each.limit for each in replica.run(race)] == [100, 100]
        replica.snapshot()
    with BlockingReplica(Objects(), folder=tmp_path) as replica:
        for kind in (Thousand, Hundred):
            assert replica.run(partial(read, kind=kind)) == ({"old": 100, "new": 1000}, 1000)
