"""Establishes that more messages disable no step, change no effect, and repair no violation.

It computes how each value may move when the sets of messages grow. False is less than true, and
sets are ordered by inclusion. A bound variable moves like the set of values that it takes. An
expression without a rule may move either way if any part moves.

An undefined expression, such as a false `assert`, is a violation too, even if nothing reads its
value. So more messages must neither give it a value, nor keep it from being evaluated. Where they
might, the enclosing expression counts as moving either way.
"""

from collections.abc import Iterable
from enum import Flag

from ionian.language import ir
from ionian.language.types import SetType, SortType, Type
from ionian.model_check.explore.certify.checker.claim import Claim, Rejected


class Trend(Flag):
    """The directions in which a value may move."""

    FIXED = 0
    RISES = 1
    FALLS = 2
    EITHER = RISES | FALLS

    @property
    def opposite(self) -> Trend:
        """The trend of the negated value."""
        return self if self in (Trend.FIXED, Trend.EITHER) else ~self


def demand_monotone(claim: Claim, message_sets: frozenset[str]) -> None:
    """Raise Rejected unless the claim is monotone in these sets."""
    spec = claim.protocol.ir
    if not all(isinstance(spec.variable(name).type, SetType) for name in message_sets):
        raise Rejected("a variable with messages is not a set")
    for action in spec.actions:
        trends = _Trends(message_sets)
        if Trend.FALLS in trends.of(*action.parameters) or not trends.allow(action.body):
            raise Rejected(f"more messages may disable or change `{action.name}`")
    for condition in (*claim.properties, *claim.constraints):
        forbidden = Trend.RISES if condition.kind == "invariant" else Trend.EITHER
        if _Trends(message_sets).of_condition(condition.body, failing=False) & forbidden:
            raise Rejected(f"more messages may hide a violation of `{condition.name}`")
    if ir.reads(*claim.mapping) & message_sets:
        raise Rejected("the refinement mapping reads messages")


class _Trends:
    """The trends within one action, property or helper."""

    def __init__(self, message_sets: frozenset[str]) -> None:
        self.message_sets = message_sets
        self.names: dict[str, Trend] = {}
        self.counted: dict[str, Type | None] = {}

    def allow(self, body: Iterable[ir.Statement]) -> bool:
        """Whether some statements stay enabled, and have the same effect."""
        return all(map(self._allow, body))

    def _allow(self, s: ir.Statement) -> bool:
        match s:
            case ir.Require():
                return Trend.FALLS not in self.of(s.condition)
            case ir.Let():
                self._bind(s)
                return not self._of_errors(s.value)
            case ir.If():
                return not self.of(s.condition) and self.allow((*s.then, *s.otherwise))
            case ir.ForEach():
                return not self.of(s.binder) and self.allow(s.body)
            case ir.Perform():
                inner = self._enter(s.procedure, s.arguments)
                return not self._of_errors(*s.arguments) and inner.allow(s.procedure.body)
            case ir.Store() | ir.Remove() if s.variable in self.message_sets:
                return False
        return not self.of(s)

    def of(self, *parts: object) -> Trend:
        """The trend of a value that rises with each of some parts."""
        trend = Trend.FIXED
        for part in parts:
            trend |= self._of(part)
        return trend

    def of_condition(self, e: object, failing: bool | None) -> Trend:
        """The trend of a value. If that equals `failing`, the whole property is violated."""
        match e:
            case ir.LetIn():
                self._bind(e)
                return self._of_errors(e.value) | self.of_condition(e.body, failing)
            case ir.Call():
                inner = self._enter(e.helper, e.arguments)
                return self._of_errors(*e.arguments) | inner.of_condition(e.helper.body, failing)
            case ir.Not():
                negated = None if failing is None else not failing
                return self.of_condition(e.operand, negated).opposite
            case ir.Junction():
                return self._of_junction(e, failing)
            case ir.Quantifier():
                deciding = e.operator == "any"
                choices = self._of_choices(e)
                body = self.of_condition(e.body, failing if failing == deciding else None)
                return body | (choices if deciding else choices.opposite)
        return self._of(e)

    def _of_junction(self, e: ir.Junction, failing: bool | None) -> Trend:
        deciding = e.operator == "or"
        towards_deciding = Trend.RISES if deciding else Trend.FALLS
        trend = Trend.FIXED
        for operand in e.operands:
            # An earlier operand may come to decide the result. That hides an error in this one,
            # which is harmless only if that result is a violation as well.
            if towards_deciding in trend and failing != deciding and ir.may_lack_value(operand):
                return Trend.EITHER
            trend |= self.of_condition(operand, failing if failing == deciding else None)
        return trend

    def _of_choices(self, loop: ir.Quantifier | ir.SetComprehension | ir.Total) -> Trend:
        """The trend of a loop's iterations. One that disappears could take an error with it."""
        trend = self.of(*loop.binders)
        return Trend.EITHER if Trend.FALLS in trend and ir.may_lack_value(loop) else trend

    def _of_errors(self, *values: ir.Expr) -> Trend:
        """What some values contribute even if nothing reads them."""
        return self._unordered(*filter(ir.may_lack_value, values))

    def _of(self, e: object) -> Trend:
        match e:
            case ir.Read() if e.variable in self.message_sets:
                return Trend.RISES
            case ir.Name():
                return self.names.get(e.name, Trend.FIXED)
            case ir.LetIn() | ir.Call() | ir.Not() | ir.Junction() | ir.Quantifier():
                return self.of_condition(e, failing=None)
            case ir.Compare():
                return self._of_comparison(e)
            case ir.SetOperation(operator="-") | ir.Arithmetic(operator="-"):
                return self.of(e.left) | self.of(e.right).opposite
            case ir.SetOperation() | ir.Arithmetic(operator="+") | ir.Extremum():
                return self.of(*ir.children(e))
            case ir.Binder() | ir.SetDomain() | ir.IsQuorum() | ir.Size(of=ir.Expr(type=SetType())):
                return self.of(*ir.children(e))
            case ir.Arithmetic(operator="*") if ir.never_negative(e):
                return self.of(e.left, e.right)
            case ir.Arithmetic(operator="*") if ir.never_negative(e.left):
                return self._unordered(e.left) | self.of(e.right)
            case ir.Arithmetic(operator="*" | "//") if ir.never_negative(e.right):
                return self.of(e.left) | self._unordered(e.right)
            case ir.Conditional():
                return self._unordered(e.condition) | self.of(e.then, e.otherwise)
            case ir.Member():
                return self._unordered(e.element) | self.of(e.set)
            case ir.IsMajority():
                return self._unordered(e.of) | self.of(e.members)
            case ir.SetComprehension():
                return self._of_choices(e) | self._unordered(e.element)
            case ir.Total() if ir.never_negative(e.body):
                return self._of_choices(e) | self.of(e.body)
        return self._unordered(*ir.children(e))

    def _of_comparison(self, e: ir.Compare) -> Trend:
        if e.operator not in ("==", "!="):
            return self.of(e.ascending.left).opposite | self.of(e.ascending.right)
        # To differ from the least value is to be greater, and from the greatest, to be less.
        for value, other in ((e.left, e.right), (e.right, e.left)):
            is_zero = other == ir.Const(type=other.type, value=0) and ir.never_negative(value)
            if is_zero or other == ir.SetExpr(type=other.type, elements=()):
                return self.of(value) if e.operator == "!=" else self.of(value).opposite
            if self._is_greatest(other, value):
                trend = self.of(value) if e.operator == "==" else self.of(value).opposite
                return trend | self._of_errors(other)
        return self._unordered(e.left, e.right)

    def _is_greatest(self, limit: ir.Expr, value: ir.Expr) -> bool:
        """Whether a limit is a whole sort, or its size while the value is that of a subset."""
        match limit:
            case ir.Call():
                return self._is_greatest(limit.helper.body, value)
            case ir.SortSize(of=SortType(ordered=False) as sort):
                return self._counted(value) == SetType(sort)
            case ir.SetComprehension(element=ir.Name(type=SortType(ordered=False)) as each):
                return limit.binders == (ir.Binder(each.name, each.type, ir.SortDomain(each.type)),)
        return False

    def _counted(self, e: ir.Expr) -> Type | None:
        """The type of the collection whose size a value is, if it is one."""
        match e:
            case ir.Size():
                return e.of.type
            case ir.Name():
                return self.counted.get(e.name)
            case ir.LetIn():
                self._bind(e)
                return self._counted(e.body)
            case ir.Call():
                return self._enter(e.helper, e.arguments)._counted(e.helper.body)
        return None

    def _unordered(self, *parts: object) -> Trend:
        """The trend of a value that depends on some parts in an unknown way."""
        return Trend.EITHER if self.of(*parts) else Trend.FIXED

    def _bind(self, let: ir.Let | ir.LetIn) -> None:
        # Both branches of an `if` may bind the same name.
        self.names[let.name] = self.of(let.value) | self.names.get(let.name, Trend.FIXED)
        counted = self._counted(let.value)
        self.counted[let.name] = counted if self.counted.get(let.name, counted) == counted else None

    def _enter(self, callee: ir.Helper | ir.Procedure, arguments: Iterable[ir.Expr]) -> _Trends:
        inner = _Trends(self.message_sets)
        for (name, _), argument in zip(callee.parameters, arguments, strict=True):
            inner.names[name] = self.of(argument)
            inner.counted[name] = self._counted(argument)
        return inner
