"""The predicates that follow from the types of a spec's variables. They suit any protocol."""

import enum
import itertools
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.language.scope_bounds.conditions import compare
from ionian.language.types import (
    BOOL,
    BoolType,
    EnumType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    SortType,
    Type,
    WindowType,
    closure,
)
from ionian.model_check.infer_lemmas.language.formulas import (
    Quorums,
    for_a_quorum,
    is_there,
    joined,
    over_sort,
    parameter,
    quantified,
    substituted,
)
from ionian.model_check.prove.encoding.thresholds.inventory import inventory_of

type Sorts = tuple[SortType, ...]
MEMBER = "$member"
"""The name of a set's member in the predicates of `_about_members`."""


class Kind(enum.IntEnum):
    """Where a predicate comes from. The search prefers the earlier kinds."""

    GUESS = enum.auto()
    """A whole lemma that the user offers."""
    RELATION = enum.auto()
    """Membership in a set, a truth value, or that a variable has a certain value."""
    ORDER = enum.auto()
    """A comparison of parameters. It reads no variable."""
    COMPARISON = enum.auto()
    """A variable is less or greater than some value."""
    QUORUM = enum.auto()
    """All members of some quorum are in a relation."""
    PHRASE = enum.auto()
    """A part of one of the spec's guards or properties."""
    EXISTS = enum.auto()
    """Some elements are in a relation."""
    CHAIN = enum.auto()
    """A subformula that leads from an ordered element to another one, such as an earlier ballot.

    A small scope can follow such a chain to its end, and the prover cannot.
    """


class Role(enum.Enum):
    """Where a clause may have a predicate."""

    ANY = enum.auto()
    PREMISE = enum.auto()
    CONCLUSION = enum.auto()


@dataclass(frozen=True, eq=False)
class Predicate:
    """A condition on a state and on the parameters `$0`, `$1`, ..., which have these sorts."""

    sorts: Sorts
    body: ir.Expr
    kind: Kind
    role: Role = Role.ANY

    def applied(self, arguments: Sequence[ir.Expr]) -> ir.Expr:
        """The body with values for the parameters."""
        return substituted(self.body, {f"${i}": value for i, value in enumerate(arguments)})


@dataclass(frozen=True)
class Term:
    """An expression over parameters. It has a value where its guards are true."""

    expr: ir.Expr
    sorts: Sorts
    guards: tuple[ir.Expr, ...] = ()

    def predicate(self, body: ir.Expr, sorts: Sorts, kind: Kind) -> Predicate:
        """A predicate that is false where the term has no value."""
        return Predicate(sorts, joined("and", [*self.guards, body]), kind)


def predicates_of_types(protocol: ir.ProtocolIR) -> list[Predicate]:
    """All predicates on the variables and switches, on the parameters alone, and on quorums."""
    terms = terms_of(protocol)
    found = [predicate for term in terms for predicate in _about(term)]
    relations = [p for p in found if p.kind == Kind.RELATION]
    elements = [term for term in terms if isinstance(term.expr.type, SortType)]
    for left, right in itertools.combinations_with_replacement(elements, 2):
        found += _between(left, right)
    for sort in protocol.sorts:
        found += _orders(sort)
    for name, _ in protocol.switches:
        found.append(Predicate((), ir.Constant(type=BOOL, name=name), Kind.RELATION))
    quorums = quorums_of(protocol)
    for relation in relations:
        found += _for_quorums(relation, quorums)
        found += _projections(relation)
    return found


def quorums_of(protocol: ir.ProtocolIR) -> list[Quorums]:
    """The quorums, the kinds of quorum and the thresholds that a spec uses."""
    nodes = ir.walk_once((protocol.init, *protocol.actions, *protocol.properties))
    used = (node.quorums if isinstance(node, ir.IsQuorum) else node for node in nodes)
    domains = dict.fromkeys(each for each in used if isinstance(each, ir.QuorumDomain))
    return [*domains, *(t for t in inventory_of(protocol).thresholds if not t.counts[1:])]


def terms_of(protocol: ir.ProtocolIR) -> list[Term]:
    """All entries of the variables, and all parts of these."""
    return [part for v in protocol.variables for term in _entries(v) for part in _parts(term)]


def patterns(types: Sequence[Type], sorts: Sorts) -> Iterator[tuple[tuple[ir.Expr, ...], Sorts]]:
    """All ways to write values of these types, with a new parameter for each element of a sort."""
    if not types:
        yield (), sorts
        return
    for first, more in _pattern(types[0], sorts):
        for rest, final in patterns(types[1:], more):
            yield (first, *rest), final


def _pattern(type_: Type, sorts: Sorts) -> Iterator[tuple[ir.Expr, Sorts]]:
    match type_:
        case SortType():
            yield parameter(len(sorts), type_), (*sorts, type_)
        case BoolType():
            yield from ((ir.Const(type=BOOL, value=value), sorts) for value in (True, False))
        case EnumType(members=members):
            yield from ((ir.Const(type=type_, value=i), sorts) for i in range(len(members)))
        case OptionType(of=of):
            yield ir.Const(type=type_, value=None), sorts
            for value, more in _pattern(of, sorts):
                yield ir.Some(type=type_, value=value), more
        case RecordType(fields=fields):
            for values, more in patterns([t for _, t in fields], sorts):
                yield ir.RecordExpr(type=type_, fields=values), more


def _entries(variable: ir.Variable) -> Iterator[Term]:
    for keys, sorts in patterns(variable.keys, ()):
        yield Term(ir.Read(type=variable.value_type, variable=variable.name, keys=keys), sorts)


def _parts(term: Term) -> Iterator[Term]:
    """A term, and all fields, values of Options and entries of sequences within it."""
    yield term
    expr = term.expr
    match expr.type:
        case RecordType(fields=fields):
            for name, type_ in fields:
                yield from _parts(replace(term, expr=ir.Field(type=type_, record=expr, name=name)))
        case OptionType(of=of):
            guards = (*term.guards, is_there(expr))
            yield from _parts(Term(ir.Unwrap(type=of, option=expr), term.sorts, guards))
        case SeqType(index=index, of=of) | WindowType(index=index, of=of):
            last = ir.Bound(type=index, sequence=expr, which="last")
            after: ir.Expr = ir.Const(type=index, value=0)
            yield replace(term, expr=last)
            if isinstance(expr.type, WindowType):
                after = ir.Bound(type=index, sequence=expr, which="after")
                yield replace(term, expr=after)
            i = parameter(len(term.sorts), index)
            guards = (*term.guards, compare(after, "<", i), compare(i, "<=", last))
            entry = ir.At(type=of, sequence=expr, position=i)
            yield from _parts(Term(entry, (*term.sorts, index), guards))


def _about(term: Term) -> Iterator[Predicate]:
    expr, type_ = term.expr, term.expr.type
    match type_:
        case BoolType():
            yield term.predicate(expr, term.sorts, Kind.RELATION)
        case OptionType():
            yield term.predicate(is_there(expr), term.sorts, Kind.RELATION)
        case SetType(of=RecordType() as record) if _has_collection(record):
            yield from _about_members(term, record)
        case SetType(of=of):
            for value, sorts in _pattern(of, term.sorts):
                member = ir.Member(type=BOOL, element=value, set=expr)
                yield term.predicate(member, sorts, Kind.RELATION)
        case SortType() | EnumType() | RecordType():
            for value, sorts in _pattern(type_, term.sorts):
                yield _equals(term, value, sorts)
    if isinstance(type_, SortType) and type_.ordered:
        other, sorts = parameter(len(term.sorts), type_), (*term.sorts, type_)
        for operator in (">", ">="):
            yield term.predicate(compare(expr, operator, other), sorts, Kind.COMPARISON)
        positive = compare(expr, ">", ir.Const(type=type_, value=0))
        yield term.predicate(positive, term.sorts, Kind.COMPARISON)


def _has_collection(type_: Type) -> bool:
    return any(isinstance(t, (SetType, SeqType, WindowType)) for t in closure([type_]))


def _about_members(term: Term, record: RecordType) -> Iterator[Predicate]:
    """Some member has these plain fields, and perhaps a certain fact in a set or a sequence."""
    member = ir.Name(type=record, name=MEMBER)
    binder = ir.Binder(member.name, record, ir.SetDomain(term.expr))
    fields = [ir.Field(type=type_, record=member, name=name) for name, type_ in record.fields]
    plain = [field for field in fields if not _has_collection(field.type)]

    def some(conditions: Sequence[ir.Expr], sorts: Sorts) -> Predicate:
        body = quantified("any", [binder], joined("and", conditions))
        return term.predicate(body, sorts, Kind.RELATION)

    for values, sorts in patterns([field.type for field in plain], term.sorts):
        matches = [compare(field, "==", value) for field, value in zip(plain, values, strict=True)]
        if matches:
            yield some(matches, sorts)
        parts = [part for f in fields if f not in plain for part in _parts(Term(f, sorts))]
        for fact in (fact for part in parts for fact in _about(part)):
            if fact.kind == Kind.RELATION:
                yield some([*matches, fact.body], fact.sorts)


def _equals(term: Term, value: ir.Expr, sorts: Sorts) -> Predicate:
    """`term == value`. An Option needs no guard for that."""
    if isinstance(term.expr, ir.Unwrap):
        option = term.expr.option
        term = Term(option, term.sorts, term.guards[:-1])
        value = ir.Some(type=option.type, value=value)
    return term.predicate(compare(term.expr, "==", value), sorts, Kind.RELATION)


def _between(left: Term, right: Term) -> Iterator[Predicate]:
    """Comparisons of two variables, or of two entries of one."""
    sort, sorts = left.expr.type, left.sorts + right.sorts
    if sort != right.expr.type or len(sorts) > 2 or (left is right and not sorts):
        return
    assert isinstance(sort, SortType)
    moved = {f"${i}": parameter(len(left.sorts) + i, s) for i, s in enumerate(right.sorts)}
    both = replace(left, guards=left.guards + substituted(right.guards, moved))
    operators = ["=="]
    if sort.ordered:
        operators += ["<"] if left is right else ["<", ">"]
        operators += ["<=", ">="] if both.guards and left is not right else []
    for operator in operators:
        body = compare(left.expr, operator, substituted(right.expr, moved))
        yield both.predicate(body, sorts, Kind.COMPARISON)


def _orders(sort: SortType) -> Iterator[Predicate]:
    x, y = parameter(0, sort), parameter(1, sort)
    if sort.ordered:
        yield Predicate((sort, sort), compare(x, "<", y), Kind.ORDER)
        yield Predicate((sort,), compare(x, ">", ir.Const(type=sort, value=0)), Kind.ORDER)
    yield Predicate((sort, sort), compare(x, "!=", y), Kind.ORDER)


def _hiding(relation: Predicate, hidden: Sequence[int]) -> tuple[list[ir.Name], Sorts, ir.Expr]:
    """Names for some parameters, the sorts of the others, and the body with these names."""
    kept = [i for i in range(len(relation.sorts)) if i not in hidden]
    names = {i: ir.Name(type=relation.sorts[i], name=f"$hidden{i}") for i in hidden}
    arguments = names | {i: parameter(n, relation.sorts[i]) for n, i in enumerate(kept)}
    body = relation.applied([arguments[i] for i in range(len(relation.sorts))])
    return list(names.values()), tuple(relation.sorts[i] for i in kept), body


def _for_quorums(relation: Predicate, quorums: Sequence[Quorums]) -> Iterator[Predicate]:
    for (i, sort), each in itertools.product(enumerate(relation.sorts), quorums):
        if sort == each.sort:
            (member,), sorts, body = _hiding(relation, [i])
            yield Predicate(sorts, for_a_quorum(member, body, each), Kind.QUORUM)


def _projections(relation: Predicate) -> Iterator[Predicate]:
    for count in range(1, min(3, len(relation.sorts)) + 1):
        for hidden in itertools.combinations(range(len(relation.sorts)), count):
            names, sorts, body = _hiding(relation, hidden)
            some = quantified("any", [over_sort(name) for name in names], body)
            yield Predicate(sorts, some, Kind.EXISTS)
