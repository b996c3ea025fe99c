"""The environment of formulas.

It holds the meaning of names in a state, known facts about constants, and names for terms.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace

import z3

from ionian.language import ir
from ionian.language.types import BOOL, SeqType, SetType, WindowType
from ionian.model_check.prove.encoding.labels import Label, Reason
from ionian.model_check.prove.encoding.opaque_helpers import is_opaque
from ionian.model_check.prove.encoding.sorts import (
    FALSE,
    Universe,
    fold_if,
    fold_not,
    fold_or,
    forall,
    le,
    lt,
)
from ionian.model_check.prove.encoding.values import Related, Scalar, Value, mentions

type State = Mapping[str, Callable[[tuple[z3.ExprRef, ...]], Value]]
"""For each variable, its value as a function of its keys."""


@dataclass(frozen=True)
class Later:
    """An unevaluated expression.

    It is evaluated where its name is used, in the frame where it was written.
    """

    expr: ir.Expr
    frame: Frame


@dataclass(frozen=True)
class Lookup:
    """A map that `init` takes as a parameter. Only its entries are values."""

    at: Callable[[tuple[z3.ExprRef, ...]], Value]


@dataclass(frozen=True)
class Frame:
    """What the names in an expression mean: locals, the state, and the state after the step."""

    names: Mapping[str, Value | Later | Lookup]
    state: State
    after: State | None = None

    def bind(self, name: str, value: Value | Later | Lookup) -> Frame:
        """A copy of the frame with one more name."""
        return replace(self, names={**self.names, name: value})

    def store(self, update: State) -> Frame:
        """A copy of the frame with the new values of some variables."""
        return replace(self, state={**self.state, **update})

    def enter(
        self, called: ir.Helper | ir.Procedure, arguments: tuple[ir.Expr, ...], primed: bool = False
    ) -> Frame:
        """The frame for the body of a helper or a procedure."""
        names = {p: Later(a, self) for (p, _), a in zip(called.parameters, arguments, strict=True)}
        if primed:
            assert self.after is not None
            return Frame(names, self.after)
        return replace(self, names=names)

    def unfold(self, expr: ir.Expr) -> tuple[ir.Expr, Frame]:
        """The expression that a call or a local name denotes, with its frame.

        `len(s) == 0` becomes the same test without a number. Any other expression is unchanged.
        """
        match expr:
            case ir.Compare() if test := ir.emptiness(expr):
                filled = _has_member(test.size.of)
                return ir.Not(type=BOOL, operand=filled) if test.if_empty else filled, self
            case ir.Call(helper=helper, arguments=arguments, primed=primed) if not is_opaque(
                helper
            ):
                return self.enter(helper, arguments, primed).unfold(helper.body)
            case ir.LetIn(name=name, value=value, body=body):
                return self.bind(name, Later(value, self)).unfold(body)
            case ir.Name(name=name) if isinstance(later := self.names.get(name), Later):
                return later.frame.unfold(later.expr)
        return expr, self


def _has_member(of: ir.Expr) -> ir.Expr:
    """The condition that a set, a sequence or a window is not empty."""
    if isinstance(of.type, SeqType | WindowType):
        after, last = (
            ir.Bound(type=of.type.index, sequence=of, which=end) for end in ("after", "last")
        )
        return ir.Compare(type=BOOL, operator="!=", left=after, right=last)
    assert isinstance(of.type, SetType)
    member, true = (
        ir.Binder("member!", of.type.of, ir.SetDomain(of)),
        ir.Const(type=BOOL, value=True),
    )
    return ir.Quantifier(type=BOOL, operator="any", binders=(member,), body=true)


@dataclass
class Ground:
    """The constants that a path or a goal has introduced, with the known facts about each."""

    facts: list[z3.BoolRef] = field(default_factory=list)
    named: dict[tuple[str, int], tuple[z3.ExprRef, z3.ExprRef]] = field(default_factory=dict)
    goal: bool = False
    turns: tuple[z3.ExprRef, ...] = ()
    """The elements of the loops around a statement. A name may differ for each of them."""
    has_functions: bool = False
    """Whether some name differs between those elements."""
    labels: dict[int, Label] = field(default_factory=dict)
    """Where each fact comes from, by its position."""

    def add(self, fact: z3.BoolRef, label: Label) -> None:
        """Add a fact."""
        self.labels[len(self.facts)] = label
        self.facts.append(fact)

    @contextmanager
    def within_loop(self, *turns: z3.ExprRef) -> Iterator[None]:
        """The part in which some constants mean any elements of their sorts."""
        outer, self.turns = self.turns, (*self.turns, *turns)
        try:
            yield
        finally:
            self.turns = outer

    def for_each(self, turns: Sequence[z3.ExprRef], name: z3.ExprRef) -> z3.ExprRef:
        """A new constant as a function of the elements of some loops."""
        if not turns:
            return name
        self.has_functions = True
        sorts = (term.sort() for term in (*turns, name))
        return z3.Function(name.decl().name(), *sorts)(*turns)

    def copy(self, goal: bool = False) -> Ground:
        """A copy for a longer path, or for a goal."""
        facts = list(self.facts)
        labels = dict(self.labels)
        return Ground(facts, dict(self.named), goal, self.turns, self.has_functions, labels)


class Naming:
    """Gives names to related values and to neighbours in an order.

    The names are constants if the formula is ground. Otherwise they are variables bound around the
    atom. Each has a `!`, so that no quantifier captures a variable of the spec.
    """

    def __init__(self, universe: Universe, ground: Ground | None) -> None:
        self.universe, self.ground = universe, ground
        self._variables: list[z3.ExprRef] = []
        self._known = ground if ground is not None else Ground()

    def _name(
        self,
        kind: str,
        key: z3.ExprRef,
        sort: z3.SortRef,
        facts: Callable[[z3.ExprRef], z3.BoolRef],
    ) -> z3.ExprRef:
        held = self._known.named.get((kind, key.get_id()))
        if held is not None:
            return held[1]
        term = self.universe.fresh(sort, kind)
        self.universe.names.defined(term, kind, key)
        fact = facts(term)
        if turns := [turn for turn in self._known.turns if mentions(fact, turn)]:
            constant, term = term, self._known.for_each(turns, term)
            fact = forall(turns, z3.substitute(fact, (constant, term)))
        # Keep the key. Z3 would otherwise reuse its number for another term.
        self._known.named[kind, key.get_id()] = (key, term)
        self._known.add(fact, Label(Reason.DEFINITION, constant=term, kind=kind))
        if self.ground is None:
            self._variables.append(term)
        return term

    def term(self, value: Value) -> z3.ExprRef:
        """The term of a scalar. A related value gets a name."""
        if isinstance(value, Scalar):
            return value.term
        assert isinstance(value, Related), value
        probe = value.holds(z3.Const(f"probe_{value.sort.name()}", value.sort))
        return self._name(
            "the",
            probe,
            value.sort,
            lambda t: self._unless(fold_not(value.exists), t, value.holds(t)),
        )

    def after(self, x: z3.ExprRef) -> z3.ExprRef:
        """The next element of an ordered sort.

        For a greatest element it is x itself; see `sort_bounds.py`.
        """
        y = z3.Const("y!", x.sort())
        above = lt if x.sort().name() in self.universe.roomy else le
        return self._name(
            "next",
            x,
            x.sort(),
            lambda t: z3.And(
                above(x, t), z3.ForAll([y], z3.Or(le(y, x), z3.And(lt(x, t), le(t, y))))
            ),
        )

    def before(self, x: z3.ExprRef, zero: z3.ExprRef) -> z3.ExprRef:
        """The previous element, if x is not the least."""
        y = z3.Const("y!", x.sort())
        return self._name(
            "before",
            x,
            x.sort(),
            lambda t: self._unless(
                x == zero, t, z3.And(lt(t, x), z3.ForAll([y], z3.Or(le(y, t), le(x, y))))
            ),
        )

    def the(
        self,
        sort: z3.SortRef,
        fits: Callable[[z3.ExprRef], z3.BoolRef],
        undefined: z3.BoolRef = FALSE,
    ) -> z3.ExprRef:
        """The one element that fits.

        In every finite state there must be exactly one, unless it is `undefined`.
        """
        probe = fits(z3.Const(f"probe_{sort.name()}", sort))
        return self._name("only", probe, sort, lambda t: self._unless(undefined, t, fits(t)))

    def _unless(self, undefined: z3.BoolRef, name: z3.ExprRef, fact: z3.BoolRef) -> z3.BoolRef:
        """The fact about a name whose expression may have no value.

        Even then, a bound name must denote one element. If it denoted all, an atom and its negation
        could both be false.
        """
        if self.ground is not None:
            return fold_or([undefined, fact])
        return fold_if(undefined, name == z3.Const(f"any_{name.sort()}", name.sort()), fact)

    @property
    def open(self) -> bool:
        """Whether the formula needs `close`."""
        return bool(self._variables)

    def close(self, formula: z3.BoolRef) -> z3.BoolRef:
        """Bind the names around an asserted atom.

        The atom must then hold for all elements that fit the names.
        """
        if not self._variables:
            return formula
        return forall(
            self._variables, fold_or([*(fold_not(f) for f in self._known.facts), formula])
        )
