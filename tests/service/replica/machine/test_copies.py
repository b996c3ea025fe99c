"""What a caller gets shares nothing mutable with the replicated object."""

import pickle
import threading
from collections import OrderedDict, defaultdict, deque
from dataclasses import dataclass
from datetime import datetime
from decimal import Decimal
from random import Random
from types import MappingProxyType
from typing import NamedTuple

import pytest

from ionian import LongWork
from ionian.service.replica.machine.copies import copied
from tests.service.replica.clusters import items
from tests.service.replica.worlds import in_virtual_time


class Pair(NamedTuple):
    left: object
    right: object


@dataclass(frozen=True)
class Frozen:
    part: object


@dataclass
class Mutable:
    part: object


QUERIES = {
    "the list": (lambda rows: rows, lambda answer: answer[0]),
    "a shallow copy": (list, lambda answer: answer[0]),
    "in a tuple": (tuple, lambda answer: answer[0]),
    "in a named tuple": (lambda rows: Pair(1, rows), lambda answer: answer.right[0]),
    "in a frozen dataclass": (Frozen, lambda answer: answer.part[0]),
    "in a deque": (deque, lambda answer: answer[0]),
    "in a view": (lambda rows: {1: rows}.values(), lambda answer: next(iter(answer))[0]),
    "in an ordered view": (lambda rows: OrderedDict(a=rows).values(), lambda view: min(view)[0]),
    "in a proxy": (lambda rows: MappingProxyType({1: rows}), lambda answer: answer[1][0]),
    "from a generator": (lambda rows: (row for row in rows), next),
    "from an iterator": (iter, next),
    "beside a lock": (lambda rows: [threading.Lock(), rows], lambda answer: answer[1][0]),
    "from a thread": (lambda rows: LongWork(lambda: rows), lambda answer: answer[0]),
}


@in_virtual_time
async def test_no_answer_leads_back_to_the_state(virtual):
    await virtual.found(1)
    await virtual[1].submit(["row"])
    for name, (query, row_in) in QUERIES.items():
        calls = (
            [virtual[1].read] if name == "from a thread" else [virtual[1].read, virtual[1].wait_for]
        )
        for call in calls:
            row = row_in(await call(lambda journal, query=query: query(journal.items)))
            assert row.pop() == "row", name
    assert await virtual[1].read(items) == [["row"]]


@pytest.mark.parametrize(
    "value",
    [
        *("text", object(), Decimal(1), datetime(2026, 1, 1), frozenset({(1, 2)})),
        *((1, ("a", None)), Pair(1, 2), Frozen((1, Frozen(2)))),
    ],
)
def test_an_immutable_value_is_not_copied(value):
    assert copied(value) is value


def test_cycles_and_many_paths_are_copied_once():
    cycle = []
    cycle.append({1: cycle})
    copy = copied(cycle)
    assert copy[0][1] is copy is not cycle
    frozen, mutable = Frozen(1), Mutable(1)
    for _ in range(60):
        frozen, mutable = Frozen((frozen, frozen)), (mutable, mutable)
    assert copied(frozen) is frozen
    assert copied(mutable) is not mutable


def generated(random, mutables, depth=4):
    if not depth or random.random() < 0.2:
        return random.choice([None, 1, 2**70, "a", b"b", 1.5, Decimal(2)])
    parts = [generated(random, mutables, depth - 1) for _ in range(2)]
    numbered = dict(enumerate(parts))
    frozen = [tuple(parts), Pair(*parts), Frozen(parts[0]), frozenset({1})]
    mutable = [parts, numbered, OrderedDict(numbered), defaultdict(list, numbered), deque(parts)]
    mutable += [Mutable(parts[0]), {1, 2}, bytearray(b"c")]
    mutables += mutable
    return random.choice(frozen + mutable)


def test_a_copy_is_equal_and_outlives_every_change_of_the_original():
    for seed in range(300):
        mutables = []
        value = generated(Random(seed), mutables)
        expected = pickle.loads(pickle.dumps(value))
        copy = copied(value)
        for part in mutables:
            (vars(part) if type(part) is Mutable else part).clear()
        assert repr(copy) == repr(expected)
