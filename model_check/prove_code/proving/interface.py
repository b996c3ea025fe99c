"""What a caller can use of a package, and whether a new part of that needs an obligation.

The proof is an induction over the calls of a run, so it must know each call that a caller can make.
If a refactor adds `Acceptor.reset()`, or lets `propose` take a `bytearray`, all obligations still
pass, because none makes that call. Therefore `interface_of` names each way to use the package:

| name                         | what a caller can do                                     |
|------------------------------|----------------------------------------------------------|
| `majority`, `Raft.tick`      | call it, or read it                                      |
| `Config.id`                  | pass or read a field of a record                         |
| `Raft.quorum=`               | assign to a property                                     |
| `Raft(clock)`                | pass an argument that an obligation could leave out      |
| `Raft.step(message:Message)` | pass values of more classes than an obligation may try   |

`scope.py` demands that each name is proved or excluded. So a name too many only leaves the proof
open, and this module yields one whenever it is in doubt, as for a type that it cannot resolve.

A new name needs no obligation if using it changes no node, because it then adds no step to a run
(`is_harmless`, `only_builds_itself`). That is read off the source, by the names of what it calls,
and not proved. So the verdict lists each such function as an assumption.
"""

import dataclasses
import importlib
import inspect
import sys
from annotationlib import Format, call_evaluate_function
from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import cached_property
from pathlib import Path
from types import FunctionType, NoneType, UnionType
from typing import Any, NewType, TypeAliasType, Union, get_args, get_origin

from ionian.language.errors import short_path
from ionian.model_check.prove_code.code import hooks
from ionian.model_check.prove_code.code.allowed_classes import (
    is_own,
    is_python,
    is_special,
)
from ionian.model_check.prove_code.code.annotations import type_in
from ionian.model_check.prove_code.code.blocks import Marked
from ionian.model_check.prove_code.code.cached_properties import getter_of
from ionian.model_check.prove_code.code.identity import is_watcher
from ionian.model_check.prove_code.code.loaded_code import Program
from ionian.model_check.prove_code.coverage.errors import Errors
from ionian.model_check.prove_code.coverage.names import Names, is_a_property, path_of
from ionian.model_check.prove_code.proving.trusted_files import imports_in

_PASSED = (bool, bytes, float, int, list, Callable, NoneType)
"""The classes of Python of which the obligations pass any value."""
_OF_READING_OPERATORS = {
    "__bool__", "__contains__", "__eq__", "__ge__", "__getitem__", "__gt__", "__hash__",
    "__iter__", "__le__", "__len__", "__lt__", "__repr__", "__str__",
}  # fmt: skip
"""A getter may run these without naming them."""
_NO_CALLS = {"__init__", "__post_init__", "__repr__", "__str__", "__annotate_func__"}
"""These run as a part of a constructor, of printing or of the import."""


def interface_of(package: str) -> Iterator[tuple[str, object]]:
    """Each way to use a package, named as in the table above, with its function or its class."""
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
        if not is_public or key in _NO_CALLS or is_watcher(member):
            continue
        if isinstance(value, property | cached_property):
            yield f"{name}.{key}", getter_of(value)
            if isinstance(value, property) and (value.fset or value.fdel):
                yield f"{name}.{key}=", value.fset or value.fdel
        elif callable(value):
            yield from _with_keywords(f"{name}.{key}", value)


def _with_keywords(name: str, function: Callable[..., object]) -> Iterator[tuple[str, object]]:
    yield name, function
    module = getattr(function, "__globals__", {}).get("__name__", "")
    written = inspect.signature(function, follow_wrapped=False, annotation_format=Format.STRING)
    for each in written.parameters.values():
        if each.default is not each.empty or each.kind in (each.VAR_POSITIONAL, each.VAR_KEYWORD):
            yield f"{name}({each.name})", function
        if _needs_its_type(each, module):
            yield f"{name}({each.name}:{each.annotation})".replace(" ", ""), function


def _needs_its_type(parameter: inspect.Parameter, module: str) -> bool:
    if parameter.annotation is parameter.empty:
        return False
    type_ = type_in(module, parameter.annotation)
    options = get_args(type_) if get_origin(type_) in (Union, UnionType) else [type_]
    if parameter.default is None:  # to pass None is to leave it out, which has a name of its own
        options = [each for each in options if each is not NoneType]
    return len(options) > 1 or not all(_is_passed(each, module) for each in options)


def _is_passed(written: object, module: str) -> bool:
    """Whether a type means one class that the obligations pass. An unknown type does not."""
    type_: Any = type_in(module, written)
    if isinstance(type_, NewType):
        return _is_passed(type_.__supertype__, module)
    if isinstance(type_, TypeAliasType):  # it is evaluated only now
        with suppress(RecursionError):
            value = call_evaluate_function(type_.evaluate_value, Format.FORWARDREF)
            return _is_passed(value, type_.__module__ or module)
    if get_origin(type_) in (list, Callable):  # the caller supplies the items, or the results
        return all(each is None or _is_passed(each, module) for each in get_args(type_)[-1:])
    return isinstance(type_, type) and (type_ in _PASSED or not is_python(type_.__module__))


def place_of(source: Any) -> str:
    """The file and the line of a class or a function; empty if it has none."""
    try:
        return f"{short_path(inspect.getfile(source))}:{inspect.getsourcelines(source)[1]}"
    except OSError, TypeError:
        return ""


def is_harmless(source: object, inner_class: str) -> bool:
    """Whether a new part has no effect, or is a helper that only the package may call."""
    if not isinstance(source, FunctionType) or not isinstance(hooks.program, Program):
        return False
    names = Names(hooks.program.sources())
    function = _source_of(source, names)
    if function is None or is_special(source.__name__):
        return False
    errors = Errors(names)
    operators = [tree for name in sorted(_OF_READING_OPERATORS) for tree in errors.run_by(name)]
    if all(map(errors.changes_nothing, [function.tree, *operators])):
        return True
    is_called = any(map(names.is_called, names.uses_of(source.__name__, function)))
    return is_called and not is_a_property(function.tree) and path_of(function)[0] == inner_class


def only_builds_itself(cls: object) -> bool:
    """Whether a record's `__post_init__`, which a caller can run, changes only that record."""
    hook = getattr(cls, "__post_init__", None)
    if hook is None or not isinstance(hooks.program, Program):
        return hook is None
    names = Names(hooks.program.sources())
    function = _source_of(hook, names)
    return function is not None and Errors(names).has_no_effect(function.tree, is_constructor=True)


def _source_of(function: FunctionType, names: Names) -> Marked | None:
    """The syntax tree of a function.

    None if a decorator may have wrapped it, because its source then says too little.
    """
    with_its_name = [x for x in names.functions if x.name.rstrip("'") == full_name(function)]
    match [each for each in with_its_name if not path_of(each)[-1].endswith("=")]:  # no setter
        case [only] if len(path_of(only)) <= 2:  # a function or a method, and no closure
            return only
    return None


def imported_elsewhere(package: str) -> Iterator[FunctionType]:
    """The functions that the neighbours of a package import. It may have no use for them itself.

    They may stay unreached if they have no effect. To miss one only leaves the proof open.
    """
    folder = Path(importlib.import_module(package).__path__[0])
    for file in (each for each in folder.parent.rglob("*.py") if folder not in each.parents):
        for module, name in imports_in(file):
            is_inner = module.startswith(f"{package}.")
            found = getattr(sys.modules.get(module), name, None) if is_inner else None
            if isinstance(found, FunctionType):
                yield found


def is_a_records_method(owner: object, source: object) -> bool:
    """Whether a part is a method of a dataclass, which no wildcard of a scope covers.

    `Accept.*` means the fields of a message. No obligation calls its methods.
    """
    is_a_method = isinstance(source, FunctionType) and not is_special(source.__name__)
    return is_a_method and dataclasses.is_dataclass(owner)


def full_name(function: FunctionType) -> str:
    """`module:Class.method`, which is how `coverage/` names a function."""
    return f"{function.__module__}:{function.__qualname__}"
