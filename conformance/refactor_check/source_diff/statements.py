"""The functions and statements of an implementation, without comments, layout and types."""

import ast
import copy
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from functools import cached_property

from ionian.conformance.refactor_check.source_diff.revision import Files
from ionian.folders import path_of
from ionian.spec.language import IonianError

_DEFINITIONS = (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef)
_BLOCKS = ("body", "handlers", "cases", "orelse", "finalbody")


@dataclass(eq=False)
class Statement:
    """A simple statement, or the head of a compound one."""

    node: ast.stmt
    head: ast.AST
    """The same without its blocks. Both share their expressions."""
    text: str
    context: str
    """Its place in its function. A statement that moves to another block has changed."""
    rest: list[ast.stmt]
    """Its block, from this statement on."""
    parent: Statement | None
    """The compound statement around it."""

    @property
    def block(self) -> str:
        """The kinds of the blocks around it: its context without their heads."""
        return self.context.partition(" ")[0]

    @property
    def guards(self) -> list[ast.expr]:
        """The conditions in the cases of a `match`."""
        return [case.guard for case in getattr(self.node, "cases", ()) if case.guard]

    @property
    def parts(self) -> list[ast.AST]:
        """All nodes of its head and its guards."""
        return [part for root in (self.head, *self.guards) for part in ast.walk(root)]

    @property
    def stores_in_object(self) -> bool:
        """Whether it assigns to an attribute or an item."""
        places = [part for part in self.parts if isinstance(part, ast.Attribute | ast.Subscript)]
        return any(isinstance(place.ctx, ast.Store) for place in places)


@dataclass(eq=False)
class Function:
    """The statements of a function, or those that run at the import of a module or class."""

    file: str
    name: str
    """With its class, as in `Log.term`. Empty for a module."""
    node: ast.AST
    statements: list[Statement] = field(default_factory=list)

    @property
    def runs_at_import(self) -> bool:
        """Whether this is the body of a module or class."""
        return isinstance(self.node, ast.Module | ast.ClassDef)

    @property
    def first_line(self) -> int:
        """With its decorators, as in `co_firstlineno`."""
        decorators = getattr(self.node, "decorator_list", [])
        return getattr(decorators[0] if decorators else self.node, "lineno", 1)

    @property
    def short_name(self) -> str:
        """The name without the class."""
        return self.name.rpartition(".")[2]


class Version:
    """One version of an implementation: its package, its host, and the modules that they import.

    Args:
        files: All files of this version.
        package: Such as `ionian.impl.raft`.
        label: How an error names this version.
    """

    def __init__(self, files: Files, package: str, label: str) -> None:
        self.files = files
        self.trees: dict[str, ast.Module] = {}
        folder = path_of(package)
        host = f"impl/host/{package.rpartition('.')[2]}_host.py"
        self._add_trees([file for file in files if file.startswith(f"{folder}/")], label)
        self.files_of_the_core = set(self.trees)
        self._add_trees([host] if host in files else [], label)
        self._functions: list[Function] = []

    def _add_trees(self, due: list[str], label: str) -> None:
        while due:
            file = due.pop()
            if file not in self.trees:
                self.trees[file] = _parse(self.files[file], file, label)
                due += _imported_files(file, self.trees[file], self.files)

    @cached_property
    def functions(self) -> list[Function]:
        """With the bodies of modules and classes."""
        for file, tree in sorted(self.trees.items()):
            self._add_function(file, "", tree, tree.body, "")
        return self._functions

    def _add_function(
        self, file: str, name: str, node: ast.AST, body: list[ast.stmt], opening: str
    ) -> None:
        function = Function(file, name, node)
        self._functions.append(function)
        self._add_block(function, body, None, "", opening)

    def _add_block(
        self,
        function: Function,
        body: list[ast.stmt],
        parent: Statement | None,
        depth: str,
        opening: str = "",
    ) -> None:
        """`opening` is the head of the block. A change in it shows only if the block is entered."""
        body = [node for node in body if _has_effect(node)]
        for position, node in enumerate(body):
            head = head_of(node)
            text = text_of(head)
            context = depth if position else f"{depth} {opening}".rstrip()
            statement = Statement(node, head, text, context, body[position:], parent)
            statement.context += "".join(f" if {ast.unparse(guard)}" for guard in statement.guards)
            function.statements.append(statement)
            if isinstance(node, _DEFINITIONS):
                name = f"{function.name}.{node.name}".lstrip(".")
                self._add_function(function.file, name, node, node.body, text)
            else:
                self._add_inner_blocks(function, statement, depth)

    def _add_inner_blocks(self, function: Function, owner: Statement, depth: str) -> None:
        node = owner.node
        for part in _BLOCKS:
            block = getattr(node, part, [])
            if part in ("handlers", "cases"):
                for clause in block:
                    opening = text_of(head_of(clause))
                    self._add_block(function, clause.body, owner, f"{depth}>", opening)
            elif not isinstance(node, ast.If):
                self._add_block(function, block, owner, f"{depth}>{part}", owner.text)
            elif part == "orelse" and len(block) == 1 and isinstance(block[0], ast.If):
                # One more `elif` does not move the later ones.
                self._add_block(function, block, owner, depth, "else")
            else:
                self._add_block(function, block, owner, f"{depth}>{part}")


def names_in(nodes: Iterable[ast.AST], *, only_bound: bool = False) -> set[str]:
    """The variables, attributes, functions and classes that some code names, or only defines."""
    found = set()
    for node in (inner for outer in nodes for inner in ast.walk(outer)):
        if only_bound and isinstance(getattr(node, "ctx", None), ast.Load):
            continue
        match node:
            case ast.Name(id=name) | ast.Attribute(attr=name) | ast.arg(arg=name):
                found.add(name)
            case ast.FunctionDef(name=name) | ast.ClassDef(name=name):
                found.add(name)
    return found


def last_name(node: ast.AST) -> str:
    """The last name in `errors.UsageError(...)`; empty for an expression without one."""
    match node:
        case ast.Call(func=function):
            return last_name(function)
        case ast.Name(id=name) | ast.Attribute(attr=name):
            return name
    return ""


def module_of(file: str) -> str:
    """The name under which Python imports a file."""
    return "ionian." + file.removesuffix(".py").removesuffix("/__init__").replace("/", ".")


def _parse(content: bytes, file: str, label: str) -> ast.Module:
    try:
        return ast.parse(content, file)
    except (SyntaxError, ValueError) as error:
        raise IonianError(f"{file} of {label} is not valid Python: {error}") from None


def _imported_files(file: str, tree: ast.Module, files: Files) -> Iterator[str]:
    for node in ast.walk(tree):
        if isinstance(node, ast.Import):
            choices = [[alias.name] for alias in node.names]
        elif isinstance(node, ast.ImportFrom):
            folders = ["ionian", *file.split("/")][: -node.level] if node.level else []
            source = ".".join(filter(None, [*folders, node.module]))
            choices = [[f"{source}.{alias.name}", source] for alias in node.names]
        else:
            continue
        for modules in choices:
            stems = [path_of(module) for module in modules]
            paths = [f"{stem}{end}" for stem in stems for end in (".py", "/__init__.py")]
            yield from [path for path in paths if path in files][:1]


def _has_effect(node: ast.stmt) -> bool:
    match node:
        case ast.Expr(value=ast.Constant()) | ast.Pass() | ast.Global() | ast.Nonlocal():
            return False
        case ast.ImportFrom(module="__future__"):
            return False
        case ast.If(test=ast.Name(id="TYPE_CHECKING"), orelse=[]):
            return False
    return True


def head_of(node: ast.AST) -> ast.AST:
    """A statement or a clause without its blocks."""
    head = copy.copy(node)
    for part in _BLOCKS:
        if hasattr(head, part):
            setattr(head, part, [])
    return head


def text_of(head: ast.AST) -> str:
    """Its code in one line, without types."""
    if isinstance(head, ast.AnnAssign) and head.value is not None:
        return f"{ast.unparse(head.target)} = {ast.unparse(head.value)}"
    if isinstance(head, ast.FunctionDef):
        head = copy.deepcopy(head)
        head.returns = None
        for node in ast.walk(head.args):
            if isinstance(node, ast.arg):
                node.annotation = None
    return " ".join(line.strip() for line in ast.unparse(head).strip().splitlines())
