"""Operations on the values of `values.py`, as gates of a circuit."""

import operator
from collections.abc import Callable, Iterable, Iterator, Sequence

from ionian.language.types import (
    Type,
)
from ionian.model_check.bounded.circuit import FALSE, TRUE, Circuit, Literal
from ionian.model_check.bounded.values import (
    Domains,
    Element,
    Entries,
    Mask,
    Number,
    Optional,
    Record,
    Slots,
    Table,
    Truth,
    Value,
    ordinal,
)


class Algebra:
    """Operations on values, as gates of a circuit."""

    def __init__(self, circuit: Circuit, domains: Domains) -> None:
        self.circuit, self.domains = circuit, domains

    # --- choosing between values

    def choose(self, cases: Sequence[tuple[Literal, Value]]) -> Value:
        """The value whose literal is true.

        If not exactly one literal is true, the result has no meaning.
        """
        cases = [(c, v) for c, v in cases if c != FALSE] or cases[:1]
        grouped: dict[Value, list[Literal]] = {}
        for condition, value in cases:
            grouped.setdefault(value, []).append(condition)
        if len(grouped) == 1:
            return cases[0][1]
        cases = [(self.circuit.any_of(conditions), value) for value, conditions in grouped.items()]
        match cases[0][1]:
            case Truth():
                return Truth(self._bit([(c, v.literal) for c, v in cases if isinstance(v, Truth)]))
            case Element(literals):
                return Element(
                    tuple(
                        self._bit([(c, v.literals[i]) for c, v in cases if isinstance(v, Element)])
                        for i in range(len(literals))
                    )
                )
            case Number():
                return self.gather(
                    (n, self.circuit.both(c, x))
                    for c, v in cases
                    if isinstance(v, Number)
                    for n, x in v.cases
                )
            case Optional():
                return self._choose_optional([(c, v) for c, v in cases if isinstance(v, Optional)])
            case Record(fields):
                return Record(
                    tuple(
                        self.choose([(c, v.fields[i]) for c, v in cases if isinstance(v, Record)])
                        for i in range(len(fields))
                    )
                )
            case Mask(of=of):
                maps = [(c, dict(v.bits)) for c, v in cases if isinstance(v, Mask)]
                numbers = sorted({i for _, bits in maps for i in bits})
                return self.mask(
                    of,
                    {i: self._bit([(c, bits.get(i, FALSE)) for c, bits in maps]) for i in numbers},
                )
            case Slots():
                return self._choose_slots(
                    [(c, v.members) for c, v in cases if isinstance(v, Slots)]
                )
            case Entries():
                return self._choose_entries([(c, v) for c, v in cases if isinstance(v, Entries)])
            case Table():
                tables = [(c, v.entries) for c, v in cases if isinstance(v, Table)]
                return Table(
                    tuple(
                        (key, self.choose([(c, entries[i][1]) for c, entries in tables]))
                        for i, (key, _) in enumerate(tables[0][1])
                    )
                )

    def _bit(self, cases: Sequence[tuple[Literal, Literal]]) -> Literal:
        if len({x for _, x in cases}) == 1:
            return cases[0][1]
        if len(cases) == 2:
            (condition, then), (_, otherwise) = cases
            return self.circuit.choice(condition, then, otherwise)
        return self.circuit.any_of(self.circuit.both(c, x) for c, x in cases)

    def _perhaps(self, cases: Sequence[tuple[Literal, Value | None]]) -> Value | None:
        there = [(c, v) for c, v in cases if v is not None]
        return self.choose(there) if there else None

    def _choose_optional(self, cases: Sequence[tuple[Literal, Optional]]) -> Optional:
        return Optional(
            self._bit([(c, v.there) for c, v in cases]),
            self._perhaps([(c, v.value) for c, v in cases]),
        )

    def _choose_entries(self, cases: Sequence[tuple[Literal, Entries]]) -> Entries:
        after, last = (
            self.choose([(c, v.after) for c, v in cases]),
            self.choose([(c, v.last) for c, v in cases]),
        )
        assert isinstance(after, Element) and isinstance(last, Element)
        length = len(cases[0][1].entries)
        return Entries(
            after,
            last,
            tuple(self._perhaps([(c, v.entries[i]) for c, v in cases]) for i in range(length)),
        )

    def _choose_slots(
        self, cases: Sequence[tuple[Literal, tuple[tuple[Literal, Value], ...]]]
    ) -> Slots:
        """Choose between sets of slots.

        Slots that all cases have in common stay as they are. The others are chosen one by one, so
        the result has as many slots as the largest case.
        """
        common = 0
        for level in zip(*(members for _, members in cases), strict=False):
            if any(slot != level[0] for slot in level):
                break
            common += 1
        found = list(cases[0][1][:common])
        for i in range(common, max(len(members) for _, members in cases)):
            filled = [(c, members[i]) for c, members in cases if i < len(members)]
            there = self.circuit.any_of(self.circuit.both(c, slot[0]) for c, slot in filled)
            if there != FALSE:
                found.append(
                    (
                        there,
                        self.choose(
                            [(self.circuit.both(c, slot[0]), slot[1]) for c, slot in filled]
                        ),
                    )
                )
        return Slots(tuple(found))

    def mux(self, condition: Literal, then: Value, otherwise: Value) -> Value:
        """`then if condition else otherwise`."""
        if condition == TRUE or then is otherwise:
            return then
        if condition == FALSE:
            return otherwise
        return self.choose([(condition, then), (-condition, otherwise)])

    # --- comparing

    def equal(self, a: Value, b: Value) -> Literal:
        """Whether two values of one type are equal."""
        if a is b:
            return TRUE
        match a, b:
            case Truth(x), Truth(y):
                return self.circuit.same(x, y)
            case Element(x), Element(y):
                return self.circuit.any_of(
                    self.circuit.both(i, j) for i, j in zip(x, y, strict=True)
                )
            case Number(x), Number(y):
                other = dict(y)
                return self.circuit.any_of(self.circuit.both(i, other.get(n, FALSE)) for n, i in x)
            case Optional(x, v), Optional(y, w):
                inner = self.equal(v, w) if v is not None and w is not None else TRUE
                return self.circuit.both(self.circuit.same(x, y), self.circuit.any_of((-x, inner)))
            case Record(x), Record(y):
                return self.circuit.all_of(self.equal(v, w) for v, w in zip(x, y, strict=True))
            case Table(x), Table(y):
                return self.circuit.all_of(
                    self.equal(v, w) for (_, v), (_, w) in zip(x, y, strict=True)
                )
            case Entries(), Entries():
                return self._equal_entries(a, b)
            case Mask(bits=x), Mask(bits=y):
                one, other = dict(x), dict(y)
                return self.circuit.all_of(
                    self.circuit.same(one.get(i, FALSE), other.get(i, FALSE))
                    for i in one.keys() | other.keys()
                )
            case _:
                return self.circuit.both(self.subset(a, b), self.subset(b, a))

    def _equal_entries(self, a: Entries, b: Entries) -> Literal:
        tests = [self.equal(a.after, b.after), self.equal(a.last, b.last)]
        for i, (v, w) in enumerate(zip(a.entries, b.entries, strict=True), start=1):
            if v is not None and w is not None:
                tests.append(self.circuit.any_of((-self.occupied(a, i), self.equal(v, w))))
        return self.circuit.all_of(tests)

    def less(self, a: Element, b: Element) -> Literal:
        """Whether an element comes before another."""
        below, tests = FALSE, []
        for x, y in zip(a.literals, b.literals, strict=True):
            tests.append(self.circuit.both(below, y))
            below = self.circuit.any_of((below, x))
        return self.circuit.any_of(tests)

    # --- plain numbers

    def gather(self, cases: Iterable[tuple[int, Literal]]) -> Number:
        """The number with these possible values, each of which may occur more than once."""
        found: dict[int, list[Literal]] = {}
        for number, condition in cases:
            if condition != FALSE:
                found.setdefault(number, []).append(condition)
        return Number(
            tuple((n, self.circuit.any_of(conditions)) for n, conditions in sorted(found.items()))
        )

    def combine(self, a: Number, b: Number, operation: Callable[[int, int], int]) -> Number:
        """The result of an operation on two numbers."""
        return self.gather(
            (operation(n, m), self.circuit.both(x, y)) for n, x in a.cases for m, y in b.cases
        )

    def size(self, value: Value) -> Number:
        """The number of members of a set, or of entries of a sequence."""
        if isinstance(value, Entries):
            return self.combine(ordinal(value.last), ordinal(value.after), operator.sub)
        return self.total((there, Number(((1, TRUE),))) for there, _ in self.distinct(value))

    def total(self, parts: Iterable[tuple[Literal, Number]]) -> Number:
        """The sum of numbers, each of which counts under its condition."""
        found = Number(((0, TRUE),))
        for there, number in parts:
            counted = self.choose([(there, number), (-there, Number(((0, TRUE),)))])
            assert isinstance(counted, Number)
            found = self.combine(found, counted, operator.add)
        return found

    # --- sets

    def distinct(self, value: Value) -> list[tuple[Literal, Value]]:
        """The possible members of a set, such that no value is contained twice."""
        members = self.members(value)
        if isinstance(value, Mask):
            return members
        return [
            (
                self.circuit.all_of(
                    (there, *(-self.circuit.both(x, self.equal(m, member)) for x, m in members[:i]))
                ),
                member,
            )
            for i, (there, member) in enumerate(members)
        ]

    def mask(self, of: Type, bits: dict[int, Literal]) -> Mask:
        """A mask without impossible members."""
        return Mask(of, tuple((i, x) for i, x in sorted(bits.items()) if x != FALSE))

    def members(self, value: Value) -> list[tuple[Literal, Value]]:
        """The possible members of a set. Each has the condition that the set contains it."""
        if isinstance(value, Mask):
            constants = self.domains.members(value.of)
            return [(literal, constants[i]) for i, literal in value.bits]
        assert isinstance(value, Slots)
        return list(value.members)

    def collect(self, of: Type, members: Iterable[tuple[Literal, Value]]) -> Value:
        """The set of the given members. Each has the condition that the set contains it."""
        given = [(there, v) for there, v in members if there != FALSE]
        if not self.domains.small(of):
            return Slots(tuple(given))
        numbers = self.gather(
            (number, self.circuit.both(there, match))
            for there, value in given
            for number, match in self._numbers(of, value)
        )
        return Mask(of, numbers.cases)

    def _numbers(self, of: Type, value: Value) -> Iterator[tuple[int, Literal]]:
        """The possible numbers of a value in its type's domain.

        Each has the condition that the value has this number.
        """
        if (known := self.domains.numbers(of).get(value)) is not None:
            yield known, TRUE
            return
        for number in range(self.domains.count(of)):
            match = self.equal(value, self.domains.member(of, number))
            if match != FALSE:
                yield number, match

    def contains(self, value: Value, element: Value) -> Literal:
        """Whether an element is in a set."""
        if (
            isinstance(value, Mask)
            and (number := self.domains.numbers(value.of).get(element)) is not None
        ):
            return dict(value.bits).get(number, FALSE)
        return self.circuit.any_of(
            self.circuit.both(there, self.equal(member, element))
            for there, member in self.members(value)
        )

    def insert(self, value: Value, new: Value) -> Value:
        """A set with the members of another one. Each takes a slot of its own."""
        return (
            Slots((*value.members, *self.members(new)))
            if isinstance(value, Slots)
            else self.union(value, new)
        )

    def union(self, a: Value, b: Value) -> Value:
        """Union."""
        if isinstance(a, Slots) and isinstance(b, Slots):
            return Slots(a.members + tuple(slot for slot in b.members if slot not in a.members))
        return self._bitwise(a, b, lambda x, y: self.circuit.any_of((x, y)))

    def intersection(self, a: Value, b: Value) -> Value:
        """Intersection."""
        if isinstance(a, Slots):
            return Slots(
                tuple(
                    (self.circuit.both(there, self.contains(b, member)), member)
                    for there, member in a.members
                )
            )
        return self._bitwise(a, b, self.circuit.both)

    def difference(self, a: Value, b: Value) -> Value:
        """Difference."""
        if isinstance(a, Slots):
            return Slots(
                tuple(
                    (self.circuit.both(there, -self.contains(b, member)), member)
                    for there, member in a.members
                )
            )
        return self._bitwise(a, b, lambda x, y: self.circuit.both(x, -y))

    def _bitwise(self, a: Value, b: Value, gate: Callable[[Literal, Literal], Literal]) -> Mask:
        assert isinstance(a, Mask) and isinstance(b, Mask)
        one, other = dict(a.bits), dict(b.bits)
        return self.mask(
            a.of,
            {i: gate(one.get(i, FALSE), other.get(i, FALSE)) for i in one.keys() | other.keys()},
        )

    def subset(self, a: Value, b: Value) -> Literal:
        """Whether a set is a subset of another."""
        if isinstance(a, Mask) and isinstance(b, Mask):
            other = dict(b.bits)
            return self.circuit.all_of(
                self.circuit.any_of((-x, other.get(i, FALSE))) for i, x in a.bits
            )
        kept = set(self.members(b))
        return self.circuit.all_of(
            self.circuit.any_of((-slot[0], self.contains(b, slot[1])))
            for slot in self.members(a)
            if slot not in kept
        )

    # --- sequences

    def moved(
        self, value: Entries, by: Sequence[tuple[Literal, int]], length: dict[int, Literal]
    ) -> Entries:
        """A sequence with its entries moved towards the front, and with a new length."""
        places = range(1, len(value.entries) + 1)
        held = [
            self._perhaps(
                [(x, value.entries[i + n - 1]) for x, n in by if x != FALSE and i + n in places]
            )
            for i in places
        ]
        last = Element(tuple(length.get(n, FALSE) for n in range(len(value.last.literals))))
        return Entries(Element((TRUE, *(FALSE for _ in last.literals[1:]))), last, tuple(held))

    def occupied(self, value: Entries, position: int) -> Literal:
        """Whether a sequence or window holds an entry at a position."""
        return self.circuit.both(
            self.circuit.any_of(value.after.literals[:position]),
            self.circuit.any_of(value.last.literals[position:]),
        )
