"""Times: readings of a clock, and durations. They are real numbers here, without rounding.

The proof that uses them must say what covers the rounding. So only times may be such numbers. Any
other integer that meets a float is not modelled: an index beyond 2^53 would be rounded.

A product with a ratio, such as `ticks * (1 + drift)`, would make every query nonlinear. So it is a
`Quantity`, which no query sees. Where it meets a time, one separate query compares it with the
duration that the proof needs, and the path gets a linear term with just that knowledge.

For example, the proof of leases needs a node to wait for some formula of `ticks` and `drift`. If
the code's own formula is at least as large for all their values, the path gets an unknown number
that is at least `Timing.needed`. That forgets the exact value, and assumes nothing false.
"""

import math
import numbers
import operator
from collections.abc import Callable
from fractions import Fraction
from functools import cache
from typing import Any, cast

import z3

from ionian.model_check.prove_code.values import terms
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import HIDES_OVERFLOW, Undecided
from ionian.model_check.prove_code.values.terms import Bool, Int, Symbolic, Term, ite, make

type Operator = Callable[[Any, Any], Any]
TICKS, DRIFT = z3.Real("the ticks"), z3.Real("the drift")
"""The variables of a Quantity: a duration of at least 1, and a ratio from 0 to below 1."""
USUAL_TICKS, USUAL_DRIFT = 2, 0.5
"""A replay prefers these values, with which floats are exact."""

_COMPARISONS = (operator.eq, operator.ne, operator.lt, operator.le, operator.gt, operator.ge)
_LARGEST_CONSTANT = 2**20
INEXACT = " (a float)"
"""The end of the name of an input that is not known to be a time. Nothing covers its rounding."""
_SECONDS = 10
_ONLY_TIMES = "use integers for anything but times"


class Real(Term):
    """A time. In Python, it is a float or an integer."""

    __slots__ = ()
    stands_for = numbers.Real
    sort = z3.RealSort()
    __hash__ = Symbolic.__hash__

    def __neg__(self) -> float:
        return 0 - cast("float", self)

    def __bool__(self) -> bool:
        return bool(cast("float", self) != 0)


class Quantity(Symbolic):
    """A formula about TICKS and DRIFT. Each is made once."""

    __slots__ = ("formula",)
    stands_for = numbers.Real
    __hash__ = Symbolic.__hash__

    def __init__(self, formula: z3.ArithRef) -> None:
        self.formula = formula


terms.KINDS.update({float: Real, Real: Real})
_quantities: dict[int, Quantity] = {}
_theorems: dict[int, tuple[z3.BoolRef, bool]] = {}


def quantity(formula: z3.ArithRef) -> Quantity:
    """The one object for a formula."""
    return _quantities.setdefault(formula.get_id(), Quantity(formula))


def always(claim: z3.BoolRef) -> bool:
    """Whether Z3 proves a claim for all TICKS and DRIFT."""
    if claim.get_id() not in _theorems:
        solver = z3.SolverFor("QF_NRA")
        solver.set("timeout", _SECONDS * 1000, "ctrl_c", False)
        solver.add(TICKS >= 1, DRIFT >= 0, DRIFT < 1, z3.Not(claim))
        _theorems[claim.get_id()] = claim, solver.check() == z3.unsat
    return _theorems[claim.get_id()][1]


class Timing:
    """Which of a path's inputs are TICKS and DRIFT. By default none is, so no integer is a time."""

    def __init__(self, ticks: object = None, needed: z3.ArithRef = TICKS, drift: str = "") -> None:
        """`ticks` is the input for TICKS. `needed` is a formula that is at least as large.

        `drift` is the name of the input for DRIFT.
        """
        self.drift = drift
        self._ticks = ticks
        self._needed = needed
        self.needed = cast("float", terms.variable(Real, "the needed duration"))
        """The term for that formula."""

    def formula_of(self, value: object) -> z3.ArithRef | None:
        """A value as a formula about TICKS and DRIFT. None if it depends on anything else."""
        if isinstance(value, Quantity):
            return value.formula
        if type(value) in (int, float):
            return z3.RealVal(Fraction(_constant(value)))
        if not isinstance(value, Int | Real) or not isinstance(self._ticks, Term):
            return None
        ticks = self._ticks.z
        if not z3.is_rational_value(_at(value.z, ticks, 0)):
            return None
        intercept = _at(value.z, ticks, 0)
        slope = z3.simplify(_at(value.z, ticks, 1) - _at(value.z, ticks, 0))
        is_linear = z3.is_true(z3.simplify(value.z == intercept + slope * ticks, arith_lhs=True))
        return z3.simplify(intercept + slope * TICKS) if is_linear else None

    def is_a_duration(self, number: object) -> bool:
        """Whether a symbolic integer is one of the durations."""
        return number is self._ticks or self.formula_of(number) is not None

    def as_time(self, value: object) -> float:
        """A term or a plain number, for a sum or a comparison with a time."""
        if isinstance(value, Quantity):
            return self._linear(value.formula)
        if type(value) is Real:
            return cast("float", value)
        if not isinstance(value, Term):
            return _constant(value)
        if not self.is_a_duration(value):
            raise Undecided("arithmetic with a float is not modelled", _ONLY_TIMES)
        return cast("float", make(Real, z3.ToReal, value))

    def with_float(self, operate: Operator, number: Term, plain: float, swap: bool) -> object:
        """An operation on a symbolic integer and a plain float."""
        own = 0 if math.isinf(plain) and operate in _COMPARISONS else self.as_time(number)
        return operate(plain, own) if swap else operate(own, plain)

    def demand_ticks(self) -> None:
        """Raises Undecided unless the ticks are at least 1, as `always` assumes."""
        if self._ticks is None or now.run.may_be(cast("int", self._ticks) < 1):
            advice = "compute it only after a test that the duration is above 0"
            raise Undecided("a product with a ratio needs a duration above 0", advice)

    def _linear(self, formula: z3.ArithRef) -> float:
        """A linear term for a formula, with only a bound that Z3 has proved of that formula."""
        self.demand_ticks()
        if always(formula == self._needed):
            return self.needed
        name = str(formula)  # Z3 shortens a long one
        value = cast("float", terms.variable(Real, formula.sexpr() if "..." in name else name))
        usual = _at(z3.substitute(formula, (DRIFT, z3.RealVal(USUAL_DRIFT))), TICKS, USUAL_TICKS)
        if z3.is_rational_value(usual):
            now.run.wish(lambda _: [value == float(usual.as_fraction())])
        now.run.approximate()
        for bound, term in ((self._needed, self.needed), (TICKS, self.as_time(self._ticks))):
            if always(formula >= bound):
                return ite(value < term, term, value)
            if always(formula <= bound) and (bound is TICKS or not always(formula <= TICKS)):
                return ite(value > term, term, value)
        return value


def _at(formula: z3.ArithRef, variable: z3.ArithRef, value: int) -> z3.ArithRef:
    """The value of a formula if a variable has the given value."""
    found = z3.substitute(formula, (variable, variable.sort().cast(value)))
    return z3.simplify(z3.ToReal(found) if found.is_int() else found)


def _constant(value: Any) -> float:
    if type(value) not in (int, float) or not abs(value) <= _LARGEST_CONSTANT:
        raise Undecided("a time may be combined only with times, and with numbers up to 2^20")
    return float(value)


def is_marked_inexact(term: z3.ExprRef) -> bool:
    """Whether a float may come from an input that is no time. It may then be infinite, or NaN."""
    return any(INEXACT in each.decl().name() for each in _cases_of(term))


def _is_inexact(term: z3.ExprRef) -> bool:
    """Whether a float is not known to be a time. A choice between constants is none."""
    cases = _cases_of(term)
    constants = [
        abs(z3.simplify(each).as_fraction()) for each in cases if z3.is_rational_value(each)
    ]
    is_huge = any(each > _LARGEST_CONSTANT for each in constants)
    return is_marked_inexact(term) or is_huge or len(constants) == len(cases)


def _cases_of(term: z3.ExprRef) -> list[z3.ExprRef]:
    """The values between which a nested if-then-else term chooses.

    Arithmetic on an inexact float gives a new input, so only a join can hide one.
    """
    if not z3.is_app_of(term, z3.Z3_OP_ITE):
        return [term]
    return [case for branch in term.children()[1:] for case in _cases_of(branch)]


def calculate(operate: Operator, left: object, right: object) -> object:
    """An operation of which one side is a Real or a Quantity."""
    if any(type(side) is Real and _is_inexact(side.z) for side in (left, right)):
        if operate is operator.truediv and (isinstance(right, Symbolic) or not right):
            raise Undecided("a float may be divided only by a constant other than 0")
        if now.path.catches_overflow and operate not in _COMPARISONS:  # it may be a huge integer
            raise Undecided(HIDES_OVERFLOW)
        now.run.approximate()
        return now.run.new(f"result{INEXACT}", bool if operate in _COMPARISONS else float)
    if any(type(side) is float and math.isinf(side) for side in (left, right)):
        if operate in (operator.mul, operator.truediv):
            raise Undecided("a product with infinity is not modelled")
        return operate(*[0.0 if isinstance(side, Symbolic) else side for side in (left, right)])
    timing = now.path.timing
    is_a_test = operate in _COMPARISONS
    if Quantity in (type(left), type(right)) and not is_a_test:
        a = timing.formula_of(left)
        b = timing.formula_of(right)
        if a is not None and b is not None:
            if operate is operator.truediv and not z3.substitute(b, (TICKS, DRIFT)).eq(b):
                timing.demand_ticks()
            if operate is operator.truediv and not always(b != 0):
                raise Undecided("this divisor may be 0")
            return quantity(operate(a, b))
    left = timing.as_time(left)
    right = timing.as_time(right)
    if operate is operator.truediv and (type(right) is not float or not right):
        raise Undecided("a time may be divided only by a constant other than 0")
    if operate is operator.mul and all(isinstance(side, Term) for side in (left, right)):
        raise Undecided("a time may be multiplied only by a constant")
    found = make(Bool if is_a_test else Real, operate, left, right)
    return _constant_time(found) if type(found) is int else found


@cache
def _constant_time(value: int) -> Real:
    """A result such as that of `t - t`. It stays a term, because it may be a float."""
    return Real(z3.ToReal(z3.IntVal(value)), False)


def _method(operate: Operator, swap: bool, convert: Callable[[object], object]) -> Operator:
    def method(self: object, other: object) -> object:
        if not isinstance(other, int | float | Bool | Int | Real | Quantity):
            return NotImplemented
        sides = convert(self), other
        return calculate(operate, *(sides[::-1] if swap else sides))

    return method


def give_arithmetic(cls: type, convert: Callable[[Any], object] = lambda value: value) -> None:
    """Define `+`, `-`, `*` and `/` for a class, whose objects `convert` turns into operands."""
    for name in ("add", "sub", "mul", "truediv"):
        setattr(cls, f"__{name}__", _method(getattr(operator, name), False, convert))
        setattr(cls, f"__r{name}__", _method(getattr(operator, name), True, convert))


for _cls in (Real, Quantity):
    give_arithmetic(_cls)
    for _relation in _COMPARISONS:
        setattr(_cls, f"__{_relation.__name__}__", _method(_relation, False, lambda value: value))
