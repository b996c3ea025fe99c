"""Abstract interpretation of actions.

It finds what an action may do to a few cells of the state, if everything else is unknown.
`abstract_values.py` defines cells and their values.

If a condition is unknown, both branches are run. Quantifiers, sequences and quorums are always
unknown. So the result includes whatever a real step does to the cells. Elements of unordered sorts
are only compared for equality, so a result for some of them holds for all.
"""

import functools
import operator
from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import Any

from ionian.language import ir
from ionian.language.scope_bounds.flow import given, kept
from ionian.language.scope_bounds.steps import explicit
from ionian.language.types import (
    RecordType,
    Type,
    number_of_elements,
)
from ionian.model_check.explore.prepare.reduction.abstract_values import (
    UNKNOWN,
    Branch,
    Cell,
    Free,
    Message,
    elements,
    values,
)
from ionian.platforms.time_limit import poll
from ionian.spec.language import Protocol


class _Beyond(int):
    """An element that the scope does not have. No cell and no message ever holds it."""


type Outcomes = list[tuple[Any, Branch]]
_COMPOSED = (Free, Message, tuple)
"""The values that may have a part that is not chosen yet."""
_COMPARISONS = {
    "==": operator.eq,
    "!=": operator.ne,
    "<": operator.lt,
    "<=": operator.le,
    ">": operator.gt,
    ">=": operator.ge,
}


class Possibilities:
    """Runs the actions of a protocol and follows some `cells`.

    `watched` is for receipts of messages. A branch then ends at the first change outside the cells;
    only known messages may be added to the sets in `messages`. Without `watched`, changes outside
    the cells are ignored. If `cells` is None, `reads` collects the cells whose keys are parameters
    of the action or fields of its message, for any set of removed rules.
    """

    def __init__(
        self,
        protocol: Protocol,
        messages: frozenset[str],
        cells: Iterable[Cell] | None = None,
        watched: bool = False,
    ) -> None:
        self.protocol, self.messages, self.watched = protocol, messages, watched
        self.reading = cells is None
        self.cells = frozenset(cells or ())
        self.variables = {v.name: v for v in protocol.ir.variables}
        self.followed = {variable for variable, _ in self.cells}
        self.reads: dict[tuple[str, tuple[Free, ...]], None] = {}
        self.names: dict[str, Any] = {}
        self.leaving: set[int] = set()
        """The `id` of each sum that the current statement stores as a final value."""
        self.lasting: set[str] = set()
        """The variables with which the action leaves the scope if they do not fit."""
        self.transient: set[str] = set()
        """The variables that may hold more within the action than a cell can."""
        self.mattering: dict[int, bool] = {}
        self._of_type: dict[int, tuple[Type, list[Any]]] = {}

    def run(self, action: ir.Action, chosen: Mapping[tuple[Any, ...], Any]) -> list[Branch]:
        """All branches of an action that may be enabled.

        `chosen` fixes some of its parameters and cells.
        """
        self.names = {b.name: self._parameter(b) for b in action.parameters}
        flow = explicit(self.protocol.ir, action).flow
        self.transient = set(flow.transient)
        self.lasting = flow.stored.keys() - flow.transient.keys() - flow.history
        return self._all(action.body, [Branch(chosen)])

    def _parameter(self, binder: ir.Binder) -> Any:
        if isinstance(binder.type, RecordType):
            return Message(binder.name, binder.type)
        return (
            Free((binder.name,), binder.type)
            if isinstance(binder.domain, ir.SortDomain)
            else UNKNOWN
        )

    # --- choosing

    def _force(self, value: Any, branch: Branch) -> Outcomes:
        """Choose all free values within a value."""
        if isinstance(value, Free):
            if value.key in branch.chosen:
                return [(branch.chosen[value.key], branch)]
            now, sent, more = branch.now, branch.sent, branch.more
            return [
                (option, Branch({**branch.chosen, value.key: option}, now, sent, more))
                for option in self._values(value.type)
            ] or [(UNKNOWN, branch)]
        if isinstance(value, tuple):
            return self._each(value, branch, self._force)
        return [(UNKNOWN if isinstance(value, Message) else value, branch)]

    def _values(self, type_: Type) -> list[Any]:
        # The hash of a type would take as long as the list. The entry keeps its type alive.
        if id(type_) not in self._of_type:
            self._of_type[id(type_)] = type_, values(self.protocol, type_)
        return self._of_type[id(type_)][1]

    @staticmethod
    def _each(items: Iterable[Any], branch: Branch, step: Any) -> Outcomes:
        """All tuples of the possible values of several items, evaluated in order."""
        found: Outcomes = [((), branch)]
        for item in items:
            found, shorter = [], found
            for done, before in shorter:
                for value, after in step(item, before):
                    found.append(((*done, value), after))
        return found

    def _forced(self, parts: Iterable[ir.Expr], branch: Branch) -> Outcomes:
        return self._known(self._each(parts, branch, self.value))

    def _known(self, outcomes: Outcomes) -> Outcomes:
        """Choose the free values. A value with an unknown part is unknown as a whole."""
        found: Outcomes = []
        for value, before in outcomes:
            if not isinstance(value, _COMPOSED):
                found.append((value, before))
            elif _unknown(value):
                found.append((UNKNOWN, before))
            else:
                for chosen, after in self._force(value, before):
                    found.append((UNKNOWN if _unknown(chosen) else chosen, after))
        return found

    def _one(self, e: ir.Expr, branch: Branch) -> Outcomes:
        """The possible values of one expression, with all free values chosen."""
        return self._known(self.value(e, branch))

    # --- expressions

    def value(self, e: ir.Expr, world: Branch) -> Outcomes:
        """All possible values of an expression."""
        poll()
        handler = getattr(self, _handler_of(type(e).__name__), None)
        return [(UNKNOWN, world)] if handler is None else handler(e, world)

    def _Const(self, e: ir.Const, branch: Branch) -> Outcomes:
        return [(e.value, branch)]

    def _Name(self, e: ir.Name, branch: Branch) -> Outcomes:
        return [(self.names[e.name], branch)]

    def _InForce(self, e: ir.InForce, branch: Branch) -> Outcomes:
        return [(e.rule not in self.protocol.without if not self.reading else UNKNOWN, branch)]

    def _Read(self, e: ir.Read, branch: Branch) -> Outcomes:
        if ir.is_variable(e):
            return [(UNKNOWN, branch)]
        type_ = self.variables[e.variable].value_type
        if self.reading:
            self._note(e.variable, e.keys, branch)
        if e.variable not in self.followed or e.variable in self.transient:
            return [(UNKNOWN, branch)]
        found: Outcomes = []
        for keys, after in self._forced(e.keys, branch):
            cell = (e.variable, keys)
            held = UNKNOWN if cell not in self.cells else after.now.get(cell, Free(cell, type_))
            found.append((held, after))
        return found

    def _note(self, variable: str, keys: tuple[ir.Expr, ...], branch: Branch) -> None:
        """Record that a cell is read, if its keys are parameters or fields."""
        for found, _ in self._each(keys, branch, self.value):
            if all(isinstance(k, Free) for k in found) and values(
                self.protocol, self.variables[variable].value_type
            ):
                self.reads[variable, found] = None

    def _Field(self, e: ir.Field, branch: Branch) -> Outcomes:
        assert isinstance(e.record.type, RecordType)
        found: Outcomes = []
        for record, after in self.value(e.record, branch):
            if isinstance(record, Message):
                has_few = self._values(e.type)
                found.append((Free((record.name, e.name), e.type) if has_few else UNKNOWN, after))
            else:
                found.append(
                    (
                        UNKNOWN
                        if record is UNKNOWN
                        else record[[n for n, _ in e.record.type.fields].index(e.name)],
                        after,
                    )
                )
        return found

    def _RecordExpr(self, e: ir.RecordExpr, branch: Branch) -> Outcomes:
        return self._each(e.fields, branch, self.value)

    def _Some(self, e: ir.Some, branch: Branch) -> Outcomes:
        return self.value(e.value, branch)

    def _Unwrap(self, e: ir.Unwrap, branch: Branch) -> Outcomes:
        return [
            (UNKNOWN, replace(after, more=True)) if v is None else (v, after)
            for v, after in self._one(e.option, branch)
        ]

    def _IsNone(self, e: ir.IsNone, branch: Branch) -> Outcomes:
        return [
            (v if v is UNKNOWN else v is None, after) for v, after in self._one(e.option, branch)
        ]

    def _Compare(self, e: ir.Compare, branch: Branch) -> Outcomes:
        compare = _COMPARISONS[e.operator]
        return [
            (UNKNOWN if v is UNKNOWN else compare(*v), after)
            for v, after in self._forced((e.left, e.right), branch)
        ]

    def _Extremum(self, e: ir.Extremum, branch: Branch) -> Outcomes:
        choose = min if e.operator == "min" else max
        return [
            (v if v is UNKNOWN else choose(v), after)
            for v, after in self._forced((e.left, e.right), branch)
        ]

    def _Ordinal(self, e: ir.Ordinal, branch: Branch) -> Outcomes:
        return self.value(e.of, branch)

    def _Member(self, e: ir.Member, branch: Branch) -> Outcomes:
        return [
            (v if v is UNKNOWN else v[0] in v[1], after)
            for v, after in self._forced((e.element, e.set), branch)
        ]

    def _SetExpr(self, e: ir.SetExpr, branch: Branch) -> Outcomes:
        return [
            (v if v is UNKNOWN else frozenset(v), after)
            for v, after in self._forced(e.elements, branch)
        ]

    def _SetOperation(self, e: ir.SetOperation, branch: Branch) -> Outcomes:
        combine = {"|": frozenset.union, "&": frozenset.intersection, "-": frozenset.difference}[
            e.operator
        ]
        return [
            (v if v is UNKNOWN else combine(*v), after)
            for v, after in self._forced((e.left, e.right), branch)
        ]

    def _Neighbour(self, e: ir.Neighbour, branch: Branch) -> Outcomes:
        found: Outcomes = []
        for v, after in self._one(e.of, branch):
            if v is UNKNOWN:
                found.append((v, after))
            elif 0 <= v + e.by < number_of_elements(e.type, self.protocol.context.sizes):
                found.append((v + e.by, after))
            elif v + e.by < 0:
                # There is no element before the first. The step is an error, which must stay among
                # the results.
                found.append((UNKNOWN, replace(after, more=True)))
            elif id(e) not in self.leaving:
                found.append((_Beyond(v + e.by), after))
        return found

    def _Shift(self, e: ir.Shift | ir.ExtremumOver | ir.Part, branch: Branch) -> Outcomes:
        # Perhaps there is no value. The step is then an error, which must stay among the results.
        return [(UNKNOWN, replace(branch, more=True))]

    _ExtremumOver = _Part = _Shift

    def _Not(self, e: ir.Not, branch: Branch) -> Outcomes:
        return [(v if v is UNKNOWN else not v, after) for v, after in self._one(e.operand, branch)]

    def _Junction(self, e: ir.Junction, branch: Branch) -> Outcomes:
        decides = e.operator == "or"
        found: Outcomes = []
        executions: Outcomes = [(not decides, branch)]
        for operand in e.operands:
            following: Outcomes = []
            for so_far, before in executions:
                for v, after in self._one(operand, before):
                    if v is decides:
                        found.append((v, after))
                    else:
                        following.append((UNKNOWN if UNKNOWN in (v, so_far) else v, after))
            executions = following
        return found + executions

    def _Conditional(self, e: ir.Conditional, branch: Branch) -> Outcomes:
        found: Outcomes = []
        for v, after in self._one(e.condition, branch):
            found += self.value(e.then, after) if v is not False else []
            found += self.value(e.otherwise, after) if v is not True else []
        return found

    def _Call(self, e: ir.Call, branch: Branch) -> Outcomes:
        found: Outcomes = []
        for arguments, after in self._each(e.arguments, branch, self.value):
            saved, self.names = (
                self.names,
                {p: a for (p, _), a in zip(e.helper.parameters, arguments, strict=True)},
            )
            found += self.value(e.helper.body, after)
            self.names = saved
        return found

    def _LetIn(self, e: ir.LetIn, branch: Branch) -> Outcomes:
        found: Outcomes = []
        for v, after in self.value(e.value, branch):
            self.names[e.name] = v
            found += self.value(e.body, after)
        return found

    # --- statements

    def _all(self, statements: tuple[ir.Statement, ...], branches: list[Branch]) -> list[Branch]:
        for number, statement in enumerate(statements):
            # A let may have a different value in each branch, so the remaining statements run for
            # each.
            if isinstance(statement, ir.Let):
                return [
                    after
                    for branch in branches
                    for after in self._let(statement, statements[number + 1 :], branch)
                ]
            if self._matters(statement):
                branches = _distinct(
                    [
                        after
                        for branch in branches
                        for after in (
                            [branch] if self._over(branch) else self._statement(statement, branch)
                        )
                    ]
                )
        return branches

    def _matters(self, s: ir.Statement) -> bool:
        """Whether a statement has a guard, or a change that counts.

        Any other statement would only multiply the branches.
        """
        if self.watched or self.reading:
            return True
        if id(s) not in self.mattering:
            inner = (item for item in ir.walk(s) if isinstance(item, ir.Statement))
            self.mattering[id(s)] = any(
                isinstance(item, ir.Require) or getattr(item, "variable", "") in self.followed
                for item in inner
            )
        return self.mattering[id(s)]

    def _over(self, branch: Branch) -> bool:
        return self.watched and branch.more

    def _let(self, s: ir.Let, rest: tuple[ir.Statement, ...], branch: Branch) -> list[Branch]:
        if self._over(branch):
            return [branch]  # it has skipped stores, so its cells are out of date
        found: list[Branch] = []
        for value, after in self.value(s.value, branch):
            self.names[s.name] = value
            found += self._all(rest, [after])
        return found

    def _statement(self, s: ir.Statement, branch: Branch) -> list[Branch]:
        match s:
            case ir.Require():
                return self._require(s, branch)
            case ir.If():
                return self._if(s, branch)
            case ir.ForEach():
                return self._for(s, branch)
            case ir.Perform():
                return self._perform(s, branch)
            case ir.Store() | ir.Insert() | ir.Remove():
                if s.variable in self.lasting and not isinstance(s, ir.Remove):
                    self.leaving = set(map(id, kept(given(s))))
                found, self.leaving = self._change(s, branch), set()
                return found
            case _:
                raise AssertionError(s)

    def _require(self, s: ir.Require, branch: Branch) -> list[Branch]:
        removed = bool(s.rule) and (s.rule in self.protocol.without or self.reading)
        return [after for v, after in self._one(s.condition, branch) if removed or v is not False]

    def _if(self, s: ir.If, branch: Branch) -> list[Branch]:
        found: list[Branch] = []
        for v, after in self._one(s.condition, branch):
            found += self._all(s.then, [after]) if v is not False else []
            found += self._all(s.otherwise, [after]) if v is not True else []
        return found

    def _for(self, s: ir.ForEach, branch: Branch) -> list[Branch]:
        branches = [branch]
        for element in elements(self.protocol, s.binder.type):
            self.names[s.binder.name] = element
            branches = self._all(s.body, branches)
        return branches

    def _perform(self, s: ir.Perform, branch: Branch) -> list[Branch]:
        found: list[Branch] = []
        for arguments, after in self._each(s.arguments, branch, self.value):
            saved, self.names = (
                self.names,
                {p: a for (p, _), a in zip(s.procedure.parameters, arguments, strict=True)},
            )
            found += self._all(s.procedure.body, [after])
            self.names = saved
        return found

    def _change(self, s: ir.Store | ir.Insert | ir.Remove, branch: Branch) -> list[Branch]:
        if self.reading:
            # Whether adding or removing a member changes a set depends on its contents.
            if not isinstance(s, ir.Store):
                self._note(s.variable, s.keys, branch)
            return [
                after
                for _, after in self.value(
                    s.value if isinstance(s, ir.Store) else s.element, branch
                )
            ]
        if s.variable not in self.followed:
            return (
                self._send(s, branch)
                if isinstance(s, ir.Insert) and s.variable in self.messages
                else [replace(branch, more=True)]
            )
        found: list[Branch] = []
        for keys, before in self._forced(s.keys, branch):
            touched = [
                c
                for c in self.cells
                if c[0] == s.variable and (keys is UNKNOWN or len(keys) < len(c[1]) or c[1] == keys)
            ]
            branches = [before] if touched else [replace(before, more=True)]
            for cell in touched:
                certain = len(touched) == 1 and keys is not UNKNOWN and len(keys) == len(cell[1])
                branches = [after for w in branches for after in self._put(s, cell, w, certain)]
            found += branches
        return found

    def _put(
        self, s: ir.Store | ir.Insert | ir.Remove, cell: Cell, branch: Branch, certain: bool
    ) -> list[Branch]:
        """Assign the new value to a cell; any value if the statement does not determine it."""
        type_ = self.variables[s.variable].value_type
        executions: Outcomes = [(UNKNOWN, branch)]
        if certain and isinstance(s, ir.Store):
            executions = self._one(s.value, branch)
        elif certain and isinstance(s, (ir.Insert, ir.Remove)):
            old = branch.now.get(cell, Free(cell, type_))
            executions = [
                (
                    UNKNOWN
                    if _unknown((v, held))
                    else (held | set(v) if isinstance(s, ir.Insert) else held - set(v)),
                    after,
                )
                for v, before in self._forced((s.element,), branch)
                for held, after in self._force(old, before)
            ]
        return [
            replace(
                after,
                now={**after.now, cell: new},
                more=after.more or (v is UNKNOWN and self.watched),
            )
            for v, after in self._stored(s, executions)
            for new in (values(self.protocol, type_) if v is UNKNOWN and not self.watched else [v])
        ]

    def _send(self, s: ir.Insert, branch: Branch) -> list[Branch]:
        return [
            replace(after, more=True)
            if v is UNKNOWN or _unknown(v)
            else replace(after, sent=after.sent | {(s.variable, v[0])})
            for v, after in self._stored(s, self._forced((s.element,), branch))
        ]

    def _stored(self, s: ir.Store | ir.Insert | ir.Remove, executions: Outcomes) -> Outcomes:
        """The branches that may stay within the scope."""
        if s.variable in self.lasting:
            return [(v, after) for v, after in executions if not _exceeds(v)]
        return [(UNKNOWN if _exceeds(v) else v, after) for v, after in executions]


@functools.cache
def _handler_of(kind: str) -> str:
    """Python finds an attribute far sooner if its name is the same object each time."""
    return f"_{kind}"


def _unknown(value: Any) -> bool:
    """Whether a value has an unknown part."""
    if not isinstance(value, tuple):
        return value is UNKNOWN
    for part in value:  # noqa: SIM110  # a generator would make the analysis a tenth slower
        if part is UNKNOWN or (isinstance(part, tuple) and _unknown(part)):
            return True
    return False


def _exceeds(value: Any) -> bool:
    """Whether a value has a part beyond the scope."""
    is_composed = isinstance(value, tuple | frozenset)
    return any(map(_exceeds, value)) if is_composed else isinstance(value, _Beyond)


def _distinct(branches: list[Branch]) -> list[Branch]:
    return (
        branches
        if len(branches) < 2
        else list({branch.identity: branch for branch in branches}.values())
    )
