"""Histories of a running system: the value of a key before its first operation is unknown, but it
is one value.
"""

import sys
from collections.abc import Sequence
from pathlib import Path

import pytest
from hypothesis import HealthCheck, given, settings

sys.path.insert(0, str(Path(__file__).parent))
from brute_force import is_linearizable, until
from constructed import histories, history, key_value_call, operation, record

from ionian.model_check.histories import (
    MODELS,
    KeyValue,
    Model,
    Operation,
    Register,
    Result,
    check_history,
)

VALUES = {"register": (None, 0, 1, 2, "another"), "kv": ("", "a", "b", "aa", "ab", "ba", "another")}
"""All initial values that the small random histories can tell apart."""


def checked(*operations: Operation, model: Model) -> Result:
    return check_history(history(*operations), model, existing_data=True)


def fits_some_first_value(operations: Sequence[Operation], model: Model) -> bool:
    """The definition: for each key, try every initial value."""
    known = [
        o
        for o in operations
        if o.outcome == "ok" or (o.outcome == "unknown" and o.function != model.read)
    ]
    keys = {o.key for o in known}
    return all(
        any(
            is_linearizable([o for o in known if o.key == key], model.with_first_value(v))
            for v in VALUES[model.name]
        )
        for key in keys
    )


@pytest.mark.slow
@pytest.mark.parametrize("model", MODELS.values(), ids=lambda m: m.name)
def test_the_verdict_is_that_of_trying_every_first_value(model: Model) -> None:
    seen = set()

    @settings(max_examples=400, suppress_health_check=list(HealthCheck), deadline=None)
    @given(histories(model))
    def agree(operations: list[Operation]) -> None:
        result = checked(*operations, model=model)
        if all(o.outcome != "ok" for o in operations):
            assert result.verdict == "undecided"
            return
        assert (result.verdict == "linearizable") == fits_some_first_value(operations, model)
        seen.add(result.verdict)
        if result.violation is None:
            return
        last = result.violation.operation
        assert not fits_some_first_value(until(operations, last, included=True), model)
        if not any(o is not last and o.returned == last.returned for o in operations):
            assert fits_some_first_value(until(operations, last, included=False), model)

    agree()
    assert seen == {"linearizable", "not_linearizable"}


def test_a_read_shows_the_first_value() -> None:
    old = operation(0, 1, 2, "read", result=5, key="x")
    assert checked(old, model=Register()).verdict == "linearizable"
    (first,) = checked(
        old, operation(0, 3, 4, "read", result=5, key="x"), model=Register()
    ).first_values
    assert (first.key, first.value, first.operation) == ("x", 5, old)
    assert (
        checked(old, operation(0, 3, 4, "read", result=6, key="x"), model=Register()).verdict
        == "not_linearizable"
    )


def test_a_cas_that_swapped_shows_the_first_value() -> None:
    swapped = operation(0, 1, 2, "cas", 5, 6, result=True)
    assert (
        checked(swapped, operation(0, 3, 4, "read", result=6), model=Register())
        .first_values[0]
        .value
        == 5
    )
    refused = operation(0, 0, 0, "cas", 5, 7, result=False)
    assert checked(refused, swapped, model=Register()).verdict == "not_linearizable"


def test_what_was_appended_is_not_part_of_the_first_value() -> None:
    result = checked(
        operation(0, 1, 2, "append", "c"), operation(0, 3, 4, "get", result="abc"), model=KeyValue()
    )
    assert result.first_values[0].value == "ab"


def test_a_written_key_may_not_get_lost() -> None:
    for lost in (None, 4):
        assert (
            checked(
                operation(0, 1, 2, "write", 5),
                operation(0, 3, 4, "read", result=lost),
                model=Register(),
            ).verdict
            == "not_linearizable"
        )


def test_nothing_is_assumed_without_need() -> None:
    """The read may show the write, or a key without data."""
    write = operation(0, 1, 10, "write", 5)
    assert checked(write, operation(1, 2, 3, "read", result=5), model=Register()).first_values == []
    assert (
        checked(operation(1, 2, 3, "read", result=None), write, model=Register()).first_values == []
    )


def test_a_history_may_contain_the_placeholder_for_an_unknown_value() -> None:
    placeholder = operation(0, 1, 2, "cas", "(first value)", "x", result=False)
    assert checked(placeholder, model=Register()).verdict == "linearizable"


def test_a_long_history_takes_no_longer() -> None:
    recorded = record(
        KeyValue(),
        key_value_call,
        clients=50,
        operations=2000,
        keys=[str(k) for k in range(10)],
        crashes=0.01,
        seed=1,
    )
    assert (
        check_history(recorded, KeyValue(), timeout=10, existing_data=True).verdict
        == "linearizable"
    )
