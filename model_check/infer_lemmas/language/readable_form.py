"""Turns a clause into the form that a person would write.

`x not in s or y != x` becomes `all(y != x for x in s)`. A message is bound once, as `m`, and its
fields take the place of variables.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace

from ionian.language import ir
from ionian.language.scope_bounds.conditions import compare
from ionian.language.types import BOOL, RecordType, Type
from ionian.model_check.infer_lemmas.language.clauses import Clause, Literal, Witness
from ionian.model_check.infer_lemmas.language.formulas import (
    is_there,
    joined,
    names_in,
    negated,
    over_sort,
    quantified,
    split,
    substituted,
)
from ionian.model_check.infer_lemmas.language.predicates import MEMBER, Kind


def readable(clause: Clause) -> ir.Expr:
    """An expression with the same meaning: `all(conclusion for ... if premises)`."""
    if not clause.variables:
        return joined("or", [literal.expr for literal in clause.literals])
    conclusions = [literal for literal in clause.literals if _concludes(literal)]
    conclusions = conclusions or [max(reversed(clause.literals), key=_fitness_to_conclude)]
    denied = [x.expr for x in clause.literals if x not in conclusions]
    premises = [part for expr in denied for part in split("and", negated(expr))]
    loops = _Loops({variable.expr.name: variable.expr for variable in clause.variables})
    premises = [_without_a_loop(each, clause, loops.unbound) for each in premises]
    for premise in sorted(premises, key=_turn):
        loops.assume(premise)
    conclusion = joined("or", [_given(premises, literal.expr) for literal in conclusions])
    conclusion = loops.conclude(_as_emptiness(conclusion, loops.unbound))
    return quantified("all", loops.binders, conclusion)


def _turn(premise: ir.Expr) -> int:
    """Sets give the first loops. `self.leader == n` comes last, and then needs no loop for n."""
    if isinstance(premise, ir.Member):
        return 0
    is_equality = isinstance(premise, ir.Compare) and premise.operator == "=="
    return 2 if is_equality and not names_in(ir.children(premise)[0]) else 1


def _without_a_loop(premise: ir.Expr, clause: Clause, unbound: Mapping[str, ir.Name]) -> ir.Expr:
    """`x > b`, for a b that occurs nowhere else, is `x > 0`."""
    match premise:
        case ir.Compare(operator=">", left=left, right=ir.Name(name=name) as right):
            nodes = [node for literal in clause.literals for node in ir.walk(literal.expr)]
            if name in unbound and nodes.count(right) == 1 and names_in(left):
                return compare(left, ">", ir.Const(type=right.type, value=0))
    return premise


def _given(premises: list[ir.Expr], claim: ir.Expr) -> ir.Expr:
    """The claim without the parts that repeat a premise, such as a test for None."""
    rest = [part for part in split("and", claim) if part not in premises]
    return joined("and", rest) if rest else claim


def _as_emptiness(conclusion: ir.Expr, unbound: Mapping[str, ir.Name]) -> ir.Expr:
    """`x not in s` for every x is `s == Set()`."""
    match conclusion:
        case ir.Not(operand=ir.Member(element=ir.Name(name=name), set=members)):
            if name in unbound and name not in names_in(members):
                return compare(members, "==", ir.SetExpr(type=members.type, elements=()))
    return conclusion


def _concludes(literal: Literal | Witness) -> bool:
    if isinstance(literal, Witness):
        return literal.positive != bool(literal.quorums)
    return literal.positive and literal.predicate.kind != Kind.ORDER


def _fitness_to_conclude(literal: Literal | Witness) -> int:
    """Ranks literals as the conclusion, if all read as premises: equalities, then comparisons."""
    if isinstance(literal, Witness):
        return 0
    expr = literal.expr
    if isinstance(expr, ir.Compare) and expr.operator == "==":
        return 3
    return {Kind.COMPARISON: 2, Kind.ORDER: 1}.get(literal.predicate.kind, 0)


def _is_pattern(expr: ir.Expr) -> bool:
    return all(isinstance(n, (ir.Name, ir.Const, ir.Some, ir.RecordExpr)) for n in ir.walk(expr))


@dataclass
class _Loops:
    """The `for` and `if` parts of a generator, as they grow."""

    unbound: dict[str, ir.Name]
    binders: list[ir.Binder] = field(default_factory=list)
    fields: dict[str, ir.Expr] = field(default_factory=dict)
    """The variables that represent fields of messages."""

    def bound(self, expr: ir.Expr) -> ir.Expr:
        """The expression in terms of the loops. Its unbound variables get loops over sorts."""
        for name in names_in(expr):
            if name in self.unbound:
                self.binders.append(over_sort(self.unbound.pop(name)))
        return substituted(expr, self.fields)

    def conclude(self, claim: ir.Expr) -> ir.Expr:
        """The conclusion. To exclude messages, it ranges over their set, and not over sorts."""
        denied = negated(claim)
        is_search = isinstance(claim, ir.Not) and MEMBER in names_in(claim)
        is_message = isinstance(denied, ir.Member) and isinstance(denied.element, ir.RecordExpr)
        if not ((is_search or is_message) and self.unbound.keys() & names_in(claim)):
            return self.bound(claim)
        self.assume(denied)
        last = self.binders[-1]
        if not last.filters:
            return ir.Const(type=BOOL, value=False)
        *others, final = split("and", last.filters[0])
        self.binders[-1] = replace(last, filters=(joined("and", others),) if others else ())
        return negated(final)

    def assume(self, premise: ir.Expr) -> None:
        """Add a premise: as a loop over a set if it binds a variable, else as a condition."""
        if isinstance(premise, ir.Quantifier) and premise.operator == "any":
            some = premise.binders[0]
            if some.name == MEMBER and isinstance(some.domain, ir.SetDomain):
                member = self._member_of(self.bound(some.domain.set), some.type)
                for part in split("and", substituted(premise.body, {MEMBER: member})):
                    self.assume(part)
                return
        if isinstance(premise, ir.Member):
            members, element = self.bound(premise.set), premise.element
            if isinstance(element, ir.Name) and element.name in self.unbound:
                del self.unbound[element.name]
                self.binders.append(ir.Binder(element.name, element.type, ir.SetDomain(members)))
                return
            if self.unbound.keys() & names_in(element):
                self._match(self._member_of(members, element.type), element)
                return
        if isinstance(premise, ir.Compare) and premise.operator == "==":
            value = self.bound(premise.left)
            if (
                self.binders
                and _is_pattern(premise.right)
                and self.unbound.keys() & names_in(premise.right)
            ):
                self._match(value, premise.right)
                return
        self._filter(premise)

    def _member_of(self, members: ir.Expr, type_: Type) -> ir.Name:
        """The variable of a new loop over a set."""
        member = ir.Name(type=type_, name=f"{MEMBER}{len(self.binders)}")
        self.binders.append(ir.Binder(member.name, type_, ir.SetDomain(members)))
        return member

    def _match(self, value: ir.Expr, pattern: ir.Expr) -> None:
        match pattern:
            case ir.RecordExpr(type=RecordType(fields=fields), fields=parts):
                for (name, type_), part in zip(fields, parts, strict=True):
                    self._match(ir.Field(type=type_, record=value, name=name), part)
            case ir.Some(value=inner):
                self._filter(is_there(value))
                self._match(ir.Unwrap(type=inner.type, option=value), inner)
            case ir.Const(value=None):
                self._filter(negated(is_there(value)))
            case ir.Const(value=truth) if pattern.type == BOOL:
                self._filter(value if truth else negated(value))
            case ir.Name(name=name) if name in self.unbound:
                del self.unbound[name]
                self.fields[name] = value
            case _:
                self._filter(compare(value, "==", pattern))

    def _filter(self, condition: ir.Expr) -> None:
        condition = self.bound(condition)
        if not self.binders:
            self.bound(next(iter(self.unbound.values())))
        last = self.binders[-1]
        self.binders[-1] = replace(last, filters=(joined("and", [*last.filters, condition]),))
