"""Finds the text of a function by its code, whatever name the function goes by."""

import ast
import builtins
import functools
from collections.abc import Iterator
from dataclasses import dataclass, field
from types import CodeType, FunctionType
from typing import Any, TypeAliasType, assert_never

from ionian.language.errors import SpecError
from ionian.language.introspection.bytecode import restore_plain_asserts
from ionian.language.introspection.inline_names import second_name
from ionian.language.introspection.marks import Mark
from ionian.language.ir import Place
from ionian.language.rewriting.conversions import converted, written_code
from ionian.language.rewriting.desugaring import stored_names
from ionian.language.rewriting.matches import names_to_look_up
from ionian.language.rewriting.name_usage import bound_in
from ionian.language.rewriting.origins import copy_node
from ionian.language.rewriting.patterns import Unsupported
from ionian.language.rewriting.statements import simplified
from ionian.language.rewriting.templates import names_in
from ionian.language.source import Source, first_line, read_text, tree_of_text

ABSENT = object()
"""The value of a name that a module or class does not have."""


@dataclass(eq=False)
class Definition:
    """A function as the parser reads it.

    The name in `tree` is the one that the spec calls it by.
    """

    function: FunctionType
    code: CodeType
    source: Source
    tree: ast.FunctionDef
    text: str
    """The whole file."""
    seen: dict[str, object] = field(default_factory=dict)
    """The value of each name of the module that the body uses."""
    owner: type | None = None
    mark: Mark | None = None
    above: Definition | None = None
    """The method that this one extends or replaces."""
    may_replace: bool = False
    is_rewritten: bool = False
    """Whether `tree` has simpler statements than the text (`rewriting/statements.py`)."""
    refusal: SpecError | None = None
    """Why the parser cannot read the body. That is no error in a `@column`."""

    @property
    def kind(self) -> str:
        """The name of the decorator, `init`, or nothing for a helper."""
        if self.mark:
            return self.mark.kind
        return "init" if self.tree.name == "init" else ""

    @property
    def called_as(self) -> str:
        """The name by which CPython calls the method."""
        return second_name(self.tree.name) if self.kind == "inline" else self.tree.name

    @property
    def has_result(self) -> bool:
        """Whether the function is declared to return a value."""
        return self.tree.returns is not None and ast.unparse(self.tree.returns) != "None"

    @property
    def decorators(self) -> list[ast.expr]:
        """The decorators in the text, without `@override`."""
        return self.source.decorators_of(self.tree)

    @property
    def place(self) -> Place:
        """The location of the `def`."""
        return self.source.place(self.tree)

    def chain(self) -> Iterator[Definition]:
        """This method, and those above it."""
        yield self
        if self.above:
            yield from self.above.chain()

    def compiled(self, tree: ast.FunctionDef, owner: type) -> FunctionType:
        """Compile a changed copy of the tree as a method of a class. This uses the copy up."""
        tree = converted(tree, self.source.edits)
        tree.decorator_list, tree.returns = [], None
        for argument in tree.args.args:
            argument.annotation = None
        for node in ast.walk(tree):
            match node:
                case ast.Call(func=ast.Name(id="super"), args=[ast.Name() as written, _]):
                    written.id = "__class__"
        # `super()` needs `__class__` around the method. The method's name must hide no global one.
        name, tree.name = tree.name, "__method__"
        whole = ast.parse("def make(__class__):\n    return __method__")
        assert isinstance(whole.body[0], ast.FunctionDef)
        whole.body[0].body.insert(0, tree)
        made: dict[str, Any] = {}
        exec(
            compile(ast.fix_missing_locations(whole), self.source.file, "exec"),
            self.source.names,
            made,
        )
        method: FunctionType = made["make"](owner)
        method.__name__ = name
        return method


def unwrapped(member: object) -> object:
    """The function within a `@property` or a `@staticmethod`.

    Any other member is returned unchanged.
    """
    if type(member) is property:
        return member.fget
    return member.__func__ if type(member) is staticmethod else member


def name_after_super(node: ast.AST) -> str:
    """The name in a call `super().name(...)`. Empty for any other node."""
    match node:
        case ast.Call(func=ast.Attribute(value=ast.Call(func=ast.Name(id="super")), attr=name)):
            return name
    return ""


def read_function(function: FunctionType, name: str) -> Definition:
    """The definition of a function. Raises SpecError if it has none that the parser can read."""
    code, place = written_code(function), place_of(function)
    if code.co_name == "<lambda>":
        raise place.error(f"`{name}` is a lambda, which has no types; write it with `def`")
    if set(code.co_freevars) - {"__class__"}:
        raise place.error(
            f"`{name}` runs `{code.co_name}`, which uses names of the function around it; "
            "remove the decorator, or move the function to the top level of the file"
        )
    text = _text_of(function)
    if not text:
        raise SpecError(f"`{name}` has no source file; write it in a file, without `exec`")
    written = find_tree(code, text)
    if written is None:
        raise place.error(
            f"`{name}` runs code that is not a plain `def` at this line; "
            "write one, or import the file again if it has changed"
        )
    restore_plain_asserts(function, text)
    code, tree = written_code(function), copy_node(written)
    names = function.__globals__
    module = Source(code.co_filename, names)
    module.resolve_lazy_imports(written)
    tree.name = name
    refusal = None
    try:
        tree.body = simplified(written, _values_for_rewrites(written, module))
        _refuse_aliases_as_values(written, code, names)
    except Unsupported as error:
        problem = f"`{ast.unparse(error.node)}` {error.problem}; {error.instead}"
        refusal = module.place(error.node).error(problem)
    # The variable of a loop stays local, even if a comprehension has replaced that loop.
    used, assigned = _names_in(tuple(dict.fromkeys([*written.body, *tree.body])))
    seen = {used_name: names.get(used_name, ABSENT) for used_name in used & names_of(code)}
    source, differs = Source(code.co_filename, names, assigned), tree.body != written.body
    return Definition(
        function, code, source, tree, text, seen, is_rewritten=differs, refusal=refusal
    )


def _values_for_rewrites(tree: ast.FunctionDef, module: Source) -> tuple[tuple[str, object], ...]:
    """The classes of patterns, and the spellings of `assert_never`. Any other name is None."""
    found = []
    for text, node in _names_to_look_up(tree):
        value = module.value_of(node) if node else None
        if value is None and node:
            value = vars(builtins).get(text)
        found.append((text, value if isinstance(value, type) or value is assert_never else None))
    return tuple(found)


@functools.lru_cache(maxsize=1024)
def _names_to_look_up(tree: ast.FunctionDef) -> tuple[tuple[str, ast.expr | None], ...]:
    """The text of each name, and its node unless the function hides it."""
    nodes = list(names_to_look_up(tree))
    own = bound_in(tree) if nodes else set()
    return tuple((ast.unparse(node), None if own & names_in(node) else node) for node in nodes)


def _refuse_aliases_as_values(tree: ast.FunctionDef, code: CodeType, names: dict[str, Any]) -> None:
    """Python cannot call the name of a `type` statement, or iterate over it."""
    aliases = {name for name in names_of(code) if isinstance(names.get(name), TypeAliasType)}
    waiting: list[ast.AST] = list(tree.body) if aliases else []
    while waiting:
        node = waiting.pop()
        if isinstance(node, ast.Name) and node.id in aliases - bound_in(tree):
            instead = "use it only in annotations, and write the type itself here"
            raise Unsupported(node, "is a type alias", instead)
        annotations = getattr(node, "annotation", None), getattr(node, "returns", None)
        waiting += [part for part in ast.iter_child_nodes(node) if part not in annotations]


def place_of(function: FunctionType) -> Place:
    """Where the code of a function begins."""
    return Place(function.__code__.co_filename, function.__code__.co_firstlineno, 1)


def find_tree(code: CodeType, text: str) -> ast.FunctionDef | None:
    """The `def` in a file from which some code was compiled."""
    return _by_line(tree_of_text(code.co_filename, text)).get(code.co_firstlineno)


def names_of(code: CodeType) -> set[str]:
    """The global names and the attributes that some code uses."""
    inner = (names_of(part) for part in code.co_consts if isinstance(part, CodeType))
    return set(code.co_names).union(*inner)


def _text_of(function: FunctionType) -> str:
    """The function's file as it was at the first reading. It may be edited or deleted later."""
    texts: dict[str, str] = vars(function).setdefault("__texts__", {})
    file = function.__code__.co_filename
    if file not in texts:
        texts[file] = read_text(file)
    return texts[file]


@functools.lru_cache(maxsize=64)
def _by_line(module: ast.Module) -> dict[int, ast.FunctionDef]:
    found = {}
    waiting: list[ast.AST] = [module]
    while waiting:
        node = waiting.pop()
        if isinstance(node, ast.FunctionDef):
            found[first_line(node)] = node
        waiting += [part for part in ast.iter_child_nodes(node) if not isinstance(part, ast.expr)]
    return found


@functools.lru_cache(maxsize=1024)
def _names_in(body: tuple[ast.stmt, ...]) -> tuple[frozenset[str], frozenset[str]]:
    """The names that a body uses, and those that are local in all of it."""
    used, assigned = set(), set()
    for node in (node for statement in body for node in ast.walk(statement)):
        match node:
            case ast.Name(id=name):
                used.add(name)
            case (
                ast.For(target=target)
                | ast.Assign(targets=[target])
                | ast.AnnAssign(target=target)
                | ast.AugAssign(target=target)
            ):
                assigned.update(stored_names(target))
    return frozenset(used), frozenset(assigned)
