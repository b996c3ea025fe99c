"""Proves facts about configurations by counting, for sets of any size.

The sets among a fact's parameters divide a sort into the regions of a Venn diagram. Each region
has an unknown number of elements, and every set expression is a union of regions. So the body of
the fact, with the spec's own helpers in it, becomes linear arithmetic, which Z3 decides.
"""

import operator
from collections.abc import Callable, Mapping
from itertools import count, product
from typing import Any, NoReturn

import z3

from ionian.language import ir
from ionian.language.declarations.configurations import is_configuration
from ionian.language.declarations.switches import is_switch
from ionian.language.types import BOOL, INT, RecordType, SetType, Type
from ionian.model_check.prove.encoding.opaque_helpers import is_opaque, is_plain_set, translated

type Regions = frozenset[int]
"""A set, as the numbers of its regions. Bit k of a number says whether it is in the k-th set."""
type Names = Mapping[str, Any]
"""For each name: a term of Z3, `Regions`, or the `Regions` of each field of a configuration."""

_MAX_SETS = 10
_OPERATORS: dict[str, Callable[[Any, Any], Any]] = {
    "==": operator.eq,
    "!=": operator.ne,
    "<": operator.lt,
    "<=": operator.le,
    "+": operator.add,
    "-": operator.sub,
    "*": operator.mul,
    "|": operator.or_,
    "&": operator.and_,
}


def monotonicity(protocol: ir.ProtocolIR) -> list[ir.Helper]:
    """For each opaque test of a set: the fact that it stays true when the set grows."""
    mapped = (value for mapping in protocol.refinements for _, value in mapping.assignments)
    facts = (fact.body for fact in protocol.counting_facts)
    nodes = translated(
        (protocol.init, *protocol.actions, *protocol.safety_properties, *mapped, *facts)
    )
    helpers = {node.helper.name: node.helper for node in nodes if isinstance(node, ir.Call)}
    return [
        _stays_true(helper, type_)
        for helper in filter(is_opaque, helpers.values())
        for _, type_ in helper.parameters
        if isinstance(type_, SetType)
    ]


def _stays_true(test: ir.Helper, sets: SetType) -> ir.Helper:
    more = ir.Name(type=sets, name="more!")
    given = tuple(ir.Name(type=type_, name=name) for name, type_ in test.parameters)
    grown = tuple(
        ir.SetOperation(type=sets, operator="|", left=a, right=more) if a.type == sets else a
        for a in given
    )
    fails = ir.Not(type=BOOL, operand=ir.Call(type=BOOL, helper=test, arguments=given))
    passes = ir.Call(type=BOOL, helper=test, arguments=grown)
    body = ir.Junction(type=BOOL, operator="or", operands=(fails, passes))
    doc = f"`{test.name}` stays true when its set grows."
    return ir.Helper(
        f"{test.name}_is_monotone", (*test.parameters, (more.name, sets)), body, doc, test.place
    )


def refutation(fact: ir.Helper, without: frozenset[str]) -> z3.BoolRef:
    """The claim that a fact is false for some sets. Raises SpecError if it cannot be counted."""
    diagram = _Diagram(fact, without)
    holds = diagram.value(fact.body, diagram.parameters)
    return z3.And(*diagram.premises(), z3.Not(holds))


def _sets_in(type_: Type) -> list[Type]:
    if isinstance(type_, RecordType) and is_configuration(type_):
        return [field for _, field in type_.fields]
    return [type_]


class _Diagram:
    """The Venn diagram of one fact."""

    def __init__(self, fact: ir.Helper, without: frozenset[str]) -> None:
        self.fact, self.without = fact, without
        sets = [part for _, type_ in fact.parameters for part in _sets_in(type_)]
        if len(set(sets)) != 1 or not is_plain_set(sets[0]) or len(sets) > _MAX_SETS:
            raise fact.place.error(
                f"`{fact.name}` cannot be proved by counting; "
                "its parameters must be configurations "
                f"and sets of one sort, with 1 to {_MAX_SETS} sets in all"
            )
        self.set_type = sets[0]
        self.sizes = [z3.Int(f"region!{region}") for region in range(1 << len(sets))]
        self.everything = frozenset(range(len(self.sizes)))
        self.quorums: dict[Regions, z3.BoolRef] = {}
        self._bits = count()
        self.parameters = {name: self._unknown(type_) for name, type_ in fact.parameters}

    def _unknown(self, type_: Type) -> object:
        if isinstance(type_, RecordType):
            return {name: self._unknown(field) for name, field in type_.fields}
        bit = next(self._bits)
        return frozenset(region for region in self.everything if region >> bit & 1)

    def premises(self) -> list[z3.BoolRef]:
        """No size is negative.

        Sets with a quorum intersect, and their supersets have a quorum too.
        """
        found = [size >= 0 for size in self.sizes]
        for (a, has_a), (b, has_b) in product(self.quorums.items(), repeat=2):
            found.append(z3.Implies(z3.And(has_a, has_b), self._size(a & b) > 0))
            found.append(z3.Implies(z3.And(has_a, self._size(a - b) == 0), has_b))
        return found

    def _size(self, regions: Regions) -> z3.ArithRef:
        if not regions:
            return z3.IntVal(0)
        return z3.Sum([z3.IntVal(0), *(self.sizes[region] for region in sorted(regions))])

    def value(self, expr: ir.Expr, names: Names) -> Any:
        """The value of an expression, of the kinds that `Names` has."""
        match expr:
            case ir.Name(name=name):
                return names[name]
            case ir.Field(record=record, name=name):
                return self.value(record, names)[name]
            case ir.RecordExpr(type=RecordType(fields=fields), fields=parts) if is_configuration(
                expr.type
            ):
                return {
                    name: self.value(part, names)
                    for (name, _), part in zip(fields, parts, strict=True)
                }
            case ir.LetIn(name=name, value=value, body=body):
                return self.value(body, {**names, name: self.value(value, names)})
            case ir.Call(helper=helper, arguments=arguments):
                given = zip(helper.parameters, arguments, strict=True)
                return self.value(
                    helper.body, {name: self.value(a, names) for (name, _), a in given}
                )
            case ir.Conditional() if expr.type in (BOOL, INT):
                return z3.If(
                    *(self.value(e, names) for e in (expr.condition, expr.then, expr.otherwise))
                )
            case ir.SetOperation() | ir.Arithmetic() if expr.operator in _OPERATORS:
                return _OPERATORS[expr.operator](
                    self.value(expr.left, names), self.value(expr.right, names)
                )
            case ir.SetExpr(elements=()) if expr.type == self.set_type:
                return frozenset()
            case ir.SetComprehension(
                element=ir.Name(), binders=[ir.Binder(domain=ir.SortDomain(), filters=())]
            ):
                return self.everything if expr.type == self.set_type else self._refuse(expr)
            case ir.Size(of=of):
                return self._size(self.value(of, names))
            case ir.Const(value=value) if expr.type == INT:
                return z3.IntVal(value)
        return self._truth(expr, names) if expr.type == BOOL else self._refuse(expr)

    def _truth(self, expr: ir.Expr, names: Names) -> z3.BoolRef:
        match expr:
            case ir.Const(value=value):
                return z3.BoolVal(bool(value))
            case ir.InForce(rule=rule):
                return z3.BoolVal(rule not in self.without)
            case ir.Constant(name=name) if is_switch(expr):
                return z3.Bool(f"switch!{name}")
            case ir.Not(operand=operand):
                return z3.Not(self.value(operand, names))
            case ir.Junction(operands=operands):
                parts = [self.value(operand, names) for operand in operands]
                return z3.And(parts) if expr.operator == "and" else z3.Or(parts)
            case ir.IsMajority(members=members, of=of):
                whole = self.value(of, names)
                return 2 * self._size(self.value(members, names) & whole) > self._size(whole)
            case ir.IsQuorum(members=members, kind=None):
                regions = self.value(members, names)
                return self.quorums.setdefault(regions, z3.Bool(f"quorum!{len(self.quorums)}"))
            case ir.Compare():
                return self._compare(expr.ascending, names)
        self._refuse(expr)

    def _compare(self, expr: ir.Compare, names: Names) -> z3.BoolRef:
        left, right = self.value(expr.left, names), self.value(expr.right, names)
        if isinstance(left, z3.ExprRef):
            return _OPERATORS[expr.operator](left, right)
        if expr.operator == "<=":
            return self._size(left - right) == 0
        if expr.operator not in ("==", "!="):
            self._refuse(expr)
        pairs = (
            [(left[name], right[name]) for name in left]
            if isinstance(left, dict)
            else [(left, right)]
        )
        differing = frozenset[int]().union(*(a ^ b for a, b in pairs))
        return _OPERATORS[expr.operator](self._size(differing), 0)

    def _refuse(self, expr: ir.Expr) -> NoReturn:
        place = expr.place if expr.place.line else self.fact.place
        raise place.error(
            f"`{self.fact.name}` cannot be proved by counting; use only its parameters, "
            "|, &, -, comparisons, len, is_majority and is_quorum"
        )
