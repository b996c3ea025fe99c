"""Rewrites statements into simpler ones of the same meaning, before they are parsed."""

import ast
from collections.abc import Sequence

from ionian.language import ir
from ionian.language.rewriting.conversions import Site
from ionian.language.rewriting.origins import copy_node

_IGNORE_REPEATS = ("all", "any", "min", "max", "set", "Set", "frozenset", "bool", "require")


class Parsed(ast.expr):
    """A part of the expression `value` that has no text of its own, such as a value of a tuple."""

    _fields = ("value",)

    def __init__(self, expr: ir.Expr, value: ast.expr) -> None:
        self.expr, self.value = expr, value
        ast.copy_location(self, value)


class Branch(ast.expr):
    """The value that a branch gives to a name, after the branch's other assignments."""

    _fields = ("value",)

    def __init__(self, others: list[ast.stmt], value: ast.expr, site: Site) -> None:
        self.others, self.value, self.site = others, value, site


def without_jumps(body: list[ast.stmt], jump: type[ast.Return | ast.Continue]) -> list[ast.stmt]:
    """A body without an early `return` or `continue`. What it skips moves to the other branch."""
    for position, statement in enumerate(body):
        if not _may_jump(statement, jump):
            continue
        if not isinstance(statement, ast.If):
            return body[:position]
        choice = with_rest(statement, body[position + 1 :])
        choice.body = without_jumps(choice.body, jump)
        choice.orelse = without_jumps(choice.orelse, jump)
        return [*body[:position], choice]
    return body


def with_rest(choice: ast.If, rest: list[ast.stmt]) -> ast.If:
    """An `if` with the statements below it at the end of each branch that reaches them."""
    then, otherwise = (b if always_returns(b) else b + rest for b in (choice.body, choice.orelse))
    return ast.copy_location(ast.If(choice.test, then, otherwise), choice)


def _may_jump(statement: ast.stmt, jump: type[ast.stmt]) -> bool:
    match statement:
        case ast.If(body=then, orelse=otherwise):
            return any(_may_jump(inner, jump) for inner in (*then, *otherwise))
        case ast.Continue() | ast.Return(value=None | ast.Constant(value=None)):
            return isinstance(statement, jump)
    return False


def always_returns(body: list[ast.stmt]) -> bool:
    """Whether no path reaches the end of some statements."""
    return any(
        isinstance(s, ast.Return)
        or (isinstance(s, ast.If) and always_returns(s.body) and always_returns(s.orelse))
        for s in body
    )


def written_out(statement: ast.AugAssign) -> ast.Assign:
    """`x = x + y` for `x += y`."""
    value = ast.BinOp(used_as(statement.target, ast.Load()), statement.op, statement.value)
    assignment = ast.Assign([statement.target], ast.copy_location(value, statement))
    return ast.copy_location(assignment, statement)


def used_as(node: ast.expr, context: ast.expr_context) -> ast.expr:
    """A name, a field or an entry as a value to read, or as the target of an assignment."""
    found = copy_node(node)
    if isinstance(found, ast.Name | ast.Attribute | ast.Subscript):
        found.ctx = context
    return found


def is_choice(node: ast.AST) -> bool:
    """Whether a node looks like a call that picks a member: `max(s, key=f)`, or `next(...)`."""
    match node:
        case ast.Call(ast.Name("min" | "max" | "next" as name), _, options):
            return name == "next" or any(option.arg == "key" for option in options)
    return False


def changes_state(value: ast.expr) -> bool:
    """Whether an expression takes an entry out of a sequence or a channel."""
    called = (node.func for node in ast.walk(value) if isinstance(node, ast.Call))
    return any(isinstance(f, ast.Attribute) and f.attr in ("receive", "pop") for f in called)


def stored_names(node: ast.AST) -> list[str]:
    """The local names that a statement or a target sets. Those of comprehensions are not local."""
    if isinstance(node, ast.Name):
        return [node.id] if isinstance(getattr(node, "ctx", None), ast.Store) else []
    if isinstance(node, ast.comprehension):
        return []
    return [name for part in ast.iter_child_nodes(node) for name in stored_names(part)]


def free_names(nodes: Sequence[ast.AST]) -> set[str]:
    """The names that some statements may read before they set them."""
    free: set[str] = set()
    for node in reversed(nodes):
        match node:
            case ast.Name(id=name, ctx=ast.Load()):
                free.add(name)
            case ast.AugAssign():
                free |= free_names([written_out(node)])
            case ast.If():
                branches = free_names([node.test, *node.body]) | free_names(node.orelse)
                free = free - _always_set(node) | branches
            case ast.For():
                inner = free_names(node.body).difference(stored_names(node.target))
                free |= inner | free_names([node.iter])
            case _:
                inner = free_names(list(ast.iter_child_nodes(node)))
                bound = (stored_names(loop.target) for loop in getattr(node, "generators", ()))
                free = free - _always_set(node) | inner.difference(*bound)
    return free


def _always_set(node: ast.AST) -> set[str]:
    if isinstance(node, ast.If):
        then, otherwise = (set[str]().union(*map(_always_set, b)) for b in (node.body, node.orelse))
        return then & otherwise
    return set(stored_names(node)) if isinstance(node, ast.Assign | ast.AnnAssign) else set()


def uses_of_list(name: str, tree: ast.AST) -> set[str]:
    """How a function uses a list: for its `length`, as a `set`, or in an `other` way."""
    kinds: dict[ast.expr, str] = {}
    for node in ast.walk(tree):
        match node:
            case ast.Call(func=ast.Name(id="len"), args=[given]):
                kinds[given] = "length"
            case ast.Call(func=ast.Name(id=function), args=[given]) if function in _IGNORE_REPEATS:
                kinds[given] = "set"
            case ast.If(test=given) | ast.IfExp(test=given) | ast.UnaryOp(operand=given):
                kinds[given] = "set"
            case ast.Compare(ops=[ast.In() | ast.NotIn()], comparators=[given]):
                kinds[given] = "set"
            case ast.BoolOp():
                kinds |= dict.fromkeys(node.values, "set")
            case ast.SetComp() | ast.GeneratorExp() if node in kinds or type(node) is ast.SetComp:
                kinds |= {loop.iter: "set" for loop in node.generators}
    uses = (n for n in ast.walk(tree) if isinstance(n, ast.Name) and isinstance(n.ctx, ast.Load))
    return {kinds.get(use, "other") for use in uses if use.id == name}
