"""Reads the file of a view. No statement of it runs, so it cannot patch the code or the engine.

A view is not trusted, and an import would let it do anything. So `view.py` is parsed, and may have
only:

- `MOVED`, which maps an abstract field to its new place, and `SHARED`, which lists the fields whose
  lists the node also hands out. Both are read as literals.
- Functions, perhaps marked with `@reads`, `@builds` or `@caches`. A cache is a built field that may
  also be None. The decorators are only read, and the functions see a short list of built-ins.
- Imports from the package under proof, and of a few harmless names.
"""

import ast
import builtins
import enum
import importlib
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from types import CodeType, FunctionType, ModuleType
from typing import NamedTuple

from ionian.language.errors import SpecError, short_path
from ionian.language.source import decoded
from ionian.model_check.prove_code.code.sources import codes_in
from ionian.model_check.prove_code.values.signals import Undecided

SECTION = '"Rename or restructure a field" in proofs/code/README.md'
EXAMPLES = "the examples in proofs/code/new-fields.md"
FORGOTTEN_DATA = '"If a refactor forgets data" in proofs/code/README.md'
EDIT_THE_VIEW = f"edit the view; see {SECTION}"
MARKS = "ionian.proofs.code.marks"
_FOR_LINTERS = ("__future__", "typing", MARKS)
"""Nothing is imported from these, because annotations and decorators are only read."""
_LIBRARY = {"collections": {"deque"}, "dataclasses": {"replace"}, "math": {"inf"}}
_BUILT_INS = """abs all any bool bytes dict enumerate filter float frozenset int isinstance iter len
list map max min next range reversed set sorted sum tuple zip""".split()  # noqa: SIM905  # shorter
_INTO_PYTHON = ("__", "gi_", "f_back", "f_globals", "f_locals", "f_builtins")
"""A replay runs the functions as they are. These attributes would lead from there to the engine."""
_IN_A_TYPE = (ast.Name, ast.Subscript, ast.Tuple, ast.BinOp, ast.BitOr, ast.Constant, ast.Load)


class Mark(enum.Enum):
    """The decorators of a view."""

    READS = "reads"
    BUILDS = "builds"
    CACHES = "caches"


@dataclass(frozen=True)
class Function:
    """A reader or a builder."""

    mark: Mark
    call: FunctionType
    place: str
    mentions: frozenset[str] = frozenset()
    """The attributes that it or its helpers name. This is only a hint for loops."""
    result: object = None
    """Its annotation, if that is a type."""

    @property
    def parameters(self) -> int:
        """Its number of parameters. A reader may also take the earlier node, and the message."""
        return self.call.__code__.co_argcount


class Line(NamedTuple):
    """An entry of `MOVED` or `SHARED`."""

    value: str
    place: str


@dataclass
class ViewFile:
    """What a view says. Each key is a class and a field, such as `Raft.log.offset`."""

    text: str = ""
    moved: dict[str, Line] = field(default_factory=dict)
    shared: dict[str, Line] = field(default_factory=dict)
    """The value is the field that says when, or is empty."""
    readers: dict[str, Function] = field(default_factory=dict)
    builders: dict[str, Function] = field(default_factory=dict)


def read_view(file: Path, package: str, find: Callable[[str], object]) -> ViewFile:
    """The view of a package. `find` gives what is no longer in its module. Raises Undecided."""
    try:
        text = decoded(file.read_bytes(), str(file))
        tree = ast.parse(text, file)
        code = compile(tree, file, "exec", dont_inherit=True)
    except SpecError as error:
        place = f"{short_path(str(file))}:{error.line}"
        raise Undecided(f"the view cannot be read: {error.message}", EDIT_THE_VIEW, place) from None
    except (OSError, SyntaxError, ValueError) as error:
        place = f"{short_path(str(file))}:{getattr(error, 'lineno', None) or 1}"
        reason = f"the view cannot be read: {getattr(error, 'msg', error)}"
        raise Undecided(reason, EDIT_THE_VIEW, place) from None
    return _Reading(code, package, find).of(tree, ViewFile(text))


def _public_names(module: ModuleType) -> list[str]:
    values = vars(module).items()
    return [name for name, value in values if name[0] != "_" and type(value) is not ModuleType]


class _Reading:
    """Goes through the statements of one view, and collects the globals of its functions."""

    def __init__(self, code: CodeType, package: str, find: Callable[[str], object]) -> None:
        self._code = code
        self._package = package
        self._find = find
        allowed = {name: getattr(builtins, name) for name in _BUILT_INS}
        self._names: dict[str, object] = {"__name__": "view", "__builtins__": allowed}

    def _place(self, node: ast.stmt | ast.expr) -> str:
        return f"{short_path(self._code.co_filename)}:{node.lineno}"

    def _error(self, node: ast.stmt | ast.expr, reason: str) -> Undecided:
        return Undecided(reason, EDIT_THE_VIEW, self._place(node))

    def of(self, tree: ast.Module, found: ViewFile) -> ViewFile:
        functions: list[tuple[ast.FunctionDef, FunctionType]] = []
        for statement in tree.body:
            match statement:
                case ast.Expr(ast.Constant()):
                    pass
                case ast.ImportFrom(level=0):
                    self._import(statement)
                case ast.FunctionDef():
                    functions.append((statement, self._define(statement)))
                case ast.Assign([ast.Name(name)], value) | ast.AnnAssign(ast.Name(name), _, value):
                    self._table(statement, name, value, found)
                case _:
                    reason = "a view has only `from ... import`, functions, MOVED and SHARED"
                    raise self._error(statement, reason)
        for definition, function in functions:
            for decorator in definition.decorator_list:
                self._mark(decorator, definition, function, found)
        return found

    def _import(self, statement: ast.ImportFrom) -> None:
        module = statement.module or ""
        is_of_the_code = f"{module}.".startswith(f"{self._package}.")
        aliases = statement.names if module not in _FOR_LINTERS else []
        if is_of_the_code and aliases[0].name == "*":
            with suppress(ImportError):  # the loop reports that
                aliases = [*map(ast.alias, _public_names(importlib.import_module(module)))]
        for alias in aliases:
            if not (is_of_the_code or alias.name in _LIBRARY.get(module, ())):
                reason = f"a view imports only from {self._package}, and not `{alias.name}`"
                raise self._error(statement, f"{reason} from {module}")
            try:
                value = getattr(importlib.import_module(module), alias.name)
            except ImportError, AttributeError:
                if (value := self._find(alias.name)) is None:
                    raise self._error(statement, f"{module} has no `{alias.name}`") from None
            name = alias.asname or alias.name
            if isinstance(value, ModuleType) or "__" in (name[:2], alias.name[:2]):
                reason = f"a view imports classes, functions and constants, and not `{alias.name}`"
                raise self._error(statement, reason)
            self._names[name] = value

    def _define(self, definition: ast.FunctionDef) -> FunctionType:
        given = definition.args
        if given.defaults or given.vararg or given.kwonlyargs or given.kwarg:
            raise self._error(definition, "a function of a view has only plain parameters")
        for node in ast.walk(definition):
            name = getattr(node, "attr", None) or getattr(node, "id", getattr(node, "name", None))
            names = [name or "", *getattr(node, "kwd_attrs", ())]
            if isinstance(node, ast.Global) or any(n.startswith(_INTO_PYTHON) for n in names):
                raise self._error(definition, f"a view may not use `{name or ast.unparse(node)}`")
        line = min([definition.lineno, *[each.lineno for each in definition.decorator_list]])
        codes = [each for each in self._code.co_consts if isinstance(each, CodeType)]
        code = next(c for c in codes if (c.co_name, c.co_firstlineno) == (definition.name, line))
        function = self._names[definition.name] = FunctionType(code, self._names)
        return function

    def _table(self, at: ast.stmt, name: str, value: ast.expr | None, found: ViewFile) -> None:
        if name == "MOVED" and isinstance(value, ast.Dict):
            for key, path in zip(value.keys, value.values, strict=True):
                found.moved[self._string(key or path)] = Line(self._string(path), self._place(path))
        elif name == "SHARED" and isinstance(value, ast.List):
            for item in value.elts:
                field, _, condition = self._string(item).partition(" if ")
                found.shared[field] = Line(condition, self._place(item))
        else:
            raise self._error(at, "a view assigns only the dict MOVED and the list SHARED")

    def _string(self, node: ast.expr) -> str:
        if isinstance(node, ast.Constant) and isinstance(node.value, str):
            return node.value
        raise self._error(node, f"expected a string, found `{ast.unparse(node)}`")

    def _mark(
        self, decorator: ast.expr, definition: ast.FunctionDef, call: FunctionType, found: ViewFile
    ) -> None:
        match decorator:
            case ast.Call(ast.Name("reads" | "builds" | "caches" as word), [argument], []):
                mark = Mark(word)
                name = self._string(argument)
            case _:
                reason = 'expected `@reads`, `@builds` or `@caches`, each with ("Class.field")'
                raise self._error(decorator, reason)
        table, most = (found.readers, 3) if mark is Mark.READS else (found.builders, 1)
        if name in table:
            raise self._error(decorator, f"`{name}` has a function already, at {table[name].place}")
        if not 1 <= call.__code__.co_argcount <= most:
            takes = "the real object, and then `before` and `m`" if most > 1 else "one parameter"
            raise self._error(definition, f"a function with `@{word}` takes {takes}")
        mentions = frozenset(self._mentions(call, set()))
        result = self._type(definition.returns)
        table[name] = Function(mark, call, self._place(decorator), mentions, result)

    def _mentions(self, function: FunctionType, seen: set[str]) -> Iterator[str]:
        for name in {name for code in codes_in(function.__code__) for name in code.co_names} - seen:
            seen.add(name)
            yield name
            if isinstance(helper := self._names.get(name), FunctionType):
                yield from self._mentions(helper, seen)

    def _type(self, written: ast.expr | None) -> object:
        if written is None or not all(isinstance(each, _IN_A_TYPE) for each in ast.walk(written)):
            return None
        try:
            return eval(compile(ast.Expression(written), "<annotation>", "eval"), self._names)
        except Exception:  # such as `Any`, which is not imported
            return None
