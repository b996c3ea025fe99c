"""The encoding for claims. It differs from that for lemmas in two ways, both for Z3's sake.

**Every map is a function.** Progress is about what exists: a term, a best log, a possible step.
With relations, Z3 would have to be told that each value exists, and would then get lost.

**Each call of a helper has a predicate**, beside its formula. A claim often has one helper both
true and false, as before and after a step. Z3 may never match the two formulas. With
`P(x) and formula` for true, and `not P(x) and negation` for false, it sees the clash at once.
This adds no knowledge: in each real state, P can stand for the helper's truth.
"""

from __future__ import annotations

import functools
import sys

import z3

from model_check.progress.claims import variables_in
from model_check.prove.environment import Frame, Ground, Later
from model_check.prove.formulas import Case, Formulas
from model_check.prove.obligations import Encoding
from model_check.prove.opaque import is_opaque
from model_check.prove.sorts import TRUE, fold_and, signed
from model_check.prove.values import Presence, Scalar, Signature, Value
from spec.language import ir
from spec.language.types import Type


class NamedCalls(Formulas):
    """Formulas in which a call whose arguments are plain names also has a predicate."""

    def __init__(self, plain: Formulas) -> None:
        super().__init__(plain.universe, plain.signature, plain.without)
        self._reads: dict[ir.Helper, list[str]] = {}
        self._numbers: dict[tuple[object, ...], int] = {}
        self._quorums: dict[int, tuple[Value, z3.ExprRef]] = {}
        """The constant of each quorum, by the value's `id`. The value is kept, so this is safe."""

    def fork(self) -> NamedCalls:
        """Formulas that share the predicates so far, and number further ones by themselves."""
        other = NamedCalls(self)
        other._numbers = dict(self._numbers)
        return other

    def range(self, domain: ir.Domain, type_: Type, frame: Frame) -> list[Case]:
        """The cases for a name's domain."""
        cases = super().range(domain, type_, frame)
        if isinstance(domain, ir.QuorumDomain):
            self._quorums |= {id(value): (value, constant) for (constant,), _, value in cases}
        return cases

    def holds(self, expr: ir.Expr, frame: Frame, truth: bool, ground: Ground | None) -> z3.BoolRef:
        """A formula to assert: the expression is true, or it is false."""
        match expr:
            case ir.LetIn(name=name, value=value, body=body):
                return self.holds(body, frame.bind(name, Later(value, frame)), truth, ground)
            case ir.Name(name=name) if isinstance(later := frame.names[name], Later):
                return self.holds(later.expr, later.frame, truth, ground)
            case ir.Call(helper=helper) if not is_opaque(helper):
                inner = frame.enter(helper, expr.arguments, expr.primed)
                formula = self.holds(helper.body, inner, truth, ground)
                named = self._predicate(helper, inner)
                return formula if named is None else fold_and([signed(truth, named), formula])
        return super().holds(expr, frame, truth, ground)

    def _predicate(self, helper: ir.Helper, inner: Frame) -> z3.BoolRef | None:
        if helper not in self._reads:
            self._reads[helper] = sorted(variables_in([helper.body]))
        reads = self._reads[helper]
        given = [self._term(ir.Name(type=t, name=name), inner) for name, t in helper.parameters]
        terms = [term for term in given if term is not None]
        if not reads or len(terms) < len(given):
            return None
        # After a step that writes one of its variables, the helper gets another predicate.
        meaning = (helper, *(inner.state[name] for name in reads))
        name = f"call!{self._numbers.setdefault(meaning, len(self._numbers))}"
        return z3.Function(name, *(term.sort() for term in terms), z3.BoolSort())(*terms)

    def _term(self, argument: ir.Expr, frame: Frame) -> z3.ExprRef | None:
        argument, frame = frame.unfold(argument)
        value = frame.names[argument.name] if isinstance(argument, ir.Name) else None
        if id(value) in self._quorums:
            return self._quorums[id(value)][1]
        return value.term if isinstance(value, Scalar) else None


class _Functions(Signature):
    def value(
        self,
        name: str,
        type_: Type,
        keys: tuple[z3.ExprRef, ...],
        heights: tuple[int, ...],
        exists: Presence = lambda _: TRUE,
    ) -> Value:
        return super().value(name, type_, keys, (sys.maxsize,), exists)


class ClaimEncoding(Encoding):
    """A protocol with its lemmas, as claims assume them."""

    signature_class = _Functions

    @functools.cached_property
    def named(self) -> NamedCalls:
        """The formulas of the lemmas. All of them are made before the first claim."""
        return NamedCalls(self.formulas)

    @functools.cache  # noqa: B019  # an encoding lives as long as the process that proves with it
    def hypothesis(self, lemma: str) -> z3.BoolRef:
        """A lemma as an assumption about the state before the step."""
        if lemma in self.facts:
            return super().hypothesis(lemma)
        with self.universe.names_from(0):
            return self.named.holds(self.properties[lemma].body, Frame({}, self.state), True, None)
