"""Rewrites a loop that builds up a result as a comprehension.

    for n in Node:                  count += sum(1 for n in Node if self.up[n])
        if self.up[n]:
            count += 1

No iteration may read a result, so the order of the iterations does not matter.
"""

import ast
from collections.abc import Iterator
from typing import NamedTuple

from ionian.language.rewriting.desugaring import stored_names, used_as, without_jumps
from ionian.language.rewriting.origins import ORIGINS, Origin, copy_node, origin_of
from ionian.language.rewriting.templates import assignment, expression, names_in, union_of

type Loops = list[ast.comprehension]


class _Result(NamedTuple):
    """What a loop builds up, the expression over its iterations, and the new statement."""

    target: ast.expr
    iterations: ast.expr
    statement: ast.stmt


def without_loop(
    above: list[ast.stmt], loop: ast.For, outer: set[str], captured: set[str]
) -> list[ast.stmt] | None:
    """The statements up to a loop, with one for each of its changes.

    `outer` has the local names, and `captured` those that a function within the method may read.
    """
    results: list[_Result] = []
    stored = stored_names(loop)
    own = {name for name in stored if stored.count(name) == 1} - outer - captured
    for change, loops in _changes([loop], [], own):
        result = _accumulated(change, loops)
        if not result or not names_in(result.target) <= outer:
            result = _filled(change, loops)
            if not result or not (start := _emptying(above, result)):
                return None
            above = [line for line in above if line is not start]
            if isinstance(start, ast.AnnAssign) and isinstance(start.value, ast.Dict):
                typed = ast.AnnAssign(
                    start.target, start.annotation, result.iterations, start.simple
                )
                if isinstance(start.target, ast.Name):
                    result = result._replace(statement=ast.copy_location(typed, result.statement))
        if outer & names_in(*(each.target for each in loops)):
            return None
        results.append(result)
    changed = [result.target for result in results]
    read = captured | names_in(*(result.iterations for result in results))
    changes_variable = not all(isinstance(target, ast.Name) for target in changed)
    is_read = names_in(*changed) & read or (changes_variable and "super" in read)
    if not results or is_read or len(set(map(ast.unparse, changed))) < len(changed):
        return None
    for result in results:
        # Another name for the same set would see the earlier iterations (`parsing/sharing/`).
        ORIGINS[result.statement] = Origin(read_in_loop=frozenset(read))
    return [*above, *(result.statement for result in results)]


def _changes(body: list[ast.stmt], loops: Loops, own: set[str]) -> Iterator[tuple[ast.stmt, Loops]]:
    """The simple statements within some others, each with the `for` and `if` around it.

    `x = value` becomes `for x in [value]`, if x is among the loop's `own` names.
    """
    for line in body:
        match line:
            case ast.Assign([target], value) if (
                names_in(target) <= own & set(stored_names(target)) and line is not body[-1]
            ):
                loops = [
                    *loops,
                    ast.comprehension(target, expression(value, "[V]", V=value), [], 0),
                ]
            case ast.For(orelse=[]):
                inner = [*loops, ast.comprehension(line.target, line.iter, [], 0)]
                yield from _changes(without_jumps(line.body, ast.Continue), inner, own)
            case ast.If() if extremum := _as_extremum(line):
                yield extremum, loops
            case ast.If(test=test, body=then, orelse=otherwise) if then or otherwise:
                *around, last = loops
                for branch, holds in ((then, test), (otherwise, expression(test, "not T", T=test))):
                    filtered = ast.comprehension(last.target, last.iter, [*last.ifs, holds], 0)
                    yield from _changes(branch, [*around, filtered], own)
            case _:
                yield line, loops


def _as_extremum(choice: ast.If) -> ast.stmt | None:
    """`best = max(best, x)` for `if x > best: best = x`."""
    match choice:
        case ast.If(
            ast.Compare(new, [ast.Gt() | ast.GtE() | ast.Lt() | ast.LtE() as order], [old]),
            [ast.Assign([ast.Name() as name], value)],
            [],
        ) if (ast.unparse(old), ast.unparse(new)) == (name.id, ast.unparse(value)):
            function = "max" if isinstance(order, ast.Gt | ast.GtE) else "min"
            return assignment(name, expression(value, f"{function}(A, B)", A=old, B=value))
    return None


def _accumulated(change: ast.stmt, loops: Loops) -> _Result | None:
    """All iterations of a change of a local name."""
    parts: dict[str, ast.expr] = {}
    match change:
        case ast.AugAssign(ast.Name() as name, ast.BitOr() | ast.BitAnd(), ast.Compare() as new):
            text = "{0} | any(L)" if isinstance(change.op, ast.BitOr) else "{0} & all(L)"
        case ast.AugAssign(ast.Name() as name, ast.BitOr(), more):
            operand = copy_node(more)
            ORIGINS[operand] = origin_of(more)._replace(must_be_set=True)
            members = union_of(operand, loops)
            union = ast.copy_location(ast.AugAssign(name, ast.BitOr(), members), change)
            return _Result(name, members, union)
        case ast.AugAssign(ast.Name() as name, ast.Add(), new) if not isinstance(new, ast.List):
            text = "{0} + sum(G)"
        case ast.Assign([ast.Name() as name], ast.BinOp(ast.Name(old), ast.Add(), new)) if (
            old == name.id and not isinstance(new, ast.List)
        ):
            text = "{0} + sum(G)"
        case ast.Assign([ast.Name() as name], ast.Constant(bool() as value) as new):
            # A list, because the loop does not stop at the first iteration that sets the name.
            text = "any(L) or {0}" if value else "all(L) and {0}"
        case ast.Assign(
            [ast.Name() as name], ast.Call(ast.Name("max" | "min") as how, [ast.Name(old), new], [])
        ) if old == name.id:
            # The function stays as it is written, because the spec may have its own.
            text, parts = "BEST({0}, BEST(G, default={0}))", {"BEST": how}
        case _:
            return None
    each = ast.copy_location(ast.GeneratorExp(new, loops), change)
    listed = ast.copy_location(ast.ListComp(new, loops), change)
    if name.id in ("G", "L", *parts):
        return None
    whole = expression(change, text.format(name.id), G=each, L=listed, **parts)
    return _Result(name, each, assignment(name, whole))


def _filled(change: ast.stmt, loops: Loops) -> _Result | None:
    """All iterations of `x[key] = value` or `x.append(value)`, for an empty x."""
    whole: ast.expr
    match change:
        case ast.Assign([ast.Subscript(owner, key)], value):
            whole = ast.DictComp(key, value, loops)
        case ast.Expr(ast.Call(ast.Attribute(ast.Name() as owner, "append"), [value], [])):
            whole = ast.ListComp(value, loops)
        case _:
            return None
    target = used_as(owner, ast.Store())
    return _Result(target, whole, assignment(target, ast.copy_location(whole, change)))


def _emptying(above: list[ast.stmt], result: _Result) -> ast.stmt | None:
    """The line `x = {}` or `x = []`, if it sets nothing else, and nothing below it may use x."""
    target = result.target
    empty = "{}" if isinstance(result.iterations, ast.DictComp) else "[]"
    for line in reversed(above):
        match line:
            case ast.Assign([set_here], value) | ast.AnnAssign(set_here, _, ast.expr() as value):
                if ast.unparse(set_here) == ast.unparse(target):
                    return line if ast.unparse(value) == empty else None
                if _may_interfere(set_here, value, target):
                    return None
            case _:
                return None
    return None


def _may_interfere(set_here: ast.expr, value: ast.expr, target: ast.expr) -> bool:
    """Whether an assignment may read a target, or change what its text refers to."""
    if not isinstance(set_here, ast.Name | ast.Attribute):
        return True
    readers = names_in(target) if isinstance(target, ast.Name) else {"super", *names_in(target)}
    parts = {ast.unparse(part) for part in ast.walk(target)}
    calls = any(isinstance(part, ast.Call) for part in ast.walk(target))
    return bool(names_in(value) & readers) or ast.unparse(set_here) in parts or calls
