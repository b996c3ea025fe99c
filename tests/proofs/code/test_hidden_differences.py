"""A pre-state stands for a real node only if both have the same values, and share the same."""

from dataclasses import dataclass
from functools import partial
from types import SimpleNamespace

import pytest

from ionian.model_check.prove_code.paths.search import Search
from ionian.model_check.prove_code.shapes import NUMBER, ListOf
from ionian.model_check.prove_code.shapes.constants import Sharing, alike
from ionian.model_check.prove_code.shapes.objects import containers_in, renew
from ionian.model_check.prove_code.values.choices import one_of, resolve
from ionian.model_check.prove_code.values.dicts import Dict
from ionian.model_check.prove_code.values.lists import List
from ionian.model_check.prove_code.values.run import running
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.views.abstract import Abstract, Abstraction
from ionian.model_check.prove_code.views.comparison import Comparison, Pair
from ionian.model_check.prove_code.views.placement import Placement, View
from ionian.model_check.prove_code.views.rebuild import Builders
from ionian.model_check.prove_code.views.viewed import Viewed
from tests.proofs.code.editing import Edit, doubts_for_any_size, edited

pytestmark = pytest.mark.inside
START = "state = AcceptorState() if"


class Marker:
    pass


class Undeciding:
    __hash__ = None

    def __eq__(self, other):
        return NotImplemented


class LateError(Exception):
    pass


@dataclass
class Stats:
    count: int = 0


@pytest.fixture
def path():
    with running(found := next(Search(30, "").paths())):
        yield found


@pytest.mark.parametrize(
    "lines",
    [
        "self._a = float('nan'); self._b = self._a if state is None else float('nan')",
        "self._a = config.__post_init__; "
        "self._b = self._a if state is None else config.__post_init__",
    ],
)
def test_a_restart_has_the_same_constants(lines):
    with edited(Edit("paxos.acceptor", START, f"{lines}; {START}")):
        doubts = str(doubts_for_any_size("paxos", "acceptor, restart"))
    assert "outside its shape" in doubts or "only in some nodes" in doubts


@pytest.mark.parametrize("hold", [slice, lambda x: frozenset([x]), lambda x: SimpleNamespace(x=x)])
def test_equal_objects_of_python_may_differ(hold):
    assert not alike(hold(1), hold(True))


def test_a_choice_hides_no_difference(path):
    table = partial(Dict, {1: (True, 0), 2: (True, 0)})
    assert not alike(one_of("order", table(False), table(False)), table(True))


def test_a_choice_hides_no_shared_constant(path):
    sharing, either = Sharing(), one_of("marker", marker := Marker(), None)
    assert sharing.agrees(either, either)
    assert not sharing.agrees(marker, Marker())


def test_an_own_equality_may_fall_back_on_identity():
    assert not Sharing().agrees((Undeciding(),) * 2, (Undeciding(), Undeciding()))


def test_a_choice_hides_no_shared_container(path):
    a, b = List([]), List([])
    assert sum(each is a for each in containers_in(one_of("pair", (a, b), (a, a)))) == 2


def test_a_loop_renews_a_chosen_list_in_place(path):
    node = SimpleNamespace(items=(local := one_of("list", List([]), List([1]))))
    renew(node, "items", ListOf(NUMBER).any("items"))
    assert resolve(node.items) is resolve(local)


def test_a_built_zero_has_a_sign():
    assert not all(Comparison(lambda _: True).goals(True, 0.0, -0.0))


def test_two_built_errors_are_not_one():
    real = LateError()
    pairs = [Pair(True, LateError(), real) for _ in range(2)]
    assert Builders(View("", {}, ()))._share_differently(*pairs)


def test_a_moved_field_hides_no_record(path):
    node = SimpleNamespace(last=Stats(), new=0)
    placement = Placement(Abstraction(Marker, Abstract, Marker), {"last": "new"})
    placement.holders[""] = Marker
    with pytest.raises(Undecided, match="the same object"):
        Builders(View("", {}, ()))._check_records(Viewed(node, placement), {id(node.last): "a"})
