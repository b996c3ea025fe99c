"""The models of searches through lists have the results of CPython, for all small inputs."""

from contextlib import suppress
from itertools import product
from unittest.mock import Mock

import pytest

from ionian.language import ir
from ionian.model_check.prove_code import shapes
from ionian.model_check.prove_code.code import hooks
from ionian.model_check.prove_code.code.loaded_code import Program
from ionian.model_check.prove_code.paths.last_index import last_where
from ionian.model_check.prove_code.paths.pairs import for_all_pairs
from ionian.model_check.prove_code.paths.replay import Replay
from ionian.model_check.prove_code.paths.search import Search
from ionian.model_check.prove_code.spec.evaluation import Evaluation, Side
from ionian.model_check.prove_code.values.choices import same
from ionian.model_check.prove_code.values.lists import items_of
from ionian.model_check.prove_code.values.run import running
from ionian.model_check.prove_code.values.signals import PathEnd, Undecided, Violation
from ionian.model_check.prove_code.values.terms import all_of, implies, not_, number
from tests.model_check.prove_code.programs import imported, in_cpython

LISTS = [list(items) for size in range(4) for items in product(range(3), repeat=size)]
PROGRAM = """
from bisect import bisect_left, bisect_right

class Sums:
    def __init__(self, g): self.g = g
    def __iter__(self): return map(lambda a, b: a + b, self.g, self.g)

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


def _holds(items, real):
    return all_of(items.size == len(real), *[items.read(i) == x for i, x in enumerate(real)])


def _list_and_number():
    values, wanted = shapes.ListOf(shapes.NUMBER).any("g"), number("h")
    return [values, wanted], lambda g, h: all_of(_holds(items_of(values), g), wanted == h)


@pytest.mark.parametrize("use", ["len({})", "{}[-1]"])
def test_a_class_may_iterate_over_a_list_of_any_length(use, tmp_path):
    compare(use.format("list(Sums(g))"), _list_and_number, [(g, 1) for g in LISTS], tmp_path)


@pytest.mark.slow
@pytest.mark.parametrize("side", ["left", "right"])
@pytest.mark.parametrize("rest", [")", ", lo=1) if g else 0", ", key=lambda n: -n)"])
def test_a_bisection_allows_the_place_of_cpython_in_any_list(side, rest, tmp_path):
    text = f"bisect_{side}(g, h{rest}"
    compare(text, _list_and_number, [(g, 1) for g in LISTS], tmp_path, is_exact=False)
    in_order = [(g, 1) for g in LISTS if g == sorted(g)]
    compare(text, _list_and_number, in_order, tmp_path, is_exact="key" not in rest)


@pytest.mark.slow
@pytest.mark.parametrize(
    "use", ["len({})", "{}[-1]", "{}[0]", "{}[1]", "len([m for m in {} if m != 2])", "2 in {}"]
)
def test_a_filter_allows_the_result_of_cpython(use, tmp_path):
    """The longer lists are those in which the filter keeps neither end alone."""
    lists = [*LISTS[::3], [0, 1, 2], [1, 2, 1], [2, 1, 0, 2], [1, 0, 1, 2, 0], [0, 2, 1, 2, 1]]
    text = use.format("[n for n in g if n != h]")
    compare(text, _list_and_number, [(g, 1) for g in lists], tmp_path, is_exact=False)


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


def test_a_search_in_a_spec_takes_no_refusal_for_a_match():
    evaluation = Mock(passing=Mock(side_effect=[Undecided("only within a search"), []]))
    evaluation.value.return_value = Mock(after=0, last=1)
    node = Mock(binder=Mock(domain=Mock(ir.IndexDomain, sequence=None)))
    with running(next(Search(30, "").paths())), pytest.raises(Undecided, match="`first`"):
        Evaluation._First(evaluation, node, {}, Side.EXACT)
