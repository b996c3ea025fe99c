"""A release that is withdrawn leaves no default behind, and a retired default stops no node."""

import asyncio
import enum
from dataclasses import field, make_dataclass

import pytest

from ionian import NotApplied, Outdated
from tests.service.replica.clusters import items
from tests.service.replica.machine.test_constructed_defaults import bank, roll_out
from tests.service.replica.machine.test_defaults import ALL, Hundred, Thousand, limits
from tests.service.replica.member.test_changing_classes import (
    SIZE,
    TEXT,
    Level,
    Old,
    journal_of,
    note,
    restart,
)
from tests.service.replica.worlds import in_virtual_time


def logged(virtual):
    return "\n".join(virtual.world.story)


@pytest.mark.slow
@pytest.mark.parametrize("canaries", [(3,), (1, 3)])
@pytest.mark.parametrize("ending", ["rolled back", "replaced first", "replaced last"])
@in_virtual_time
async def test_a_canarys_default_has_no_effect(virtual, canaries, ending):
    await virtual.found(machine=journal_of(Old))
    await virtual[1].submit(Old(text="old"))
    await roll_out(virtual, journal_of(Hundred), *canaries)
    await virtual[3].submit(Hundred(text="in a snapshot"))
    await virtual[3].snapshot()
    await virtual[3].submit(Hundred(text="in the log"))
    await virtual.client(3, types=[Hundred]).submit(Hundred(text="of a client"))
    if ending == "rolled back":
        await roll_out(virtual, journal_of(Old), *canaries)
    for n in (1, 2, 3) if ending == "replaced last" else (3, 1, 2):
        await roll_out(virtual, journal_of(Thousand), n)
        await virtual[n].submit(Thousand(text="new"))
    assert await limits(virtual, *ALL) == 3 * 7 * [1000]
    await roll_out(virtual, journal_of(Hundred), *ALL)
    assert await limits(virtual, *ALL) == 3 * 7 * [1000], "now the default is recorded"


@pytest.mark.parametrize("order", [(3, 1, 2), (1, 2, 3)])
@in_virtual_time
async def test_a_running_canary_takes_the_default_of_the_majority(virtual, order):
    await virtual.found(machine=bank())
    await virtual[1].submit("a")
    for n in order:
        await roll_out(virtual, bank(100 if n == 3 else 1000), n)
    assert await limits(virtual, *ALL) == 3 * [1000]
    assert "node 3: the default of Account.limit is 100 here, but old" in logged(virtual)


@in_virtual_time
async def test_a_nested_default_of_a_canary_has_no_effect(virtual):
    def with_plan(*extra):
        return bank(make_dataclass("Plan", [("level", int, 1), *(("x", int, x) for x in extra)]))

    await virtual.found(machine=with_plan())
    await roll_out(virtual, with_plan(100), 3)
    await virtual[3].submit("a")
    await virtual[3].snapshot()
    await virtual[3].submit("b")
    await roll_out(virtual, with_plan(1000), 3, 2, 1)
    assert [plan.x for plan in await limits(virtual, *ALL)] == 6 * [1000]


def jobs(members, default=None):
    status = enum.Enum("Status", members)
    fields = [("status", status, field(default=status[default]))] if default else []
    job = make_dataclass("Job", [("name", str), *fields])

    class Jobs(bank()):
        replicated_types = (job,)

        def apply(self, name):
            self.items = [*self.items, job(name) if type(name) is str else name] if name else []
            return self.items[-1:]

    return Jobs


FIRST = jobs("DRAFT OPEN", "DRAFT")
SECOND = jobs("OPEN", "OPEN")
THIRD = jobs("QUEUED OPEN", "QUEUED")


async def statuses(virtual, *ids):
    return [job.status.name for n in ids for job in await virtual[n].read(items)]


async def with_retired_default(virtual):
    await virtual.found(machine=FIRST)
    await virtual[1].submit("")
    await roll_out(virtual, SECOND, *ALL)


@pytest.mark.parametrize("canary", [SECOND, THIRD])
@in_virtual_time
async def test_apply_gets_a_default_that_all_members_can_read(virtual, canary):
    if canary is THIRD:
        await with_retired_default(virtual)
    else:
        await virtual.found(machine=FIRST)
    await roll_out(virtual, canary, 3)
    for n in ALL:
        await virtual[n].submit("a")
    assert await statuses(virtual, *ALL) == 9 * ["OPEN"]


@in_virtual_time
async def test_without_such_a_default_commands_are_refused(virtual):
    await virtual.found(machine=FIRST)
    await roll_out(virtual, jobs("QUEUED", "QUEUED"), 3)
    for n, lacking in ((1, "node 3 lacks Status.DRAFT"), (3, "node 1 lacks Status.QUEUED")):
        with pytest.raises(NotApplied, match=rf"{lacking}.*a default of Job\.status"):
            await virtual[n].submit("a")
    virtual.kill(3)
    await asyncio.sleep(1)
    await virtual[1].submit("a")
    await roll_out(virtual, FIRST, 3)
    assert await statuses(virtual, *ALL) == 3 * ["DRAFT"]


@in_virtual_time
async def test_a_field_with_a_retired_default_can_be_removed(virtual):
    await with_retired_default(virtual)
    without = jobs("OPEN")
    await roll_out(virtual, without, 3)
    for n in ALL:
        await virtual[n].submit("a")
    assert await statuses(virtual, 1, 2) == 6 * ["OPEN"]
    assert len(await virtual[3].read(items)) == 3
    with pytest.raises(NotApplied, match=r"node 1 lacks Status\.DRAFT"):
        await virtual[3].submit(without.replicated_types[0]("without the field"))


@in_virtual_time
async def test_a_lone_node_records_no_default_of_a_release_that_cannot_start(virtual):
    await virtual.found(1, machine=journal_of(Old, Level))
    await virtual[1].submit(Old(text="a"))
    await virtual[1].submit(Level.LOW)
    virtual.node(1).excuse = (Outdated,)
    await restart(virtual, journal_of(note(TEXT, SIZE, ("limit", int, 100))), 1)
    assert virtual.node(1).replica is None
    assert "undeclared type 'Level'" in virtual.world.story[-1]
    await roll_out(virtual, journal_of(Thousand), 1)
    assert (await virtual[1].read(items))[0].limit == 1000
