"""Reduces actions and properties to forms that are equal only if they mean the same.

To record history, a proof wraps an action in another, and the parser renumbers the local names. So
a form has the statements of each procedure in place of its call, and the meaning of each name in
place of the name. It omits the changes of the history, but no read of it.
"""

from collections.abc import Collection, Hashable, Sequence
from dataclasses import dataclass, fields, is_dataclass
from typing import Any

from ionian.language import ir, types


@dataclass(frozen=True)
class ActionForm:
    """What an action does, apart from recording history."""

    steps: Hashable
    """Its parameters, guards and effects."""
    may_fail: frozenset[Hashable]
    """The values that it computes on the way, and that may be undefined."""

    def is_kept_in(self, other: ActionForm) -> bool:
        """Whether another action takes the same steps, and fails wherever this one does."""
        return self.steps == other.steps and self.may_fail <= other.may_fail


@dataclass
class _Names:
    """What the local names mean at some place."""

    meanings: dict[str, Hashable]
    depth: int = 0
    """The number of bound variables around that place."""
    path: tuple[Hashable, ...] = ()
    """The branches and loops around that place."""

    def copy(self, *entered: Hashable) -> _Names:
        return _Names(dict(self.meanings), self.depth, (*self.path, *entered))

    def bind(self, name: str) -> None:
        self.meanings[name] = "bound", self.depth
        self.depth += 1


@dataclass
class Writes:
    """The forms of the statements that change one variable."""

    always: set[Hashable]
    """Those that each path executes."""
    ever: set[Hashable]


class Forms:
    """Computes forms. Only those of one instance can be compared with each other."""

    def __init__(self, history: Collection[str]) -> None:
        self.history = history
        self._numbers: dict[Hashable, int] = {}
        self._helpers: dict[int, Hashable] = {}
        self._statements = 0
        """So far in this action. It tells in which state a local name has got its value."""
        self._may_fail: set[Hashable] = set()

    def of_action(self, action: ir.Action) -> ActionForm:
        """The form of an action, or of `init`."""
        names = _Names({})
        self._statements = 0
        self._may_fail = set()
        parameters = self._of(action.parameters, names)
        body = self._of_block(action.body, names)
        return ActionForm((parameters, body), frozenset(self._may_fail))

    def of_property(self, claim: ir.Property) -> Hashable:
        """The form of a property. It is the same for a lemma and an invariant."""
        parts = claim.parameters, claim.premise, claim.body
        return claim.kind, claim.on_step, self._of(parts, _Names({}))

    def of_writes(self, action: ir.Action, variable: str) -> Writes:
        """The forms of an action's changes of one variable."""
        names = _Names({})
        self._of(action.parameters, names)
        return self._writes_in(action.body, names, variable)

    def _writes_in(self, body: Sequence[ir.Statement], names: _Names, variable: str) -> Writes:
        found = Writes(set(), set())
        for statement in body:
            part = self._writes_of(statement, names, variable)
            found = Writes(found.always | part.always, found.ever | part.ever)
        return found

    def _writes_of(self, statement: ir.Statement, names: _Names, variable: str) -> Writes:
        match statement:
            case ir.Let():
                self._of_statement(statement, names)
            case ir.Perform(procedure=procedure):
                return self._writes_in(procedure.body, self._within(statement, names), variable)
            case ir.If():
                then = self._writes_in(statement.then, names.copy(), variable)
                otherwise = self._writes_in(statement.otherwise, names.copy(), variable)
                return Writes(then.always & otherwise.always, then.ever | otherwise.ever)
            case ir.ForEach():
                inner = names.copy()
                self._of(statement.binder, inner)
                return Writes(set(), self._writes_in(statement.body, inner, variable).ever)
            case ir.Store() | ir.Insert() | ir.Remove() if statement.variable == variable:
                form = self._of(statement, names)
                return Writes({form}, {form})
        return Writes(set(), set())

    def _within(self, call: ir.Perform, names: _Names) -> _Names:
        given = zip(call.procedure.parameters, call.arguments, strict=True)
        meanings = {name: self._of_value(value, names) for (name, _), value in given}
        return _Names(meanings, names.depth, names.path)

    def _of_block(self, body: Sequence[ir.Statement], names: _Names) -> tuple[Hashable, ...]:
        return tuple(form for each in body for form in self._of_statement(each, names))

    def _of_statement(self, statement: ir.Statement, names: _Names) -> Sequence[Hashable]:
        match statement:
            case ir.Let():
                names.meanings[statement.name] = self._of_value(statement.value, names)
                return []
            case ir.Perform(procedure=procedure):
                return self._of_block(procedure.body, self._within(statement, names))
            case ir.If():
                condition = self._of_value(statement.condition, names)
                then = self._of_block(statement.then, names.copy((condition, True)))
                otherwise = self._of_block(statement.otherwise, names.copy((condition, False)))
                return [(ir.If, condition, then, otherwise)] if then or otherwise else []
            case ir.ForEach():
                inner = names.copy()
                binder = self._of(statement.binder, inner)
                self._note_failure(statement.binder, binder, names)
                body = self._of_block(statement.body, inner.copy(binder))
                return [(ir.ForEach, binder, body)] if body else []
            case ir.Store() | ir.Insert() | ir.Remove() if statement.variable in self.history:
                return []
        self._statements += 1
        return [self._of(statement, names)]

    def _of_value(self, value: ir.Expr, names: _Names) -> Hashable:
        form = self._of(value, names)
        self._note_failure(value, form, names)
        return form if isinstance(value, ir.Name) else (form, self._statements, names.depth)

    def _note_failure(self, node: ir.Expr | ir.Binder, form: Hashable, names: _Names) -> None:
        """A value that no guard or effect uses is not in the steps, but may still be undefined."""
        if ir.may_lack_value(node):
            self._may_fail.add((form, self._statements, names.path))

    def _of(self, node: Any, names: _Names) -> Hashable:
        """The form of anything but a block. A binder adds its variable to the names."""
        match node:
            case ir.Name():
                return names.meanings[node.name]
            case tuple():
                return tuple(self._of(each, names) for each in node)
            case ir.Binder():
                domain = self._of(node.domain, names)
                names.bind(node.name)
                return node.type, domain, self._of(node.filters, names)
            case ir.LetIn():
                inner = names.copy()
                inner.bind(node.name)
                return ir.LetIn, self._of(node.value, names), self._of(node.body, inner)
            case ir.Helper():
                return self._of_helper(node)
        if isinstance(node, type | types.Type) or not is_dataclass(node):
            return type(node), node
        parts = [each.name for each in fields(node) if each.compare]
        parts.sort(key=lambda name: not name.startswith("binder"))
        inner = names.copy()
        form: Any = type(node), *[self._of(getattr(node, name), inner) for name in parts]
        return self._numbers.setdefault(form, len(self._numbers))  # this keeps the forms small

    def _of_helper(self, helper: ir.Helper) -> Hashable:
        if id(helper) not in self._helpers:
            names = _Names({})
            for name, _ in helper.parameters:
                names.bind(name)
            self._helpers[id(helper)] = self._of(helper.body, names)
        return self._helpers[id(helper)]
