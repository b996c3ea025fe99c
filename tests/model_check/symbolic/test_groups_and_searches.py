"""The models that changes of members need have the results of CPython, for all small inputs."""

from __future__ import annotations

import random
import re
from contextlib import suppress
from itertools import compress, permutations, product

import pytest

from ionian.model_check.symbolic import shapes
from ionian.model_check.symbolic.code import hooks
from ionian.model_check.symbolic.code.live import Program
from ionian.model_check.symbolic.paths.lasts import last_where
from ionian.model_check.symbolic.paths.pairs import for_all_pairs
from ionian.model_check.symbolic.paths.path import Search
from ionian.model_check.symbolic.paths.replay import Replay
from ionian.model_check.symbolic.values.choices import same
from ionian.model_check.symbolic.values.groups import Group
from ionian.model_check.symbolic.values.lists import items_of
from ionian.model_check.symbolic.values.run import running
from ionian.model_check.symbolic.values.signals import PathEnd, Undecided, Violation
from ionian.model_check.symbolic.values.terms import all_of, flag, implies, not_, number
from tests.model_check.symbolic.programs import imported, in_cpython

IDS = (5, 2, 8)
"""As in a proof, the node's own id comes first, and need not be the lowest."""
SUBSETS = list(product((False, True), repeat=len(IDS)))
LISTS = [list(items) for size in range(4) for items in product(range(3), repeat=size)]
# In a form, G is a group.
GROUPS = ["g", "h", "(g or h)", "tuple(g)", "either(g, h)", "tuple(sorted(set(g) - set(h)))"]
IN_ANY_ORDER = [
    "len(G)", "not G", "5 in G", "3 not in G", "None in G", "G == ()", "(5,) != G", "sum(G)",
    "max(G)", "min(G, default=0)", "max(G, key=lambda n: n > 2)", "digits(G)", "digits(list(G))",
    "digits(sorted({*G, *G}))", "set(G) <= set(G)", "digits([n for n in G if n not in h])",
    "digits(dict.fromkeys(G))", "digits({n: 0 for n in G})", "next(iter(G), 0)", "digits((*G, 1))",
    "sum(i * n for i, n in enumerate(G))", "any(n > 5 for n in G)", "type(G) is tuple",
    "digits(G + G)", "digits((1,) + G)",
]  # fmt: skip
IN_RISING_ORDER = ["G == h", "G != (2, 5)", "G == (5, 2)", "G == (5, 5)", "G[-2]", "digits(G[1:])"]
PROGRAM = """
from bisect import bisect_left, bisect_right

def digits(ids):
    found = 0
    for n in ids: found = 10 * found + n
    return found

def either(g, h):
    if 2 in h: g = h
    return g

def run(g, h):
    return {}
"""


def compare(expression, make, cases, folder, is_exact=True):
    """`make` gives symbolic arguments, and the formula that they are those of a case."""
    with imported(PROGRAM.format(expression), folder) as module:
        results = [(case, in_cpython(module.run, case).value) for case in cases]
        allowed = []
        with Program(module.__name__).rewritten():
            for path in Search(30, "", joins=True).paths():
                with running(path), suppress(PathEnd):
                    given, are = make()
                    try:
                        value = hooks.callee(module.run)(*given)
                    except (IndexError, ValueError) as error:
                        value = type(error)
                    for case, wanted in results:
                        is_it, is_right = are(*case), same(value, wanted)
                        allowed += [case] * path.is_possible(all_of(is_it, is_right))
                        is_wrong = all_of(is_exact, is_it, not_(is_right))
                        assert not path.is_possible(is_wrong), (expression, case)
    assert [case for case in cases if case not in allowed] == [], expression


def _groups(is_rising=True):
    cases = [[(flag(f"{n} in {name}"), n) for n in IDS] for name in "gh"]

    def are(*real):
        pairs = zip(cases, real, strict=True)
        return all_of(*[present == (n in ids) for each, ids in pairs for present, n in each])

    return [Group(cases[0], is_rising), Group(cases[1])], are


@pytest.mark.parametrize(
    "rounds", [pytest.param(0, marks=pytest.mark.slow), pytest.param(3, marks=pytest.mark.long)]
)
def test_a_sorted_group_is_a_tuple(rounds, tmp_path):
    choose = random.Random(0).choice
    tuples = [tuple(sorted(compress(IDS, flags))) for flags in SUBSETS]
    cases = list(product(tuples, [(), (2, 5), (5, 8)]))
    for form in (IN_ANY_ORDER + IN_RISING_ORDER) * (rounds or 1):
        text = re.sub(r"\bG\b", lambda _: choose(GROUPS) if rounds else "g", form)
        compare(text, _groups, cases, tmp_path)


@pytest.mark.slow
def test_a_group_of_unknown_order_allows_each_order(tmp_path):
    cases = [(ids, (2,)) for flags in SUBSETS for ids in permutations(compress(IDS, flags))]
    for form in IN_ANY_ORDER:
        text = form.replace("G", "g", 1).replace("G", "h")
        compare(text, lambda: _groups(False), cases, tmp_path, is_exact=False)


@pytest.mark.parametrize("form", IN_RISING_ORDER)
def test_a_group_of_unknown_order_has_no_positions(form, tmp_path):
    with pytest.raises(Undecided, match="order"):
        compare(form.replace("G", "g"), lambda: _groups(False), [], tmp_path)


def _holds(items, real):
    return all_of(items.size == len(real), *[items.read(i) == x for i, x in enumerate(real)])


def _list_and_number():
    values, wanted = shapes.ListOf(shapes.NUMBER).any("g"), number("h")
    return [values, wanted], lambda g, h: all_of(_holds(items_of(values), g), wanted == h)


@pytest.mark.slow
@pytest.mark.parametrize("side", ["left", "right"])
@pytest.mark.parametrize("rest", [")", ", lo=1) if g else 0", ", key=lambda n: -n)"])
def test_a_bisection_allows_the_place_of_cpython_in_any_list(side, rest, tmp_path):
    text = f"bisect_{side}(g, h{rest}"
    compare(text, _list_and_number, [(g, 1) for g in LISTS], tmp_path, is_exact=False)
    in_order = [(g, 1) for g in LISTS if g == sorted(g)]
    compare(text, _list_and_number, in_order, tmp_path, is_exact="key" not in rest)


@pytest.mark.slow
@pytest.mark.parametrize("shift", [0, 1])
def test_the_last_index_that_passes_is_that_of_a_loop(shift):
    path = next(Search(30, "").paths())
    with running(path):
        read, ends = path.function("item", int), (number("low"), number("high"))
        found = last_where(*ends, lambda i: read(i - shift) > 0)
        for items, low, high in product(product((0, 1), repeat=4), range(3), range(4)):
            passing = [i for i in range(low + 1, high + 1) if items[i - shift]]
            wanted = max(passing, default=low)
            is_it = same((*ends, *map(read, range(4))), (low, high, *items))
            assert path.is_possible(is_it)
            assert not path.is_possible(all_of(is_it, found != wanted))
            with running(Replay({})):
                assert last_where(low, high, passing.__contains__) == wanted


def _rises(path, real):
    read, size = path.function("item", int, "places"), len(real)
    path.define(same(tuple(map(read, range(size))), tuple(real)))
    return for_all_pairs("places", size, size - 1, lambda a, b: implies(a < b, read(a) < read(b)))


@pytest.mark.slow
def test_a_fact_about_pairs_holds_just_if_two_loops_say_so():
    rising = [real for real in LISTS if real == sorted(set(real))]
    assumable, proved = [], []
    for real in LISTS:
        assuming, claiming = (next(Search(30, "").paths()) for _ in range(2))
        with running(assuming):
            assuming.define(_rises(assuming, real))
            assumable += [real] * assuming.is_possible()
        with running(claiming), suppress(Violation):
            claiming.claim("It rises.", _rises(claiming, real))
            claiming.settle()
            proved.append(real)
    assert assumable == proved == rising
