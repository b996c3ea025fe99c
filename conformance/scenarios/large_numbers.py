"""Finds the large numbers in the source of a package, and decides which of them are limits.

The decision depends on how the code uses a number, not on its name, which it may lack. A limit is
only compared with, added, subtracted, sliced by, or given to `range`, `min` and their like. Such
code should be right with any other limit, too. A mask or a tag must keep its value, and so must a
number beyond which the code raises an error: the runs' valid input would become invalid. The code
may also divide by a limit, to count pages.

A number is followed through assignments, defaults and the arguments of the package's functions.
Equal numbers count as one, because the code may rely on their being equal.
"""

import ast
import operator
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass

LARGE = range(64, (1 << 31) - 1)
"""Smaller limits are reached by every run. Larger numbers are bounds of a type."""
SETTINGS = "Config"
"""The numbers of this class are not limits of the code: each run draws its own settings."""

_OPERATORS: dict[type, Callable[[int, int], int]] = {
    ast.Add: operator.add,
    ast.Sub: operator.sub,
    ast.Mult: operator.mul,
    ast.LShift: operator.lshift,
    ast.Pow: operator.pow,
}
_ORDERS = (ast.Lt, ast.LtE, ast.Gt, ast.GtE)
_BOUNDED = ("range", "min", "max", "islice", "batched", "deque")


@dataclass(frozen=True)
class LargeNumber:
    """A value that appears in the code, perhaps in several places."""

    value: int
    constants: tuple[str, ...]
    """The constants of modules and classes that hold it."""
    place: str
    """Its first occurrence."""
    is_limit: bool

    @property
    def name(self) -> str:
        """The name of its first constant, or else its digits."""
        return self.constants[0] if self.constants else str(self.value)


def value_of(node: ast.AST) -> int | None:
    """The value of an expression of integers, such as `1 << 12`; None for anything else."""
    if isinstance(node, ast.Constant):
        return node.value if type(node.value) is int else None
    if not isinstance(node, ast.BinOp) or type(node.op) not in _OPERATORS:
        return None
    left, right = value_of(node.left), value_of(node.right)
    if left is None or right is None:
        return None
    return _OPERATORS[type(node.op)](left, right)


def large_numbers(trees: Mapping[str, ast.Module]) -> list[LargeNumber]:
    """The large numbers in some files, by rising value. So a rename does not change their order."""
    source = _Source(trees)
    literals: dict[int, list[ast.expr]] = defaultdict(list)
    places: dict[int, str] = {}
    for file, tree in trees.items():
        for value, node in _literals(tree):
            literals[value].append(node)
            places.setdefault(value, f"{file}:{node.lineno}")
    found = []
    for value, nodes in sorted(literals.items()):
        # A page of 1024 entries may end 1023 entries later. Neither number can change alone.
        is_isolated = value - 1 not in literals and value + 1 not in literals
        is_limit = is_isolated and source.is_limit(nodes)
        constants = tuple(name for node in nodes for name in source.constants(node))
        found.append(LargeNumber(value, constants, places[value], is_limit))
    return found


def _literals(node: ast.AST) -> Iterator[tuple[int, ast.expr]]:
    value = value_of(node)
    if value is not None:
        if value in LARGE and isinstance(node, ast.expr):
            yield value, node
    elif not _holds_settings(node):
        for child in ast.iter_child_nodes(node):
            yield from _literals(child)


def _holds_settings(node: ast.AST) -> bool:
    """Whether it is the class of the settings, or the table of their values (`impl/options.py`)."""
    match node:
        case ast.ClassDef(name):
            return name == SETTINGS
        case ast.Assign([ast.Name(name)]):
            return name == "_OPTION_VALUES"
    return False


class _Source:
    """Follows values through the files of a package. Equal names count as the same variable."""

    def __init__(self, trees: Mapping[str, ast.Module]) -> None:
        self._nodes = [node for tree in trees.values() for node in ast.walk(tree)]
        self._parents: dict[ast.AST, ast.AST] = {}
        for node in self._nodes:
            self._parents |= dict.fromkeys(ast.iter_child_nodes(node), node)

    def constants(self, node: ast.expr) -> list[str]:
        """The constants of a module or a class to which an expression is assigned."""
        if self._function(node) is not None:
            return []
        return [_name(target) for target in _targets(self._parents[node])]

    def is_limit(self, nodes: list[ast.expr]) -> bool:
        """Whether a number is a bound in all these places. A mere divisor may be a unit."""
        seen: set[ast.expr] = set()
        if not all(self.is_bound(node, seen) for node in nodes):
            return False
        uses = [node for node in seen if self._holders(node) is None]
        return not uses or not all(map(self._is_divisor, uses))

    def _is_divisor(self, node: ast.expr) -> bool:
        match self._parents[node]:
            case ast.BinOp(op=ast.FloorDiv() | ast.Mod(), right=divisor):
                return divisor is node
            case ast.Call(func=ast.Name(id="divmod"), args=[_, divisor]):
                return divisor is node
        return False

    def is_bound(self, node: ast.expr, seen: set[ast.expr]) -> bool:
        """Whether the value of an expression only bounds a count or an index, wherever it goes."""
        if node in seen:
            return True
        seen.add(node)
        parent = self._parents[node]
        holders = self._holders(node)
        if holders is not None:
            return all(self.is_bound(use, seen) for use in holders)
        if self._function(node) is None:
            return False  # what is computed at the import would keep the large value
        if self._is_divisor(node):
            return not self._guards_error(parent)  # it counts the pages
        match parent:
            case ast.Compare():
                return _compares_sizes(parent) and not self._guards_error(parent)
            case ast.BinOp(op=ast.Add() | ast.Sub()) | ast.AugAssign(op=ast.Add() | ast.Sub()):
                return not self._guards_error(parent)
            case ast.BinOp(op=ast.Mult()) | ast.UnaryOp(op=ast.USub()) | ast.IfExp() | ast.BoolOp():
                return self.is_bound(parent, seen)
            case ast.keyword():
                call = self._parents[parent]
                return isinstance(call, ast.Call) and _name(call.func) in _BOUNDED
            case ast.Call():
                return _name(parent.func) in _BOUNDED
            case _:
                return isinstance(parent, ast.Slice | ast.FormattedValue)

    def _holders(self, node: ast.expr) -> list[ast.expr] | None:
        """Where a value is read again, if it is assigned or passed on; else None."""
        parent, function = self._parents[node], self._function(node)
        if targets := _targets(parent):
            if not all(map(_name, targets)):
                return None
            scopes = [function if isinstance(t, ast.Name) else None for t in targets]
            pairs = zip(targets, scopes, strict=True)
            return [use for target, scope in pairs for use in self._reads(_name(target), scope)]
        if isinstance(parent, ast.arguments):
            return self._reads(_parameter_with_default(parent, node), self._parents[parent])
        call = self._parents[parent] if isinstance(parent, ast.keyword) else parent
        if not isinstance(call, ast.Call) or function is None:
            return None
        callees = [f for f in self._nodes if isinstance(f, ast.FunctionDef)]
        callees = [f for f in callees if f.name == _name(call.func)]
        names = [self._parameter(f, call, node) for f in callees]
        if not callees or not all(names):
            return None
        return [use for f, name in zip(callees, names, strict=True) for use in self._reads(name, f)]

    def _parameter(self, callee: ast.FunctionDef, call: ast.Call, argument: ast.expr) -> str:
        """The parameter that gets an argument; empty if it has no name of its own."""
        names = [parameter.arg for parameter in (*callee.args.posonlyargs, *callee.args.args)]
        keyword = self._parents[argument]
        if isinstance(keyword, ast.keyword):
            names += [parameter.arg for parameter in callee.args.kwonlyargs]
            return keyword.arg if keyword.arg in names else ""
        is_method = isinstance(self._parents[callee], ast.ClassDef)
        if is_method and "staticmethod" not in map(_name, callee.decorator_list):
            names = names[1:]
        return dict(zip(call.args, names, strict=False)).get(argument, "")

    def _reads(self, name: str, scope: ast.AST | None) -> list[ast.expr]:
        """Where a name is read: in a function, or anywhere, also as an attribute or by an alias."""
        if scope is not None:
            local = [node for node in ast.walk(scope) if isinstance(node, ast.Name)]
            return [node for node in local if node.id == name and isinstance(node.ctx, ast.Load)]
        imports = [node for node in self._nodes if isinstance(node, ast.alias)]
        names = {name, *(alias.asname for alias in imports if alias.name == name)}
        named = [node for node in self._nodes if isinstance(node, ast.Name | ast.Attribute)]
        return [node for node in named if _name(node) in names and isinstance(node.ctx, ast.Load)]

    def _function(self, node: ast.AST) -> ast.FunctionDef | None:
        """The function whose body contains a node."""
        while (parent := self._parents.get(node)) is not None:
            if isinstance(parent, ast.FunctionDef) and node in parent.body:
                return parent
            node = parent
        return None

    def _guards_error(self, node: ast.AST) -> bool:
        """Whether an expression is part of a condition that decides about an error."""
        while not isinstance(node, ast.stmt):
            node = self._parents[node]
        if not isinstance(node, ast.If):
            return isinstance(node, ast.Assert)
        return any(isinstance(last, ast.Raise) for last in (*node.body[-1:], *node.orelse[-1:]))


def _name(node: ast.AST) -> str:
    """The name of a variable or an attribute; empty for another expression."""
    if isinstance(node, ast.Attribute):
        return node.attr
    return node.id if isinstance(node, ast.Name) else ""


def _targets(node: ast.AST) -> list[ast.expr]:
    if isinstance(node, ast.AnnAssign):
        return [node.target]
    return node.targets if isinstance(node, ast.Assign) else []


def _parameter_with_default(arguments: ast.arguments, default: ast.expr) -> str:
    positional = [*arguments.posonlyargs, *arguments.args]
    parameters = [*positional[len(positional) - len(arguments.defaults) :], *arguments.kwonlyargs]
    defaults = [*arguments.defaults, *arguments.kw_defaults]
    return parameters[defaults.index(default)].arg


def _compares_sizes(comparison: ast.Compare) -> bool:
    """Whether a comparison compares magnitudes. `==` may test a tag, unless it tests a length."""
    sides = [comparison.left, *comparison.comparators]
    has_length = any(isinstance(side, ast.Call) and _name(side.func) == "len" for side in sides)
    return has_length or all(isinstance(op, _ORDERS) for op in comparison.ops)
