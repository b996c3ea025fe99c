"""A variant leaves out actions and switches of its base class."""

import pytest

from ionian.model_check.checking.check import check
from ionian.spec.language import Scope, ScopeError

LAMP = '''from __future__ import annotations

from ionian.spec.language import *


class Lamp(Protocol):
    dimmer: Switch
    timer: Switch
    on: bool
    dimmed: bool
    timed: bool

    def init(self) -> None:
        self.on = False
        self.dimmed = False
        self.timed = False

    @action
    def toggle(self) -> None:
        self.on = not self.on
        if self.dimmer:
            self.dimmed = False

    @action
    def dim(self) -> None:
        require(self.dimmer)
        require(self.on, rule="dim only a lit lamp")
        self.dimmed = True

    @action
    def set_timer(self) -> None:
        require(self.timer)
        self.timed = True

    @action
    def unplug(self) -> None:
        require(self.on, rule="unplug only a lit lamp")
        self.on = False

    @invariant
    def dimmed_is_on(self) -> bool:
        return not self.dimmer or self.on or not self.dimmed

    @invariant
    def timer_is_off(self) -> bool:
        return self.timer or not self.timed


class Wired(Lamp, variant=True):
    dropped_actions = ("unplug",)


class Plain(Lamp, variant=True):
    dropped_switches = ("dimmer",)


class Plainer(Plain):
    """It inherits what its base class drops."""
'''


def names(parts):
    return [part.name for part in parts]


@pytest.mark.parametrize("engine", ["interpreter", "native"])
def test_no_engine_takes_a_dropped_action(load_spec, engine):
    module, scope = load_spec(LAMP), Scope(dimmer=1)
    assert check(module.Lamp(scope), engine=engine).property == "dimmed_is_on"
    assert check(module.Wired(scope), engine=engine).verdict == "holds"
    assert [rule for rule, _ in module.Wired.ir.rules] == ["dim-only-a-lit-lamp"]


def test_a_dropped_switch_takes_its_parts_along_and_other_switches_stay(load_spec):
    plain = load_spec(LAMP).Plainer
    assert names(plain.ir.actions) == ["toggle", "set_timer", "unplug"]
    assert names(plain.ir.variables) == ["on", "timed"]
    assert names(plain.ir.properties) == ["timer_is_off"]
    assert [rule for rule, _ in plain.ir.rules] == ["unplug-only-a-lit-lamp"]
    for engine in ("interpreter", "native"):
        scopes = (Scope(dimmer=0), Scope(timer=1))
        assert [check(plain(scope), engine=engine).distinct_states for scope in scopes] == [2, 4]
    with pytest.raises(ScopeError, match="Plainer does not cover `dimmer`; leave dimmer=1 out"):
        plain(Scope(dimmer=1))
