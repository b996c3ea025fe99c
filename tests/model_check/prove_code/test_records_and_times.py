"""Hypothesis compares lists of records, their bisection, and times with CPython."""

from contextlib import suppress
from dataclasses import make_dataclass
from fractions import Fraction

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from ionian.model_check.prove_code import shapes
from ionian.model_check.prove_code.code import hooks
from ionian.model_check.prove_code.code.loaded_code import Program
from ionian.model_check.prove_code.code.loops import Frame
from ionian.model_check.prove_code.paths.search import Search
from ionian.model_check.prove_code.values import reals
from ionian.model_check.prove_code.values.choices import same
from ionian.model_check.prove_code.values.lists import items_of
from ionian.model_check.prove_code.values.records import field_names, parts_of
from ionian.model_check.prove_code.values.run import now, running
from ionian.model_check.prove_code.values.signals import PathEnd, Undecided
from ionian.model_check.prove_code.values.terms import all_of, number
from ionian.model_check.prove_code.values.writes import fields_of
from tests.model_check.prove_code.programs import imported

pytestmark = pytest.mark.slow
FEW = settings(max_examples=6, suppress_health_check=list(HealthCheck), deadline=None)
CLASSES = [
    "class Row(NamedTuple):",
    "@dataclass\nclass Row:",
    "@dataclass(frozen=True, slots=True)\nclass Row:",
]
PROGRAM = """
from bisect import bisect_left, bisect_right
from dataclasses import dataclass
from math import inf
from operator import attrgetter
from typing import NamedTuple

{}
    a: int
    b: int

def last_taken(rows, x):
    last = None
    while rows and rows[0].a <= x:
        last = rows.pop(0)
    return -1 if last is None else last.b

def up_to(x):
    n = 0
    while n < x:
        yield n
        n += 1

def change_later(rows, x):
    row = Row(x, x)
    rows.append(row)
    row.b += 1
    return rows[-1].b

def run(rows, x):
    return {}
"""
OF_RECORDS = [
    "(rows + [Row(x, 1)])[x].b",
    "(rows + [Row(x, 1)])[x] == Row(1, 1)",
    "bisect_right(rows, x, key=attrgetter('a'))",
    "bisect_left(rows, x, key=lambda row: row.b)",
    "len([row for row in rows if row.a <= x])",
    "[row.b for row in rows if row.a > x][0]",
    "[row.a for row in rows if row.b != x][-1]",
    "last_taken(rows, x), len(rows)",
    "bisect_left(rows + [Row(9, 9)], x, lo=1, key=attrgetter('a'))",
    "sum(2 * n for n in up_to(x))",
    "sorted([row.b for row in rows]) == [row.b for row in rows]",
]


def results(function, make, wanted):
    """For each path that the inputs can take: whether it may have the result, and any other."""
    found = []
    with Program(function.__module__).rewritten():
        for path in Search(30, "", joins=True).paths():
            with running(path), suppress(PathEnd):
                arguments, are_real = make()
                try:
                    value = hooks.callee(function)(*arguments)
                except IndexError:
                    value = IndexError
                except Undecided:
                    if path.is_possible(are_real):
                        raise
                    continue
                if path.is_possible(are_real):
                    found.append(path.is_possible(all_of(are_real, same(value, wanted))))
    return found


class Popping(Frame):
    def __init__(self, rows):
        self.rows = rows

    def for_last_round(self, names):
        return self if "rows" in names else None

    def while_loop(self, names):
        return Frame()

    def forget(self, is_while):
        items = items_of(self.rows)
        self.rows.changes()
        self.rows.content = items.part(number("gone", 0, items.size), items.size)
        return lambda thing, _: thing is self.rows


def compare_records(module, pairs, x):
    def make():
        row = shapes.Record(module.Row, a=shapes.NUMBER, b=shapes.NUMBER)
        rows, y = shapes.ListOf(row).any("rows"), shapes.NUMBER.any("x")
        items, now.path.frame = items_of(rows), Popping(rows)
        are_equal = [same(parts_of(items.read(i)), pair) for i, pair in enumerate(pairs)]
        return (rows, y), all_of(items.size == len(pairs), y == x, *are_equal)

    try:
        wanted = module.run([module.Row(*pair) for pair in pairs], x)
    except IndexError:
        wanted = IndexError
    return results(module.run, make, wanted)


@pytest.mark.parametrize("expression", OF_RECORDS)
def test_a_list_of_records_allows_the_result_of_cpython(expression, tmp_path):
    small = st.integers(0, 3)

    @FEW
    @given(
        st.sampled_from(CLASSES), st.lists(st.tuples(small, small), max_size=4).map(sorted), small
    )
    def agrees(head, pairs, x):
        with imported(PROGRAM.format(head, expression), tmp_path) as module:
            assert any(compare_records(module, pairs, x))

    agrees()


def test_the_comparison_finds_a_wrong_result(tmp_path, monkeypatch):
    with imported(PROGRAM.format(CLASSES[0], OF_RECORDS[2]), tmp_path) as module:
        monkeypatch.setattr(
            "ionian.model_check.prove_code.code.iterable_calls.passing_prefix", lambda *_: 0
        )
        assert not any(compare_records(module, [(0, 0)], 1))


@pytest.mark.parametrize("expression", ["change_later(rows, x)", "list(up_to(x))"])
def test_what_a_list_of_any_length_cannot_follow_is_refused(expression, tmp_path):
    with (
        imported(PROGRAM.format(CLASSES[1], expression), tmp_path) as module,
        pytest.raises(Undecided),
    ):
        compare_records(module, [(0, 0), (0, 1), (0, 0)], 1)


TIMES = """
from math import inf

def run(t, u, ticks, drift):
    return {}
"""
OF_TIMES = [
    "t + ticks - u", "2 * (t - u) < ticks", "max(t, u) - ticks / 2", "-t >= u * 0.25", "t > -inf",
    "-inf - t < ticks", "(t if t > u else -inf) + ticks > 0", "bool(t)", "float(ticks) - t",
    "t + ticks * (1 + drift) / (1 - drift)", "t + (ticks + 2 * drift * ticks / (1 - drift))",
    "t + ticks * (1 - drift)", "t + ticks * (1 + drift)", "t + 3 * ticks / (1 - drift)",
]  # fmt: skip


def compare_times(expression, folder, t, u, ticks, drift):
    def make():
        length, share = number("ticks", 1), shapes.SHARE.any("drift")
        needed = reals.TICKS * (1 + reals.DRIFT) / (1 - reals.DRIFT)
        timing = now.path.timing = reals.Timing(length, needed, "drift")
        times = shapes.TIME.any("t"), shapes.TIME.any("u")
        wait = float(ticks * (1 + Fraction(drift)) / (1 - Fraction(drift)))
        return (*times, length, share), same((*times, length, timing.needed), (t, u, ticks, wait))

    with imported(TIMES.format(expression), folder) as module:
        return results(module.run, make, module.run(t, u, ticks, drift))


@pytest.mark.parametrize("expression", OF_TIMES)
def test_times_allow_the_result_of_cpython(expression, tmp_path):
    """With these values, no float is rounded."""
    time = st.integers(-20, 20).map(lambda quarters: quarters / 4)

    @FEW
    @given(time, time, st.integers(1, 9), st.sampled_from([0.0, 0.5, 0.75]))
    def agrees(t, u, ticks, drift):
        assert any(compare_times(expression, tmp_path, t, u, ticks, drift))

    agrees()


@pytest.mark.parametrize("expression", ["t * u", "t + 1e30", "ticks / drift", "int(t)", "t * inf"])
def test_what_real_numbers_would_get_wrong_is_refused(expression, tmp_path):
    with pytest.raises(Undecided):
        compare_times(expression, tmp_path, 1.0, 1.0, 1, 0.5)


def test_a_class_that_compares_by_identity_is_no_record():
    assert field_names(make_dataclass("Row", ["a"])) == ("a",)
    assert field_names(make_dataclass("Row", ["a"], eq=False)) is None


@pytest.mark.parametrize("slots", ["round", ("round",), {"round": "A round."}])
def test_each_form_of_slots_gives_fields(slots):
    thing = type("Recovered", (), {"__slots__": slots})()
    thing.round = 3
    assert fields_of(thing) == {"round": 3}
