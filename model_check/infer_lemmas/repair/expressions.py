"""Moves expressions from one context to another, and closes them with quantifiers."""

import itertools
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ionian.language import ir
from ionian.language.scope_bounds.conditions import TRUE
from ionian.language.scope_bounds.inlining import with_parts
from ionian.language.types import RecordType, Type
from ionian.model_check.infer_lemmas.language.formulas import joined, negated, quantified, split

type Values = Mapping[str, ir.Expr]

_numbers = itertools.count()


def new_binder(type_: Type, domain: ir.Domain | None = None) -> ir.Binder:
    """A loop over a sort or another domain, whose name nothing else has."""
    return ir.Binder(f"${next(_numbers)}", type_, domain or ir.SortDomain(type_))


def renamed(binders: Iterable[ir.Binder], values: Values) -> tuple[tuple[ir.Binder, ...], Values]:
    """The same loops with new names, and the values for what is within them."""
    found = []
    for each in binders:
        new = new_binder(each.type, instantiated(each.domain, values))
        values = {**values, each.name: new.as_name}
        found.append(replace(new, filters=tuple(instantiated(f, values) for f in each.filters)))
    return tuple(found), values


def instantiated(node: Any, values: Values) -> Any:
    """A node with values for names, and without local names. No loop captures a value's names."""
    match node:
        case ir.Name(name=name):
            return values.get(name, node)
        case ir.InForce():
            return TRUE
        case ir.LetIn(name=name, value=value, body=body):
            return instantiated(body, {**values, name: instantiated(value, values)})
        case ir.First(binder=binder):
            return replace(node, binder=renamed([binder], values)[0][0])
    if loops := getattr(node, "binders", ()):
        binders, inner = renamed(loops, values)
        return replace(instantiated(replace(node, binders=()), inner), binders=binders)
    return _simplified(with_parts(node, lambda part: instantiated(part, values)))


def _simplified(node: Any) -> Any:
    match node:
        case ir.Field(record=ir.RecordExpr(type=RecordType(fields=types), fields=values)):
            return values[[name for name, _ in types].index(node.name)]
        case ir.Unwrap(option=ir.Some(value=value)):
            return value
        case ir.Conditional(condition=ir.Const(value=truth)):
            return node.then if truth else node.otherwise
        case ir.Not(operand=ir.Const(value=truth)):
            return replace(TRUE, value=not truth)
        case ir.Junction(operator=operator, operands=operands):
            neutral = replace(TRUE, value=operator == "and")
            return joined(operator, [each for each in operands if each != neutral] or [neutral])
    return node


def free(*nodes: object) -> set[str]:
    """The names that some nodes read, but do not bind."""
    parts = [part for node in nodes for part in ir.walk(node, into_helpers=False)]
    bound = {part.name for part in parts if isinstance(part, ir.Binder | ir.LetIn)}
    return {part.name for part in parts if isinstance(part, ir.Name)} - bound


def has_loop(expr: ir.Expr) -> bool:
    """Whether an expression has a loop, perhaps in a helper."""
    return any(isinstance(node, ir.Binder) for node in ir.walk_once((expr,)))


def for_all(binders: Sequence[ir.Binder], premises: Iterable[ir.Expr], body: ir.Expr) -> ir.Expr:
    """`all(body for ... if ...)`. Each premise comes as early as their order allows."""
    premises = [each for each in dict.fromkeys(premises) if each != TRUE]
    loops = needed(binders, body, *premises)
    place = 0
    if not loops:
        return joined("or", [*map(negated, premises), body])
    for premise in premises:
        names = free(premise)
        place = max([place, *(i for i, each in enumerate(loops) if each.name in names)])
        loops[place] = replace(loops[place], filters=(*loops[place].filters, premise))
    return quantified("all", loops, body)


def conjunction(claims: Iterable[ir.Expr]) -> ir.Expr:
    """All the claims. Those that differ only in an exception become one, which Z3 finds easier."""
    plain: list[ir.Expr] = []
    exceptions: dict[ir.Quantifier, list[ir.Expr]] = {}
    for claim in claims:
        if isinstance(claim, ir.Quantifier) and claim.operator == "all":
            rule, *rest = split("or", claim.body)
            if rest:
                exceptions.setdefault(replace(claim, body=rule), []).append(joined("or", rest))
                continue
        plain.append(claim)
    merged = (
        replace(claim, body=joined("or", [claim.body, joined("and", found)]))
        for claim, found in exceptions.items()
    )
    return joined("and", [*plain, *merged])


def needed(binders: Sequence[ir.Binder], *within: ir.Expr) -> list[ir.Binder]:
    """The loops that matter. One over a set does even if it is unread, as the set may be empty."""
    kept = list[ir.Binder]()
    names = free(*within)
    for each in reversed(binders):
        if each.name in names or each.filters or isinstance(each.domain, ir.SetDomain):
            kept.insert(0, each)
            names |= free(each.domain, *each.filters)
    return kept


def distinct_choices[T](options: Iterable[Iterable[T]]) -> Iterator[tuple[T, ...]]:
    """One of each option, but nothing twice. None may be repeated."""
    for choice in itertools.product(*options):
        given = [each for each in choice if each is not None]
        if all(a != b for a, b in itertools.combinations(given, 2)):
            yield choice
