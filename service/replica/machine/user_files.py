"""Finds the user's files that an object may run, without importing any.

The search starts at the files of the object's classes, and follows each `import` in their text. So
it does not matter whether an import has run yet, and the result is the same on every Python. The
files of the code in a registry count too, since a plugin imports its registry and not vice versa.

A function counts by its bytecode if it has no file, or if that file was edited after its import.
"""

import gc
import os
import re
import sys
import time
from collections.abc import Collection, Iterator
from contextlib import suppress
from functools import lru_cache, partial
from importlib.machinery import ModuleSpec
from importlib.util import find_spec
from pathlib import Path
from pkgutil import get_importer, iter_modules
from types import CellType, CodeType, FunctionType, MappingProxyType, MethodType, ModuleType
from typing import Any

from ionian.service.replica.machine.snapshot_code import words_in

type _Globals = dict[str, Any]

_STARTED_AT = time.time()
_STANDARD_LIBRARY = f"{Path(re.__file__).parents[1]}{os.sep}"
_CONTAINERS = (dict, list, tuple, set, frozenset, MappingProxyType)
_HOLDERS = (*_CONTAINERS, partial, MethodType, staticmethod, classmethod, property, CellType)
_MAX_DEPTH = 4
_MAX_REGISTRY = 2000
"""A larger container is taken for data."""
_GAP = r"(?:[ \t\f]|\\\n)*+"
_IMPORT = re.compile(
    rf"[\n:;]{_GAP}(?:lazy\b{_GAP})?(?:from\b{_GAP}([\w.]+?){_GAP})?\bimport\b{_GAP}"
    r"(\((?:#.*|[^#)])*+|(?:\\\n|[^#;\n])*)"
)
"""The module after `from`, and the text after `import`. A parser would be many times slower."""
_IMPORTED_NAME = re.compile(r"(?:^\(?|,)(?:[\s\\]|#.*)*+([\w.*]+)")
_QUOTED_NAME = re.compile(r"""["'](\.*[^\W\d][\w.]*)["'{%:]""")


class UserFiles:
    """`contents` has each file's bytes, and again with the name under which it is imported."""

    def __init__(self, machine: Any, declared: Collection[type]) -> None:
        self.contents: set[tuple[str, bytes]] = set()
        self._homes = {_package_of(_globals_of(each)) for each in (type(machine), machine.apply)}
        """The packages that belong to the user even if they are installed."""
        self._files: dict[str, bytes | None] = {}
        self._imports: set[str] = set()
        self._unfollowed: list[str] = []
        self._scanned: set[int] = set()
        seen: dict[tuple[int, int], object] = {}
        roots = (machine, machine.apply, *type(machine).__mro__, *declared)
        self._unsearched = [(each, _MAX_DEPTH) for each in roots]
        while self._unsearched or self._unfollowed:
            if self._unfollowed:
                self._follow(self._unfollowed.pop().split("."))
                continue
            value, depth = self._unsearched.pop()
            if (id(value), depth) not in seen:
                seen[id(value), depth] = value
                parts = self._search(value)
                if depth and len(parts) <= _MAX_REGISTRY:
                    self._unsearched += [(part, depth - 1) for part in filter(gc.is_tracked, parts)]

    def _is_users(self, package: str, path: str) -> bool:
        is_in_library = path.startswith(_STANDARD_LIBRARY)
        is_own_source = path.endswith(".py") and not is_in_library
        if package == "ionian" or (package in sys.stdlib_module_names and not is_own_source):
            return False
        is_installed = is_in_library or "/site-packages/" in path or "/dist-packages/" in path
        return package in self._homes or (bool(path) and not is_installed)

    # --- Loaded code

    def _search(self, value: Any) -> list[object]:
        """Add the file of a function, a class or a module. Returns the values that may hold more.

        Only the type is asked, since a proxy may run code for any attribute.
        """
        kind = type(value)
        is_code = kind is FunctionType or issubclass(kind, (type, ModuleType))
        names = _globals_of(value if is_code else kind)
        path = _file_of(names)
        if not self._is_users(_package_of(names), path):
            if kind is FunctionType:  # it may wrap the user's, as for `singledispatch`
                return list(vars(value).values())
            return gc.get_referents(value) if issubclass(kind, _HOLDERS) else []
        source = self._add_file(path, names.get("__loader__"), names.get("__package__") or "")
        if source is not None:
            self._scan(names)
        if kind is not FunctionType:
            return [] if issubclass(kind, ModuleType) else gc.get_referents(value)
        code = value.__code__
        if source is None or _is_outdated(code, path, source):
            self.contents.add(("", ascii([code.co_code, words_in(code)]).encode()))
        if source is None:  # the other cells of a notebook have nothing to do with the object
            self._unsearched += [(names.get(word), _MAX_DEPTH) for word in words_in(code)]
        return [*vars(value).values(), *(value.__closure__ or ())]

    def _scan(self, names: _Globals) -> None:
        """Search a module's globals. A package also has each submodule that anybody has loaded."""
        if id(names) not in self._scanned:
            self._scanned.add(id(names))
            for name, value in names.copy().items():
                is_submodule = value is sys.modules.get(f"{names.get('__name__')}.{name}")
                if gc.is_tracked(value) and not (is_submodule or name.startswith("__")):
                    self._unsearched.append((value, _MAX_DEPTH))

    # --- Imports

    def _add_file(self, path: str, loader: object, package: str) -> bytes | None:
        if path not in self._files:
            data = self._files[path] = _read(path, loader)
            if data is not None:
                self.contents.add(("", data))
                new = {package, *_imports_in(data, package)} - self._imports
                self._imports |= new
                self._unfollowed += new
        return self._files[path]

    def _follow(self, parts: list[str]) -> None:
        """Add each file that the import of a dotted name runs. `a.*` is all of the package `a`."""
        folders: list[str] = []
        for count, part in enumerate(parts, 1):
            name = ".".join(parts[:count])
            if part == "*":
                self._unfollowed += [f"{name[:-1]}{each.name}.*" for each in iter_modules(folders)]
                return
            specs = list(_specs(name, folders))
            folders = []
            for spec in specs:
                inside = list(spec.submodule_search_locations or ())
                path = (spec.origin or "") if spec.has_location else ""
                if not self._is_users(parts[0], path or "".join(inside[:1])):
                    continue
                folders += inside
                if (data := self._add_file(path, spec.loader, spec.parent or "")) is not None:
                    self.contents.add(("" if inside else part, data))
                    self._unsearched.append((sys.modules.get(name), 0))


def _globals_of(value: Any) -> _Globals:
    """Those of a function or a module, or of the module that defines anything else."""
    if type(value) is FunctionType:  # `functools.wraps` overwrites its `__module__`
        return value.__globals__
    if not issubclass(type(value), ModuleType):
        name = str(getattr(value, "__module__", ""))
        value = sys.modules.get(name) or ModuleType(name)
    names: _Globals = object.__getattribute__(value, "__dict__")  # `vars` would load a lazy one
    return names


def _package_of(names: _Globals) -> str:
    return str(names.get("__package__") or names.get("__name__")).partition(".")[0]


def _file_of(names: _Globals) -> str:
    """`__main__` loses its `__file__` when its last line has run, even if threads continue."""
    return str(names.get("__file__") or getattr(names.get("__loader__"), "path", ""))


def _read(path: str, loader: Any) -> bytes | None:
    """A file, perhaps in a zip archive, with Unix line endings. None if there is none."""
    try:
        data: bytes = Path(path).read_bytes() if os.path.exists(path) else loader.get_data(path)
    except OSError, AttributeError:
        return None
    return data.removeprefix(b"\xef\xbb\xbf").replace(b"\r\n", b"\n").replace(b"\r", b"\n")


def _imports_in(data: bytes, package: str) -> Iterator[str]:
    """The absolute names that a file may import. Not all of them need be modules."""
    source = "" if b"\0" in data else "\n" + data.decode(errors="replace")
    found = [
        f"{module}.{name}" if module.strip(".") else module + name
        for module, names in _IMPORT.findall(source)
        for name in _IMPORTED_NAME.findall(names)
    ]
    if "import_module" in source or "__import__" in source:
        found += [f"{name.rstrip('.')}.*" for name in (".", *_QUOTED_NAME.findall(source))]
    for name in found:
        level = len(name) - len(name.lstrip("."))
        yield f"{package.rsplit('.', level - 1)[0]}.{name[level:]}" if level else name


def _specs(name: str, folders: list[str]) -> Iterator[ModuleSpec]:
    """Where a module is. For a submodule, `find_spec` would import the package of these folders."""
    with suppress(ImportError, ValueError, SyntaxError):
        if "." in name:
            finders = filter(None, map(get_importer, folders))
            yield from filter(None, (finder.find_spec(name) for finder in finders))
        elif name not in ("", "__main__") and (spec := find_spec(name)):
            yield spec


def _is_outdated(code: CodeType, path: str, source: bytes) -> bool:
    """Whether a deployment has replaced a function's source since this process has loaded it."""
    with suppress(OSError):
        if code.co_filename == path and os.stat(path).st_ctime > _STARTED_AT:
            return code not in _compiled(source)
    return False


@lru_cache(maxsize=8)
def _compiled(source: bytes) -> set[CodeType]:
    codes = []
    with suppress(SyntaxError):
        codes.append(compile(source, "", "exec", dont_inherit=True))
    for code in codes:
        codes.extend(each for each in code.co_consts if type(each) is CodeType)
    return set(codes)
