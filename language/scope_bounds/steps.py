"""Rewrites an action so that only its `Within` statements stop it at the bounds of the scope."""

import functools
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.language.scope_bounds.capping import Capping, Sums
from ionian.language.scope_bounds.conditions import TRUE, all_of
from ionian.language.scope_bounds.flow import Block, Change, Flow, Sorts, continued, given
from ionian.language.scope_bounds.inlining import with_parts
from ionian.language.scope_bounds.lookups import (
    Undecided,
    lookup_at,
    lookups,
    maps_on_the_way_out,
    where_evaluated,
)
from ionian.language.types import BOOL, INT, SortType, Type


@dataclass(frozen=True)
class Explicit:
    """An action with explicit bounds checks.

    Attributes:
        body: The statements for an engine.
        roomy: The sorts that need headroom, each with a place that is the reason.
        leaving_maps: The maps whose missing entries make the step leave the scope.
    """

    body: Block
    flow: Flow
    roomy: Mapping[SortType, ir.Place]
    leaving_maps: frozenset[str]

    @functools.cached_property
    def exceeding(self) -> dict[str, Sorts]:
        """For each variable, the sorts that the step may exceed in its values or keys."""
        exceeded = dict(self.flow.stored)
        for statement, _ in continued(self.flow.body):
            for use in lookups(self.flow, statement):
                known = exceeded.get(use.variable, frozenset())
                exceeded[use.variable] = known.union(*map(self.flow.exceeds, use.keys))
        return {name: sorts for name, sorts in exceeded.items() if name}


def explicit(protocol: ir.ProtocolIR, action: ir.Action, sums: Sums = Sums.COUNTED) -> Explicit:
    """An action of a protocol, or its `init`, for one kind of engine."""
    history = frozenset(v.name for v in protocol.variables if v.kind == "history")
    known: dict[object, Explicit] = ir.results_for(action)
    if (history, sums) not in known:
        if ir.may_leave_scope(action):
            known[history, sums] = _Rewriting(Flow(action, history), sums).whole(protocol)
        else:
            known[history, sums] = Explicit(action.body, Flow(TRUE, history), {}, frozenset())
    return known[history, sums]


def history_checks(*statements: ir.Statement) -> list[ir.Within]:
    """The tests whether history fits, among some rewritten statements."""
    return [s for s, _ in continued(statements) if isinstance(s, ir.Within) and s.of_history]


def place_of_store(flow: Flow, variable: str) -> ir.Place:
    """The first statement that may give a variable a value beyond the scope."""
    changes = (s for s, _ in continued(flow.body) if isinstance(s, Change))
    return next(s.place for s in changes if s.variable == variable and flow.exceeds(given(s)))


class _Rewriting(Capping):
    def __init__(self, flow: Flow, sums: Sums) -> None:
        super().__init__(flow, sums)
        self.leaving_maps = maps_on_the_way_out(flow)
        self._companions: dict[str, dict[Type, ir.Name]] = {}
        """For a local name: the names that say whether its value fits, and what its number is.

        They are set beside it, because the state may change before they are used.
        """

    def whole(self, protocol: ir.ProtocolIR) -> Explicit:
        body = list(self._block(self.flow.body))
        for name in self.flow.transient:
            place = place_of_store(self.flow, name)
            held = ir.Read(type=protocol.variable(name).type, variable=name, place=place)
            body += self._within(self.fits(held), place, name)
        return Explicit(tuple(body), self.flow, self.roomy, self.leaving_maps)

    def fits(self, e: ir.Expr) -> ir.Expr:
        return self._companion(e, BOOL, "fits") or super().fits(e)

    def number(self, e: ir.Expr) -> ir.Expr:
        return self._companion(e, INT, "number") or super().number(e)

    def _companion(self, e: ir.Expr, type_: Type, suffix: str) -> ir.Expr | None:
        if not isinstance(e, ir.Name) or e.name not in self._companions:
            return None
        known = self._companions[e.name]
        if type_ not in known:
            known[type_] = ir.Name(type=type_, name=self.flow.inliner.fresh(f"{e.name}_{suffix}"))
        return known[type_]

    def _block(self, body: Block) -> Block:
        block: list[ir.Statement] = []
        for position, s in enumerate(body):
            block += self._before(s)
            if isinstance(s, ir.Let) and self.exceeds(s.value):
                return (*block, *self._with_companions(s, body[position + 1 :]))
            if isinstance(s, ir.Insert) and self.exceeds(s.element):
                block += self._further_elements(body[position + 1 :])
            block += self._statement(s)
        return tuple(block)

    def _further_elements(self, rest: Block) -> Iterator[ir.Statement]:
        for s in rest:
            if not (isinstance(s, ir.Insert) and s.is_further):
                return
            yield from (*self._before(s), *self._evaluated(self.value(s.element)))

    def _with_companions(self, s: ir.Let, rest: Block) -> Iterator[ir.Statement]:
        self._companions[s.name] = {}
        later = self._block(rest)
        yield with_parts(s, self.value)
        for type_, name in self._companions.pop(s.name).items():
            value = self.fits(s.value) if type_ == BOOL else self.number(s.value)
            yield ir.Let(name=name.name, value=value)
        yield from later

    def _before(self, s: ir.Statement) -> Iterator[ir.Statement]:
        """What must fit before a statement's expressions are evaluated."""
        if self.sums is Sums.ORDERED:
            with suppress(Undecided):
                yield from self._within(self.value(where_evaluated(s, self._exists)), s.place)
        if self.leaving_maps:
            has_entries = where_evaluated(s, self._has_entry, self._has_value)
            yield from self._within(self.value(has_entries), s.place)

    def _has_value(self, e: ir.Expr) -> ir.Expr:
        """True or undefined. A missing entry must not hide an error that CPython meets first."""
        if self.sums is Sums.EXACT or not ir.may_lack_value(self.value(e)):
            return TRUE
        return ir.LetIn(type=BOOL, name=self.flow.inliner.fresh("evaluated"), value=e, body=TRUE)

    def _exists(self, node: object) -> ir.Expr:
        """This is always true, but formulas know it only if they are told."""
        if isinstance(node, ir.Expr) and self.flow.is_after_last(node):
            return ir.Fits(type=BOOL, of=node)
        return TRUE

    def _has_entry(self, node: object) -> ir.Expr:
        lookup = lookup_at(self.flow, node)
        if lookup is None or isinstance(node, ir.Store) or lookup.variable not in self.leaving_maps:
            return TRUE
        return lookup.is_listed or all_of(*map(self.fits, lookup.keys))

    def _statement(self, s: ir.Statement) -> Iterator[ir.Statement]:
        match s:
            case ir.If():
                then, otherwise = self._block(s.then), self._block(s.otherwise)
                yield replace(s, condition=self.value(s.condition), then=then, otherwise=otherwise)
            case ir.ForEach():
                yield replace(s, body=self._block(s.body))
            case ir.Store() | ir.Insert() | ir.Remove():
                yield from self._change(s)
            case _:
                yield with_parts(s, self.value)

    def _change(self, s: Change) -> Iterator[ir.Statement]:
        new = replace(with_parts(s, self.value), keys=tuple(map(self.key, s.keys)))
        may_not_leave = self.flow.history | (self.flow.replaced_maps - self.leaving_maps)
        key_leaves = isinstance(s, ir.Store) and s.variable not in may_not_leave
        if key_leaves and any(map(self.exceeds, s.keys)):
            yield from self._evaluated(given(new), *map(self.value, s.keys))
            yield from self._within(all_of(*map(self.fits, s.keys)), s.place)
        if s.variable in self.flow.transient:
            self.roomy = dict.fromkeys(self.exceeds(given(s)), s.place) | self.roomy
            yield new
        elif not self.exceeds(given(s)):
            yield new
        elif isinstance(s, ir.Remove):
            yield from self._evaluated(*new.keys, given(new))
            yield ir.If(condition=self.fits(s.element), then=(new,), otherwise=())
        elif self.sums is Sums.COUNTED and ir.may_lack_value(new):
            # CPython evaluates the whole statement before anything is stored.
            fits = ir.Name(type=BOOL, name=self.flow.inliner.fresh("fits"))
            yield from (ir.Let(name=fits.name, value=self.fits(given(s))), new)
            yield from self._within(fits, s.place, s.variable)
        else:
            yield from self._within(self.fits(given(s)), s.place, s.variable, new)
            yield new

    def _evaluated(self, *values: ir.Expr) -> Iterator[ir.Statement]:
        """Statements that only show whether some expressions have a value."""
        for value in filter(ir.may_lack_value, () if self.sums is Sums.EXACT else values):
            yield ir.Let(name=self.flow.inliner.fresh("evaluated"), value=value)

    def _within(
        self, fits: ir.Expr, place: ir.Place, variable: str = "", store: Change | None = None
    ) -> Iterator[ir.Statement]:
        if fits is not TRUE:
            values = (*store.keys, given(store)) if store else ()
            is_history = variable in self.flow.history
            yield ir.Within(values=values, condition=fits, of_history=is_history, place=place)
