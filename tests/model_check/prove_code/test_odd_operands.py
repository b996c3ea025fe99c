"""With huge numbers and unusual methods, a model has the result of CPython or refuses."""

from dataclasses import make_dataclass
from unittest.mock import ANY

import pytest

from ionian.model_check.prove_code import shapes
from ionian.model_check.prove_code.paths.search import Search
from ionian.model_check.prove_code.shapes.ids import any_cluster
from ionian.model_check.prove_code.values import reals
from ionian.model_check.prove_code.values.choices import same, type_of
from ionian.model_check.prove_code.values.outboxes import Outbox
from ionian.model_check.prove_code.values.per_node_containers import PerNodeList, PerNodeSet
from ionian.model_check.prove_code.values.rows import Rows
from ionian.model_check.prove_code.values.run import running
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.terms import flag, ite, not_, number
from ionian.model_check.prove_code.values.writes import fields_of
from tests.model_check.prove_code.programs import in_cpython, on_paths
from tests.model_check.prove_code.test_corners import ARGUMENTS, module_of

CLEARS = "class A(Loud):\n def __eq__(p, q): return not p.xs.clear() and q == 0\n"
CLEARS += "---ys = []\nys += [A(ys), 1]\n"
REFUSED = [
    "try: return len(range(a << 62))\nexcept OverflowError: return 0",
    "try: xs.insert(a << 62, 0)\nexcept (KeyError, ArithmeticError): pass",
    "try: xs.pop(a << 62)\nexcept: pass",
    "try: [0] * (a << 50)\nexcept Exception:\n if b: return 0\n raise",
    "try: len(range(a << 62))\nfinally: return 0",
    "try: len(range(a << 62))\nexcept Exception: raise ValueError",
    "try: list(range(a))\nexcept MemoryError: pass",
    "try: xs[99]\nexcept IndexError: len(range(a << 62))\nfinally: return 0",
    "try: pass\nexcept KeyError: pass\nelse: len(range(a << 62))\nfinally: return 0",
    "import bisect---try: bisect.bisect(range(a << 62), 3)\nexcept OverflowError: pass",
    "class A(Point):\n def __len__(p): return p.x\n"
    "---try: return not A(a << 62)\nexcept OverflowError: pass",
    "tuple(xs)[b] = 0",
    "del tuple(xs)[b]",
    f"{CLEARS}return 1 in ys",
    f"{CLEARS}return ys.count(1)",
    f"{CLEARS}return ys.index(1)",
    f"{CLEARS}return ys == [0, 1]",
    "class A(Loud):\n def __len__(p): raise ValueError\n---return max(A(xs))",
    "p = Loud([(1, 2)])\np.keys = 0\nreturn dict(p)",
]
EQUAL = [
    "return len(range(a, b))",
    "try: return xs[99]\nexcept Exception: return len(range(a))",
    "return (a << 15000) - (a - 1 << 15000) > 0",
    "class A:\n @classmethod\n def __len__(cls): return 1\n---return len(A)",
    "import enum\nclass M:\n def __bool__(p): return 1 // p.value > 0\n"
    "class E(M, enum.IntEnum): A, B = 1, 0---e = E.A\nif a > b: e = E.B\nreturn bool(e)",
    "class A(Point):\n @property\n def y(p): return p.x\n @y.setter\n def y(p, _): p.x += 1\n"
    "---p = A(0)\nif a < b:\n object.__setattr__(p, 'y', 5)\n a = 1\nreturn p.x",
]


@pytest.fixture
def path():
    found = next(iter(Search(30, "", joins=False).paths()))
    with running(found):
        yield found


@pytest.mark.filterwarnings("ignore:'return' in a 'finally' block")  # some are about that
@pytest.mark.parametrize("program", REFUSED)
def test_a_program_is_refused(program, tmp_path):
    with module_of(program, tmp_path) as module:
        assert on_paths(module.run, ARGUMENTS) is None


@pytest.mark.parametrize("program", EQUAL)
def test_a_program_has_the_result_of_cpython(program, tmp_path):
    with module_of(program, tmp_path) as module:
        assert on_paths(module.run, ARGUMENTS, joins=True) == [in_cpython(module.run, ARGUMENTS)]


def test_an_outbox_takes_no_order_from_a_constant_set(path):
    with pytest.raises(Undecided, match="order"):
        Outbox(0).extend(frozenset("xy"))


def test_a_list_of_nodes_is_not_sorted_while_it_is_read(path):
    nodes = PerNodeList(Rows.of_members(any_cluster("node", 3, 1)))
    iterator = iter(nodes)
    next(iterator)
    nodes.sort(False)
    with pytest.raises(Undecided, match="changes"):
        next(iterator)


def test_a_difference_copies_a_set_of_nodes_before_it_reads_an_iterator(path):
    nodes = PerNodeSet(Rows.of_members(any_cluster("node", 3, 1)))
    assert nodes.difference(n for n in (1,) if nodes.clear()).size() == 3


def test_a_constant_difference_of_times_need_not_be_an_integer(path):
    time = shapes.TIME.any("time")
    assert (time + 1.0 - time == 1) is True
    with pytest.raises(Undecided):
        type_of(time + 1.0 - time)


def test_a_join_does_not_make_a_huge_float_a_time(path):
    value = ite(flag("never"), 1e30, shapes.TIME.any("time"))
    assert path.may_be(not_(value + 1 > value))


def test_two_long_formulas_do_not_share_a_variable(path):
    path.timing = reals.Timing(number("ticks", 1))
    a, b = reals.quantity(reals.DRIFT) + 1, reals.quantity(reals.DRIFT) + 2
    for _ in range(30):
        a, b = a * 2 + 1, b * 2 + 1
    assert path.may_be(a != b)


def test_a_private_slot_is_a_field():
    class Box:
        __slots__ = ("__item",)

        def __init__(self):
            self.__item = 1

    assert fields_of(Box()) == {"_Box__item": 1}


def test_a_record_is_not_the_same_as_an_object_that_equals_anything():
    record = make_dataclass("Record", [])()
    for pair in ((record, ANY), (ANY, record)):
        with pytest.raises(Undecided, match="another class"):
            same(*pair)
