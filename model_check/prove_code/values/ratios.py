"""A model of an option that is a float from 0 to below 1, such as the drift of a clock.

Most code only compares such a *ratio* with constants. So it is represented by an integer, its
*rank*: the number of floats from 0 to below it. Ranks have the same order as their floats, so
`drift < 0.5` is exactly `rank < rank_of(0.5)`, and Z3 needs no floating-point theory. For
arithmetic, a ratio becomes a real number (`reals.py`).
"""

import math
import numbers
import operator
import struct
from collections.abc import Callable
from typing import Any, cast

import z3

from ionian.model_check.prove_code.values.reals import DRIFT, give_arithmetic, quantity
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.terms import Symbolic, number

RANK = "rank of "
"""The prefix of these inputs' names. Ranks are huge, so a replay does not ask for small ones."""


def rank_of(value: float) -> int:
    """How many floats lie from 0 up to a value. Their bits have the same order as they do."""
    return int.from_bytes(struct.pack(">d", abs(value)))


def with_rank(rank: int) -> float:
    """The ratio with a given rank."""
    highest = rank_of(math.nextafter(1, 0))
    return float(struct.unpack(">d", min(rank, highest).to_bytes(8))[0])


def _comparison(compare: Callable[[float, float], bool]) -> Callable[[object, object], bool]:
    def method(self: object, other: object) -> bool:
        if type(other) is not int and type(other) is not float:
            raise Undecided("a symbolic float can be compared only with a plain number")
        if not 0 <= other < 1:
            return compare(0, other)
        return compare(cast("Ratio", self).rank, rank_of(other))

    return method


class Ratio(Symbolic):
    """A ratio that is known only by its rank. It may be a float, or the integer 0."""

    __slots__ = ("name", "rank")
    stands_for = numbers.Real
    __eq__, __ne__ = _comparison(operator.eq), _comparison(operator.ne)
    __lt__, __le__ = _comparison(operator.lt), _comparison(operator.le)
    __gt__, __ge__ = _comparison(operator.gt), _comparison(operator.ge)
    __hash__ = Symbolic.__hash__

    def __init__(self, rank: int, name: str) -> None:
        self.name = name
        self.rank = rank

    def __bool__(self) -> bool:
        return bool(self.rank)


def _as_quantity(ratio: Any) -> object:
    """A ratio as an operand of arithmetic.

    Only one ratio is the drift. In a formula, any other is an unknown number.
    """
    is_the_drift = ratio.name == now.path.timing.drift
    return quantity(DRIFT if is_the_drift else z3.Real(f"ratio {ratio.name}"))


give_arithmetic(Ratio, _as_quantity)


def share(name: str) -> float:
    """An arbitrary ratio."""
    rank = number(RANK + name)
    return cast("float", Ratio(rank, name)) if now.is_symbolic else with_rank(rank)
