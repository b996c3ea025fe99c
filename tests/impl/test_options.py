"""The values of an option are declared once, in a table or at its field."""

from dataclasses import dataclass, field
from enum import Enum
from random import Random
from typing import Literal

import pytest

from ionian.impl.options import draw_simulated, draw_tested, options_of
from ionian.impl.simulation.cluster import CONFIGS, with_fixed


class Mode(Enum):
    EAGER = 1
    LAZY = 2


@dataclass(frozen=True)
class Config:
    id: int
    flag: bool = False
    mode: Mode = Mode.EAGER
    order: Literal["fifo", "lifo"] = "fifo"
    size: int = 7
    same: int = field(default=7, metadata={"tested": (7,)})
    timeout: int = field(default=9, metadata={"tested": (2, 9), "simulated": (20,)})
    pause: int = field(default=1, metadata={"tested": (5,), "simulated": (), "below": "timeout"})
    lease: int = field(default=0, metadata={"tested": (3,), "feature": "leases"})


def values(draw):
    drawn = [draw(Random(seed), Config) for seed in range(40)]
    return {name: {each[name] for each in drawn} for name in drawn[0]}


def test_a_subclass_inherits_the_table_and_adds_its_own_metadata():
    @dataclass(frozen=True)
    class Own(CONFIGS["raft"]):
        max_inflight: int = 1000
        extra: int = field(default=1, metadata={"tested": (4,)})

    tested = {name: option.tested for name, option in options_of(Own).items()}
    assert tested["election_ticks"] == (2, 3, 5, 10)
    assert (tested["max_inflight"], tested["extra"]) == ((), (4,))


def test_the_type_or_the_declaration_gives_the_values():
    obvious = {"flag": {True, False}, "mode": {*Mode}, "order": {"fifo", "lifo"}, "same": {7}}
    assert values(draw_tested) == obvious | {"timeout": {2, 9}, "pause": {1, 5}}
    assert values(draw_simulated) == obvious | {"timeout": {20}}
    assert draw_tested(Random(0), Config, "leases") == {"lease": 3}
    assert [o.name for o in options_of(Config).values() if not o.is_varied] == ["size", "same"]


@pytest.mark.parametrize("protocol", CONFIGS)
def test_each_shipped_option_is_varied(protocol):
    assert all(option.is_varied for option in options_of(CONFIGS[protocol]).values())


@pytest.mark.parametrize(
    ("name", "text", "value"),
    [("flag", "True", True), ("mode", "lazy", Mode.LAZY), ("order", "1", "1"), ("size", "12", 12)],
)
def test_a_typed_value_has_the_type_of_its_option(name, text, value):
    assert options_of(Config)[name].parse(text) == value


@pytest.mark.parametrize(
    ("name", "text"),
    [("flag", "1"), ("mode", "x"), ("size", "1.5"), ("size", "true"), ("size", "")],
)
def test_any_other_value_is_refused(name, text):
    with pytest.raises(ValueError, match=f"{name} must be"):
        options_of(Config)[name].parse(text)


def test_a_drawn_value_yields_to_a_fixed_one():
    drawn = {"election_ticks": 3, "heartbeat_ticks": 1, "max_inflight": 2, "lax": True}
    assert with_fixed("raft", drawn, {"max_inflight": 1}) == drawn | {"max_inflight": 1}
    found = with_fixed("raft", drawn, {"heartbeat_ticks": 4})
    assert found == {"heartbeat_ticks": 4, "max_inflight": 2, "lax": True}
