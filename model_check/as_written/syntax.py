"""Compiles the text of a function again, so that it runs on plain values.

Every statement, call and operator stays where it is. Hooks are only put around expressions, for
the rules in `__init__.py` that no class can implement: Python lets none replace `{a, b}`, see an
annotation, or know whether the result of a call is used.
"""

import ast
import enum
from collections.abc import Callable
from types import CodeType
from typing import Any

from ionian.language.introspection.functions import Definition
from ionian.language.introspection.inline_names import means_inline, second_name
from ionian.model_check.as_written.frames import attribute_to_change, entry_to_change
from ionian.model_check.as_written.values import PlainMap, PlainSeq, PlainSet, thawed

_CHANGING = ("add", "discard", "remove", "update", "clear", "append", "extend", "send")
_TAKING = ("pop", "receive")
_IN_EXPRESSION = {"append": "appended", "extend": "extended"}
_OF_SEQUENCE = ("head", "tail", "last", "after", "indices", "part", "window", "splice")


class Hook(enum.StrEnum):
    """The global names of the hooks. No spec can write a name with a space."""

    SET = "new set"
    MAP = "new map"
    MEMBER = "member of sequence"
    INLINE = "inline method"
    NAME = "name to change"
    ATTRIBUTE = "attribute to change"
    ENTRY = "entry to change"
    DECLARED = "declared type"
    AGAIN = "declared above"
    RETURNED = "returned value"
    COUNT = "count iteration"


def _member(owner: object, name: str) -> object:
    if isinstance(owner, list | tuple):
        owner = PlainSeq(list(owner))
    return getattr(owner, _IN_EXPRESSION.get(name, name) if isinstance(owner, PlainSeq) else name)


def _inline(owner: object, name: str) -> object:
    return getattr(owner, second_name(name), None) or _member(owner, name)


HOOKS: dict[str, Callable[..., object]] = {
    Hook.SET: PlainSet,
    Hook.MAP: PlainMap,
    Hook.MEMBER: _member,
    Hook.INLINE: _inline,
    Hook.NAME: thawed,
    Hook.ATTRIBUTE: attribute_to_change,
    Hook.ENTRY: entry_to_change,
}
"""The hooks that are the same for all functions. `program.py` has the others."""


def compiled(definition: Definition, owner: type) -> CodeType:
    """The code of a function's text, with hooks. `owner` decides which helpers are `@inline`."""
    written = definition.code
    first = written.co_firstlineno
    text = "\n".join(definition.text.split("\n")[first - 1 : definition.tree.end_lineno])
    if text[0] in " \t":
        # The class gives `super()` and private names their meaning.
        around = written.co_qualname.rpartition(".")[0].rpartition(".")[2]
        text = (f"class {around}:\n" if around.isidentifier() else "if True:\n") + text
        first -= 1
    module = ast.parse("\n" * (first - 1) + text)
    function = next(node for node in ast.walk(module) if isinstance(node, ast.FunctionDef))
    function.name = "__written__"
    _Hooking(function, owner).visit(function)
    found = [compile(ast.fix_missing_locations(module), written.co_filename, "exec")]
    for code in found:
        found += [part for part in code.co_consts if isinstance(part, CodeType)]
    return next(code for code in found if code.co_name == function.name)


def _hook(hook: Hook, at: ast.AST, *arguments: ast.expr | str) -> ast.expr:
    given = [ast.Constant(each) if isinstance(each, str) else each for each in arguments]
    return ast.copy_location(ast.Call(ast.Name(hook.value, ast.Load()), given, []), at)


def _conversion(
    name: str, annotation: ast.expr, at: ast.AST, hook: Hook = Hook.DECLARED
) -> ast.stmt:
    value = _hook(hook, at, ast.unparse(annotation), ast.Name(name, ast.Load()))
    return ast.copy_location(ast.Assign([ast.Name(name, ast.Store())], value), at)


def _assigned(*nodes: ast.AST) -> set[str]:
    found = set()
    for part in (part for node in nodes for part in ast.walk(node)):
        match part:
            case ast.Name(name, ast.Store()) | ast.MatchAs(name=str(name)):
                found.add(name)
    return found


class _Hooking(ast.NodeTransformer):
    def __init__(self, function: ast.FunctionDef, owner: type) -> None:
        self.owner = owner
        self.locals = _assigned(function)
        self.annotations: dict[str, ast.expr] = {}
        """The last annotation of each local name so far."""
        self.result = "None"
        """The annotation of the result of the function around the current node."""

    def visit(self, node: ast.AST) -> Any:
        match node:
            case ast.FunctionDef():
                return self._function(node)
            case ast.pattern():
                return node  # it cannot hold a call
            case ast.Call(ast.Attribute(owner, name)) if self._is_inline(name):
                return self._call(node, _hook(Hook.INLINE, node, self.visit(owner), name))
            case ast.Expr(ast.Call(ast.Attribute() as method) as call) if self._changes(method):
                method.value = self._to_change(method.value)
                self._call(call, method)
                return node
            case ast.Call(ast.Attribute(ast.Attribute() | ast.Subscript(), name) as method) if (
                name in _TAKING
            ):
                method.value = self._to_change(method.value)
                return self._call(node, method)
            case ast.Subscript(owner, key, ast.Store() | ast.Del()):
                node.value, node.slice = self._to_change(owner), self.visit(key)
                return node
        return self._around(self.generic_visit(node))

    def _around(self, node: ast.AST) -> ast.AST | list[ast.stmt]:
        """A node whose parts have their hooks, with its own."""
        match node:
            case ast.Set(members):
                return _hook(Hook.SET, node, ast.List(members, ast.Load()))
            case ast.SetComp(member, loops):
                return _hook(Hook.SET, node, ast.ListComp(member, loops))
            case ast.Dict() | ast.DictComp():
                return _hook(Hook.MAP, node, node)
            case ast.Attribute(owner, name, ast.Load()) if name in (*_OF_SEQUENCE, *_IN_EXPRESSION):
                return _hook(Hook.MEMBER, node, owner, name)
            case ast.comprehension():
                node.ifs.insert(0, _hook(Hook.COUNT, node.target))
            case ast.For():
                node.body.insert(0, ast.Expr(_hook(Hook.COUNT, node.target)))
            case ast.Return(ast.expr() as value):
                result = _hook(Hook.DECLARED, node, self.result, value)
                node.value = _hook(Hook.RETURNED, node, result)
            case ast.Assign(targets):
                names = sorted(_assigned(*targets) & self.annotations.keys())
                again = (_conversion(n, self.annotations[n], node, Hook.AGAIN) for n in names)
                return [node, *again]
            case ast.AnnAssign(ast.Name(name), annotation, ast.expr()):
                self.annotations[name] = annotation
                return [node, _conversion(name, annotation, node)]
        return node

    def _function(self, node: ast.FunctionDef) -> ast.FunctionDef:
        outer, self.result = self.result, ast.unparse(node.returns) if node.returns else "None"
        self.generic_visit(node)
        self.result = outer
        parameters = node.args.args
        node.body[:0] = [_conversion(p.arg, p.annotation, p) for p in parameters if p.annotation]
        return node

    def _call(self, call: ast.Call, function: ast.expr) -> ast.Call:
        call.func = function
        call.args = [self.visit(argument) for argument in call.args]
        call.keywords = [self.visit(keyword) for keyword in call.keywords]
        return call

    def _is_inline(self, name: str) -> bool:
        return hasattr(self.owner, second_name(name)) and means_inline(self.owner.__mro__, name)

    def _changes(self, method: ast.Attribute) -> bool:
        """Whether a method that is called on a line of its own changes a collection."""
        owner = method.value
        is_local = isinstance(owner, ast.Name) and owner.id in self.locals
        is_held = is_local or isinstance(owner, ast.Attribute | ast.Subscript)
        return is_held and method.attr in (*_CHANGING, *_TAKING)

    def _to_change(self, node: ast.expr) -> Any:
        match node:
            case ast.Name(name) if name in self.locals:
                return ast.NamedExpr(ast.Name(name, ast.Store()), _hook(Hook.NAME, node, node))
            case ast.Attribute(owner, name):
                return _hook(Hook.ATTRIBUTE, node, self.visit(owner), self._private(name))
            case ast.Subscript(owner, key):
                return _hook(Hook.ENTRY, node, self._to_change(owner), self.visit(key))
        return self.visit(node)

    def _private(self, name: str) -> str:
        """Python renames `self.__x`, but not the string that replaces it here."""
        is_private = name.startswith("__") and not name.endswith("__")
        return f"_{self.owner.__name__.lstrip('_')}{name}" if is_private else name
