"""Arbitrary well-typed states, reachable or not.

Such a state consists of fresh variables, and the constraints under which they encode values.
"""

from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from ionian.language import ir
from ionian.language.scope_bounds.capping import all_parts_fit
from ionian.language.scope_bounds.inlining import Inliner
from ionian.language.types import (
    BoolType,
    EnumType,
    MapType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    SortType,
    Type,
    WindowType,
    closure,
    sorts_of,
)
from ionian.model_check.bounded.circuit import FALSE, Literal
from ionian.model_check.bounded.expressions import Evaluator
from ionian.model_check.bounded.values import (
    Element,
    Entries,
    Mask,
    Optional,
    Record,
    Slots,
    Table,
    Truth,
    Value,
    Variables,
)

if TYPE_CHECKING:
    from ionian.model_check.bounded.steps import Encoder


@dataclass
class Arbitrary:
    """Makes values from fresh variables. `valid` has their conditions.

    Some sets have too many possible members for one literal each. They have at most `slots`
    members.
    """

    encoder: Encoder
    slots: int
    valid: list[Literal] = field(default_factory=list)

    def state(self) -> Variables:
        """An arbitrary state."""
        return {v.name: self.value(v.type) for v in self.encoder.protocol.ir.variables}

    @property
    def bounded(self) -> tuple[str, ...]:
        """The variables with sets that `slots` limits."""
        variables, small = self.encoder.protocol.ir.variables, self.encoder.domains.small
        return tuple(
            v.name
            for v in variables
            if any(isinstance(t, SetType) and not small(t.of) for t in closure([v.type]))
        )

    def value(self, type_: Type) -> Value:
        """An arbitrary value of a type, within the scope."""
        found, sizes = self._any(type_), self.encoder.protocol.context.sizes
        coded = self.encoder.domains.coded
        if roomy := frozenset(s for s in sorts_of(type_) if coded[s.cls] > sizes[s.cls]):
            name, evaluator = ir.Name(type=type_, name="value"), Evaluator(self.encoder.algebra, {})
            evaluator.names[name.name] = found
            self.valid.append(evaluator.truth(all_parts_fit(name, roomy, Inliner(name))))
        return found

    def _any(self, type_: Type) -> Value:
        circuit, domains = self.encoder.circuit, self.encoder.domains
        match type_:
            case BoolType():
                return Truth(circuit.variable())
            case SortType() | EnumType():
                return self._element(domains.count(type_))
            case OptionType(of=of):
                return Optional(circuit.variable(), self._any(of))
            case RecordType(fields=fields):
                return Record(tuple(self._any(t) for _, t in fields))
            case SetType(of=of) if domains.small(of):
                return Mask(of, tuple((i, circuit.variable()) for i in range(domains.count(of))))
            case SetType(of=of):
                return Slots(tuple((circuit.variable(), self._any(of)) for _ in range(self.slots)))
            case SeqType() | WindowType():
                return self._entries(type_)
            case MapType(value=of):
                return Table(tuple((key, self._any(of)) for key in domains.keys(type_)))
            case _:
                raise AssertionError(type_)

    def _element(self, size: int, beyond: int = 0) -> Element:
        """One of `size` elements. The type has `beyond` more, which are never chosen."""
        literals, conditions = self.encoder.one_of(size)
        self.valid += [*conditions, self.encoder.circuit.any_of(literals)]
        return Element((*literals, *[FALSE] * beyond))

    def _entries(self, type_: SeqType | WindowType) -> Entries:
        domains, capacity = self.encoder.domains, self.encoder.domains.capacity(type_)
        beyond = domains.count(type_.index) - capacity - 1
        last = self._element(capacity + 1, beyond)
        after = (
            self._element(capacity + 1, beyond)
            if isinstance(type_, WindowType)
            else domains.element(type_.index, 0)
        )
        self.valid.append(-self.encoder.algebra.less(last, after))
        return Entries(after, last, tuple(self._any(type_.of) for _ in range(capacity)))
