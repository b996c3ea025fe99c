"""Names lemmas after what they say, in as few words as tell them apart."""

import itertools
from collections.abc import Collection, Iterator, Sequence

from ionian.language import ir
from ionian.language.declarations.scope_sizes import sort_option
from ionian.language.types import EnumType, SetType, SortType, Type
from ionian.model_check.infer_lemmas.language.formulas import joined, split
from ionian.model_check.infer_lemmas.language.quorum_tests import is_quorum_test

_WORDS = {"==": "is", "!=": "is_not", "<": "below", "<=": "at_most", ">": "above", ">=": "at_least"}
_BETWEEN_TWO = {"==": "same", "!=": "other"}
_MAX_LENGTH = 55
"""With a longer name, the method's first line would be too long."""


def names_for(lemmas: Sequence[ir.Expr], taken: Collection[str]) -> list[str]:
    """A different name for each lemma. A number is the last resort."""
    choices = [list(_names(lemma)) for lemma in lemmas]
    found: list[str] = []
    for number, own in enumerate(choices):
        others = {name for each in (*choices[:number], *choices[number + 1 :]) for name in each}
        numbered = (f"{own[0]}_{count}" for count in itertools.count(2))
        wanted = itertools.chain((name for name in own if name not in others), own, numbered)
        found.append(next(name for name in wanted if name not in taken and name not in found))
    return found


def _names(lemma: ir.Expr) -> Iterator[str]:
    """Names with more and more detail."""
    binders: tuple[ir.Binder, ...] = ()
    if isinstance(lemma, ir.Quantifier) and lemma.operator == "all":
        binders, lemma = lemma.binders, lemma.body
    sets = [_noun(b.domain.set) for b in binders if isinstance(b.domain, ir.SetDomain)]
    filters = [part for binder in binders for f in binder.filters for part in split("and", f)]
    first = split("and", lemma)[0]
    cases = split("or", first)
    if claims := [case for case in cases if not isinstance(case, ir.Not)]:
        first = joined("or", claims)
        filters += [case.operand for case in cases if isinstance(case, ir.Not)]
    subjects = list(dict.fromkeys([*sets, *(_noun(f) for f in filters if ir.reads(f))]))
    brief = (
        _noun(first)
        if subjects and ir.reads(first) and not split("or", first)[1:]
        else _phrase(first)
    )
    pairs = [(subjects[:2], brief), (subjects[:2], _phrase(first))]
    pairs += [([*sets[:1], _phrase(each)], brief) for each in filters]
    for premises, conclusion in pairs:
        name = "_implies_".join(filter(None, ["_and_".join(premises), conclusion]))
        name = name if premises else f"always_{name}"
        yield name if len(name) <= _MAX_LENGTH else name[: _MAX_LENGTH + 1].rpartition("_")[0]


def _phrase(claim: ir.Expr) -> str:
    """A condition in words, such as `promised_at_least_ballot`."""
    match claim:
        case ir.Compare(left=left, operator=operator, right=right) if not is_quorum_test(claim):
            if _noun(left) == _noun(right):
                return f"{_BETWEEN_TWO.get(operator, 'ordered')}_{_noun(left)}"
            return f"{_noun(left)}_{_WORDS[operator]}_{_noun(right)}"
        case ir.Junction(operator=operator, operands=operands):
            claims = [each for each in operands if not isinstance(each, ir.IsNone)] or operands
            return f"_{operator}_".join(dict.fromkeys(map(_noun, claims)))
    return _noun(claim)


def _noun(expr: ir.Expr) -> str:
    """The main word of an expression: mostly the first variable or field that it reads."""
    match expr:
        case ir.Not(operand=ir.IsNone(option=inner)) | ir.Some(value=inner):
            return _noun(inner)
        case ir.Not(operand=inner):
            return f"not_{_noun(inner)}"
        case ir.IsNone(option=inner):
            return f"no_{_noun(inner)}"
        case ir.Const(type=EnumType(members=members), value=int() as number):
            return members[number].lower()
        case ir.Const(value=value):
            return "zero" if value == 0 and value is not False else str(value).lower()
        case ir.Read(variable=name) | ir.Field(name=name) | ir.Constant(name=name):
            return name
        case ir.Call(helper=helper):
            return helper.name
        case ir.Member(set=inner) | ir.Unwrap(option=inner):
            return _noun(inner)
        case ir.SetExpr(elements=()):
            return "empty"
    return _of_parts(expr)


def _of_parts(expr: ir.Expr) -> str:
    nodes = ir.walk(expr, into_helpers=False)
    if any(map(is_quorum_test, nodes)):
        return _of_a_quorum(expr, nodes)
    match expr:
        case ir.Compare(left=left, operator="==", right=ir.SetExpr(elements=())):
            return f"no_{_noun(left)}"
        case ir.Compare(left=left, operator="==", right=ir.Const(type=EnumType()) as right):
            return f"{_noun(left)}_{_noun(right)}"
        case ir.Compare(left=left, operator="==", right=right):
            return _noun(left if ir.reads(left) or not ir.reads(right) else right)
        case ir.Compare():
            return _phrase(expr)
        case ir.Junction(operands=operands):
            return _noun(operands[-1])  # the others mostly test for None
    read = (node.variable for node in reversed(nodes) if isinstance(node, ir.Read))
    return next(read, sort_option(expr.type.name) if isinstance(expr.type, SortType) else "value")


def _of_a_quorum(expr: ir.Expr, nodes: list[object]) -> str:
    """A quorum is named after its first variable. A plain set, such as `faulty`, comes last."""
    reads = [node for node in reversed(nodes) if isinstance(node, ir.Read)]
    keys = [key for node in nodes if isinstance(node, ir.Member) for key in ir.walk(node.element)]
    reads = [read for read in reads if read not in keys]
    reads.sort(key=lambda read: not read.keys and _is_of_elements(read.type))
    words = [read.variable for read in reads[:1]]
    if isinstance(expr, ir.Compare) and ir.reads(expr.ascending.left):
        return "_".join(["few", *words])
    return "_".join(dict.fromkeys([*words, "quorum"]))


def _is_of_elements(type_: Type) -> bool:
    return isinstance(type_, SetType) and isinstance(type_.of, SortType)
