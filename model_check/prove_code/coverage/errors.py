"""Finds the code that only raises an error, or only builds its message.

A defensive check such as `if index < 0: raise ValueError(describe(index))` never fires in a correct
node, so no path reaches the `raise` or `describe`. They may stay unreached only if they change
nothing. So most of this file decides from the source whether some code has an effect.

That analysis goes by names, without types. A call of an unknown name counts as an effect, unless it
constructs the error that is raised. The names in `_ONLY_READ` are assumed to mean Python's own
functions, or those that the package defines. `proofs/trusted-base.md` lists this as a known gap
for the getters that a user adds.
"""

import ast
import sys
from collections import OrderedDict, deque
from collections.abc import Collection, Iterator, Sequence
from functools import cached_property
from types import FunctionType, MappingProxyType

from ionian.model_check.prove_code.code.allowed_classes import factories_of, is_own, is_python
from ionian.model_check.prove_code.code.blocks import Definition, Mark
from ionian.model_check.prove_code.code.cached_properties import getter_of
from ionian.model_check.prove_code.code.strings import LOGGING
from ionian.model_check.prove_code.code.syntax import has
from ionian.model_check.prove_code.coverage.flows import final_uses
from ionian.model_check.prove_code.coverage.names import (
    CONSTRUCTORS,
    Names,
    is_a_property,
    module_of,
    name_in,
    path_of,
    within,
)

_ONLY_READ = {
    "abs", "all", "any", "bool", "countOf", "enumerate", "format", "frozenset", "getattr", "int",
    "isinstance", "len", "list", "map", "max", "min", "range", "repr", "set", "sorted", "str",
    "sum", "super", "tuple", "type", "zip",
    "bit_length", "get", "hex", "items", "join", "keys", "match", "partition", "values",
    "bisect_left", "bisect_right", "end", "split", "startswith",
    "bytes", "deque", "dict", "divmod", "filter", "float", "islice", "next", "reversed", "round",
    "_replace", "copy", "count", "difference", "index", "intersection", "issubset", "union",
    "getLogger", *LOGGING,
}  # fmt: skip
"""Python's functions and methods that change nothing."""
_FILLS = {"add", "append", "discard", "extend", "insert", "pop", "setdefault", "sort", "update"}
"""The methods that change only the container that they are called on."""
_CHANGES = {
    name
    for container in (list, set, OrderedDict, deque, bytearray)
    for name in dir(container)
    if callable(getattr(container, name))
    and not any(hasattr(frozen, name) for frozen in (tuple, frozenset, MappingProxyType, bytes))
} - {"fromkeys"} | {"subtract"}
"""The methods that only mutable containers have. The package may use these names, too."""
_CONTAINERS = ("collections.deque", "deque", "dict", "list", "set", "sorted")
_NEW_VALUES = (ast.Constant, ast.List, ast.Set, ast.Dict, ast.ListComp, ast.SetComp, ast.DictComp)
_JUMPS = (ast.Return, ast.Break, ast.Continue, ast.Yield)
_MARKS = {
    "abstractmethod", "cached_property", "classmethod", "final", "override", "property",
    "staticmethod",
}  # fmt: skip
"""The decorators that add no code to a call."""
_NEVER = "assert_never"


class Errors:
    """Reads effects off the source. A call has none if no function of that name has one."""

    def __init__(self, names: Names) -> None:
        self._names = names
        self._is_pure: dict[Definition, bool] = {}

    def found_in(self, function: Definition) -> Iterator[ast.AST]:
        """The parts of a function that only check, log, raise or describe an error."""
        if function in self._describers:
            yield function
        for node in within(function):
            is_logged = isinstance(node, ast.Call) and name_in(node.func) in LOGGING
            if (is_logged or self._is_a_check(node)) and self.has_no_effect(node):
                yield node
            for part in ("body", "orelse"):
                if isinstance(body := getattr(node, part, None), list):
                    yield from self._raising_end(body)

    @cached_property
    def _classes(self) -> set[type]:
        modules = filter(None, map(sys.modules.get, set(map(module_of, self._names.functions))))
        return {x for module in modules for x in vars(module).values() if isinstance(x, type)}

    @cached_property
    def _plain_classes(self) -> set[str]:
        """The classes whose constructors run no code of the package but their own."""
        others = {each.__name__ for each in self._classes if not _is_plain(each)}
        return {each.__name__ for each in self._classes} - others

    def _inherited_constructors(self, name: str) -> list[Definition]:
        bases = [base for cls in self._classes if cls.__name__ == name for base in cls.__mro__[1:]]
        named = [ast.Name(base.__name__, ast.Load()) for base in bases]
        return [each for base in named for each in self._names.definitions_of(base)]

    @cached_property
    def _describers(self) -> set[Definition]:
        """The functions that return a string on which only an error depends."""
        functions = self._names.functions
        trees = [each.tree for each in functions if isinstance(each.tree, ast.FunctionDef)]
        harmless = {node for each in functions for node in _only_for_errors(each.tree)}
        uses: dict[Definition, set[ast.AST]] = {}
        for tree in filter(self._only_returns_a_string, trees):
            named = self._names.references_to(tree)
            if is_a_property(tree):
                uses[tree] = set(named)
            elif not tree.name.endswith("__") or tree.name in ("__repr__", "__str__"):
                uses[tree] = final_uses(named, self._names, harmless)
        while True:
            allowed = harmless.union(within(*uses))
            kept = {tree: places for tree, places in uses.items() if places <= allowed}
            if len(kept) == len(uses):
                return set(kept)
            uses = kept

    def _only_returns_a_string(self, function: Definition) -> bool:
        returns = getattr(function, "returns", None)
        return returns is not None and name_in(returns) == "str" and self.changes_nothing(function)

    def _is_a_check(self, node: ast.AST) -> bool:
        """Whether a statement without effect can only raise an error, or pass."""
        if not isinstance(node, ast.If) or has((*_JUMPS, ast.NamedExpr), node):
            return isinstance(node, ast.Assert)
        branches = [[s for s in b if not isinstance(s, Mark)] for b in (node.body, node.orelse)]
        return all(self._raises(each[-1:]) or all(map(self._is_a_check, each)) for each in branches)

    def _raising_end(self, body: Sequence[ast.stmt]) -> Iterator[ast.stmt]:
        """The last statements of a body, if they change nothing and always end in an error."""
        if self._raises(body[-1:]):
            for statement in reversed(body):
                may_leave = has(_JUMPS, statement)
                if may_leave or not self.has_no_effect(statement):
                    return
                yield statement

    def _raises(self, last: Sequence[ast.stmt]) -> bool:
        match last:
            case [ast.Raise()]:
                return True
            case [ast.If(body=body, orelse=otherwise)]:
                return self._raises(body[-1:]) and self._raises(otherwise[-1:])
            case [ast.Expr(ast.Call(called))]:
                found = self._names.definitions_of(called)
                return all(map(_never_returns, found)) if found else name_in(called) == _NEVER
        return False

    def has_no_effect(
        self, part: ast.AST, is_constructor: bool = False, own: Collection[str] = ()
    ) -> bool:
        """Whether some code changes only local names, or the object that it constructs.

        It may also change the values of the `own` names, which nobody else holds.
        """
        nodes = list(within(part))
        raised = [node.exc for node in nodes if isinstance(node, ast.Raise)]
        for node in nodes:
            match node:
                case _ if is_constructor and self._builds_its_object(node):
                    continue
                case ast.AugAssign(ast.Name(name)) | ast.Subscript(ast.Name(name)) if name in own:
                    continue
                case ast.Call(ast.Attribute(ast.Name(name), how)) if name in own and how in _FILLS:
                    if not self._passes_no_effect(node):
                        return False
                case ast.Attribute() | ast.Subscript() if not isinstance(node.ctx, ast.Load):
                    return False
                case ast.Attribute(ast.Name(name), how) if name in own and how in _FILLS:
                    continue
                case ast.Attribute(_, name) if name in _CHANGES or not self._is_pure_read(node):
                    return False
                case ast.Attribute() if self._hands_out_an_effect(node):
                    return False
                case ast.FunctionDef(decorator_list=marks) if {*map(name_in, marks)} - _MARKS:
                    return False
                case ast.MatchClass() | ast.Call() if not self._are_pure_lookups(node):
                    return False
                case ast.AugAssign() | ast.Global() | ast.Nonlocal() | ast.With():
                    return False
                case ast.Call() if not self._is_pure_call(node, node in raised):
                    return False
        return True

    def _builds_its_object(self, node: ast.AST) -> bool:
        """Whether a node of a constructor only initializes `self`.

        The constructors of the bases are checked where the class is called.
        """
        match node:
            case ast.Attribute(ast.Name("self"), _, ast.Store()):
                return not self._names.definitions_of(node)  # a setter may do anything
            case ast.Call(ast.Attribute(ast.Call(ast.Name("super"), []), "__init__")):
                return True
            case ast.Call(ast.Attribute(_, "__init__"), [ast.Name("self"), *_]):
                return True
        return False

    def _hands_out_an_effect(self, attribute: ast.Attribute) -> bool:
        """Whether an attribute may be a method with an effect. Whoever gets it can call it."""
        names = self._names
        if names.assignments_to(attribute.attr) or names.declarers_of(attribute.attr):
            return False  # it is a field
        methods = filter(names.is_a_method, names.definitions_of(attribute))
        return not all(is_a_property(each) or self.changes_nothing(each) for each in methods)

    def _are_pure_lookups(self, node: ast.AST) -> bool:
        """Whether the properties that a pattern or a `getattr` may read have no effect."""
        match node:
            case ast.Call(ast.Name("getattr"), [_, ast.Constant(str(name)), *_]):
                names = [name]
                if self._hands_out_an_effect(ast.Attribute(node, name, ast.Load())):
                    return False
            case ast.Call(ast.Name("getattr")):
                names = [path_of(each)[-1] for each in self._names.functions]
            case _:
                names = getattr(node, "kwd_attrs", [])
        reads = [ast.Attribute(ast.Constant(None), name, ast.Load()) for name in names]
        return all(map(self._is_pure_read, reads))

    def _is_pure_read(self, attribute: ast.Attribute) -> bool:
        getters = filter(is_a_property, self._names.definitions_of(attribute))
        return all(map(self.changes_nothing, [*getters, *self.run_by(attribute.attr)]))

    def run_by(self, name: str) -> list[Definition]:
        """What Python runs for a property or an operator, however its class has defined it."""
        members = [vars(cls).get(name) for cls in self._classes]
        called = [*map(getter_of, members)]
        called += members if name.endswith("__") and name not in (*CONSTRUCTORS, "__call__") else []
        full = {f"{f.__module__}:{f.__qualname__}" for f in called if type(f) is FunctionType}
        found = [each for each in self._names.functions if full and each.name.rstrip("'") in full]
        return [each.tree for each in found if not path_of(each)[-1].endswith("=")]

    def _is_pure_call(self, call: ast.Call, is_raised: bool) -> bool:
        name = name_in(call.func)
        definitions = self._names.definitions_of(call.func)
        is_an_error = is_raised and name.lstrip("_")[:1].isupper()
        is_known = name in (*_ONLY_READ, _NEVER, *self._plain_classes)
        if not (definitions or is_known or is_an_error) or self._names.may_be_an_alias(call.func):
            return False
        definitions += self._inherited_constructors(name)
        return self._passes_no_effect(call) and all(map(self.changes_nothing, definitions))

    def _passes_no_effect(self, call: ast.Call) -> bool:
        """Whether the functions that a call passes on, such as a `key`, have no effect.

        The body of a lambda is checked where it is written.
        """
        passed = [each.value for each in call.keywords if each.arg == "key"]
        passed += call.args[:1] if name_in(call.func) in ("map", "filter") else []
        named = [each for each in passed if not isinstance(each, ast.Lambda)]
        return all(self._is_pure_call(ast.Call(each, [], []), False) for each in named)

    def changes_nothing(self, function: Definition) -> bool:
        """Whether a whole function has no effect."""
        if function not in self._is_pure:
            earlier = set(self._is_pure)
            self._is_pure[function] = True  # for a recursive call
            is_constructor = getattr(function, "name", "") == "__init__"
            if not self.has_no_effect(function, is_constructor, _own_names(function)):
                # What has passed meanwhile may have relied on this function.
                kept = {f: pure for f, pure in self._is_pure.items() if f in earlier or not pure}
                self._is_pure = kept | {function: False}
        return self._is_pure[function]


def _own_names(function: Definition) -> set[str]:
    """The local names that only ever get a constant or a new container."""
    body = function.body if isinstance(function.body, list) else []
    targets: set[ast.AST] = set()
    for node in within(*body, enters_functions=False):
        match node:
            case ast.Assign([target], value) | ast.AnnAssign(target, _, value):
                is_a_copy = isinstance(value, ast.Call) and ast.unparse(value.func) in _CONTAINERS
                if is_a_copy or isinstance(value, _NEW_VALUES):
                    targets.add(target)
            case ast.AugAssign(target):
                targets.add(target)
    others = {_name_bound_by(node) for node in within(function) if node not in targets}
    return {each.id for each in targets if isinstance(each, ast.Name)} - others


def _name_bound_by(node: ast.AST) -> str | None:
    if isinstance(node, ast.Name):
        return None if isinstance(node.ctx, ast.Load) else node.id
    if isinstance(node, ast.arg):
        return node.arg
    return getattr(node, "asname", None) or getattr(node, "name", getattr(node, "rest", None))


def _only_for_errors(function: Definition) -> set[ast.AST]:
    """The nodes whose values only say whether there is an error, or go into a message."""
    nodes = list(within(function))
    for_errors: set[ast.AST] = set()
    for node in nodes:
        match node:
            case ast.Raise() | ast.Assert():
                for_errors.update(within(node))
            case ast.Call(called) if name_in(called) in (*LOGGING, "__init__"):
                for_errors.update(within(node))
            case ast.If(test, [*_, ast.Raise()]):
                for_errors.update(within(test))
    assignments = [node for node in nodes if isinstance(node, ast.Assign | ast.AnnAssign)]
    for each in sorted(assignments, key=lambda each: -each.lineno):
        match each:
            case ast.Assign([ast.Name(name)]) | ast.AnnAssign(ast.Name(name)):
                if for_errors.issuperset(node for node in nodes if name_in(node) == name):
                    for_errors.update(within(each))
    for named in [node for node in nodes if isinstance(node, ast.NamedExpr)]:
        if not for_errors.issuperset(node for node in nodes if name_in(node) == named.target.id):
            for_errors -= set(within(named))
    return for_errors


def _is_plain(cls: type) -> bool:
    inherited = [vars(base).get(name) for base in cls.__mro__[1:] for name in CONSTRUCTORS]
    return not is_python(cls.__module__) and not any(map(is_own, [*inherited, *factories_of(cls)]))


def _never_returns(function: Definition) -> bool:
    ends_so = isinstance(function, ast.FunctionDef) and isinstance(function.body[-1], ast.Raise)
    return ends_so and not has((ast.Return, ast.Yield), function)
