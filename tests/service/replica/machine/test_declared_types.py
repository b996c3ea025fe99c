"""Commands, results and snapshots of declared types."""

import enum
from dataclasses import dataclass, field, make_dataclass
from datetime import UTC, date, datetime, time, timedelta, timezone, tzinfo
from decimal import Decimal
from pathlib import Path
from uuid import UUID, uuid4
from zoneinfo import ZoneInfo, available_timezones

import pytest

from ionian import Outdated, Replica, assert_replicates, salvage
from ionian.service.replica.errors import Unreadable
from ionian.service.replica.machine import chunking
from ionian.service.replica.machine.values import Codec
from tests.service.replica.clusters import ANY_REPLAY, Journal, items, with_cluster


class Urgency(enum.IntEnum):
    LOW = 1
    HIGH = 2


class Rights(enum.Flag):
    READ = 1
    WRITE = 2


@dataclass(frozen=True, slots=True)
class Job:
    id: UUID
    urgency: Urgency
    due: "datetime | None" = None
    after: "tuple[Job, ...]" = ()


@dataclass
class Doubled:
    number: int
    jobs: dict[str, Job] = field(default_factory=dict)

    def __post_init__(self):
        self.number *= 2


JOB = Job(
    UUID(int=7),
    Urgency.HIGH,
    datetime(2026, 1, 2, 3, 4, 5, 6, UTC),
    (Job(UUID(int=8), Urgency.LOW),),
)
CODEC = Codec([Doubled, Rights, date, time, timedelta, Decimal])
VALUES = [
    JOB,
    {JOB: {JOB}},
    Doubled(2**70, {"a": JOB}),
    [Urgency.LOW, 1, Rights.READ | Rights.WRITE],
    [
        datetime(1, 1, 1),
        datetime(2026, 10, 25, 2, 30, fold=1, tzinfo=timezone(-timedelta(hours=3, seconds=1))),
    ],
    [date.max, time(1, 2, tzinfo=UTC), -timedelta(1, 2, 3), Decimal("1.10")],
    [
        datetime(2026, 10, 25, 2, 30, fold=1, tzinfo=ZoneInfo(key))
        for key in available_timezones() & {"Europe/Berlin"}
    ],
]


@pytest.mark.parametrize("value", VALUES)
def test_a_value_comes_back_as_it_was(value, monkeypatch):
    assert repr(CODEC.decode(CODEC.encode(value))) == repr(value)
    monkeypatch.setattr(chunking, "PART_BYTES", 30)
    assert repr(chunking.join(chunking.split(value, CODEC), CODEC)) == repr(value)


def test_the_bytes_of_release_0_3_0_are_read():
    data = bytes.fromhex(
        "94c7ec0592a7446f75626c656482a66e756d626572c70a0400800000000000000000a46a6f627381a161c7c3"
        "0592a34a6f6284a26964c7180592a455554944c41000000000000000000000000000000007a7757267656e63"
        "79c70e0592a7557267656e6379a448494748a3647565c7280592a86461746574696d6593ba323032362d3031"
        "2d30325430333a30343a30352e3030303030360000a56166746572c74e0191c74a0592a34a6f6284a26964c7"
        "180592a455554944c41000000000000000000000000000000008a7757267656e6379c70d0592a7557267656e"
        "6379a34c4f57a3647565c0a56166746572d4019093c70d0592a7557267656e6379a34c4f5701c7090592a652"
        "69676874730392c7210592a86461746574696d6593b3303030312d30312d30315430303a30303a303000c0c7"
        "290592a86461746574696d6593b3323032362d31302d32355430323a33303a303001d3fffffffd7c35d1c094"
        "c7110592a464617465aa393939392d31322d3331c7120592a474696d6593a830313a30323a30300000c71705"
        "92a974696d6564656c746193fece0001517dce000f423dc70e0592a7446563696d616ca4312e3130"
    )
    assert CODEC.decode(data) == VALUES[2:6]


def test_the_bytes_of_defaults_flags_and_named_zones_stay():
    value = [Doubled(1), Rights.WRITE, time(1, tzinfo=timezone(timedelta(hours=1), "CET"))]
    data = bytes.fromhex(
        "93c71e0592a7446f75626c656483a66e756d62657202a46a6f6273c0a46a6f627380c7110582a65269676874"
        "7391a557524954450200c71a0592a474696d6594a830313a30303a303000ced693a400a3434554"
    )
    assert CODEC.encode(value) == data
    assert repr(CODEC.decode(data)) == repr(value)


def test_a_large_dataclass_is_taken_apart():
    state = Doubled(1, {str(n): "x" * 300 for n in range(10_000)})
    split = list(chunking.split(state, CODEC))
    assert len(split) > 3
    assert not any(part.startswith(b"+") for part in split)
    assert chunking.join(split, CODEC) == state


class Zone(tzinfo):
    pass


@pytest.mark.parametrize(
    "value",
    [
        Path(),
        type("Job", (Job,), {})(1, 2),
        [{"a": [bytearray()]}] * 9,
        datetime(2026, 1, 1, tzinfo=Zone()),
    ],
)
def test_an_undeclared_type_is_refused(value):
    for attempt in (CODEC.encode, lambda v: list(chunking.split([v, bytes(2 << 20)], CODEC))):
        with pytest.raises(TypeError, match="cannot replicate"):
            attempt(value)


class Open(enum.IntEnum):
    KNOWN = 1

    @classmethod
    def _missing_(cls, value):
        member = int.__new__(cls, value)
        member._name_, member._value_ = "UNKNOWN", value
        return member


def test_what_would_not_come_back_is_refused():
    with pytest.raises(TypeError, match="its enum does not list"):
        Codec([Open]).encode(Open(9))
    value = Doubled(1)
    value.derived = 2
    with pytest.raises(TypeError, match=r"Doubled.derived, which is not a field"):
        CODEC.encode(value)


@pytest.mark.parametrize(
    ("types", "message"),
    [
        ([Path], "cannot declare Path"),
        (["Job"], "name classes"),
        (Job, "must be a list"),
        ([Job, make_dataclass("Job", [])], "two declared classes are named Job"),
    ],
)
def test_a_wrong_declaration_is_refused(tmp_path, types, message):
    machine = Journal()
    machine.replicated_types = types
    with pytest.raises(TypeError, match=f"Journal.replicated_types.*{message}"):
        Replica(machine, folder=tmp_path)


def test_a_class_may_gain_fields_with_fixed_defaults():
    def read_as(*fields):
        return Codec([make_dataclass("Note", fields)]).decode(data)

    first = make_dataclass("Note", ["text"])
    data = Codec([first]).encode(first("a"))
    assert vars(read_as("text", ("size", int, 3), ("tags", list, field(default_factory=list)))) == {
        "text": "a",
        "size": 3,
        "tags": [],
    }
    for fields, problem in [
        (["other"], "no field 'text'"),
        (["text", ("id", UUID, field(default_factory=uuid4))], "id needs a fixed default"),
    ]:
        with pytest.raises(Unreadable, match=problem):
            read_as(*fields)


@dataclass
class Price:
    amount: Decimal
    former: object = field(default_factory=lambda: Price(Decimal(0), None))


@dataclass
class Stamped:
    id: UUID = field(default_factory=uuid4)


def gaining(factory):
    first = make_dataclass("Note", [])
    second = make_dataclass("Note", [("new", object, field(default_factory=factory))])
    return first, second


@pytest.mark.parametrize(
    "factory",
    [list[str], lambda: {"a": set()}, lambda: [Urgency.LOW], lambda: Price(Decimal("0.50"))],
)
def test_a_factory_of_constants_is_a_fixed_default(factory):
    first, second = gaining(factory)
    old, new = Codec([first]), Codec([second, Price, Urgency])
    assert new.decode(old.encode(first())) == second()
    assert old.decode(new.encode(second())) == first()


@pytest.mark.parametrize(
    "factory",
    [lambda: [uuid4()], lambda: [date.today()], lambda: [Stamped()], lambda: JOB, Stamped, Price],
)
def test_a_factory_that_may_vary_or_fail_is_no_fixed_default(factory):
    first, second = gaining(factory)
    with pytest.raises(Unreadable, match="new needs a fixed default"):
        Codec([second]).decode(Codec([first]).encode(first()))


class Jobs(Journal):
    replicated_types = (Job,)

    def apply(self, command):
        super().apply(command)
        return command


@with_cluster
async def test_a_cluster_replicates_them_from_its_first_majority_on(cluster):
    await cluster.start(1, 2, machine=Jobs)
    assert await cluster[2].submit(JOB) == JOB
    for n in (1, 2):
        await cluster[n].snapshot()
    await cluster[1].submit([Urgency.LOW])
    await cluster.start(3, machine=Jobs)
    assert repr(await cluster[3].read(items)) == repr([JOB, [Urgency.LOW]])
    await cluster.kill(3)
    salvage(Jobs(), cluster.folder(3), cluster.root / "backup")
    with pytest.raises(
        Outdated, match=r"the snapshot at index \d+ holds a value of the undeclared type"
    ):
        salvage(Journal(), cluster.folder(3), cluster.root / "backup", accept_replay=ANY_REPLAY)


@with_cluster
async def test_a_node_stops_before_a_type_that_it_does_not_know(cluster):
    await cluster.start(1, 2, machine=Jobs)
    await cluster[1].submit(Urgency.LOW)
    error = await cluster.failure(3, Outdated, machine=Journal)
    assert "undeclared type 'Urgency'; declare it in Journal.replicated_types" in error
    assert "skip" not in error


@pytest.mark.slow
def test_assert_replicates_takes_them():
    assert assert_replicates(Jobs, [JOB, 1], runs=1, steps=5).other_processes == 1
