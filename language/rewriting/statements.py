"""Rewrites `match`, `:=`, `a = b = c` and `first, *rest = log`, before a function is parsed."""

import ast
import functools

from ionian.language.rewriting.accumulators import without_loop
from ionian.language.rewriting.desugaring import changes_state, is_choice, stored_names, used_as
from ionian.language.rewriting.matches import without_match
from ionian.language.rewriting.origins import copy_node, copy_tree
from ionian.language.rewriting.templates import assignment, expression, moved, names_in

_SET_CHANGES = {
    "add": (ast.BitOr, "{X}"),
    "discard": (ast.Sub, "{X}"),
    "update": (ast.BitOr, "set(X)"),
}


@functools.lru_cache(maxsize=1024)
def simplified(tree: ast.FunctionDef, values: tuple[tuple[str, object], ...]) -> list[ast.stmt]:
    """The body of a function without these idioms. Raises Unsupported.

    Its other statements stay the same objects. `values` are those that `without_match` needs.
    """
    tree = without_match(tree, dict(values))
    return _Simplifier(tree).block(tree.body, {argument.arg for argument in tree.args.args})


class _Simplifier:
    def __init__(self, tree: ast.FunctionDef) -> None:
        self.parameters = [argument.arg for argument in tree.args.args]
        self.locals = set(stored_names(tree))
        self.tree = tree
        inner = (node for line in tree.body for node in ast.walk(line))
        self.captured = names_in(*(n for n in inner if isinstance(n, ast.Lambda | ast.FunctionDef)))

    def block(self, body: list[ast.stmt], outer: set[str]) -> list[ast.stmt]:
        """`outer` has the names that are set above the block."""
        found: list[ast.stmt] = []
        for line in (new for old in body for new in self._rewritten(old)):
            simpler = self._inside(line, outer)
            if isinstance(line, ast.For) and isinstance(simpler, ast.For):
                tried = (
                    without_loop(found, loop, outer, self.captured) for loop in (line, simpler)
                )
                found = next(filter(None, tried), [*found, simpler])
            else:
                found.append(simpler)
                if isinstance(line, ast.Assign | ast.AnnAssign | ast.If) and line is not body[-1]:
                    outer = outer.union(stored_names(simpler))
        return found

    def _inside(self, line: ast.stmt, outer: set[str]) -> ast.stmt:
        if not isinstance(line, ast.If | ast.For):
            return line
        if isinstance(line, ast.For):
            outer = outer | names_in(line.target)
        found = copy_node(line)
        found.body, found.orelse = self.block(line.body, outer), self.block(line.orelse, outer)
        return line if (found.body, found.orelse) == (line.body, line.orelse) else found

    def _rewritten(self, line: ast.stmt) -> list[ast.stmt]:
        match line:
            case ast.If(test=test) | ast.Return(value=ast.expr() as test) if _leading_name(test):
                return _with_name_above(line)
            case ast.Expr(value=ast.Call(func=ast.Name(), args=[test])) if _leading_name(test):
                return _with_name_above(line)
            case ast.Assign([ast.Tuple(names)], value) if is_choice(value):
                return self._unpacked_choice(line, names)
            case ast.Assign(value=value) if _is_idiom(line) and not changes_state(value):
                return self._assignments(line)
            case ast.Expr(
                value=ast.Call(func=ast.Attribute(ast.Name() as name, how), args=[x], keywords=[])
            ) if how in _SET_CHANGES and name.id in self.locals:
                operator, text = _SET_CHANGES[how]
                target = ast.copy_location(ast.Name(name.id, ast.Store()), name)
                change = ast.AugAssign(target, operator(), expression(line, text, X=x))
                return [ast.copy_location(change, line)]
        return [line]

    def _unpacked_choice(self, line: ast.Assign, names: list[ast.expr]) -> list[ast.stmt]:
        """In `_, value = max(pairs, key=f)`, the pairs that tie may differ in an unused name."""
        read = names_in(*(n for n in ast.walk(self.tree) if _is_read(n)))
        used = {i: name for i, name in enumerate(names) if names_in(name) & read}
        if len(used) == len(names) or not all(isinstance(name, ast.Name) for name in names):
            return [line]
        whole = used_as(expression(line, "chosen__"), ast.Store())
        fits = ast.Assert(expression(line, f"len(chosen__) == {len(names)}"))
        parts = (assignment(name, expression(name, f"chosen__[{i}]")) for i, name in used.items())
        return [assignment(whole, line.value), ast.copy_location(fits, line), *parts]

    def _assignments(self, line: ast.Assign) -> list[ast.stmt]:
        targets, value = line.targets, line.value
        match targets, value:
            case [ast.Tuple([first, ast.Starred(rest)])], _:
                targets = [first, rest]
                values = [expression(value, text, S=value) for text in ("S.head", "[*S.tail]")]
            case [ast.Tuple(targets)], ast.Tuple(values) if len(targets) == len(values):
                pass
            case [_, _, *_], _ if not _are_aliases(targets, value):
                values = [moved(value, value, f"value {i}") for i in range(len(targets))]
            case _:
                return [line]
        changed = {*stored_names(line), *self.parameters[:1], "super"}
        if changed.isdisjoint(names_in(*values) | self.captured):
            return list(map(assignment, targets, values))
        both = ast.Assign([ast.Tuple(targets, ast.Store())], ast.Tuple(values, ast.Load()))
        return [ast.fix_missing_locations(ast.copy_location(both, line))]


def _is_read(node: ast.AST) -> bool:
    return isinstance(node, ast.AugAssign) or isinstance(getattr(node, "ctx", None), ast.Load)


def _is_idiom(line: ast.Assign) -> bool:
    match line:
        case ast.Assign([_, _, *_]) | ast.Assign([ast.Tuple([_, ast.Starred()])]):
            return not isinstance(line.value, ast.Tuple) or bool(line.targets[1:])
        case ast.Assign([ast.Tuple()], ast.Tuple(values)):
            return any(isinstance(value, ast.Dict | ast.DictComp) for value in values)
    return False


def _are_aliases(targets: list[ast.expr], value: ast.expr) -> bool:
    """Whether `a = b = value` may give two names to one object that can change."""
    has_local = any(isinstance(target, ast.Name) for target in targets)
    is_new = isinstance(value, ast.Dict | ast.DictComp | ast.Set | ast.SetComp | ast.List)
    is_new = is_new or ast.unparse(value).startswith("set(")
    return is_new or (has_local and not isinstance(value, ast.Constant))


def _leading_name(test: ast.expr) -> ast.NamedExpr | None:
    """The `:=` that Python evaluates before all other parts of an expression."""
    match test:
        case ast.NamedExpr():
            return test
        case ast.Compare(left=first) | ast.BoolOp(values=[first, *_]) | ast.UnaryOp(operand=first):
            return _leading_name(first)
    return None


def _with_name_above(line: ast.stmt) -> list[ast.stmt]:
    hoisted: list[ast.stmt] = []

    class Hoister(ast.NodeTransformer):
        def visit_NamedExpr(self, node: ast.NamedExpr) -> ast.expr:
            if hoisted:
                return node
            hoisted.append(assignment(node.target, node.value))
            return used_as(node.target, ast.Load())

    rest = Hoister().visit(copy_tree(line))
    return [*hoisted, rest]
