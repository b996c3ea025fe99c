"""Members looked up by their fields are those that a walk through the set finds."""

import random
import sys
from collections.abc import Iterator
from pathlib import Path
from types import CodeType
from typing import NamedTuple

import pytest
from hypothesis import given
from hypothesis import strategies as st

sys.path.insert(0, str(Path(__file__).parent))
import asked_fields
from run_agreement import agree_along

from ionian.model_check.shared.given_steps import lookups
from ionian.model_check.shared.given_steps.lookups import with_lookups
from ionian.model_check.shared.given_steps.run_values import Members


class Pair(NamedTuple):
    left: int
    right: int


PAIRS = st.builds(Pair, st.integers(0, 2), st.integers(0, 2))


@given(st.lists(st.tuples(PAIRS, st.booleans())))
def test_an_index_follows_what_comes_and_goes(changes):
    found, expected = Members("pairs", lambda change: None, [Pair(0, 0)]), {Pair(0, 0)}
    for number, (pair, asks) in enumerate(changes):
        if pair in expected:
            found.remove(pair)
            expected.remove(pair)
        else:
            found.add(pair)
            expected.add(pair)
        if asks or number % 3 == 0:
            assert sorted(found.where(("left",), pair.left)) == sorted(
                p for p in expected if p.left == pair.left
            )
            assert set(found.where(("right", "left"), (pair.right, pair.left))) == expected & {pair}
    assert found == expected


def constants(code: CodeType) -> Iterator[object]:
    """What a function names literally, its inner functions included."""
    for constant in code.co_consts:
        yield from constants(constant) if isinstance(constant, CodeType) else [constant]


@pytest.mark.parametrize(
    ("action", "fields"),
    [
        ("tear", {("sender", "level")}),
        ("start_over", set()),
        ("climb", {("sender",)}),
        ("sink", {("level",)}),
        ("find", {("sender", "of")}),
        ("rank", set()),
        ("contradict", {("level",), ("sender",)}),
    ],
)
def test_what_is_looked_up(action, fields):
    method = getattr(with_lookups(asked_fields.Asking, frozenset({"notes"})), action)
    names = set(asked_fields.Note.__slots__)
    assert {
        c for c in constants(method.__code__) if isinstance(c, tuple) and c and names.issuperset(c)
    } == fields


def agree() -> None:
    for seed in range(12):
        agree_along(asked_fields.Asking(), random.Random(seed), 14, limit=12)


@pytest.mark.slow
def test_steps_are_those_of_cpython():
    agree()


def _any_part(parts, wanted):
    """The bug: comparisons that are not the first ones are looked up, too."""
    return filter(parts, wanted)


def test_a_bug_shows(monkeypatch):
    with_lookups.cache_clear()
    monkeypatch.setattr(lookups, "takewhile", _any_part)
    with pytest.raises((AssertionError, pytest.fail.Exception)):
        agree()
    with_lookups.cache_clear()
