"""An index of where the code defines and uses each name, for the other files of this package.

They ask questions such as "who calls this function?" and "what may `x.reset()` run?". The syntax
has no types, so the answers go by names, and err towards too many: `x.reset` may mean each function
called `reset`. `may_be_an_alias` tells when even that is too few, because the name may be a
variable that holds any function.

In the index, `x` is a read of that name, and `x=` an assignment to it. A `Marked` is the syntax
tree of one function, with a name of the form `module:Class.method`.
"""

import ast
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property
from pathlib import Path

from ionian.model_check.prove_code.code.blocks import Definition, Marked, mark_of
from ionian.model_check.prove_code.code.syntax import assigned, has

CONSTRUCTORS = ("__init__", "__post_init__", "__new__")
_DATA = {
    "bool", "bytes", "deque", "dict", "float", "frozenset", "int", "len", "list", "set", "sorted",
    "str", "tuple",
}  # fmt: skip
_COMPUTED = (
    ast.AugAssign, ast.BinOp, ast.Dict, ast.DictComp, ast.List, ast.ListComp, ast.Set, ast.SetComp,
    ast.UnaryOp,
)  # fmt: skip


def name_in(node: ast.AST) -> str:
    """`x` for `x` and `a.x`; `x=` if it is assigned. Empty for any other node."""
    if not isinstance(node, ast.Name | ast.Attribute):
        return ""
    name = node.id if isinstance(node, ast.Name) else node.attr
    return name if isinstance(node.ctx, ast.Load) else f"{name}="


def _indirect_name_in(node: ast.AST) -> str:
    match node:
        case ast.alias(name, str()):
            return name
        case ast.Call(ast.Name("getattr"), [_, ast.Constant(str(name)), *_]):
            return name
    return ""


def is_a_property(function: Definition) -> bool:
    """Whether reading its name calls it."""
    decorators = map(name_in, getattr(function, "decorator_list", ()))
    return not {"property", "cached_property"}.isdisjoint(decorators)


def module_of(function: Marked) -> str:
    """The full name of its module."""
    return function.name.partition(":")[0]


def path_of(function: Marked) -> list[str]:
    """Its class, if it has one, and its name. That of a setter ends in `=`."""
    is_setter = "setter" in map(name_in, getattr(function.tree, "decorator_list", ()))
    return (function.name.partition(":")[2].rstrip("'") + "=" * is_setter).split(".")


def within(*nodes: ast.AST, enters_functions: bool = True) -> Iterator[ast.AST]:
    """These nodes, and all their parts and marks, without annotations."""
    waiting = list(nodes)
    while waiting:
        node = waiting.pop()
        yield node
        skipped = [getattr(node, part, None) for part in ("annotation", "returns")]
        if isinstance(node, Definition) and not enters_functions:
            skipped += node.body if isinstance(node.body, list) else [node.body]
        parts = [*ast.iter_child_nodes(node), mark_of(node)]
        waiting += [part for part in parts if part is not None and part not in skipped]


def _parameters_of(function: ast.AST) -> set[str | None]:
    """The parameters of a function, and the names that its patterns capture."""
    parameters = {node.arg for node in within(function) if isinstance(node, ast.arg)}
    return parameters | {node.name for node in within(function) if isinstance(node, ast.MatchAs)}


def _is_data(node: ast.AST | None, parameters: Sequence[ast.arg]) -> bool:
    """Whether an assignment, its value or its annotation shows that it stores no function."""
    match node:
        case ast.Assign(value=ast.Constant(None)):
            return False  # a callback often begins so
        case ast.Assign(value=part) | ast.AnnAssign(annotation=part):
            return _is_data(part, parameters)
        case ast.BinOp(left, ast.BitOr(), right):
            return _is_data(left, parameters) and _is_data(right, parameters)
        case ast.Call(ast.Name(name)) | ast.Subscript(ast.Name(name)):
            return name in _DATA
        case ast.Name(name):
            declared = [each.annotation for each in parameters if each.arg == name]
            return name in _DATA or any(_is_data(each, ()) for each in declared)
        case ast.Constant(value):
            return not isinstance(value, str) or not value  # it may be a quoted annotation
    return isinstance(node, _COMPUTED)


class Names:
    """The names in some functions, and of the modules that define them."""

    def __init__(self, functions: Sequence[Marked]) -> None:
        self.functions = functions
        self.at_import: list[ast.AST] = []
        """The nodes outside of all functions."""
        self.parents: dict[ast.AST, ast.AST] = {}
        self.calls: list[ast.Call] = []
        self._imported: set[str] = set()
        self._renamed: set[str | None] = set()
        self._definitions: dict[str, list[Marked]] = defaultdict(list)
        self._uses: dict[str, list[ast.AST]] = defaultdict(list)
        self._modules: dict[ast.AST, str] = {}
        self._by_name = {function.name: function for function in functions}
        self._in_classes = {each.tree for each in functions if len(path_of(each)) > 1}
        for function in functions:
            *owner, name = path_of(function)
            is_constructor = owner and name in CONSTRUCTORS
            self._definitions[owner[-1] if is_constructor else name].append(function)
            self._note(within(function.tree), module_of(function))
        for file, module in {function.file: module_of(function) for function in functions}.items():
            nodes = list(within(ast.parse(Path(file).read_bytes()), enters_functions=False))
            self.at_import += nodes
            self._note(nodes, module)

    def _note(self, nodes: Iterable[ast.AST], module: str) -> None:
        for node in nodes:
            self.parents |= dict.fromkeys(ast.iter_child_nodes(node), node)
            if isinstance(node, ast.Call):
                self.calls.append(node)
            if isinstance(node, ast.alias):
                self._imported.add(node.asname or node.name.rpartition(".")[2])
                self._renamed.add(node.asname if node.asname != node.name else None)
            if name := name_in(node) or _indirect_name_in(node):
                self._uses[name].append(node)
            if isinstance(node, ast.Name):
                self._modules[node] = module

    def scope_of(self, node: ast.AST) -> ast.AST:
        """The innermost function, class or module around a node."""
        while not isinstance(node, Definition | ast.ClassDef | ast.Module):
            node = self.parents[node]
        return node

    def is_called(self, node: ast.AST) -> bool:
        """Whether an expression is the callee of a call."""
        return getattr(self.parents.get(node), "func", None) is node

    def references_to(self, function: ast.FunctionDef) -> list[ast.AST]:
        """The uses of its name. Fields and local variables cannot mean a function of a module."""
        uses = self._uses[function.name]
        if all(each.tree is not function or len(path_of(each)) > 1 for each in self.functions):
            return uses
        return [node for node in uses if self._may_mean(function, node)]

    def _may_mean(self, function: Definition, node: ast.AST) -> bool:
        if isinstance(node, ast.Attribute):
            return self.is_called(node) or name_in(node.value) in self._imported
        scope = self.scope_of(node)
        if isinstance(node, ast.Name) and isinstance(scope, Definition):
            variables = [each.arg for each in (*scope.args.args, *scope.args.kwonlyargs)]
            variables += assigned(*scope.body) if isinstance(scope.body, list) else []
            if node.id in variables:
                return node in within(scope.args)
        own = self._in_its_own_module(node)
        return own is None or own.tree is function

    def reads_of(self, variable: ast.Name) -> list[ast.AST]:
        """The nodes that may read what is assigned to a variable."""
        scope = self.scope_of(variable)
        if isinstance(scope, Definition) and not has((ast.Global, ast.Nonlocal), scope):
            return [node for node in within(scope) if name_in(node) == variable.id]
        return self._uses[variable.id]

    def declarers_of(self, field: str) -> list[str]:
        """The classes whose bodies declare a field. An empty string means a module."""
        scopes = [self.scope_of(n) for n in self._uses[f"{field}="] if isinstance(n, ast.Name)]
        return [getattr(each, "name", "") for each in scopes if not isinstance(each, Definition)]

    def _in_its_own_module(self, node: ast.AST) -> Marked | None:
        return self._by_name.get(f"{self._modules.get(node)}:{name_in(node)}")

    def definitions_of(self, node: ast.AST) -> list[Definition]:
        """The functions that a name may mean. That of a class means its constructors."""
        own = self._in_its_own_module(node)
        return [each.tree for each in ([own] if own else self._definitions[name_in(node)])]

    def may_be_an_alias(self, callee: ast.AST) -> bool:
        """Whether a called name may be a variable, a field or a property, and so any function."""
        name = name_in(callee)
        stores = self._uses[f"{name}="]
        if not isinstance(callee, ast.Name):
            return self._may_hold_a_function(callee, [x for x in stores if not self._is_local(x)])
        scopes = self._scopes_around(callee)
        if name in self._renamed or any(name in _parameters_of(each) for each in scopes):
            return True
        variables = [each for each in stores if isinstance(each, ast.Name)]
        seen = [x for x in variables if self.scope_of(x) in scopes or self._is_global(x)]
        return not all(map(self._gets_data, seen))

    def _may_hold_a_function(self, field: ast.AST, stores: Sequence[ast.AST]) -> bool:
        """`last_index` is a method of one class, and a number in another one.

        So a field counts as data if some line shows that, and none gives it a function.
        """
        properties = filter(is_a_property, self.definitions_of(field))
        if not all(self._declares_data(getattr(each, "returns", None)) for each in properties):
            return True
        lines = [self.parents[each] for each in stores]
        declared = [each.annotation for each in lines if isinstance(each, ast.AnnAssign)]
        values = [each.value for each in lines if isinstance(each, ast.Assign)]
        if not all(map(self._declares_data, declared)) or any(map(self._is_a_function, values)):
            return True
        if any(map(self._is_an_open_parameter, values)):
            return True
        return bool(stores) and not (declared or any(map(self._gets_data, stores)))

    def _is_an_open_parameter(self, value: ast.AST) -> bool:
        """Whether a value is a parameter whose annotation does not rule out a function.

        A number of the same name in another class says nothing about this value.
        """
        scope = self.scope_of(value)
        if not (isinstance(value, ast.Name) and isinstance(scope, Definition)):
            return False
        own = [n for n in within(scope.args) if isinstance(n, ast.arg) and n.arg == value.id]
        return not all(self._declares_data(each.annotation) for each in own)

    def _declares_data(self, annotation: ast.AST | None) -> bool:
        if isinstance(annotation, ast.BinOp):
            return self._declares_data(annotation.left) and self._declares_data(annotation.right)
        is_a_class = isinstance(annotation, ast.Name) and annotation.id in self._classes
        return is_a_class or _is_data(annotation, ())

    @cached_property
    def _classes(self) -> set[str]:
        """The names of the package's classes that define no `__call__`."""
        classes = {each.name for each in self.at_import if isinstance(each, ast.ClassDef)}
        return classes - {path_of(each)[0] for each in self._definitions["__call__"]}

    def _is_a_function(self, value: ast.AST) -> bool:
        is_named = bool(self.definitions_of(value)) and not self._uses[f"{name_in(value)}="]
        return is_named or isinstance(value, ast.Lambda)

    def _gets_data(self, target: ast.AST) -> bool:
        scope = self.scope_of(target)
        parameters = scope.args.args if isinstance(scope, Definition) else []
        return _is_data(self.parents[target], parameters)

    def _scopes_around(self, node: ast.AST) -> list[ast.AST]:
        found: list[ast.AST] = []
        while node in self.parents:
            node = self.parents[node]
            if isinstance(node, Definition):
                found.append(node)
        return found

    def _is_global(self, variable: ast.AST) -> bool:
        return isinstance(self.scope_of(variable), ast.Module)

    def _is_local(self, target: ast.AST) -> bool:
        return isinstance(target, ast.Name) and isinstance(self.scope_of(target), Definition)

    def is_a_method(self, function: Definition) -> bool:
        """Whether a call passes its first argument implicitly."""
        is_static = "staticmethod" in map(name_in, getattr(function, "decorator_list", ()))
        return function in self._in_classes and not is_static

    def uses_of(self, name: str, function: Marked) -> list[ast.AST]:
        """The nodes with a name that may lead to a function, except for those within it."""
        inner = set(within(function.tree))
        found = [node for node in self._uses[name] if node not in inner]
        return [node for node in found if (self._in_its_own_module(node) or function) is function]

    def assignments_to(self, field: str) -> list[ast.AST]:
        """The targets with this name."""
        return [node for node in self._uses[f"{field}="] if isinstance(node, ast.Attribute)]
