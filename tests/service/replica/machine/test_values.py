"""Values come back as they were, whole or in parts."""

from collections import defaultdict
from dataclasses import dataclass
from decimal import Decimal
from enum import IntEnum
from random import Random

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from ionian.service.replica.machine import chunking, values
from ionian.service.replica.machine.values import Codec

SCALARS = (
    st.none()
    | st.booleans()
    | st.integers(-(2**70), 2**70)
    | st.floats(allow_nan=False)
    | st.text()
    | st.binary()
)
KEYS = SCALARS | st.tuples(SCALARS, SCALARS) | st.frozensets(SCALARS, max_size=2)
VALUES = st.recursive(
    KEYS | st.sets(KEYS, max_size=3),
    lambda v: st.lists(v) | st.tuples(v, v) | st.dictionaries(KEYS, v),
    max_leaves=8,
)


def typed(value):
    if isinstance(value, set | frozenset):
        return type(value), frozenset(map(typed, value))
    if isinstance(value, list | tuple | dict):
        return type(value), tuple(map(typed, value.items() if isinstance(value, dict) else value))
    return type(value), value


@settings(
    max_examples=100, deadline=None, derandomize=True, suppress_health_check=list(HealthCheck)
)
@given(VALUES, st.sampled_from([4, 40, 1 << 20]))
def test_types_and_order_are_kept(value, size):
    assert typed(values.decode(values.encode(value))) == typed(value)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(chunking, "PART_BYTES", size)
        split = list(chunking.split(value))
    assert max(map(len, split)) <= size + 1
    assert typed(chunking.join(split)) == typed(value)


def test_a_large_value_is_taken_apart_at_any_depth():
    value = {"a": [1, ({n: "x" * 300 for n in range(10_000)}, bytes(3 << 20))]}
    split = list(chunking.split(value))
    assert not any(part.startswith(b"+") for part in split)
    assert chunking.join(split) == value


@pytest.mark.parametrize(
    "value", [defaultdict(int), IntEnum("E", "a").a, bytearray(1), {1: [object()]}]
)
def test_what_would_come_back_as_another_type_is_refused(value):
    with pytest.raises(TypeError, match="cannot replicate"):
        values.encode(value)


def test_a_value_that_contains_itself_is_refused():
    value = []
    value.append(value)
    with pytest.raises(ValueError, match="contains itself"):
        list(chunking.split(value))


@dataclass
class Mail:
    attachment: object


def doubled(value, times):
    for _ in range(times):
        value = [value, value]
    return value


@pytest.mark.parametrize(
    "value",
    [
        [{"attachment": bytes(1000)}] * 400,
        [Mail("a" * 1000)] * 400,
        [1 << 8000] * 400,
        [(Decimal("1" * 1000),)] * 400,
        doubled(0, 60),
        doubled({}, 60),
    ],
    ids=["bytes", "records", "integers", "decimals", "subtrees", "empty leaves"],
)
def test_a_value_that_repeats_one_part_is_refused_before_it_is_encoded(value):
    with pytest.raises(ValueError, match="the command has more than the limit of 100000 bytes"):
        Codec([Mail, Decimal]).check_size(value, 100_000, "the command")


def test_no_value_that_fits_is_refused():
    random = Random(1)
    codec = Codec([Mail, Decimal])

    def draw(depth):
        if not depth:
            return random.choice([None, 0, -1, 255, 1 << 70, "", "é", b"ab", 1.5, Decimal(1)])
        parts = [draw(random.randrange(depth)) for _ in range(random.randrange(4))]
        return random.choice([parts, tuple(parts), dict(enumerate(parts)), Mail(parts), {1, 2}])

    for value in [[0] * 1000, *(draw(4) for _ in range(300))]:
        codec.check_size(value, len(codec.encode(value)), "it")
