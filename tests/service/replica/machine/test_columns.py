"""The column-wise encoder and hash, compared with plain recursion on generated states."""

import enum
import math
from copy import deepcopy
from dataclasses import dataclass, field, make_dataclass
from decimal import Decimal
from itertools import combinations

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from ionian.service.replica.machine import chunking, columns, state_hash
from ionian.service.replica.machine.state_hash import StateHash
from ionian.service.replica.machine.values import MAX_STATE_DEPTH, Codec

Level = enum.Enum("Level", "LOW HIGH")
Rights = enum.Flag("Rights", "READ WRITE")


@dataclass
class Row:
    value: object
    level: object = Level.LOW
    tags: object = field(default_factory=list)
    size: object = 1


@dataclass(frozen=True, slots=True)
class Key:
    number: int = 0


Wide = make_dataclass("Wide", [(f"field_{n}", int, 0) for n in range(15)])
TYPES = [Row, Key, Wide, Level, Rights, Decimal]
ATOMS = st.sampled_from(
    [None, True, 0, 1, 1.0, 2**70, "", "%b", b"%", *Level, Rights(3), Decimal(1), Key(), Key(1)]
)
STATES = st.recursive(
    ATOMS | st.builds(Wide, st.integers(0, 1)),
    lambda inner: (
        st.lists(inner, max_size=4)
        | st.tuples(inner, inner)
        | st.sets(ATOMS, max_size=3)
        | st.dictionaries(ATOMS, inner, max_size=3)
        | st.lists(st.builds(Row, inner) | st.builds(Row, ATOMS, inner, inner, ATOMS), max_size=3)
    ),
    max_leaves=12,
)


@settings(max_examples=60, deadline=None, derandomize=True)
@given(st.lists(STATES, max_size=3), st.booleans())
def test_columns_give_the_bytes_of_the_codec(values, is_changing):
    codec = Codec(TYPES)
    if is_changing:
        codec.declared.records[Row].first_defaults = {"size": 0}
        codec.declared.records[Row].provisional = frozenset({"level"})
    many = values * 8
    assert columns.encode(many, MAX_STATE_DEPTH, codec) == codec.encode(many, MAX_STATE_DEPTH)


def test_ordinary_rows_do_not_take_the_slow_path(monkeypatch):
    codec = Codec(TYPES)
    rows = {n: Row(Key(n), tags=[(n,)]) for n in range(40_000)}
    monkeypatch.setattr(type(codec.declared.records[Row]), "take_defaults", None)
    parts = list(chunking.split(rows, codec))
    assert len(parts) > 3
    assert chunking.join(parts, codec) == rows


@pytest.mark.parametrize("lacks_one", [False, True])
def test_an_attribute_that_is_no_field_is_refused(lacks_one):
    rows = [Row(n) for n in range(10)]
    rows[5].extra = 1
    if lacks_one:
        del rows[5].size
    with pytest.raises(TypeError, match=r"Row\.extra, which is not a field"):
        list(chunking.split(rows, Codec(TYPES)))


def collected(state, types=TYPES, defaults=None):
    return StateHash(Codec(types), defaults or {}, lambda: None).collect(state)


def canonical(value):
    kind = type(value)
    if kind in (list, tuple):
        return "list", tuple(map(canonical, value))
    if kind is set:
        return "set", frozenset(map(canonical, value))
    if kind is dict:
        return "dict", frozenset(map(canonical, value.items()))
    return (kind, canonical(vars(value))) if kind is Row else repr(value)


def rearranged(value):
    """An equal state, in another order."""
    kind = type(value)
    if kind is dict:
        return {key: rearranged(value[key]) for key in reversed(value)}
    if kind is Row:
        return Row(*map(rearranged, vars(value).values()))
    if kind is set:
        return frozenset(reversed([*value]))
    return kind(map(rearranged, value)) if kind in (list, tuple) else value


@settings(max_examples=60, deadline=None, derandomize=True)
@given(st.lists(STATES, min_size=2, max_size=6))
def test_hashes_are_equal_exactly_for_equal_states(states):
    hashes = [collected(state)() for state in states]
    forms = list(map(canonical, states))
    assert len(set(hashes)) == len(set(forms)) == len(set(zip(hashes, forms, strict=True)))
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(state_hash, "_RUN", 2)
        assert [collected(rearranged(state))() for state in states] == hashes


def summed(state):
    hasher = StateHash(Codec(TYPES), {}, lambda: None)
    return hasher.at_once(state), hasher.tuples, hasher.summary.outline, hasher.summary.contents


def retyped(value, choose):
    """The same hash, with a list or a tuple in each place of either."""
    kind = type(value)
    if kind is dict:
        return {key: retyped(item, choose) for key, item in value.items()}
    if kind is Row:
        return Row(*(retyped(item, choose) for item in vars(value).values()))
    if kind in (list, tuple):
        return choose([list, tuple])(retyped(item, choose) for item in value)
    return value


@pytest.mark.slow
@settings(max_examples=40, deadline=None, derandomize=True)
@given(STATES, st.randoms(use_true_random=True))
def test_the_mark_tells_each_tuple_from_a_list(state, random):
    twice = [state, state]
    for whole in (twice, {(1,): twice, (2,): twice}, Row(state, state)):
        variants = [retyped(whole, random.choice) for _ in range(6)]
        found = [summed(variant)[:2] for variant in variants]
        for (one, of_one), (other, of_other) in combinations(zip(variants, found, strict=True), 2):
            assert of_one[0] == of_other[0]
            assert (of_one[1] == of_other[1]) == (one == other)
        assert summed(rearranged(variants[0]))[:2] == found[0]


def test_a_tuple_counts_in_a_field_unless_it_is_the_default():
    def marked(state, types, defaults):
        hasher = StateHash(Codec(types), defaults, lambda: None)
        return hasher.at_once(state), hasher.tuples

    old, defaults = make_dataclass("Key", []), {Key: {"number": ()}}
    wanted = marked([old()], [old], {})
    assert marked([Key(())], TYPES, defaults) == wanted
    assert marked([Key([])], TYPES, defaults) != wanted


def shuffled(value):
    """The same values, with each list reversed."""
    kind = type(value)
    if kind is dict:
        return {key: shuffled(value[key]) for key in reversed(value)}
    if kind is Row:
        return Row(*map(shuffled, vars(value).values()))
    if kind is list:
        return list(map(shuffled, reversed(value)))
    return tuple(map(shuffled, value)) if kind is tuple else value


@settings(max_examples=60, deadline=None, derandomize=True)
@given(STATES)
def test_the_summary_ignores_order_and_sees_any_other_number(state):
    wanted = summed([state, 1])
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(state_hash, "_RUN", 2)
        assert summed([state, 1]) == wanted
    assert summed([1, shuffled(state)])[2:] == wanted[2:]
    *_, outline, contents = summed([state, 2])
    assert (outline == wanted[2], contents == wanted[3]) == (True, False)
    assert summed((state, 1))[0] == wanted[0]
    assert summed((state, 1))[1] != wanted[1]


def test_the_summary_stays_the_same_in_later_releases():
    assert summed([{"a": (1, "text", b"bytes", "[]")}, Level.LOW])[1:] == (
        2316008112160473372,
        7686759015,
        751116075874358,
    )


def test_the_hash_is_of_the_state_when_it_was_collected():
    state = {"rows": [Row([1], tags={2}), {"a": [3]}, 4], "text": "x" * 100_000}
    wanted = collected(deepcopy(state))()
    finish = collected(state)
    row, inner, _ = state["rows"]
    row.size = 5
    for container in (row.value, row.tags, inner["a"], inner, state["rows"], state):
        container.clear()
    assert finish() == wanted


def test_similar_states_differ():
    long = "x" * 100_000
    states = [[[1], []], [[], [1]], [[1, []]], {1: 2}, {2: 1}, {1: 1, 2: 2}, {1: 2, 2: 1}, {1, 2}]
    states += [[1, 2], [2, 1], long, long + "y", long.encode(), Row(1), Row(1, size=2)]
    assert len({collected(state)() for state in states}) == len(states)
    assert collected(math.nan)() == collected(-math.nan)()


def test_a_field_at_its_default_does_not_count():
    old = make_dataclass("Key", [])
    wanted = collected(old(), [old])()
    assert collected(Key(7), defaults={Key: {"number": 7}})() == wanted
    assert collected(Key(0), defaults={Key: {"number": 7}})() != wanted


def test_a_state_that_contains_itself_is_refused():
    state = []
    state += [state, state]
    with pytest.raises(ValueError, match="contains itself"):
        collected(state)


def test_the_hash_stays_the_same_in_later_releases():
    state = [Row({1: {2.5}}, Level.HIGH, Rights(3)), Decimal(1), math.nan, bytes(100_000), 2**70]
    assert collected(state)().hex() == "8b6244638825d451fbc1f725c28cee55"


@dataclass(unsafe_hash=True)
class Visitor:
    name: str
    visits: int = field(default=0, compare=False)


@pytest.mark.parametrize(
    "holding",
    [lambda v: {v}, lambda v: {v: 1}, lambda v: {(1, v), 2}, lambda v: [{frozenset({v}): 1}]],
)
def test_a_record_in_a_set_or_a_key_may_change_after_the_first_step(holding):
    visitor = Visitor("ann")
    state = holding(visitor)
    before, rest = collected(state, [Visitor])(), collected(state, [Visitor])
    visitor.visits += 1
    assert rest() == before != collected(state, [Visitor])()
