"""Draws options from all that `Config` accepts, and not from the ranges that the proof assumes.

If the proof assumed `heartbeat_ticks >= 1` while `Config` accepted 0, runs within the proof's range
would never show that gap. So the draws include values at and just below each declared minimum.
`inputs_of_options` then names the drawn values as a pre-state expects them.
"""

from collections.abc import Callable, Iterable
from random import Random
from typing import Any

from ionian.impl.options import Option, options_of
from ionian.model_check.prove_code.paths.replay import Scalar
from ionian.model_check.prove_code.shapes.kinds import SHARE, FloatOption
from ionian.model_check.prove_code.values.ratios import RANK, rank_of
from ionian.model_check.prove_code.values.reals import INEXACT
from ionian.proofs.code.options import declared_shapes

type Settings = dict[str, Any]


def draw_options(
    random: Random, config: type, names: Iterable[str], accepts: Callable[[Settings], bool]
) -> Settings:
    """Values for some options. One keeps its default if the drawn value is not accepted."""
    drawn: Settings = {}
    for name in names:
        tried = drawn | {name: _draw(random, options_of(config)[name])}
        if accepts(tried):
            drawn = tried
    return drawn


def _draw(random: Random, option: Option) -> object:
    if type(option.default) is bool:
        return random.random() < 0.6  # a flag mostly adds code
    usual = random.choice([option.default, *option.tested])
    if option.is_share:
        return float(random.choice([usual, usual, 0, 0.9]))
    if type(option.default) is not int or (option.tested and random.random() < 0.6):
        return usual
    least = option.least or 0
    return random.choice([0, least - 1, least, least + 1, usual, usual + 1, 2 * usual + 3])


def inputs_of_options(config: type, values: Settings) -> dict[str, Scalar]:
    """The inputs with which a pre-state has these options."""
    inputs = {}
    shapes = declared_shapes(config)
    for name, value in values.items():
        if isinstance(shapes.get(name), FloatOption):
            inputs[f"config.{name}{INEXACT}"] = value
        elif shapes.get(name) is SHARE:
            inputs[f"{RANK}config.{name}"] = rank_of(value)
        else:
            inputs[f"config.{name}"] = value
    return {**inputs}
