"""The encoding for claims. It differs from that for lemmas in three ways, all for Z3's sake.

**Every map is a function.** Liveness is about what exists: a term, a best log, a possible step.
With relations, Z3 would have to be told that each value exists, and would then diverge.

**Each call of a helper has a predicate**, in addition to its formula. A claim often has one helper
both true and false, as before and after a step. Z3 may never match the two formulas. With
`P(x) and formula` for true, and `not P(x) and negation` for false, it sees the clash at once. This
adds no knowledge: in each real state, P can be interpreted as the helper's truth.

**A `min` or `max` that depends on no bound variable is a constant**, even below a quantifier. Only
then does Z3 learn that it exists: that some waiter is the oldest, or some log the best.
"""

import functools
import sys
from collections.abc import Hashable
from dataclasses import dataclass

import z3

from ionian.language import ir
from ionian.language.types import Type
from ionian.model_check.prove.encoding.environment import Frame, Ground, Later, Naming
from ionian.model_check.prove.encoding.formulas import Case, Formulas
from ionian.model_check.prove.encoding.opaque_helpers import is_opaque
from ionian.model_check.prove.encoding.sorts import TRUE, fold_and, signed
from ionian.model_check.prove.encoding.values import Presence, Scalar, Signature, Value
from ionian.model_check.prove.proof_obligations.obligations import Encoding
from ionian.model_check.prove_liveness.claims import variables_in


@dataclass
class _Whole:
    """A fact while it is translated. `fixed` has the `id` of each value that is not bound in it."""

    ground: Ground
    fixed: set[int]
    extremes: dict[Hashable, Value]

    def meaning(self, expr: ir.Expr, frame: Frame) -> Hashable | None:
        """All that an expression's value depends on. None if that includes a bound variable."""
        nodes = ir.walk(expr, into_helpers=False)
        own = {node.name for node in nodes if isinstance(node, ir.Binder | ir.LetIn)}
        parts: list[Hashable] = [expr, *(frame.state[v] for v in sorted(variables_in([expr])))]
        for name in sorted({node.name for node in nodes if isinstance(node, ir.Name)} - own):
            value = frame.names[name]
            if isinstance(value, Later):
                parts.append(self.meaning(value.expr, value.frame))
            else:
                parts.append(id(value) if id(value) in self.fixed else None)
        return None if None in parts else tuple(parts)


class NamedCalls(Formulas):
    """Formulas in which a call whose arguments are plain names also has a predicate."""

    def __init__(self, plain: Formulas) -> None:
        super().__init__(plain.universe, plain.signature, plain.without)
        self._reads: dict[ir.Helper, list[str]] = {}
        self._numbers: dict[tuple[object, ...], int] = {}
        self._quorums: dict[int, tuple[Value, z3.ExprRef]] = {}
        """The constant of each quorum, by the value's `id`. The value is kept, so this is safe."""
        self._whole: _Whole | None = None

    def fact(self, expr: ir.Expr, frame: Frame, ground: Ground) -> z3.BoolRef:
        """The formula that an expression is true, with all that is known of its constants."""
        self._whole = _Whole(ground, set(map(id, frame.names.values())), {})
        try:
            formula = self.holds(expr, frame, True, ground)
        finally:
            self._whole = None
        return fold_and([*ground.facts, formula])

    def _extreme(self, expr: ir.ExtremumOver, frame: Frame, naming: Naming) -> Value:
        whole = self._whole
        meaning = None if whole is None else whole.meaning(expr, frame)
        if whole is None or meaning is None:
            return super()._extreme(expr, frame, naming)
        if meaning not in whole.extremes:
            found = super()._extreme(expr, frame, Naming(self.universe, whole.ground))
            whole.extremes[meaning] = found
        return whole.extremes[meaning]

    def fork(self) -> NamedCalls:
        """Formulas that share the predicates so far, and number further ones by themselves."""
        other = NamedCalls(self)
        other._numbers = dict(self._numbers)
        return other

    def range(
        self, domain: ir.Domain, type_: Type, frame: Frame, only: z3.ExprRef | None = None
    ) -> list[Case]:
        """The cases for a name's domain."""
        cases = super().range(domain, type_, frame, only)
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
