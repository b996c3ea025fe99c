"""Symbolic values of variables, fields and expressions in the unbounded encoding.

A value is a tree with Z3 terms at its leaves. A function may only lead downwards in the order of
sorts. Any other value is *related*: a relation describes it, which holds for exactly one element.
It gets a name only if a step needs one.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass

import z3

from ionian.language.types import (
    BoolType,
    EnumType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    SortType,
    Type,
    WindowType,
)
from ionian.model_check.prove.encoding.sorts import (
    FALSE,
    TRUE,
    Universe,
    fold_and,
    fold_if,
    fold_not,
    forall,
    is_interned,
    le,
    lt,
    same,
    subterms,
)
from ionian.model_check.prove.encoding.terms import Function, is_false, is_true, sort_of
from ionian.spec.language import SpecError


@dataclass(frozen=True)
class Scalar:
    """The term of a truth value, an interned record, or an element of a sort or enumeration."""

    type: Type
    term: z3.ExprRef


@dataclass(frozen=True)
class Related:
    """The one element for which `holds` is true. It exists wherever `exists` is true.

    `above` says which elements of an ordered sort are below it, so that a comparison needs no name.
    """

    type: Type
    sort: z3.SortRef
    holds: Callable[[z3.ExprRef], z3.BoolRef]
    above: Callable[[z3.ExprRef], z3.BoolRef]
    exists: z3.BoolRef = TRUE


@dataclass(frozen=True)
class Optional:
    """None, or a value."""

    type: OptionType
    none: z3.BoolRef
    value: Value


@dataclass(frozen=True)
class Record:
    """A record by its fields."""

    type: RecordType
    fields: dict[str, Value]


type Shape = tuple[bool | int, ...]
"""The finite parts of a type, in order: whether an option is None, truth values, members of
enumerations.
"""


@dataclass(frozen=True)
class Members:
    """A set as a characteristic relation.

    Each shape of an element has one relation, over the element's columns.
    """

    type: SetType
    has: Callable[[Shape, tuple[z3.ExprRef, ...]], z3.BoolRef]


@dataclass(frozen=True)
class Entries:
    """A sequence or window: the positions after+1..last, and the entry at each."""

    type: SeqType | WindowType
    after: z3.ExprRef
    last: z3.ExprRef
    at: Callable[[z3.ExprRef], Value]

    def has(self, position: z3.ExprRef) -> z3.BoolRef:
        """Whether there is an entry at a position."""
        return fold_and([lt(self.after, position), le(position, self.last)])


type Value = Scalar | Related | Optional | Record | Members | Entries


def shapes(type_: Type) -> list[tuple[Shape, tuple[SortType, ...]]]:
    """The shapes of a set's elements, each with the sorts of its columns.

    An interned record is one column.
    """
    match type_:
        case SortType():
            return [((), (type_,))]
        case BoolType():
            return [((False,), ()), ((True,), ())]
        case EnumType(members=members):
            return [((i,), ()) for i in range(len(members))]
        case OptionType(of=of):
            return [((True,), ()), *(((False, *shape), columns) for shape, columns in shapes(of))]
        case RecordType(fields=fields):
            found: list[tuple[Shape, tuple[SortType, ...]]] = [((), ())]
            for _, field in fields:
                found = [((*a, *c), (*b, *d)) for a, b in found for c, d in shapes(field)]
            return found
        case _:
            raise SpecError(
                f"`prove` cannot translate a {type_} within a set; make it a field of a record, "
                "without an Option"
            )


def rebuild(
    universe: Universe, type_: Type, shape: Sequence[bool | int], columns: Sequence[z3.ExprRef]
) -> Value:
    """The value with this shape and these columns: the inverse of flattening."""
    return (
        Scalar(type_, columns[0])
        if is_interned(type_)
        else _rebuild(universe, type_, list(shape), list(columns))
    )


def _rebuild(
    universe: Universe, type_: Type, finite: list[bool | int], columns: list[z3.ExprRef]
) -> Value:
    match type_:
        case SortType():
            return Scalar(type_, columns.pop(0))
        case BoolType():
            return Scalar(type_, z3.BoolVal(bool(finite.pop(0))))
        case EnumType():
            return Scalar(type_, universe.member(type_, int(finite.pop(0))))
        case OptionType(of=of):
            if finite.pop(0):
                return Optional(type_, TRUE, anything(universe, of))
            return Optional(type_, FALSE, _rebuild(universe, of, finite, columns))
        case RecordType(fields=fields):
            return Record(
                type_, {name: _rebuild(universe, field, finite, columns) for name, field in fields}
            )
        case _:
            raise AssertionError(type_)


def anything(universe: Universe, type_: Type) -> Value:
    """An arbitrary value of a type, for places where any will do, such as the content of None.

    It is None or empty if it can be.
    """
    match type_:
        case OptionType(of=of):
            return Optional(type_, TRUE, anything(universe, of))
        case RecordType(fields=fields) if not is_interned(type_):
            return Record(type_, {name: anything(universe, field) for name, field in fields})
        case SetType():
            return Members(type_, lambda _, __: FALSE)
        case SeqType(index=index, of=of) | WindowType(index=index, of=of):
            return Entries(
                type_, universe.zero(index), universe.zero(index), lambda _: anything(universe, of)
            )
        case _:
            return Scalar(type_, z3.Const(f"any_{type_}", universe.sort(type_)))


def related(value: Scalar | Related) -> Related:
    """A term as the relation that holds of it alone."""
    if isinstance(value, Related):
        return value
    term = value.term
    return Related(value.type, sort_of(term), lambda x: same(x, term), lambda x: lt(x, term))


def choose(condition: z3.BoolRef, then: Value, otherwise: Value) -> Value:
    """`then` if the condition holds, else `otherwise`."""
    if is_true(condition):
        return then
    if is_false(condition):
        return otherwise
    match then, otherwise:
        case Scalar(type=type_, term=a), Scalar(term=b):
            return Scalar(type_, fold_if(condition, a, b))
        case ((Scalar() | Related()), (Scalar() | Related())):
            a, b = related(then), related(otherwise)
            return Related(
                a.type,
                a.sort,
                lambda x: fold_if(condition, a.holds(x), b.holds(x)),
                lambda x: fold_if(condition, a.above(x), b.above(x)),
                fold_if(condition, a.exists, b.exists),
            )
        case Optional(type=type_), Optional():
            return Optional(
                type_,
                fold_if(condition, then.none, otherwise.none),
                choose(condition, then.value, otherwise.value),
            )
        case Record(type=type_), Record():
            return Record(
                type_,
                {
                    name: choose(condition, then.fields[name], otherwise.fields[name])
                    for name in then.fields
                },
            )
        case Members(type=type_), Members():
            return Members(
                type_,
                lambda shape, columns: fold_if(
                    condition, then.has(shape, columns), otherwise.has(shape, columns)
                ),
            )
        case Entries(type=type_), Entries():
            return Entries(
                type_,
                fold_if(condition, then.after, otherwise.after),
                fold_if(condition, then.last, otherwise.last),
                lambda i: choose(condition, then.at(i), otherwise.at(i)),
            )
    raise AssertionError((then, otherwise))


def replace(value: Value, old: z3.ExprRef, new: z3.ExprRef) -> Value:
    """The value with one term in place of another."""
    if old.eq(new):
        return value

    def put(term: z3.ExprRef) -> z3.ExprRef:
        return z3.substitute(term, (old, new))

    def outside(term: z3.ExprRef) -> z3.ExprRef:
        """A term that the reader of the value gives. The replacement must not change it."""
        assert not mentions(term, old)
        return term

    match value:
        case Scalar(type=type_, term=term):
            return Scalar(type_, put(term))
        case Related(type=type_, sort=sort, holds=holds, above=above, exists=exists):
            return Related(
                type_,
                sort,
                lambda x: put(holds(outside(x))),
                lambda x: put(above(outside(x))),
                put(exists),
            )
        case Optional(type=type_, none=none, value=inner):
            return Optional(type_, put(none), replace(inner, old, new))
        case Record(type=type_, fields=fields):
            return Record(type_, {name: replace(field, old, new) for name, field in fields.items()})
        case Members(type=type_, has=has):
            return Members(
                type_, lambda shape, columns: put(has(shape, tuple(map(outside, columns))))
            )
        case Entries(type=type_, after=after, last=last, at=at):
            return Entries(
                type_, put(after), put(last), lambda i: replace(at(outside(i)), old, new)
            )
    raise AssertionError(value)


def mentions(term: z3.ExprRef, constant: z3.ExprRef) -> bool:
    """Whether a constant occurs in a term."""
    return any(item.eq(constant) for item in subterms([term]))


type Presence = Callable[[tuple[z3.ExprRef, ...]], z3.BoolRef]
"""The keys at which there is a value."""


def _always(keys: tuple[z3.ExprRef, ...]) -> z3.BoolRef:
    return TRUE


class Signature:
    """The functions and relations for a protocol's variables and its interned records' fields.

    `axioms` has the facts that follow from the types in every state: related values are unique, and
    a window's last position is not before its first. The existence of these values is assumed only
    if a step or a goal names one.
    """

    def __init__(self, universe: Universe) -> None:
        self.universe = universe
        self.axioms: list[z3.BoolRef] = []
        self.totality: dict[str, z3.BoolRef] = {}
        self._declared: dict[str, z3.FuncDeclRef] = {}

    def _assume(self, axiom: z3.BoolRef, says: str) -> None:
        self.axioms.append(self.universe.described(axiom, says))

    def _declare(
        self, name: str, keys: tuple[z3.SortRef, ...], result: z3.SortRef
    ) -> z3.FuncDeclRef:
        if name in self._declared:
            return self._declared[name]
        is_taken = name in (
            f"{result.name()}_0",
            f"any_{result.name()}",
            f"probe_{result.name()}",
            *(f"le_{key.name()}" for key in keys),
        )
        self._declared[name] = Function(f"{name}!" if is_taken else name, *keys, result)
        return self._declared[name]

    def value(
        self,
        name: str,
        type_: Type,
        keys: tuple[z3.ExprRef, ...],
        heights: tuple[int, ...],
        exists: Presence = _always,
    ) -> Value:
        """The value of a variable or field at its keys, where it exists.

        `heights` are the keys' positions in the order of sorts.
        """
        universe, sorts = self.universe, tuple(map(sort_of, keys))
        match type_:
            case SortType() if keys and universe.height(type_) >= min(heights):
                relation = self._relation(name, sorts, type_)
                if name not in self.totality:
                    self._exists(name, type_, keys, exists)
                above = self._declared.get(f"{name}.above", relation)
                return Related(
                    type_,
                    universe.sort(type_),
                    lambda x: relation(*keys, x),
                    lambda x: above(*keys, x),
                    exists(keys),
                )
            case OptionType(of=of):
                none = self._declare(f"{name}.none", sorts, z3.BoolSort())
                content = self.value(
                    f"{name}.value",
                    of,
                    keys,
                    heights,
                    lambda k: fold_and([exists(k), fold_not(none(*k))]),
                )
                return Optional(type_, none(*keys), content)
            case RecordType(fields=fields) if not is_interned(type_):
                return Record(
                    type_,
                    {n: self.value(f"{name}.{n}", t, keys, heights, exists) for n, t in fields},
                )
            case SetType():
                return Members(
                    type_, lambda shape, columns: self._member(name, keys, shape, columns)
                )
            case SeqType(index=index, of=of) | WindowType(index=index, of=of):
                return self._entries(name, type_, index, of, keys, heights)
        return Scalar(type_, self._declare(name, sorts, universe.sort(type_))(*keys))

    def _relation(
        self, name: str, sorts: tuple[z3.SortRef, ...], type_: SortType
    ) -> z3.FuncDeclRef:
        """The relation for a value that no function represents.

        An ordered sort has a second relation for the elements below the value.
        """
        if name not in self._declared:
            of = self.universe.sort(type_)
            relation = self._declare(name, (*sorts, of), z3.BoolSort())
            keys = [z3.Const(f"k{i}", s) for i, s in enumerate(sorts)]
            x, y = z3.Const("x", of), z3.Const("y", of)
            self._assume(
                z3.ForAll(
                    [*keys, x, y],
                    z3.Implies(z3.And(relation(*keys, x), relation(*keys, y)), x == y),
                ),
                f"{name} has at most one value for each key",
            )
            if type_.ordered:
                above = self._declare(f"{name}.above", (*sorts, of), z3.BoolSort())
                self._assume(
                    z3.ForAll(
                        [*keys, x, y], z3.Implies(relation(*keys, x), above(*keys, y) == lt(y, x))
                    ),
                    f"if {name} is x, then {name}.above holds of y exactly if y < x",
                )
                self._assume(
                    z3.ForAll(
                        [*keys, x, y],
                        z3.Implies(z3.And(above(*keys, x), le(y, x)), above(*keys, y)),
                    ),
                    f"if {name} is above x, it is also above any y <= x",
                )
        return self._declared[name]

    def _exists(
        self, name: str, type_: SortType, keys: tuple[z3.ExprRef, ...], exists: Presence
    ) -> None:
        """Record the formula that the value exists wherever it should."""
        variables = tuple(z3.Const(f"k{i}", k.sort()) for i, k in enumerate(keys))
        x = z3.Const("x", self.universe.sort(type_))
        self.totality[name] = z3.ForAll(
            list(variables),
            z3.Implies(exists(variables), z3.Exists([x], self._declared[name](*variables, x))),
        )

    def _member(
        self, name: str, keys: tuple[z3.ExprRef, ...], shape: Shape, columns: tuple[z3.ExprRef, ...]
    ) -> z3.BoolRef:
        suffix = "".join(f"#{int(part)}" for part in shape)
        sorts = tuple(map(sort_of, (*keys, *columns)))
        return self._declare(f"{name}{suffix}", sorts, z3.BoolSort())(*keys, *columns)

    def _entries(
        self,
        name: str,
        type_: SeqType | WindowType,
        index: SortType,
        of: Type,
        keys: tuple[z3.ExprRef, ...],
        heights: tuple[int, ...],
    ) -> Entries:
        universe = self.universe
        sorts, positions = tuple(map(sort_of, keys)), universe.sort(index)
        if universe.height(index) in heights:  # no `order` puts a sort after itself
            raise universe.protocol.place.error(
                f"`prove` cannot translate `{name}`, a sequence with positions of {index} that is "
                "itself stored at such a position; give it a sort of positions of its own"
            )
        if keys and universe.height(index) >= min(heights):
            raise SpecError(
                f"{universe.protocol.name}: `order` must name {index} after the sorts of the keys "
                f"of `{name}`, whose entries are sequences"
            )
        last = self._declare(f"{name}.last", sorts, positions)
        if isinstance(type_, WindowType) and f"{name}.after" not in self._declared:
            bound = [z3.Const(f"k{i}", s) for i, s in enumerate(sorts)]
            self._assume(
                forall(
                    bound,
                    le(self._declare(f"{name}.after", sorts, positions)(*bound), last(*bound)),
                ),
                f"{name} does not end before it begins",
            )

        def after(*owner: z3.ExprRef) -> z3.ExprRef:
            return (
                self._declared[f"{name}.after"](*owner)
                if isinstance(type_, WindowType)
                else universe.zero(index)
            )

        def present(k: tuple[z3.ExprRef, ...]) -> z3.BoolRef:
            *owner, i = k
            return fold_and([lt(after(*owner), i), le(i, last(*owner))])

        def at(i: z3.ExprRef) -> Value:
            return self.value(
                f"{name}.entry", of, (*keys, i), (*heights, universe.height(index)), present
            )

        return Entries(type_, after(*keys), last(*keys), at)

    def record(self, type_: RecordType, term: z3.ExprRef) -> Record:
        """The fields of an interned record."""
        height = (self.universe.height(type_),)
        return Record(
            type_, {n: self.value(f"{type_.name}.{n}", t, (term,), height) for n, t in type_.fields}
        )
