"""Classes change while a cluster runs, and no node stops for it."""

import asyncio
import enum
import zoneinfo
from dataclasses import dataclass, field, make_dataclass
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from typing import NewType
from uuid import UUID, uuid4

import msgspec
import pytest

from ionian import NotApplied
from ionian.objects import Objects, Queue
from ionian.service.replica.errors import Unreadable
from ionian.service.replica.machine import chunking, class_schemas, outcomes
from ionian.service.replica.machine.declared_types import Declared
from ionian.service.replica.machine.named_outcomes import NamedForms
from ionian.service.replica.machine.values import Codec
from tests.service.replica.clusters import Journal, items
from tests.service.replica.worlds import in_virtual_time

Level = enum.Enum("Level", "LOW HIGH")
Options = make_dataclass("Options", [("level", Level, Level.LOW)])


def note(*fields):
    return make_dataclass("Note", fields, kw_only=True)


def journal_of(*types):
    class Echoing(Journal):
        replicated_types = types

        def apply(self, command):
            super().apply(command)
            return command

    return Echoing


async def restart(virtual, machine, *ids):
    virtual.kill(*ids)
    virtual.nodes._make = lambda _: machine()
    await virtual.start(*ids)


TEXT, SIZE = ("text", str), ("size", int, 1)
Old = note(TEXT, SIZE)
Tagged = note(TEXT, SIZE, ("tag", str, ""))
CHANGES = {
    "a field": Tagged,
    "a list": note(("tags", list, field(default_factory=list)), TEXT, SIZE),
    "a field of a new type": note(TEXT, SIZE, ("more", Options, field(default_factory=Options))),
    "another order": note(SIZE, TEXT),
    "a literal": note(TEXT, SIZE, ("tags", list, field(default_factory=lambda: ["new"]))),
    "another default": note(TEXT, ("size", int, 2)),
    "a first default": note(("text", str, "a"), SIZE),
}


@pytest.mark.parametrize("change", CHANGES)
@in_virtual_time
async def test_an_upgrade_and_its_rollback_just_work(virtual, change):
    new = CHANGES[change]
    await virtual.found(machine=journal_of(Old))
    client = virtual.client(types=[Old])
    sent = []
    for n, kind in ((3, new), (2, new), (1, new), (2, Old)):
        await restart(virtual, journal_of(kind), n)
        for home, command in ((virtual[n], kind(text="a")), (client, Old(text="b"))):
            assert await home.submit([command]) == [command]
            sent.append((command.text, command.size))
        await virtual[n].snapshot()
    await restart(virtual, journal_of(Old), 1, 2, 3)
    for n in (1, 2, 3):
        assert [(each.text, each.size) for (each,) in await virtual[n].read(items)] == sent


@pytest.mark.parametrize("base", [enum.Flag, enum.IntFlag, enum.IntEnum])
@in_virtual_time
async def test_members_keep_their_names_when_one_is_inserted(virtual, base):
    old, new = base("Rights", "READ DELETE"), base("Rights", "READ WRITE DELETE")
    await virtual.found(machine=journal_of(old))
    await virtual[1].submit(old.DELETE)
    await restart(virtual, journal_of(new), 3)
    await virtual[3].submit(new.DELETE)
    with pytest.raises(NotApplied, match=r"node 1 lacks Rights\.WRITE"):
        await virtual[3].submit(new.WRITE)
    for n in (1, 2, 3):
        assert [right.name for right in await virtual[n].read(items)] == ["DELETE", "DELETE"]


@in_virtual_time
async def test_a_member_that_is_down_is_remembered_until_it_is_upgraded(virtual):
    await virtual.found(machine=journal_of(Old))
    virtual.kill(3)
    await restart(virtual, journal_of(Tagged, Level), 1, 2)
    tagged = {"deep": (Tagged(text="a", tag="new"),)}
    for home in (virtual[1], virtual.client(types=[Tagged, Level])):
        calls = map(home.submit, (tagged, Level.LOW, Tagged(text="a")))
        first, second, third = await asyncio.gather(*calls, return_exceptions=True)
        assert (type(first), type(second), third) == (NotApplied, NotApplied, Tagged(text="a"))
        assert "node 3 lacks Note.tag; start it with the new code first" in str(first)
        assert "node 3 lacks the type Level" in str(second)
    await virtual.start(3)
    assert await virtual[1].submit(tagged) == tagged


@in_virtual_time
async def test_an_older_member_refuses_a_newer_client_as_any_other_would(virtual):
    await virtual.found(1, machine=journal_of(Old))
    with pytest.raises(NotApplied, match="no field 'tag'") as caught:
        await virtual.client(types=[Tagged]).submit(Tagged(text="a", tag="new"))
    assert isinstance(caught.value, ValueError)


@in_virtual_time
async def test_a_command_without_a_field_that_a_member_needs_is_refused(virtual):
    await virtual.found(machine=journal_of(Old))
    new = note(TEXT, SIZE, ("id", UUID, field(default_factory=uuid4)))
    await restart(virtual, journal_of(new), 3)
    with pytest.raises(NotApplied, match=r"node 3 needs Note\.id; give that field a fixed default"):
        await virtual[1].submit(Old(text="a"))


@in_virtual_time
async def test_an_older_worker_takes_the_item_of_a_newer_one(virtual):
    async def work(home):
        await Queue(home, "notes", Tagged).put(Tagged(text="a"))
        async with Queue(home, "notes", Old).take() as item:
            return item

    await virtual.found(1, machine=Objects)
    assert await virtual[1].run(work) == Old(text="a")


@pytest.mark.parametrize("change", CHANGES)
def test_an_older_class_reads_a_large_record(change):
    value = CHANGES[change](text="x" * 2**21, size=2)
    split = chunking.split(value, Codec([type(value)]))
    assert chunking.join(split, Codec([Old])) == Old(text=value.text, size=2)


def test_a_default_that_is_not_a_number_is_left_out_too():
    new = note(TEXT, SIZE, ("score", float, float("nan")))
    data = Codec([new]).encode(new(text="a", score=float("nan")))
    assert Codec([Old]).decode(data) == Old(text="a")


def test_an_unknown_value_deep_down_is_refused_at_once():
    value = Tagged(text="a", tag="new")
    for _ in range(50):
        value = Tagged(text=value)
    with pytest.raises(Unreadable, match="no field 'tag'"):
        Codec([Old]).decode(Codec([Tagged]).encode(value))


def test_a_flag_keeps_its_meaning_and_its_other_bits():
    old = enum.IntFlag("Rights", {"READ": 1, "DELETE": 2, "ALL": 3, "PAIR": 48})
    new = enum.IntFlag("Rights", {"READ": 1, "WRITE": 2, "DELETE": 4, "ALL": 7, "PAIR": 24})
    data = Codec([old]).encode([old.ALL, old(0), old.PAIR | 2**70])
    assert Codec([new]).decode(data) == [new.READ | new.DELETE, new(0), new.PAIR | 2**70]


def checksum(result):
    return outcomes.checksum(1, [NamedForms(Declared(()), {}).of_result(result)])


def test_results_count_by_names_and_values():
    struct = msgspec.defstruct("Note", [TEXT, ("tags", list, []), SIZE])
    kinds = [Old, struct, *list(CHANGES.values())[:4]]
    assert len({checksum(kind(text="a", size=5)) for kind in kinds}) == 1
    assert checksum(Decimal("2.5")) == checksum(Decimal("2.50"))
    assert checksum(Decimal("-0.0")) == checksum(Decimal(0))
    different = [
        *(Old(text="a"), Old(text="a", size=2), Tagged(text="a", tag=2), struct("a", [0])),
        CHANGES["a field of a new type"](text="a", more=Options(Level.HIGH)),
        *map(Decimal, ("2.5", "25", "250", "-25", "Infinity", 10**40, 10**40 + 1)),
    ]
    assert len(set(map(checksum, different))) == len(different)
    forms = list(map(NamedForms(Declared(()), {}).of_result, different))
    assert outcomes.checksum(7, forms) == 1344863481, "later releases must get the same"


UserId = NewType("UserId", UUID)


@dataclass
class Annotated:
    user: UserId
    unknown: "Missing"  # noqa: F821
    dotted: "missing.Name"  # noqa: F821
    partly: "dict[Missing[int], Decimal] | Other"  # noqa: F821
    level: "Level"


def test_no_annotation_hides_a_type():
    assert Declared([Annotated]).forms.keys() == {Annotated, UUID, Decimal, Level}
    assert Declared([UserId]).forms.keys() == {UUID}


def test_a_zone_that_a_machine_lacks_is_refused_or_has_a_stand_in(tmp_path):
    counts = bytes(16) + (1).to_bytes(4) + (2).to_bytes(4)
    (tmp_path / "Rare").write_bytes(b"TZif" + bytes(16) + counts + (3600).to_bytes(4) + b"\0\0R\0")
    codec = Codec([datetime])
    zoneinfo.reset_tzpath([tmp_path])
    try:
        data = codec.encode(datetime(2026, 1, 1, 1, tzinfo=zoneinfo.ZoneInfo.no_cache("Rare")))
        own = class_schemas.shapes_of(codec.declared)
    finally:
        zoneinfo.reset_tzpath()
    theirs = class_schemas.announced(class_schemas.announce(codec.declared))
    for reader in (codec, Codec(class_schemas.Foreign(theirs, own))):
        with pytest.raises(Unreadable, match=r"time zone .*Rare"):
            reader.decode(data)
    at = Codec(Declared([datetime], is_for_log=True)).decode(data)
    assert at == datetime(2026, 1, 1, tzinfo=UTC)
    assert (checksum(at), codec.encode(at)) == (checksum(at.astimezone(UTC)), data)
    with pytest.raises(Unreadable, match="needs the zone 'Rare'"):
        checksum(at + timedelta(days=180))
