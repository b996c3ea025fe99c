"""Says in words what a guess claims, for its name and its docstring."""

import re
from collections.abc import Sequence

from ionian.language import ir
from ionian.language.types import BOOL, EnumType, SortType
from ionian.model_check.infer_lemmas.repair.claims import Guess, Kind

_VERBS = {"==": "equals", "!=": "differs from", "<": "is below", "<=": "is at most"}
_VERBS |= {">": "is above", ">=": "is at least"}
_FILLERS = {"a", "an", "each", "entry", "has", "holds", "is", "of", "that", "the"}
_MAX_WORDS = 8


def worded(body: ir.Expr, kind: Kind, *about: str, conditions: Sequence[ir.Expr] = ()) -> Guess:
    """A guess about some variables or an action, named after its conclusion."""
    claim = phrase(body)
    words = [word for word in re.findall(r"`?\w+", claim.lower()) if word not in _FILLERS]
    words = [word.lstrip("`") for word in words]
    words = [*(name for name in about if name not in words), *words]
    topic = " and ".join(f"`{name}`" for name in about)
    sentence = claim if claim.startswith(topic) else f"For {topic}, {claim}"
    if conditions:
        sentence += f" if {' and '.join(map(phrase, conditions))}"
    name = "_".join(words[:_MAX_WORDS])
    return Guess(name, body=body, doc=f"{sentence}.", kind=kind)


def phrase(claim: ir.Expr, is_true: bool = True) -> str:
    """The main point of a condition, such as "`index` is at most `acked`"."""
    no = "" if is_true else "not "
    match claim:
        case ir.Not(operand=inner):
            return phrase(inner, not is_true)
        case ir.Junction(operands=(*_, last)):
            return phrase(last, is_true)  # the others mostly say that it has a value
        case ir.Quantifier(operator="any", binders=(ir.Binder(domain=ir.SetDomain() as of), *_)):
            return f"{_noun(of.set)} has {'a' if is_true else 'no'} match"
        case ir.Quantifier(body=body):
            return phrase(body, is_true)
        case ir.Compare(left=left, operator="==" | "!=" as operator, right=ir.Const() as right):
            return (
                f"{_noun(left)} is {'' if is_true == (operator == '==') else 'not '}{_noun(right)}"
            )
        case ir.Compare(left=left, operator=operator, right=right) if is_true:
            return f"{_noun(left)} {_VERBS[operator]} {_noun(right)}"
        case ir.Member(element=element, set=members):
            return f"{_noun(element)} is {no}in {_noun(members)}"
        case ir.IsNone(option=option):
            return f"{_noun(option)} is {no}None"
        case ir.IsQuorum(members=members):
            return f"{_noun(members)} is {no}a quorum"
    return f"{_noun(claim)} {'holds' if is_true else 'is false'}"


def _noun(term: ir.Expr) -> str:
    match term:
        case ir.Const(type=EnumType(members=members), value=int() as number):
            return members[number]
        case ir.Const(value=value):
            return str(value)
        case ir.Read(variable=name) | ir.Call(helper=ir.Helper(name=name)):
            return f"`{name}`"
        case ir.Field(name=name) if not ir.reads(term):
            return f"`{name}`"
        case ir.Field(record=ir.At(sequence=sequence), name=name):
            return f"the `{name}` in {_noun(sequence)}"
        case ir.Bound(sequence=sequence):
            return f"the end of {_noun(sequence)}"
        case ir.Name(type=SortType(name=name)):
            return f"the {name.lower()}"
        case ir.Name() | ir.RecordExpr():
            return "each entry"
    inner = (each for each in ir.children(term) if isinstance(each, ir.Expr))
    return next(map(_noun, inner), "the condition" if term.type == BOOL else "a set")
