"""An `@inline` helper is a part of the actions that call it, for the parser and for CPython."""

import pytest

from ionian import check
from ionian.model_check.explore.saved.spec_digest import spec_digest
from ionian.spec.language import SpecError

COUNTER = """
from ionian import *


class Number(Ordered, zero=True):
    pass


class Counter(Protocol):
    default_scope = Scope(number=3)
    count: Number
    steps: History[Number]

    def init(self) -> None:
        self.count = Number(0)
        self.steps = Number(0)

    @action
    def raise_to(self, new: Number) -> None:
        require(self.floor() < new)
        self.put(new)

    @inline
    def floor(self) -> Number:
        return self.count

    @inline
    def put(self, new: Number) -> None:
        self.count = new

    @action_property
    def grows(self, after: "Counter") -> bool:
        return self.floor() < after.floor()
"""
ADDS_HISTORY = """
class Own(Counter):
    @inline
    def put(self, new: Number) -> None:
        super().put(new)
        self.steps = new

    @invariant
    def is_recorded(self) -> bool:
        return self.steps == self.count
"""
OTHER_FLOOR = """
class Own(Counter):
    @inline
    def floor(self) -> Number:
        return max(super().floor(), Number(2))
"""


def test_moving_lines_into_a_helper_leaves_the_ir_as_it_was(load_spec):
    plain = COUNTER.replace("self.put(new)", "self.count = new")
    plain = plain.replace("self.floor()", "self.count").replace("after.floor()", "after.count")
    assert spec_digest(load_spec(COUNTER).Counter.ir) == spec_digest(load_spec(plain).Counter.ir)


def test_a_subclass_adds_history_to_each_call(load_spec):
    found = check(load_spec(COUNTER + ADDS_HISTORY).Own(), engine="interpreter", deadlock=False)
    assert (found.verdict, found.distinct_states) == ("holds", 4)


@pytest.mark.parametrize("engine", ["interpreter", pytest.param("native", marks=pytest.mark.slow)])
def test_a_variant_changes_a_result(load_spec, engine):
    spec = load_spec(COUNTER + OTHER_FLOOR.replace("(Counter)", "(Counter, variant=True)")).Own
    found = check(spec(), engine=engine, deadlock=False)
    assert (found.verdict, found.distinct_states) == ("holds", 2)


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (COUNTER + OTHER_FLOOR, "`floor` would replace the method of the base class; choose"),
        (
            COUNTER + ADDS_HISTORY.replace("self.steps = new", "self.count = Number(0)"),
            "`put` sets `count`, a variable of the base class",
        ),
        (
            COUNTER + ADDS_HISTORY.replace("self.steps = new", "require(new > 1)"),
            "`put` adds a guard",
        ),
        (
            COUNTER + ADDS_HISTORY.replace("super().put(new)", "pass"),
            "`put` would replace the method of the base class; begin with `super",
        ),
        (
            COUNTER + ADDS_HISTORY.replace("    @inline\n", ""),
            "to extend it, write `@inline` above your `put`",
        ),
        (COUNTER.replace("self.count = new", "self.put(new)"), "`put` calls itself"),
        (COUNTER.replace("self.put(new)", "self.floor()"), "the result of `floor` is not used"),
        (COUNTER.replace("self.floor() < new", "self.put(new)"), "`put` returns no value"),
    ],
    ids=range(8),
)
def test_a_misuse_is_refused_once(load_spec, text, message):
    with pytest.raises(SpecError) as refused:
        load_spec(text)
    assert str(refused.value).count(message) == 1
