"""Finds the values of a definition that may exceed their sorts, and the variables that get them."""

import functools
from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from ionian.language import ir
from ionian.language.scope_bounds.inlining import Inliner, with_parts
from ionian.language.types import SeqType, SortType, sorts_of

type Sorts = frozenset[SortType]
type Block = tuple[ir.Statement, ...]
Change = ir.Store | ir.Insert | ir.Remove
_NONE: Sorts = frozenset()


class Flow:
    """The sorts that each expression of an action or a property may exceed.

    Attributes:
        body: The action's statements, without the calls through which such a value may pass.
        definitions: The value of each local name within an expression.
        stored: For each variable, the sorts that its new value may exceed.
        transient: The same for the variables in which the step may replace such a value again.
            Any other variable is read only while it fits: otherwise the step has left the scope.
    """

    def __init__(self, definition: ir.Action | ir.Expr, history: frozenset[str]) -> None:
        self.history, self.inliner = history, Inliner(definition)
        self.names: dict[str, Sorts] = {}
        self.definitions: dict[str, ir.Expr] = {}
        self._iterating: set[str] = set()
        self.stored: dict[str, Sorts] = {}
        self.transient: dict[str, Sorts] = {}
        self.body: Block = ()
        if isinstance(definition, ir.Action):
            self._parameters = {binder.name for binder in definition.parameters}
            self.body = self._block(definition.body)
            while (found := self._transient()) != self.transient:
                self.transient = found
                self.body = self._block(self.body)

    def exceeds(self, node: object) -> Sorts:
        """The sorts that an inlined expression, or the members of a domain, may exceed."""
        match node:
            case ir.Expr() if not any(sort.ordered for sort in sorts_of(node.type)):
                return _NONE
            case ir.Name():
                return self.names.get(node.name, _NONE)
            case ir.Read():
                return self.transient.get(node.variable, _NONE)
            case ir.LetIn(body=whole) | ir.At(sequence=whole) | ir.Entry(map=whole):
                return self.exceeds(whole) & sorts_of(node.type)
            case ir.Slice(sequence=whole) | ir.Part(sequence=whole):
                return self.exceeds(whole)
            case ir.Splice():
                return self.exceeds(node.sequence) | self.exceeds(node.window)
            case ir.Extremum(operator="min"):
                return self.exceeds(node.left) & self.exceeds(node.right)
            case ir.Binder():
                return self.exceeds(node.domain) & sorts_of(node.type)
        found = _NONE.union(*map(self.exceeds, ir.children(node)))
        if not isinstance(node, ir.Expr):
            return found
        if ir.is_sum(node) and not self.is_after_last(node):
            found |= {sort_of_sum(node)}
        return found & sorts_of(node.type)

    def is_after_last(self, node: object) -> bool:
        """Whether a node is `self.log.last + 1`, a position that every scope has."""
        match node:
            case ir.Neighbour(of=ir.Bound(sequence=ir.Read(variable=name)), by=1):
                return name not in self.history and name not in self.transient
        return False

    def inlined(self, node: Any) -> Any:
        """A node without the calls that matter. Notes what its names may exceed."""
        match node:
            case ir.Let() | ir.LetIn():
                node = replace(node, value=self.inlined(node.value))
                self.names[node.name] = self.exceeds(node.value)
                if isinstance(node, ir.Let):
                    return node
                if node.name not in self._iterating:
                    self.definitions[node.name] = node.value
                return replace(node, body=self.inlined(node.body))
            case ir.Binder():
                # `next` and `max` give the name of their loop to the position that they find.
                # That definition must not replace the name within the loop.
                self._iterating.add(node.name)
                self.definitions.pop(node.name, None)
                node = replace(node, domain=self.inlined(node.domain))
                self.names[node.name] = self.exceeds(node)
                return replace(node, filters=tuple(map(self.inlined, node.filters)))
        node = with_parts(node, self.inlined)
        if isinstance(node, ir.Call) and self._matters(node):
            return self.inlined(self.inliner.call(node))
        return node

    def _matters(self, call: ir.Call) -> bool:
        if any(map(self.exceeds, call.arguments)) or ir.may_leave_scope(call.helper.body):
            return True
        return not ir.reads(call.helper.body).isdisjoint(self.transient)

    def _block(self, body: Block) -> Block:
        return tuple(found for statement in body for found in self._statement(statement))

    def _statement(self, s: ir.Statement) -> Block:
        match s:
            case ir.Perform():
                return self._block(self.inliner.perform(s))
            case ir.If():
                s = replace(s, condition=self.inlined(s.condition))
                return (replace(s, then=self._block(s.then), otherwise=self._block(s.otherwise)),)
            case ir.ForEach():
                return (replace(s, body=self._block(s.body)),)
        s = self.inlined(s)
        if isinstance(s, ir.Store | ir.Insert) and (sorts := self.exceeds(given(s))):
            self.stored[s.variable] = self.stored.get(s.variable, _NONE) | sorts
        return (s,)

    @functools.cached_property
    def replaced_maps(self) -> set[str]:
        """The maps that may get a key beyond the scope, and then a whole new value without it."""
        return {
            s.variable
            for s, rest in continued(self.body)
            if isinstance(s, Change) and any(map(self.exceeds, s.keys))
            for later, _ in continued(rest)
            if isinstance(later, ir.Store) and later.variable == s.variable and not later.keys
        }

    def _transient(self) -> dict[str, Sorts]:
        return {
            s.variable: self.stored[s.variable]
            for s, rest in continued(self.body)
            if isinstance(s, ir.Store | ir.Insert) and self.exceeds(given(s))
            if any(self._may_replace(later, s.variable) for later, _ in continued(rest))
        }

    def _may_replace(self, s: ir.Statement, variable: str) -> bool:
        """Whether a statement may take a value that does not fit out of a variable."""
        if isinstance(s, ir.Store) and s.variable == variable:
            return ir.Read(type=s.value.type, variable=variable, keys=s.keys) not in kept(s.value)
        if isinstance(s, ir.Remove) and s.variable == variable:
            names = {n.name for n in ir.walk(s.element, False) if isinstance(n, ir.Name)}
            may_be_member = variable in ir.reads(s.element) or not names <= self._parameters
            return may_be_member or bool(self.exceeds(s.element))
        return False


def sort_of_sum(sum_: ir.Expr) -> SortType:
    """The sort that a sum or a longer sequence may exceed."""
    sort = sum_.type.index if isinstance(sum_.type, SeqType) else sum_.type
    assert isinstance(sort, SortType)
    return sort


def given(change: Change) -> ir.Expr:
    """The value that a statement stores, adds or removes."""
    return change.value if isinstance(change, ir.Store) else change.element


def continued(body: Block, after: Block = ()) -> Iterator[tuple[ir.Statement, Block]]:
    """All inlined statements in order, each with those that run after it.

    The later iterations of a loop are not among those, because they change other entries.
    """
    for position, statement in enumerate(body):
        rest = (*body[position + 1 :], *after)
        yield statement, rest
        if isinstance(statement, ir.If):
            yield from continued(statement.then, rest)
            yield from continued(statement.otherwise, rest)
        if isinstance(statement, ir.ForEach):
            yield from continued(statement.body, rest)


def kept_parts(e: ir.Expr) -> tuple[ir.Expr, ...]:
    """The direct parts that must all fit if a value is to fit."""
    match e:
        case ir.RecordExpr(fields=parts) | ir.SetExpr(elements=parts):
            return parts
        case ir.Some(value=part) | ir.Unwrap(option=part) | ir.Neighbour(of=part, by=1):
            return (part,)
        case ir.Shift(operator="+") if ir.never_negative(e.by):
            return (e.of,)
        case ir.Append():
            return e.sequence, e.entry
        case ir.Concat() | ir.Extremum(operator="max") | ir.SetOperation(operator="|"):
            return e.left, e.right
    return ()


def kept(e: ir.Expr) -> list[ir.Expr]:
    """A value, and its `kept_parts` at any depth."""
    return [e, *(inner for part in kept_parts(e) for inner in kept(part))]
