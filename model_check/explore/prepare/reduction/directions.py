"""The directions in which a value may move when sets of messages grow.

False is less than true, and sets are ordered by inclusion. The checker of certificates has rules of
its own, so that one wrong rule cannot give a certified HOLDS. A test compares the two.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from enum import Enum, auto

from ionian.language import ir
from ionian.language.types import SetType, SortType

Loop = ir.Quantifier | ir.SetComprehension | ir.Total


class Rules(Enum):
    """The forms that are understood.

    A saved search must keep its sets of messages. So one that is older than `Options.all_forms` is
    resumed with the rules that it began with.
    """

    ALL = auto()
    OLD_FOR_GUARDS = auto()
    OLD_FOR_PROPERTIES = auto()


def against(e: ir.Expr, rises: bool = True, rules: Rules = Rules.ALL) -> Iterator[ir.Read]:
    """The reads by which a larger set may make a condition false, or a set or a number smaller.

    Without `rises`: those by which it may do the opposite.
    """
    return (cause.read for cause in causes(e, rises, rules))


@dataclass(frozen=True)
class Cause:
    """A read by which a larger set may move a condition in the wrong direction.

    `unclear` is the expression whose direction is unknown. None if it is known to be wrong.
    """

    read: ir.Read
    unclear: ir.Expr | None = None


def causes(e: ir.Expr, rises: bool = True, rules: Rules = Rules.ALL) -> Iterator[Cause]:
    """The reads of `against`, each with the reason."""
    parts = parts_of(e, rules)
    if isinstance(e, ir.Read) and not e.keys:
        yield from () if rises else (Cause(e),)
        return
    parts = parts or Parts(other=(e,))
    yield from (cause for part in parts.along for cause in causes(part, rises, rules))
    yield from (cause for part in parts.opposed for cause in causes(part, not rises, rules))
    yield from (Cause(x, e) for x in ir.walk_all(parts.other) if isinstance(x, ir.Read))


@dataclass(frozen=True)
class Parts:
    """The parts with which a value rises, those with which it falls, and all others."""

    along: tuple[ir.Expr, ...] = ()
    opposed: tuple[ir.Expr, ...] = ()
    other: tuple[object, ...] = ()


def parts_of(e: ir.Expr, rules: Rules) -> Parts | None:
    """How a value moves with its parts. None if no rule says."""
    parts = _of_common_forms(e)
    if parts is None and rules is not Rules.OLD_FOR_PROPERTIES:
        parts = _of_thresholds(e)
    if parts is None and rules is Rules.ALL:
        parts = _of_rare_forms(e)
    return parts


def _of_common_forms(e: ir.Expr) -> Parts | None:
    if (test := _emptiness(e)) is not None:
        return test
    match e:
        case ir.Not(operand=operand):
            return Parts(opposed=(operand,))
        case ir.Junction(operands=operands):
            return Parts(operands)
        case ir.Conditional(condition=condition, then=then, otherwise=otherwise):
            return Parts((then, otherwise), other=(condition,))
        case (
            ir.LetIn(value=other, body=part)
            | ir.Member(element=other, set=part)
            | ir.IsMajority(of=other, members=part)
        ):
            return Parts((part,), other=(other,))
        case ir.IsQuorum(members=part) | ir.Size(of=ir.Expr(type=SetType()) as part):
            return Parts((part,))
        case ir.Compare(operator="<" | "<=" | ">" | ">="):
            return Parts((e.ascending.right,), (e.ascending.left,))
        case ir.SetOperation(operator="-") | ir.Arithmetic(operator="-"):
            return Parts((e.left,), (e.right,))
        case ir.SetOperation() | ir.Arithmetic(operator="+"):
            return Parts((e.left, e.right))
        case ir.Arithmetic(operator="*") if ir.never_negative(e):
            return Parts((e.left, e.right))
        case ir.Quantifier() | ir.SetComprehension() | ir.Total():
            return _of_loop(e)
    return None


def _of_thresholds(e: ir.Expr) -> Parts | None:
    match e:
        case ir.Arithmetic(operator="//"):
            return Parts((e.left,))  # the divisor is positive, and reads no variable
        case ir.Compare(operator="==") if value := _below_limit(e):
            return Parts((value,))
    return None


def _of_rare_forms(e: ir.Expr) -> Parts | None:
    match e:
        case ir.Extremum():
            return Parts((e.left, e.right))
        case ir.Compare(operator="!=") if value := _below_limit(e):
            return Parts(opposed=(value,))
        case ir.Arithmetic(operator="*") if ir.never_negative(e.left):
            return Parts((e.right,), other=(e.left,))
        case ir.Arithmetic(operator="*") if ir.never_negative(e.right):
            return Parts((e.left,), other=(e.right,))
    return None


def _below_limit(e: ir.Compare) -> ir.Expr | None:
    """The side of a comparison that can never exceed the other one."""
    sides = ((e.left, e.right), (e.right, e.left))
    return next((value for value, limit in sides if _is_upper_limit(limit, value)), None)


def _is_upper_limit(limit: ir.Expr, value: ir.Expr) -> bool:
    """Whether a limit is `set(Node)` for a set of nodes, or `len(Node)` for its size."""
    match limit:
        case ir.SortSize(of=SortType(ordered=False) as sort):
            return isinstance(value, ir.Size) and value.of.type == SetType(sort)
        case ir.SetComprehension(element=ir.Name(type=SortType(ordered=False)) as each):
            return limit.binders == (ir.Binder(each.name, each.type, ir.SortDomain(each.type)),)
    return False


def _emptiness(e: ir.Expr) -> Parts | None:
    """The parts of `s == Set()`, `len(s) == 0` and their negations."""
    if not isinstance(e, ir.Compare) or e.operator not in ("==", "!="):
        return None
    for part, other in ((e.left, e.right), (e.right, e.left)):
        is_zero = other == ir.Const(type=other.type, value=0) and ir.never_negative(part)
        if is_zero or (isinstance(other, ir.SetExpr) and not other.elements):
            return Parts((part,)) if e.operator == "!=" else Parts(opposed=(part,))
    return None


def _of_loop(e: Loop) -> Parts | None:
    domains = [binder.domain for binder in e.binders]
    sets = [domain.set for domain in domains if isinstance(domain, ir.SetDomain)]
    choices = (*sets, *(test for binder in e.binders for test in binder.filters))
    other = tuple(domain for domain in domains if not isinstance(domain, ir.SetDomain))
    if isinstance(e, ir.SetComprehension):
        return Parts(choices, other=(*other, e.element))
    if isinstance(e, ir.Quantifier) and e.operator == "all":
        return Parts((e.body,), choices, other)
    if isinstance(e, ir.Total) and not ir.never_negative(e.body):
        return None
    return Parts((*choices, e.body), other=other)
