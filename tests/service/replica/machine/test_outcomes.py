"""Equal outcomes have one checksum in every process; others have different ones."""

import enum
import os
import subprocess
import sys
import threading
from collections import Counter, defaultdict, deque
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta, timezone
from decimal import Decimal
from hashlib import blake2b
from pathlib import Path
from typing import NamedTuple
from uuid import UUID

import msgspec
import pytest

from ionian.service.replica.machine import outcomes
from ionian.service.replica.machine.declared_types import Declared
from ionian.service.replica.machine.named_outcomes import NamedForms
from tests.service.replica.clusters import Journal, with_cluster

WORDS = ["one", "two", "three", "four", "five", "six", "seven", "eight"]
Colour = enum.Enum("Colour", {"RED": object(), "BLUE": object()})


@dataclass
class Receipt:
    amount: object
    cache: object = field(default_factory=lambda: os.urandom(8), compare=False)


class Pair(NamedTuple):
    left: object
    right: object


class Point(msgspec.Struct):
    x: object


class Handle:
    def __init__(self):
        self.address = id(self)


class Hostile(list):
    def __iter__(self):
        raise RuntimeError(id(self))


def awkward_results():
    """What differs between two processes in its address, `repr`, `hash()` or order."""
    ring = Receipt(None)
    ring.amount = [ring, ring]
    paths = []
    for _ in range(60):
        paths = [paths, paths]
    words = set(WORDS)
    return [
        *(object(), Handle(), threading.Lock(), lambda: 1, iter(words), KeyError(object())),
        *(words, frozenset(map(frozenset, WORDS)), dict.fromkeys(words), Counter(words)),
        *({Handle(): word for word in words}, {Handle(), Handle()}, [{"deep": (words, 1.5)}]),
        *(Receipt(words), Point(Handle()), Pair(words, Colour.RED), Hostile([1]), Receipt),
        *(float("nan"), Decimal("NaN"), {10**5000, "\ud800"}, 2**64, "\ud800", ring, paths),
        {str(number) for number in range(70_000)},
    ]


def checksum(result):
    return outcomes.checksum(1, [NamedForms(Declared(()), {}).of_result(result)])


@pytest.mark.slow
def test_other_processes_get_the_same_checksums():
    program = f"from {__name__} import *; print(list(map(checksum, awkward_results())))"
    root = str(Path(__file__).parents[4])
    for seed in "12":
        environment = os.environ | {"PYTHONHASHSEED": seed, "PYTHONPATH": root}
        printed = subprocess.check_output([sys.executable, "-c", program], env=environment)
        assert printed.decode().strip() == str(list(map(checksum, awkward_results())))


@pytest.mark.parametrize(
    ("one", "other"),
    [
        (float("nan"), -float("nan")),
        (deque([1, (2,)]), [1, [2]]),
        (defaultdict(int, a=1, b=2), {"b": 2, "a": 1}),
        ({"a": [2**64], "b": 1}, {"b": 1, "a": (2**64,)}),
        (enum.IntEnum("Level", "LOW").LOW, 1),
        (enum.StrEnum("Mode", "fast").fast, "fast"),
        (bytearray(b"x"), b"x"),
        (
            datetime(2020, 1, 1, 1, tzinfo=timezone(timedelta(hours=1))),
            datetime(2020, 1, 1, tzinfo=UTC),
        ),
    ],
)
def test_what_a_restore_or_a_machine_may_change_does_not_count(one, other):
    assert checksum(one) == checksum(other)


DIFFERENT = [
    *(None, 0, 1, 1.5, 2**64, 2**64 + 1, "", "a", b"a", "\ud800", "\ud801", [], {}, set()),
    *([1, 2], [2, 1], [[1], 2], {1, 2}, {1, 3}, {1: 2, 3: 4}, {1: 4, 3: 2}, {"a": [{"b": 1}]}),
    *({"a": [{"b": 2}]}, Receipt(1), Receipt(2), Point(1), Point(2), Colour.RED, Colour.BLUE),
    *(Decimal(1), Decimal(2), UUID(int=1), UUID(int=2), datetime(2020, 1, 1), datetime(2020, 1, 2)),
    *(object(), Handle(), ["raised", "KeyError"], [0] * 70_000, [0] * 70_001),
]


def test_different_outcomes_have_different_checksums():
    errors = [outcomes.of_error(KeyError()), outcomes.of_error(ValueError())]
    checksums = [*map(checksum, DIFFERENT), *(outcomes.checksum(1, [form]) for form in errors)]
    assert len(set(checksums)) == len(checksums)


def test_the_checksums_never_change():
    """A node of a later release would else stop during its upgrade."""
    forms = [*map(outcomes.Forms().of_result, DIFFERENT), outcomes.of_error(KeyError())]
    assert outcomes.checksum(7, forms) == 1151860353


def test_a_result_is_not_used_up():
    numbers = iter([1, 2])
    checksum([numbers])
    assert list(numbers) == [1, 2]


@with_cluster
async def test_awkward_results_stop_no_node(cluster):
    class Awkward(Journal):
        def apply(self, command):
            super().apply(command)
            return [object(), Handle(), Receipt({Handle(), Handle()}), KeyError(id(self))][command]

    await cluster.start(1, 2, 3, machine=Awkward)
    for command in range(4):
        await cluster[1].submit(command)
    assert await cluster.agreed() == [0, 1, 2, 3]


@pytest.mark.parametrize(
    "beside", [None, "text", ["sequence", 0, []], 1 << 70, "\ud800"], ids=ascii
)
@pytest.mark.parametrize("size", [65_535, 65_536])
def test_the_checksum_of_long_bytes_is_that_of_their_encoding(size, beside):
    for forms in ([bytes(size), beside], [beside] * 20 + [bytes(size)]):
        plain = blake2b(outcomes.encode([7, forms]), digest_size=4).digest()
        assert outcomes.checksum(7, forms) == int.from_bytes(plain)
