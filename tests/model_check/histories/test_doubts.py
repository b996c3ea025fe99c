"""LINEARIZABLE never depends on a doubtful initial value or clock."""

import pytest

from tests.model_check.histories.commands import linearize, op

TWICE = [op(1, "append", ["x"], 0, key="k"), op(1, "get", [], 2, key="k", result="xx")]
EXPLAINED = {
    "an append twice": ("kv", TWICE),
    "twice, after old data": (
        "kv",
        [op(1, "append", ["x"], 0), op(1, "get", [], 2, result="oldxx")],
    ),
    "a read from the future": (
        "register",
        [op(1, "read", [], 0, result=5), op(2, "write", [5], 2)],
    ),
    "a failed write": (
        "register",
        [op(1, "write", [5], 0, outcome="fail"), op(1, "read", [], 2, result=5)],
    ),
    "a refused cas": (
        "register",
        [op(1, "cas", [None, 5], 0, result=False), op(1, "read", [], 2, result=5)],
    ),
}


@pytest.mark.parametrize("case", EXPLAINED)
def test_a_first_value_that_an_update_explains_is_undecided(case, tmp_path):
    model, lines = EXPLAINED[case]
    answer = linearize(tmp_path, lines, model)
    assert answer.status == 3
    assert "explains that value, too" in answer.result["objection"]
    assert linearize(tmp_path, lines, model, first_values="empty").status == 1
    declared = linearize(tmp_path, lines, model, first_values="unknown")
    assert (declared.status, declared.result["caveats"][0]["kind"]) == (0, "assumed")


def test_json_has_every_first_value(tmp_path):
    lines = [op(1, "read", [], 0, key="a", result=1.5), op(1, "read", [], 2, key="b", result="old")]
    lines.append(op(1, "cas", [None, "me"], 4, key="c", result=False))
    answer = linearize(tmp_path, lines, first_values="unknown")
    assert answer.status == 0
    known = [{"key": "a", "value": 1.5, "line": 1}, {"key": "b", "value": "old", "line": 2}]
    assert answer.result["first_values"] == [*known, {"key": "c", "line": 3}]


def test_no_first_value_is_assumed_if_none_is_needed(tmp_path):
    answer = linearize(
        tmp_path, [op(1, "get", [], 0, 3, result="x"), op(2, "append", ["x"], 1)], "kv"
    )
    assert (answer.status, answer.result["first_values"], answer.result["caveats"]) == (0, [], [])


def stale(times, clients=(1, 1, 1), seen=1):
    calls = [("write", [1]), ("write", [2]), ("read", [])]
    return [
        op(client, *call, *time, result=seen)
        for client, call, time in zip(clients, calls, times, strict=True)
    ]


DATE = 1_796_117_400
CLOCKS = {
    "milliseconds": (
        stale([(DATE + s + 0.1, (DATE + s) * 1000 + 200) for s in range(3)]),
        "1,000 times",
    ),
    "three clients": (
        stale([(DATE + s, (DATE + s) * 10**9 + 5) for s in range(3)], (1, 2, 3)),
        "1,000 times",
    ),
    "one line": (
        stale([(DATE, DATE * 1000), (DATE + 2, DATE + 3), (DATE + 4, DATE + 5)], (1, 2, 3)),
        "1,000 times",
    ),
    "since the start": (stale([(0, 1000), (2, 3000), (4, 5000)], (1, 2, 3)), "1,000 times"),
    "whole seconds": (stale([(7, 7)] * 3), "overlaps another of its own"),
    "whole seconds, two clients": (stale([(7, 7)] * 3, (1, 1, 2)), "overlaps another of its own"),
    "another clock": (stale([(0, 60), (2, 62), (4, 64)]), "overlaps another of its own"),
    "one tie": (stale([(0, 0), (1, 1), (1, 1)]), "reverse order, such as lines 2 and 3"),
    "back to back": (stale([(0, 1), (1, 2), (2, 3)]), "reverse order"),
}


@pytest.mark.parametrize("case", CLOCKS)
def test_a_clock_that_hides_a_stale_read_is_undecided(case, tmp_path):
    lines, said = CLOCKS[case]
    answer = linearize(tmp_path, lines)
    assert answer.status == 3
    assert said in answer.result["objection"]


def test_equal_times_are_no_doubt_if_the_order_of_each_client_fits(tmp_path):
    """The search tries the read first, because the value fits already."""
    lines = [op(1, "write", [1], 0), op(1, "write", [1], 1), op(1, "read", [], 2, result=1)]
    answer = linearize(tmp_path, lines)
    assert (answer.status, answer.result["caveats"]) == (0, [])


def test_a_client_may_continue_after_a_timeout_or_overlap_itself_at_times(tmp_path):
    lines = [op(1, "write", [n], n, outcome="unknown") for n in range(3)]
    lines += [op(1, "write", [3], 4, 7), op(1, "write", [4], 5, 8), op(1, "read", [], 9, result=3)]
    assert linearize(tmp_path, lines).status == 0


def test_a_violation_remains_whatever_the_clock_allows(tmp_path):
    assert linearize(tmp_path, stale([(7, 7)] * 3, seen=9), first_values="empty").status == 1


def test_operations_that_are_dated_in_two_units_are_an_error(tmp_path):
    times = [(DATE, DATE + 1), ((DATE + 2) * 1000, (DATE + 3) * 1000), (DATE + 4, DATE + 5)]
    answer = linearize(tmp_path, stale(times, (1, 2, 3)))
    assert answer.status == 2
    assert (
        "history:2: invoked is about 1,000 times that of line 3; write all times in one unit"
        in answer.said
    )


def test_responses_in_another_unit_only_suggest_an_overlap(tmp_path):
    """Each response is 1,000 times its invocation, but the two operations do not overlap."""
    lines = [op(1, "write", [1], 1, 1_000), op(2, "write", [2], 2_000, 2_000_000)]
    answer = linearize(tmp_path, lines)
    assert (answer.status, "so operations may overlap" in answer.said) == (3, True)


@pytest.mark.parametrize(
    ("times", "status"), [([(7, 7)] * 3, 3), ([(7, 8)] * 3, 0), ([(7, 7), (7, 7), (7, 8)], 0)]
)
def test_times_that_order_nothing_are_named(times, status, tmp_path):
    answer = linearize(tmp_path, stale(times, (1, 2, 3)))
    assert (answer.status, "the times order nothing" in answer.said) == (status, True)


def test_operations_on_different_keys_need_no_order(tmp_path):
    answer = linearize(tmp_path, [op(n, "write", [1], 7, 7, key=n) for n in range(3)])
    assert (answer.status, answer.result["caveats"]) == (0, [])
