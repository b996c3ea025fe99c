"""Says how to compare the lists that no value of the IR can hold, as in `xs == [x]`.

The error of one side alone would suggest a set there, and a list equals no set.
"""

import ast

from ionian.language.errors import SpecError
from ionian.language.parsing.context import Parser
from ionian.language.parsing.expressions.binders import Binders
from ionian.language.parsing.expressions.operators import is_untyped
from ionian.language.parsing.idioms import lists
from ionian.language.parsing.idioms.rewrites import meaning_of, sorted_values
from ionian.language.rewriting.templates import names_in
from ionian.language.types import INT, SetType, closure


def refuse_lists(binders: Binders, node: ast.expr, sides: list[ast.expr], is_negated: bool) -> None:
    """For an `==` or `!=` with a refused side: raise a better error, if both sides are lists."""
    parser = binders.parser
    literals = [side for side in sides if isinstance(side, ast.List)]
    computed = [found for side in sides if (found := _computed_list(parser, side))]
    match computed, literals:
        case [xs], [ast.List(entries)]:
            problem = "compares a computed list with a literal one"
            purpose = "if the entries differ and their order does not matter, " * (len(entries) > 1)
            tests = [f"len({ast.unparse(xs)}) == {len(entries)}"]
            tests += [ast.unparse(ast.Compare(entry, [ast.In()], [xs])) for entry in entries]
        case [xs, ys], [] if _has_numbers(binders, xs) or _has_numbers(binders, ys):
            problem = "compares lists of plain numbers"
            purpose = "to compare their members, "
            tests = [_inclusion(xs, ys), _inclusion(ys, xs)]
        case _:
            return
    test = " and ".join(tests)
    parser.source.refuse(node, problem, f"{purpose}write {f'not ({test})' if is_negated else test}")


def _computed_list(parser: Parser, node: ast.expr) -> ast.expr | None:
    """A list that is no `Seq`, in a form that `len` and `in` take. None for any other value."""
    if values := sorted_values(parser, node):
        each = ast.copy_location(ast.Name("each", ast.Load()), node)
        return ast.copy_location(ast.ListComp(each, [ast.comprehension(each, values, [], 0)]), node)
    if parser.env.listing(node):
        return node
    if isinstance(meant := meaning_of(parser, node) or node, ast.ListComp):
        return meant
    if is_untyped(parser, node):
        return None
    try:
        value = parser.trial(node)
    except SpecError:
        return None  # it may need the type of the other side, so the first error is the better one
    return node if isinstance(value.type, SetType) and lists.may_be_listed(parser, value) else None


def _has_numbers(binders: Binders, node: ast.expr) -> bool:
    return INT in closure([binders.listed(binders.generator_over(node)).type])


def _inclusion(part: ast.expr, whole: ast.expr) -> str:
    name = "x"
    while name in names_in(whole):
        name += "_"
    return f"all({name} in {ast.unparse(whole)} for {name} in {ast.unparse(part)})"
