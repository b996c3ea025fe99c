"""The expressions of a spec as circuits over a finite state.

They compute what CPython would compute, for all states at once.

Evaluation is as lazy as CPython's. An expression that is undefined counts only on the *path* on
which CPython would evaluate it. Sums and sequences are capped (`language/scope_bounds`).
"""

import operator
from collections.abc import Callable, Iterator

from ionian.language import ir
from ionian.language.scope_bounds.conditions import in_numbers
from ionian.language.types import (
    BoolType,
    EnumType,
    IntType,
    MapType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    SortType,
    Type,
    WindowType,
)
from ionian.model_check.bounded.algebra import Algebra
from ionian.model_check.bounded.circuit import FALSE, TRUE, Literal
from ionian.model_check.bounded.values import (
    Element,
    Entries,
    Mask,
    Number,
    Optional,
    Record,
    Table,
    Truth,
    Value,
    Variables,
    ordinal,
)
from ionian.platforms.time_limit import poll

OPERATIONS: dict[str, Callable[[int, int], int]] = {
    "+": operator.add,
    "-": operator.sub,
    "*": operator.mul,
    "//": operator.floordiv,
    "%": operator.mod,
}


class Evaluator:
    """Evaluates expressions in one context: a state, its successor, local names and a path."""

    def __init__(self, algebra: Algebra, now: Variables, after: Variables | None = None) -> None:
        self.algebra, self.circuit, self.domains = algebra, algebra.circuit, algebra.domains
        self.now, self.after = now, after
        self.undefined: list[Literal] = []
        """The conditions under which an expression was undefined."""
        self.names: dict[str, Value] = {}
        self.path: tuple[Literal, ...] = ()

    # --- the path

    def under(self, condition: Literal, e: ir.Expr) -> Value:
        """Evaluate an expression on the path on which a condition holds."""
        saved, self.path = self.path, (*self.path, condition)
        found = self.value(e)
        self.path = saved
        return found

    def undefined_if(self, condition: Literal) -> None:
        """Record an undefined expression."""
        self._note(self.undefined, condition)

    def _note(self, notes: list[Literal], condition: Literal) -> None:
        if condition == FALSE:
            return
        found = self.circuit.all_of((*self.path, condition))
        if found != FALSE:
            notes.append(found)
            # The following expressions are evaluated only if this has not happened.
            self.path = (*self.path, -condition)

    # --- values

    def value(self, e: ir.Expr) -> Value:
        """The value of an expression."""
        poll()
        method: Callable[[ir.Expr], Value] = getattr(self, f"_{type(e).__name__}")
        return method(e)

    def truth(self, e: ir.Expr) -> Literal:
        """The value of a condition."""
        return self.value_as(Truth, e).literal

    def value_as[V: Value](self, kind: type[V], e: ir.Expr) -> V:
        """The value of an expression whose type says which kind of value it is."""
        found = self.value(e)
        assert isinstance(found, kind)
        return found

    def _Const(self, e: ir.Const) -> Value:
        # A number beyond the scope, to which an element is compared, equals no element.
        return self.domains.constant(e.type, e.value)

    def _Name(self, e: ir.Name) -> Value:
        return self.names[e.name]

    def _InForce(self, e: ir.InForce) -> Value:
        return Truth(TRUE if self.in_force(e.rule) else FALSE)

    def in_force(self, rule: str) -> bool:
        """Whether a rule has not been removed."""
        return rule not in self.domains.protocol.without

    def _Some(self, e: ir.Some) -> Value:
        return Optional(TRUE, self.value(e.value))

    def _Unwrap(self, e: ir.Unwrap) -> Value:
        option = self.value_as(Optional, e.option)
        self.undefined_if(-option.there)
        return self.some_value(e.type) if option.value is None else option.value

    def some_value(self, type_: Type) -> Value:
        """An arbitrary value of a type, used in place of a missing one."""
        match type_:
            case BoolType() | SortType() | EnumType() | IntType():
                return self.domains.constant(type_, 0)
            case OptionType():
                return Optional(FALSE, None)
            case RecordType(fields=fields):
                return Record(tuple(self.some_value(t) for _, t in fields))
            case SetType(of=of):
                return self.algebra.collect(of, ())
            case SeqType(index=index) | WindowType(index=index):
                start = self.domains.element(index, 0)
                return Entries(start, start, (None,) * self.domains.capacity(type_))
            case MapType(value=of):
                return Table(tuple((key, self.some_value(of)) for key in self.domains.keys(type_)))
            case _:
                raise AssertionError(type_)

    def _IsNone(self, e: ir.IsNone) -> Value:
        return Truth(-self.value_as(Optional, e.option).there)

    def _Not(self, e: ir.Not) -> Value:
        return Truth(-self.truth(e.operand))

    def _Compare(self, e: ir.Compare) -> Value:
        left, right = self.value(e.left), self.value(e.right)
        if e.operator in ("==", "!="):
            same = self.algebra.equal(left, right)
            return Truth(same if e.operator == "==" else -same)
        if e.operator in (">", ">="):
            left, right = right, left
        if isinstance(e.left.type, SetType):
            return Truth(self.algebra.subset(left, right))
        if isinstance(left, Number) and isinstance(right, Number):
            compare = operator.lt if e.operator in ("<", ">") else operator.le
            return Truth(
                self.circuit.any_of(
                    self.circuit.both(x, y)
                    for n, x in left.cases
                    for m, y in right.cases
                    if compare(n, m)
                )
            )
        assert isinstance(left, Element) and isinstance(right, Element)
        return Truth(
            self.algebra.less(left, right)
            if e.operator in ("<", ">")
            else -self.algebra.less(right, left)
        )

    def _Junction(self, e: ir.Junction) -> Value:
        polarity = 1 if e.operator == "and" else -1
        saved, found = self.path, []
        for operand in e.operands:
            found.append(polarity * self.truth(operand))
            if found[-1] == FALSE:
                break
            self.path = (*self.path, found[-1])
        self.path = saved
        return Truth(polarity * self.circuit.all_of(found))

    def _Conditional(self, e: ir.Conditional) -> Value:
        condition = self.truth(e.condition)
        if condition in (TRUE, FALSE):
            return self.value(e.then if condition == TRUE else e.otherwise)
        return self.algebra.mux(
            condition, self.under(condition, e.then), self.under(-condition, e.otherwise)
        )

    def _LetIn(self, e: ir.LetIn) -> Value:
        self.names[e.name] = self.value(e.value)
        return self.value(e.body)

    def _Call(self, e: ir.Call) -> Value:
        arguments = {
            p: self.value(a) for (p, _), a in zip(e.helper.parameters, e.arguments, strict=True)
        }
        caller = self.now, self.names, self.path
        self.now, self.names = (
            self.after if e.primed and self.after is not None else self.now,
            arguments,
        )
        found = self.value(e.helper.body)
        self.now, self.names, self.path = caller
        return found

    # --- records and sequences

    def _RecordExpr(self, e: ir.RecordExpr) -> Value:
        return Record(tuple(self.value(f) for f in e.fields))

    def _Entry(self, e: ir.Entry) -> Value:
        return self._at_keys(self.value_as(Table, e.map), e.keys)

    def _Field(self, e: ir.Field) -> Value:
        assert isinstance(e.record.type, RecordType)
        record = self.value_as(Record, e.record)
        return record.fields[[name for name, _ in e.record.type.fields].index(e.name)]

    def _EmptySeq(self, e: ir.Expr) -> Value:
        return self.some_value(e.type)

    def _Bound(self, e: ir.Bound) -> Value:
        sequence = self.value_as(Entries, e.sequence)
        return sequence.last if e.which == "last" else sequence.after

    def _At(self, e: ir.At) -> Value:
        sequence, position = self.value_as(Entries, e.sequence), self.value_as(Element, e.position)
        occupied = (
            self.circuit.both(x, self.algebra.occupied(sequence, i))
            for i, x in enumerate(position.literals)
            if 0 < i <= len(sequence.entries)
        )
        self.undefined_if(-self.circuit.any_of(occupied))
        cases = [
            (x, v)
            for x, v in zip(position.literals[1:], sequence.entries, strict=False)
            if v is not None and x != FALSE
        ]
        return self.algebra.choose(cases) if cases else self.some_value(e.type)

    def _Append(self, e: ir.Append) -> Value:
        sequence, entry = self.value_as(Entries, e.sequence), self.value(e.entry)
        capacity, last = len(sequence.entries), sequence.last.literals
        entries = tuple(
            entry if held is None else self.algebra.mux(last[i], entry, held)
            for i, held in enumerate(sequence.entries)
        )
        return Entries(
            sequence.after,
            Element((*self._next(last[: capacity + 1]), *last[capacity + 1 :])),
            entries,
        )

    def _Slice(self, e: ir.Slice) -> Value:
        sequence, after, last = (
            self.value_as(Entries, e.sequence),
            self.value_as(Element, e.after),
            self.value_as(Element, e.last),
        )
        self.undefined_if(
            self.circuit.any_of(
                (self.algebra.less(last, after), self.algebra.less(sequence.last, last))
            )
        )
        return Entries(after, last, sequence.entries)

    def _Splice(self, e: ir.Splice) -> Value:
        sequence, at, window = (
            self.value_as(Entries, e.sequence),
            self.value_as(Element, e.at),
            self.value_as(Entries, e.window),
        )
        beyond = self.circuit.any_of(
            self.circuit.both(x, self.circuit.any_of(at.literals[i + 2 :]))
            for i, x in enumerate(sequence.last.literals)
        )
        within = self.circuit.all_of(
            (self.algebra.less(window.after, at), -self.algebra.less(window.last, at), -beyond)
        )
        self.undefined_if(-within)
        return self._joined(
            sequence,
            window,
            window.last,
            [
                self.circuit.any_of(at.literals[i + 1 :])
                for i in range(1, len(sequence.entries) + 1)
            ],
        )

    def _Extend(self, e: ir.Extend) -> Value:
        sequence, window = self.value_as(Entries, e.sequence), self.value_as(Entries, e.window)
        self.undefined_if(self.algebra.less(sequence.last, window.after))
        last = self.algebra.mux(
            self.algebra.less(sequence.last, window.last), window.last, sequence.last
        )
        assert isinstance(last, Element)
        return self._joined(
            sequence,
            window,
            last,
            [self.algebra.occupied(sequence, i) for i in range(1, len(sequence.entries) + 1)],
        )

    def _Part(self, e: ir.Part) -> Value:
        sequence, first, last = (
            self.value_as(Entries, e.sequence),
            self.value_as(Element, e.first),
            self.value_as(Element, e.last),
        )
        length = dict(
            self.algebra.combine(ordinal(last), ordinal(first), lambda n, m: n + 1 - m).cases
        )
        outside = (
            first.literals[0],
            self.algebra.less(sequence.last, last),
            *(x for n, x in length.items() if n < 0),
        )
        self.undefined_if(self.circuit.any_of(outside))
        return self.algebra.moved(
            sequence, [(x, i - 1) for i, x in enumerate(first.literals) if i > 0], length
        )

    def _Concat(self, e: ir.Concat) -> Value:
        left, right = self.value_as(Entries, e.left), self.value_as(Entries, e.right)
        lengths = ordinal(left.last)
        total = self.algebra.combine(lengths, ordinal(right.last), operator.add)
        length = self._capped(total, len(left.entries))
        behind = self.algebra.moved(right, [(x, -n) for n, x in lengths.cases], length)
        return self._joined(
            left,
            behind,
            behind.last,
            [self.algebra.occupied(left, i) for i in range(1, len(left.entries) + 1)],
        )

    def _joined(
        self, sequence: Entries, window: Entries, last: Element, kept: list[Literal]
    ) -> Entries:
        """A sequence up to `last`.

        Each entry is the sequence's own if it is kept, else the window's.
        """
        entries = []
        for keep, own, new in zip(kept, sequence.entries, window.entries, strict=True):
            entries.append(
                own if new is None else new if own is None else self.algebra.mux(keep, own, new)
            )
        return Entries(sequence.after, last, tuple(entries))

    def _Neighbour(self, e: ir.Neighbour) -> Value:
        literals = self.value_as(Element, e.of).literals
        if e.by == 1:
            return Element(self._next(literals))
        self.undefined_if(literals[0])
        return Element((*literals[1:], FALSE))

    def _next(self, literals: tuple[Literal, ...]) -> tuple[Literal, ...]:
        """The literals of the next number. The last one stays."""
        moved = (FALSE, *literals)
        return (*moved[:-2], self.circuit.any_of(moved[-2:]))

    def _capped(self, number: Number, most: int) -> dict[int, Literal]:
        return dict(self.algebra.combine(number, Number(((most, TRUE),)), min).cases)

    def _Fits(self, e: ir.Fits) -> Value:
        return self.value(in_numbers(e))

    def _Extremum(self, e: ir.Extremum) -> Value:
        return self._best(e.operator, self.value(e.left), self.value(e.right))

    def _best(self, which: str, a: Value, b: Value) -> Value:
        """The smaller or the greater of two elements or numbers."""
        if isinstance(a, Number) and isinstance(b, Number):
            return self.algebra.combine(a, b, min if which == "min" else max)
        assert isinstance(a, Element) and isinstance(b, Element)
        a_first = self.algebra.less(a, b)
        return self.algebra.mux(a_first if which == "min" else -a_first, a, b)

    # --- plain numbers

    def _Ordinal(self, e: ir.Ordinal) -> Value:
        return ordinal(self.value_as(Element, e.of))

    def _Arithmetic(self, e: ir.Arithmetic) -> Value:
        return self.algebra.combine(
            self.value_as(Number, e.left), self.value_as(Number, e.right), OPERATIONS[e.operator]
        )

    def _Shift(self, e: ir.Shift) -> Value:
        of, by = ordinal(self.value_as(Element, e.of)), self.value_as(Number, e.by)
        size = self.domains.count(e.type)
        cases = self._capped(self.algebra.combine(of, by, OPERATIONS[e.operator]), size - 1)
        self.undefined_if(self.circuit.any_of(x for n, x in cases.items() if n < 0))
        return Element(tuple(cases.get(n, FALSE) for n in range(size)))

    def _Size(self, e: ir.Size) -> Value:
        return self.algebra.size(self.value(e.of))

    def _Constant(self, e: ir.Constant) -> Value:
        return self.domains.constant(e.type, self.domains.protocol.context.constants[e.name])

    def _SortSize(self, e: ir.SortSize) -> Value:
        return Number(((self.domains.size(e.of), TRUE),))

    def _Total(self, e: ir.Total) -> Value:
        return self.algebra.total(
            [
                (there, self.value_as(Number, e.body))
                for there in self.over(e.binders, distinct=True)
            ]
        )

    def _ExtremumOver(self, e: ir.ExtremumOver) -> Value:
        found, any_there = self.some_value(e.type), FALSE
        for there in self.over(e.binders):
            value = self.value(e.body)
            if e.has_order:
                value = self.algebra.mux(any_there, self._best(e.operator, found, value), value)
            found = self.algebra.mux(there, value, found)
            any_there = self.circuit.any_of((any_there, there))
        self.undefined_if(-any_there)
        return found

    # --- state variables

    def _Read(self, e: ir.Read) -> Value:
        state = self.after if e.primed else self.now
        assert state is not None
        found = state[e.variable]
        if not e.keys:
            return found
        assert isinstance(found, Table)
        return self._at_keys(found, e.keys)

    def _at_keys(self, table: Table, parts: tuple[ir.Expr, ...]) -> Value:
        keys = [self.value_as(Element, k) for k in parts]
        return self.algebra.choose(
            [(self.at_key(keys, key), value) for key, value in table.entries]
        )

    def at_key(self, keys: list[Element], key: tuple[int, ...]) -> Literal:
        """Whether `keys` have the numbers in `key`."""
        return self.circuit.all_of(k.literals[number] for k, number in zip(keys, key, strict=True))

    # --- sets

    def _Member(self, e: ir.Member) -> Value:
        element = self.value(e.element)
        return Truth(self.algebra.contains(self.value(e.set), element))

    def _SetExpr(self, e: ir.SetExpr) -> Value:
        assert isinstance(e.type, SetType)
        return self.algebra.collect(e.type.of, [(TRUE, self.value(x)) for x in e.elements])

    def _SetOperation(self, e: ir.SetOperation) -> Value:
        operation = {
            "|": self.algebra.union,
            "&": self.algebra.intersection,
            "-": self.algebra.difference,
        }[e.operator]
        return operation(self.value(e.left), self.value(e.right))

    def _SetComprehension(self, e: ir.SetComprehension) -> Value:
        assert isinstance(e.type, SetType)
        found = [(there, self.value(e.element)) for there in self.over(e.binders)]
        return self.algebra.collect(e.type.of, found)

    def _MapComprehension(self, e: ir.MapComprehension) -> Value:
        assert isinstance(e.type, MapType)
        # The binders are the key's sorts in order, without filters.
        return Table(
            tuple(
                (key, self.value(e.value))
                for key, _ in zip(self.domains.keys(e.type), self.over(e.binders), strict=True)
            )
        )

    def _IsQuorum(self, e: ir.IsQuorum) -> Value:
        members = self.value_as(Mask, e.members)
        bits = dict(members.bits)
        return Truth(
            self.circuit.any_of(
                self.circuit.all_of(bits.get(i, FALSE) for i in quorum)
                for quorum in self.quorums(e.sort, e.kind)
            )
        )

    def _IsMajority(self, e: ir.IsMajority) -> Value:
        inside, both = dict(self.value_as(Mask, e.members).bits), self.circuit.both
        lead = Number(((0, TRUE),))  # of the members over the others
        for i, counts in self.value_as(Mask, e.of).bits:
            member = inside.get(i, FALSE)
            vote = Number(((1, both(counts, member)), (-1, both(counts, -member)), (0, -counts)))
            lead = self.algebra.combine(vote, lead, operator.add)
        return Truth(self.circuit.any_of(literal for ahead, literal in lead.cases if ahead > 0))

    def quorums(self, sort: SortType, kind: type | None = None) -> list[list[int]]:
        """The minimal quorums of a sort, as the numbers of their members."""
        system = self.domains.protocol.context.quorums[kind or sort.cls]
        return [sorted(q) for q in system(self.domains.size(sort))]

    # --- binders

    def domain(self, domain: ir.Domain, distinct: bool = False) -> Iterator[tuple[Literal, Value]]:
        """The elements of a domain in order. Each has the condition that it belongs to the domain.

        Unless they are to be `distinct`, an element may come twice.
        """
        match domain:
            case ir.SortDomain(type=type_):
                yield from (
                    (TRUE, self.domains.constant(type_, i)) for i in range(self.domains.size(type_))
                )
            case ir.SetDomain(set=members):
                yield from (self.algebra.distinct if distinct else self.algebra.members)(
                    self.value(members)
                )
            case ir.IndexDomain(sequence=sequence):
                entries = self.value_as(Entries, sequence)
                assert isinstance(sequence.type, (SeqType, WindowType))
                for i in range(1, len(entries.entries) + 1):
                    yield (
                        self.algebra.occupied(entries, i),
                        self.domains.element(sequence.type.index, i),
                    )
            case ir.QuorumDomain(sort=sort, kind=kind):
                yield from (
                    (TRUE, Mask(sort, tuple((i, TRUE) for i in quorum)))
                    for quorum in self.quorums(sort, kind)
                )
            case ir.SubsetDomain(sort=sort):
                size = self.domains.size(sort)
                yield from (
                    (TRUE, Mask(sort, tuple((i, TRUE) for i in range(size) if mask >> i & 1)))
                    for mask in range(1 << size)
                )
            case _:
                raise AssertionError(domain)

    def over(
        self,
        binders: tuple[ir.Binder, ...],
        decided: list[Literal] | None = None,
        distinct: bool = False,
    ) -> Iterator[Literal]:
        """Bind the names to each combination of elements in turn.

        Yields the condition that the combination belongs to the domains and passes the filters.

        The body runs on the path with this condition. The caller may add literals to `decided`:
        CPython stops as soon as one of them is true. After the last combination, the path is as
        before.
        """
        if not binders:
            yield TRUE
            return
        binder, *rest = binders
        outer = self.path
        for belongs, element in self.domain(binder.domain, distinct):
            self.names[binder.name] = element
            self.path = (*outer, belongs, *(-x for x in decided or ()))
            there = [belongs]
            for test in binder.filters:
                if there[-1] == FALSE:
                    break
                there.append(self.truth(test))
                self.path = (*self.path, there[-1])
            condition = self.circuit.all_of(there)
            if condition != FALSE:
                for inner in self.over(tuple(rest), decided, distinct):
                    yield self.circuit.both(condition, inner)
        self.path = outer

    def _Quantifier(self, e: ir.Quantifier) -> Value:
        sign = 1 if e.operator == "any" else -1
        saved = self.path
        decided: list[Literal] = []
        for there in self.over(e.binders, decided):
            decides = self.circuit.both(there, sign * self.truth(e.body))
            decided[:] = [self.circuit.any_of((*decided, decides))]
            if decides == TRUE:
                break
        self.path = saved
        return Truth(sign * self.circuit.any_of(decided))

    def _First(self, e: ir.First) -> Value:
        decided, found = [FALSE], []
        for there in self.over((e.binder,), decided):
            found.append((self.circuit.both(there, -decided[0]), self.names[e.binder.name]))
            decided[:] = [self.circuit.any_of((*decided, there))]
        found = [(condition, v) for condition, v in found if condition != FALSE]
        return Optional(decided[0], self.algebra.choose(found) if found else None)
