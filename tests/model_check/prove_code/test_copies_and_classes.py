"""A path's copies and stand-ins answer as the real objects do, or the question is refused."""

from contextlib import suppress
from dataclasses import dataclass

import pytest

from ionian.model_check.prove_code.code import hooks
from ionian.model_check.prove_code.code.per_node_calls import MODELS
from ionian.model_check.prove_code.paths.search import Search
from ionian.model_check.prove_code.shapes import Shaped
from ionian.model_check.prove_code.shapes.ids import any_cluster
from ionian.model_check.prove_code.shapes.kinds import FLOAT, TIME, Deadline
from ionian.model_check.prove_code.values.rows import Rows
from ionian.model_check.prove_code.values.run import running
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.views.abstract import Abstract, Abstraction
from ionian.model_check.prove_code.views.placement import Placement, View
from ionian.model_check.prove_code.views.rebuild import Builders
from ionian.model_check.prove_code.views.viewed import Viewed
from tests.model_check.prove_code.programs import in_cpython, on_paths
from tests.model_check.prove_code.test_corners import ARGUMENTS, module_of

COPIES = (
    "import operator\nclass P(Point):\n def f(p): pass\n"
    "---ys = [P(x) for x in xs]\nf, g = ys[0].f, ys[0].f\n"
)
EQUAL = [
    "NAMES = frozenset('xy')---raise ValueError(', '.join(NAMES))",
    "return logging.getLogger(f'{a}') != None",
]
REFUSED = [
    COPIES + "return [f].count(g)",
    COPIES + "return (f,).index(g)",
    COPIES + "return operator.countOf([f], g)",
    COPIES + "return Point(f) == Point(g)",
    "ys = [(x, x) for x in xs]\nreturn ys[0].count == ys[0].count",
    "try: len(range(a << 70))\nexcept OverflowError: raise ValueError",
    "from sys import platform---return platform == 'linux'",
]


@dataclass(order=True)
class Stats:
    count: int = 0


class Node:
    def __init__(self, stats=None):
        self.stats = stats


class Method(hooks.Trusted):
    def __call__(self):
        pass


@pytest.fixture
def path():
    with running(found := next(Search(30, "").paths())):
        yield found


@pytest.mark.parametrize("program", EQUAL)
def test_a_program_has_the_result_of_cpython(program, tmp_path):
    with module_of(program, tmp_path) as module:
        assert on_paths(module.run, ARGUMENTS) == [in_cpython(module.run, ARGUMENTS)]


@pytest.mark.parametrize("program", REFUSED)
def test_a_program_is_refused(program, tmp_path):
    with module_of(program, tmp_path) as module, suppress(Undecided):
        assert on_paths(module.run, ARGUMENTS) is None


@pytest.mark.parametrize("ask", [hooks.compared, lambda method: hooks.is_(method, method)])
def test_a_stand_in_for_a_method_is_not_compared(ask, path):
    with pytest.raises(Undecided, match="methods"):
        ask(Method())


def test_an_inexact_float_is_no_time(path):
    value = FLOAT.any("load")
    assert Deadline(None, FLOAT).fits(value)
    assert not TIME.fits(value)
    assert not Deadline(None).fits(value)


def test_records_of_two_classes_have_no_order(path):
    cluster = any_cluster("node", 3, 1)
    rows = Rows(cluster, ((True, Stats(1)), (True, (2,)), (True, (3,))), 0)
    with pytest.raises(Undecided):
        MODELS[sorted](rows)


def test_a_dataclass_of_counters_belongs_to_one_field(path):
    placement = Placement(Abstraction(Node, Abstract, Node), holders={"": Node})
    path.writes.allow(stats := Stats())

    def check(*nodes):
        objects = [Shaped(Viewed(node, placement).abstract, {}, node) for node in nodes]
        Builders(View("", {Node: placement}, ())).claim(objects, {id(stats): "Node.stats"})

    check(Node(stats))
    with pytest.raises(Undecided, match="same object"):
        check(Node(stats), Node(stats))
    path.writes.forget(stats)
    with pytest.raises(Undecided, match="same object"):
        check(Node(stats))
