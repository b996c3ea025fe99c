"""Reads annotations as a type checker does, with the names under `if TYPE_CHECKING`.

Linters move an import there if only annotations use it. Python then never defines the name, and
`typing.get_type_hints` fails. So those statements run here, in a copy of their module's names. The
module itself stays as it is: code that uses such a name at run time still raises a NameError.
"""

import ast
import sys
from contextlib import suppress
from functools import cache
from pathlib import Path
from types import GenericAlias, ModuleType, NoneType, UnionType
from typing import Any, TypeAliasType, get_args, get_origin

from ionian.model_check.prove_code.values.run import running
from ionian.type_hints import annotations_of, resolved


def type_hints(cls: type) -> dict[str, Any]:
    """`typing.get_type_hints` for a class of the code. Raises NameError."""
    found: dict[str, Any] = {}
    for base in reversed(cls.__mro__):  # each base has the names of its own module
        if written := annotations_of(base):
            parameters = {each.__name__: each for each in getattr(base, "__type_params__", ())}
            names = {**vars(base), **_names_in(base.__module__), **parameters}
            found |= {name: _expanded(resolved(each, names)) for name, each in written.items()}
    return found


def type_in(module: str, annotation: object) -> object:
    """The type that an annotation means in a module. None if that is unknown, or is None."""
    if isinstance(annotation, type):
        return annotation
    try:
        found = _expanded(resolved(annotation, _names_in(module)))
    except NameError, AttributeError, TypeError, SyntaxError:
        return None
    return None if found is NoneType else found


def _expanded(type_: Any, within: tuple[TypeAliasType, ...] = ()) -> Any:
    """With the value of each `type` statement in place of its name, unless it refers to itself."""
    if isinstance(type_, TypeAliasType) and not (type_.__type_params__ or type_ in within):
        with running(None), suppress(NameError):  # only type checkers may know the value
            return _expanded(type_.__value__, (*within, type_))
    parts = tuple(_expanded(each, within) for each in get_args(type_))
    if isinstance(type_, UnionType):
        return UnionType[parts]  # type: ignore[misc]
    origin: Any = get_origin(type_)
    return GenericAlias(origin, parts) if type(type_) is GenericAlias else type_


def _names_in(name: str) -> dict[str, object]:
    module = sys.modules.get(name)
    return vars(module) | _names_for_checkers(module) if module else {}


@cache
def _names_for_checkers(module: ModuleType) -> dict[str, object]:
    found: dict[str, object] = {}
    for statement in _statements_for_checkers(module):
        with running(None), suppress(Exception):  # a type that needs this name is then unknown
            exec(ast.unparse(statement), vars(module) | found, found)
    return found


def _statements_for_checkers(module: ModuleType) -> list[ast.stmt]:
    found = []
    with suppress(OSError, SyntaxError):
        text = Path(getattr(module, "__file__", None) or "").read_bytes()
        for each in ast.parse(text).body if b"TYPE_CHECKING" in text else ():
            match each:
                case ast.If(ast.Name("TYPE_CHECKING") | ast.Attribute(_, "TYPE_CHECKING")):
                    found += each.body
    return found
