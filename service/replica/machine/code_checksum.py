"""A checksum of the user's code that can change the state, as it is loaded in this process.

The walk starts at the object's class, the classes of its attributes, and its declared types. It
follows the globals, defaults and closures of the user's functions. Of data, immutable values count,
and containers with an upper-case name. The code of Ionian, of the standard library and of other
packages does not.

A class counts as a whole, since a library may call its methods. But the object's own class also has
methods that only queries call. So its members count only if the code so far names them, unless
that code can look a name up, as with `getattr`, or the class extends one of a library.

A function counts by its syntax tree, so neither comments nor a new release of Python change the
checksum. If no source compiles to the loaded function, its bytecode counts instead. The declared
fields of a dataclass, the values of a declared enum, `snapshot` and `query` do not count.
"""

import ast
import linecache
import sys
from collections.abc import Collection, Iterator
from contextlib import suppress
from dataclasses import fields, is_dataclass
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from enum import Enum
from fractions import Fraction
from functools import (
    cache,
    cached_property,
    lru_cache,
    partial,
    partialmethod,
    singledispatchmethod,
)
from inspect import CO_HAS_DOCSTRING, getattr_static
from re import Pattern
from string import Template
from types import (
    BuiltinFunctionType,
    CodeType,
    FunctionType,
    MethodType,
    ModuleType,
    SimpleNamespace,
)
from typing import Any
from zlib import crc32

NO_USER_CODE = 1
"""The checksum of Ionian's own objects. Each release must replay their old logs unchanged."""

_NUMBERS = (bool, int, float, complex, Decimal, Fraction, range)
_CONSTANTS = {type(None), str, bytes, date, datetime, time, timedelta, *_NUMBERS}
_MUTABLE = (dict, list, set, SimpleNamespace)
_BESIDE_APPLY = {"snapshot", "comparable_state", "query", "replicated_types", "__annotate_func__"}
_CALLED_BY_IONIAN = {"apply", "restore"}
_LOOKUPS = {
    *("getattr", "getattr_static", "getmembers", "getmembers_static", "attrgetter", "methodcaller"),
    *("vars", "dir", "eval", "exec", "__dict__", "__getattribute__"),
}
_MAX_DEPTH = 8
_DEFINITIONS = (ast.FunctionDef, ast.AsyncFunctionDef, ast.Lambda)
_WITHOUT_EFFECT = {"annotation", "returns", "type_params", "type_comment", "kind", "ctx"}
_PARTS: dict[type, tuple[str, ...]] = {
    Enum: ("__class__", "_name_", "_value_"),
    Pattern: ("pattern", "flags"),
    Template: ("template",),
    SimpleNamespace: ("__dict__",),
    partial: ("func", "args", "keywords"),
    partialmethod: ("func", "args", "keywords"),
    property: ("fget", "fset"),
    cached_property: ("func",),
    singledispatchmethod: ("dispatcher",),
    MethodType: ("__func__",),
    staticmethod: ("__func__",),
    classmethod: ("__func__",),
    BuiltinFunctionType: ("__name__",),
}


def checksum_of_code(machine: Any, version: int, declared: Collection[type]) -> int:
    """The checksum of an object with this `apply_version` and these declared types. Never 0."""
    kind = type(machine)
    if _package(kind.__module__) == "ionian":
        return NO_USER_CODE
    homes = {_package(getattr(each, "__module__", "")) for each in (kind, machine.apply)}
    walk = _Walk(kind, homes, declared)
    attributes = getattr(machine, "__dict__", {}).values()
    for root in (kind, machine.apply, *declared, *map(type, attributes)):
        walk.text(root)
    everything = crc32(ascii([version, walk.facts()]).encode())
    functions = crc32(ascii(walk.functions()).encode()) >> 2 | 1
    return functions << 32 | everything


def without_data(checksum: int) -> int:
    """The part of a checksum that stays if only a constant differs, as one may at each start."""
    return checksum >> 32


class _Walk:
    """`homes` are the packages that belong to the user even if they are installed."""

    def __init__(self, kind: type, homes: set[str], declared: Collection[type]) -> None:
        self._own_classes = kind.__mro__
        self._homes = homes
        self._declared = {base for each in declared for base in each.__mro__}
        self._names: set[str] = set()
        """All names in the code so far. Only these attributes of a module count."""
        self._strings: set[str] = set()
        """Its strings, such as the attributes in a class pattern."""
        self._found: dict[int, object] = {}
        """The user's functions, classes and modules, by their ids."""
        self._checksum_of = cache(_checksum_of_function)

    def facts(self) -> list[str]:
        """A description of all that was found, and of all that it leads to."""
        while True:  # a new name may be an attribute of a module that was found earlier
            known = len(self._found), len(self._names), len(self._strings)
            facts = [self._fact(owner) for owner in list(self._found.values())]
            if known == (len(self._found), len(self._names), len(self._strings)):
                return sorted(filter(None, facts))

    def functions(self) -> list[str]:
        """The checksums of the functions that `facts` has found."""
        found = (each for each in self._found.values() if type(each) is FunctionType)
        return sorted(map(self._checksum_of, found))

    def _fact(self, owner: Any) -> str:
        if type(owner) is FunctionType:
            parts = list(self._of_function(owner))
        elif isinstance(owner, type):
            parts = [part for part in list(vars(owner).items()) if self._counts(owner, *part)]
            for base in owner.__bases__:
                self.text(base)
        else:
            parts = [part for part in list(vars(owner).items()) if part[0] in self._names]
        texts = sorted((name, self._named(name, value)) for name, value in parts)
        return ascii([self.text(owner), texts]) if texts else ""

    def _of_function(self, function: FunctionType) -> Iterator[tuple[str, object]]:
        codes = list(_codes_in(function.__code__))
        names = {name for code in codes for name in code.co_names}
        self._names |= names
        self._strings.update(text for code in codes for text in _strings_in(code.co_consts))
        yield "DEFAULTS", (function.__defaults__, function.__kwdefaults__)
        for name in names & function.__globals__.keys():
            yield name, function.__globals__[name]
        yield from _closure_of(function)

    def _counts(self, owner: type, name: str, value: object) -> bool:
        if name in _BESIDE_APPLY:
            return name in self._names
        if type(value) is FunctionType and _is_generated(value):
            return name == "__init__" and owner not in self._declared
        is_field = is_dataclass(owner) and any(field.name == name for field in fields(owner))
        if owner in self._declared and (is_field or type(value) is owner):
            return False  # the log records declared fields, their defaults, and enum members
        if name.startswith("_") and name.endswith("_"):  # most of these belong to Python
            return name == "_field_defaults" or self._is_users(getattr(value, "__func__", value))
        return owner not in self._own_classes or self._may_be_used(name)

    def _may_be_used(self, name: str) -> bool:
        """Whether `apply` or `restore` can reach a member of the object's own class."""
        if name in _CALLED_BY_IONIAN or name in self._names or name in self._strings:
            return True
        foreign = (base for base in self._own_classes if not self._is_users(base))
        has_library = any(base.__module__ not in ("builtins", "abc", "typing") for base in foreign)
        return has_library or not _LOOKUPS.isdisjoint(self._names)

    def _named(self, name: str, value: Any) -> str:
        if not issubclass(type(value), _MUTABLE) or name.isupper():
            return self.text(value)
        # It may be a cache or a registry, so only the code in it counts.
        value = vars(value) if isinstance(value, SimpleNamespace) else value
        if isinstance(value, dict):
            return self.text({key: item for key, item in list(value.items()) if callable(item)})
        return ascii(sorted(map(self.text, filter(callable, list(value)))))

    def text(self, value: Any, room: int = _MAX_DEPTH) -> str:
        """What counts of a value. The contents of the user's code are left to `facts`."""
        kind = type(value)
        if kind in _CONSTANTS:
            return hex(value) if kind is int else ascii(value)
        if self._is_users(value):
            self._found[id(value)] = value
            if kind is FunctionType:
                return self._checksum_of(value)
        if issubclass(kind, type):
            return "" if value in self._own_classes else str(value.__name__)
        texts = [self.text(part, room - 1) for part in _parts_of(value)] if room else []
        return f"({','.join(texts if issubclass(kind, list | tuple) else sorted(texts))})"

    def _is_users(self, value: Any) -> bool:
        """Only the type is asked at first, since a proxy may run code for any attribute."""
        if type(value) is FunctionType:  # `functools.wraps` overwrites its `__module__`
            module = str(value.__globals__.get("__name__"))
        elif issubclass(type(value), type):
            module = value.__module__
        elif type(value) is ModuleType:
            module = value.__name__
        else:
            return False
        package = _package(module)
        is_installed = "-packages" in str(getattr(sys.modules.get(module), "__file__", ""))
        is_library = package in ("ionian", *sys.stdlib_module_names)
        return not is_library and (package in self._homes or not is_installed)


def _package(module: object) -> str:
    return str(module).partition(".")[0]


def _parts_of(value: Any) -> list[object]:
    kind = type(value)
    if issubclass(kind, dict) or kind.__name__ in ("frozendict", "mappingproxy"):
        return list(value.items())
    if issubclass(kind, list | tuple | set | frozenset):
        return list(value)
    for base, names in _PARTS.items():
        if issubclass(kind, base):
            return [(name, getattr(value, name)) for name in names]
    if kind is FunctionType:  # a library's function may wrap the user's
        registry = getattr(value, "registry", None)  # that of `singledispatch`
        return [value.__name__, getattr(value, "__wrapped__", None), registry]
    if getattr(getattr(kind, "__dataclass_params__", None), "frozen", False):
        return [kind, *((name, getattr(value, name, None)) for name in kind.__dataclass_fields__)]
    return [kind, getattr_static(value, "__wrapped__", None)]


def _closure_of(function: FunctionType) -> Iterator[tuple[str, object]]:
    for name, cell in zip(function.__code__.co_freevars, function.__closure__ or (), strict=True):
        with suppress(ValueError):  # the variable has no value yet
            yield name, cell.cell_contents


def _codes_in(code: CodeType) -> Iterator[CodeType]:
    yield code
    for constant in code.co_consts:
        if type(constant) is CodeType:
            yield from _codes_in(constant)


def _strings_in(constants: tuple[object, ...]) -> Iterator[str]:
    for constant in constants:
        if isinstance(constant, str):
            yield constant
        elif isinstance(constant, tuple):
            yield from _strings_in(constant)


def _is_generated(function: FunctionType) -> bool:
    """Whether `dataclasses` or `namedtuple` has written it, which each Python does differently."""
    is_of_tuple = str(function.__globals__.get("__name__")).startswith("namedtuple_")
    return is_of_tuple or function.__code__.co_qualname.startswith("__create_fn__")


def _checksum_of_function(function: FunctionType) -> str:
    code = function.__code__
    if _is_generated(function):
        return ascii(code.co_varnames)
    linecache.checkcache(code.co_filename)
    source = "".join(linecache.getlines(code.co_filename, function.__globals__))
    return str(_checksums_in(source).get(code) or crc32(_bytecode(code).encode()))


@lru_cache(maxsize=64)
def _checksums_in(source: str) -> dict[CodeType, int]:
    """The checksum of each function that a module's source compiles to."""
    try:
        tree = ast.parse(source)
        module = compile(tree, "<replicated>", "exec", dont_inherit=True)
    except SyntaxError:  # the file has changed since its import
        return {}
    by_line: dict[int, list[object]] = {}
    for node in ast.walk(tree):
        if isinstance(node, _DEFINITIONS):
            first = min(each.lineno for each in [node, *getattr(node, "decorator_list", ())])
            by_line.setdefault(first, []).append(_syntax(node))
    checksums = {}
    for code in _codes_in(module):
        if definitions := by_line.get(code.co_firstlineno):
            if code.co_name == "<lambda>":  # several may share a line, and must still differ
                definitions.append("next")
            checksums[code] = crc32(ascii(definitions).encode())
    return checksums


def _syntax(node: object) -> object:
    """A syntax tree without docstrings, and without the empty fields that a release may add."""
    if isinstance(node, ast.Constant):
        return hex(node.value) if type(node.value) is int else ascii(node.value)
    if isinstance(node, list):
        return [_syntax(each) for each in node if not _is_remark(each)]
    if not isinstance(node, ast.AST):
        return node
    fields = {name: part for name, part in ast.iter_fields(node) if name not in _WITHOUT_EFFECT}
    parts = [(name, _syntax(part)) for name, part in fields.items()]
    return type(node).__name__, [(name, part) for name, part in parts if part or part is False]


def _is_remark(node: object) -> bool:
    return isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)


def _bytecode(value: object) -> str:
    if isinstance(value, CodeType):
        constants = value.co_consts[bool(value.co_flags & CO_HAS_DOCSTRING) :]
        return _bytecode((value.co_code, value.co_exceptiontable, value.co_names, constants))
    if isinstance(value, tuple | frozenset):
        texts = list(map(_bytecode, value))
        return ascii(texts if isinstance(value, tuple) else sorted(texts))
    return hex(value) if type(value) is int else ascii(value)
