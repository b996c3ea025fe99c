"""Switches: parts of a spec that a scope turns on, as in `Scope(node=3, leases=1)`.

The IR of a class has all parts, and a proof covers every setting. A protocol at a scope gets an IR
in which each switch has its value. Actions, properties and variables that are switched off are not
in it. So a part that is off costs a search nothing, and does not show in states or files.
"""

from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import fields, replace
from itertools import combinations
from typing import Any, TypeGuard

from ionian.language import ir
from ionian.language.types import BOOL
from ionian.language.values.context import Scope

_WITH_PARTS = (
    ir.Expr,
    ir.Statement,
    ir.Binder,
    ir.Domain,
    ir.Helper,
    ir.Procedure,
    ir.Action,
    ir.Property,
    ir.Refinement,
)


def is_switch(node: object) -> TypeGuard[ir.Constant]:
    """Whether a node of the IR reads a switch."""
    return isinstance(node, ir.Constant) and node.type == BOOL


def with_switches(protocol: ir.ProtocolIR, on: Collection[str]) -> ir.ProtocolIR:
    """The IR in which these switches are on, and all others off."""
    return _with_values(protocol, {name: name in on for name, _ in protocol.switches})


def init_with(protocol: ir.ProtocolIR, on: Collection[str]) -> ir.Action:
    """The `init` for these switches. It still sets the variables of the parts that are off."""
    setter = _Setter({name: name in on for name, _ in protocol.switches})
    init: ir.Action = setter.visit(protocol.init)
    return init


def at_switches(constants: Mapping[str, int], expr: ir.Expr) -> ir.Expr:
    """An expression from outside a protocol's IR, at a scope. A dropped switch is off."""
    values = {n.name: bool(constants.get(n.name)) for n in ir.walk(expr) if is_switch(n)}
    switched: ir.Expr = _Setter(values).visit(expr)
    return switched


def without_switches(protocol: ir.ProtocolIR, names: Collection[str]) -> ir.ProtocolIR:
    """The IR in which these switches are permanently off. The others stay switches."""
    rest = _with_values(protocol, dict.fromkeys(names, False))
    return replace(rest, switches=tuple(item for item in rest.switches if item[0] not in names))


def _with_values(protocol: ir.ProtocolIR, values: Mapping[str, bool]) -> ir.ProtocolIR:
    setter = _Setter(values)
    new = replace(
        protocol,
        init=setter.visit(protocol.init),
        actions=tuple(a for a in setter.visit(protocol.actions) if not setter.forbids(a)),
        properties=tuple(p for p in setter.visit(protocol.properties) if not setter.empties(p)),
        refinements=setter.visit(protocol.refinements),
    )
    unused = _variables_in(protocol) - _variables_in(new)
    # `init` loses only its plain assignments. A variable that it sets in another way stays.
    unused -= {name for s in new.init.body if not isinstance(s, ir.Store) for name in ir.written(s)}
    init = replace(new.init, body=tuple(s for s in new.init.body if not ir.written(s) & unused))
    variables = tuple(v for v in new.variables if v.name not in unused)
    return replace(new, init=init, variables=variables)


def switches_for(protocol: ir.ProtocolIR, rule: str, scope: Scope) -> dict[str, int]:
    """The fewest switches that a scope must flip, so that some step uses a rule."""
    return switches_until(protocol, scope, lambda switched: rule in rules_in(switched))


def rules_in(protocol: ir.ProtocolIR) -> set[str]:
    """The rules that some step of a protocol uses."""
    nodes = ir.walk_once((protocol.init, *protocol.actions))
    return {node.rule for node in nodes if isinstance(node, ir.Require | ir.InForce)}


def switches_until(
    protocol: ir.ProtocolIR, scope: Scope, suits: Callable[[ir.ProtocolIR], bool]
) -> dict[str, int]:
    """The fewest switches to flip so that the IR passes a test, with their new values; or none."""
    on = {name for name, _ in protocol.switches if scope.sizes.get(name)}
    names = sorted((name for name, _ in protocol.switches), key=on.__contains__)
    for count in range(len(names) + 1 if names else 0):
        for changed in combinations(names, count):
            if suits(with_switches(protocol, on.symmetric_difference(changed))):
                return {name: int(name not in on) for name in changed}
    return {}


def _variables_in(protocol: ir.ProtocolIR) -> set[str]:
    """The variables that actions, properties and mappings read or write."""
    mapped = (value for mapping in protocol.refinements for _, value in mapping.assignments)
    nodes = ir.walk_once((*protocol.actions, *protocol.properties, *mapped))
    return {n.variable for n in nodes if isinstance(n, ir.Read | ir.Store | ir.Insert | ir.Remove)}


class _Setter:
    """Replaces switches with values, and removes what CPython then never evaluates."""

    def __init__(self, values: Mapping[str, bool]) -> None:
        self.values = values
        self.true, self.false = (ir.Const(type=BOOL, value=value) for value in (True, False))
        """Only these two objects are folded. A `True` that the spec has written stays."""
        self._visited: dict[int, Any] = {}

    def forbids(self, action: ir.Action) -> bool:
        """Whether a switch makes the first guard of an action false."""
        for statement in action.body:
            if isinstance(statement, ir.Require):
                return self._decides(statement.condition, False) and not statement.rule
            if not isinstance(statement, ir.Let):
                break
        return False

    def empties(self, prop: ir.Property) -> bool:
        """Whether a switch leaves nothing to check of a property."""
        if prop.kind == "witness":
            return self._decides(prop.body, False)
        if prop.premise is not None and self._decides(prop.premise, False):
            return True
        is_claim = prop.kind in ("invariant", "action_property", *ir.TEMPORAL)
        return is_claim and self._decides(prop.body, True)

    def _decides(self, expr: ir.Expr, value: bool) -> bool:
        """Whether the switches give an expression this value, also within helpers and loops."""
        if self._is_set(expr):
            return expr is (self.true if value else self.false)
        # The code before the switch is still evaluated, and must not fail.
        return self._always(expr, value) and not (
            ir.may_lack_value(expr) or ir.may_leave_scope(expr)
        )

    def _always(self, expr: ir.Expr, value: bool) -> bool:
        match expr:
            case ir.Not(operand=operand):
                return self._always(operand, not value)
            case ir.Call(helper=ir.Helper(body=body)) | ir.LetIn(body=body):
                return self._always(body, value)
            case ir.Junction(operator=operator, operands=operands):
                decides = any if (operator == "or") == value else all
                return decides(self._always(operand, value) for operand in operands)
            case ir.Quantifier(operator=operator) if (operator == "all") == value:
                tests = (test for binder in expr.binders for test in binder.filters)
                return self._always(expr.body, value) or any(self._always(t, False) for t in tests)
        return expr is (self.true if value else self.false)

    def visit(self, node: Any) -> Any:
        """A part of the IR with the switches set. It is the same object if it has no switch."""
        if isinstance(node, tuple):
            items = tuple(kept for item in node for kept in self._remains(self.visit(item)))
            return node if list(map(id, items)) == list(map(id, node)) else items
        if not isinstance(node, _WITH_PARTS):
            return node
        if id(node) not in self._visited:
            self._visited[id(node)] = self._folded(self._with_visited_parts(node))
        return self._visited[id(node)]

    def _with_visited_parts(self, node: Any) -> Any:
        parts = {field.name: self.visit(getattr(node, field.name)) for field in fields(node)}
        changed = {name: part for name, part in parts.items() if part is not getattr(node, name)}
        return replace(node, **changed) if changed else node

    def _remains(self, item: object) -> Iterator[object]:
        """The statements that replace a statement."""
        if isinstance(item, ir.If) and self._is_set(item.condition):
            yield from item.then if item.condition is self.true else item.otherwise
        elif not (isinstance(item, ir.Require) and item.condition is self.true):
            yield item

    def _is_set(self, expr: ir.Expr) -> bool:
        return expr is self.true or expr is self.false

    def _folded(self, node: object) -> object:
        match node:
            case ir.Constant(name=name) if name in self.values:
                return self.true if self.values[name] else self.false
            case ir.Not(operand=operand) if self._is_set(operand):
                return self.false if operand is self.true else self.true
            case ir.Conditional(condition=condition) if self._is_set(condition):
                return node.then if condition is self.true else node.otherwise
            case ir.Junction(operands=operands) if any(map(self._is_set, operands)):
                return self._junction(node)
        return node

    def _junction(self, node: ir.Junction) -> ir.Expr:
        neutral = self.true if node.operator == "and" else self.false
        kept = []
        for operand in node.operands:
            if operand is not neutral:
                kept.append(operand)
                if self._is_set(operand):
                    break
        if len(kept) > 1:
            return replace(node, operands=tuple(kept))
        return kept[0] if kept else neutral
