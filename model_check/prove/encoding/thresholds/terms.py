"""Terms and tests over counts, the sizes of sorts and the constants of a scope.

They are expressions of the IR without locals, helpers or state, so they can be compared and cached.
"""

import ast
import functools
import operator
from collections.abc import Callable, Mapping
from typing import Any

import z3

from ionian.language import ir
from ionian.language.scope_bounds.inlining import with_parts
from ionian.language.types import BOOL, INT, SortType

COUNTS = (ir.Name(type=INT, name="len(s)"), ir.Name(type=INT, name="len(t)"))
"""The counts in a test. Most tests have only the first."""
MAX_STEPS = 2_000_000
"""Z3's limit for a question. Only a product of two unknown numbers can reach it."""

_OPERATORS: dict[str, Callable[[Any, Any], Any]] = {
    "+": operator.add,
    "-": operator.sub,
    "*": operator.mul,
    # A divisor is always positive. Z3's `/` and `%` of integers are then Python's `//` and `%`.
    "//": operator.truediv,
    "%": operator.mod,
    "min": lambda a, b: z3.If(a <= b, a, b),
    "max": lambda a, b: z3.If(a >= b, a, b),
    "==": operator.eq,
    "!=": operator.ne,
    "<": operator.lt,
    "<=": operator.le,
    ">": operator.gt,
    ">=": operator.ge,
}


def number(value: int) -> ir.Expr:
    """A literal."""
    return ir.Const(type=INT, value=value)


def size_of(sort: SortType) -> ir.Expr:
    """`len(Node)`."""
    return ir.SortSize(type=INT, of=sort)


def computed(left: ir.Expr, sign: str, right: ir.Expr) -> ir.Expr:
    """`left + right`, or the same with another operator."""
    return ir.Arithmetic(type=INT, operator=sign, left=left, right=right)


def substituted[E: ir.Expr](expr: E, values: Mapping[ir.Name, ir.Expr]) -> E:
    """A term or a test with other terms for its counts."""

    def changed(part: ir.Expr) -> ir.Expr:
        return values.get(part, part) if isinstance(part, ir.Name) else substituted(part, values)

    return with_parts(expr, changed)


def sorts_in(*exprs: ir.Expr) -> list[SortType]:
    """The sorts whose sizes some terms or tests use."""
    sizes = (node.of for node in ir.walk_all(exprs) if isinstance(node, ir.SortSize))
    return list(dict.fromkeys(sort for sort in sizes if isinstance(sort, SortType)))


@functools.lru_cache(maxsize=4096)
def as_z3(expr: ir.Expr) -> Any:
    """A term or a test in Z3's arithmetic."""
    match expr:
        case ir.Const(value=value):
            return z3.BoolVal(value) if expr.type == BOOL else z3.IntVal(value)
        case ir.Name(name=name):
            return z3.Int(f"count!{name}")
        case ir.Constant(name=name):
            return z3.Int(f"constant!{name}")
        case ir.SortSize(of=sort):
            return z3.Int(f"size!{sort}")
        case ir.Arithmetic() | ir.Extremum() | ir.Compare():
            return _OPERATORS[expr.operator](as_z3(expr.left), as_z3(expr.right))
        case ir.Not(operand=operand):
            return z3.Not(as_z3(operand))
        case ir.Junction(operands=operands):
            return (z3.And if expr.operator == "and" else z3.Or)([as_z3(o) for o in operands])
    raise AssertionError(expr)


@functools.lru_cache(maxsize=4096)
def in_range(expr: ir.Expr) -> z3.BoolRef:
    """No sort in a term or a test is empty, and no count or constant is negative."""
    unknown = (e for e in ir.walk(expr) if isinstance(e, ir.Name | ir.Constant | ir.SortSize))
    return z3.And([as_z3(e) >= int(isinstance(e, ir.SortSize)) for e in dict.fromkeys(unknown)])


def is_impossible(formula: z3.BoolRef) -> bool:
    """Whether Z3 shows that no numbers satisfy a formula."""
    solver = z3.SimpleSolver()
    solver.set("rlimit", MAX_STEPS)
    solver.set("ctrl_c", False)
    solver.add(formula)
    return bool(solver.check() == z3.unsat)


@functools.lru_cache(maxsize=4096)
def follows(claim: ir.Expr, *given: ir.Expr) -> bool:
    """Whether Z3 shows that some tests imply another. False also means that it could not tell."""
    known = [*map(in_range, (claim, *given)), *map(as_z3, given)]
    return is_impossible(z3.And(*known, z3.Not(as_z3(claim))))


def are_equivalent(one: ir.Expr, other: ir.Expr, *given: ir.Expr) -> bool:
    """Whether two tests have the same value wherever the given ones are true."""
    return one == other or (follows(one, other, *given) and follows(other, one, *given))


def text_of(expr: ir.Expr) -> str:
    """A term or a test for a report, such as `len(Node) > 3 * f`."""
    return ast.unparse(ast.parse(_in_brackets(expr)))


def _in_brackets(expr: ir.Expr) -> str:
    match expr:
        case ir.Const(value=value):
            return f"({value})"
        case ir.Name(name=name) | ir.Constant(name=name):
            return name
        case ir.SortSize(of=sort):
            return f"len({sort})"
        case ir.Extremum():
            return f"{expr.operator}({_in_brackets(expr.left)}, {_in_brackets(expr.right)})"
        case ir.Arithmetic() | ir.Compare():
            return f"({_in_brackets(expr.left)} {expr.operator} {_in_brackets(expr.right)})"
        case ir.Not(operand=operand):
            return f"(not {_in_brackets(operand)})"
        case ir.Junction(operands=operands):
            return f"({f' {expr.operator} '.join(map(_in_brackets, operands))})"
    raise AssertionError(expr)
