"""The rebuild of a view calls two values equal only if code cannot tell them apart."""

import itertools
import random

import pytest

from ionian.model_check.prove_code import shapes
from ionian.model_check.prove_code.code import hooks
from ionian.model_check.prove_code.code.loaded_code import Program
from ionian.model_check.prove_code.paths.search import Search
from ionian.model_check.prove_code.shapes.ids import any_cluster, any_ids
from ionian.model_check.prove_code.shapes.kinds import FLOAT
from ionian.model_check.prove_code.values.choices import same
from ionian.model_check.prove_code.values.dicts import entries_of
from ionian.model_check.prove_code.values.run import now, running
from ionian.model_check.prove_code.values.signals import PathEnd, Undecided, Violation
from ionian.model_check.prove_code.values.terms import all_of
from ionian.model_check.prove_code.views.comparison import Comparison
from tests.model_check.prove_code.programs import imported

PROGRAM = """
from collections import deque
from dataclasses import dataclass, field
from typing import NamedTuple

class Row(NamedTuple):
    a: int

class Box:
    def __init__(self, a, more=False):
        self.a = a
        if more: self.more = a

class Crate(Box): pass

@dataclass(frozen=True, order=True)
class Rank:
    a: int
    ignored: int = field(compare=False)
    b: int

def run(n, xs, d):
    return {}
"""
EQUAL = [
    "n + 1, 1 + n",
    "xs[:], [x + 0 for x in xs]",
    "[Row(x) for x in xs], list(map(Row, xs))",
    "Box([n]), Box([n])",
    "set(d), {k for k, _ in d.items()}",
    "d, {k: v for k, v in d.items()}",
    "list(d.values()), [v for _, v in d.items()]",
]
DIFFERENT = [
    "n, n + (n == 7)",
    "1, True",
    "None, 0",
    "(n,), Row(n)",
    "[n], deque([n])",
    "deque([n], 2), deque([n], 3)",
    "[n, 1], [1, n]",
    "xs, xs[:1000]",
    "xs, [x + (x == 7) for x in xs]",
    "[x > 0 for x in xs], [int(x > 0) for x in xs]",
    "Box(n), Box(n, True)",
    "Box(n), Crate(n)",
    "Box([n]), Box([])",
    "set(d), frozenset(d)",
    "set(d), d.keys()",
    "set(d), {k for k, v in d.items() if v != 7}",
    "set(), set(d)",
    "[], list(d)",
    "d, {k: v + (v == 7) for k, v in d.items()}",
    "sorted(d), list(d)",
]


def _are_equal(function):
    for path in Search(30, "", joins=True).paths():
        with running(path):
            table = shapes.DictOf(any_ids("node", 0, lowest=1), shapes.NUMBER)
            given = shapes.NUMBER.any("n"), shapes.ListOf(shapes.NUMBER).any("xs"), table.any("d")
            built, real = hooks.callee(function)(*given)
            try:
                for goal in Comparison(lambda _: True).goals(True, built, real):
                    path.claim("They are equal.", goal)
                path.settle()
            except Violation:
                return False
    return True


@pytest.mark.parametrize("pair", EQUAL + DIFFERENT)
def test_values_are_equal_only_in_all_that_code_can_observe(pair, tmp_path):
    with imported(PROGRAM.format(pair), tmp_path) as module, Program(module.__name__).rewritten():
        assert _are_equal(module.run) == (pair in EQUAL)


def _results(function, real, is_per_node):
    """Each value among 0 to 3 that some path returns for a dict, within a view."""
    found = set()
    for path in Search(30, "", joins=True).paths():
        with running(path):
            path.view.is_running = True
            keys = any_cluster("node", 3, lowest=1) if is_per_node else (1, 2, 3)
            d = shapes.DictOf(keys, shapes.NUMBER).any("d")
            pairs = zip(entries_of(d), real, strict=True)
            now.run.assume(all_of(*[all_of(c, x == y) for (_, (c, x)), y in pairs]))
            try:
                value = hooks.callee(function)(0, [], d)
            except PathEnd:
                continue
            found |= {n for n in range(4) if path.is_possible(same(value, n))}
    return found


_ITEMS = ["(v, 1)", "Row(v) if v > 1 else Row(3 - v)", "(Row(v) if v % 2 else None, v > 1)"]
_USES = ["len(D)", "sum(x == (0, 1) for x in D.values())", "sum(x[0] is None for x in D.values())",
         "sum(x == Row(2) for x in D.values())"]  # fmt: skip


@pytest.mark.parametrize("is_per_node", [False, True])
def test_a_dict_comprehension_in_a_view_gives_the_values_of_cpython(is_per_node, tmp_path):
    chance = random.Random(is_per_node)
    for number, (item, use) in enumerate(itertools.product(_ITEMS, _USES)):
        real, test = chance.choices(range(4), k=3), chance.choice(["", "if v != 2"])
        text = use.replace("D", f"{{k: {item} for k, v in d.items() {test}}}")
        (folder := tmp_path / str(number)).mkdir()
        with imported(PROGRAM.format(text), folder) as module:
            wanted = {module.run(0, [], dict(enumerate(real)))}
            with Program(module.__name__).rewritten():
                assert _results(module.run, real, is_per_node) == wanted, (text, real)


def test_a_dict_comprehension_in_a_view_may_not_depend_on_the_order(tmp_path):
    text = PROGRAM.format("{v % 2: v for v in d.values()}[1]")
    refusal = pytest.raises(Undecided, match="a key twice")
    with imported(text, tmp_path) as module, Program(module.__name__).rewritten(), refusal:
        _results(module.run, (1, 3, 2), False)


@pytest.mark.parametrize("is_per_node", [False, True])
@pytest.mark.parametrize("real", [(1, 3, 2), (2, 0, 1)])
@pytest.mark.parametrize("extreme", ["max", "min"])
def test_an_extreme_of_ordered_dataclasses_is_that_of_cpython_in_some_order(
    extreme, real, is_per_node, tmp_path
):
    text = f"{extreme}((v for v in d.values()), key=lambda v: Rank(v % 2, -v, 0))"
    with imported(PROGRAM.format(text), tmp_path) as module:
        orders = itertools.permutations(enumerate(real))
        wanted = {module.run(0, [], dict(order)) for order in orders}
        with Program(module.__name__).rewritten():
            assert _results(module.run, real, is_per_node) == wanted


def test_an_optional_float_may_differ_from_itself():
    with running(path := next(Search(30, "").paths())):
        load = copy = shapes.Optional(FLOAT).any("load")
        assert path.may_be(load != copy)
