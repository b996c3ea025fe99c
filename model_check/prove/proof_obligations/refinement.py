"""Refinement for any cluster size.

Each step of a protocol must be a step of the abstract protocol, or a stutter.

The mapping's expressions give the abstract states before and after a concrete step. The prover must
show that no step is a counterexample: the two states differ, and no abstract action leads from one
to the other. As parameters of the abstract action it tries all terms that the concrete step
mentions. If the step mentions no term of a sort, such as a quorum, all elements of the sort count.
Leaving out terms can make a proof fail, but never succeed, because each rejected parameter is only
one more assumption of a query that must be unsatisfiable.
"""

import functools
import itertools
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace

import z3

from ionian.language import ir
from ionian.language.types import MapType, SeqType
from ionian.model_check.prove.encoding.environment import Frame, Ground, Later, Naming, State
from ionian.model_check.prove.encoding.formulas import Formulas
from ionian.model_check.prove.encoding.sort_bounds import body_of
from ionian.model_check.prove.encoding.sorts import (
    FALSE,
    exists,
    fold_and,
    fold_not,
    fold_or,
    forall,
)
from ionian.model_check.prove.encoding.steps import Path
from ionian.model_check.prove.encoding.unsupported import refuse_unknown
from ionian.model_check.prove.encoding.values import (
    Entries,
    Record,
    Related,
    Scalar,
    Value,
    mentions,
)
from ionian.model_check.prove.encoding.values import replace as replace_term
from ionian.model_check.prove.proof_obligations.definedness import WatchedSteps

MAX_CASES = 8
"""A step's query is split into at most this many cases."""


class Abstraction:
    """An abstract protocol, seen from a concrete one through a refinement mapping."""

    def __init__(self, formulas: Formulas, mapping: ir.Refinement) -> None:
        self.mapping = mapping
        self.ir: ir.ProtocolIR = mapping.target.ir  # type: ignore[attr-defined]  # the parser accepts protocols only
        refuse_unknown(self.ir)
        self.universe = formulas.universe
        missing = [s.name for s in self.ir.sorts if s not in self.universe.protocol.sorts]
        if missing:
            raise mapping.place.error(
                f"`{mapping.name}`: {self.universe.protocol.name} must also use the sorts of "
                f"{self.ir.name}: {', '.join(missing)}"
            )
        self.concrete = formulas
        # The abstract protocol keeps all its rules, even one with the same name as a removed rule
        # of the concrete protocol.
        self.formulas = Formulas(formulas.universe, formulas.signature, frozenset())
        self.steps = WatchedSteps(self.formulas)

    def unmatched_start(self, state: State, ground: Ground) -> z3.BoolRef:
        """The claim that a concrete initial state does not map to an abstract initial state."""
        return self._refusal(self.ir.init, {}, self._image(state), ground, ())

    def unmatched_step(self, before: State, after: State, ground: Ground) -> list[z3.BoolRef]:
        """The claim, by cases, that a concrete step is neither an abstract step nor a stutter."""
        old, new = self._image(before), self._image(after)
        for name, expr in self.mapping.assignments:
            if all(
                before[r.variable] is after[r.variable]
                for r in ir.walk(expr)
                if isinstance(r, ir.Read)
            ):
                new[name] = old[name]
        mentioned = ground_terms([*self._ends(old, new, ground), *ground.facts])
        changed = self._differ(old, new, ground)
        if z3.is_false(changed):
            return [changed]
        refusals = [
            self._refusal(action, old, new, ground, mentioned) for action in self.ir.actions
        ]
        return split([changed, *refusals])

    # --- Abstract states

    def _image(self, state: State) -> dict[str, Callable[[tuple[z3.ExprRef, ...]], Value]]:
        """The abstract state for a concrete state."""
        return {
            name: self._mapped(expr, Frame({}, state)) for name, expr in self.mapping.assignments
        }

    def _mapped(self, expr: ir.Expr, frame: Frame) -> Callable[[tuple[z3.ExprRef, ...]], Value]:
        match expr:
            case ir.Read(variable=variable, keys=()):
                return frame.state[variable]
            case ir.MapComprehension(binders=binders, value=value):
                return lambda keys: self._unnamed(
                    value,
                    replace(
                        frame,
                        names={
                            b.name: Scalar(b.type, k) for b, k in zip(binders, keys, strict=True)
                        },
                    ),
                )
            case _ if not isinstance(expr.type, MapType):
                return lambda _: self._unnamed(expr, frame)
        instead = "write a variable, or {k: value for k in Node}"
        self.concrete.refuse(expr, "this value of a map in a refinement mapping", instead)

    def _unnamed(self, expr: ir.Expr, frame: Frame) -> Value:
        """A value that needs no name, because its keys may be bound."""
        ground = Ground()
        value = self.concrete.value(expr, frame, Naming(self.universe, ground))
        if ground.facts:
            instead = "keep the value in a history variable, and map that"
            self.concrete.refuse(expr, "this computed value in a refinement mapping", instead)
        return value

    def _differ(self, a: State, b: State, ground: Ground | None) -> z3.BoolRef:
        """The claim that two abstract states differ in some variable."""
        parts = []
        for variable in self.ir.variables:
            if a[variable.name] is b[variable.name]:
                continue
            keys = tuple(
                self.universe.fresh(self.universe.sort(k), k.name.lower()) for k in variable.keys
            )
            unequal = self.formulas.differ(a[variable.name](keys), b[variable.name](keys), ground)
            parts.append(unequal if ground is not None else exists(keys, unequal))
        return fold_or(parts)

    def _ends(self, old: State, new: State, ground: Ground) -> list[z3.ExprRef]:
        """The last entries of sequences that changed.

        An appended entry need not be a parameter of the concrete step.
        """
        naming = Naming(self.universe, ground)
        changed = [
            v
            for v in self.ir.variables
            if isinstance(v.type, SeqType) and old[v.name] is not new[v.name]
        ]
        found = []
        for variable in changed:
            sequence = new[variable.name](())
            assert isinstance(sequence, Entries)
            entry = sequence.at(sequence.last)
            parts = entry.fields.values() if isinstance(entry, Record) else [entry]
            found += [naming.term(part) for part in parts if isinstance(part, (Scalar, Related))]
        return found

    # --- Abstract steps

    def _refusal(
        self,
        action: ir.Action,
        before: State,
        after: State,
        ground: Ground,
        mentioned: Sequence[z3.ExprRef],
    ) -> z3.BoolRef:
        """The claim that no arguments let an abstract action lead from `before` to `after`."""
        parts = []
        for frame, bound, outside in self._choices(action.parameters, Frame({}, before), mentioned):
            known = ground if not bound else None
            refused = self._refused(
                body_of(self.ir, action),
                frame,
                known,
                functools.partial(self._misses, after, bound, ground),
            )
            parts.append(forall(bound, fold_or([*outside, refused])))
        return fold_and(parts)

    def _misses(
        self, after: State, bound: Sequence[z3.ExprRef], ground: Ground, end: Frame
    ) -> z3.BoolRef:
        """The claim that an abstract step ends in another state.

        It uses constants if no bound variable occurs in the end state.
        """
        trial = ground.copy(goal=ground.goal)
        formula = self._differ(end.state, after, trial)
        if any(mentions(fact, x) for fact in (formula, *trial.facts) for x in bound):
            return self._differ(end.state, after, None)
        ground.facts = trial.facts
        ground.named = trial.named
        ground.labels = trial.labels
        return formula

    def _choices(
        self, binders: Sequence[ir.Binder], frame: Frame, mentioned: Sequence[z3.ExprRef]
    ) -> Iterator[tuple[Frame, tuple[z3.ExprRef, ...], tuple[z3.BoolRef, ...]]]:
        """The choices for the parameters of an action.

        Each has the names, variables that represent any element, and the conditions that these are
        outside their domains.
        """
        if not binders:
            yield frame, (), ()
            return
        binder, *rest = binders
        for variables, within, value in self.formulas.cases(binder, frame):
            candidates = [[t for t in mentioned if t.sort() == x.sort()] or [x] for x in variables]
            for terms in itertools.product(*candidates):
                chosen = value
                for x, term in zip(variables, terms, strict=True):
                    chosen = replace_term(chosen, x, term)
                outside = z3.substitute(within(False, None), *zip(variables, terms, strict=True))
                free = tuple(x for x, term in zip(variables, terms, strict=True) if x.eq(term))
                for inner, bound, limits in self._choices(
                    rest, frame.bind(binder.name, chosen), mentioned
                ):
                    yield inner, (*free, *bound), (outside, *limits)

    def _refused(
        self,
        statements: Sequence[ir.Statement],
        frame: Frame,
        ground: Ground | None,
        then: Callable[[Frame], z3.BoolRef],
    ) -> z3.BoolRef:
        """The claim that some statements fail, or that `then` fails after them.

        They fail if a guard is false, or if one of them exceeds the bound of a sort.
        """
        if not statements:
            return then(frame)
        fails, first = self._fails(statements, frame, ground, then), statements[0]
        leaves = FALSE
        if isinstance(first, ir.ForEach):
            leaves = fold_not(self.steps.stays(first, frame, ground or Ground()))
        return fold_or([fails, leaves, self._no_value(first, frame, ground)])

    def _no_value(self, statement: ir.Statement, frame: Frame, ground: Ground | None) -> z3.BoolRef:
        """The claim that an abstract statement evaluates an expression without a value."""
        if not ir.may_lack_value(statement):
            return FALSE
        if ground is not None:
            return self.steps.claim(statement, frame, ground)
        # Parameters are bound here, so the elements that the claim names must be bound, too.
        own = Ground()
        with self.universe.new_constants() as named:
            claim = self.steps.claim(statement, frame, own)
        return exists(named, fold_and([*own.facts, claim]))

    def _fails(
        self,
        statements: Sequence[ir.Statement],
        frame: Frame,
        ground: Ground | None,
        then: Callable[[Frame], z3.BoolRef],
    ) -> z3.BoolRef:
        """The same claim, ignoring the bound of a sort within a first statement that is a loop."""
        statement, *rest = statements

        def proceed(end: Frame) -> z3.BoolRef:
            return self._refused(rest, replace(frame, state=end.state), ground, then)

        match statement:
            case ir.Require(condition=condition) | ir.Within(condition=condition):
                return fold_or(
                    [self.formulas.holds(condition, frame, False, ground), proceed(frame)]
                )
            case ir.If(condition=condition, then=block, otherwise=otherwise):
                fails, applies = (
                    self.formulas.holds(condition, frame, truth, ground) for truth in (False, True)
                )
                return fold_and(
                    [
                        fold_or([fails, self._refused(block, frame, ground, proceed)]),
                        fold_or([applies, self._refused(otherwise, frame, ground, proceed)]),
                    ]
                )
            case ir.Let(name=name, value=value) if not isinstance(value, ir.First):
                return self._refused(rest, frame.bind(name, Later(value, frame)), ground, then)
            case ir.Perform(procedure=procedure, arguments=arguments):
                return self._refused(
                    procedure.body, frame.enter(procedure, arguments), ground, proceed
                )
            case ir.Store() | ir.Insert() | ir.Remove() | ir.ForEach():
                known = ground if ground is not None else Ground()
                (end,) = self.steps.effect(statement, Path(frame, known))
                if ground is None:
                    self.steps.stays(statement, frame, known)  # its guards may need names, too
                if ground is None and known.facts:
                    self.formulas.refuse(
                        statement,
                        "a value that an abstract action computes from arbitrary parameters",
                        "let that action take the value as a parameter, with a guard",
                    )
                return proceed(end.frame)
        self.formulas.refuse(
            statement, f"`{type(statement).__name__}` in an action of an abstract protocol"
        )


def split(conjuncts: Sequence[z3.BoolRef]) -> list[z3.BoolRef]:
    """Split a conjunction into a few cases, at the disjunctions in its first conjuncts.

    The solver refutes the cases one by one much sooner than all together, where quantifiers of
    other cases mislead it.
    """
    found: list[list[z3.BoolRef]] = [[]]
    for part in conjuncts:
        options = alternatives(part)
        if len(found) * len(options) > MAX_CASES:
            options = [part]
        found = [[*case, option] for case in found for option in options]
    return [fold_and(case) for case in found]


def alternatives(formula: z3.BoolRef) -> list[z3.BoolRef]:
    """Formulas of which at least one is true if `formula` is.

    They are its disjuncts, or the negated conjuncts of a negated conjunction.
    """
    if z3.is_or(formula):
        return [option for part in formula.children() for option in alternatives(part)]
    if z3.is_not(formula) and z3.is_and(formula.arg(0)):
        return [
            option for part in formula.arg(0).children() for option in alternatives(fold_not(part))
        ]
    return [formula]


def ground_terms(formulas: Sequence[z3.ExprRef]) -> list[z3.ExprRef]:
    """The terms of uninterpreted sorts without bound variables, each once."""
    open_terms: dict[int, bool] = {}
    found: list[z3.ExprRef] = []

    def visit(item: z3.ExprRef) -> bool:
        """Whether a bound variable occurs in the item."""
        if item.get_id() not in open_terms:
            parts = item.children()
            # Visit all parts; `any` alone would stop at the first.
            found_open = [visit(part) for part in parts]
            is_open = z3.is_var(item) or any(found_open)
            open_terms[item.get_id()] = is_open
            if not is_open and z3.is_app(item) and item.sort().kind() == z3.Z3_UNINTERPRETED_SORT:
                found.append(item)
        return open_terms[item.get_id()]

    for formula in formulas:
        visit(formula)
    return found
