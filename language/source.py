"""Finds a spec's classes and functions in their files, and makes errors that point there."""

import ast
import functools
import inspect
import linecache
import re
import sys
import types
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from importlib.util import decode_source
from pathlib import Path
from types import FunctionType
from typing import Any, NoReturn, override

from ionian.language.errors import SpecError
from ionian.language.ir import Place
from ionian.language.rewriting.conversions import Conversion, Site
from ionian.language.rewriting.origins import origin_of

_LAZY_IMPORT: Any = getattr(types, "LazyImportType", ())
"""What a module's globals hold for a lazy import until its first use. Python 3.14 has none."""
_failed_imports: dict[object, str] = {}
"""The error of each lazy import that has failed in `resolve_early`."""


def is_lazy_import(value: object) -> bool:
    """Whether a module's global is a lazy import that has not been used yet."""
    return isinstance(value, _LAZY_IMPORT)


def resolve_early(names: dict[str, Any], name: str) -> None:
    """Execute a lazy import now. If it fails, only a use of the name reports that error."""
    try:
        names[name] = names[name].resolve()
    except Exception as error:  # the user's module may raise anything
        _failed_imports[names[name]] = f"{type(error).__name__}: {error}"


@functools.lru_cache(maxsize=256)
def tree_of_text(file: str, text: str) -> ast.Module:
    """The syntax tree of a source file.

    Private names are as Python sees them: `__x` in a class C is `_C__x`.
    """
    tree = ast.parse(text, file)
    if any(not name.endswith("__") for name in re.findall(r"__\w+", text)):
        _mangle(tree, "")
    return tree


_NAME_FIELDS: dict[type, str] = {
    ast.Attribute: "attr",
    ast.Name: "id",
    ast.FunctionDef: "name",
    ast.MatchAs: "name",
    ast.arg: "arg",
}


def _mangle(node: ast.AST, owner: str) -> None:
    field = _NAME_FIELDS.get(type(node), "")
    name = getattr(node, field, "")
    if owner and name and name.startswith("__") and not name.endswith("__"):
        setattr(node, field, f"_{owner}{name}")
    for part in ast.iter_child_nodes(node):
        _mangle(part, node.name.lstrip("_") if isinstance(node, ast.ClassDef) else owner)


def decoded(data: bytes, file: str) -> str:
    """The text of a source file, as Python reads it. Raises SpecError for a wrong encoding."""
    fix = "save the file with the encoding UTF-8"
    if b"\0" in data:
        raise SpecError(f"this file has null bytes, as in UTF-16; {fix}", file, 1, 1)
    with suppress(SyntaxError, UnicodeError):
        return decode_source(data)
    text = re.sub(r"\r\n?", "\n", data.decode("utf-8-sig", errors="replace"))
    try:
        ast.parse(data, file)  # Python does not decode comments
    except (SyntaxError, ValueError) as error:
        before, wrong, _ = text.partition("\N{REPLACEMENT CHARACTER}")
        found = "this line is not valid UTF-8" if wrong else error.args[0]
        line = before.count("\n") + 1 if wrong else 1
        raise SpecError(f"{found}; {fix}", file, line, 1) from None
    return text


def read_text(file: str) -> str:
    """The current text of a source file; empty if there is none. Raises SpecError as `decoded`."""
    linecache.checkcache(file)
    known = "".join(linecache.getlines(file))
    try:
        status, text = Path(file).stat(), decoded(Path(file).read_bytes(), file)
    except OSError:
        return known
    if text.rstrip("\n") == known.rstrip("\n"):
        return known
    # `linecache` misses an edit that keeps the size and time, and cannot read every comment.
    lines = [f"{line}\n" for line in text.removesuffix("\n").split("\n")]
    linecache.cache[file] = status.st_size, status.st_mtime, lines, file
    return "".join(lines)


def module_tree(file: str) -> ast.Module:
    """The syntax tree of a source file (parsed once for each content)."""
    linecache.checkcache(file)
    return tree_of_text(file, "".join(linecache.getlines(file)) or read_text(file))


def top_level(node: ast.AST) -> Iterator[ast.AST]:
    """The statements of a module outside its functions and classes.

    Those within an `if` or a `try` are included.
    """
    for part in ast.iter_child_nodes(node):
        yield part
        if not isinstance(part, ast.expr | ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef):
            yield from top_level(part)


def first_line(node: ast.FunctionDef | ast.ClassDef) -> int:
    """The line at which a definition begins, with its decorators."""
    return node.decorator_list[0].lineno if node.decorator_list else node.lineno


def statement_at(file: str, line: int) -> ast.stmt | None:
    """The innermost statement that includes a line of a file."""
    around = statements_around(module_tree(file), line)
    return max(around, key=lambda node: node.lineno, default=None)


def text_at(place: Place, kinds: tuple[type[ast.expr], ...] = (ast.expr,)) -> str:
    """The longest expression of some kinds that begins at a place. Else the line there."""
    statement = statement_at(place.file, place.line) if place.file else None
    for node in ast.walk(statement) if statement else ():
        if isinstance(node, kinds) and (node.lineno, node.col_offset + 1) == (
            place.line,
            place.column,
        ):
            return ast.unparse(node)
    return linecache.getline(place.file, place.line).strip()


def statements_around(node: ast.AST, line: int) -> Iterator[ast.stmt]:
    """The statements below a node that include a line, the outer ones first."""
    for part in ast.iter_child_nodes(node):
        if isinstance(part, ast.stmt):
            if not part.lineno <= line <= (part.end_lineno or part.lineno):
                continue
            yield part
        if not isinstance(part, ast.expr):
            yield from statements_around(part, line)


def comment_above(file: str, line: int) -> list[str]:
    """The comment directly above a line, or else above the statement that the line belongs to.

    So a guard keeps its comment when a formatter spreads it over several lines. The comment's
    lines come without their `#`.
    """
    if comment := _comment_directly_above(file, line):
        return comment
    statement = statement_at(file, line)
    return _comment_directly_above(file, statement.lineno) if statement else []


def _comment_directly_above(file: str, line: int) -> list[str]:
    lines: list[str] = []
    while line > 1 and (text := linecache.getline(file, line - 1).strip()).startswith("#"):
        lines.append(text.lstrip("#").strip())
        line -= 1
    return lines[::-1]


class Source:
    """A module's file and globals: resolves names and reports errors with their place."""

    def __init__(
        self, file: str, names: dict[str, Any], local: frozenset[str] = frozenset()
    ) -> None:
        self.file, self.names = file, names
        self.local = local
        """The names that a function assigns. They hide those of the module in all of its body."""
        self.edits: dict[Site, Conversion | ast.stmt | ast.expr] = {}
        """What CPython must convert in a function (`rewriting/conversions.py`)."""
        self.choices: dict[Site, bool] = {}
        """For each `max`, `min` and `a if c else b`, whether it gives a plain number."""

    @classmethod
    def of(cls, thing: type | Callable[..., Any]) -> Source:
        """The source of the module that defines a class or function."""
        if isinstance(text := vars(thing).get("__text__"), ClassText):
            return text.source
        module = sys.modules.get(thing.__module__)
        file = getattr(module, "__file__", None)
        if not file or file == "<stdin>":
            raise SpecError(
                f"{thing.__qualname__} has no imported source file, as in an interactive session; "
                "write the spec in a file, and import it (in a notebook: %%writefile my_spec.py)"
            )
        return cls(file, vars(module))

    def home_of(self, node: ast.AST) -> Source:
        """The module whose names a node uses. A part of a type alias may be from another one."""
        names = origin_of(node).home
        return self if names is None else Source(names["__file__"], names)

    def look_up(self, name: str, at: ast.AST) -> Any:
        """The value of a global name in a node. None if there is none."""
        names = self.home_of(at).names
        if is_lazy_import(names.get(name)):
            try:
                if names[name] in _failed_imports:  # its folder has left the path since
                    raise ImportError(_failed_imports[names[name]])
                names[name] = names[name].resolve()
            except ImportError as error:
                self.error(at, f"the lazy import of `{name}` fails: {error}", "correct it")
        return names.get(name)

    def resolve_lazy_imports(self, tree: ast.AST) -> None:
        """Import what some code names, as Python 3.15 does when it runs that code."""
        for node in ast.walk(tree) if _LAZY_IMPORT else ():
            if isinstance(node, ast.Name):
                self.look_up(node.id, node)

    def decorators_of(self, tree: ast.FunctionDef) -> list[ast.expr]:
        """The decorators of a function, without `@override`, which changes nothing."""
        return [node for node in tree.decorator_list if self.value_of(node) is not override]

    def value_of(self, node: ast.expr) -> object:
        """The value of a literal, or of a name with or without dots. None for anything else."""
        if isinstance(node, ast.Attribute):
            return getattr(self.value_of(node.value), node.attr, None)
        if isinstance(node, ast.Name):
            return self.look_up(node.id, node)
        return node.value if isinstance(node, ast.Constant) else None

    def original_name(self, node: ast.expr) -> str:
        """The last part of a name, as it was before an `import ... as` or an assignment."""
        name = ast.unparse(node).rpartition(".")[2]
        for statement in reversed(list(top_level(module_tree(self.home_of(node).file)))):
            match statement:
                case (
                    ast.alias(name=original, asname=alias)
                    | ast.Assign(targets=[ast.Name(id=alias)], value=ast.Name(id=original))
                ):
                    name = original if alias == name else name
        return name

    def place(self, node: ast.AST) -> Place:
        """The place of a syntax node."""
        return Place(self.file, getattr(node, "lineno", 1), getattr(node, "col_offset", 0) + 1)

    def error(self, node: ast.AST, found: str, instead: str) -> NoReturn:
        """Refuse a construct: what was found, and what to write instead."""
        if origin_of(node).made:
            found = self._in_written_terms(node, found)
        raise self.place(node).error(f"{found}; {instead}")

    def refuse(self, node: ast.AST, problem: str, instead: str) -> NoReturn:
        """An `error` that begins with the text of the node, as in "`x` has no length"."""
        self.error(node, f"`{ast.unparse(node)}` {problem}", instead)

    def _in_written_terms(self, node: ast.AST, found: str) -> str:
        """A finding about a node that a rewrite has made. The reader has never seen its text."""
        written = ast.get_source_segment("".join(linecache.getlines(self.file)), node) or ""
        written, made = " ".join(written.split()), ast.unparse(node)
        if not written or written == made:
            return found
        if f"`{made}`" in found:
            return found.replace(f"`{made}`", f"`{written}`")
        return f"`{written}` is read as `{made}` here, but {found}"


@dataclass(frozen=True)
class ClassText:
    """The `class` statement that has made a class."""

    cls: type
    source: Source
    tree: ast.ClassDef
    module: ast.Module

    @functools.cached_property
    def methods(self) -> dict[str, ast.FunctionDef]:
        """The last `def` of each name."""
        return {item.name: item for item in self.tree.body if isinstance(item, ast.FunctionDef)}

    def contains(self, place: Place) -> bool:
        """Whether a place is within the statement."""
        is_within = self.tree.lineno <= place.line <= (self.tree.end_lineno or 0)
        return is_within and place.file == self.source.file

    def place_of(self, name: str) -> Place:
        """The last line that sets a member, in the class or below it; else the class's line."""
        last: ast.AST = self.tree
        for item in self.tree.body:
            match item:
                case ast.FunctionDef(name=own) | ast.Assign(targets=[ast.Name(id=own)]) if (
                    own == name
                ):
                    last = item
                case ast.AnnAssign(target=ast.Name(id=own), value=ast.expr()) if own == name:
                    last = item
        for node in top_level(self.module):
            if (
                isinstance(node, ast.Assign)
                and ast.unparse(node.targets[0]) == f"{self.tree.name}.{name}"
            ):
                last = node
        return self.source.place(last)


def class_text(cls: type) -> ClassText:
    """The text of a class as it was at the first call.

    SpecError unless it is at the top level of a file.
    """
    if isinstance(known := vars(cls).get("__text__"), ClassText):
        return known
    source = Source.of(cls)
    module = tree_of_text(source.file, read_text(source.file))
    trees = [
        node
        for node in top_level(module)
        if isinstance(node, ast.ClassDef) and node.name == cls.__qualname__
    ]
    if not trees:
        message = (
            f"the class {cls.__name__} is inside a function or another class; "
            "move it to the top level of the file"
        )
        raise SpecError(message, source.file, 1, 1)
    text = ClassText(
        cls, source, trees[0] if len(trees) == 1 else _own_tree(cls, source, trees), module
    )
    type.__setattr__(cls, "__text__", text)
    return text


def _own_tree(cls: type, source: Source, trees: list[ast.ClassDef]) -> ast.ClassDef:
    """Of several classes with one name, the statement that has made this one."""
    codes = [member.__code__ for member in vars(cls).values() if isinstance(member, FunctionType)]
    lines = [code.co_firstlineno for code in codes if code.co_filename == source.file]
    for line in (vars(cls).get("__line__", 0), *lines):
        for tree in trees:
            if first_line(tree) <= line <= (tree.end_lineno or 0):
                return tree
    source.error(
        trees[-1],
        f"the file has {len(trees)} classes called {cls.__name__}",
        "give each its own name",
    )


def find_class_text(cls: type) -> ClassText | None:
    """The text of a class; None for one of Python's own, and where `class_text` finds none."""
    file = getattr(sys.modules.get(cls.__module__), "__file__", None) or ""
    if "__text__" not in vars(cls) and (
        cls.__module__ in ("abc", "typing") or not file.endswith(".py")
    ):
        return None
    try:
        return class_text(cls)
    except SpecError:
        return None


def sources_of(cls: type) -> list[Source]:
    """The modules of a protocol and of its bases, the nearest first."""
    texts = (vars(owner).get("__text__") for owner in cls.__mro__)
    return [text.source for text in texts if text is not None]


def text_as_owner(node: ast.expr) -> str:
    """An expression as it is written before `[` or `.`: with parentheses, if it needs them."""
    return ast.unparse(ast.Attribute(node, "_", ast.Load())).removesuffix("._")


def count(number: int, noun: str) -> str:
    """A number of things: `1 key`, `2 keys`."""
    return f"{number} {noun}" if number == 1 else f"{number} {noun}s"


def docstring(node: ast.ClassDef | ast.FunctionDef) -> str:
    """A definition's docstring, cleaned, empty if it has none."""
    return inspect.cleandoc(ast.get_docstring(node) or "")


def without_docstring(body: list[ast.stmt]) -> list[ast.stmt]:
    """The statements of a body, without its docstring and other bare literals."""
    return [s for s in body if not (isinstance(s, ast.Expr) and isinstance(s.value, ast.Constant))]
