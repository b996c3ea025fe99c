"""Describes a class or a function in Markdown, from its signature and its docstrings.

Sphinx's autodoc does this only for the site, and these pages are also read in the repository.
"""

import ast
import inspect
import math
import re
import textwrap
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from enum import Enum
from itertools import zip_longest

_SECTIONS = {"Args:": "Arguments:", "Raises:": "Raises:"}
_SIGNATURE_WIDTH = 80


@dataclass(frozen=True)
class Field:
    """A field of a record, a member of an enum, or an attribute, as the source declares it."""

    name: str
    type: str
    default: str
    meaning: str


def describe_class(
    cls: type, hidden_bases: Sequence[type] = (), like: type | None = None
) -> Iterator[str]:
    """The paragraphs about a class: its constructor or its fields, and its public members.

    `like` is a class that the page has already described. Methods of both are only named.
    """
    owners = [base for base in cls.__mro__ if base.__module__.startswith("ionian.")]
    declared = fields_of(cls)
    constructors = [f for owner in owners for f in _methods(owner) if f.name == "__init__"]
    is_enum = issubclass(cls, Enum)
    # A table would say no more about these fields than a signature does.
    is_plain_record = bool(declared) and not is_enum and not any(f.meaning for f in declared)
    if constructors:
        yield _signature(cls.__name__, constructors[0])
    elif is_plain_record:
        yield _block(f"{cls.__name__}({', '.join(map(_as_parameter, declared))})")
    yield prose(ast.get_docstring(_class_tree(cls)))
    if constructors:
        yield prose(ast.get_docstring(constructors[0]))
    if is_enum:
        yield "\n".join(f"- `{f.name}`: {f.meaning}".removesuffix(": ") for f in declared)
    elif not is_plain_record:
        rows = [[code(f.name), code(f.type), code(f.default), f.meaning] for f in declared]
        yield table(["field", "type", "default", "meaning"], rows)
    methods = [f for owner in owners if owner not in hidden_bases for f in _methods(owner)]
    yield table(["attribute", "meaning"], _attribute_rows(methods))
    public = [f for f in methods if not f.name.startswith("_") and not _is_property(f)]
    shared = [f.name for f in public if like and hasattr(like, f.name)]
    if like:
        *others, last = map(code, shared)
        names = f"{', '.join(others)} and {last}" if others else last
        yield f"See `{like.__name__}` for {names}."
    yield from _describe_methods(cls, [f for f in public if f.name not in shared])


def _describe_methods(cls: type, methods: Sequence[ast.FunctionDef]) -> Iterator[str]:
    """A section for each method, or one list if no docstring has a list of its own."""
    docstrings = {method: ast.get_docstring(method) or "" for method in methods}
    if any(title in text for text in docstrings.values() for title in _SECTIONS):
        for method, text in docstrings.items():
            yield f"#### `{cls.__name__}.{method.name}`"
            yield _signature(method.name, method)
            yield prose(text)
    else:
        items = [
            f"- {code(_call(method.name, method))}: {' '.join(text.split())}"
            for method, text in docstrings.items()
        ]
        yield "\n".join(items)


def describe_function(function: Callable[..., object]) -> list[str]:
    """The paragraphs about a function."""
    tree = ast.parse(inspect.getsource(function)).body[0]
    assert isinstance(tree, ast.FunctionDef)
    return [_signature(tree.name, tree), prose(ast.get_docstring(tree))]


def fields_of(cls: type) -> list[Field]:
    """The public names that the body of a class declares, except for derived fields."""
    return list(_assignments(_class_tree(cls).body))


def prose(docstring: str | None) -> str:
    """A docstring as Markdown. Its sections `Args:` and `Raises:` become lists."""
    paragraphs = []
    for paragraph in inspect.cleandoc(docstring or "").split("\n\n"):
        title, _, body = paragraph.partition("\n")
        if title in _SECTIONS:
            items = re.sub(r"(?m)^(\w+):", r"- `\1`:", textwrap.dedent(body))
            paragraphs += [_SECTIONS[title], items]
        else:
            paragraphs.append(paragraph)
    return "\n\n".join(paragraphs)


def code(text: str) -> str:
    """Inline code, or nothing for an empty string."""
    return f"`{text}`" if text else ""


def table(titles: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    """A table without its empty columns, or nothing if it has no rows."""
    columns = zip(titles, *rows, strict=True)
    filled = [(title, "---", *cells) for title, *cells in columns if any(cells)]
    lines = []
    for row in zip(*filled, strict=True):
        cells = [" ".join(cell.split()).replace("|", r"\|") for cell in row]
        lines.append(f"| {' | '.join(cells)} |")
    return "\n".join(lines)


def _class_tree(cls: type) -> ast.ClassDef:
    tree = ast.parse(inspect.getsource(cls)).body[0]
    assert isinstance(tree, ast.ClassDef)
    return tree


def _methods(cls: type) -> list[ast.FunctionDef]:
    return [node for node in _class_tree(cls).body if isinstance(node, ast.FunctionDef)]


def _is_property(method: ast.FunctionDef) -> bool:
    return any(ast.unparse(d).endswith(("property", ".setter")) for d in method.decorator_list)


def _attribute_rows(methods: Iterable[ast.FunctionDef]) -> Iterator[list[str]]:
    """The public properties, and the attributes that a constructor documents."""
    for method in methods:
        meaning = ast.get_docstring(method)
        if method.name == "__init__":
            yield from ([code(f.name), f.meaning] for f in _assignments(method.body) if f.meaning)
        elif meaning and _is_property(method) and not method.name.startswith("_"):
            yield [code(method.name), meaning]


def _assignments(body: Sequence[ast.stmt]) -> Iterator[Field]:
    """Python discards the docstring below an assignment, so only the source has it."""
    for statement, following in zip_longest(body, body[1:]):
        if isinstance(statement, ast.AnnAssign):
            name, annotation = ast.unparse(statement.target), ast.unparse(statement.annotation)
        elif isinstance(statement, ast.Assign):
            name, annotation = ast.unparse(statement.targets[0]), ""
        else:
            continue
        match following:
            case ast.Expr(ast.Constant(str(docstring))):
                meaning = " ".join(docstring.split())
            case _:
                meaning = ""
        name, default = name.removeprefix("self."), _default(statement.value)
        if not name.startswith("_") and default is not None:
            yield Field(name, annotation, default, meaning)


def _default(value: ast.expr | None) -> str | None:
    """A field's default as it is written. None if the constructor does not take the field."""
    if not (isinstance(value, ast.Call) and ast.unparse(value.func).endswith("field")):
        return ast.unparse(value) if value else ""
    given = {keyword.arg: ast.unparse(keyword.value) for keyword in value.keywords}
    if given.get("init") == "False":
        return None
    if factory := given.get("default_factory"):
        return f"{factory}()"
    return re.sub(r"^1 << (?=\d+$)", "2**", given.get("default", ""))


def _as_parameter(field: Field) -> str:
    return f"{field.name}: {field.type} = {field.default}".removesuffix(" = ")


def _signature(name: str, function: ast.FunctionDef) -> str:
    return _block(_call(name, function, _SIGNATURE_WIDTH))


def _block(python: str) -> str:
    return f"```python\n{python}\n```"


def _call(name: str, function: ast.FunctionDef, width: float = math.inf) -> str:
    """A signature, with one line for each parameter if it exceeds the width."""
    parameters = re.sub(r"^self(, )?", "", ast.unparse(function.args)).replace("=", " = ")
    result = f" -> {ast.unparse(function.returns)}" if function.returns else ""
    if len(name + parameters + result) > width:
        parameters = re.sub(r"(^|(?<=,) )(?=\w+:)", "\n    ", parameters) + ",\n"
    return f"{name}({parameters}){result.removesuffix(' -> None')}"
