"""What a caller can use of a package, and whether a new part of that needs an obligation."""

from __future__ import annotations

import ast
import dataclasses
import importlib
import inspect
import re
import sys
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from types import FunctionType, NoneType
from typing import Any, NewType, get_args, get_origin

from ionian.model_check.symbolic.code import hooks
from ionian.model_check.symbolic.code.allowed_classes import (
    is_added_hook,
    is_own,
    is_python,
    is_special,
)
from ionian.model_check.symbolic.code.identity import is_watcher
from ionian.model_check.symbolic.code.loaded_code import Program
from ionian.model_check.symbolic.coverage.errors import Errors
from ionian.model_check.symbolic.coverage.names import Names, is_a_property, path_of
from ionian.spec.language.errors import short_path

_OF_SEVERAL_CLASSES = re.compile(r"\||\b(object|Any|(?!list|Callable)\w+(?=\[))\b")
_PASSED = (bool, bytes, float, int, list, Callable, NoneType)
_OF_READING_OPERATORS = {
    "__bool__", "__contains__", "__eq__", "__ge__", "__getitem__", "__gt__", "__hash__",
    "__iter__", "__le__", "__len__", "__lt__", "__repr__", "__str__",
}  # fmt: skip
_NO_CALLS = {"__init__", "__post_init__", "__repr__", "__str__", "__annotate_func__"}


def interface_of(package: str) -> Iterator[tuple[str, object]]:
    """What a caller can use: `f`, `f(keyword)`, `Class.member`, and `Class.member=` for a setter.

    An argument without a default needs no name, because an obligation cannot leave it out. But one
    that takes several classes is named with them, as `f(x:int|None)`. So is an unusual one.
    """
    module = importlib.import_module(package)
    for name, value in vars(module).items():
        if name.startswith("_"):
            continue
        if isinstance(value, type):
            yield from () if issubclass(value, BaseException) else _members_of(name, value)
        elif callable(value) and not get_origin(value):
            yield from _with_keywords(name, value)


def _members_of(name: str, cls: type) -> Iterator[tuple[str, object]]:
    bases = [base for base in reversed(cls.__mro__) if not is_python(base.__module__)]
    members = {key: value for base in bases for key, value in vars(base).items()}
    if is_own(members.get("__init__")):
        yield from _with_keywords(name, members["__init__"])
    for key in getattr(cls, "__dataclass_fields__", getattr(cls, "_fields", ())):
        yield f"{name}.{key}", cls
    for key, member in members.items():
        value = getattr(member, "__func__", member)
        is_public = is_own(value) if is_special(key) else not key.startswith("_")
        if not is_public or key in _NO_CALLS or is_added_hook(member) or is_watcher(member):
            continue
        if isinstance(value, property):
            yield f"{name}.{key}", value.fget
            if value.fset or value.fdel:
                yield f"{name}.{key}=", value.fset or value.fdel
        elif callable(value):
            yield from _with_keywords(f"{name}.{key}", value)


def _with_keywords(name: str, function: Callable[..., object]) -> Iterator[tuple[str, object]]:
    yield name, function
    for each in inspect.signature(function, follow_wrapped=False).parameters.values():
        if each.default is not each.empty or each.kind in (each.VAR_POSITIONAL, each.VAR_KEYWORD):
            yield f"{name}({each.name})", function
        if _needs_its_type(each, getattr(function, "__globals__", {})):
            yield f"{name}({each.name}:{each.annotation})".replace(" ", ""), function


def _needs_its_type(parameter: inspect.Parameter, names: Mapping[str, object]) -> bool:
    written = str(parameter.annotation)
    if parameter.default is None:
        written = written.removesuffix(" | None")
    if parameter.annotation is parameter.empty:
        return False
    if _OF_SEVERAL_CLASSES.search(written):
        return True
    type_ = written if isinstance(parameter.annotation, str) else parameter.annotation
    try:
        return not _is_passed(type_, _with_names_for_checkers(names))
    except Exception:  # only a type checker can read it, so it may mean anything
        return True


def _with_names_for_checkers(names: Mapping[str, object]) -> dict[str, object]:
    """A copy of a module's names, with those that it defines under `if TYPE_CHECKING`."""
    found = dict(names)
    if "TYPE_CHECKING" in names or "typing" in names:
        for each in ast.parse(Path(str(names["__file__"])).read_bytes()).body:
            if isinstance(each, ast.If) and ast.unparse(each.test).endswith("TYPE_CHECKING"):
                for statement in each.body:
                    with suppress(Exception):  # a type that needs this name is then unknown
                        exec(ast.unparse(statement), found)
    return found


def _is_passed(type_: Any, names: dict[str, object]) -> bool:
    """Whether the obligations pass such values. They pass no union, and no mutable buffer."""
    if isinstance(type_, str):
        return _is_passed(eval(type_, names), names)
    if isinstance(type_, NewType):
        return _is_passed(type_.__supertype__, names)
    if type(type_).__name__ == "TypeAliasType":  # since Python 3.12
        return _is_passed(type_.__value__, names)
    if get_origin(type_) in (list, Callable):  # the caller supplies the items, or the results
        return all(_is_passed(each, names) for each in get_args(type_)[-1:])
    if isinstance(type_, type):
        return type_ in _PASSED or not is_python(type_.__module__)
    return type_ is None


def place_of(source: Any) -> str:
    """The file and the line of a class or a function; empty if it has none."""
    try:
        return f"{short_path(inspect.getfile(source))}:{inspect.getsourcelines(source)[1]}"
    except (OSError, TypeError):
        return ""


def is_harmless(source: object, inner_class: str) -> bool:
    """Whether a new part has no effect, or is a helper that only the package may call."""
    if not isinstance(source, FunctionType) or not isinstance(hooks.program, Program):
        return False
    names = Names(hooks.program.sources())
    found = [each for each in names.functions if each.name.rstrip("'") == full_name(source)]
    found = [each for each in found if not path_of(each)[-1].endswith("=")]
    if len(found) != 1 or len(path_of(found[0])) > 2 or is_special(source.__name__):
        return False  # it may be wrapped
    (function,) = found
    # An operator calls its method without naming it.
    errors = Errors(names)
    operators = [tree for name in sorted(_OF_READING_OPERATORS) for tree in errors.run_by(name)]
    if all(map(errors.changes_nothing, [function.tree, *operators])):
        return True
    is_called = any(map(names.is_called, names.uses_of(source.__name__, function)))
    return is_called and not is_a_property(function.tree) and path_of(function)[0] == inner_class


def only_builds_itself(cls: object) -> bool:
    """A caller that makes a record runs its `__post_init__`."""
    hook = getattr(cls, "__post_init__", None)
    if hook is None or not isinstance(hooks.program, Program):
        return hook is None
    names = Names(hooks.program.sources())
    found = [each.tree for each in names.functions if each.name.rstrip("'") == full_name(hook)]
    return len(found) == 1 and Errors(names).has_no_effect(found[0], is_constructor=True)


def imported_elsewhere(package: str) -> Iterator[FunctionType]:
    """The functions that the neighbours of a package import. It may have no use for them itself."""
    folder = Path(importlib.import_module(package).__path__[0])
    statement = re.compile(rf"^from ({re.escape(package)}\.[\w.]+) import (\([^)]*\)|.*)", re.M)
    for file in (each for each in folder.parent.rglob("*.py") if folder not in each.parents):
        for module, names in statement.findall(file.read_text("utf-8", errors="replace")):
            owner = sys.modules.get(module)
            found = (getattr(owner, name, None) for name in re.findall(r"\w+", names))
            yield from (each for each in found if isinstance(each, FunctionType))


def is_a_records_method(owner: object, source: object) -> bool:
    """`Accept.*` means the fields of a message. No obligation calls its methods."""
    is_a_method = isinstance(source, FunctionType) and not is_special(source.__name__)
    return is_a_method and dataclasses.is_dataclass(owner)


def full_name(function: FunctionType) -> str:
    """As the coverage names a function."""
    return f"{function.__module__}:{function.__qualname__}"
