"""The attributes excuse a difference between snapshots only if `snapshot` reads nothing else."""

import enum
import json
import logging
import pickle
import random
import sqlite3
from abc import ABC, abstractmethod
from collections import Counter, OrderedDict, UserDict, defaultdict, deque, namedtuple
from dataclasses import asdict, dataclass
from datetime import date
from functools import partial
from pathlib import Path
from types import ModuleType, SimpleNamespace

import msgspec
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from ionian import Copy
from ionian.impl.runtime.machine.attribute_hash import AttributeHash
from ionian.impl.runtime.machine.state_layout import Release
from ionian.impl.runtime.machine.values import PLAIN

Level = enum.Enum("Level", "LOW HIGH")
Pair = namedtuple("Pair", "left right")  # noqa: PYI024
SHARED = []


@dataclass(slots=True)
class Row:
    value: object


class Pickled:
    def __init__(self, state):
        self.state = state

    def snapshot(self):
        return pickle.dumps(self.__dict__)


class Listed:
    __init__ = Pickled.__init__

    def snapshot(self):
        return list(self.state)


def hashed(machine):
    return AttributeHash(PLAIN, {}, lambda: None).collect_from(machine)()


ATOMS = st.sampled_from([None, 2, 3, "ab", b"ab", *Level, date(2000, 1, 2), date(2000, 2, 1)])
STATES = st.recursive(
    ATOMS | st.sets(ATOMS, max_size=3),
    lambda inner: (
        st.builds(Row, inner)
        | st.builds(Pair, inner, inner)
        | st.builds(SimpleNamespace, value=inner)
        | st.lists(inner, max_size=2).map(deque)
        | st.dictionaries(ATOMS, inner, max_size=2).map(partial(defaultdict, list))
    ),
    max_leaves=4,
)


@settings(max_examples=40, deadline=None, derandomize=True)
@given(st.lists(STATES, min_size=2, max_size=5))
def test_the_hashes_are_equal_exactly_for_equal_objects(states):
    hashes = [hashed(Pickled(state)) for state in states]
    assert hashes == [hashed(Pickled(pickle.loads(pickle.dumps(state)))) for state in states]
    for state, found in zip(states, hashes, strict=True):
        assert [other == found for other in hashes] == [other == state for other in states]


@pytest.mark.parametrize("kind", [dict, Counter, partial(defaultdict, int), OrderedDict, deque])
def test_order_counts_only_where_it_counts_for_python(kind):
    one, other = kind({1: 1, 2: 2}), kind({2: 2, 1: 1})
    assert (hashed(Pickled(one)) == hashed(Pickled(other))) == (one == other)


def test_a_class_may_have_comparison_methods():
    @dataclass(order=True)
    class Job:
        due: int

    assert hashed(Pickled(Job(1))) == hashed(Pickled(Job(1))) != hashed(Pickled(Job(2)))


def test_an_attribute_counts_if_snapshot_may_read_it():
    class Resetting(Listed):
        def snapshot(self):
            return Copy(msgspec.json.encode(super().snapshot()))

        def restore(self, state):
            self.state, self.cache = state, 0

    for kind, counts in ((Pickled, True), (Listed, False), (Resetting, False)):
        one, other = kind({1}), kind({1})
        other.cache = 1
        assert (hashed(one) != hashed(other)) == counts


def test_a_state_outside_the_object_counts():
    class Global(Listed):
        def snapshot(self):
            return super().snapshot(), SHARED

    class OfClass(Listed):
        rest = SHARED

        def snapshot(self):
            return self.state, self.rest

    before = [hashed(kind({1})) for kind in (Global, OfClass)]
    SHARED.append(1)
    assert {hashed(kind({1})) for kind in (Global, OfClass)}.isdisjoint(before)


class Limits(ABC):
    @abstractmethod
    def describe(self): ...


@pytest.mark.parametrize("owner", [Limits, ModuleType("limits")])
@pytest.mark.parametrize("is_by_vars", [False, True])
def test_a_variable_with_a_computed_name_counts(owner, is_by_vars):
    class ByGetattr(Listed):
        def snapshot(self):
            return getattr(owner, self.state + "_rows")

    class ByVars(Listed):
        def snapshot(self):
            return vars(owner)[self.state + "_rows"]

    kind, hashes = ByVars if is_by_vars else ByGetattr, []
    for limit in (1, 1, 2):
        owner.max_rows = limit
        hashes.append(hashed(kind("max")))
    assert hashes[0] == hashes[1] != hashes[2]


def test_a_method_with_a_computed_name_counts():
    class Dispatching(Listed):
        def snapshot(self):
            return getattr(self, "dump_{}".format(self.state))()  # noqa: UP032

        def dump_shared(self):
            return SHARED

    before = hashed(Dispatching("shared"))
    SHARED.append(1)
    assert hashed(Dispatching("shared")) != before


def test_getattr_makes_no_other_class_variable_count():
    class Counting(Listed):
        calls, log = 0, logging.getLogger()

        def snapshot(self):
            return [getattr(self, name) for name in ("state",)]

    before = hashed(Counting(1))
    Counting.calls += 1
    assert hashed(Counting(1)) == before


class Dict(dict):
    def __init__(self, state):
        self["state"] = state

    def snapshot(self):
        return json.dumps(self)


class Inheriting(UserDict):
    def __init__(self, state):
        super().__init__(state=state)
        self.version = 1

    def snapshot(self):
        return self.version, list(self.items())


@dataclass
class PassingOn:
    state: object
    version: int = 1

    def snapshot(self):
        return self.version, asdict(self)


class PassingOnInside(PassingOn):
    def snapshot(self):
        return self.version, [dump(self) for dump in (pickle.dumps,)]


class Stored:
    def __get__(self, owner, _):
        return getattr(owner, "STATE".lower())


class Described(PassingOn):
    rows = Stored()

    def snapshot(self):
        return self.version, self.rows


@pytest.mark.parametrize("kind", [Dict, Inheriting, PassingOn, PassingOnInside, Described])
def test_a_value_counts_that_snapshot_does_not_name(kind):
    assert hashed(kind(1)) == hashed(kind(1)) != hashed(kind(2))


def test_a_default_argument_counts():
    def holding(state):
        class Holding:
            def snapshot(self, state=state):
                return state

        return Holding()

    assert hashed(holding(1)) == hashed(holding(1)) != hashed(holding(2))


def test_the_class_attributes_of_a_helper_count():
    class Helper:
        count = 0

        def dump(self):
            return self.count

    before = hashed(Delegating(Helper()))
    Helper.count = 1
    assert hashed(Delegating(Helper())) != before


def test_an_own_generator_counts():
    one, same, other = (hashed(Pickled(random.Random(seed))) for seed in (1, 1, 2))
    assert one == same != other


class Seeded:
    def snapshot(self):
        return pickle.dumps(random.getstate())


class Closing:
    def __getstate__(self):
        pytest.fail("the hash has run the user's code")


class Expiring(dict):
    items = Closing.__getstate__


class Lines:
    def __iter__(self):
        return iter(File().dump())


def closure(state):
    return lambda: state


class File:
    def dump(self):
        with open("state", "rb") as file:
            return file.read()


class Importing(Pickled):
    def snapshot(self):
        import os

        return json.dumps(os.listdir(self.state))


class Delegating(Pickled):
    def snapshot(self):
        return self.state.dump()


class AnyGlobal(Pickled):
    def snapshot(self):
        return globals()[self.state]


class Evaluating(Pickled):
    def snapshot(self):
        return eval(self.state)


def doubled(depth):
    return 2 * [doubled(depth - 1)] if depth else []


@pytest.mark.parametrize(
    ("machine", "obstacle"),
    [
        (Importing("folder"), "uses os"),
        (Delegating(File()), "uses _?io"),
        (Pickled({Path("state")}), "uses pathlib"),
        (Pickled(File().dump), "type method"),
        (Pickled(sqlite3.Connection.__new__(sqlite3.Connection)), "Connection"),
        (Listed(Lines()), "uses _?io"),
        (Seeded(), "uses random"),
        (AnyGlobal("SHARED"), "uses globals"),
        (Evaluating("SHARED"), "uses eval"),
        (Listed([Closing()]), "Closing has its own way"),
        (Listed(Expiring()), "Expiring has its own way"),
        (Listed([closure(1), closure(2)]), "too hard to follow"),
        (Pickled(doubled(60)), "too many references"),
    ],
)
def test_there_is_no_hash_if_snapshot_may_read_more(machine, obstacle):
    with pytest.raises((TypeError, ValueError), match=obstacle):
        hashed(machine)


def test_a_release_has_the_words_of_helpers_and_tables():
    def new_row():
        return dict(priority=0)  # noqa: C408

    class Jobs(Listed):
        handlers = {"add": new_row}  # noqa: RUF012

    assert {"add", "priority"} <= Release.of(Jobs).words - Release.of(Listed).words
    assert Release.of(type("Renamed", (Listed,), {})).checksum == Release.of(Listed).checksum
