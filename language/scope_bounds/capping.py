"""Rewrites expressions so that they mean the same if an engine caps sums and sequences."""

import enum
from dataclasses import replace
from typing import Any

from ionian.language import ir
from ionian.language.scope_bounds.conditions import (
    TRUE,
    all_of,
    below,
    branch,
    defined_if,
    either,
    for_all,
    negated,
)
from ionian.language.scope_bounds.flow import Flow, Sorts, kept_parts
from ionian.language.scope_bounds.inlining import Inliner, with_parts
from ionian.language.types import (
    BOOL,
    INT,
    MapType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    SortType,
    WindowType,
    sorts_of,
)

_ONE = ir.Const(type=INT, value=1)
_PASSING = (
    *(ir.Conditional, ir.LetIn, ir.Extremum, ir.ExtremumOver),
    *(ir.SetComprehension, ir.MapComprehension, ir.IsNone, ir.Fits),
)
"""With capped parts, these give the capped result."""


class Sums(enum.Enum):
    """What an engine can do with sums."""

    EXACT = "It has values of any size, as TLC does."
    COUNTED = "It caps values, and has plain numbers."
    ORDERED = "It caps values, and knows only their order, as first-order formulas do."


class Capping:
    """Rewrites the inlined expressions of one definition.

    Attributes:
        roomy: The sorts that the engine must not cap, each with a place that is the reason.
    """

    def __init__(self, flow: Flow, sums: Sums) -> None:
        self.flow, self.sums, self.exceeds = flow, sums, flow.exceeds
        self.roomy: dict[SortType, ir.Place] = {}

    def value(self, node: Any) -> Any:
        """A node with the same meaning, except that a value beyond its sort may be capped."""
        if self.sums is Sums.EXACT:
            return node
        large = [p for p in ir.children(node) if isinstance(p, ir.Expr) and self.exceeds(p)]
        if large and not isinstance(node, _PASSING) and not kept_parts(node):
            if (exact := self._consumer(node)) is not None:
                return exact
            for part in large:
                self._exactly(part)
        return with_parts(node, self.value)

    def _consumer(self, e: object) -> ir.Expr | None:
        """An expression that uses a value beyond its sort. None if it needs headroom."""
        match e:
            case ir.Ordinal():
                return self.number(e.of)
            case ir.Compare():
                return self._compare(e)
            case ir.Member() if not self.exceeds(e.set):
                return all_of(with_parts(e, self.value), self.fits(e.element))
            case ir.Read():
                return replace(e, keys=tuple(map(self.key, e.keys)))
            case ir.Entry():
                return replace(e, map=self._exactly(e.map), keys=tuple(map(self.key, e.keys)))
            case ir.Neighbour() | ir.Shift() if self.sums is Sums.COUNTED:
                zero = ir.Const(type=e.type, value=0)
                return ir.Shift(type=e.type, of=zero, operator="+", by=self._sum(e), place=e.place)
            case ir.At() | ir.Slice() | ir.Splice() if not self.exceeds(e.sequence):
                # No sequence has an entry at the greatest position, nor at a later one.
                return None if self.exceeds(e) else with_parts(e, self.value)
            case ir.Part() if not self.exceeds(e):
                return replace(with_parts(e, self.value), first=self.key(e.first))
            case ir.Field() if not self.exceeds(e):
                return with_parts(e, self.value)
        return None

    def _compare(self, e: ir.Compare) -> ir.Expr | None:
        match e.left, e.right:
            case ir.Neighbour(of=left, by=1), ir.Neighbour(of=right, by=1):
                shorter: ir.Expr = self.value(replace(e, left=left, right=right))
                return shorter
        low, high = e.ascending.left, e.ascending.right
        large, other = (low, high) if self.exceeds(low) else (high, low)
        if self.exceeds(other) or _is_written_number(other):
            if self.sums is Sums.ORDERED or not isinstance(large.type, SortType):
                return None
            return replace(e, left=self.number(e.left), right=self.number(e.right))
        capped = with_parts(e, self.value)
        if e.operator == "==" or (e.operator != "!=" and large is low):
            return all_of(capped, self.fits(large))
        if e.operator != "!=" and isinstance(large.type, SetType):
            return None
        return either(capped, negated(self.fits(large)))

    def key(self, e: ir.Expr) -> ir.Expr:
        """A key of a map or a position, which is undefined beyond the scope."""
        key: ir.Expr = self.value(e)
        if not self.exceeds(e) or self.sums is Sums.EXACT:
            return key
        return defined_if(self.fits(e), key, e.place)

    def _exactly(self, e: ir.Expr) -> ir.Expr:
        """A value that is not capped, because its sorts get headroom."""
        self.roomy = dict.fromkeys(self.exceeds(e), e.place) | self.roomy
        value: ir.Expr = self.value(e)
        return value

    def fits(self, e: ir.Expr) -> ir.Expr:
        """The condition that a value is within the scope."""
        if not self.exceeds(e):
            return TRUE
        if parts := kept_parts(e):
            return all_of(*map(self.fits, parts), self._own_size(e) if ir.is_sum(e) else TRUE)
        match e:
            case ir.Name() if e.name in self.flow.definitions:
                return self.fits(self.flow.definitions[e.name])
            case ir.LetIn():
                return below(e, self.value(e.value), self.fits(e.body))
            case ir.Conditional():
                return branch(self.value(e.condition), self.fits(e.then), self.fits(e.otherwise))
            case ir.Neighbour() | ir.Shift():
                return self._own_size(e)
            case ir.Extremum():
                return either(self.fits(e.left), self.fits(e.right))
            case ir.ExtremumOver(operator="min"):
                return negated(for_all(self._binders(e), negated(self.fits(e.body))))
            case (
                ir.ExtremumOver(body=each)
                | ir.SetComprehension(element=each)
                | ir.MapComprehension(value=each)
            ):
                return for_all(self._binders(e), self.fits(each))
        return all_parts_fit(self._exactly(e), self.exceeds(e), self.flow.inliner)

    def _own_size(self, e: ir.Expr) -> ir.Expr:
        return ir.Fits(type=BOOL, of=self.value(e), place=e.place)

    def _binders(
        self, e: ir.ExtremumOver | ir.SetComprehension | ir.MapComprehension
    ) -> tuple[ir.Binder, ...]:
        return tuple(map(self.value, e.binders))

    def number(self, e: ir.Expr) -> ir.Expr:
        """The plain number of an element, which is never capped."""
        match e:
            case ir.Const():
                return replace(e, type=INT)
            case _ if not self.exceeds(e):
                pass
            case ir.Name() if e.name in self.flow.definitions:
                return self.number(self.flow.definitions[e.name])
            case ir.LetIn():
                return below(e, self.value(e.value), self.number(e.body))
            case ir.Conditional():
                then, otherwise = self.number(e.then), self.number(e.otherwise)
                return branch(self.value(e.condition), then, otherwise)
            case ir.Neighbour() | ir.Shift() if ir.may_pass_end(e, "-"):
                # An element below 0 is undefined, and a plain number is not.
                name = self.flow.inliner.fresh("element")
                return ir.LetIn(type=INT, name=name, value=self.value(e), body=self._sum(e))
            case ir.Neighbour() | ir.Shift():
                return self._sum(e)
            case ir.Extremum():
                return replace(e, type=INT, left=self.number(e.left), right=self.number(e.right))
            case ir.ExtremumOver():
                return replace(e, type=INT, binders=self._binders(e), body=self.number(e.body))
        return ir.Ordinal(type=INT, of=self._exactly(e), place=e.place)

    def _sum(self, e: ir.Neighbour | ir.Shift) -> ir.Expr:
        if isinstance(e, ir.Shift):
            sign, by = e.operator, self.value(e.by)
        else:
            sign, by = "+" if e.by > 0 else "-", _ONE
        left = self.number(e.of)
        return ir.Arithmetic(type=INT, operator=sign, left=left, right=by, place=e.place)


def _is_written_number(e: ir.Expr) -> bool:
    """Whether a value is compared with a number as in `x == 3`, which no scope needs to have."""
    if isinstance(e, ir.Some):
        return _is_written_number(e.value)
    return isinstance(e, ir.Const) and bool(e.value)


def all_parts_fit(e: ir.Expr, sorts: Sorts, names: Inliner) -> ir.Expr:
    """The condition that a value exceeds none of some sorts, which must have headroom."""

    def fits(part: ir.Expr) -> ir.Expr:
        return all_parts_fit(part, sorts, names)

    match e.type:
        case _ if sorts.isdisjoint(sorts_of(e.type)):
            return TRUE
        case OptionType(of=of):
            return either(ir.IsNone(type=BOOL, option=e), fits(ir.Unwrap(type=of, option=e)))
        case RecordType(fields=fields):
            return all_of(*(fits(ir.Field(type=t, record=e, name=name)) for name, t in fields))
        case SetType(of=of):
            member = ir.Binder(names.fresh("member"), of, ir.SetDomain(e))
            return for_all((member,), fits(member.as_name))
        case SeqType(index=index, of=of) | WindowType(index=index, of=of):
            position = ir.Binder(names.fresh("position"), index, ir.IndexDomain(e))
            each = fits(ir.At(type=of, sequence=e, position=position.as_name))
            length = ir.Fits(type=BOOL, of=e) if index in sorts else TRUE
            return all_of(length, for_all((position,), each))
        case MapType(keys=types, value=of):
            binders = tuple(ir.Binder(names.fresh("key"), t, ir.SortDomain(t)) for t in types)
            keys = tuple(binder.as_name for binder in binders)
            if isinstance(e, ir.Read) and not e.keys:
                return for_all(binders, fits(replace(e, type=of, keys=keys)))
            return for_all(binders, fits(ir.Entry(type=of, map=e, keys=keys)))
    return ir.Fits(type=BOOL, of=e)


def capped(condition: ir.Expr, *parameters: ir.Binder) -> ir.Expr:
    """A property's condition in a form that suits every engine."""
    if not ir.may_leave_scope(condition):
        return condition
    flow = Flow(for_all(parameters, condition), frozenset())
    result: ir.Expr = Capping(flow, Sums.COUNTED).value(flow.inlined(condition))
    return result
