"""Checks that a proof class is about the same spec as the code follows.

The code is compared with one class, and safety is proved for another, which extends it. If that one
had a further guard or assumed more about quorums, the two proofs would not compose. So the whole
IRs must be equal, except for what this file names. A new part of the IR is compared by default.

The IR is the parsed form of a spec. A proof may add lemmas, and *history* variables, which record
the past and which no step of the spec reads. Recording them changes the text of the actions. So
`_Forms` reduces each action to a normal form without those writes, and the forms are compared.
"""

from __future__ import annotations

from collections.abc import Collection, Hashable, Iterable, Sequence
from dataclasses import dataclass, fields, is_dataclass, replace
from typing import Any

from ionian.language import ir, types
from ionian.model_check.prove.encoding.min_max import sorts_with_an_end
from ionian.model_check.shared.running.scope_bounds import exceeding

_FOR_REPORTS = ("name", "doc", "place", "lane", "further_columns")
_NEVER_ASSUMED = ("refinements", "counting_facts", "named_elements")
"""The prover shows the first two. The last only chooses the scopes of counterexamples."""
_MAY_GROW = ("sorts", "variables")
_AS_WRITTEN = {"meetings": "meeting_quorums", "quorum_kinds": "default_quorums"}


def check_same_spec(spec: ir.ProtocolIR, proof: ir.ProtocolIR) -> None:
    """Raise SpecError unless a proof only adds claims, and variables that no step depends on."""
    if changed := difference(spec, proof):
        advice = f"a proof may add only lemmas and history, so move this change to {spec.name}"
        raise proof.place.error(f"{proof.name} changes {changed}; {advice}")
    _refuse_ends(proof)


def _refuse_ends(proof: ir.ProtocolIR) -> None:
    """Raise SpecError if a proof needs a greatest element of a sort that a step may exceed.

    The spec's proof omits a step beyond the last element of a sort, but the code takes it.
    """
    ends = sorts_with_an_end(proof)
    for name, sorts in exceeding(proof, proof.init, *proof.actions).items() if ends else ():
        for sort in sorted(sorts.intersection(ends), key=str):
            problem = f"this needs a last {sort}, but `{name}` may grow beyond it in the code"
            raise ends[sort].error(f"{problem}; use no ring, and `max` only of stored values")


def difference(spec: ir.ProtocolIR, proof: ir.ProtocolIR) -> str:
    """A part of a spec that its proof changes. Empty if there is none."""
    history = {each.name for each in proof.variables} - {each.name for each in spec.variables}
    forms = _Forms(history)
    for name in (each.name for each in fields(spec)):
        own = getattr(spec, name)
        other = getattr(proof, name)
        if name in ("init", "actions"):
            own, other = ([own], [other]) if name == "init" else (own, other)
            for action in _changed_actions(own, other, forms):
                return f"the action `{action}`"
        elif name == "properties":
            for claim in (each for each in spec.safety_properties if not states(proof, each)):
                return f"the property `{claim.name}`"
        elif name not in (*_FOR_REPORTS, *_NEVER_ASSUMED):
            is_kept = {*own} <= {*other} if name in _MAY_GROW else {*own} == {*other}
            if not is_kept:
                return f"`{_AS_WRITTEN.get(name, name)}`"
    return ""


def states(spec: ir.ProtocolIR, claim: ir.Property) -> bool:
    """Whether a spec has a property, with any docstring, and perhaps as a lemma."""
    named = (each for each in spec.properties if each.name == claim.name)
    return any(replace(each, doc=claim.doc, topic=claim.topic) == claim for each in named)


def keeps_the_write(action: ir.Action, old: ir.Action, variable: str) -> bool:
    """Whether an action makes an older one's unconditional write on each path, and no other."""
    forms = _Forms(history=())
    before = forms.of_writes(old, variable)
    after = forms.of_writes(action, variable)
    return not before.always or after == before


def _changed_actions(
    own: Iterable[ir.Action], other: Iterable[ir.Action], forms: _Forms
) -> Iterable[str]:
    left = {each.name: each for each in other}
    for action in own:
        found = left.pop(action.name, None)
        if found is None or forms.of_action(found) != forms.of_action(action):
            yield action.name
    yield from (name for name, new in left.items() if not ir.written(new) <= {*forms.history})


@dataclass
class _Names:
    """What the local names mean at some place."""

    meanings: dict[str, Hashable]
    depth: int = 0
    """The number of bound variables around that place."""

    def copy(self) -> _Names:
        return _Names(dict(self.meanings), self.depth)

    def bind(self, name: str) -> None:
        self.meanings[name] = "bound", self.depth
        self.depth += 1


@dataclass
class _Writes:
    """The forms of the statements that change one variable."""

    always: set[Hashable]
    """Those that each path executes."""
    ever: set[Hashable]


class _Forms:
    """Gives two actions equal forms only if they have the same guards and effects.

    To record history, a proof wraps an action in another, and the parser renumbers the local names.
    So a form has the statements of each procedure in place of its call, and the meaning of each
    name in place of the name. It omits the changes of the history, but no read of it.
    """

    def __init__(self, history: Collection[str]) -> None:
        self.history = history
        self._numbers: dict[Hashable, int] = {}
        self._helpers: dict[int, Hashable] = {}
        self._statements = 0
        """So far in this action. It tells in which state a local name has got its value."""

    def of_action(self, action: ir.Action) -> Hashable:
        names = _Names({})
        self._statements = 0
        parameters = self._of(action.parameters, names)
        return parameters, *self._of_block(action.body, names)

    def of_writes(self, action: ir.Action, variable: str) -> _Writes:
        names = _Names({})
        self._of(action.parameters, names)
        return self._writes_in(action.body, names, variable)

    def _writes_in(self, body: Sequence[ir.Statement], names: _Names, variable: str) -> _Writes:
        found = _Writes(set(), set())
        for statement in body:
            part = self._writes_of(statement, names, variable)
            found = _Writes(found.always | part.always, found.ever | part.ever)
        return found

    def _writes_of(self, statement: ir.Statement, names: _Names, variable: str) -> _Writes:
        match statement:
            case ir.Let():
                self._of_statement(statement, names)
            case ir.Perform(procedure=procedure):
                return self._writes_in(procedure.body, self._within(statement, names), variable)
            case ir.If():
                then = self._writes_in(statement.then, names.copy(), variable)
                otherwise = self._writes_in(statement.otherwise, names.copy(), variable)
                return _Writes(then.always & otherwise.always, then.ever | otherwise.ever)
            case ir.ForEach():
                inner = names.copy()
                self._of(statement.binder, inner)
                return _Writes(set(), self._writes_in(statement.body, inner, variable).ever)
            case ir.Store() | ir.Insert() | ir.Remove() if statement.variable == variable:
                form = self._of(statement, names)
                return _Writes({form}, {form})
        return _Writes(set(), set())

    def _within(self, call: ir.Perform, names: _Names) -> _Names:
        given = zip(call.procedure.parameters, call.arguments, strict=True)
        meanings = {name: self._of_value(value, names) for (name, _), value in given}
        return _Names(meanings, names.depth)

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
                then = self._of_block(statement.then, names.copy())
                otherwise = self._of_block(statement.otherwise, names.copy())
                condition = self._of(statement.condition, names)
                return [(ir.If, condition, then, otherwise)] if then or otherwise else []
            case ir.ForEach():
                inner = names.copy()
                binder = self._of(statement.binder, inner)
                body = self._of_block(statement.body, inner)
                return [(ir.ForEach, binder, body)] if body else []
            case ir.Store() | ir.Insert() | ir.Remove() if statement.variable in self.history:
                return []
        self._statements += 1
        return [self._of(statement, names)]

    def _of_value(self, value: ir.Expr, names: _Names) -> Hashable:
        form = self._of(value, names)
        return form if isinstance(value, ir.Name) else (form, self._statements, names.depth)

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
