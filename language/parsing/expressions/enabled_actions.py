"""Turns `enabled(self.act, a)` into the conjunction of the action's guards.

CPython runs the action on a copy of the state (`execution/action_arguments.py`). All other engines
get an ordinary helper, so they know nothing of `enabled`. The two agree if each guard can be
decided in the state before the step. So two kinds of guards are refused:

- one that reads a variable which the action has changed before;
- one that comes after a sum, if the action may use a map at a key beyond the scope. CPython would
  never reach that guard.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from typing import NoReturn

from ionian.language import ir
from ionian.language.scope_bounds.conditions import (
    TRUE,
    all_of,
    choice,
    compare,
    either,
    exists,
    negated,
)
from ionian.language.scope_bounds.lookups import may_lack_entry
from ionian.language.types import BOOL

type Register = Callable[[ir.Helper], ir.Helper]
"""Gives a new helper a name that no other one has."""


@dataclass
class _Before:
    """What an action has done before a statement."""

    changed: set[str] = field(default_factory=set)
    stale: dict[str, str] = field(default_factory=dict)
    """The local names that the condition leaves out, each with the variable that is the reason."""
    sum: ir.Expr | None = None
    """An expression that may have left the scope."""

    def copy(self) -> _Before:
        return _Before(set(self.changed), dict(self.stale), self.sum)

    def include(self, inner: _Before) -> None:
        self.changed |= inner.changed
        self.sum = self.sum or inner.sum


@dataclass
class Enabling:
    """The condition under which one action is enabled. `asked` is the place of `enabled`."""

    action: ir.Action
    variables: Mapping[str, ir.Variable]
    register: Register
    asked: ir.Place

    def __post_init__(self) -> None:
        self.history = {name for name, v in self.variables.items() if v.kind == "history"}
        self._may_lack_entry = may_lack_entry(self.action)

    def helper(self, given: int) -> ir.Helper:
        """A helper of the first parameters: whether the guards pass for some values of the rest."""
        action = self.action
        body = self._block(action.body, _Before())
        if others := action.parameters[given:]:
            body = exists(others, body)
        fixed = action.parameters[:given]
        taken = {binder.name for binder in action.parameters}
        body = all_of(*(_in_domain(binder, taken) for binder in fixed), body)
        parameters = tuple((binder.name, binder.type) for binder in fixed)
        doc = f"Whether the guards of `{action.name}` allow a step."
        return self.register(ir.Helper(f"{action.name}_enabled", parameters, body, doc, self.asked))

    def _block(self, body: tuple[ir.Statement, ...], before: _Before) -> ir.Expr:
        """The condition that the guards among some statements pass. Brings `before` up to date."""
        parts: list[ir.Expr] = []
        for position, statement in enumerate(body):
            own = [part for part in ir.children(statement) if isinstance(part, ir.Expr)]
            before.sum = before.sum or next(iter(ir.leaving_scope(*own)), None)
            if not isinstance(statement, ir.Let):
                parts.append(self._statement(statement, before))
                before.changed |= ir.written(statement)
            elif variable := self._stale(statement.value, before):
                before.stale[statement.name] = variable
            else:
                return all_of(*parts, _with(statement, self._block(body[position + 1 :], before)))
        return all_of(*parts)

    def _statement(self, statement: ir.Statement, before: _Before) -> ir.Expr:
        if not any(isinstance(item, ir.Require) for item in ir.walk(statement)):
            before.sum = before.sum or next(iter(ir.leaving_scope(statement)), None)
            return TRUE
        match statement:
            case ir.Require(condition=condition, rule=rule):
                self._check(condition, before)
                removed = negated(ir.InForce(type=BOOL, rule=rule))
                return either(condition, removed) if rule else condition
            case ir.If():
                return self._branches(statement, before)
            case ir.ForEach(binder=binder, body=body):
                # A guard of one iteration comes after the sums of earlier iterations.
                before.sum = before.sum or next(iter(ir.leaving_scope(statement)), None)
                each = self._block(body, before)
                return ir.Quantifier(type=BOOL, operator="all", binders=(binder,), body=each)
            case ir.Perform():
                return self._procedure(statement, before)
        raise AssertionError(statement)

    def _branches(self, statement: ir.If, before: _Before) -> ir.Expr:
        self._check(statement.condition, before)
        one, other = before.copy(), before.copy()
        then, otherwise = self._block(statement.then, one), self._block(statement.otherwise, other)
        before.include(one)
        before.include(other)
        return choice(statement.condition, then, otherwise)

    def _procedure(self, statement: ir.Perform, before: _Before) -> ir.Expr:
        procedure, inner = statement.procedure, replace(before.copy(), stale={})
        parameters, arguments = [], []
        for (name, type_), argument in zip(procedure.parameters, statement.arguments, strict=True):
            if variable := self._stale(argument, before):
                inner.stale[name] = variable
            else:
                parameters.append((name, type_))
                arguments.append(argument)
        body = self._block(procedure.body, inner)
        before.include(inner)
        doc = f"Whether the guards of `{procedure.name}` pass."
        helper = ir.Helper(f"{procedure.name}_enabled", tuple(parameters), body, doc, self.asked)
        return ir.Call(type=BOOL, helper=self.register(helper), arguments=tuple(arguments))

    def _stale(self, expr: ir.Expr, before: _Before) -> str:
        """A variable in an expression that is history, or that has changed. Empty if none is."""
        for item in ir.walk(expr):
            if isinstance(item, ir.Read) and item.variable in before.changed | self.history:
                return item.variable
        names = (item.name for item in ir.walk(expr, False) if isinstance(item, ir.Name))
        return next((before.stale[name] for name in names if name in before.stale), "")

    def _check(self, condition: ir.Expr, before: _Before) -> None:
        """Refuse a condition of a guard that the state before the step does not decide."""
        line = condition.place.line
        if before.sum is not None and self._may_lack_entry:
            problem = f"line {before.sum.place.line} may leave the scope before the guard"
            instead = "put the guards first, and write `int(x) + 1` in them in place of `x + 1`"
            self._refuse(f"{problem} in line {line} is decided; {instead}")
        # A guard that reads history has a message of its own (`parsing/checks.py`).
        if (variable := self._stale(condition, before)) and variable not in self.history:
            problem = f"the guard in line {line} depends on `{variable}` after a change"
            self._refuse(f"{problem}; put the guards before the changes")

    def _refuse(self, reason: str) -> NoReturn:
        raise self.asked.error(f"`enabled` cannot be used for `{self.action.name}`: {reason}")


def _in_domain(binder: ir.Binder, taken: set[str]) -> ir.Expr:
    """The condition that a given argument is one that the state offers."""
    argument = binder.as_name
    if isinstance(binder.domain, ir.SetDomain):
        return ir.Member(type=BOOL, element=argument, set=binder.domain.set)
    if not isinstance(binder.domain, ir.QuorumDomain):
        return TRUE
    name = "quorum"
    while name in taken:
        name += "_"
    quorum = replace(binder, name=name)
    return exists((quorum,), compare(quorum.as_name, "==", argument))


def _with(local: ir.Let, body: ir.Expr) -> ir.Expr:
    """A condition below a local name. If no guard follows, nothing evaluates the name."""
    return body if body is TRUE else ir.below([local], body)
