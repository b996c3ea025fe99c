"""Two constants count as the same only if no code can tell them apart."""

from collections import deque, namedtuple

import pytest

from ionian.model_check.prove_code.code.loaded_code import Program
from ionian.model_check.prove_code.shapes.constants import alike
from ionian.model_check.prove_code.views.comparison import Comparison
from tests.model_check.prove_code.programs import imported
from tests.proofs.code.editing import Edit, edited, prove_calls

pytestmark = pytest.mark.inside
START = "state = AcceptorState() if"


class LateError(Exception):
    pass


class Start(namedtuple("Start", "round")):  # noqa: PYI024  # it needs a dict
    pass


def _doubts_after(lines, call):
    with edited(Edit("paxos.acceptor", START, f"{lines}; {START}")):
        return prove_calls("paxos", call).doubts


def test_deques_have_one_bound_and_alike_items():
    assert not alike(deque([0], 1), deque([0], 2))
    assert not alike(deque([0]), deque([False]))
    assert alike(deque([0], 1), deque([0], 1))


def test_a_tuple_may_have_more_than_its_items():
    later = Start(1)
    assert alike(Start(1), later)
    later.is_a_restart = True
    assert not alike(Start(1), later)


def test_the_arguments_of_an_error_count(tmp_path):
    def outline(n):
        with imported(f"class E(Exception): pass\nX = E({n})", tmp_path, "late"):
            return Program("late").outline

    assert outline(1) == outline(1) != outline(2)
    assert not alike(LateError(1), LateError(2))
    assert not all(Comparison(lambda _: True).goals(True, LateError(1), LateError(2)))


def test_the_built_in_fields_of_an_error_count():
    class DiskError(OSError):
        pass

    assert alike(DiskError(1, "", "a"), DiskError(1, "", "a"))
    assert not alike(DiskError(1, "", "a"), DiskError(1, "", "b"))


def test_the_views_of_a_dict_have_an_order():
    for view in (dict.keys, dict.items):
        assert alike(view({0: 0, 1: 0}), view({0: 0, 1: 0}))
        assert not alike(view({0: 0, 1: 0}), view({1: 0, 0: 0}))


def test_a_virtual_base_counts(tmp_path):
    def outline(line):
        text = f"import abc\nclass A(abc.ABC): pass\nclass B: pass\n{line}"
        with imported(text, tmp_path, "virtual"):
            return Program("virtual").outline

    assert outline("") == outline("") != outline("A.register(B)")


def test_a_restart_shares_the_same_constants():
    lines = "self._a = frozenset(); self._b = self._a if state is None else frozenset()"
    assert "only in some nodes" in str(_doubts_after(lines, "acceptor, restart"))


def test_a_dict_of_counts_is_proved():
    assert not _doubts_after("self._stats: dict[str, int] = {}", "acceptor, has_ready")
