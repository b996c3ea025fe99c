"""What a caller gets shares nothing mutable with the replicated object."""

import asyncio
import builtins
import json
import pickle
import threading
import weakref
from collections import Counter, OrderedDict, defaultdict, deque
from dataclasses import dataclass
from datetime import datetime
from decimal import Decimal
from itertools import islice
from random import Random
from types import MappingProxyType
from typing import NamedTuple

import pytest

from ionian import CommandFailed, Copy, LongWork, ResultLost
from ionian.service.replica.machine import chunking, copies, values
from ionian.service.replica.machine.copies import copied
from ionian.service.replica.machine.long_work import result_of
from ionian.service.replica.machine.outcomes import Forms
from ionian.service.replica.machine.state_hash import StateHash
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


def chain_to(end):
    for _ in range(3000):
        end = Mutable(end)
    return end


def end_of(chain):
    while type(chain) is Mutable:
        chain = chain.part
    return chain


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
    "in a closure": (lambda rows: lambda: rows, lambda answer: answer()[0]),
    "in a default": (lambda rows: lambda own=rows: own, lambda answer: answer()[0]),
    "behind a method": (lambda rows: rows.pop, lambda answer: answer()),
    "from a lazy map": (lambda rows: map(rows.__getitem__, [0]), next),
    "in an exception": (lambda rows: [KeyError(rows)], lambda answer: answer[0].args[0][0]),
    "in a long answer": (lambda rows: [[[]] for _ in range(3000)] + rows, lambda long: long[-1]),
    "in a long chain": (chain_to, lambda answer: end_of(answer)[0]),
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
    mutable += [Mutable(parts[0]), {1, 2}, bytearray(b"c"), Counter(a=1)]
    mutables += mutable
    return random.choice(frozen + mutable)


@pytest.mark.parametrize("run", [1, 128])
def test_a_copy_is_equal_and_outlives_every_change_of_the_original(run, monkeypatch):
    monkeypatch.setattr(copies, "_RUN", run)
    monkeypatch.setattr(copies, "_SHORT_STEPS", run)
    for seed in range(300):
        mutables = []
        value = generated(Random(seed), mutables)
        expected = pickle.loads(pickle.dumps(value))
        copy = result_of(copied(value))
        for part in mutables:
            (vars(part) if type(part) is Mutable else part).clear()
        assert repr(copy) == repr(expected)


def test_a_cycle_through_frozen_values_is_copied():
    for make in (Frozen, lambda part: (part,), lambda part: Pair(part, 1)):
        inner = []
        inner.append(make(inner))
        copy = copied(inner[0])
        part = copy.part if type(copy) is Frozen else copy[0]
        assert part[0] is copy
        assert part is not inner


class Shelf:
    """A command is a function of the rows, by its position."""

    calls = ()

    def __init__(self):
        self.rows = [["row"]]
        self.rest = islice(self.rows, 5)

    def apply(self, number):
        return self.calls[number](self)

    def query(self, _):
        return Copy(self.rows[0][:1])

    def snapshot(self):
        return self.rows

    def restore(self, rows):
        self.rows = rows


async def found_with(virtual, *calls, size=1):
    await virtual.found(size, type("Shelf", (Shelf,), {"calls": calls}))


def throw(error):
    raise error


class Ouroboros:
    def __reduce__(self):
        return Ouroboros, (self,)


REFUSED = {
    "an iterator of the state": lambda shelf: shelf.rest,
    "a nested generator": lambda shelf: {"rows": (row for row in shelf.rows)},
    "beside a lock": lambda shelf: [threading.Lock(), shelf.rows],
    "late in a long answer": lambda shelf: [*([[]] for _ in range(3000)), shelf.rest],
    "a weak reference": weakref.ref,
    "a weak dict": lambda shelf: weakref.WeakValueDictionary({1: shelf}),
    "without an end": lambda _: Ouroboros(),
}


@pytest.mark.parametrize("name", REFUSED)
@in_virtual_time
async def test_what_cannot_be_copied_is_refused_and_left_unchanged(virtual, name, monkeypatch):
    monkeypatch.setattr(copies, "_MAX_DEPTH", 100)
    query = REFUSED[name]
    await found_with(virtual, query, lambda shelf: throw(KeyError(query(shelf))))
    for call in (virtual[1].read, virtual[1].wait_for):
        with pytest.raises(TypeError, match=r"cannot be copied .* return Copy\(value\)"):
            await call(query)
    with pytest.raises(TypeError, match=r"the query raised KeyError.* cannot be copied"):
        await virtual[1].read(lambda shelf: shelf.apply(1))
    with pytest.raises(ResultLost, match="the command was applied, but the value cannot be copied"):
        await virtual[1].submit(0)
    with pytest.raises(CommandFailed, match="apply raised KeyError") as failed:
        await virtual[1].submit(1)
    assert failed.value.__cause__ is None
    assert await virtual[1].read(lambda shelf: list(shelf.rest)) == [["row"]]


@in_virtual_time
async def test_a_raised_exception_does_not_lead_back_to_the_state(virtual):
    await found_with(virtual, lambda shelf: throw(KeyError(shelf.rows, chain_to(1))))
    with pytest.raises(CommandFailed) as failed:
        await virtual[1].submit(0)
    failed.value.__cause__.args[0].clear()
    assert failed.value.__cause__.__traceback__ is not None
    for call in (virtual[1].read, virtual[1].wait_for):
        with pytest.raises(KeyError) as raised:
            await call(lambda shelf: shelf.apply(0))
        raised.value.args[0].clear()
    assert await virtual[1].read(lambda shelf: shelf.rows) == [["row"]]


@in_virtual_time
async def test_a_declared_copy_is_passed_on_as_it_is(virtual):
    small, lock = ["small"], threading.Lock()
    calls = (lambda _: Copy(small), lambda _: Copy(lock), lambda _: LongWork(lambda: Copy(lock)))
    await found_with(virtual, *calls, size=3)
    for number, expected in enumerate([small, lock, lock]):
        assert await virtual[2].submit(number) is expected
        assert await virtual[2].read(calls[number]) is expected
    assert await virtual[2].wait_for(calls[1]) is lock
    waiting = virtual[2].wait_for(lambda _: Copy([]))
    await asyncio.sleep(1)
    assert not waiting.done()
    waiting.cancel()
    client = virtual.client()
    assert await client.submit(0) == small
    assert await client.read("") == await client.wait_for("") == ["row"]


@pytest.mark.parametrize("delay", [0, 1], ids=["before its round is confirmed", "afterwards"])
@in_virtual_time
async def test_a_long_copy_for_a_waiter_ends_before_the_next_command(virtual, delay):
    def fill(shelf):
        shelf.rows += [[[number]] for number in range(3000)]

    def empty(shelf):
        while len(shelf.rows) > 1:
            shelf.rows.pop().clear()

    await found_with(virtual, fill, empty, size=3)
    for n in (1, 2, 3) * 2:
        waiting = virtual[n].wait_for(lambda shelf: shelf.rows[1:])
        if delay:
            await asyncio.sleep(delay)
        await asyncio.gather(virtual[n].submit(0), virtual[n].submit(1))
        assert await waiting == [[[number]] for number in range(3000)]


@pytest.mark.parametrize(
    "make",
    [
        lambda: list(range(300_000)),
        lambda: dict.fromkeys(range(300_000)),
        lambda: Mutable(deque(range(3000))),
        lambda: [Mutable(number) for number in range(3000)],
    ],
)
def test_a_large_copy_continues_as_long_work(make):
    work = copied(make())
    assert type(work) is LongWork
    assert work.result() == make()


def test_a_view_of_keys_copies_no_values():
    for kind in (dict, OrderedDict):
        rows = kind(a=threading.Lock())
        keys = copied(rows.keys())
        rows.clear()
        assert keys == {"a"}


class NoFunds(Exception):
    __slots__ = ("limit",)

    def __init__(self, account, *, limit=None):
        super().__init__(f"no funds in {account}")
        self.accounts = [account]
        self.limit = limit


class Missing(FileNotFoundError):
    def __init__(self, name):
        super().__init__(2, "no such shelf", name)


@pytest.mark.parametrize(
    "error",
    [
        NoFunds("a"),
        Missing("a"),
        OSError(2, "gone"),
        UnicodeDecodeError("ascii", b"\xff", 0, 1, "too high"),
        SyntaxError("wrong", ("file.py", 1, 2, "text")),
        AttributeError("none", name="a", obj=threading.Lock()),
        json.JSONDecodeError("wrong", "text", 1),
        ExceptionGroup("several", [NoFunds("a")]),
    ],
    ids=repr,
)
def test_an_exception_keeps_its_message_at_any_depth(error):
    copy = copied(Mutable({1: deque([error])})).part[1][0]
    assert copy is not error
    assert (str(copy), repr(copy), vars(copy)) == (str(error), repr(error), vars(error))
    assert getattr(copy, "limit", 0) == getattr(error, "limit", 0)


@pytest.mark.skipif(not hasattr(builtins, "frozendict"), reason="it is new in Python 3.15")
def test_a_frozendict_is_a_mapping_like_any_other():
    frozen = builtins.frozendict
    plain, nested = frozen(a=1, b=(2,)), frozen(a=[1])
    assert copied(plain) is plain
    copy = copied(nested)
    assert (type(copy), copy, copy["a"] is nested["a"]) == (frozen, nested, False)
    assert Forms().of_result(plain) == Forms().of_result({"b": (2,), "a": 1})
    with pytest.raises(TypeError, match="declare the type"):
        values.encode(plain)
    codec = values.Codec([frozen])
    large = frozen(a=bytes(1 << 20), b=bytes(1 << 20))
    for value in (plain, {plain: nested}, large):
        assert repr(chunking.join(chunking.split(value, codec), codec)) == repr(value)
    orders = (plain, frozen(b=(2,), a=1), nested)
    hashes = [StateHash(codec, {}, lambda: None).at_once(value) for value in orders]
    assert hashes[0] == hashes[1] != hashes[2]
