"""What an action writes, and under which guards.

An expression is taken as it is written, although an earlier write may have changed its value. That
is good enough for guesses.
"""

from collections.abc import Iterable
from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.model_check.infer_lemmas.language.formulas import negated, split
from ionian.model_check.infer_lemmas.repair.expressions import Values, instantiated, renamed


@dataclass(frozen=True)
class Write:
    """A new value of a variable, or an element that `is_added` to it."""

    variable: str
    keys: tuple[ir.Expr, ...]
    value: ir.Expr
    is_added: bool
    binders: tuple[ir.Binder, ...]
    """The action's parameters, and the loops around the statement."""
    guards: tuple[ir.Expr, ...]


@dataclass(frozen=True)
class _Context:
    values: Values
    binders: tuple[ir.Binder, ...]
    guards: tuple[ir.Expr, ...] = ()

    def of(self, expr: ir.Expr) -> ir.Expr:
        found: ir.Expr = instantiated(expr, self.values)
        return found

    def given(self, condition: ir.Expr) -> _Context:
        return replace(self, guards=(*self.guards, *split("and", self.of(condition))))

    def within(self, binders: Iterable[ir.Binder]) -> _Context:
        loops, values = renamed(binders, self.values)
        return replace(self, values=values, binders=(*self.binders, *loops))


def writes_of(action: ir.Action) -> list[Write]:
    """The writes in their order, with those of procedures."""
    found: list[Write] = []
    _collect(action.body, _Context({}, action.parameters), found)
    return found


def _collect(body: Iterable[ir.Statement], here: _Context, found: list[Write]) -> _Context:
    for statement in body:
        match statement:
            case ir.Require(condition=condition):
                here = here.given(condition)
            case ir.Let(name=name, value=value):
                here = replace(here, values={**here.values, name: here.of(value)})
            case ir.If(condition=condition):
                _collect(statement.then, here.given(condition), found)
                _collect(statement.otherwise, here.given(negated(condition)), found)
            case ir.ForEach(binder=binder):
                _collect(statement.body, here.within([binder]), found)
            case ir.Perform(procedure=procedure, arguments=arguments):
                pairs = zip(procedure.parameters, arguments, strict=True)
                inner = replace(here, values={name: here.of(value) for (name, _), value in pairs})
                here = replace(here, guards=_collect(procedure.body, inner, found).guards)
            case ir.Store(value=ir.SetOperation(operator="|", right=ir.SetComprehension() as more)):
                found.append(_write(statement, more.element, here.within(more.binders), True))
            case ir.Store(value=value) | ir.Insert(element=value):
                found.append(_write(statement, value, here, isinstance(statement, ir.Insert)))
    return here


def _write(to: ir.Store | ir.Insert, value: ir.Expr, here: _Context, is_added: bool) -> Write:
    keys = tuple(map(here.of, to.keys))
    return Write(to.variable, keys, here.of(value), is_added, here.binders, here.guards)
