"""Copies parts of the IR, with values in place of names."""

import itertools
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from ionian.language import ir
from ionian.language.scope_bounds.inlining import with_parts
from ionian.model_check.shared.running.derived import instance_like
from ionian.spec.language import Protocol

_BINDING = (ir.Binder, ir.Let, ir.LetIn)


class ReadBefore(ir.Read):
    """In an action: a variable as it was before the step, although the step has changed it."""


def with_ir(protocol: Protocol, new: ir.ProtocolIR, **methods: object) -> Protocol:
    """The protocol with another IR, but the same scope, rules and quorums."""
    cls = type(protocol)
    own = {"__module__": cls.__module__, "ir": new, **methods}
    derived: type[Protocol] = type(cls.__name__, (cls,), own)
    return instance_like(protocol, derived)


def uses(node: object, name: str) -> bool:
    """Whether a node mentions a local name."""
    return any(isinstance(x, ir.Name) and x.name == name for x in ir.walk(node, into_helpers=False))


def is_total(*nodes: object) -> bool:
    """Whether evaluation always gives a value, so that it may be moved or left out."""
    return not ir.may_lack_value(*nodes) and not ir.may_leave_scope(*nodes)


class Copier:
    """Makes copies whose bound names are new, since names are unique within a definition."""

    def __init__(self, mark: str) -> None:
        self._suffixes = (f"__{mark}{number}" for number in itertools.count())

    def fresh(self, name: str) -> str:
        """A new name."""
        return name + next(self._suffixes)

    def copy[T](self, node: T) -> T:
        """A node, or a tuple of nodes, with new names for all that it binds."""
        roots = node if isinstance(node, tuple) else (node,)
        items = (x for root in roots for x in ir.walk(root, into_helpers=False))
        names = {x.name: self.fresh(x.name) for x in items if isinstance(x, _BINDING)}

        def renamed(part: Any) -> Any:
            if isinstance(part, (*_BINDING, ir.Name)) and part.name in names:
                part = replace(part, name=names[part.name])
            return with_parts(part, renamed)

        found: T = renamed(node)
        return found

    def substituted[T](self, node: T, values: Mapping[str, ir.Expr]) -> T:
        """A node with a copy of a value in place of each of some names."""

        def change(part: Any) -> Any:
            if isinstance(part, ir.Name) and part.name in values:
                return self.copy(values[part.name])
            return with_parts(part, change)

        found: T = change(node)
        return found

    def opened(self, call: ir.Call) -> ir.Expr:
        """The body of a helper in place of its call. The arguments become local names."""
        locals_, body = self._called(call.helper.parameters, call.arguments, call.helper.body)
        body = _primed(body) if call.primed else body
        for let in reversed(locals_):
            body = ir.LetIn(type=body.type, name=let.name, value=let.value, body=body)
        return body

    def performed(self, call: ir.Perform) -> tuple[ir.Statement, ...]:
        """The statements of a procedure in place of its call."""
        locals_, body = self._called(call.procedure.parameters, call.arguments, call.procedure.body)
        return (*locals_, *body)

    def _called[T](
        self, parameters: tuple[tuple[str, object], ...], arguments: tuple[ir.Expr, ...], body: T
    ) -> tuple[list[ir.Let], T]:
        locals_, values = [], dict[str, ir.Expr]()
        for (name, _), argument in zip(parameters, arguments, strict=True):
            if isinstance(argument, ir.Name):
                values[name] = argument
            else:
                locals_.append(ir.Let(name=self.fresh(name), value=argument, place=argument.place))
                values[name] = ir.Name(type=argument.type, name=locals_[-1].name)
        return locals_, self.substituted(self.copy(body), values)


def _primed(node: Any) -> Any:
    if isinstance(node, ir.Read | ir.Call):
        node = replace(node, primed=True)
    return with_parts(node, _primed)
