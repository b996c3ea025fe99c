"""Reads the source for what the code assigns to a field, and for the field's declared type.

If a refactor adds a field, the proof must guess which values it can hold (`shapes/inference.py`). A
field that is only set to 0 and raised by `+= 1`, for example, is probably a natural number. This
file collects that evidence. It also finds the line of a field or a global, for reports.
"""

import ast
import inspect
import re
import sys
from collections import defaultdict
from contextlib import suppress
from dataclasses import MISSING
from functools import lru_cache
from pathlib import Path
from types import CodeType, FunctionType
from typing import NamedTuple

from ionian.language.errors import short_path
from ionian.model_check.prove_code.code.allowed_classes import is_own
from ionian.model_check.prove_code.code.annotations import type_in
from ionian.model_check.prove_code.code.syntax import assigned
from ionian.type_hints import annotations_of


class Assignments(NamedTuple):
    """All assignments to the fields with one name, in any class.

    A new counter such as `self.sent += 1` has no line in the proof's tables, so its shape comes
    from these. A wrong summary proves nothing false, because each call must leave the field within
    that shape.
    """

    annotations: tuple[str, ...]
    counting: tuple[bool, ...]
    """For each assignment, whether it sets the field to a natural number, or adds one."""

    @property
    def is_set_once(self) -> bool:
        """Whether only one line assigns the field."""
        return len(self.counting) == 1

    @property
    def only_counts(self) -> bool:
        """Whether there is an assignment, and each one counts."""
        return bool(self.counting) and all(self.counting)

    def with_generated_init(self, cls: type, name: str, first: object) -> Assignments:
        """With the assignment in the `__init__` of a dataclass, which has no source.

        If the field's `first` value is its default, that counts as `self.name = default`.
        """
        field = getattr(cls, "__dataclass_fields__", {}).get(name)
        if field is None or is_own(inspect.getattr_static(cls, "__init__")):
            return self
        has_default = field.default is not MISSING or field.default_factory is not MISSING
        if not (field.init or has_default):
            return self
        counts = type(first) is type(field.default) is int and 0 <= field.default == first
        return self._replace(counting=(*self.counting, counts))


def assignments_to(field: str, package: str) -> Assignments:
    """Summarize the assignments to a field in all imported modules of a package."""
    annotations = []
    counts_at: dict[str, bool] = {}
    for module, file in _files_of(package):
        for place, statement in _statements_in(file).get(field, {}).items():
            counts_at[f"{module}:{place}"] = _counts(statement)
            if isinstance(statement, ast.AnnAssign):
                annotations.append(ast.unparse(statement.annotation))
    return Assignments(tuple(annotations), tuple(sorted(counts_at.values())))


def statements_that_set(field: str, package: str) -> list[tuple[str, ast.stmt]]:
    """Each assignment to a field with this name, with its module."""
    return [
        (module, statement)
        for module, file in _files_of(package)
        for statement in _statements_in(file).get(field, {}).values()
    ]


def names_in_tuples(field: str, package: str) -> list[list[str]]:
    """What the code calls the values of each tuple that it puts into a field, or takes out of it.

    `index, term = self._last` gives `index` and `term`. A value without a name gives "".
    """
    found = []
    for _, file in _files_of(package):
        for node in _uses_in(file, field):
            tuples = [each.elts for each in node if isinstance(each, ast.Tuple)]
            found += [[getattr(v, "id", getattr(v, "attr", "")) for v in each] for each in tuples]
    return found


@lru_cache(maxsize=256)
def _uses_in(file: str, field: str) -> list[list[ast.AST]]:
    """The nodes of each simple statement, and of each head of a loop, that mentions a field."""
    uses: list[list[ast.AST]] = []
    with suppress(OSError, SyntaxError):
        text = Path(file).read_bytes()
        for node in ast.walk(ast.parse(text)) if f".{field}".encode() in text else ():
            if isinstance(node, ast.For | ast.comprehension):
                uses.append([*ast.walk(node.target), *ast.walk(node.iter)])
            elif isinstance(node, ast.Assign | ast.Expr):
                uses.append(list(ast.walk(node)))
    return [use for use in uses if any(getattr(each, "attr", "") == field for each in use)]


def declared_type(cls: type, field: str) -> object:
    """The annotation of a field, in the body or a method of its class. None if it has none."""
    for base in cls.__mro__:
        written = annotations_of(base).get(field)
        for method in vars(base).values():
            if type(method) is FunctionType and field in method.__code__.co_names:
                written = written or _annotation_in(method.__code__, field)
        if written is not None:
            return type_in(base.__module__, written)
    return None


def type_of_parameter(cls: type, field: str) -> object:
    """The annotation of the parameter that the constructor stores in a field; else None."""
    method = inspect.getattr_static(cls, "__init__")
    if type(method) is not FunctionType:
        return None
    for statement in _statements_in(method.__code__.co_filename).get(field, {}).values():
        value = _value_for(field, statement)
        if isinstance(value, ast.Name) and _has_line(method.__code__, statement.lineno):
            return type_in(method.__module__, annotations_of(method).get(value.id))
    return None


def _value_for(field: str, statement: ast.stmt) -> ast.expr | None:
    """`y` for the field `b`, in both `self.b = y` and `self.a, self.b = x, y`."""
    match statement:
        case ast.Assign([ast.Tuple(targets)], ast.Tuple(values)) if len(targets) == len(values):
            names = [getattr(each, "attr", "") for each in targets]
            return dict(zip(names, values, strict=True)).get(field)
    return statement.value if isinstance(statement, ast.Assign) else None


def place_of_field(cls: type, field: str) -> str:
    """The first line that sets a field in the bases of a class or in the class; else the class."""
    file, line, _ = position_of_field(cls, field)
    return f"{file}:{line}" if file else ""


def place_of_name(module: str, name: str) -> str:
    """The line that defines a global or a member, such as `Config.size`; else its nearest owner."""
    file = getattr(sys.modules.get(module), "__file__", None) or ""
    line = 1
    with suppress(OSError, SyntaxError, ValueError):
        body = ast.parse(Path(file).read_bytes()).body
        for part in name.split("."):
            found = [x for x in body if part == getattr(x, "name", "") or _assigns(x, part)]
            if not found:
                break
            line = found[0].lineno
            body = getattr(found[0], "body", [])
    return file and f"{short_path(file)}:{line}"


def _assigns(statement: ast.stmt, name: str) -> bool:
    return not isinstance(statement, ast.ClassDef) and name in assigned(statement)


def position_of_field(cls: type, field: str) -> tuple[str, int, int]:
    """Like `place_of_field`, as a file, a line and a column."""
    assignment = re.compile(rf"^\s*({field}):|^[\w\s.,=]*\bself\.({field})\b[^=()]*\s=\s")
    of_the_class = ("", 0, 0)
    for base in reversed(cls.__mro__):
        try:
            lines, first = inspect.getsourcelines(base)
        except OSError, TypeError:
            continue
        file = short_path(inspect.getfile(base))
        for number, line in enumerate(lines, first):
            if field and (found := assignment.search(line)):
                return file, number, found.start(found.lastindex or 0)
        of_the_class = (file, first, 0)
    return of_the_class


def _annotation_in(code: CodeType, field: str) -> str | None:
    for statement in _statements_in(code.co_filename).get(field, {}).values():
        if isinstance(statement, ast.AnnAssign) and _has_line(code, statement.lineno):
            return ast.unparse(statement.annotation)
    return None


def _has_line(code: CodeType, number: int) -> bool:
    return code.co_firstlineno <= number and any(line == number for _, _, line in code.co_lines())


def _counts(statement: ast.stmt) -> bool:
    """Whether a statement assigns or adds an integer literal."""
    if isinstance(statement, ast.AugAssign) and not isinstance(statement.op, ast.Add):
        return False
    value = getattr(statement, "value", None)
    return isinstance(value, ast.Constant) and type(value.value) is int


def _files_of(package: str) -> list[tuple[str, str]]:
    """Each module of a package, with each file that defines one of its functions.

    A function that was replaced after the import has its own file.
    """
    found = set()
    for name, module in list(sys.modules.items()):
        if name == package or name.startswith(f"{package}."):
            values = list(vars(module).values())
            values += [v for cls in values if isinstance(cls, type) for v in vars(cls).values()]
            own = [f for f in values if type(f) is FunctionType and f.__module__ == name]
            found |= {(name, function.__code__.co_filename) for function in own}
    return sorted(found)


@lru_cache(maxsize=256)
def _statements_in(file: str) -> dict[str, dict[str, ast.stmt]]:
    """The assignments to attributes in a file, by the attribute's name and then by position."""
    found: dict[str, dict[str, ast.stmt]] = defaultdict(dict)
    with suppress(OSError, SyntaxError):
        for node in ast.walk(ast.parse(Path(file).read_bytes())):
            if isinstance(node, ast.Assign | ast.AnnAssign | ast.AugAssign):
                for part in ast.walk(node):
                    if isinstance(part, ast.Attribute) and isinstance(part.ctx, ast.Store):
                        found[part.attr][f"{part.lineno}:{part.col_offset}"] = node
    return found
