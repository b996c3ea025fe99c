"""Definedness: in every state that satisfies the lemmas, each evaluated expression has a value.

In first-order logic, every term has a value: the entry beyond the end of a log is some entry. A
proof must not rely on such entries. So the prover shows that five kinds of expressions have a
value: reads of a log, values of an `Option`, `x - 1`, `min` or `max` of many values, and parts of a
sequence. It assumes the conditions under which CPython evaluates them. CPython ends `all`, `any`
and `first` at the element that decides. The prover checks every element, which is more than
necessary.

The same obligation shows that history stops no step: if the rest of the next state fits, so does
the history.
"""

import itertools
from collections.abc import Callable, Sequence

import z3

from ionian.language import ir
from ionian.language.types import SeqType, SortType, WindowType, closure
from ionian.model_check.prove.encoding.environment import Frame, Ground, Naming, State
from ionian.model_check.prove.encoding.formulas import Formulas
from ionian.model_check.prove.encoding.labels import Label, Reason
from ionian.model_check.prove.encoding.min_max import has_values
from ionian.model_check.prove.encoding.offsets import is_prefix, skipped_by
from ionian.model_check.prove.encoding.sort_bounds import as_in_a_scope, equal_lengths, in_scope
from ionian.model_check.prove.encoding.sorts import FALSE, fold_and, fold_not, fold_or, le, lt, same
from ionian.model_check.prove.encoding.steps import Path, Steps
from ionian.model_check.prove.encoding.values import Entries, Optional, Scalar

DEFINED = "defined"
"""The name for definedness in the place of a lemma."""


class Definedness:
    """Formulas that claim that an expression of the protocol has no value."""

    def __init__(self, formulas: Formulas) -> None:
        self.formulas, self.universe = formulas, formulas.universe

    def undefined(self, expr: ir.Expr, frame: Frame, ground: Ground) -> z3.BoolRef:
        """The claim that evaluation reaches a part without a value.

        Elements that the claim requires get a name.
        """
        if not ir.may_lack_value(expr):
            return FALSE
        match expr:
            case ir.Junction(operator=operator, operands=operands):
                return self._in_turn(operands, frame, ground, operator == "and")
            case ir.Conditional(condition=condition, then=then, otherwise=otherwise):
                parts = [self.undefined(condition, frame, ground)]
                for truth, branch in ((True, then), (False, otherwise)):
                    taken = self.formulas.holds(condition, frame, truth, ground)
                    parts.append(fold_and([taken, self.undefined(branch, frame, ground)]))
                return fold_or(parts)
            case (
                ir.Quantifier(body=body)
                | ir.Total(body=body)
                | ir.SetComprehension(element=body)
                | ir.MapComprehension(value=body)
            ):
                return self._over(
                    expr.binders, frame, ground, lambda inner: self.undefined(body, inner, ground)
                )
            case ir.ExtremumOver(binders=binders, body=body):
                in_a_value = self._over(
                    binders, frame, ground, lambda inner: self.undefined(body, inner, ground)
                )
                return fold_or(
                    [in_a_value, self.formulas.holds(has_values(expr), frame, False, ground)]
                )
            case ir.First(binder=binder):
                return self._over((binder,), frame, ground, lambda _: FALSE)
            case ir.Call(helper=helper, arguments=arguments, primed=primed):
                inner = frame.enter(helper, arguments, primed)
                parts = [self.undefined(a, frame, ground) for a in arguments]
                return fold_or([*parts, self.undefined(helper.body, inner, ground)])
            case ir.LetIn(name=name, value=value, body=body):
                inner = frame.bind(name, self.formulas.later(value, frame, ground))
                return fold_or(
                    [
                        self.undefined(value, frame, ground),
                        self.undefined(body, inner, ground),
                    ]
                )
            case ir.Part(sequence=sequence, last=last) if not is_prefix(expr):
                operands = (sequence, skipped_by(expr), last)
                parts = [self.undefined(operand, frame, ground) for operand in operands]
                return fold_or([*parts, self._itself(expr, frame, ground)])
            case _:
                parts = [
                    self.undefined(part, frame, ground)
                    for part in ir.children(expr)
                    if isinstance(part, ir.Expr)
                ]
                return fold_or([*parts, self._itself(expr, frame, ground)])

    def _in_turn(
        self, operands: Sequence[ir.Expr], frame: Frame, ground: Ground, continues_if: bool
    ) -> z3.BoolRef:
        """The claim that one of some operands has no value when its turn comes.

        Each is evaluated only if all before it had the truth value `continues_if`.
        """
        parts, before = [], list[z3.BoolRef]()
        for operand in operands:
            parts.append(fold_and([*before, self.undefined(operand, frame, ground)]))
            before.append(self.formulas.holds(operand, frame, continues_if, ground))
        return fold_or(parts)

    def _over(
        self,
        binders: Sequence[ir.Binder],
        frame: Frame,
        ground: Ground,
        leaf: Callable[[Frame], z3.BoolRef],
    ) -> z3.BoolRef:
        """The claim for some element in the binders' domains."""
        if not binders:
            return leaf(frame)
        binder, *rest = binders
        parts = [
            self.undefined(part, frame, ground)
            for part in ir.children(binder.domain)
            if isinstance(part, ir.Expr)
        ]
        for _, within, value in self.formulas.cases(binder, frame):
            inner, limits = frame.bind(binder.name, value), [within(True, ground)]
            for condition in binder.filters:
                parts.append(fold_and([*limits, self.undefined(condition, inner, ground)]))
                limits.append(self.formulas.holds(condition, inner, True, ground))
            parts.append(fold_and([*limits, self._over(rest, inner, ground, leaf)]))
        return fold_or(parts)

    def _itself(self, expr: ir.Expr, frame: Frame, ground: Ground) -> z3.BoolRef:
        """The claim that an expression has no value although its parts have one."""
        formulas, naming = self.formulas, Naming(self.universe, ground)

        def term(part: ir.Expr) -> z3.ExprRef:
            return formulas.term(part, frame, naming)

        def entries(part: ir.Expr) -> Entries:
            return formulas.value_as(Entries, part, frame, naming)

        match expr:
            case ir.At(sequence=sequence, position=position):
                held, i = entries(sequence), term(position)
                return fold_not(held.has(i))
            case ir.Unwrap(option=option):
                return formulas.value_as(Optional, option, frame, naming).none
            case ir.Neighbour(of=of, by=by, type=SortType() as sort) if by < 0:
                return same(term(of), self.universe.zero(sort))
            case ir.Slice(sequence=sequence, after=after, last=last):
                held, low, high = entries(sequence), term(after), term(last)
                return fold_not(fold_and([le(held.after, low), le(low, high), le(high, held.last)]))
            case ir.Part(sequence=sequence, last=last):
                is_too_long = lt(entries(sequence).last, term(last))
                if is_prefix(expr):
                    return is_too_long
                return fold_or([is_too_long, lt(term(last), term(skipped_by(expr)))])
            case ir.Splice(sequence=sequence, at=at, window=window):
                held, new, cut = entries(sequence), entries(window), term(at)
                # A gap: a position is between the sequence's end and the cut.
                between = self.universe.fresh(cut.sort(), "between")
                gap = fold_and([lt(held.last, between), lt(between, cut)])
                return fold_or([le(cut, new.after), lt(new.last, cut), gap])
            case ir.Extend(sequence=sequence, window=window):
                return lt(entries(sequence).last, entries(window).after)
            case _:
                return FALSE


class WatchedSteps(Steps):
    """The paths through an action, with a claim for each statement on them.

    The claim is that the statement evaluates an expression without a value.
    """

    trusts_history = False

    def __init__(self, formulas: Formulas) -> None:
        super().__init__(formulas)
        self._definedness = Definedness(formulas)
        self._claims: list[tuple[Ground, z3.BoolRef]] = []
        self._covered: set[int] = set()

    def claims(self, action: ir.Action, state: State) -> list[tuple[Ground, z3.BoolRef]]:
        """For each path to each statement: what is known there, and the claim."""
        self._claims = []
        ends = self.paths(action, state)
        return [
            *self._claims,
            *(self._overflow(state, path, ir.reads(action)) for path in ends if path.recorded),
        ]

    def _overflow(self, before: State, path: Path, used: set[str]) -> tuple[Ground, z3.BoolRef]:
        """The claim that some history does not fit at the end of a path over `used` variables."""

        def demand(check: ir.Within) -> ir.Expr | None:
            return as_in_a_scope(check.condition) if check.of_history else None

        ground, protocol = path.ground.copy(goal=True), self.universe.protocol
        fits = fold_and([self.stays(s, frame, ground, demand) for s, frame in path.recorded])
        positions = [sort.name for sort in protocol.sorts if sort.position]
        for variable in protocol.variables:
            if variable.name not in used or not any(
                isinstance(t, SeqType | WindowType) for t in closure([variable.type])
            ):
                continue
            is_short = as_in_a_scope(in_scope(variable, positions))
            after = {} if variable.kind == "history" else path.frame.state
            for held in dict.fromkeys(s[variable.name] for s in (before, after) if s):
                frame = Frame({}, {variable.name: held})
                ground.add(self.formulas.holds(is_short, frame, True, None), Label(Reason.SHORT))
        for same_length in equal_lengths(protocol) if before else ():
            are_equal = self.formulas.holds(same_length, Frame({}, before), True, ground)
            ground.add(are_equal, Label(Reason.SAME_LENGTH))
        return ground, fold_not(fits)

    def block(self, statements: tuple[ir.Statement, ...], *starts: Path) -> list[Path]:
        """All paths through some statements. The `Within` before a store has that store's claim."""
        pairs = itertools.pairwise(statements)
        self._covered |= {
            id(s) for first, s in pairs if isinstance(first, ir.Within) and first.values
        }
        return super().block(statements, *starts)

    def _statement(self, statement: ir.Statement, path: Path) -> list[Path]:
        if id(statement) not in self._covered and ir.may_lack_value(statement):
            ground = path.ground.copy(goal=True)
            claim = self.claim(statement, path.frame, ground)
            if not z3.is_false(claim):
                self._claims.append((ground, claim))
        return super()._statement(statement, path)

    def claim(self, statement: ir.Statement, frame: Frame, ground: Ground) -> z3.BoolRef:
        """The claim that a statement's own expressions have no value.

        For a loop, this includes its body.
        """
        undefined = self._definedness.undefined
        if isinstance(statement, ir.ForEach):
            binder = statement.binder
            turn = self.universe.fresh(self.universe.sort(binder.type), binder.name)
            inner = frame.bind(binder.name, Scalar(binder.type, turn))
            claim = self._within(statement.body, inner, ground)
            return fold_and([self.universe.inside(turn), claim])
        return fold_or(
            [
                undefined(part, frame, ground)
                for part in ir.children(statement)
                if isinstance(part, ir.Expr)
            ]
        )

    def _within(self, body: Sequence[ir.Statement], frame: Frame, ground: Ground) -> z3.BoolRef:
        """The same claim for the statements in one iteration of a loop, in order."""
        parts = []
        for statement in body:
            parts.append(self.claim(statement, frame, ground))
            match statement:
                case ir.If(condition=condition, then=then, otherwise=otherwise):
                    for truth, block in ((True, then), (False, otherwise)):
                        parts.append(
                            fold_and(
                                [
                                    self.formulas.holds(condition, frame, truth, ground),
                                    self._within(block, frame, ground),
                                ]
                            )
                        )
                case ir.Perform(procedure=procedure, arguments=arguments):
                    parts.append(
                        self._within(procedure.body, frame.enter(procedure, arguments), ground)
                    )
            frame = self._behind(statement, frame, ground)
        return fold_or(parts)
