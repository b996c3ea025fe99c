"""Rewrites expressions so that they visit the members of a large set, and never build the set."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import reduce
from typing import Any

from ionian.language import ir
from ionian.language.scope_bounds.conditions import negated
from ionian.language.scope_bounds.inlining import with_parts
from ionian.language.types import BOOL, INT, RecordType, SetType, SortType, Type
from ionian.model_check.explore.common.ir_copies import Copier, is_total

_MAX_IN_A_WORD = 60
TRUE = ir.Const(type=BOOL, value=True)
type Loop = ir.Quantifier | ir.SetComprehension | ir.Total | ir.ExtremumOver


@dataclass(frozen=True)
class Source:
    """Some members of a set: if all guards are true, the element for each choice of the binders."""

    guards: tuple[ir.Expr, ...]
    binders: tuple[ir.Binder, ...]
    element: ir.Expr

    def where(self, *tests: ir.Expr) -> Source:
        """The members that also pass some tests."""
        if not self.binders:
            return replace(self, guards=(*self.guards, *tests))
        *outer, last = self.binders
        return replace(self, binders=(*outer, replace(last, filters=(*last.filters, *tests))))

    def under(self, guard: ir.Expr) -> Source:
        """The same members, but only if a condition is true."""
        return replace(self, guards=(guard, *self.guards))

    @property
    def is_distinct(self) -> bool:
        """Whether different choices give different elements."""
        parts = self.element.fields if isinstance(self.element, ir.RecordExpr) else (self.element,)
        return all(_name_of(binder) in parts for binder in self.binders)

    @property
    def is_in_order(self) -> bool:
        """Whether the elements come in the order of the set."""
        return list(map(_name_of, self.binders)) in ([], [self.element])


class Sets:
    """Rewrites the expressions of a protocol at a scope."""

    def __init__(self, sizes: Mapping[type, int]) -> None:
        self.sizes, self.copier = sizes, Copier("s")
        self._helpers: dict[int, tuple[ir.Helper, ir.Helper]] = {}

    def is_large(self, type_: Type) -> bool:
        """Whether a type is that of sets which may not fit into a word."""
        match type_:
            case SetType(of=SortType(cls=cls, ordered=True)):
                return self.sizes.get(cls, 0) > _MAX_IN_A_WORD
        return isinstance(type_, SetType) and isinstance(type_.of, RecordType)

    def is_computed(self, e: ir.Expr) -> bool:
        """Whether an expression builds a large set."""
        kinds = (ir.SetComprehension, ir.SetOperation, ir.Conditional, ir.LetIn)
        builds = bool(e.elements) if isinstance(e, ir.SetExpr) else isinstance(e, kinds)
        return builds and self.is_large(e.type)

    def rewritten(self, node: Any) -> Any:
        """An expression, or a part of one. It is the same object if it builds no large set."""
        match node:
            case ir.Call() if any(self.is_large(e.type) for e in (node, *node.arguments)):
                return self.rewritten(self.copier.opened(node))
            case ir.Call(helper=helper) if self._helper(helper) is not helper:
                node = replace(node, helper=self._helper(helper))
            case ir.LetIn(name=name, value=value, body=body) if self.is_large(value.type):
                body = self.rewritten(self.copier.substituted(body, {name: value}))
                return self._after(self.rewritten(value), body)
            case ir.Compare() if test := ir.emptiness(node):
                if self.is_computed(members := self.rewritten(test.size.of)):
                    filled = self._after(members, self._exists(self.sources(members)))
                    return negated(filled) if test.if_empty else filled
        return self._visiting(with_parts(node, self.rewritten))

    def _helper(self, helper: ir.Helper) -> ir.Helper:
        if id(helper) not in self._helpers:
            body = self.rewritten(helper.body)
            new = helper if body is helper.body else replace(helper, body=body)
            self._helpers[id(helper)] = helper, new  # keeps `helper` alive, so its id stays unique
        return self._helpers[id(helper)][1]

    def _visiting(self, node: object) -> object:
        """A node whose parts are rewritten already."""
        match node:
            case ir.Member(element=element, set=members) if self.is_computed(members):
                name = ir.Name(type=element.type, name=self.copier.fresh("wanted"))
                test = self._after(members, self.has(members, name))
                return ir.LetIn(type=BOOL, name=name.name, value=element, body=test)
            case ir.Size(of=members) if self.is_computed(members):
                return self._size(node)
            case ir.Compare(left=left, right=right) if any(map(self.is_computed, (left, right))):
                return self._after(left, self._after(right, self._compared(node.ascending)))
            case ir.Quantifier() | ir.SetComprehension() | ir.Total() | ir.ExtremumOver():
                return self._flattened(node)
        return node

    # --- The members of a set

    def sources(self, members: ir.Expr) -> list[Source]:
        """Where the members of a set come from. Several sources may have the same member."""
        return list(self._sources(self.copier.copy(members)))

    def _sources(self, members: ir.Expr) -> Iterator[Source]:
        assert isinstance(members.type, SetType)
        match members:
            case ir.SetExpr(elements=elements):
                yield from (Source((), (), element) for element in elements)
            case ir.SetComprehension(element=element, binders=binders):
                yield Source((), binders, element)
            case ir.SetOperation(operator="|", left=left, right=right):
                yield from (*self._sources(left), *self._sources(right))
            case ir.SetOperation(operator=operator, left=left, right=right):
                for source in self._sources(left):
                    shared = self.has(right, source.element)
                    yield source.where(shared if operator == "&" else negated(shared))
            case ir.Conditional(condition=test, then=then, otherwise=otherwise):
                yield from (source.under(test) for source in self._sources(then))
                yield from (source.under(negated(test)) for source in self._sources(otherwise))
            case ir.LetIn(name=name, value=value, body=body):
                yield from self._sources(self.copier.substituted(body, {name: value}))
            case _:
                name = self.copier.fresh("member")
                binder = ir.Binder(name, members.type.of, ir.SetDomain(members))
                yield Source((), (binder,), _name_of(binder))

    def has(self, members: ir.Expr, element: ir.Expr) -> ir.Expr:
        """The condition that a set has an element."""
        if not self.is_computed(members):
            return ir.Member(type=BOOL, element=element, set=members)
        return self._among(self.sources(members), element)

    def _among(self, sources: Sequence[Source], element: ir.Expr) -> ir.Expr:
        same = ir.Compare(type=BOOL, operator="==", left=element, right=element)
        return self._exists([s.where(replace(same, left=s.element)) for s in sources])

    def _exists(self, sources: Sequence[Source]) -> ir.Expr:
        each = []
        for source in sources:
            some = ir.Quantifier(type=BOOL, operator="any", binders=source.binders, body=TRUE)
            each.append(joined("and", (*source.guards, some) if source.binders else source.guards))
        return joined("or", each)

    def _distinct(self, sources: Sequence[Source]) -> list[Source] | None:
        """Sources that have each member once. None if a source may repeat itself."""
        if not all(source.is_distinct for source in sources):
            return None
        return [
            source.where(negated(self._among(sources[:i], source.element))) if i else source
            for i, source in enumerate(sources)
        ]

    def binders_of(self, source: Source) -> tuple[ir.Binder, ...]:
        """At least one binder. The guards become the filters of a loop that runs at most once."""
        if source.binders and not source.guards:
            return source.binders
        once = ir.Binder(self.copier.fresh("once"), BOOL, ir.SortDomain(BOOL))
        return (replace(once, filters=(_name_of(once), *source.guards)), *source.binders)

    def as_comprehensions(self, members: ir.Expr) -> ir.Expr:
        """A set in the form from which compiled code fills a variable."""
        parts: list[ir.Expr] = [
            ir.SetComprehension(type=members.type, element=s.element, binders=self.binders_of(s))
            for s in self.sources(members)
        ]
        return reduce(_union, parts) if parts else ir.SetExpr(type=members.type, elements=())

    # --- Errors within a set

    def evaluation(self, e: ir.Expr) -> ir.Expr:
        """A condition that evaluates all that CPython does for a value, and then is true."""
        if is_total(e):
            return TRUE
        if not self.is_computed(e):
            return ir.LetIn(type=BOOL, name=self.copier.fresh("unused"), value=e, body=TRUE)
        match e:
            case ir.SetComprehension(element=element, binders=binders):
                body = self.evaluation(element)
                return ir.Quantifier(type=BOOL, operator="all", binders=binders, body=body)
            case ir.Conditional():
                then, otherwise = self.evaluation(e.then), self.evaluation(e.otherwise)
                return replace(e, type=BOOL, then=then, otherwise=otherwise)
            case ir.LetIn(body=body):
                return replace(e, type=BOOL, body=self.evaluation(body))
        parts = (part for part in ir.children(e) if isinstance(part, ir.Expr))
        return joined("and", list(map(self.evaluation, parts)))

    def _after(self, members: ir.Expr, body: ir.Expr) -> ir.Expr:
        """Iteration may stop early, and so miss an error that CPython hits in building the set."""
        if is_total(members):
            return body
        name, value = self.copier.fresh("unused"), self.evaluation(members)
        return ir.LetIn(type=body.type, name=name, value=value, body=body)

    # --- Uses of a set

    def _size(self, size: ir.Size) -> ir.Expr:
        sources, one = self._distinct(self.sources(size.of)), ir.Const(type=INT, value=1)
        if not sources:
            return size
        counts: list[ir.Expr] = [
            ir.Total(type=INT, binders=self.binders_of(s), body=one) for s in sources
        ]
        return self._after(size.of, reduce(_sum, counts))

    def _compared(self, e: ir.Compare) -> ir.Expr:
        def exceeds(left: ir.Expr, right: ir.Expr) -> ir.Expr:
            rest = ir.SetOperation(type=left.type, operator="-", left=left, right=right)
            return self._exists(self.sources(rest))

        if e.operator == "<=":
            return negated(exceeds(e.left, e.right))
        if e.operator == "<":
            return joined("and", (negated(exceeds(e.left, e.right)), exceeds(e.right, e.left)))
        differs = joined("or", (exceeds(e.left, e.right), exceeds(e.right, e.left)))
        return differs if e.operator == "!=" else negated(differs)

    def _flattened(self, loop: Loop) -> ir.Expr:
        """A loop that goes through the sources of its sets."""
        for at, binder in enumerate(loop.binders):
            if isinstance(binder.domain, ir.SetDomain) and self.is_computed(binder.domain.set):
                return self._split(loop, at, binder.domain.set)
        return loop

    def _split(self, loop: Loop, at: int, members: ir.Expr) -> ir.Expr:
        sources = self.sources(members)
        if isinstance(loop, ir.Total):
            sources = self._distinct(sources) or []
        binder, later = loop.binders[at], loop.binders[at + 1 :]
        if not sources or (isinstance(loop, ir.ExtremumOver) and sources[1:]):
            return loop
        # The order of the members decides whether `any` comes to an undefined expression.
        is_reordered = len(sources) > 1 or not sources[0].is_in_order
        tests = (*binder.filters, *later, loop.body) if isinstance(loop, ir.Quantifier) else ()
        if is_reordered and not is_total(*tests):
            return loop
        if not is_total(members):
            sources[0] = sources[0].under(self.evaluation(members))
        parts = []
        for source in sources:
            binders = (*loop.binders[:at], *self.binders_of(source.where(*binder.filters)), *later)
            part = replace(loop, binders=binders)
            parts.append(
                self._flattened(self.copier.substituted(part, {binder.name: source.element}))
            )
        if isinstance(loop, ir.Quantifier):
            return joined("or" if loop.operator == "any" else "and", parts)
        return reduce(_sum if isinstance(loop, ir.Total) else _union, parts)


def joined(operator: str, operands: Sequence[ir.Expr]) -> ir.Expr:
    """`and` or `or` of any number of conditions."""
    if len(operands) > 1:
        return ir.Junction(type=BOOL, operator=operator, operands=tuple(operands))
    return operands[0] if operands else ir.Const(type=BOOL, value=operator == "and")


def _name_of(binder: ir.Binder) -> ir.Expr:
    return ir.Name(type=binder.type, name=binder.name)


def _sum(left: ir.Expr, right: ir.Expr) -> ir.Expr:
    return ir.Arithmetic(type=INT, operator="+", left=left, right=right)


def _union(left: ir.Expr, right: ir.Expr) -> ir.Expr:
    return ir.SetOperation(type=left.type, operator="|", left=left, right=right)
