"""Symbolic numbers, truth values and byte strings, and the connectives that do not fork.

`Int`, `Bool` and `Bytes` wrap Z3 expressions and overload Python's operators, so the code's
`index + 1 > commit` builds a formula. Both Python's and Z3's integers are unbounded, so this
arithmetic is exact. A result that simplifies to a constant becomes a plain value again.

Python's `and`, `or`, `not` and `if` need a plain bool, so they fork the path. Claims and models use
`all_of`, `any_of`, `not_`, `implies` and `ite` instead, which build one formula.

`Symbolic`, the base of all models, refuses each operator that a subclass does not define. Python's
defaults would be unsound: `==` would compare the wrappers, and each wrapper would count as true.
"""

import math
import operator
from collections.abc import Callable
from decimal import Decimal
from fractions import Fraction
from functools import cache
from typing import ClassVar, NoReturn, SupportsIndex, cast, overload

import z3

from ionian.model_check.prove_code.values import z3_c_api
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.z3_c_api import Build

LIMIT = z3.Int("2**63")
"""Represents 2**63, the bound on ids, in formulas.

A variable, because Z3 is slow with large constants. A proof holds for every large value.
"""
_MAX_CONCRETE = 16
_INDEX_NAME = "each index"
"""The engine's own variables are no identifiers, because an input has the name of its field."""
_INDEX = z3.Int(_INDEX_NAME)


class Symbolic:
    """The base of all models. What a model does not define is undecided, never an error."""

    __slots__ = ()
    stands_for: ClassVar[type] = object


def _refuse_attribute(self: Symbolic, name: str) -> NoReturn:
    if name.startswith("__"):  # Python and libraries probe for these
        raise AttributeError(name)
    raise Undecided(f"`.{name}` of a symbolic {self.stands_for.__name__} is not modelled")


_SIGNS = {
    "add": "+", "sub": "-", "mul": "*", "truediv": "/", "floordiv": "//", "mod": "%", "pow": "**",
    "lshift": "<<", "rshift": ">>", "and": "&", "or": "|", "xor": "^", "eq": "==", "ne": "!=",
    "lt": "<", "le": "<=", "gt": ">", "ge": ">=", "contains": "in", "getitem": "[]", "invert": "~",
}  # fmt: skip


def _refusal(name: str) -> Callable[..., NoReturn]:
    written = _SIGNS.get(name) or _SIGNS.get(name.removeprefix("r"), name)

    def refuse(self: Symbolic, *_: object) -> NoReturn:
        raise Undecided(f"`{written}` of a symbolic {self.stands_for.__name__} is not modelled")

    return refuse


_BINARY = "add sub mul truediv floordiv mod divmod pow lshift rshift and or xor".split()  # noqa: SIM905
_OTHERS = """eq ne lt le gt ge hash bool len iter reversed contains getitem setitem delitem neg pos
abs invert int float index round str repr format bytes call""".split()  # noqa: SIM905
for _name in [*_BINARY, *[f"r{name}" for name in _BINARY], *_OTHERS]:
    setattr(Symbolic, f"__{_name}__", _refusal(_name))
# Within the class, it would make the type checker accept any attribute of any model.
setattr(Symbolic, "__getattr__", _refuse_attribute)  # noqa: B010


class Opaque(Symbolic):
    """A value of which nothing is known. The code may only pass it on."""

    __slots__ = ()


class Text(Opaque):
    """A string with a symbolic value in it."""

    __slots__ = ("_is_filled",)
    stands_for = str

    def __init__(self, is_filled: bool = True) -> None:
        self._is_filled = is_filled

    def __bool__(self) -> bool:
        if not self._is_filled:
            raise Undecided("whether this string is empty is not modelled")
        return True

    def __add__(self, other: object) -> Text:
        if type(other) is not str and type(other) is not Text:
            raise Undecided("only a string can be added to a string")
        return Text.of(self, other)

    __radd__ = __add__

    @classmethod
    def of(cls, *parts: str | Text) -> Text:
        """Concatenate strings."""
        return cls(any(part._is_filled if isinstance(part, Text) else part for part in parts))


class Key:
    """Represents a term in Python's own sets and dicts, because `==` of terms gives a formula."""

    __slots__ = ("term",)

    def __init__(self, term: Term) -> None:
        self.term = term


class Term(Symbolic):
    """A term of Z3. Each is made once, so a path that runs again costs no call of Z3."""

    __slots__ = ("has_index", "key", "opposite", "z")
    sort: ClassVar[z3.SortRef] = z3.IntSort()

    def __init__(self, z: z3.ExprRef, has_index: bool) -> None:
        self.z = z
        self.has_index = has_index
        """Whether it mentions INDEX."""
        self.key = Key(self)
        self.opposite: bool | None = None


_made: dict[tuple[object, ...], object] = {}
_interned: dict[tuple[type, int], Term] = {}


def key_of(value: object) -> object:
    """A hashable key for a term. A plain value is its own key."""
    return value.key if isinstance(value, Term) else value


@cache
def _numeral(value: int) -> z3.ArithRef:
    if abs(value - 2**63) < 9:
        return LIMIT + (value - 2**63)
    return z3.IntVal(str(Decimal(value)))  # `str` of a long int raises a ValueError


def lift(value: object) -> z3.ExprRef:
    """Convert a term or a plain value to a Z3 expression."""
    if isinstance(value, Term):
        return value.z
    if type(value) is bool:
        return z3.BoolVal(value)
    if type(value) is int:
        return _numeral(value)
    if type(value) is float and math.isfinite(value):
        return z3.RealVal(Fraction(value))
    if type(value) is bytes and not value:
        return z3.IntVal(0)
    raise Undecided(f"a {type(value).__name__} is combined with a symbolic value")


@overload
def make(kind: type[Bool], build: Build, *parts: object) -> bool: ...
@overload
def make(kind: type[Int], build: Build, *parts: object) -> int: ...
@overload
def make(kind: type[Bytes], build: Build, *parts: object) -> bytes: ...
@overload
def make(kind: type[Term], build: Build, *parts: object) -> object: ...
def make(kind: type[Term], build: Build, *parts: object) -> object:
    """The term `build(*parts)`, or a plain value if it is constant."""
    key = (kind, build, *[p.key if isinstance(p, Term) else p for p in parts])
    found = _made.get(key)
    if found is None:
        found = _simplified(kind, z3_c_api.built(build, *map(lift, parts)), parts)
        if type(found) is int and kind is KINDS.get(float) and build in (z3.If, _instance):
            found = float(found)  # Z3 writes 1.0 as 1
        _made[key] = found
    return found


def _simplified(kind: type[Term], built: z3.ExprRef, parts: tuple[object, ...]) -> object:
    z = z3_c_api.simplified(built, kind is Bool)
    if isinstance(z, int):
        return b"" if kind is Bytes else z
    found = _interned.get((kind, z.get_id()))
    if found is not None:
        return found
    has_index = any(isinstance(p, Term) and p.has_index for p in parts)
    has_index = has_index and not _instance(z, lift(0)).eq(z)
    found = _interned[kind, z.get_id()] = kind(z, has_index)
    return found


@overload
def variable(kind: type[Bool], name: str) -> bool: ...
@overload
def variable(kind: type[Int], name: str) -> int: ...
@overload
def variable(kind: type[Bytes], name: str) -> bytes: ...
@overload
def variable(kind: type[Term], name: str) -> object: ...
def variable(kind: type[Term], name: str) -> object:
    """The variable with this name."""
    found = _made.get((kind, name))
    if found is None:
        z = z3.Const(name, kind.sort)
        found = _made[kind, name] = _interned[kind, z.get_id()] = kind(z, name == _INDEX_NAME)
    return found


def declared(name: str, kind: type[Term] = Term) -> Build:
    """The function of Z3 with this name, from integers to integers, or to terms of a kind."""
    found = _made.get((Term, name))
    if found is None:
        function = z3.Function(name, z3.IntSort(), kind.sort)
        found = _made[Term, name] = lambda index: function(index)  # noqa: PLW0108  # hashes fast
    return cast("Build", found)


def _instance(formula: z3.ExprRef, index: z3.ExprRef) -> z3.ExprRef:
    return z3_c_api.substituted(formula, _INDEX, index)


def at[T](value: T, index: int) -> T:
    """A term with an index in place of INDEX."""
    if isinstance(value, Term) and value.has_index:
        return cast("T", make(type(value), _instance, value, index))
    return value


def _as_number(value: object) -> object:
    """An integer as it is, and a truth value as 0 or 1. None for a value that is no number."""
    kind = type(value)
    if kind is Bool:
        return ite(cast("bool", value), 1, 0)
    if kind is bool:
        return 1 if value else 0
    if kind is int or kind is Int:
        return value
    if isinstance(value, int | float | complex):
        raise Undecided(f"arithmetic with a {kind.__name__} is not modelled")
    return None


def _operator[T](
    build: Build, result: type[T], swap: bool = False
) -> Callable[[Numeric, object], T]:
    """A special method such as `__add__`, with a cache. `swap` exchanges its operands."""
    results: dict[tuple[object, object], T] = {}

    def method(self: Numeric, other: object) -> T:
        key = self.key, other.key if type(other) is Int else other if type(other) is int else None
        found = results.get(key)
        if found is None:
            if type(other) is float:
                return cast("T", now.path.timing.with_float(build, self, other, swap))
            left = _as_number(self)
            right = _as_number(other)
            if right is None:
                return cast("T", NotImplemented)
            parts = (right, left) if swap else (left, right)
            found = cast("T", make(KINDS[result], build, *parts))
            if key[1] is not None:
                results[key] = found
        return found

    return method


class Numeric(Term):
    """What Int and Bool share. As in Python, a truth value counts as 0 or 1."""

    __slots__ = ()
    __add__ = __radd__ = _operator(operator.add, int)
    __mul__ = __rmul__ = _operator(operator.mul, int)
    __sub__ = _operator(operator.sub, int)
    __rsub__ = _operator(operator.sub, int, swap=True)
    __eq__ = _operator(operator.eq, bool)
    __ne__ = _operator(operator.ne, bool)
    __lt__ = _operator(operator.lt, bool)
    __le__ = _operator(operator.le, bool)
    __gt__ = _operator(operator.gt, bool)
    __ge__ = _operator(operator.ge, bool)

    def __truediv__(self, divisor: object) -> float:
        if not now.path.timing.is_a_duration(self):
            raise Undecided("`/` of a symbolic int is not modelled", "write `//`, or multiply")
        return now.path.timing.as_time(self) / cast("float", divisor)

    def __neg__(self) -> int:
        return 0 - self

    def __abs__(self) -> int:
        return greatest(self + 0, -self)

    def __floordiv__(self, divisor: object) -> int:
        if type(divisor) is not int or divisor <= 0:
            raise Undecided("only a division by a positive constant is modelled")
        return make(Int, operator.truediv, _as_number(self), divisor)  # Z3 rounds down

    def __mod__(self, divisor: int) -> int:
        return self - self // divisor * divisor

    def __lshift__(self, bits: SupportsIndex) -> int:
        return self * (1 << operator.index(bits))

    def __rlshift__(self, number: int) -> int:
        return number << operator.index(self)

    def __rshift__(self, bits: SupportsIndex) -> int:
        return self // (1 << operator.index(bits))

    def __pow__(self, exponent: SupportsIndex) -> int:
        times = operator.index(exponent)
        if not 0 <= times < _MAX_CONCRETE:
            raise _too_large()
        return math.prod([cast("int", self)] * times)

    def __rpow__(self, base: int) -> int:
        return cast("int", base ** operator.index(self))

    def __index__(self) -> int:
        """Python needs a plain integer here. Fork on each small value, and refuse all others."""
        for value in range(_MAX_CONCRETE):
            if self == value:
                return value
        raise _too_large()

    def __hash__(self) -> int:
        return hash(self.__index__())


def _too_large() -> Undecided:
    highest = _MAX_CONCRETE - 1
    reason = f"a power, a shift, a key or a repetition is modelled only from 0 to {highest}"
    return Undecided(reason, "limit that number, as in `2 ** min(max(n, 0), 6)`")


class Int(Numeric):
    """An integer of any size."""

    __slots__ = ()
    stands_for = int

    def __bool__(self) -> bool:
        return bool(self != 0)

    def bit_length(self) -> int:
        """An arbitrary natural number, which over-approximates the real result."""
        bits = number("bits")
        now.run.approximate()
        return bits


def _between_truths(connect: Callable[[Bool, Bool | bool], bool]) -> Callable[[Bool, object], bool]:
    def method(self: Bool, other: object) -> bool:
        if type(other) is Bool or type(other) is bool:
            return connect(self, other)
        if isinstance(other, int | Int):
            raise Undecided("the bits of a symbolic number are not modelled")
        return cast("bool", NotImplemented)

    return method


class Bool(Numeric):
    """A symbolic truth value. Converting it to `bool` forks the path."""

    __slots__ = ()
    stands_for = bool
    sort = z3.BoolSort()
    __and__ = __rand__ = _between_truths(lambda a, b: all_of(a, b))  # noqa: PLW0108  # defined below
    __or__ = __ror__ = _between_truths(lambda a, b: any_of(a, b))  # noqa: PLW0108  # likewise
    __xor__ = __rxor__ = _between_truths(operator.ne)

    def __bool__(self) -> bool:
        return now.run.decide(self)


def _bytes_operator(build: Callable[..., bool]) -> Callable[[Bytes, object], bool]:
    def method(self: Bytes, other: object) -> bool:
        if type(other) is not bytes and type(other) is not Bytes:
            return cast("bool", NotImplemented)
        if type(other) is bytes and other:
            return now.path.summaries.compare(build, cast("bytes", self), other)
        return make(Bool, build, self, other)

    return method


class Bytes(Term):
    """A byte string, known only by its rank among all strings. The empty one has rank 0."""

    __slots__ = ()
    stands_for = bytes
    __eq__ = _bytes_operator(operator.eq)
    __ne__ = _bytes_operator(operator.ne)
    __lt__ = _bytes_operator(operator.lt)
    __le__ = _bytes_operator(operator.le)
    __gt__ = _bytes_operator(operator.gt)
    __ge__ = _bytes_operator(operator.ge)
    __hash__ = Symbolic.__hash__

    def __bool__(self) -> bool:
        return bool(self != b"")

    def __add__(self, other: bytes) -> bytes:
        return now.path.summaries.concatenate(cast("bytes", self), other)

    def startswith(self, prefix: object) -> bool:
        """Only the prefixes that the summaries know are modelled."""
        return now.path.summaries.starts_with(cast("bytes", self), prefix)


KINDS: dict[type, type[Term]] = {int: Int, bool: Bool, bytes: Bytes}
KINDS |= {kind: kind for kind in KINDS.values()}
"""The class of terms for each class of values."""
INDEX = variable(Int, _INDEX_NAME)
"""The variable of a statement about all indexes, and of a search."""


def fits_a_term(value: object) -> bool:
    """Whether a value is a term, or a plain value that a term can have."""
    if type(value) is float:
        return math.isfinite(value)
    return type(value) in KINDS and not (type(value) is bytes and value)


def is_symbolic(value: object) -> bool:
    """Whether a value is a model."""
    return isinstance(value, Symbolic)


def is_formula(value: object) -> bool:
    """Whether a truth value is symbolic."""
    return type(value) is Bool


def not_(a: object) -> bool:
    """Negation, without a fork. The same holds for the functions below."""
    if type(a) is not Bool:
        return not a
    if a.opposite is None:
        a.opposite = make(Bool, z3.Not, a)
    return a.opposite


def _connective(build: Build, decisive: bool) -> Callable[..., bool]:
    """Make `all_of` or `any_of`. One plain operand with the `decisive` value decides the result.

    Most of a proof's time is spent here, so it has its own table.
    """
    results: dict[tuple[object, ...], bool] = {}

    def connect(*parts: object) -> object:
        keys = []
        last: object = not decisive
        for part in parts:
            if type(part) is Bool:
                keys.append(part.key)
                last = part
            elif bool(part) is decisive:
                return decisive
        if len(keys) < 2:
            return last
        key = tuple(keys)
        found = results.get(key)
        if found is None:
            found = results[key] = make(Bool, build, *[p for p in parts if type(p) is Bool])
        return found

    return cast("Callable[..., bool]", connect)


all_of: Callable[..., bool] = _connective(z3.And, decisive=False)
"""`and` of any number of truth values, as one formula and so without a fork."""
any_of: Callable[..., bool] = _connective(z3.Or, decisive=True)
"""`or` of any number of truth values, as one formula and so without a fork."""


def implies(premise: bool, *conclusions: bool) -> bool:
    """If the premise holds, so do all conclusions."""
    conclusion = conclusions[0] if len(conclusions) == 1 else all_of(*conclusions)
    return conclusion if premise is True else any_of(not_(premise), conclusion)


def ite[T](condition: object, a: T, b: T) -> T:
    """`a if condition else b`, for numbers, truth values or byte strings."""
    if a is b:
        return a
    if type(condition) is not Bool:
        return a if condition else b
    kind = KINDS.get(type(a))
    if kind is None or kind is not KINDS.get(type(b)):
        if {type(a), type(b)} == {int, KINDS.get(float)}:  # a time may be an integer
            return cast("T", make(KINDS[float], z3.If, condition, *map(_as_float, (a, b))))
        raise Undecided(
            f"a choice between {type(a).__name__} and {type(b).__name__} is not modelled"
        )
    return cast("T", make(kind, z3.If, condition, a, b))


def _as_float(value: object) -> object:
    return float(value) if type(value) is int else value


def least(a: int, b: int) -> int:
    """`min(a, b)`, without a fork."""
    return ite(b < a, b, a)


def greatest(a: int, b: int) -> int:
    """`max(a, b)`, without a fork."""
    return ite(b > a, b, a)


def number(name: str, low: int = 0, high: int | None = None) -> int:
    """An arbitrary integer within bounds."""
    if high is not None and high < low:
        raise Undecided(f"there is no value for {name}")  # to assume one would prove anything
    value = now.run.new(name, int, low)
    now.run.define(all_of(low <= value, high is None or value <= high))
    return value


def ids_are_below(bound: int) -> bool:
    """That LIMIT is at most a larger constant. Z3 does not know its value."""
    return make(Bool, operator.le, 2**63, bound)


def flag(name: str) -> bool:
    """An arbitrary truth value."""
    return now.run.new(name, bool)
