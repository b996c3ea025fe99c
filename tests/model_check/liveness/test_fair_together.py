"""Fairness of several actions together: `weakly_fair = ("left or right",)`."""

import os

import pytest

from ionian import Scope, SpecError, check
from tests.model_check.tlc import JAR, check_with_tlc

DOORS = """
from ionian import *

class Node(Sort): ...

class Doors(Protocol):
    '''One of two doors is open at a time. Nothing but fairness makes a node leave.'''

    default_scope = Scope(node=2)
    {fairness}
    stairs: Switch
    left_is_open: bool
    outside: Set[Node]

    def init(self) -> None:
        self.left_is_open = True
        self.outside = Set()

    @action
    def swing(self) -> None:
        self.left_is_open = not self.left_is_open

    @action
    def left(self, n: Node) -> None:
        require(self.left_is_open)
        self.outside |= {{n}}

    @action
    def right(self, quickly: bool, m: Node) -> None:
        require(not self.left_is_open)
        self.outside |= {{m}}

    @action
    def climb(self, n: Node) -> None:
        require(self.stairs)
        self.outside |= {{n}}

    @action
    def return_first(self, n: Node, m: Node) -> None:
        require(n != m and n in self.outside and m not in self.outside)
        self.outside -= {{n}}

    @eventually
    def leaves(self, n: Node) -> bool:
        return n in self.outside
"""

VERDICTS = {
    # Neither door stays open, so weak fairness of each alone promises nothing.
    'weakly_fair = ("left(n)", "right(m)")': "violated",
    'weakly_fair = ("left(n) or right(m)",)': "holds",
    # One node may leave again and again in place of the other.
    'weakly_fair = ("left or right",)': "violated",
    'weakly_fair = ("left(n) or right(m) or climb(n)",)': "holds",
    'weakly_fair = ("climb(n)",)': "violated",
    # Swinging is enough for this condition.
    'weakly_fair = ("swing or left or right",)': "violated",
    'weakly_fair = ("swing or left or right",); strongly_fair = ("left(n)",)': "violated",
    'weakly_fair = ("swing", "left or right"); strongly_fair = ("left(n)",)': "holds",
    'strongly_fair = ("left(n) or right(m)", "right(quickly)")': "holds",
}


def doors(load_spec, fairness):
    return load_spec(DOORS.format(fairness=fairness)).Doors


@pytest.mark.parametrize("engine", ["interpreter", pytest.param("native", marks=pytest.mark.slow)])
@pytest.mark.parametrize("fairness", VERDICTS)
def test_the_verdict(load_spec, fairness, engine):
    assert check(doors(load_spec, fairness), engine=engine).verdict == VERDICTS[fairness]


@pytest.mark.long
@pytest.mark.skipif(
    JAR not in os.environ, reason=f"set {JAR} to the path of tla2tools.jar to run TLC"
)
@pytest.mark.parametrize("fairness", VERDICTS)
def test_tlc_gives_the_same(load_spec, fairness):
    assert check_with_tlc(doors(load_spec, fairness)(), counted=False).verdict == VERDICTS[fairness]


def test_an_action_that_is_switched_on_counts(load_spec):
    cls = doors(load_spec, 'weakly_fair = ("climb(n)",)')
    assert check(cls(Scope(node=2, stairs=1)), engine="interpreter").verdict == "holds"


def test_unfair_takes_out_each_entry_with_the_action(load_spec):
    cls = doors(load_spec, 'weakly_fair = ("left(n) or right(m)",)')
    assert check(cls, engine="interpreter", unfair=("right",)).verdict == "violated"


@pytest.mark.parametrize(
    ("entries", "message"),
    [
        ('("left or rihgt",)', "`rihgt` names no action; did you mean `right`?"),
        (
            '("left | right",)',
            '`left | right` names no action; write "action", "action(parameter)" or "one_action '
            'or another"',
        ),
        ('(("left", "right"),)', 'with the comma, or ("one_action or another",)'),
        ('("left(n) or right",)', "`left(n) or right` names different parameters in its actions"),
        ('("left(n) or right(quickly)",)', "name parameters of the same types in each"),
        ('("left or right", "right or left")', "`right or left` is listed twice; remove one"),
        ('("left(n, n)",)', "`left(n, n)` names a parameter twice"),
    ],
)
def test_a_wrong_entry_is_refused(load_spec, entries, message):
    with pytest.raises(SpecError) as caught:
        check(doors(load_spec, f"weakly_fair = {entries}"), engine="interpreter")
    assert message in str(caught.value)
