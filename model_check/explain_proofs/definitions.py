"""A helper, a variable, an action or a type: what it says, its source, and what uses it."""

import ast
import inspect
import linecache
import re
import textwrap
from dataclasses import dataclass, replace
from typing import Any

from ionian.language import ir
from ionian.language.errors import shown_place
from ionian.language.introspection.clashes import calls_super
from ionian.language.introspection.functions import Definition, name_after_super, names_of
from ionian.language.introspection.parse_record import reading_of
from ionian.language.types import EnumType, RecordType, SortType
from ionian.spec.language import Protocol

NamedType = SortType | EnumType | RecordType


@dataclass(frozen=True)
class Text:
    """A method without its docstring, or the declaration of a variable."""

    place: str
    doc: str
    source: str
    only_records: bool = False
    """Whether this is a proof's addition to a step of the spec, which only records history."""
    start: ir.Place | None = None
    """For a method: `place`, with the whole path."""


@dataclass(frozen=True)
class Defined:
    """A name that the lemmas or the actions use."""

    name: str
    texts: list[Text]
    """Several if a method extends another one. The method of the base class is the last."""
    used_by: list[str]
    rules: list[str]
    """The rules that its text names, or a line that calls it."""
    is_history: bool = False

    def to_json(self) -> dict[str, Any]:
        """The definition as JSON values."""
        texts = [{"place": t.place, "doc": t.doc, "text": t.source} for t in self.texts]
        return {"name": self.name, "texts": texts, "used_by": self.used_by, "rules": self.rules}


def defined(proof: type[Protocol], name: str) -> Defined:
    """What a proof says about one of its helpers, variables or actions."""
    methods = {called: _running(method) for called, method in reading_of(proof).methods.items()}
    users = [other for other in methods if other != name and _mention(methods[other], name)]
    for variable in proof.ir.variables:
        if variable.name == name:
            file, line = variable.place.file, variable.place.line
            text = Text(
                shown_place(file, line), variable.doc, linecache.getline(file, line).strip()
            )
            return Defined(name, [text], users, [], variable.kind == "history")
    texts = [replace(_text(m), only_records=_only_records(proof, m)) for m in methods[name]]
    lines = (line for user in users for m in methods[user] for line in _text(m).source.split("\n"))
    sources = [*(text.source for text in texts), *(line for line in lines if f".{name}(" in line)]
    rules = [rule for _, rule in proof.ir.rules if any(f'"{rule}"' in text for text in sources)]
    return Defined(name, texts, users, rules)


def doc_in_spec(proof: type[Protocol], method: Definition) -> str:
    """The docstring that says what a method does, and not what a proof records in it."""
    own = (each for each in method.chain() if not _only_records(proof, each))
    return next(filter(None, (ast.get_docstring(each.tree) for each in own)), "")


def _only_records(proof: type[Protocol], method: Definition) -> bool:
    """Whether a method extends a step of the spec, and adds nothing but history."""
    is_of_spec = method.function.__module__.startswith("ionian.spec.")
    if is_of_spec or method.has_result or not (method.above and calls_super(method)):
        return False
    return not _changes_the_step(proof, method)


def _changes_the_step(proof: type[Protocol], method: Definition) -> bool:
    """Whether a method itself, apart from `super()`, has a guard or writes what guards can read."""
    state = {variable.name for variable in proof.ir.variables if variable.kind != "history"}
    methods = reading_of(proof).methods
    for node in ast.walk(method.tree):
        match node:
            case ast.Call(func=ast.Name(id="require")) | ast.Return():
                return True
            case ast.If() if any(map(name_after_super, ast.walk(node))):
                return True
            case ast.Attribute(ctx=ast.Store()) | ast.Subscript(ctx=ast.Store()):
                if _variable_in(node) in state:
                    return True
            case ast.Expr(value=ast.Call(func=ast.Attribute() as called) as call):
                name = "" if name_after_super(call) else _variable_in(called)
                inner = _running(methods[name]) if name in methods else []
                if name in state or any(_changes_the_step(proof, each) for each in inner):
                    return True
    return False


def _variable_in(target: ast.expr) -> str:
    """`log` for `self.log[n].append`. Empty for a local name."""
    match target:
        case ast.Attribute(value=ast.Name(), attr=name):
            return name
        case ast.Attribute(value=inner) | ast.Subscript(value=inner):
            return _variable_in(inner)
    return ""


def types_of(proof: type[Protocol]) -> dict[str, NamedType]:
    """The sorts, enumerations and records of a proof, by their names."""
    return {found.name: found for found in reading_of(proof).types if isinstance(found, NamedType)}


def parts_of(named: NamedType) -> tuple[str, ...]:
    """The names of a record's fields, or of an enumeration's members."""
    if isinstance(named, RecordType):
        return tuple(name for name, _ in named.fields)
    return named.members if isinstance(named, EnumType) else ()


def defined_type(proof: type[Protocol], name: str) -> Defined:
    """What a proof says about one of its types."""
    named = types_of(proof)[name]
    match named:
        case RecordType():
            source = "\n".join(f"{field}: {held}" for field, held in named.fields)
        case EnumType():
            source = ", ".join(named.members)
        case SortType():
            source = f"class {name}({named.cls.__bases__[0].__name__})"
    texts = {variable.name: str(variable.type) for variable in proof.ir.variables}
    for called, method in reading_of(proof).methods.items():
        if method.kind == "action":
            texts[called] = "\n".join(_text(running).source for running in _running(method))
    users = [user for user, text in texts.items() if name in re.findall(r"\w+", text)]
    doc = inspect.cleandoc(named.cls.__doc__ or "")
    return Defined(name, [Text(_place_of(named.cls), doc, source)], users, [])


def _place_of(cls: type) -> str:
    try:
        return shown_place(inspect.getfile(cls), inspect.getsourcelines(cls)[1])
    except OSError, TypeError:  # the class was created dynamically
        return "a type"


def _running(method: Definition) -> list[Definition]:
    """A method, and those that it runs through `super()`."""
    return [method, *_running(method.above)] if method.above and calls_super(method) else [method]


def _mention(methods: list[Definition], name: str) -> bool:
    return any(name in names_of(method.code) for method in methods)


def _text(method: Definition) -> Text:
    tree, place = method.tree, method.place
    doc = ast.get_docstring(tree)
    left_out = _lines_of(tree.body[0]) if doc is not None else ()
    lines = [linecache.getline(place.file, n) for n in _lines_of(tree) if n not in left_out]
    source = textwrap.dedent("".join(lines)).rstrip()
    return Text(shown_place(place.file, place.line), doc or "", source, start=place)


def _lines_of(statement: ast.stmt) -> range:
    return range(statement.lineno, (statement.end_lineno or statement.lineno) + 1)


def helpers_in(stated: ir.Property | ir.Refinement) -> list[str]:
    """The helpers that a lemma calls directly."""
    nodes = ir.walk(stated, into_helpers=False)
    return sorted({node.helper.name for node in nodes if isinstance(node, ir.Call)})
