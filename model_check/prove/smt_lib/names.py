"""Gives the encoding's constants the names that they have in the spec, as legal SMT-LIB symbols.

The encoding numbers its constants, as in `term!4`. If that is the term of the `x` in
`for x in self.leaders`, it becomes `x.term`. A value without a name in the spec is called by its
expression, such as `|current_term[n] + 1|`.
"""

import itertools
import re
from collections.abc import Container, Hashable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass

import z3

from ionian.model_check.prove.encoding.labels import NameListener
from ionian.model_check.prove.encoding.sorts import subterms
from ionian.model_check.prove.encoding.values import Optional, Record, Scalar

_NUMBER = re.compile(r"!(\d+)$")
_SIMPLE = re.compile(r"[A-Za-z_][\w.=/+-]*", re.ASCII)
_MAX_CHARACTERS = 64
"""A longer expression would be no help as a name."""

_KEYWORDS = """
    _ as choice exists forall lambda let match par assert echo exit include pop push reset simplify
    BINARY DECIMAL HEXADECIMAL NUMERAL STRING
    and distinct equals equiv false if iff implies ite not or true xor
    abs div div_total divisible iand is_int mod mod_total piand rem to_int to_real
    arccos arccot arccsc arcsec arcsin arctan cos cot csc exp pi sec sin sqrt tan
    bag char concat const eqrange extract fp is pto repeat select sep store tuple update wand
    rotate_left rotate_right sign_extend zero_extend to_fp int2bv int_to_bv sbv_to_int ubv_to_int
    RNA RNE RTN RTP RTZ NaN
    Array Bag BitVec Bool FiniteField FiniteSet Float16 Float32 Float64 Float128 FloatingPoint Int
    List Nullable Proof Real RegEx RegLan Relation RoundingMode Seq Set String StringSequence Table
    Tuple Unicode UnitTuple Complex bool bv
"""
_THEORIES = "bag|char|dt|ff|fp|int|nullable|re|real|rel|sep|seq|set|str|table|tuple"
_RESERVED = re.compile(
    rf"({'|'.join(_KEYWORDS.split())}|bv\w+|round(Nearest|Toward)\w+)$|({_THEORIES})(?=\.)"
)
"""The names that SMT-LIB, cvc5 or Z3 defines. Quoting would not make them another symbol."""


@dataclass(frozen=True)
class Reference:
    """Within a name: the name of another constant, which may differ from query to query."""

    constant: str


type Name = tuple[str | Reference, ...]


class SpecNames(NameListener):
    """Collects the names of constants.

    Each lemma, action and obligation numbers its constants by itself, so each has its own table.
    """

    def __init__(self) -> None:
        self._tables: dict[Hashable, dict[str, Name]] = {}
        self._current = self.table_of(None)

    def table_of(self, owner: Hashable) -> dict[str, Name]:
        """The names of the constants that were made `within` an owner; for None, outside all."""
        return self._tables.setdefault(owner, {})

    @contextmanager
    def within(self, owner: Hashable) -> Iterator[None]:
        """Put the constants that the body makes into the table of an owner."""
        outer = self._current
        self._current = self.table_of(owner)
        try:
            yield
        finally:
            self._current = outer

    def bound(self, name: str, constants: Sequence[z3.ExprRef], value: object = None) -> None:
        """Name each constant after its field of the value."""
        name = without_marks(name)
        fields = {term.get_id(): path for path, term in _fields_of(name, value)}
        for constant in constants:
            self._current[constant.decl().name()] = (fields.get(constant.get_id(), name),)

    def defined(self, constant: z3.ExprRef, kind: str, key: z3.ExprRef) -> None:
        """Name a constant after its expression."""
        name: Name
        match kind:
            case "the":
                name = _related_value(key)
            case "next":
                name = (*_expression(key), " + 1")
            case "before":
                name = (*_expression(key), " - 1")
            case _:
                name = (f"selected_{constant.sort().name()}",)
        self._current[constant.decl().name()] = name


def _fields_of(name: str, value: object) -> Iterator[tuple[str, z3.ExprRef]]:
    match value:
        case Scalar(term=term):
            yield name, term
        case Optional(value=content):
            yield from _fields_of(name, content)
        case Record(fields=fields):
            for field, content in fields.items():
                yield from _fields_of(f"{name}.{field}", content)


def _expression(term: z3.ExprRef) -> Name:
    if not z3.is_app(term) or term.decl().kind() == z3.Z3_OP_ITE:
        return ("...",)
    if term.num_args() == 0:
        return (Reference(term.decl().name()),)
    return _indexed(term.decl().name(), term.children())


def _indexed(name: str, keys: Sequence[z3.ExprRef]) -> Name:
    """Such as `log.last[n]`, or `m.term` for the field of a record that has a sort of its own."""
    whole: Name = (Reference(name),)
    record, dot, field = name.partition(".")
    if keys and dot and keys[0].sort().name() == record:
        whole = (*_expression(keys[0]), f".{field}")
        keys = keys[1:]
    parts = [part for key in keys for part in (", ", *_expression(key))]
    return (*whole, "[", *parts[1:], "]") if parts else whole


def _related_value(test: z3.ExprRef) -> Name:
    """The name of the value for which a test is true. The test has a probe in its place."""
    for part in subterms([test]):
        if not z3.is_app(part) or part.decl().kind() != z3.Z3_OP_UNINTERPRETED:
            continue
        arguments = part.children()
        if arguments and arguments[-1].eq(_probe_of(arguments[-1].sort())):
            name = _indexed(part.decl().name(), arguments[:-1])
            # An assignment or a conditional expression chooses between this value and others.
            return name if part.eq(test) else (*name, " by cases")
    return ("value",)


def _probe_of(sort: z3.SortRef) -> z3.ExprRef:
    return z3.Const(f"probe_{sort.name()}", sort)


def number_of(constant: str) -> int | None:
    """The number that the encoding has given a constant. None for a variable of the spec."""
    found = _NUMBER.search(constant)
    return int(found[1]) if found else None


def without_marks(name: str) -> str:
    """A name without the `!` and the number by which the encoding keeps it distinct."""
    return _NUMBER.sub("", name).rstrip("!").replace("!", "_")


def wanted_name(constant: str, table: Mapping[str, Name], known: Mapping[str, str]) -> str:
    """What to call a constant, given the names of those before it."""

    def text_of(part: str | Reference) -> str:
        if isinstance(part, str):
            return part
        return known.get(part.constant) or wanted_name(part.constant, table, known)

    if constant not in table:
        return without_marks(constant)
    name = "".join(map(text_of, table[constant]))
    return name if len(name) <= _MAX_CHARACTERS else f"{name[:_MAX_CHARACTERS]}..."


def unused(name: str, taken: Container[str]) -> str:
    """A legal name that is not taken: the given one if possible, or else one with a number."""
    name = re.sub(r"[|\\\x00-\x1f]|^[.@]|^$", "_", name)
    if reserved := _RESERVED.match(name):
        name = f"{reserved[0]}_{name[reserved.end() :]}"
    # `x_2.term` says better than `x.term_2` that there is a second x.
    first = re.match(r"\w*", name)
    end = first.end() if first and "[" not in name else len(name)
    numbered = (f"{name[:end]}_{number}{name[end:]}" for number in itertools.count(2))
    return next(each for each in itertools.chain([name], numbered) if each not in taken)


def quoted(name: str) -> str:
    """A name as a script writes it."""
    return name if _SIMPLE.fullmatch(name) else f"|{name}|"
