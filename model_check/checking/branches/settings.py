"""Finds the expressions of a spec's steps that its switches and removed rules leave open.

A spec may test a switch in a helper, or keep `in_force(...)` in a local name. So this follows the
IR, in which each switch already has its value, and in which nothing returns early.
"""

from collections.abc import Mapping, Sequence

from ionian.language import ir
from ionian.spec.language import Protocol

type _Known = Mapping[str, bool | None]
"""The value of each local name. None if it depends on the state or on the step."""


def open_places(protocol: Protocol) -> set[ir.Place]:
    """The places of the expressions that a step may evaluate, and that have no fixed value."""
    reader, found = _Reader(protocol), set[ir.Place]()
    for action in protocol.ir.actions:
        if (places := reader.in_block(action.body, {})) is not None:
            # A guard such as `m in self.sent` has become the domain of its parameter.
            found |= places.union(*(reader.in_parts(each, {}) for each in action.parameters))
    return found


class _Reader:
    def __init__(self, protocol: Protocol) -> None:
        self._without = protocol.without
        self._calls: dict[tuple[object, ...], tuple[bool | None, set[ir.Place]]] = {}

    def in_block(self, block: Sequence[ir.Statement], known: _Known) -> set[ir.Place] | None:
        """None if no step gets through the block. Then its other guards do not matter either."""
        found = set[ir.Place]()
        for statement in block:
            places: set[ir.Place] | None
            match statement:
                case ir.Let(name=name, value=expr):
                    value, places = self._read(expr, known)
                    known = {**known, name: value}
                case ir.Require(rule=rule) if rule in self._without:
                    continue
                case ir.Require(condition=condition):
                    value, places = self._read(condition, known)
                    if value is False:
                        return None
                case ir.If(condition=condition, then=then, otherwise=otherwise):
                    value, places = self._read(condition, known)
                    taken = [self.in_block(b, known) for b in _chosen(value, then, otherwise)]
                    if all(each is None for each in taken):
                        return None
                    places = places.union(*filter(None, taken))
                case ir.Perform(procedure=called):
                    places = self.in_block(called.body, self._given(called, statement, known))
                    if places is None:
                        return None
                    places |= self.in_parts(statement, known)
                case ir.ForEach(binder=binder, body=body):
                    places = self.in_parts(binder, known) | (self.in_block(body, known) or set())
                case _:
                    places = self.in_parts(statement, known)
            found |= places
        return found

    def _read(self, node: object, known: _Known) -> tuple[bool | None, set[ir.Place]]:
        """A fixed value, or else the open places in a node."""
        value, places = None, set[ir.Place]()
        match node:
            case ir.Const(value=bool(constant)):
                value = constant
            case ir.InForce(rule=rule):
                value = rule not in self._without
            case ir.Name(name=name):
                value = known.get(name)
            case ir.Not(operand=operand):
                value, places = self._read(operand, known)
                value = None if value is None else not value
            case ir.Junction(operator=operator, operands=operands):
                values, each = zip(*(self._read(each, known) for each in operands), strict=True)
                if (decisive := operator == "or") in values:
                    return decisive, set()
                # It has the place of its first operand, which may be fixed.
                return None if None in values else not decisive, places.union(*each)
            case ir.Conditional(condition=condition, then=then, otherwise=otherwise):
                test, places = self._read(condition, known)
                taken = [self._read(each, known) for each in _chosen(test, then, otherwise)]
                value = taken[0][0] if taken[0][0] is taken[-1][0] else None
                places = places | taken[0][1] | taken[-1][1]
            case ir.LetIn(name=name, value=expr, body=body):
                local, places = self._read(expr, known)
                value, below = self._read(body, {**known, name: local})
                places = places | below
            case ir.Quantifier(operator=operator, binders=binders, body=body):
                tests = (self._read(test, known)[0] for each in binders for test in each.filters)
                inner, places = self._read(body, known)
                if False in tests or inner is (operator == "all"):
                    value = operator == "all"
                places = places.union(*(self.in_parts(each, known) for each in binders))
            case ir.Call(helper=helper):
                given = self._given(helper, node, known)
                if (key := (id(helper), *given.values())) not in self._calls:
                    self._calls[key] = self._read(helper.body, given)
                value, places = self._calls[key]
                places = places | self.in_parts(node, known)
            case _:
                places = self.in_parts(node, known)
        if value is not None:
            return value, set()
        return None, places | {node.place} if isinstance(node, ir.Expr) else places

    def in_parts(self, node: object, known: _Known) -> set[ir.Place]:
        return set[ir.Place]().union(*(self._read(part, known)[1] for part in ir.children(node)))

    def _given(
        self, called: ir.Helper | ir.Procedure, call: ir.Call | ir.Perform, known: _Known
    ) -> _Known:
        pairs = zip(called.parameters, call.arguments, strict=True)
        return {name: self._read(argument, known)[0] for (name, _), argument in pairs}


def _chosen[T](test: bool | None, then: T, otherwise: T) -> list[T]:
    return [then, otherwise] if test is None else [then if test else otherwise]
