"""Translates expressions of the IR into first-order formulas for unbounded sorts.

`Formulas.holds` gives a formula to *assert*: an expression is true, or it is false. Because the
polarity is known, each related value can be bound by a universal quantifier, and elements that a
ground formula claims to exist become constants. This avoids needless alternations of quantifiers.
"""

from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import NoReturn

import z3

from ionian.language import ir
from ionian.language.scope_bounds.conditions import BestKey, last_of
from ionian.language.types import (
    BOOL,
    INT,
    EnumType,
    OptionType,
    RecordType,
    SetType,
    SortType,
    Type,
)
from ionian.model_check.prove.encoding.comparisons import Comparisons
from ionian.model_check.prove.encoding.configurations import passes
from ionian.model_check.prove.encoding.environment import Frame, Ground, Later, Lookup, Naming
from ionian.model_check.prove.encoding.labels import Label, Reason
from ionian.model_check.prove.encoding.min_max import (
    FOUND,
    follows_in_ring,
    has_one_value,
    has_values,
    is_extreme,
    part_by_part,
    wraps_in_ring,
)
from ionian.model_check.prove.encoding.one_point import only_witnesses
from ionian.model_check.prove.encoding.refusals import refusal
from ionian.model_check.prove.encoding.sequences import new_sequence
from ionian.model_check.prove.encoding.sorts import (
    FALSE,
    Universe,
    exists,
    fold_and,
    fold_if,
    fold_not,
    fold_or,
    forall,
    is_interned,
    le,
    lt,
    signed,
)
from ionian.model_check.prove.encoding.thresholds.count_formulas import CountFormulas
from ionian.model_check.prove.encoding.thresholds.inventory import inventory_of, majority_of
from ionian.model_check.prove.encoding.thresholds.recognizer import compares_numbers
from ionian.model_check.prove.encoding.values import (
    Entries,
    Members,
    Optional,
    Record,
    Related,
    Scalar,
    Shape,
    Signature,
    Value,
    anything,
    choose,
    rebuild,
    shapes,
)
from ionian.model_check.shared.running.sort_ends import RingStep, ring_step
from ionian.page_paths import with_paths
from ionian.spec.language import SpecError

type Case = tuple[tuple[z3.ExprRef, ...], Callable[[bool, Ground | None], z3.BoolRef], Value]
"""One case of a domain: its variables, the condition that they are in the domain, and the value."""


class Formulas(Comparisons):
    """The expressions of one protocol as formulas. Some of its rules may be removed."""

    def __init__(self, universe: Universe, signature: Signature, without: frozenset[str]) -> None:
        super().__init__(universe)
        self.signature, self.without = signature, without
        self._majorities = inventory_of(universe.protocol).majorities

    def refuse(self, expr: ir.Expr | ir.Statement, what: str, instead: str = "") -> NoReturn:
        """Raise SpecError: the unbounded encoding does not support this."""
        page = with_paths("docs/reference/proof-language.md")
        raise refusal(expr.place, what, instead or f"{page} lists what it supports")

    # --- Truth

    def holds(self, expr: ir.Expr, frame: Frame, truth: bool, ground: Ground | None) -> z3.BoolRef:
        """A formula to assert: the expression is true, or it is false."""
        expr, frame = frame.unfold(expr)
        match expr:
            case ir.Compare() | ir.IsMajority() if compares_numbers(expr):
                return CountFormulas(self, expr, ground).holds(frame, truth)
            case ir.Not(operand=operand):
                return self.holds(operand, frame, not truth, ground)
            case ir.Junction(operator=operator, operands=operands):
                parts = [self.holds(o, frame, truth, ground) for o in operands]
                return fold_and(parts) if (operator == "and") == truth else fold_or(parts)
            case ir.Conditional(condition=condition, then=then, otherwise=otherwise):
                fails = self.holds(condition, frame, False, ground)
                if z3.is_true(fails):
                    return self.holds(otherwise, frame, truth, ground)
                if z3.is_false(fails):
                    return self.holds(then, frame, truth, ground)
                applies = self.holds(condition, frame, True, ground)
                return fold_and(
                    [
                        fold_or([fails, self.holds(then, frame, truth, ground)]),
                        fold_or([applies, self.holds(otherwise, frame, truth, ground)]),
                    ]
                )
            case ir.Quantifier(operator=operator, binders=binders, body=body):
                universal = (operator == "all") == truth
                return self._quantified(
                    binders,
                    frame,
                    universal,
                    ground,
                    lambda inner, g: self.holds(body, inner, truth, g),
                    only_witnesses(expr, frame),
                )
            case ir.Call():
                return passes(self, expr, frame, truth, ground)
            case ir.IsQuorum(kind=None) if expr.sort in self._majorities:
                size = ir.Size(type=INT, of=expr.members)
                return self.holds(majority_of(expr.sort).passed_by(size), frame, truth, ground)
            case ir.IsQuorum():
                return self._quorum(expr, frame, truth, ground)
            case ir.Compare(operator="==" | "!=" as operator, left=left, right=right) if (
                left.type != BOOL
            ):
                naming = Naming(self.universe, ground)
                a, b = self.value(left, frame, naming), self.value(right, frame, naming)
                return naming.close(self._equal(a, b, truth == (operator == "=="), naming))
            case ir.Member(element=element, set=members):
                naming = Naming(self.universe, ground)
                return naming.close(
                    self.member(
                        self.value(element, frame, naming), members, frame, truth, ground, naming
                    )
                )
            case _:
                naming = Naming(self.universe, ground)
                return naming.close(signed(truth, self.exact(expr, frame, naming)))

    def exact(self, expr: ir.Expr, frame: Frame, naming: Naming) -> z3.BoolRef:
        """A formula that is true exactly if the expression is, for use inside terms."""
        expr, frame = frame.unfold(expr)
        match expr:
            case _ if compares_numbers(expr):
                return self.holds(expr, frame, True, None)
            case ir.Const(value=value):
                return z3.BoolVal(bool(value))
            case ir.Constant(name=name):
                return z3.Bool(f"switch!{name}")
            case ir.InForce(rule=rule):
                return z3.BoolVal(rule not in self.without)
            case ir.Not(operand=operand):
                return fold_not(self.exact(operand, frame, naming))
            case ir.Junction(operator=operator, operands=operands):
                parts = [self.exact(o, frame, naming) for o in operands]
                return fold_and(parts) if operator == "and" else fold_or(parts)
            case ir.Fits(of=of):
                return self._fits(of, frame, naming)
            case ir.IsNone(option=option):
                return self.value_as(Optional, option, frame, naming).none
            case ir.Compare(operator="==" | "!=" as operator, left=left, right=right):
                one, other = self.value(left, frame, naming), self.value(right, frame, naming)
                return signed(operator == "==", self._same(one, other, naming))
            case ir.Compare(operator=">" | ">="):
                return self.exact(expr.ascending, frame, naming)
            case ir.Compare(operator=operator, left=left, right=right) if isinstance(
                left.type, SortType
            ):
                return self._ordered(
                    operator,
                    self.value(left, frame, naming),
                    self.value(right, frame, naming),
                    naming,
                )
            case ir.Conditional(condition=condition, then=then, otherwise=otherwise):
                test = self.exact(condition, frame, naming)
                return fold_if(
                    test, self.exact(then, frame, naming), self.exact(otherwise, frame, naming)
                )
            case ir.Name() | ir.Read() | ir.Entry() | ir.Field() | ir.At() | ir.Unwrap():
                return self.value_as(Scalar, expr, frame, naming).term
            case ir.Compare(operator="<=", left=left, right=right) if isinstance(
                left.type, SetType
            ):
                return self._subset(
                    self.value_as(Members, left, frame, naming),
                    self.value_as(Members, right, frame, naming),
                )
            case ir.Member(element=element, set=members):
                return self._has(
                    self.value_as(Members, members, frame, naming),
                    self.value(element, frame, naming),
                    naming,
                )
            case ir.Quantifier() | ir.IsQuorum() | ir.Call():
                return self.holds(expr, frame, True, None)
            case _:
                self.refuse(expr, "this condition")

    def _fits(self, of: ir.Expr, frame: Frame, naming: Naming) -> z3.BoolRef:
        """Whether the sort has an element, or the last position of a sequence."""
        new = last_of(of)
        if str(new.type) in self.universe.roomy:
            return self.universe.inside(self.term(new, frame, naming))
        if not isinstance(of, ir.Neighbour | ir.Append):
            return z3.BoolVal(True)  # without room, only a sum can exceed its sort
        old = of.of if isinstance(of, ir.Neighbour) else last_of(of.sequence)
        return self.exact(ir.Compare(type=BOOL, operator="<", left=old, right=new), frame, naming)

    def _ordered(self, operator: str, a: Value, b: Value, naming: Naming) -> z3.BoolRef:
        """`<` or `<=`.

        If all terms are ground, the compared values get names that other formulas can use.
        """
        if naming.ground is None and isinstance(a, Related) and isinstance(b, Scalar):
            return (
                fold_not(a.above(b.term))
                if operator == "<="
                else fold_and([fold_not(a.above(b.term)), fold_not(a.holds(b.term))])
            )
        if naming.ground is None and isinstance(b, Related):
            x = naming.term(a)
            return fold_or([b.above(x), b.holds(x)]) if operator == "<=" else b.above(x)
        x, y = naming.term(a), naming.term(b)
        return le(x, y) if operator == "<=" else lt(x, y)

    # --- Quantifiers

    def _quantified(
        self,
        binders: tuple[ir.Binder, ...],
        frame: Frame,
        universal: bool,
        ground: Ground | None,
        leaf: Callable[[Frame, Ground | None], z3.BoolRef],
        witnesses: Mapping[str, z3.ExprRef] | None = None,
    ) -> z3.BoolRef:
        """The claim that all values of the binders satisfy the leaf, or that some do.

        Existential variables become constants if the formula is ground. For a name in `witnesses`,
        no other value matters.
        """
        if not binders:
            return leaf(frame, ground)
        binder, *rest = binders
        parts = []
        only = witnesses.get(binder.name) if witnesses else None
        for variables, within, value in self.cases(binder, frame, only):
            inner, known = (
                frame.bind(binder.name, value),
                ground if not (variables and universal) else None,
            )
            limits = [
                within(not universal, known),
                *(self.holds(f, inner, not universal, known) for f in binder.filters),
            ]
            body = self._quantified(tuple(rest), inner, universal, known, leaf, witnesses)
            if universal:
                parts.append(forall(variables, fold_or([*limits, body])))
            else:
                claim = fold_and([*limits, body])
                parts.append(claim if known is not None else exists(variables, claim))
        return fold_and(parts) if universal else fold_or(parts)

    def cases(self, binder: ir.Binder, frame: Frame, only: z3.ExprRef | None = None) -> list[Case]:
        """The `range` of a name in the spec."""
        found = self.range(binder.domain, binder.type, frame, only)
        for variables, _, value in found:
            self.universe.names.bound(binder.name, variables, value)
        return found

    def range(
        self, domain: ir.Domain, type_: Type, frame: Frame, only: z3.ExprRef | None = None
    ) -> list[Case]:
        """The cases for a name's domain. They may leave out all values but `only`."""
        universe = self.universe
        match domain:
            case ir.SortDomain(type=SortType() as sort):
                bound, x = self._variable(sort, sort.name.lower(), only)
                return [
                    (bound, lambda truth, _: signed(truth, universe.inside(x)), Scalar(sort, x))
                ]
            case ir.SortDomain():
                return [
                    ((), _always, rebuild(universe, type_, shape, ())) for shape, _ in shapes(type_)
                ]
            case ir.QuorumDomain(sort=sort, kind=kind):
                q = universe.fresh(universe.quorum_sort(sort, kind), "quorum")
                return [
                    (
                        (q,),
                        _always,
                        Members(
                            SetType(sort),
                            lambda _, columns: universe.in_quorum(sort, q, columns[0]),
                        ),
                    )
                ]
            case ir.IndexDomain(sequence=sequence):
                assert isinstance(type_, SortType)
                bound, i = self._variable(type_, "i", only)

                def positioned(truth: bool, ground: Ground | None) -> z3.BoolRef:
                    naming = Naming(universe, ground)
                    found = self.value_as(Entries, sequence, frame, naming)
                    return naming.close(signed(truth, found.has(i)))

                return [(bound, positioned, Scalar(type_, i))]
            case ir.SetDomain(set=members):
                return [
                    self._from_members(members, type_, shape, columns, frame)
                    for shape, columns in self.shapes(type_)
                ]
            case _:
                raise SpecError(f"`prove` cannot translate a name that ranges over {type_}")

    def _variable(
        self, sort: SortType, hint: str, only: z3.ExprRef | None
    ) -> tuple[tuple[z3.ExprRef, ...], z3.ExprRef]:
        """The variables to bind for an element of a sort, and its term."""
        if only is not None:
            return (), only
        x = self.universe.fresh(self.universe.sort(sort), hint)
        return (x,), x

    def _from_members(
        self, members: ir.Expr, type_: Type, shape: Shape, sorts: tuple[Type, ...], frame: Frame
    ) -> Case:
        columns = tuple(self.universe.fresh(self.universe.sort(s), str(s).lower()) for s in sorts)
        value = rebuild(self.universe, type_, shape, columns)

        def within(truth: bool, ground: Ground | None) -> z3.BoolRef:
            naming = Naming(self.universe, ground)
            return naming.close(self.member(value, members, frame, truth, ground, naming))

        return columns, within, value

    def _quorum(
        self, test: ir.IsQuorum, frame: Frame, truth: bool, ground: Ground | None
    ) -> z3.BoolRef:
        """Some quorum lies within a set. Negated: every quorum has a member outside it."""
        universe, members, sort = self.universe, test.members, test.sort
        q = universe.fresh(universe.quorum_sort(sort, test.kind), "quorum")
        x = universe.fresh(universe.sort(sort), sort.name.lower())
        naming = Naming(universe, None)
        inside = naming.close(self.member(Scalar(sort, x), members, frame, truth, None, naming))
        if truth:
            claim = forall([x], fold_or([fold_not(universe.in_quorum(sort, q, x)), inside]))
            return claim if ground is not None else exists([q], claim)
        return forall([q], exists([x], fold_and([universe.in_quorum(sort, q, x), inside])))

    # --- Sets

    def member(
        self,
        element: Value,
        members: ir.Expr,
        frame: Frame,
        truth: bool,
        ground: Ground | None,
        naming: Naming,
    ) -> z3.BoolRef:
        """Membership, asserted to be true or false.

        The caller must close the element's own names.
        """
        members, frame = frame.unfold(members)
        match members:
            case ir.SetExpr(elements=elements):
                tests = [
                    self._equal(element, self.value(e, frame, naming), truth, naming)
                    for e in elements
                ]
                return fold_or(tests) if truth else fold_and(tests)
            case ir.SetOperation(operator=operator, left=left, right=right):
                a = self.member(element, left, frame, truth, ground, naming)
                b = self.member(
                    element, right, frame, truth if operator != "-" else not truth, ground, naming
                )
                return fold_or([a, b]) if (operator == "|") == truth else fold_and([a, b])
            case ir.SetComprehension(element=made, binders=(binder,)) if _only_filters(
                made, binder
            ):
                inner = frame.bind(binder.name, element)
                within = [self.holds(f, inner, truth, ground) for f in binder.filters]
                if isinstance(binder.domain, ir.SetDomain):
                    within.append(
                        self.member(element, binder.domain.set, frame, truth, ground, naming)
                    )
                elif isinstance(binder.domain, ir.IndexDomain):
                    found = self.value_as(Entries, binder.domain.sequence, frame, naming)
                    i = naming.term(element)
                    within.append(signed(truth, found.has(i)))
                elif str(binder.type) in self.universe.roomy:
                    within.append(signed(truth, self.universe.inside(naming.term(element))))
                return fold_and(within) if truth else fold_or(within)
            case ir.SetComprehension(element=made, binders=binders):

                def made_equal(inner: Frame, known: Ground | None) -> z3.BoolRef:
                    own = Naming(self.universe, known)
                    return own.close(self._equal(element, self.value(made, inner, own), truth, own))

                return self._quantified(binders, frame, not truth, ground, made_equal)
            case _:
                return signed(
                    truth,
                    self._has(self.value_as(Members, members, frame, naming), element, naming),
                )

    # --- Values

    def value_as[V: Value](self, kind: type[V], expr: ir.Expr, frame: Frame, naming: Naming) -> V:
        """The value of an expression whose type says which kind of value it is."""
        found = self.value(expr, frame, naming)
        assert isinstance(found, kind)
        return found

    def later(self, expr: ir.Expr, frame: Frame, ground: Ground) -> Value | Later:
        """The meaning of a local name. The best key of a `max` within it becomes a constant now.

        A set is translated below a quantifier, where Z3 would not learn that a best key exists.
        """
        if BestKey() in expr.notes and isinstance(expr.type, SortType):
            return self.value(expr, frame, Naming(self.universe, ground))
        parts = ir.walk(expr, False) if isinstance(expr, ir.LetIn | ir.Conditional) else ()
        if not any(isinstance(part, ir.Expr) and BestKey() in part.notes for part in parts):
            return Later(expr, frame)
        if isinstance(expr, ir.LetIn):
            inner = frame.bind(expr.name, self.later(expr.value, frame, ground))
            return self.later(expr.body, inner, ground)
        assert isinstance(expr, ir.Conditional)
        then, otherwise = (ir.Name(type=expr.type, name=name) for name in ("then!", "else!"))
        inner = frame.bind(then.name, self.later(expr.then, frame, ground))
        inner = inner.bind(otherwise.name, self.later(expr.otherwise, frame, ground))
        return Later(replace(expr, then=then, otherwise=otherwise), inner)

    def term(self, expr: ir.Expr, frame: Frame, naming: Naming) -> z3.ExprRef:
        """The term of an expression whose value is an element."""
        return naming.term(self.value(expr, frame, naming))

    def value(self, expr: ir.Expr, frame: Frame, naming: Naming) -> Value:
        """The value of an expression."""
        while isinstance(expr, ir.LetIn) and naming.ground is not None:
            frame = frame.bind(expr.name, self.later(expr.value, frame, naming.ground))
            expr = expr.body
        expr, frame = frame.unfold(expr)
        match expr:
            case ir.Name(name=name):
                found = frame.names[name]
                assert not isinstance(found, Later)
                if isinstance(found, Lookup):
                    self.refuse(expr, "a parameter as a whole map", "use its entries")
                return found
            case ir.Entry(map=whole, keys=keys):
                named, where = frame.unfold(whole)
                lookup = where.names[named.name] if isinstance(named, ir.Name) else None
                if not isinstance(lookup, Lookup):
                    what = "an entry of a map that is not a variable"
                    self.refuse(expr, what, "write a helper that takes the key")
                return lookup.at(tuple(self.term(key, frame, naming) for key in keys))
            case ir.Read(variable=variable, keys=keys, primed=primed):
                state = frame.after if primed else frame.state
                assert state is not None
                held = state[variable](tuple(self.term(k, frame, naming) for k in keys))
                if naming.ground is not None and naming.ground.goal and isinstance(held, Record):
                    # A goal about one field of an entry may need facts about the other fields.
                    for part in held.fields.values():
                        if isinstance(part, Related):
                            naming.term(part)
                return held
            case ir.Field(record=record, name=name):
                owner = self.value(record, frame, naming)
                if isinstance(owner, Scalar):
                    assert isinstance(owner.type, RecordType)
                    owner = self.signature.record(owner.type, owner.term)
                assert isinstance(owner, Record)
                return owner.fields[name]
            case ir.Conditional(condition=condition, then=then, otherwise=otherwise) if (
                expr.type != BOOL
            ):
                test = self.exact(condition, frame, naming)
                if z3.is_true(test) or z3.is_false(test):
                    return self.value(then if z3.is_true(test) else otherwise, frame, naming)
                return choose(
                    test, self.value(then, frame, naming), self.value(otherwise, frame, naming)
                )
            case ir.Some(value=value):
                assert isinstance(expr.type, OptionType)
                return Optional(expr.type, FALSE, self.value(value, frame, naming))
            case ir.Unwrap(option=option):
                return self.value_as(Optional, option, frame, naming).value
            case ir.RecordExpr():
                return self._record(expr, frame, naming)
            case ir.Append() | ir.Slice() | ir.Splice() | ir.Extend() | ir.Part():
                return new_sequence(self, expr, frame, naming)
            case ir.SetExpr() | ir.SetOperation() | ir.SetComprehension():
                assert isinstance(expr.type, SetType)
                return self._made_set(expr, expr.type, frame, naming)
            case _ if expr.type == BOOL and not isinstance(expr, ir.At):
                return Scalar(BOOL, self.exact(expr, frame, naming))
            case _:
                return self._element(expr, frame, naming)

    def _element(self, expr: ir.Expr, frame: Frame, naming: Naming) -> Value:
        universe = self.universe
        match expr:
            case ir.Const(type=OptionType(), value=None) | ir.EmptySeq():
                return anything(universe, expr.type)
            case ir.Const(type=EnumType() as type_, value=int() as value):
                return Scalar(type_, universe.member(type_, value))
            case ir.Const(type=SortType() as type_, value=0):
                return Scalar(type_, universe.zero(type_))
            case ir.Call(helper=helper):
                return Scalar(expr.type, z3.Const(f"fixed!{helper.name}", universe.sort(expr.type)))
            case ir.At(sequence=sequence, position=position):
                return self.value_as(Entries, sequence, frame, naming).at(
                    self.term(position, frame, naming)
                )
            case ir.Bound(sequence=sequence, which=which, type=type_):
                found = self.value_as(Entries, sequence, frame, naming)
                return Scalar(type_, found.last if which == "last" else found.after)
            case ir.Extremum(operator=operator, left=left, right=right, type=type_):
                a, b = self.term(left, frame, naming), self.term(right, frame, naming)
                least, greatest = (a, b) if operator == "min" else (b, a)
                return Scalar(type_, fold_if(le(a, b), least, greatest))
            case ir.Neighbour(of=of, by=by, type=SortType() as type_):
                x = self.term(of, frame, naming)
                return Scalar(
                    type_, naming.after(x) if by == 1 else naming.before(x, universe.zero(type_))
                )
            case ir.ExtremumOver(type=SortType() | EnumType()):
                return self._extreme(expr, frame, naming)
            case ir.ExtremumOver() if not expr.has_order:
                if whole := part_by_part(expr):
                    return self.value(whole, frame, naming)
                what = f"a {expr.type} of a member that `max`, `min` or `next` chooses"
                self.refuse(expr, what, "let the action take the member as a parameter")
            case ir.Shift(type=SortType() as type_) if step := ring_step(expr):
                return self._in_ring(step, type_, frame, naming)
            case ir.First():
                instead = "write `name = first(...)` in an action, outside loops, or use `min`"
                self.refuse(expr, "`first` here", instead)
            case ir.MapComprehension():
                what = "a map that is not assigned to a variable"
                self.refuse(expr, what, "write a helper that takes the key")
            case _:
                self.refuse(expr, "this value")

    def _in_ring(self, step: RingStep, sort: SortType, frame: Frame, naming: Naming) -> Value:
        """A neighbour in a ring. Values beyond the bounds of a sort are not part of its ring."""
        x, universe = self.term(step.of, frame, naming), self.universe

        def fits(found: z3.ExprRef) -> z3.BoolRef:
            pair = (x, found) if step.forwards else (found, x)
            follows = follows_in_ring(*pair, wraps_in_ring(universe, *pair, universe.zero(sort)))
            return fold_and([universe.inside(found), follows])

        return Scalar(sort, naming.the(x.sort(), fits, fold_not(universe.inside(x))))

    def _extreme(self, expr: ir.ExtremumOver, frame: Frame, naming: Naming) -> Value:
        """The least or the greatest of many values."""

        def fits(found: z3.ExprRef) -> z3.BoolRef:
            return self.holds(
                is_extreme(expr), frame.bind(FOUND, Scalar(expr.type, found)), True, None
            )

        # A bound name must denote one element, even if the members of a tie differ.
        may_differ = not expr.has_order and naming.ground is None
        defined = has_one_value(expr) if may_differ else has_values(expr)
        undefined = self.holds(defined, frame, False, None)
        return Scalar(expr.type, naming.the(self.universe.sort(expr.type), fits, undefined))

    def _made_set(self, expr: ir.Expr, type_: SetType, frame: Frame, naming: Naming) -> Members:
        if isinstance(expr, ir.SetExpr):
            made = [self.value(e, frame, naming) for e in expr.elements]
            return Members(
                type_,
                lambda shape, columns: fold_or([self.matches(v, shape, columns) for v in made]),
            )

        def has(shape: Shape, columns: tuple[z3.ExprRef, ...]) -> z3.BoolRef:
            element = rebuild(self.universe, type_.of, shape, columns)
            own = Naming(self.universe, None)
            return own.close(self.member(element, expr, frame, True, None, own))

        return Members(type_, has)

    def _record(self, expr: ir.RecordExpr, frame: Frame, naming: Naming) -> Value:
        type_ = expr.type
        assert isinstance(type_, RecordType)
        fields = {
            n: self.value(e, frame, naming)
            for (n, _), e in zip(type_.fields, expr.fields, strict=True)
        }
        if not is_interned(type_):
            return Record(type_, fields)
        if naming.ground is None:
            what = f"a new {type_}, which holds a collection, in a property or a comprehension"
            instead = "compare its fields, or make it in a statement of an action, such as a `for`"
            self.refuse(expr, what, instead)
        made = self.universe.fresh(self.universe.sort(type_), type_.name.lower())
        self.universe.names.bound(f"new_{type_.name}", (made,))
        made = naming.ground.for_each(naming.ground.turns, made)
        for name, held in self.signature.record(type_, made).fields.items():
            fact = self._equal(held, fields[name], True, naming)
            label = Label(Reason.DEFINITION, expr.place, constant=made)
            naming.ground.add(forall(naming.ground.turns, fact), label)
        return Scalar(type_, made)


def _only_filters(made: ir.Expr, binder: ir.Binder) -> bool:
    """Whether a comprehension is `{x for x in ... if ...}` over a sort, a set or positions."""
    plain = isinstance(binder.domain, ir.SortDomain | ir.SetDomain | ir.IndexDomain)
    return plain and isinstance(made, ir.Name) and made.name == binder.name


def _always(truth: bool, ground: Ground | None) -> z3.BoolRef:
    """The condition of a domain that is the whole sort."""
    return z3.BoolVal(truth)
