"""The code under proof: the functions and constants that a package has in this process, now.

So a proof is about what would run. It also sees a function that was replaced after the import.
"""

from __future__ import annotations

import enum
import hashlib
import importlib
import pkgutil
import re
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from types import BuiltinFunctionType, CodeType, FunctionType, ModuleType
from typing import get_args, get_origin

from model_check.symbolic.code import hooks
from model_check.symbolic.code.blocks import Block, Lines
from model_check.symbolic.code.sources import Rewritten, Source, codes_in, digest_of
from model_check.symbolic.values.signals import Undecided
from spec.language.errors import short_path

_NOT_BEHAVIOUR = {
    "__annotations__", "__builtins__", "__cached__", "__dataclass_fields__", "__dataclass_params__",
    "__doc__", "__file__", "__firstlineno__", "__loader__", "__path__", "__spec__", "__slotnames__",
    "__static_attributes__", "__annotate_func__", "__annotations_cache__", "__warningregistry__",
    "__compared__",  # reading a spec marks the modules that it imports
}  # fmt: skip
_NAMES = ("__module__", "__name__", "__qualname__")
_SCALARS = (int, float, str, bytes, range, type(None), re.Pattern)
_WITHOUT_CONTENT = {
    "_Feature", "_MISSING_TYPE", "_SpecialForm", "_abc_data", "_tuplegetter", "TypeVar",
    "getset_descriptor", "member_descriptor", "object",
}  # fmt: skip
"""Classes of Python whose objects are told apart by their places alone."""


def _is_python(module: str | None) -> bool:
    """Whether a module belongs to Python itself."""
    return (module or "builtins").partition(".")[0] in sys.stdlib_module_names


def _is_generated(function: FunctionType) -> bool:
    """Whether Python has written it, for a dataclass, a named tuple or an enumeration."""
    is_pythons = _is_python(function.__globals__.get("__name__"))
    return is_pythons or (function.__code__.co_filename == "<string>" and _is_special(function))


def _is_special(function: FunctionType) -> bool:
    return function.__name__.startswith("__") and function.__name__.endswith("__")


def fields_of(thing: object) -> dict[str, object]:
    """The attributes that an object holds."""
    slots = [name for cls in type(thing).__mro__ for name in getattr(cls, "__slots__", ())]
    found = {name: getattr(thing, name) for name in slots if hasattr(thing, name)}
    found.pop("__weakref__", None)
    return found | getattr(thing, "__dict__", {})


class Program(hooks.Program):
    """The modules of a package, and all that their globals hold."""

    def __init__(self, package: str) -> None:
        super().__init__()
        self.package = package
        self.digests: dict[str, str] = {}
        """For each function, by its name."""
        self.obstacle: Undecided | None = None
        """Why nothing can be proved about this code."""
        self.is_transparent = True
        """Whether the outline has the content of every constant. If not, no proof is reused."""
        self._names: dict[FunctionType, str] = {}
        self._seen: dict[int, tuple[object, int]] = {}
        self._outline = hashlib.sha256()
        self._sources: dict[str, Source] = {}
        self._rewritten: dict[FunctionType, Rewritten] = {}
        self._merges: dict[int, bool] = {}
        self._classes: set[type] = set()
        self._plain: dict[FunctionType, CodeType] = {}
        root = importlib.import_module(package)
        found = pkgutil.walk_packages(getattr(root, "__path__", []), f"{package}.")
        for name in [package, *sorted(module.name for module in found)]:
            self._visit(importlib.import_module(name), name)
        self.outline = self._outline.hexdigest()
        """A digest of everything but the bodies of the functions."""

    # --- What there is

    def _visit(self, thing: object, name: str) -> None:
        def note(*facts: object) -> None:
            self._outline.update(repr(facts).encode())

        if isinstance(thing, _SCALARS) and not isinstance(thing, enum.Enum):
            return note(name, getattr(thing, "pattern", thing), getattr(thing, "flags", 0))
        if id(thing) in self._seen:
            return note(name, self._seen[id(thing)][1])
        self._seen[id(thing)] = thing, len(self._seen)
        note(name, type(thing).__name__, *[getattr(thing, n, None) for n in _NAMES])
        if isinstance(thing, Iterator):
            self.obstacle = Undecided(f"the global `{name}` is an iterator", "make it a field")
        for part, value in self._parts(thing, name):
            self._visit(value, part)
        return None

    def _parts(self, thing: object, name: str) -> list[tuple[str, object]]:
        if isinstance(thing, ModuleType):
            return [] if _is_python(thing.__name__) else self._globals(thing)
        if isinstance(thing, FunctionType):
            return self._function(thing)
        if isinstance(thing, type):
            if _is_python(thing.__module__):
                return []
            self._classes.add(thing)
            found = [(f"{name}.{k}", v) for k, v in vars(thing).items() if k not in _NOT_BEHAVIOUR]
            return found + [(name, base) for base in thing.__bases__]
        if isinstance(thing, property):
            return [(name, part) for part in (thing.fget, thing.fset, thing.fdel)]
        if isinstance(thing, staticmethod | classmethod):
            return [(name, thing.__func__)]
        if isinstance(thing, dict):
            self.is_transparent &= type(thing) is dict  # a defaultdict has more
            return [(name, part) for pair in thing.items() for part in pair]
        if isinstance(thing, set | frozenset):
            return [(name, item) for item in sorted(thing, key=repr)]
        if isinstance(thing, list | tuple):
            return [(name, item) for item in thing]
        if isinstance(thing, BuiltinFunctionType):
            return [(name, thing.__self__)]
        if origin := get_origin(thing):  # a type such as `A | B`
            return [(name, part) for part in (origin, *get_args(thing))]
        if _is_python(type(thing).__module__):
            self.is_transparent &= type(thing).__name__ in _WITHOUT_CONTENT
            return [(name, getattr(thing, "func", None))]
        return [(name, type(thing)), *[(f"{name}.{k}", v) for k, v in fields_of(thing).items()]]

    def _globals(self, module: ModuleType) -> list[tuple[str, object]]:
        file = getattr(module, "__file__", None) or ".py"
        if not file.endswith(".py"):
            advice = "prove the source that it was compiled from"
            self.obstacle = Undecided(f"{short_path(file)} is compiled", advice)
        found = sorted(vars(module).items())
        return [(f"{module.__name__}.{k}", v) for k, v in found if k not in _NOT_BEHAVIOUR]

    def _function(self, function: FunctionType) -> list[tuple[str, object]]:
        name = f"{function.__module__}:{function.__qualname__}"
        parts: list[object] = [function.__defaults__, function.__kwdefaults__]
        if _is_generated(function):
            return [(name, part) for part in [*parts, digest_of(function.__code__)]]
        while name in self.digests:
            name += "'"
        self._names[function] = name
        self.digests[name] = digest_of(function.__code__)
        parts += [cell.cell_contents for cell in function.__closure__ or ()]
        home = function.__globals__
        used = {used for code in codes_in(function.__code__) for used in code.co_names}
        if not function.__module__.startswith(self.package):
            parts += [home[name] for name in sorted(used & home.keys())]
        return [(name, part) for part in parts]

    def lines(self) -> dict[Block, Lines]:
        """The file and the lines of each block of the package."""
        with self.rewritten():
            return {
                block: Lines(found.code.co_filename, lines)
                for function, found in self._rewritten.items()
                if function in self._names and function.__module__.startswith(self.package)
                for block, lines in found.lines.items()
            }

    def owns(self, file: str) -> bool:
        """Whether a file has a function that was rewritten."""
        return file in self._sources

    # --- Rewriting

    @contextmanager
    def rewritten(self) -> Iterator[None]:
        """Give all functions their rewritten bodies, for a while. Raises Undecided."""
        if self.obstacle is not None:
            raise self.obstacle
        before, hooks.program = hooks.program, self
        try:
            for function in [*self._names, *self._rewritten]:
                self._swap(function)
            yield
        finally:
            hooks.program = before
            self._restore()

    @contextmanager
    def plain(self) -> Iterator[None]:
        """Within `rewritten`: give the functions their own bodies back, for a while."""
        swapped = list(self._plain)
        self._restore()
        try:
            yield
        finally:
            for function in swapped:
                self._swap(function)

    def _restore(self) -> None:
        for function, code in self._plain.items():
            function.__code__ = code
        self._plain.clear()

    def _swap(self, function: FunctionType) -> None:
        if function in self._plain:
            return
        code = function.__code__
        if function not in self._rewritten:
            if code.co_filename not in self._sources:
                self._sources[code.co_filename] = Source(code.co_filename)
            # A function without a name here was made after the import. Its maker has a name.
            name = self._names.get(function, f"{function.__module__}:{function.__qualname__}")
            found = self._rewritten[function] = self._sources[code.co_filename].rewritten(
                code, name
            )
            self._merges |= {id(inner): False for inner in codes_in(found.code)}
            self._merges[id(found.code)] = found.merges
        self._plain[function] = code
        function.__code__ = self._rewritten[function].code

    def prepare(self, function: FunctionType) -> bool:
        """Rewrite a function, unless that is done. Returns whether to merge its paths."""
        merges = self._merges.get(id(function.__code__))
        if merges is not None:
            return merges
        if _is_python(function.__globals__.get("__name__")):
            raise Undecided(f"`{function.__module__}.{function.__qualname__}` has no model")
        if _is_generated(function):
            return False
        self._swap(function)
        return self._merges[id(function.__code__)]

    def prepare_class(self, cls: type) -> None:
        """Check that a class is part of the code. Its methods are rewritten then."""
        if cls not in self._classes:
            raise Undecided(f"`{cls.__module__}.{cls.__qualname__}` has no model")
